import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { connect } from '../../../src/kit/mod.ts';
import type { Place } from '../../robustness/place.ts';
import { MemberProcesses } from '../member-processes.ts';
import type { conduit } from './conduit.ts';

const ARTICLES_PER_CALL = 1000;

export interface Conduit {
  readonly cluster: MemberProcesses;
  /** The directory of the first member. */
  readonly directory: string;
  /** The flags that read the cluster over the network. */
  readonly remotely: readonly string[];
  /** The time from which the dates of the rows count back. */
  readonly nowMs: number;
  /** Adds thousands of articles. */
  grow(count: number): Promise<void>;
}

export async function startConduit(place: Place, size: number): Promise<Conduit> {
  const cluster = new MemberProcesses(place, size);
  await Promise.all(cluster.members.map((_, id) => cluster.start(id, 'sql/conduit-member-main')));
  const client = await connect<typeof conduit>({ members: cluster.members, timeouts: 'upstream' });
  place.onClear(() => client.close());
  const nowMs = Date.now();
  return {
    cluster,
    directory: join(cluster.dir, 'conduit-0'),
    remotely: ['--members', cluster.members.join(), '--service', fileURLToPath(new URL('conduit.js', import.meta.url))],
    nowMs,
    async grow(count) {
      for (let done = 0; done < count; done += ARTICLES_PER_CALL) {
        await client.grow({ count: ARTICLES_PER_CALL, nowMs });
      }
    },
  };
}
