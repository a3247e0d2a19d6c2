import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect, type Service } from 'aeron-ts/kit';
import { Observer } from '../../../src/observe/mod.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import { Place, until } from '../../robustness/place.ts';
import { EMULATIONS, type Emulation, runTests, WITHOUT_ARM64 } from './emulate.ts';

/** Without the rules of a release, arm64 computes about every fourth of these ids differently. */
const IDS = `
  import { defineService } from 'aeron-ts/kit';
  export const ids = defineService({
    name: 'ids',
    state: () => ({ values: [] }),
    commands: { add: (state, id) => void state.values.push([parseInt(id, 36), Math.sin(id.length + state.values.length)]) },
    queries: { parsed: (state) => state.values.map(([value]) => value) },
  });`;
type Ids = Service<unknown, { add(state: unknown, id: string): void }, { parsed(): number[] }>;

describe('On arm64', { skip: WITHOUT_ARM64 }, () => {
  let arm64: Emulation;
  let directory: string;
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'aeron-arm64-'));
    arm64 = EMULATIONS.arm64(directory);
  });
  after(() => rmSync(directory, { recursive: true }));

  it('the platform keeps its contract', () => {
    // qemu does not pass IP_MULTICAST_IF to the kernel.
    const options = ['--test-name-pattern=the platform contract', '--test-skip-pattern=multicast over'];
    assert.ok(runTests(arm64, 'platform/native', ...options) > 200);
    assert.ok(runTests(arm64, 'platform/wake-ups') > 0);
  });

  it('a release computes the same bits', () => {
    assert.ok(runTests(arm64, 'kit/release/portable-math', '--test-name-pattern=never changes a bit') > 0);
    assert.ok(runTests(arm64, 'kit/release/portable-parse-int', '--test-name-pattern=never changes a bit') > 0);
  });

  it('a member agrees with two on x64 through a snapshot and a failover', async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    using project = new SourceProject({ 'ids.js': IDS });
    const RELEASE = join(directory, 'ids.release');
    writeFileSync(RELEASE, (await buildRelease(project.pathOf('ids.js'))).release.bytes);
    const cluster = new MemberProcesses(place, 3);
    const start = (id: number) =>
      id === 2
        ? cluster.start(id, 'releases/member-main', { ...arm64.env, RELEASE }, arm64.node)
        : cluster.start(id, 'releases/member-main', { RELEASE });
    const members = () => new Observer(nativePlatform(), { directories: [cluster.dir] }).observe().members;
    const haveJoined = () => members().filter(({ electionState, isAlive }) => isAlive && electionState === 'CLOSED');

    await Promise.all([0, 1].map(start));
    const client = await connect<Ids>({ members: cluster.members });
    place.onClear(() => client.close());
    const added: string[] = [];
    const add = () => {
      const ids = Array.from({ length: 100 }, (_, i) => (BigInt(added.length + i + 7) ** 23n).toString(36));
      added.push(...ids);
      return Promise.all(ids.map((id) => client.add(id)));
    };
    await add();
    // Under qemu on a busy machine, the steps together can take longer than the runner waits for a sign of progress.
    await test.test('it joins', async () => {
      await start(2);
      await until('all members have joined', () => cluster.leader >= 0 && haveJoined().length === 3);
      await add();
    });
    await test.test('it takes a snapshot', async () => {
      await cluster.takeSnapshot();
      // A new thread with a low priority takes it, which needs minutes under qemu on a busy machine.
      await until('all members have the snapshot', () => members().every(({ snapshots }) => snapshots), 360_000);
    });
    await test.test('it is needed for the quorum', async () => {
      const killed = cluster.leader === 1 ? 1 : 0;
      await cluster.processes[killed]!.kill('SIGKILL');
      await add();
      await start(killed);
      await until('all members have joined again', () => haveJoined().length === 3);
    });
    await test.test('it leads, and answers from its own state', async () => {
      while (cluster.leader !== 2) {
        await place.aeron(['cluster-tool', cluster.members.join(), 'transfer-leadership', '2']).exit();
      }
      assert.deepEqual(
        await client.parsed(),
        added.map((id) => Number.parseInt(id, 36)),
      );
    });
    assert.doesNotMatch(cluster.processes.map(({ output }) => output).join(), /MEMBERS_DIFFER|ANSWERS_CHANGED/);
  });
});
