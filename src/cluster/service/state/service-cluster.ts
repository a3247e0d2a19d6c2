import { AeronError, type AtomicBuffer, type ErrorHandler, type IdleStrategy } from '../../../agrona/internal.ts';
import {
  type Aeron,
  type BufferClaim,
  type DirectBufferVector,
  isAtomic,
  lengthOf,
  type MessageBytes,
  staged,
} from '../../../client/internal.ts';
import type { ServiceLog } from '../../../platform/mod.ts';
import type { ClusterTimeUnit } from '../../codecs/mod.ts';
import { ClusterRole, SessionHeader } from '../../protocol/mod.ts';
import type { ClientSession } from '../api/client-session.ts';
import type { Cluster } from '../api/cluster.ts';
import type { ServiceContext } from '../api/service-options.ts';
import type { ConsensusModuleProxy } from '../consensus-module/consensus-module-proxy.ts';
import { newServiceLog, ServiceLines } from '../logging/service-lines.ts';
import type { HandlerTimes } from '../times/handler-times.ts';
import type { CopiedState } from './copied-state.ts';
import type { EntryResults } from './entry-results.ts';
import type { EntrySums, ResultComparison } from './entry-sums.ts';
import { OpenSessions } from './open-sessions.ts';
import type { PendingReads } from './pending-reads.ts';
import { PromisedCallbacks } from './promised-callbacks.ts';
import { ServiceHealth } from './service-health.ts';

const CLOSE_SESSION_ATTEMPTS = 3;

/** Callbacks that members run at different positions of the log. */
export type LifecycleCallback = 'onStart' | 'onTerminate' | 'onRoleChange' | 'doBackgroundWork';

/** The container's implementation of `Cluster`, whose fields change with each message of the log. */
export class ServiceCluster implements Cluster {
  memberId = -1;
  role: ClusterRole = ClusterRole.FOLLOWER;
  logPosition = -1;
  /** The value of `logPosition` before the latest session message. */
  positionBeforeMessage: number = -1;
  timeUnit: ClusterTimeUnit | undefined;
  /** Whether the log has had the entry that ends earlier SBE rules. */
  hasNewSbeRules: boolean = false;
  maxMessageLength = Number.POSITIVE_INFINITY;
  readonly context: ServiceContext;
  readonly aeron: Aeron;
  readonly idleStrategy: IdleStrategy;
  readonly errorHandler: ErrorHandler;
  readonly log: ServiceLog;
  readonly lines: ServiceLines;
  readonly sessions = new OpenSessions();
  readonly sessionHeader = new SessionHeader();
  readonly promisedCallbacks: PromisedCallbacks;
  /** Measures the handlers of the service; undefined in a replay, and when that is switched off. */
  readonly handlerTimes: HandlerTimes | undefined;
  /** See `continueDuringSnapshots`. */
  copyState: (() => CopiedState | undefined) | undefined;
  onCopiedStateEnd: (() => void) | undefined;
  /** See `restWhen`. */
  isAtRest: (() => boolean) | undefined;
  /** See `hasBacklog`. */
  hasBacklog: boolean = false;
  /** Called once, when this service first has applied all that the cluster has committed, as a follower. */
  onCaughtUp: (() => void) | undefined;
  /** See `reportUnhealthy`. */
  readonly health = new ServiceHealth();
  /** See `acceptReads`; undefined in a replay. */
  reads: PendingReads | undefined;
  /** See `verifiedService`. */
  results: EntryResults | undefined = undefined;
  /** See `MemberComparison`; undefined in a replay, and for all services of a member but the first. */
  sums: EntrySums | undefined = undefined;
  compareResults: ResultComparison = 'off';
  /** Whether this member must send no replies. See `ResultDispute`. */
  isSilenced: boolean = false;
  /** Whether the member has been told to stop. */
  isClosing = false;
  /** The latest callback for an entry of the log. */
  entryCallback: string = '';
  private readonly consensusModuleProxy: ConsensusModuleProxy;
  private currentTime = 0n;
  private activeCallback: LifecycleCallback | undefined;

  constructor(
    context: ServiceContext,
    aeron: Aeron,
    consensusModuleProxy: ConsensusModuleProxy,
    idleStrategy: IdleStrategy,
    errorHandler: ErrorHandler,
    handlerTimes?: HandlerTimes,
  ) {
    this.context = context;
    this.aeron = aeron;
    this.idleStrategy = idleStrategy;
    this.errorHandler = errorHandler;
    this.consensusModuleProxy = consensusModuleProxy;
    this.handlerTimes = handlerTimes;
    this.promisedCallbacks = new PromisedCallbacks(errorHandler);
    const { serviceLog, clock } = aeron.context.platform;
    this.lines = new ServiceLines(serviceLog, clock);
    this.log = newServiceLog({
      admits: (rank) =>
        (this.role === ClusterRole.LEADER || this.activeCallback !== undefined) && this.lines.admits(rank),
      write: (read) => {
        const call = this.activeCallback === undefined ? String(this.logPosition) : undefined;
        this.lines.write({ ...read(), call, handler: this.activeCallback ?? this.entryCallback });
      },
    });
  }

  /** Called before a callback for an entry of the log. */
  begin(callback: string, messageLength?: number): void {
    this.entryCallback = callback;
    this.handlerTimes?.call(callback, messageLength);
  }

