import { type AeronError, AtomicBuffer } from '../../../agrona/internal.ts';
import type { Counter } from '../../../client/internal.ts';
import type { Cluster } from '../../../cluster/service/mod.ts';
import { DigestEncoder, MessageHeaderEncoder } from '../../codecs/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import type { Digest } from '../machine/digest.ts';
import { Comparison } from './comparison.ts';
import type { KnownMembers } from './known-members.ts';
import { MemberSession } from './member-session.ts';
import { runtimeOf } from './runtime.ts';

/** The type id of the counter with the log position at which a member was found to differ. */
const DIFFERENCE_COUNTER_TYPE_ID = 1211;

/** The interval of background work while the members agree, and while this one is sending its digests. */
const QUIET_INTERVAL_NS = 10_000_000;
const TALK_INTERVAL_NS = 1_000_000;
/**
 * After a restart, the log contains digests from before it. Once this member has found a leader, it waits this long for
 * current ones. Otherwise, after a change of a handler, each member would conclude that it alone is wrong.
 */
const TIME_TO_HEAR_NS = 3_000_000_000;

/** No comparison has this position, so earlier releases ignore the announcement. */
const STOP_POSITION = 0;

const header = new MessageHeaderEncoder();
const encoder = new DigestEncoder();

/**
 * Detects whether this member has diverged from the others:
 *
 *     a timer of the log expires ─▶ all services offer their digests ─▶ the log has that of the leader, with a token
 *                                                                                         │
 *     all compare ◀─ the log has all digests ◀─ sessions of the other members, with the token: at once if somebody differs
 */
export class MemberWatch {
  readonly comparison: Comparison;
  readonly #cluster: Cluster;
  readonly #service: AnyService;
  readonly #session: MemberSession;
  /** The last digest of a leader with a token. A copy of it with `STOP_POSITION` announces that a member is stopping. */
  #ofLeader: Digest | undefined;
  #isStopDue = false;
  #isStopping = false;
  /**
   * A token known only to the services. 0 until background work has created one, because callbacks cannot use random numbers.
   */
  #token = 0;
  /** Whether the leader waits for each digest of this member, to learn that it can switch to the next version or format. */
  #hasNextVersion = false;
  #nextWorkNs = -Infinity;
  /** The time from which this member trusts the digests of the others; Infinity until it has found a leader. */
  #judgesNs = Infinity;
  #counterId: number | undefined;
  #counter: Counter | undefined;

  constructor(cluster: Cluster, service: AnyService, members: KnownMembers, report: (error: AeronError) => void) {
    this.#cluster = cluster;
    this.#service = service;
    this.comparison = new Comparison(service.name, () => members.ids, report);
    this.#session = new MemberSession(cluster, members);
  }

  /** Whether the state of this member, and thus its snapshots, could be wrong. */
  get isInDoubt(): boolean {
    return this.comparison.isInDoubt;
  }

  /** The newest log format that all members support, according to their digests. */
  get knownFormat(): number {
    return this.comparison.knownFormat;
  }

  /** Offers the digest of this member at the current log position. All members do so at the same positions. */
  check(digest: Digest, isAwaited = false): void {
    const own = { ...digest, token: this.#token, runtime: runtimeOf(this.#cluster.aeron.context.platform) };
    this.#hasNextVersion = isAwaited || digest.nextVersion !== 0 || digest.conversion !== undefined;
    this.comparison.take(own);
    offerDigest(this.#cluster, own);
  }

  /** Whether nobody waits for this member to connect or to send. */
  get isAtRest(): boolean {
    return this.#judgesNs !== Infinity && !this.comparison.hasNews && !this.#isStopping && !this.#hasNextVersion;
  }

  get divergence(): string | undefined {
    return this.comparison.divergence;
  }

  /** Tells the leader, through the log, that this member is stopping. */
  announceStop(): void {
    this.#isStopping = true;
    this.#isStopDue = true;
  }

  isStopAnnouncement({ position, token }: Digest): boolean {
    return position === STOP_POSITION && token === this.#ofLeader?.token;
  }

  /** Returns whether the digest is from a member. */
  hear(digest: Digest, isFromService: boolean): boolean {
    if (isFromService && digest.token !== 0) {
      this.#ofLeader = digest;
    }
    return this.comparison.hear(digest, isFromService);
  }

  /** Called when a leader was elected. */
  startTerm(): void {
    this.comparison.startTerm();
  }

  /** Whether the members have had time to replace their digests from before a restart. */
  isJudging(nowNs: number): boolean {
    return nowNs >= this.#judgesNs;
  }

  doBackgroundWork(nowNs: number): number {
    const { aeron, memberId } = this.#cluster;
    if (memberId < 0 || nowNs < this.#nextWorkNs) {
      return 0;
    }
    const isUrgent = nowNs < this.#judgesNs || this.comparison.hasNews || this.#isStopping;
    const isTalking = isUrgent || this.#hasNextVersion;
    this.#nextWorkNs = nowNs + (isUrgent ? TALK_INTERVAL_NS : QUIET_INTERVAL_NS);
    this.#token ||= 1 + Math.floor(aeron.context.platform.random.nextDouble() * (Number.MAX_SAFE_INTEGER - 1));
    const canSend = isTalking && this.#session.poll(nowNs);
    if (!isTalking) {
      this.#session.close();
    }
    if (this.#judgesNs === Infinity && (canSend || this.#session.isRefused)) {
      this.#judgesNs = nowNs + TIME_TO_HEAR_NS;
    }
    if (this.isJudging(nowNs)) {
      this.comparison.report(nowNs);
    }
    this.#show(this.comparison.differsAt);
    if (!canSend) {
      return 0;
    }
    if (this.#isStopDue && this.#ofLeader !== undefined) {
      this.#isStopDue = false;
      this.#session.send(...encoded({ ...this.#ofLeader, position: STOP_POSITION, memberId }));
    }
    const unsent = this.comparison.takeUnsent(nowNs);
    for (const digest of unsent) {
      this.#session.send(...encoded(digest));
    }
    return unsent.length;
  }

  #show(differsAt: number): void {
    const { aeron, memberId } = this.#cluster;
    if (this.#counter === undefined) {
      this.#counterId ??= aeron.asyncAddCounter(
        DIFFERENCE_COUNTER_TYPE_ID,
        `Log position at which the service differs from other members: ${this.#service.name} memberId=${memberId}`,
      );
      this.#counter = aeron.getCounter(this.#counterId);
    } else if (this.#counter.get() !== differsAt) {
      this.#counter.setRelease(differsAt);
    }
  }
}

/** Offers a digest to the log, which takes that of the leader. */
export function offerDigest(cluster: Cluster, digest: Digest): void {
  const [buffer, length] = encoded(digest);
  while (cluster.offer(buffer, 0, length) < 0) {
    cluster.idleStrategy.idle(0);
  }
}

function encoded(digest: Digest): readonly [buffer: AtomicBuffer, length: number] {
  const buffer = AtomicBuffer.allocate(128);
  encoder
    .wrapAndApplyHeader(buffer, 0, header)
    .position(digest.position)
    .token(digest.token)
    .memberId(digest.memberId)
    .serviceVersion(digest.serviceVersion)
    .hash(digest.hash)
    .snapshotPosition(digest.snapshotPosition)
    .snapshotHash(digest.snapshotHash)
    .newestFormat(digest.newestFormat)
    .nextVersion(digest.nextVersion)
    .nextHash(digest.nextHash)
    .runtime(digest.runtime ?? 0)
    .conversion(digest.conversion ?? 0);
  return [buffer, encoder.limit];
}
