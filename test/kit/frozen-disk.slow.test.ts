import assert from 'node:assert/strict';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { connect } from '../../src/kit/mod.ts';
import { ClusterAdmin } from '../../src/operations/mod.ts';
import { Disk } from '../faults/disk.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

it('A cluster fails over while the file system of its leader is frozen, and that member rejoins afterwards', async (t) => {
  const place = new Place();
  t.after(() => place.clear());
  const shelf = place.mountTmpfs(4 * 1024 ** 3);
  if (shelf === undefined) {
    return t.skip('needs Linux, and the right to mount');
  }
  const disk = new Disk(place, place.makeDirectory(join(shelf, 'ledger-0')));
  if (disk.obstacle !== undefined) {
    return t.skip(disk.obstacle);
  }
  const bank = new MemberProcesses(place, 3, shelf);
  const { members, processes } = bank;
  const port = ownPorts() + 50;
  await Promise.all([0, 1, 2].map((id) => bank.start(id, 'member-main', { AERON_MONITOR: `${port + id}` })));
  const readiness = async (id: number) =>
    ((await (await fetch(`http://localhost:${port + id}/readyz`)).json()) as { status: string }).status;
  const allReady = async () => {
    const signal = AbortSignal.timeout(120_000);
    while ((await Promise.all([0, 1, 2].map(readiness))).join() !== 'ok,ok,ok') {
      await setTimeout(100, undefined, { signal });
    }
  };
  await using client = await connect<typeof ledger>({ members });
  const deposit = async () =>
    (await client.deposit({ account: 'ada', amount: 1n }, { signal: AbortSignal.timeout(50_000) })).balance;
  await allReady();
  await new ClusterAdmin({ members }).transferLeadership(0);
  await deposit();
  await allReady();

  disk.stall();
  try {
    const startMs = performance.now();
    assert.equal(await deposit(), 2n);
    t.diagnostic(`answered after ${Math.round(performance.now() - startMs)} ms`);
    await processes[0]!.line(/has been blocked for 10 s, by its disk/, 60_000);
    assert.match(await readiness(0), /stalled|unhealthy/);
  } finally {
    disk.resume();
  }
  await allReady();
  await processes[1]!.kill('SIGKILL');
  assert.equal(await deposit(), 3n);
});
