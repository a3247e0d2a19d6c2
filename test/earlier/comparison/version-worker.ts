// Runs programs with one version of the package. Each version has a thread, because its guard replaces globals.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parentPort, workerData } from 'node:worker_threads';
import { NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { Member } from './member.ts';
import { codeOf, show } from './outcomes.ts';
import type { Outcome, Program } from './program.ts';
import { runServed } from './served-run.ts';
import { type Data, ServiceRun } from './service-run.ts';

export interface Job {
  readonly program: Program;
  /** Whether this is the current code, which replaces the release. */
  readonly isUpgrade?: boolean;
  /** The module that was generated from the schema. */
  readonly codecs?: string | undefined;
  /** Without it, a service starts a new cluster. */
  readonly data?: Data | undefined;
  readonly takesSnapshot?: boolean;
}

export interface Answer {
  readonly outcomes: readonly Outcome[];
  readonly data?: Data;
}

const { project } = workerData as { project: string };
/** Follows the exports of the package, as the programs do. */
const { resolve } = createRequire(join(project, 'main.js'));
const load = (entry: string) => import(pathToFileURL(resolve(`aeron-ts/${entry}`)).href);
let fileCount = 0;

function write(source: string): string {
  const file = join(project, `${++fileCount}.mjs`);
  writeFileSync(file, source);
  return pathToFileURL(file).href;
}

function sourceOf({ program: { host, setup, steps }, codecs }: Job): string {
  const service = `import * as kit from 'aeron-ts/kit';
    import { brief, checksum, ${host} as host } from './services.mjs';
    export const service = host(steps, state, limits);`;
  return `${codecs ?? ''}\n${setup}
    export const steps = [${steps.map(({ code }) => `(s, ctx) => ${code}`).join(',\n')}];
    ${host === 'module' ? '' : service}`;
}

async function runModule(url: string): Promise<Answer> {
  const { steps }: { steps: Array<() => unknown> } = await import(url);
  const outcomes = steps.map((run, step): Outcome => {
    try {
      return { step, when: 'at once', verdict: 'returns', value: show(run()) };
    } catch (error) {
      return { step, when: 'at once', verdict: codeOf(error) };
    }
  });
  return { outcomes: [{ step: -1, when: 'at once', verdict: 'returns' }, ...outcomes] };
}

async function runService(url: string, { program, data, isUpgrade, takesSnapshot = false }: Job): Promise<Answer> {
  const [{ ServiceReplay }, { SimulatedWorld }, { serviceModuleOf }] = await Promise.all(
    [isUpgrade ? 'cluster/service' : 'cluster', 'simulation', 'kit'].map(load),
  );
  const { serviceModule, serviceArguments } = serviceModuleOf(url, 'compared');
  const results: unknown[] = [];
  const kit = program.host === 'kit' ? await (await import(serviceModule)).default(...serviceArguments) : undefined;
  const service = kit ?? (await import(url)).service((result: unknown) => results.push(result));
  const { platform } = new SimulatedWorld({ seed: 1 }).host('member').process('service');
  platform.files.makeDirectories('/data/cluster');
  const progress = data?.progress ?? { position: 0, time: BigInt(Date.UTC(2026, 0, 1)), timers: new Map() };
  const member = new Member(ServiceReplay, platform, service, progress, data?.snapshot);
  const run = new ServiceRun(member, program.steps, results, kit);
  try {
    if (data === undefined) {
      return { data: run.record(takesSnapshot), outcomes: run.outcomes };
    }
    run.resume(data);
    assert(!(kit && isUpgrade) || kit.format === NEWEST_FORMAT, 'the leader has not adopted the newest log format');
    return { outcomes: run.outcomes };
  } finally {
    member.close();
  }
}

async function answer(job: Job): Promise<Answer> {
  const url = write(sourceOf(job));
  try {
    if (job.program.host === 'served') {
      const stack = { ...(await load('simulation')), ...(await load('cluster')) };
      return { outcomes: await runServed(stack, (await import(url)).service, job.program.steps) };
    }
    return await (job.program.host === 'module' ? runModule(url) : runService(url, job));
  } catch (error) {
    return { outcomes: [{ step: -1, when: 'at once', verdict: codeOf(error), value: String(error) }] };
  }
}

parentPort!.on('message', async (job: Job) => parentPort!.postMessage(await answer(job)));
