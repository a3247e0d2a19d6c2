import {
  AgentTerminationError,
  type AtomicCounter,
  type ErrorHandler,
  messageOf,
  NULL_VALUE,
  type Procedure,
  SECOND_NS,
  untilTrue,
} from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import { ClusterEvent, ClusterRole } from '../../protocol/mod.ts';
import { NORMAL_BACKLOG_NS } from '../core/backlogs.ts';
import type { MemberCore } from '../member/member-core.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { Backlog } from '../services/backlog.ts';
import { ServicePositions } from '../services/service-positions.ts';
import type { JoinLog } from '../services/service-proxy.ts';
import type { Services } from '../services/services.ts';
import type { LogRecording } from './log-recording.ts';
import { LocalReplay, type ReadingParts } from './log-replay.ts';

/** The delay before the next replay, after one that has delivered nothing. */
const RETRY_NS = SECOND_NS;
const FRAGMENT_LIMIT = 20_000;

export interface ServiceLogParts extends ReadingParts {
  readonly core: MemberCore;
  readonly state: ModuleState;
  readonly services: Services;
  readonly backlog: Backlog;
  readonly recording: LogRecording;
  /** The counter up to which the services read. */
  readonly commitPosition: AtomicCounter;
  readonly report: ErrorHandler;
}

/**
 * Decides from which image the services read the log. Usually it is that of the consensus module, which then waits for them
 * whenever it joins another. Services that lag at such a moment are detached instead, so that the member records and
 * acknowledges the new term at once:
 *
 *     consensus module   old log ─┤ new live log ──────────────────────────────┬─▶
 *     services           old log ───────────┤ replay of the own recording ─────┘
 *
 * Services see nothing but `JoinLog` and the commit position counter, and the core sees no difference.
 *
 * Safety: an image may end in entries that were never committed, and only the counter keeps services from them. So while they
 * are detached, the counter advances only through a replay that all of them have joined, and only up to the commit position.
 * No replay outlives a truncation. The next image always begins at the counter, so no entry is skipped or repeated.
 */
export class ServiceLog {
  readonly #p: ServiceLogParts;
  #isDetached = false;
  /** The commit position of the consensus module, while the services are detached. */
  #committed = NULL_VALUE;
  /** The live log that the consensus module reads without the services. */
  #live: { readonly join: JoinLog; readonly image: Image } | undefined;
  #replay: Image | undefined;
  /** Moves the services to another image. Elections do not cancel it. */
  #joining: Procedure<void> | undefined;
  #isJoiningLive = false;
  #isSuspended = false;
  #retryNs = Number.NEGATIVE_INFINITY;
  #reading: { readonly log: JoinLog; readonly positions: ServicePositions } | undefined;

  constructor(parts: ServiceLogParts) {
    this.#p = parts;
  }

  get isDetached(): boolean {
    return this.#isDetached;
  }

