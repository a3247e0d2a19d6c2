/**
 * The fault suites of the engine.
 *
 *     npm run simulate -- --suite transport --seeds 200
 *     npm run simulate -- --suite transport --seed 17      prints the events of one seed
 *
 * A suite draws a scenario from each seed, plays it, and checks the invariants of the suite:
 *
 *     Suite.run(seed) -> SeedOutcome { scenario in words, story, traceHash, failure }
 *
 * - `transport`: up to four hosts, each with a driver; streams over IPC, unicast, multicast and multiple destinations
 *   of publications and subscriptions; spies; exclusive and shared publications. Networks lose, duplicate, reorder and
 *   partition; clients and drivers are paused, killed and restarted. Messages arrive complete, in order and once;
 *   senders and publishers never exceed their limits; everything arrives after the faults have ended; and after all
 *   clients have closed, no file, counter, socket or mapping is left.
 * - `cluster`: three or five members and their clients. Members are killed, paused or cut off, or crash and lose what
 *   was not on disk; meanwhile, snapshots are taken. A term has one leader; committed logs are equal, and services at
 *   the same position are in the same state; timers and messages of services arrive once; what was answered is in the
 *   log, once; a connected quorum answers; and what clients see is linearizable.
 * - `overload`: such a cluster with handlers that take time, saturated by bulk jobs. Other clients are answered in time,
 *   and snapshots, failovers and catch-ups finish.
 * - `archive`: an archive and a client, on one machine or two. While streams are recorded, the archive is killed in the
 *   middle of its code, its machine loses power, or its disk is full or fails. Acknowledged data is kept; replays
 *   return what was sent; the catalog has every recording with its stop position; and clients get an error when a
 *   recording ends early.
 * - `standby`: a cluster with a standby, which is killed, crashes or is cut off, as are its sources. It has only committed
 *   entries, and in the end all of them; members start from its snapshots; and its files become a cluster.
 */

import { archiveSuite } from './archive/archive-suite.ts';
import { clusterSuite } from './cluster/cluster-suite.ts';
import { graySuite } from './cluster/gray-suite.ts';
import { overloadSuite } from './cluster/overload-suite.ts';
import { standbySuite } from './standby/standby-suite.ts';
import type { Suite } from './suite.ts';
import { transportSuite } from './transport/transport-suite.ts';

/** All simulation suites. */
export const SUITES: readonly Suite[] = [
  transportSuite,
  clusterSuite,
  archiveSuite,
  standbySuite,
  graySuite,
  overloadSuite,
];

/** @throws Error that lists the existing names */
export function findSuite(name: string): Suite {
  const suite = SUITES.find((candidate) => candidate.name === name);
  if (suite === undefined) {
    const known = SUITES.map((candidate) => candidate.name).join(', ');
    throw new Error(`there is no suite '${name}'; the suites are: ${known}`);
  }
  return suite;
}
