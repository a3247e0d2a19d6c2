import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { ClusterAdmin } from 'aeron-ts/admin';
import { connect } from 'aeron-ts/kit';
import { Place } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const SNAPSHOTS = 8;

/** Counts the stacks of threads and of FFI calls: private mappings of about 1 MiB or more directly above a guard page. */
function countStacks(pid: number): number {
  const lines = readFileSync(`/proc/${pid}/maps`, 'utf8').matchAll(/^(\w+)-(\w+) (\S+) /gm);
  const mappings = [...lines].map(([, from, to, mode]) => ({
    mode,
    kib: (Number(`0x${to}`) - Number(`0x${from}`)) / 1024,
  }));
  return mappings.filter(({ mode, kib }, i) => {
    const next = mappings[i + 1];
    return mode === '---p' && kib <= 64 && next?.mode === 'rw-p' && next.kib >= 900;
  }).length;
}

it('A member frees the stacks of the threads that write its snapshots', {
  skip: process.platform !== 'linux' && 'needs /proc',
}, async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const cluster = new MemberProcesses(place, 1);
  await cluster.start(0);
  const { members } = cluster;
  await using bank = await connect<typeof ledger>({ members });
  const counts: number[] = [];
  for (let i = 0; i < SNAPSHOTS; i++) {
    await bank.deposit({ account: 'ada', amount: 1n });
    await new ClusterAdmin({ members }).snapshot();
    counts.push(countStacks(cluster.processes[0]!.pid));
  }
  // The C library caches a few stacks. A leak adds at least one for each snapshot.
  assert(counts.at(-1)! - counts[1]! < SNAPSHOTS / 2, `stacks after each snapshot: ${counts}`);
});
