import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, rmSync, statfsSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it, type TestContext } from 'node:test';
import { fileURLToPath } from 'node:url';
import { type CallError, connect } from '../../src/kit/mod.ts';
import { Place, until } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const MIB = 1024 * 1024;
const DISK_LENGTH = 512 * MIB;
/** Quicker to fill, and still above the threshold of the archive. */
const SMALL_DISK_LENGTH = 160 * MIB;

function freeSpace(directory: string): number {
  const { bavail, bsize } = statfsSync(directory);
  return bavail * bsize;
}

/** Other programs fill the disk up to the last `rest` bytes. Returns a function that removes their files. */
function fill(directory: string, rest: number): () => void {
  const path = join(directory, 'of-others');
  const fd = openSync(path, 'a');
  const chunk = Buffer.alloc(64 * 1024);
  for (let left = freeSpace(directory) - rest; left > 0; left = freeSpace(directory) - rest) {
    writeSync(fd, chunk, 0, Math.min(left, chunk.length));
  }
  closeSync(fd);
  return () => rmSync(path);
}

/** Repeats a call until the member has noticed that there is space again. */
function whenAccepted<T>(call: () => Promise<T>): Promise<T> {
  return call().catch((error: CallError) =>
    error.code === 'STORAGE_SPACE' ? whenAccepted(call) : Promise.reject(error),
  );
}

// Three members, and the disk of a single follower, are in test/cluster/consensus/full-disk.slow.test.ts.
describe('A member of a service', () => {
  let place = new Place();
  afterEach(async () => {
    await place.clear();
    place = new Place();
  });

  /** Undefined, and the test is skipped, where this process may not mount a disk. */
  async function start(test: TestContext, length = DISK_LENGTH): Promise<MemberProcesses | undefined> {
    const disk = place.mountTmpfs(length);
    if (disk === undefined) {
      test.skip('only root can mount a small tmpfs');
      return undefined;
    }
    const bank = new MemberProcesses(place, 1, disk);
    await bank.start(0);
    return bank;
  }

  it('continues when there is no space for a snapshot, and the command reports that', async (t) => {
    const bank = await start(t);
    if (bank === undefined) {
      return;
    }
    await using client = await connect<typeof ledger>(bank);
    await client.deposit({ account: 'ada', amount: 5n });
    const snapshot = async () => {
      const tool = place.aeron(['cluster-tool', join(bank.dir, 'ledger-0', 'cluster'), 'snapshot']);
      return [await tool.exit(), tool.output.trim()] as const;
    };
    const recordings = () => readdirSync(join(bank.dir, 'ledger-0', 'archive')).filter((it) => /rec$/.test(it));
    const before = recordings();
    const makeRoom = fill(bank.dir, 100 * MIB);
    const [exitCode, said] = await snapshot();
    assert.equal(exitCode, 1, said);
    assert.match(said, /^Member \[\d\]: SNAPSHOT failed, .* errors$/);
    assert.deepEqual(await client.deposit({ account: 'ada', amount: 5n }), { balance: 10n });
    assert.deepEqual(recordings(), before);
    makeRoom();
    assert.deepEqual(await snapshot().then(([code]) => code), 0);
    assert(!bank.processes[0]!.ended);
  });

  it('refuses calls while the disk is full, applies none of these, and continues when there is space', async (t) => {
    const bank = await start(t);
    if (bank === undefined) {
      return;
    }
    await using client = await connect<typeof ledger>(bank);
    let applied = 0n;
    const refusals: CallError[] = [];
    const calls: Promise<unknown>[] = [];
    const deposit = () => {
      const call = client.deposit({ account: 'ada', amount: 1n });
      calls.push(call.then(() => applied++).catch((error) => refusals.push(error)));
    };
    const makeRoom = fill(bank.dir, 8 * MIB);
    await until('a call is refused', () => {
      deposit();
      return refusals.length > 0;
    });
    makeRoom();
    const before = applied;
    await until('a call is applied again', () => {
      deposit();
      return applied > before;
    });
    await Promise.all(calls);
    assert.equal(await client.balance('ada'), applied);
    for (const { code, message, outcome } of refusals) {
      assert.deepEqual([code, outcome], ['STORAGE_SPACE', 'not applied']);
      assert.match(message, /disks of the members are full: nothing was applied/);
    }
    assert(!bank.processes[0]!.ended);
  });

  it('restarts on a disk without a free byte, after a crash and after a stop, and answers when there is space', async (t) => {
    const bank = await start(t, SMALL_DISK_LENGTH);
    if (bank === undefined) {
      return;
    }
    let balance = 0n;
    const deposit = async () => {
      await using client = await connect<typeof ledger>(bank);
      assert.deepEqual(await whenAccepted(() => client.deposit({ account: 'ada', amount: 1n })), {
        balance: ++balance,
      });
    };
    await deposit();
    for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
      await bank.processes[0]!.kill(signal);
      const makeRoom = fill(bank.dir, 0);
      await bank.start(0);
      await bank.processes[0]!.line(/no space for new work/);
      makeRoom();
      await deposit();
    }
  });

  it('waits for space when it cannot create its files, or cannot store its release', async (t) => {
    const disk = place.mountTmpfs(SMALL_DISK_LENGTH);
    if (disk === undefined) {
      t.skip('only root can mount a small tmpfs');
      return;
    }
    const bank = new MemberProcesses(place, 1, disk);
    const RELEASE = fileURLToPath(new URL('../../../test/kit/release/format-1.release', import.meta.url));
    for (const [rest, file] of [
      [0, /member-count/],
      [2 * statfsSync(disk).bsize, /\.release/],
      [MIB, /-mark/],
    ] as const) {
      const makeRoom = fill(disk, rest);
      const started = bank.start(0, 'releases/member-main', { RELEASE });
      const member = bank.processes[0]!;
      assert.match(await member.line(/the disk is full: .*Free at least 16 MiB/), file);
      makeRoom();
      await started;
      const client = await connect<typeof ledger>(bank);
      assert.equal(await client.balance('ada'), 0n);
      await client.close();
      await member.kill();
      rmSync(join(disk, readdirSync(disk)[0]!), { recursive: true });
    }
  });
});
