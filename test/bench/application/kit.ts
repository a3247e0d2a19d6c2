import { execFileSync } from 'node:child_process';
import { dirname, join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import type { Options, Stage } from '../../interop/stage.ts';
import { ownPorts } from '../../ports.ts';
import { type Measure, measureOf, type Side } from '../measurement.ts';
import { commandOf, DISK, startScript } from '../start-program.ts';

const LIMIT_MS = 600_000;

/** Builds the release with the command of a side, starts three members, and runs `client-main`. */
export async function measureKit(stage: Stage, side: Side, options: Options): Promise<Measure> {
  const folder = dirname(stage.directory(DISK));
  const aeron = (...words: string[]) =>
    execFileSync(process.execPath, [commandOf(side), ...words], { cwd: folder, stdio: 'pipe' });
  const release = join(folder, 'orders.release');
  aeron('build', join(ROOT, 'build/test/bench/application/service.js'), '--out', release);
  aeron('credentials', 'init');
  const keyOf = (role: string) => join(folder, 'credentials', `${role}.key`);
  const members = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`).join();
  for (const member of [0, 1, 2]) {
    const own = { member, members, release, dir: join(folder, 'data'), credentials: keyOf('member') };
    startScript(stage, side, 'application/member-main', own);
  }
  return resultOf(stage, side, 'client-main', { ...options, members, credentials: keyOf('client') });
}

export async function resultOf(stage: Stage, side: Side, script: string, options: Options): Promise<Measure> {
  return measureOf(await startScript(stage, side, `application/${script}`, options).line(/^RESULT/, LIMIT_MS));
}
