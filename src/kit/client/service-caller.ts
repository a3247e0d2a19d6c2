import { type AeronError, MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import type { ClusterClient } from '../../cluster/client/mod.ts';
import type { Platform, ScheduledCall } from '../../platform/mod.ts';
import {
  CallError,
  type CallOptions,
  type CallSignal,
  type ClientEvents,
  callDeadlineMs,
  checkCallOptions,
  type FollowOptions,
  type LightCallOptions,
  type WatchOptions,
} from '../definition/mod.ts';
import {
  type CallRemark,
  encodeCallFor,
  IN_PIECES,
  isIdempotencyKey,
  type LongResult,
  MAX_KEY_LENGTH,
  OutcomeCode,
  pieceRequests,
  type ServiceFacts,
  withStampRequest,
  withTrace,
} from '../encoding/mod.ts';
import { type CallSpan, isTracing, type Span, startCallSpan } from '../tracing/mod.ts';
import { cancelled, closedError, overdueError, overloaded, timedOut, tracing } from './call-errors.ts';
import { CallFlow } from './call-flow.ts';
import { type Call, Calls, type Outcome, type Patience } from './calls.ts';
import { ClusterWatches } from './cluster-watches.ts';
import { FollowedTopics, type TopicMessages } from './followed-topics.ts';
import * as Messages from './messages.ts';
import { PeerCheck } from './peer-check.ts';
import { CallPatience, ProgramCall } from './program-call.ts';
import type { CallKind } from './query-order.ts';
import { ResultTransfers } from './result-transfers.ts';
import { ServiceConnection } from './service-connection.ts';
import { type SessionOwner, Sessions, type SessionsOptions } from './sessions.ts';
import { TopicReader } from './topic-reader.ts';

const TICK_MS = 100;
/** The longest delay of a timer. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** The prefix of the calls for effects and releases, which need no order among queries. */
const BUILT_IN = 'aeron:';
/** The initial timeout for a response of the service, after which the client resends. It doubles each time. */
const FIRST_RESEND_NS = SECOND_NS;
const LAST_RESEND_NS = 8 * SECOND_NS;
/**
 * The interval at which the client asks again for what may have been lost unnoticed: the last message of a topic, and the
 * result of a query that was answered after later calls.
 */
const CHECK_NS = 5 * SECOND_NS;
/** The interval at which a client without calls sends heartbeats, which also acknowledge its results. */
const HEARTBEAT_NS = 600 * SECOND_NS;
/**
 * The maximum length of several calls in one message. The members process the first message while the client writes the
 * next one, so longer messages would save little.
 */
const MAX_BATCH_LENGTH = 4096;
/**
 * A server sends after this many queries, so that the leader runs them while the server reads further requests. Commands gain more
 * from sharing a sync.
 */
const MAX_TURN_QUERIES = 16;
/** A call without this much room goes without its trace context, so that tracing cannot make it fail. */
const MAX_TRACE_LENGTH = 32;

export interface ServiceCallerOptions extends SessionsOptions {
  /** The maximum number of calls in flight. */
  readonly maxInFlight: number;
  /** The maximum length of a message to the cluster, in bytes. */
  readonly maxMessageLength: number;
  /** The version of the service that the program was written for, which may not be active yet. */
  readonly version?: number | undefined;
  /** Whether calls get spans if the program has registered OpenTelemetry. A simulation must not depend on that. */
  readonly isTraced?: boolean;
}

/** What an effect worker adds. */
interface OwnCallOptions extends LightCallOptions {
  readonly onRemark?: (remark: CallRemark) => void;
  /** Built-in calls are traced only with it. */
  readonly traceAs?: { readonly name: string; readonly parent: Span } | undefined;
}

const OWN_OPTIONS: ReadonlySet<string> = new Set<keyof OwnCallOptions>(['onRemark', 'traceAs']);

/**
 * A client of one service. Each call is answered exactly once, even if leaders, sessions or the whole cluster fail.
 *
 *     program ── call ───▶ Calls ───────────┐                   ┌──▶ ServiceConnection ──▶ service
 *             ── follow ─▶ FollowedTopics ──┴─ one message each ┘
 */
export class ServiceCaller implements SessionOwner, Messages.ServiceMessages {
  readonly #platform: Platform;
  readonly #options: ServiceCallerOptions;
  readonly #calls: Calls;
  readonly #flow: CallFlow;
  readonly #topics = new FollowedTopics();
  readonly #readers = new Set<TopicReader>();
  readonly #watches: ClusterWatches;
  readonly #transfers: ResultTransfers = new ResultTransfers({
    isAwaited: ({ clientId, sequence }) => this.#calls.isAwaited(clientId, sequence),
    onEnd: ({ clientId, sequence }, bytes) => {
      const outcome: Outcome = bytes === undefined ? [OutcomeCode.UNKNOWN] : Messages.outcomeIn(bytes);
      this.#calls.onResults(clientId, sequence, [outcome], this.#flow);
    },
    onLost: () => this.#calls.rewind(),
  });
  readonly #sessions: Sessions;
  readonly #peer = new PeerCheck();
  readonly #connection = new ServiceConnection({
    hasClientId: () => this.#calls.clientId !== undefined,
    onOpening: () => {
      this.#lastSentNs = this.#nowNs;
    },
    nextMessage: () => this.#nextMessage(),
  });
  /** The limit for messages to the service, because longer ones would be lost every time. */
  #maxMessageLength: number;
  #isClosed = false;
  #isShedding: boolean = true;
  /** The time of the last message from the service while responses are pending. */
  #quietSinceNs = 0;
  #resendAfterNs = FIRST_RESEND_NS;
  /** The time of the last message that keeps this client alive in the service. Reads do not. */
  #lastSentNs = 0;
  #isHeartbeatDue = false;
  #checkedNs = 0;
  #tick: ScheduledCall | undefined;
  #afterTurn: ScheduledCall | undefined;
  #turnQueryCount = 0;
  #settleFacts!: (facts: ServiceFacts) => void;
  /** Resolves with the description of the service when the first one arrives. */
  readonly facts = new Promise<ServiceFacts>((resolve) => {
    this.#settleFacts = resolve;
  });
  #latestFacts: ServiceFacts | undefined;
  #commands: readonly string[] = [];
  #queries: readonly string[] = [];
  #areNamesComplete = false;
  /** The version that the program or the leader expects; undefined if it is active. */
  #awaitedVersion: number | undefined;

  constructor(options: ServiceCallerOptions) {
    this.#options = options;
    this.#maxMessageLength = options.maxMessageLength;
    this.#platform = options.platform;
    this.#calls = new Calls(options.maxInFlight);
    this.#flow = new CallFlow(this.#calls);
    this.#watches = new ClusterWatches(options.platform, {
      facts: () => ({ commands: this.#commands, queries: this.#queries, awaitedVersion: this.#awaitedVersion }),
      send: (call) => {
        if (call !== undefined) {
          this.#flow.add(call);
        }
        this.#connection.sendSoon();
      },
    });
    this.#sessions = new Sessions(options, this);
  }

  /** The client id assigned by the service, which handlers see as `context.caller.clientId`. */
  get clientId(): number | undefined {
    return this.#calls.clientId;
  }

  /** The known commands and queries of the service. */
  get names(): readonly string[] {
    return [...this.#commands, ...this.#queries];
  }

  /**
   * Whether `names` has all commands and queries of the current leader. It is false until the leader has sent them, and
   * while a later version of the service is expected.
   */
  get areNamesComplete(): boolean {
    return this.#areNamesComplete && this.#awaitedVersion === undefined;
  }

  /** The last description that the service has sent. */
  get latestFacts(): ServiceFacts | undefined {
    return this.#latestFacts;
  }

  /** Asks the service for its description. */
  askForFacts(): void {
    this.#isHeartbeatDue = true;
    this.#connection.sendSoon();
  }

  /** Resolves when the client is closed: with undefined after `close()`, otherwise with the reason. Never rejects. */
  get closed(): Promise<unknown> {
    return this.#sessions.ended;
  }

  /**
   * Calls a command or a query.
   * @throws Rejection; CallError; AeronError CONFIGURATION, INVALID_DURATION
   */
  call(name: string, input: unknown, options?: OwnCallOptions): Promise<unknown> {
    try {
      checkCallOptions(name, input, options, OWN_OPTIONS);
    } catch (error) {
      return Promise.reject(error);
    }
    const span = this.#options.isTraced === true && isTracing() ? this.#startSpan(name, options?.traceAs) : undefined;
    return this.#call(name, input, options, span);
  }

  #startSpan(name: string, traceAs: OwnCallOptions['traceAs']): CallSpan | undefined {
    return traceAs === undefined && name.startsWith(BUILT_IN)
      ? undefined
      : startCallSpan(
          this.#latestFacts?.service ?? 'aeron',
          traceAs?.name ?? name,
          this.#platform.clock,
          traceAs?.parent,
        );
  }

  #call(
    name: string,
    input: unknown,
    options: OwnCallOptions | undefined,
    span: CallSpan | undefined,
  ): Promise<unknown> {
    const start = (resolve: (result: unknown) => void, reject: (error: unknown) => void): void => {
      const signal = options?.signal;
      if (this.#isClosed) {
        throw closedError(false);
      }
      if (signal?.aborted) {
        throw cancelled(false, signal);
      }
      const deadlineMs = options?.deadline === undefined ? undefined : callDeadlineMs(options.deadline);
      const patience = options && this.#patienceOf(name, deadlineMs, options);
      if (patience !== undefined && this.#flow.wouldMiss(patience.deadlineNs, patience.madeNs)) {
        this.#refuseSoon(name, reject);
        return;
      }
      const isQuery = this.#queries.includes(name);
      const key = isQuery ? undefined : options?.idempotencyKey;
      const user = options?.user;
      const plain = this.#encoded(name, input, key, user);
      const hasTrace =
        span !== undefined && plain.length + Messages.OVERHEAD + MAX_TRACE_LENGTH <= this.#maxMessageLength;
      const bytes = hasTrace ? withTrace(plain, span.context) : plain;
      const traced = tracing(resolve, reject);
      const fail = this.#awaitedVersion === undefined ? traced : this.#explainingVersion(name, traced);
      const orderAs = options?.isUnordered ? undefined : this.#kindOf(name, isQuery);
      const call = new ProgramCall(
        name,
        orderAs === 'query' || orderAs === 'unknown' ? withStampRequest(bytes) : bytes,
        isQuery,
        orderAs,
        options,
        span?.resolving(resolve) ?? resolve,
        fail,
      );
      call.patience = patience;
      call.onRemark = span?.onRemark ?? options?.onRemark;
      if (patience !== undefined) {
        this.#limitWait(call, patience, signal, deadlineMs);
      }
      this.#flow.add(call);
      if (call.isShared && !this.#flow.inFlight.isEmpty) {
        this.#sendWithTurn(isQuery);
      } else {
        this.#connection.sendSoon();
      }
    };
    return new Promise(span?.failing(start) ?? start);
  }

  /**
   * A server reads each request in a callback of its own, so `sendSoon` would send a message for each. While the cluster has
   * work of this client, later requests therefore wait until all sockets have been read.
   */
  #sendWithTurn(isQuery: boolean): void {
    this.#afterTurn ??= this.#platform.scheduler.soon(this.#onTurnEnd);
    if (isQuery && ++this.#turnQueryCount % MAX_TURN_QUERIES === 0) {
      this.#connection.sendSoon();
    }
  }

  readonly #onTurnEnd = (): void => {
    this.#afterTurn = undefined;
    this.#turnQueryCount = 0;
    this.#connection.sendSoon();
  };

  /** @throws AeronError CONFIGURATION */
  follow(topic: string, options: FollowOptions = {}): TopicReader {
    const reader: TopicReader = new TopicReader(options, {
      wantMore: () => this.#connection.sendSoon(),
      end: () => {
        this.#readers.delete(reader);
        this.#topics.unfollow(topic, reader);
        this.#connection.sendSoon();
      },
    });
    if (this.#isClosed) {
      reader.finish(closedError(false));
    } else {
      this.#readers.add(reader);
      this.#topics.follow(topic, reader);
      this.#connection.sendSoon();
    }
    return reader;
  }

  watch(name: string, input: unknown, options?: WatchOptions): AsyncIterableIterator<unknown> {
    checkCallOptions(name, input, options);
    const encode = () => {
      if (this.#isClosed) {
        throw closedError(false);
      }
      return this.#encoded(name, input, undefined, options?.user);
    };
    return this.#watches.queries.watch(name, encode, options);
  }

  on<Name extends keyof ClientEvents>(name: Name, handler: (event: ClientEvents[Name]) => void): () => void {
    return this.#sessions.on(name, handler);
  }

  /** Closes the session. Calls that have not been answered are rejected. */
  async close(): Promise<void> {
    await this.#sessions.close();
  }

  onSession(session: ClusterClient): void {
    this.#connection.use(session);
    this.#isShedding = session.session.context.loadShedding;
    session.on('stateChange', () => this.#flow.onInterruption(this.#nowNs));
    session.on('newLeader', () => this.#onLeader());
    session.on('refused', ({ reason, head }) =>
      this.onRefused('STORAGE_SPACE', reason, Messages.firstSequenceOf(head)),
    );
    this.#onLeader();
    this.#onTick();
  }

  onMessage(data: Uint8Array): boolean {
    const isOfKit = Messages.receive(data, this);
    this.#connection.sendSoon();
    return isOfKit;
  }

  onRefused(code: string, reason: string, refusedFrom = Infinity): void {
    this.#answered();
    const { inFlight } = this.#flow;
    if (refusedFrom === Infinity && inFlight.isProbing) {
      // A cluster with full disks refuses the probe, but still answers queries.
      inFlight.onProbeAnswered(this.#nowNs);
    } else {
      inFlight.clear();
      this.#calls.onRefused(refusedFrom, new CallError(code, reason, { outcome: 'not applied' }));
    }
    this.#connection.sendSoon();
  }

  onSessionEnd(): void {
    this.#tick?.cancel();
    this.#connection.use(undefined);
  }

  onOverdue(reason: unknown): 'close' | 'keep trying' {
    if (this.#watches.queries.isEmpty) {
      return 'close';
    }
    this.#calls.abandon((wasSent) => overdueError(wasSent, this.#options.giveUpAfterMs, reason));
    for (const reader of this.#readers) {
      reader.finish(reason);
    }
    return 'keep trying';
  }

  onEnd(reason: unknown): void {
    this.#isClosed = true;
    this.#calls.rejectAll((wasSent) => closedError(wasSent, reason));
    this.#transfers.clear();
    this.#watches.queries.close(reason);
    for (const reader of this.#readers) {
      reader.finish(reason);
    }
  }

  onOpened(correlationId: number, clientId: number, facts: ServiceFacts): void {
    const isAnswer = this.#connection.isAnswer(correlationId);
    if (!isAnswer && correlationId !== Messages.UNASKED) {
      return;
    }
    const wasChecked = this.#connection.isPeerChecked;
    const otherTimeline = this.#connection.checkPeer(() => this.#peer.accept(facts));
    if (otherTimeline !== undefined) {
      this.#calls.onOtherTimeline(otherTimeline);
    }
    this.#learn(facts);
    if (isAnswer || !wasChecked) {
      this.#connection.endOpening();
      // The service has not seen an existing client id in this session yet.
      this.#isHeartbeatDue = !wasChecked && this.#calls.clientId !== undefined;
      this.#answered();
    }
    if (isAnswer && this.#calls.clientId === undefined) {
      // Sequence numbers begin again with each id.
      this.#flow.inFlight.clear();
      this.#flow.inFlight.window.onRoundTrip(this.#nowNs - this.#lastSentNs);
      this.#calls.onOpened(clientId);
    } else {
      this.#flow.inFlight.onProbeAnswered(this.#nowNs);
    }
  }

  onResults(clientId: number, firstSequence: number, outcomes: readonly Outcome[]): void {
    if (clientId === this.#calls.clientId) {
      this.#flow.onResults(firstSequence + outcomes.length - 1, this.#nowNs);
    }
    if (this.#calls.onResults(clientId, firstSequence, outcomes, this.#flow)) {
      this.#answered();
    }
    for (let index = 0; index < outcomes.length; index++) {
      const outcome = outcomes[index]!;
      if (outcome[0] === IN_PIECES) {
        this.#transfers.onAnnounced({ clientId, sequence: firstSequence + index }, outcome[1] as LongResult);
      }
    }
  }

  onResultPiece(id: number, offset: number, piece: Uint8Array): void {
    if (this.#transfers.onPiece(id, offset, piece)) {
      this.#answered();
    }
  }

  acceptsJson(sequence: number): boolean {
    return this.#calls.acceptsJson(sequence);
  }

  onResumeFrom(clientId: number, sequence: number): void {
    this.#calls.onResumeFrom(clientId, sequence);
  }

  onClientUnknown(clientId: number, refusedFrom: number): void {
    this.#calls.onClientUnknown(clientId, refusedFrom);
  }

  onTopicMessages(messages: TopicMessages): void {
    this.#topics.receive(messages);
  }

  onStaleWatches(number: number, ids: readonly number[]): void {
    this.#watches.onStale(number, ids);
  }

  get #nowNs(): number {
    return this.#platform.clock.nanoTime();
  }

  #kindOf(name: string, isQuery: boolean): CallKind | undefined {
    if (isQuery) {
      return 'query';
    }
    if (this.#commands.includes(name)) {
      return 'command';
    }
    return name.startsWith(BUILT_IN) ? undefined : 'unknown';
  }

  #encoded(name: string, input: unknown, key: string | undefined, user: CallOptions['user']): Uint8Array {
    const bytes = encodedCall(name, input, key, user);
    const maxMessageLength = this.#maxMessageLength;
    if (bytes.length + Messages.OVERHEAD > maxMessageLength) {
      throw new CallError(
        'MESSAGE_TOO_LONG',
        `the input of '${name}' has ${bytes.length} bytes, which is more than the maximum of ${maxMessageLength} for a message to the cluster; send it in parts`,
        { outcome: 'not applied' },
      );
    }
    return bytes;
  }

  #patienceOf(name: string, deadlineMs: number | undefined, options: LightCallOptions): Patience | undefined {
    const { signal } = options;
    const { timeLeftMs = Infinity, isPatient = false } = this.#isShedding ? options : { isPatient: true };
    if (signal === undefined && deadlineMs === undefined) {
      return undefined;
    }
    const madeNs = this.#nowNs;
    const deadlineNs = madeNs + Math.min(deadlineMs ?? Infinity, timeLeftMs) * MILLISECOND_NS;
    return new CallPatience(madeNs, deadlineNs, deadlineMs === undefined && !isPatient && !name.startsWith(BUILT_IN));
  }

  /** Rejects in the next turn, so that a caller who retries at once cannot block the event loop. */
  #refuseSoon(name: string, reject: (error: unknown) => void): void {
    this.#platform.scheduler.soon(() => reject(overloaded(name, 'deadline')));
  }

  /** Makes a call reject at its signal or its deadline. If it has been sent, the service still has to answer it. */
  #limitWait(call: Call, patience: Patience, signal: CallSignal | undefined, deadlineMs: number | undefined): void {
    const { name = '', resolve, reject } = call;
    const abort = (): void => {
      const wasSent = !this.#calls.remove(call);
      if (patience.isOpaque && patience.sentNs !== undefined) {
        this.#flow.onAbandoned(patience.madeNs, patience.sentNs, this.#nowNs);
      }
      call.reject(cancelled(wasSent, signal!));
      this.#connection.sendSoon();
    };
    const expire = (): void => {
      const wasSent = !this.#calls.remove(call);
      const isOverload = !wasSent && this.#flow.isServing(this.#nowNs);
      call.reject(isOverload ? overloaded(name, 'deadline') : timedOut(name, wasSent, deadlineMs!));
      this.#connection.sendSoon();
    };
    signal?.addEventListener('abort', abort, { once: true });
    const timer =
      deadlineMs === undefined || deadlineMs > MAX_DELAY_MS
        ? undefined
        : this.#platform.scheduler.after(deadlineMs, expire);
    const settled =
      (settle: (value: unknown) => void) =>
      (value: unknown): void => {
        if (!patience.hasEnded) {
          patience.hasEnded = true;
          timer?.cancel();
          signal?.removeEventListener('abort', abort);
          settle(value);
        }
      };
    call.resolve = settled(resolve);
    call.reject = settled(reject);
  }

  /** Explains the failure with which the present version answers a call of the next one. */
  #explainingVersion(name: string, reject: (error: unknown) => void): (error: unknown) => void {
    const { service, version } = this.#latestFacts!;
    const awaited = this.#awaitedVersion;
    const isKnown = this.names.includes(name); // Then it is the next version that has removed it.
    return (error) =>
      reject(
        error instanceof CallError && error.code === 'UNKNOWN_CALL' && !isKnown
          ? new CallError(
              'NOT_ACTIVE_YET',
              `version ${version} of service '${service}' has no '${name}', and version ${awaited} is not active yet; call again when ` +
                'all members have it',
              { outcome: 'not applied', cause: error },
            )
          : error,
      );
  }

  #learn(facts: ServiceFacts): void {
    const { version, upgrade } = facts;
    const wanted = Math.max(
      this.#options.version ?? 0,
      upgrade === undefined || upgrade.stage === 'stuck' ? 0 : upgrade.version,
    );
    this.#awaitedVersion = wanted > version ? wanted : undefined;
    this.#latestFacts = facts;
    if (upgrade?.stage === 'pausing') {
      this.#flow.onInterruption(this.#nowNs);
      this.#sessions.announce(upgrade.reason);
    }
    this.#maxMessageLength = Math.min(this.#options.maxMessageLength, facts.maxMessageLength);
    this.#calls.order.mayOvertake = facts.stampsQueries === true;
    this.#commands = facts.commands;
    this.#queries = facts.queries;
    this.#areNamesComplete = true;
    this.#isHeartbeatDue = false;
    this.#settleFacts(facts);
  }

  /**
   * Called for a new session or a new leader, which may run another version of the service. It answers a
   * heartbeat with its description.
   */
  #onLeader(): void {
    this.#flow.onInterruption(this.#nowNs);
    this.#watches.onLeader();
    this.#transfers.clear();
    this.#areNamesComplete = false;
    this.#isHeartbeatDue = true;
    this.#sendAgain();
  }

  #sendAgain(): void {
    this.#connection.endOpening();
    this.#calls.rewind();
    this.#topics.rewind();
    this.#quietSinceNs = this.#nowNs;
    this.#connection.sendSoon();
  }

  #nextMessage(): Uint8Array | undefined {
    const follow = this.#topics.takeFollow();
    if (follow !== undefined) {
      return Messages.follow(follow);
    }
    const topic = this.#topics.takeUnfollow();
    if (topic !== undefined) {
      return Messages.unfollow(topic);
    }
    const ended = this.#watches.takeEnded();
    if (ended !== undefined) {
      return Messages.unwatch(ended);
    }
    const requests = this.#transfers.take();
    if (requests !== undefined) {
      return Messages.calls(pieceRequests(requests));
    }
    const maxLength = Math.min(MAX_BATCH_LENGTH, this.#maxMessageLength - Messages.OVERHEAD);
    const heartbeat = this.#isHeartbeatDue ? this.#calls.heartbeat() : undefined;
    this.#isHeartbeatDue = false;
    const message = heartbeat ?? (this.#topics.isSettling ? undefined : this.#flow.take(maxLength, this.#nowNs));
    if (message !== undefined && !message.isRead) {
      this.#lastSentNs = this.#nowNs;
    }
    return message && Messages.calls(message);
  }

  readonly #onTick = (): void => {
    this.#tick = this.#platform.scheduler.after(TICK_MS, this.#onTick);
    const nowNs = this.#nowNs;
    if (!this.#connection.isOpening && !this.#calls.hasOpen) {
      this.#quietSinceNs = nowNs;
    }
    if (nowNs - this.#quietSinceNs >= this.#resendAfterNs) {
      this.#resendAfterNs = Math.min(2 * this.#resendAfterNs, LAST_RESEND_NS);
      if (this.#connection.isOpening) {
        this.#sessions.report(
          'there is a leader, but its service does not answer; it may still be loading. Otherwise check that it is a service of aeron-ts/kit',
        );
      }
      this.#sendAgain();
    }
    if (nowNs - this.#checkedNs >= CHECK_NS) {
      this.#checkedNs = nowNs;
      this.#topics.askQuiet();
      this.#watches.onTick(nowNs);
      this.#calls.repeatOvertaken();
      this.#transfers.check();
      // The description that the leader sends after a switch may get lost.
      this.#isHeartbeatDue ||= this.#awaitedVersion !== undefined;
      this.#connection.sendSoon();
    }
    if (this.#connection.isPaused) {
      this.#flow.onInterruption(nowNs);
    }
    if (this.#calls.order.onTick() || this.#connection.isPaused || this.#calls.waitingCount > 0) {
      this.#connection.sendSoon();
    }
    if (nowNs - this.#lastSentNs >= HEARTBEAT_NS) {
      this.askForFacts();
    }
  };

  #answered(): void {
    this.#quietSinceNs = this.#nowNs;
    // Resending what is merely slow would add to the load: a query runs again.
    const usualNs = this.#flow.inFlight.window.latencyNs;
    this.#resendAfterNs = Math.min(Math.max(FIRST_RESEND_NS, 2 * usualNs), LAST_RESEND_NS);
  }
}

function encodedCall(name: string, input: unknown, key: string | undefined, user: CallOptions['user']): Uint8Array {
  if (key !== undefined && !isIdempotencyKey(key)) {
    const given = typeof key === 'string' ? `has ${(key as string).length} characters` : 'is not text';
    throw new CallError(
      'INVALID_IDEMPOTENCY_KEY',
      `'${name}' was not called: its idempotency key ${given}; use text of 1 to ${MAX_KEY_LENGTH} characters, such as a UUID`,
      { outcome: 'not applied' },
    );
  }
  try {
    return encodeCallFor(user, name, input, key);
  } catch (cause) {
    const { code = 'NOT_PLAIN_DATA', message } = cause as AeronError;
    throw new CallError(code, `'${name}' was not called: ${message}`, { outcome: 'not applied', cause });
  }
}
