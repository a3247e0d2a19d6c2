/**
 * Counts under a lock for some seconds: `node samples/locks/worker-main.ts ada 20`. Start several with different names, and kill one:
 * the others continue when its lease ends.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, Rejection } from 'aeron-ts/kit';
import type { Lease, locks } from './locks.ts';
import { members } from './members.ts';

const [owner = 'ada', seconds = '20'] = process.argv.slice(2);
await using store = await connect<typeof locks>({ members, service: 'locks' });

for (const end = Date.now() + 1000 * Number(seconds); Date.now() < end;) {
  const lease = await acquire('counter');
  const { value } = await store.get('counter');
  await sleep(200);
  await store.set({ key: 'counter', value: String(Number(value) + 1), lease });
  await store.release(lease);
}
console.log(`the counter is at ${(await store.get('counter')).value}`);

/** Takes a lock as soon as it is free. */
async function acquire(lock: string): Promise<Lease> {
  for (;;) {
    try {
      return await store.acquire({ lock, owner, leaseMs: 5000 });
    } catch (error) {
      if (!Rejection.is(error) || error.code !== 'LOCKED') throw error;
      await freed(lock, (error as Rejection<{ revision: number }>).details.revision);
    }
  }
}

/** Waits until a lock is freed after `revision`. Nothing is missed, because the topic has the changes since then. */
async function freed(lock: string, revision: number): Promise<void> {
  for await (const change of store.follow('changes', { after: revision })) {
    if ('lock' in change && change.lock === lock && change.holder === null) return;
  }
}
