import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { connect, type Service } from '../../src/kit/mod.ts';
import { CredentialFolder } from '../../src/operations/internal.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import { feesRelease } from './releases/fees.ts';

const YEAR_MS = 365 * 86_400_000;
const PATIENCE_MS = 120_000;
const COMMANDS = 'commands: { now: (state, input, ctx) => ctx.now }';

const yearsUntil = (timeMs: number): number => Math.round(Math.abs(timeMs - Date.now()) / YEAR_MS);

/** Processes with this environment have a clock that `jump` sets a year ahead. */
function setUp(test: TestContext) {
  const place = new Place();
  test.after(() => place.clear());
  const cluster = new MemberProcesses(place, 1);
  const file = join(cluster.dir, 'clock');
  writeFileSync(file, '0');
  const environment = {
    TEST_CLOCK: file,
    NODE_OPTIONS: `--import ${new URL('../faults/clock-main.js', import.meta.url)}`,
  };
  return { place, cluster, environment, jump: () => writeFileSync(file, String(YEAR_MS)) };
}

for (const isSecured of [false, true]) {
  it(`A member with security ${isSecured ? 'on' : 'off'} follows a clock jump after the command that it prints`, async (test) => {
    const { place, cluster, environment, jump } = setUp(test);
    const keys = new CredentialFolder(cluster.dir);
    keys.init();
    const release = join(cluster.dir, 'fees.release');
    writeFileSync(release, feesRelease(1, { parts: COMMANDS }).bytes);
    await cluster.start(0, 'releases/member-main', {
      ...environment,
      RELEASE: release,
      ...(isSecured && { AERON_CREDENTIALS: keys.pathOf('member') }),
    });
    const credentials = keys.pathOf('operator');
    await using client = await connect<Service<unknown, { now(): number }>>({
      members: cluster.members,
      ...(isSecured && { credentials }),
    });
    await client.now();

    jump();
    const warning = await cluster.processes[0]!.line(/have jumped/, PATIENCE_MS);
    assert.equal(yearsUntil(await client.now()), 0);
    const words = /`aeron (.+?)`/.exec(warning)![1]!.replaceAll("'", '').split(' ');
    const tool = place.aeron([...words, ...(isSecured ? ['--credentials', credentials] : [])], environment);
    assert.equal(await tool.exit(PATIENCE_MS), 0, tool.output);
    assert.equal(yearsUntil(await client.now()), 1);
  });
}

it('`aeron dev` follows the clock after a sleep without confirmation', async (test) => {
  const { environment, jump } = setUp(test);
  using project = new SourceProject({
    'clock.ts': `import { defineService } from 'aeron-ts/kit';
      export const clock = defineService({ name: 'clock', state: () => ({}), ${COMMANDS} });`,
  });
  const words = ['dev', 'clock.ts', '--port', String(ownPorts()), '--listen', '0', '--console', '0'];
  const dev = new Child(
    'aeron dev',
    process.execPath,
    [join(ROOT, 'build/dist/aeron.js'), ...words],
    environment,
    project.directory,
  );
  try {
    await dev.line(/clock is ready/, PATIENCE_MS);
    const url = /http:\S+/.exec(await dev.line(/Gateway/))![0];
    const now = async (): Promise<number> =>
      Number(
        await (
          await fetch(`${url}/api/now`, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: 'null',
          })
        ).text(),
      );
    assert.equal(yearsUntil(await now()), 0);
    jump();
    while (yearsUntil(await now()) !== 1) {
      assert.doesNotMatch(dev.output, /have jumped/);
    }
  } finally {
    await dev.kill('SIGTERM');
  }
});
