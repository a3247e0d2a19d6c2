import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { freePort } from '../ports.ts';
import type { Place } from '../robustness/place.ts';
import type { arena } from './arena.ts';

/** Starts a member with a snapshot of a million tickets, and `aeron console`. The URL has the token of readers. */
export async function openArena(place: Place): Promise<{ url: string; client: ServiceClient<typeof arena> }> {
  const cluster = new MemberProcesses(place, 1);
  await cluster.start(0, '../browser/arena-member-main', { ARENA_ROWS: '1000000' });
  const client = await connect<typeof arena>({ members: cluster.members, name: 'box office', timeouts: 'upstream' });
  place.onClear(() => client.close());
  await cluster.takeSnapshot();
  const child = place.aeron(['console', '--listen', `127.0.0.1:${freePort()}`, cluster.dir]);
  return { url: / (http:\S+)/.exec(await child.line(/^For readers/))![1]!, client };
}
