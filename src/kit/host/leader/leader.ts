import { SECOND_NS } from '../../../agrona/internal.ts';
import { answerLater, ClusterRole } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { UpgradeFacts } from '../../encoding/mod.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { OutcomeList } from '../machine/outcome-list.ts';
import type { HostParts } from '../parts.ts';
import { Egress } from './egress.ts';
import { Followers } from './followers.ts';
import { GuardedFollowers } from './guarded-followers.ts';
import { HeapWatch } from './heap-watch.ts';
import { identityIn } from './identity.ts';
import { LeaderMessages } from './leader-messages.ts';
import { LongResults } from './long-results.ts';
import { MAX_BLOCK_ALONE_MS, MAX_BLOCK_MS, QueryLimit, type RunWithin } from './query-limit.ts';
import { SlowQueries } from './slow-queries.ts';
import { UnloggedQueries } from './unlogged-queries.ts';
import { Watches } from './watches.ts';

/** The correlation id of a service description that does not answer the opening of a client. */
const NO_OPENING = 0;

/** Where a query may run: also in the copy, only in this thread, or only briefly in this thread. */
type Placement = 'anywhere' | 'here' | 'briefly';

/** The work that only the leader does for clients. */
export class Leader {
  readonly egress: Egress;
  readonly followers: Followers;
  readonly watches: Watches;
  readonly longResults: LongResults;
  readonly messages: LeaderMessages;
  readonly slowQueries: SlowQueries | undefined;
  readonly limit: QueryLimit;
  readonly reads: UnloggedQueries;
  readonly #p: HostParts;
  readonly #heap: HeapWatch | undefined;
  /** False for a service without background work. */
  #isPolled = false;
  #placement: Placement = 'anywhere';
  #offeredLimit: { readonly isFull: boolean; readonly repeatNs: number } | undefined;

  constructor(parts: HostParts, heap = parts.thread?.heap, watchdog?: () => RunWithin) {
    const { cluster, program, thread } = parts;
    // The answers of an offline replay must follow from the log alone, because tools compare them.
    const egress = new Egress(cluster, () =>
      !parts.role.isMember
        ? undefined
        : unguarded(() => identityIn(cluster.context.clusterDir, cluster.aeron.context.platform)),
    );
    this.#p = parts;
    this.egress = egress;
    this.limit = new QueryLimit(watchdog, cluster.aeron.context.platform.clock, () =>
      Math.min(
        parts.upgrade.core.service.limits.queryTimeoutMs,
        parts.members.ids.length > 1 ? MAX_BLOCK_MS : MAX_BLOCK_ALONE_MS,
      ),
    );
    this.reads = new UnloggedQueries(parts, egress);
    egress.afterTimers = (entry) => this.afterEntry(entry);
    egress.stampsQueries = thread?.answersFromLaterState !== true;
    this.messages = new LeaderMessages(cluster);
    this.followers = new Followers(
      egress,
      program.limits.maxTopics,
      new GuardedFollowers(parts, egress, this.limit.run),
    );
    const longResults = new LongResults({
      platform: cluster.aeron.context.platform,
      isAnswering: () => parts.role.isMember && !egress.isSilenced?.(),
      lackOfMemory: (length) =>
        this.#heap?.isFull ? 'its memory is nearly full' : unguarded(() => heap?.lackOfMemory?.(length)),
      sendPiece: (id, offset, piece, to) => egress.sendPiece(id, offset, piece, to),
      onResult: (name, length) => this.slowQueries?.noteResult(name, length),
    });
    egress.long = this.longResults = longResults;
    this.#heap = heap && new HeapWatch(heap, () => longResults.clear());
    this.watches = new Watches(
      () => cluster.aeron.context.platform.clock.nanoTime(),
      (sessionId, number, ids) => {
        const session = cluster.getClientSession(sessionId);
        let isSent = false;
        answerLater(cluster, () => {
          isSent = session === undefined || egress.sendStaleWatches(number, ids, session);
        });
        return isSent;
      },
    );
    egress.watch = (question, { nowMs }, to, run) =>
      !parts.role.isMember
        ? run(true)
        : this.watches.answer(
            parts.upgrade.core.state,
            question,
            to.id,
            nowMs,
            (mayMove) => this.#runPlaced(mayMove ? 'anywhere' : 'here', run),
            () => this.#runPlaced('briefly', run),
          );
    egress.query = (question, entry, to, run) => {
      const queries = this.slowQueries;
      if (queries === undefined || this.#placement === 'here') {
        this.limit.run(question, run);
        return true;
      }
      queries.use(parts.upgrade.core.service);
      return this.#placement === 'briefly' ? queries.attempt(question, run) : queries.run(question, entry, to.id, run);
    };
    if (thread !== undefined) {
      const { errorHandler, platform } = cluster.aeron.context;
      const queries = new SlowQueries(
        program,
        thread,
        parts.copies!,
        platform.clock,
        errorHandler,
        (sessionId, question, answer, trace) => {
          const outcome = question.watchId === undefined ? answer : this.watches.settle(question, answer, trace);
          const session = cluster.getClientSession(sessionId);
          if (session !== undefined) {
            const isLong = longResults.isTooLong(outcome.length, session);
            const sent = isLong ? longResults.hold(question, outcome, session) : outcome;
            answerLater(cluster, () =>
              egress.sendResults(question.caller.clientId, question.sequence, OutcomeList.of(sent), session),
            );
          }
        },
        this.limit,
      );
      queries.onDiscarded = () => this.watches.use(undefined);
      this.slowQueries = queries;
    }
  }

