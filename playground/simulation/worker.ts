/** The thread in which the page runs its simulation and the edited code. */
import type { Reply, Request } from '../report.ts';
import { StoryRun } from './story-run.ts';
import { compile, problemOf } from './user-code.ts';

/** The time after which the worker reports what it has, so that the page shows progress and can change its mind. */
const SLICE_MS = 50;

const scope = globalThis as unknown as {
  onmessage: (event: { readonly data: Request }) => void;
  postMessage(reply: Reply): void;
};
let current: { readonly take: number; readonly run: StoryRun } | undefined;

scope.onmessage = async ({ data }) => scope.postMessage(data.kind === 'check' ? check(data.source) : await run(data));

function check(source: string): Reply {
  try {
    compile(source)();
    return { kind: 'checked', source, problem: undefined };
  } catch (error) {
    return { kind: 'checked', source, problem: problemOf(error) };
  }
}

async function run({ take, story, untilMs }: Request & { readonly kind: 'run' }): Promise<Reply> {
  const endMs = performance.now() + SLICE_MS;
  try {
    if (current?.take !== take) {
      current = { take, run: new StoryRun(story) };
    }
    while (current.run.timeMs < untilMs && performance.now() < endMs) {
      await current.run.tick(story.actions);
    }
    return { kind: 'ran', take, report: current.run.takeReport() };
  } catch (error) {
    return { kind: 'failed', take, problem: problemOf(error) };
  }
}
