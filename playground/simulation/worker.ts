/** The thread in which the page runs its simulation and the edited code. */
import type { Reply, Request } from '../report.ts';
import { StoryRun } from './story-run.ts';
import { compile, problemOf } from './user-code.ts';

/** The example, before and after `stripTypes`. The build puts them here. */
declare const EXAMPLE_SOURCE: string;
declare const EXAMPLE_SCRIPT: string;

/** The time after which the worker reports what it has, so that the page shows progress and can change its mind. */
const SLICE_MS = 50;

const scope = globalThis as unknown as {
  onmessage: (event: { readonly data: Request }) => void;
  postMessage(reply: Reply): void;
  /** Runs a file of the playground. The page defines it. */
  load(name: string): void;
  /** The exports of strip-types.js, once that is loaded. */
  readonly stripper?: typeof import('./strip-types.ts');
};
let current: { readonly take: number; readonly run: StoryRun } | undefined;

scope.onmessage = async ({ data }) => scope.postMessage(data.kind === 'check' ? check(data.source) : await run(data));

/** Only readers who edit the code download the parser of TypeScript. */
function scriptOf(source: string): string {
  if (source === EXAMPLE_SOURCE) {
    return EXAMPLE_SCRIPT;
  }
  if (scope.stripper === undefined) {
    scope.load('strip-types.js');
  }
  return scope.stripper!.stripTypes(source);
}

function check(source: string): Reply {
  try {
    compile(scriptOf(source))();
    return { kind: 'checked', source, problem: undefined };
  } catch (error) {
    return { kind: 'checked', source, problem: problemOf(error) };
  }
}

async function run({ take, story, untilMs }: Request & { readonly kind: 'run' }): Promise<Reply> {
  const endMs = performance.now() + SLICE_MS;
  try {
    if (current?.take !== take) {
      current = { take, run: new StoryRun(story, scriptOf(story.source)) };
    }
    while (current.run.timeMs < untilMs && performance.now() < endMs) {
      await current.run.tick(story.actions);
    }
    return { kind: 'ran', take, report: current.run.takeReport() };
  } catch (error) {
    return { kind: 'failed', take, problem: problemOf(error) };
  }
}