  poll(nowNs: number): number {
    this.#isPolled = true;
    this.longResults.poll(nowNs);
    this.#heap?.poll(nowNs, this.#p.upgrade.core);
    this.#limitGrowth(nowNs);
    return this.#pollWatches(nowNs) + (this.slowQueries?.poll(nowNs, this.#p.cluster.logPosition) ?? 0);
  }

  /** Whether no client waits for the next `poll`. */
  get isAtRest(): boolean {
    return this.watches.isAtRest && this.slowQueries?.isAtRest !== false;
  }

  onTerm(): void {
    this.messages.onTerm();
    // Clients send their subscriptions to the new leader.
    this.followers.clear();
    this.longResults.clear();
  }

  /** Sends published messages. */
  afterEntry({ isLeader }: LogEntry): void {
    const { topics, service } = this.#p.upgrade.core;
    this.followers.maxTopics = service.limits.maxTopics;
    const published = topics.takePublished();
    if (isLeader) {
      this.reads.enable();
      if (!this.#isPolled) {
        this.#limitGrowth(this.#p.cluster.aeron.context.platform.clock.nanoTime());
      }
      if (!this.watches.isEmpty) {
        this.watches.onPublished(published);
        while (!this.#isPolled && this.#pollWatches(this.#p.cluster.aeron.context.platform.clock.nanoTime()) > 0) {}
      }
      this.followers.publish(published, topics);
    }
  }

  /** @param resumes whether the clients must resend the calls that a pause has dropped */
  describeToAll(facts: UpgradeFacts | undefined, resumes: boolean): void {
    for (const { id, sessionId, applied } of this.#p.upgrade.core.clients) {
      const session = this.#p.cluster.getClientSession(sessionId);
      if (session !== undefined) {
        this.egress.sendOpened(NO_OPENING, id, this.#p.upgrade.core.service, session, facts);
        if (resumes) {
          this.egress.sendResumeFrom(id, applied + 1, session);
        }
      }
    }
  }

  /** While memory is nearly full, makes all members refuse calls that add data. The limit begins and ends without a call. */
  #limitGrowth(nowNs: number): void {
    const { cluster, role, upgrade } = this.#p;
    const { core } = upgrade;
    const isFull = this.#heap?.isFull === true;
    if (isFull === core.isGrowthLimited || cluster.role !== ClusterRole.LEADER || !role.isMember) {
      return;
    }
    // The consensus module may drop the offer, so it is repeated until it appears in the log.
    if (this.#offeredLimit?.isFull !== isFull || nowNs >= this.#offeredLimit.repeatNs) {
      this.#offeredLimit = { isFull, repeatNs: nowNs + SECOND_NS };
      answerLater(cluster, () => this.messages.limitGrowth(isFull));
    }
  }

  #runPlaced(placement: Placement, run: (isSupervised: boolean) => Uint8Array | undefined): Uint8Array | undefined {
    this.#placement = placement;
    try {
      return run(true);
    } finally {
      this.#placement = 'anywhere';
    }
  }

  #pollWatches(nowNs: number): number {
    if (this.watches.isEmpty) {
      return 0;
    }
    const isLeader = this.#p.cluster.role === ClusterRole.LEADER;
    this.watches.use(isLeader ? this.#p.upgrade.core.state : undefined);
    return isLeader ? this.watches.poll(nowNs) : 0;
  }
}