  get time(): bigint {
    return this.currentTime;
  }

  set time(time: bigint) {
    this.currentTime = time;
    this.sessionHeader.timestamp = time;
  }

  /** Sets `time` from the timestamp at `offset` of `log`. */
  setTimeFrom(log: AtomicBuffer, offset: number, time: bigint): void {
    this.currentTime = time;
    this.sessionHeader.copyTimestamp(log, offset);
  }

  get clientSessions(): readonly ClientSession[] {
    return this.sessions.list;
  }

  getClientSession(clusterSessionId: number): ClientSession | undefined {
    return this.sessions.get(clusterSessionId);
  }

  forEachClientSession(action: (session: ClientSession) => void): void {
    for (const session of this.sessions.list) {
      action(session);
    }
  }

  closeClientSession(clusterSessionId: number): boolean {
    this.checkForValidInvocation();
    const session = this.sessions.get(clusterSessionId);
    if (session === undefined) {
      throw new AeronError('UNKNOWN_SESSION', `unknown clusterSessionId: ${clusterSessionId}`);
    }
    session.isCloseRequested ||= session.closeAfterReplies(() =>
      this.consensusModuleProxy.closeSession(clusterSessionId),
    );
    for (let attempt = 0; attempt < CLOSE_SESSION_ATTEMPTS && !session.isCloseRequested; attempt++) {
      if (this.consensusModuleProxy.closeSession(clusterSessionId)) {
        session.isCloseRequested = true;
      } else {
        this.idleStrategy.idle(0);
      }
    }
    if (!session.isCloseRequested) {
      this.results?.onLocalFact(clusterSessionId | 0);
    }
    return session.isCloseRequested;
  }

  scheduleTimer(correlationId: bigint, deadline: bigint): boolean {
    this.checkForValidInvocation();
    checkBigint('scheduleTimer', 'correlationId', correlationId);
    checkBigint('scheduleTimer', 'deadline', deadline);
    const { consensusModuleProxy, context, logPosition } = this;
    const isSent = consensusModuleProxy.scheduleTimer(correlationId, deadline, logPosition, context.serviceId);
    if (isSent) {
      this.results?.onTimer(correlationId, deadline);
    }
    return isSent;
  }

  cancelTimer(correlationId: bigint): boolean {
    this.checkForValidInvocation();
    checkBigint('cancelTimer', 'correlationId', correlationId);
    const isSent = this.consensusModuleProxy.cancelTimer(correlationId);
    if (isSent) {
      this.results?.onTimer(correlationId, -1n);
    }
    return isSent;
  }

  offer(buffer: MessageBytes, offset = 0, length = lengthOf(buffer) - offset): number {
    if (!isAtomic(buffer)) {
      return this.offer(staged(buffer, offset, length), 0, length);
    }
    this.checkLength(length);
    const position = this.consensusModuleProxy.offer(this.stampHeader(), buffer, offset, length);
    if (position > 0) {
      this.results?.onLogMessage(buffer, offset, length);
    }
    return position;
  }

  offerVector(vectors: readonly DirectBufferVector[]): number {
    this.checkLength(
      vectors.reduce((sum, { buffer, offset = 0, length = buffer.capacity - offset }) => sum + length, 0),
    );
    this.stampHeader();
    const position = this.consensusModuleProxy.offerVector(this.sessionHeader.before(vectors));
    if (position > 0) {
      this.results?.onVector(undefined, vectors);
    }
    return position;
  }

  tryClaim(length: number, bufferClaim: BufferClaim): number {
    this.checkLength(length);
    this.results?.settleClaim();
    const position = this.consensusModuleProxy.tryClaim(length, bufferClaim, this.stampHeader());
    if (position > 0) {
      this.results?.onLogClaim(bufferClaim);
    }
    return position;
  }

  private checkLength(length: number): void {
    if (length > this.maxMessageLength) {
      throw new AeronError(
        'MESSAGE_TOO_LONG',
        `a message of ${length} bytes to the cluster exceeds the maximum of ${this.maxMessageLength}, an eighth of the term-length of logChannel`,
      );
    }
  }

  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED */
  checkForValidInvocation(): void {
    if (this.activeCallback !== undefined) {
      throw new AeronError(
        'CLUSTER_CALL_NOT_ALLOWED',
        `sending messages or scheduling timers is not allowed from ${this.activeCallback}`,
      );
    }
  }

  /** Runs a callback in which the service may not send messages. Without a name, runs an action that may. */
  during<T>(callback: LifecycleCallback | undefined, action: () => T): T {
    const outer = this.activeCallback;
    this.activeCallback = callback;
    try {
      const result = action();
      if (callback !== undefined) {
        this.promisedCallbacks.check(callback, result);
      }
      return result;
    } finally {
      this.activeCallback = outer;
    }
  }

  private stampHeader(): AtomicBuffer {
    this.checkForValidInvocation();
    return this.sessionHeader.stamp(this.context.serviceId, 0);
  }
}

function checkBigint(method: string, name: string, value: unknown): void {
  if (typeof value !== 'bigint') {
    throw new TypeError(
      `${name} of ${method} is the ${typeof value} ${String(value)}, and must be a bigint; pass BigInt(value)`,
    );
  }
}
