import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { BufferClaim } from '../../../../src/client/internal.ts';
import { type ClientSession, type Cluster, SESSION_HEADER_LENGTH } from '../../../../src/cluster/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { type ClusterScenario, type FeedScenario, REACTIONS } from './scenario.ts';

/** The egress stream of the clients that get the feed. */
export const FEED_STREAM_ID: number = 1102;
const ATTEMPTS: number = 3;
const MAX_BACKLOG: number = 20;
const SKIPPED_LISTS: number = 5;

/** Adds a feed to a scenario, and sometimes a restore. */
export function withFeed(draw: Draw, scenario: ClusterScenario): ClusterScenario {
  const feed: FeedScenario = {
    reactions: draw.some(REACTIONS, draw.between(1, 3)),
    way: draw.pick(['offer', 'vector', 'claim']),
    checksIsClosing: draw.chance(0.75),
    closesAfter: draw.chance(0.3) ? draw.between(5, 40) : undefined,
    answersFirst: draw.chance(0.5),
    listLength: draw.between(2, 4),
    messageLength: draw.between(1000, 5000),
    slowClients: Array.from({ length: draw.between(1, 2) }, () => ({
      intervalNs: draw.between(150, 400) * MILLISECOND_NS,
      readsNs: draw.magnitude(200 * MILLISECOND_NS, 3 * SECOND_NS),
      stallsNs: draw.between(2, 6) * SECOND_NS,
    })),
    hasUpgrade: draw.chance(0.5),
  };
  const atNs = draw.between(2 * SECOND_NS, scenario.faultsNs);
  const restores = draw.chance(0.3) ? [{ kind: 'restore', atNs, restartAfterNs: SECOND_NS } as const] : [];
  return { ...scenario, feed, faults: [...scenario.faults, ...restores] };
}

/** The part of a service that sends messages to slow clients. What it remembers about them is not part of the replicated state. */
export class Feed {
  readonly scenario: FeedScenario;
  readonly #visit: (what: string) => void;
  readonly #claim: BufferClaim = new BufferClaim();
  readonly #lagging: Map<number, { backlog: AtomicBuffer[]; skips: number; isShortened: boolean }> = new Map();

  constructor(scenario: FeedScenario, visit: (what: string) => void) {
    this.scenario = scenario;
    this.#visit = visit;
  }

  /** Sends a list to all slow clients. Returns the number of those that are not closing. */
  publish(cluster: Cluster, sender: ClientSession, id: string): number {
    const { checksIsClosing, closesAfter, listLength, messageLength } = this.scenario;
    const isOfSlowClient = sender.responseStreamId === FEED_STREAM_ID;
    const list = isOfSlowClient
      ? Array.from({ length: listLength }, (_, i) => AtomicBuffer.ofString(`${id} ${i}`.padEnd(messageLength)))
      : [AtomicBuffer.ofString(id)];
    let count = 0;
    for (const session of cluster.clientSessions.filter((each) => each.responseStreamId === FEED_STREAM_ID)) {
      if (checksIsClosing && session.isClosing) {
        this.#visit('feed: isClosing');
      } else {
        this.#sendList(cluster, session, list);
        count++;
      }
    }
    if (isOfSlowClient && closesAfter !== undefined && Number(id.split('#')[1]) % closesAfter === 0) {
      sender.close();
    }
    return count;
  }

  #sendList(cluster: Cluster, session: ClientSession, list: readonly AtomicBuffer[]): void {
    const { reactions } = this.scenario;
    const reaction = reactions[session.id % reactions.length]!;
    const lag = this.#lagging.get(session.id) ?? { backlog: [], skips: 0, isShortened: false };
    if (lag.skips-- > 0) {
      return;
    }
    const messages = [...lag.backlog, ...(lag.isShortened ? list.slice(-1) : list)];
    const attempts = reaction === 'retry' ? ATTEMPTS : 1;
    const refused = messages.findIndex((message) => !this.#send(cluster, session, message, attempts));
    lag.backlog = refused >= 0 && reaction === 'keep a backlog' ? messages.slice(refused).slice(-MAX_BACKLOG) : [];
    if (refused < 0) {
      return;
    }
    this.#visit(`feed: ${reaction}`);
    lag.skips = reaction === 'skip for a while' ? SKIPPED_LISTS : 0;
    lag.isShortened = reaction === 'send less';
    this.#lagging.set(session.id, lag);
    if (reaction === 'close') {
      session.close();
    }
  }

  #send(cluster: Cluster, session: ClientSession, message: AtomicBuffer, attempts: number): boolean {
    for (let left = attempts - 1; this.#offer(session, message) < 0; left--) {
      if (left === 0) {
        return false;
      }
      cluster.idleStrategy.idle(0);
    }
    return true;
  }

  #offer(session: ClientSession, message: AtomicBuffer): number {
    if (this.scenario.way !== 'claim') {
      return this.scenario.way === 'offer' ? session.offer(message) : session.offerVector([{ buffer: message }]);
    }
    const position = session.tryClaim(message.capacity, this.#claim);
    if (position > 0) {
      this.#claim.putBytes(SESSION_HEADER_LENGTH, message, 0, message.capacity);
      this.#claim.commit();
    }
    return position;
  }
}
