import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import type { Options, Stage } from '../../interop/stage.ts';
import { ownPorts } from '../../ports.ts';
import { type Measure, measureOf, type Side } from '../measurement.ts';
import { commandOf, DISK, startScript } from '../start-program.ts';

const LIMIT_MS = 600_000;

export function measureKit(stage: Stage, side: Side, options: Options): Promise<Measure> {
  return resultOf(stage, side, 'application/client-main', {
    ...options,
    ...startKit(stage, side, 'application/service'),
  });
}

/** Builds the release of a service with the command of a side, and starts three members. Returns the options for a client. */
export function startKit(stage: Stage, side: Side, service: string): Options {
  const folder = dirname(stage.directory(DISK));
  const aeron = (...words: string[]) =>
    execFileSync(process.execPath, [commandOf(side), ...words], { cwd: folder, stdio: 'pipe' });
  const release = join(folder, 'service.release');
  aeron('build', join(ROOT, 'build/test/bench', `${service}.js`), '--out', release);
  aeron('credentials', 'init');
  const keyOf = (role: string) => join(folder, 'credentials', `${role}.key`);
  const members = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`).join();
  for (const member of [0, 1, 2]) {
    const own = { member, members, release, dir: join(folder, 'data'), credentials: keyOf('member') };
    startScript(stage, side, 'application/member-main', own);
  }
  return { members, credentials: keyOf('client') };
}

export async function resultOf(stage: Stage, side: Side, script: string, options: Options): Promise<Measure> {
  return measureOf(await startScript(stage, side, script, options).line(/^RESULT/, LIMIT_MS));
}