  /** The position of the slowest service. */
  get position(): number {
    const { aeron, commitPosition, services } = this.#p;
    const log = services.joinedLog;
    if (log === undefined) {
      return commitPosition.getPlain();
    }
    if (this.#reading?.log !== log) {
      this.#reading = { log, positions: new ServicePositions(aeron.countersReader, services, log.logStreamId) };
    }
    // A service leaves an image only when it has read all that it may.
    return Math.min(commitPosition.getPlain(), this.#reading.positions.slowestRemaining(log.logSessionId));
  }

  /** The time that the services need for all that is known to be committed, whether this member has received it or not. */
  get backlogNs(): number {
    return this.#nsTo(this.#p.core.provenPosition);
  }

  /**
   * Whether the consensus module must not read on, because the services are about to reach it. A new subscriber joins an image
   * at the position of the slowest one. The archive continues to record meanwhile.
   */
  get holdsModule(): boolean {
    const image = this.#live?.image;
    if (image === undefined || image.isClosed || this.#p.core.isInElection) {
      return this.#isJoiningLive;
    }
    const isNear = image.position - this.position < image.termBufferLength / 8;
    return this.#isJoiningLive || (isNear && this.#nsTo(image.position) <= 3 * NORMAL_BACKLOG_NS);
  }

  /** Whether an ack is for a replay. Those for a snapshot or the termination are at the position of the consensus module. */
  isAckOfReplay(logPosition: number): boolean {
    return this.#isDetached && logPosition < this.#committed;
  }

  onCommitted(position: number): void {
    if (this.#isDetached) {
      this.#committed = position;
    } else {
      this.#p.commitPosition.setRelease(position);
    }
  }

  /** Called before the consensus module reads a replay or a leader's log. @throws as `Services.join` */
  *follow(join: JoinLog, image: Image): Procedure<void> {
    const { commitPosition, core, services } = this.#p;
    if (!this.#isDetached && (core.isLeader || this.backlogNs <= NORMAL_BACKLOG_NS)) {
      yield* services.join(join, () => image.isClosed);
      return;
    }
    this.#isDetached = true;
    this.#committed = Math.max(this.#committed, commitPosition.getPlain());
    this.#live = join.maxLogPosition === Number.POSITIVE_INFINITY ? { join, image } : undefined;
  }

  /** Waits until the services have applied the earlier log, and have joined that of this leader. @throws as `Services.join` */
  *lead(join: JoinLog, hasGone: () => boolean): Procedure<void> {
    const { commitPosition, services } = this.#p;
    if (this.#isDetached) {
      const hasAll = () => this.#joining === undefined && commitPosition.getPlain() >= join.logPosition;
      yield* services.awaitProgress(join.logPosition, hasAll, () => this.position);
      this.#attach();
    }
    yield* services.join(join, hasGone);
  }

  /** Waits until the consensus module may close its image. See `Services.settle`. */
  *leave(): Procedure<void> {
    this.#live = undefined;
    yield* this.#isDetached ? untilTrue(() => !this.#isJoiningLive) : this.#p.services.settle();
  }

  /** Runs a truncation of the recording, whose tail a replay may already have read. */
  *withoutReplay(truncation: Procedure<void>): Procedure<void> {
    this.#isSuspended = true;
    try {
      // A stopped replay may take with it what the services have not read.
      while (this.#joining !== undefined || (this.#replay !== undefined && this.position < this.#replay.position)) {
        yield;
      }
      this.#closeReplay();
      yield* truncation;
    } finally {
      this.#isSuspended = false;
    }
  }

  /** Called in every duty cycle. Returns the amount of work done. */
  poll(nowNs: number): number {
    if (this.#joining !== undefined) {
      return this.#pollJoin(this.#joining);
    }
    if (!this.#isDetached || this.#isSuspended) {
      return 0;
    }
    const position = this.#p.commitPosition.getPlain();
    if (this.holdsModule && this.#p.state.isActiveOrSuspended && this.position === this.#live?.image.position) {
      this.#isJoiningLive = true;
      this.#joining = this.#joinLive({ ...this.#live.join, logPosition: position }, this.#live.image);
    } else if (this.#replay !== undefined) {
      return this.#pollReplay(this.#replay);
    } else if (position < this.#committed && nowNs >= this.#retryNs && this.#nsTo(position) <= NORMAL_BACKLOG_NS) {
      this.#retryNs = nowNs + RETRY_NS;
      this.#joining = this.#joinReplay(position);
    }
    return 0;
  }

  close(): void {
    this.#joining?.return();
    this.#closeReplay();
  }

  #pollJoin(joining: Procedure<void>): number {
    try {
      if (joining.next().done !== true) {
        return 0;
      }
    } catch (cause) {
      if (cause instanceof AgentTerminationError) {
        throw cause;
      }
      const message = `the services could not continue with the log, which is tried again: ${messageOf(cause)}`;
      this.#p.report(new ClusterEvent(message, { cause }));
    }
    this.#joining = undefined;
    this.#isJoiningLive = false;
    return 1;
  }

  /** The counter stays just ahead of the services, so that they can soon change to another image. */
  #pollReplay(replay: Image): number {
    const { backlog, commitPosition } = this.#p;
    const limit = Math.min(this.#committed, this.position + Math.ceil(NORMAL_BACKLOG_NS / backlog.nsOf(1)));
    replay.boundedPoll(skip, limit, FRAGMENT_LIMIT);
    if (replay.position > commitPosition.getPlain()) {
      commitPosition.setRelease(replay.position);
      this.#retryNs = Number.NEGATIVE_INFINITY;
      return 1;
    }
    if (replay.isClosed || replay.isEndOfStream) {
      this.#closeReplay();
    }
    return 0;
  }

  /** The replay follows the recording until that stops. */
  *#joinReplay(position: number): Procedure<void> {
    const { aeron, archive, context, recording, services } = this.#p;
    const { replayChannel: channel, replayStreamId: streamId } = context;
    const source = new LocalReplay(archive);
    try {
      const image = yield* source.start(aeron, { recordingId: recording.recordingId, position, channel, streamId });
      const join = {
        logPosition: position,
        maxLogPosition: Number.POSITIVE_INFINITY,
        memberId: context.thisMember.id,
        logSessionId: image.sessionId,
        logStreamId: streamId,
        isStartup: false,
        role: ClusterRole.FOLLOWER,
        logChannel: image.subscription.channel,
      };
      yield* services.join(join, () => image.isClosed, Number.POSITIVE_INFINITY);
      this.#replay = image;
    } finally {
      if (this.#replay === undefined) {
        source.closeSubscription();
      }
    }
  }

  *#joinLive(join: JoinLog, image: Image): Procedure<void> {
    this.#closeReplay();
    yield* this.#p.services.join(join, () => image.isClosed);
    this.#attach();
  }

  #attach(): void {
    this.#closeReplay();
    this.#isDetached = false;
    this.#live = undefined;
  }

  /** The archive ends the replay when the services have left it as well. */
  #closeReplay(): void {
    this.#replay?.subscription.close();
    this.#replay = undefined;
  }

  #nsTo(position: number): number {
    return this.#p.backlog.nsOf(position - this.position);
  }
}

function skip(): void {}
