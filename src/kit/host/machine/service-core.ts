import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, type Caller, hasAccessRules, Rejection } from '../../definition/mod.ts';
import {
  type CallBatch,
  decode,
  EFFECTS,
  encode,
  hashOf,
  isKeyedName,
  isUserName,
  type LogFormat,
  NEWEST_FORMAT,
  parseSlotKey,
  roughLength,
  unorderedHashOf,
  watchIdOf,
} from '../../encoding/mod.ts';
import { TrackedState } from '../../state/mod.ts';
import { refusalOf, userKey } from './access.ts';
import { CLIENT_IN_USE, KEY_REUSED, memoryFull, notAQuery, tooManyKeys, unknownCall } from './call-failures.ts';
import { type Client, Clients, clientIdAt } from './clients.ts';
import { applyEffectRequest, type EffectHost } from './effect-requests.ts';
import { type Effects, HandlerContext, type LogEntry } from './handler-context.ts';
import { addOutcomeOf, outcomeOfError, type Run, runsOf } from './handlers.ts';
import { IdempotencyKeys, KEY_OVERHEAD, scopedKey } from './idempotency-keys.ts';
import { countInheritedKeys, refuseInheritedKeys, removeInheritedKeys } from './inherited-keys.ts';
import { EFFECT_OVERHEAD, Outbox } from './outbox.ts';
import { bounded, failureOf, isFailure, isResult, UNKNOWN_OUTCOME } from './outcome-encoding.ts';
import { OutcomeList } from './outcome-list.ts';
import { PACKED_KEY_LENGTH } from './packed-keys.ts';
import { QueryTrace } from './query-trace.ts';
import { RELEASE_CALL, Releases } from './releases.ts';
import { placeOf, SKIPPED_CALLS_FILE } from './skipped-calls.ts';
import { type Timer, Timers } from './timers.ts';
import { Topics } from './topics.ts';

/** The maximum number of timers that run per log entry, so that many timers do not delay everything else. */
const MAX_TIMER_RUNS = 100;
/** The outcomes stored for one client may together be as long as this number of results of maximum length. */
const MAX_LONG_RESULTS = 16;
/** The minimum interval between two measurements of the state's size, which take long if the state is large. */
const MEASURE_INTERVAL_MS = 10_000;
/** Outcomes are sent when they have this length, in bytes: a short message can hold thousands of queries with long results. */
const MAX_UNSENT_LENGTH = 256 * 1024;
/** Rejections may have this length even if `maxResultLength` is less, so that the issues of a validator always fit. */
const MIN_REJECTION_LIMIT = 32 * 1024;
/** While growth is limited, the part of a result beyond this length counts as growth, because it is kept for its client. */
const SHORT_RESULT_LENGTH = 1024;
/** While growth is limited, the memory for the keys of commands that remove less than their key adds, in bytes. */
const KEY_RESERVE = 2 * 1024 * 1024;

/** The sender of a message. */
export interface Sender {
  /** The session id. Later sessions have greater ids. */
  readonly id: number;
  readonly encodedPrincipal: Uint8Array;
}

/** Answers a batch of calls. `to` is its sender. */
export interface Answers<S extends Sender = Sender> {
  sendResults(clientId: number, firstSequence: number, outcomes: OutcomeList, to: S): void;
  sendResumeFrom(clientId: number, sequence: number, to: S): void;
  sendClientUnknown(clientId: number, firstSequence: number, to: S): void;
  /** Called after each call of a batch, which may contain thousands. */
  pause?(): void;
  /**
   * Runs a query by calling `run`, and returns true. Or returns false if the answer will be sent later, without the
   * service; in this case, `run` may have been interrupted.
   */
  query?(question: Question, entry: LogEntry, to: S, run: () => void): boolean;
  /** Returns the outcome of a live query: see `Watches.answer`. */
  watch?(
    question: Question,
    entry: LogEntry,
    to: S,
    run: (isSupervised: boolean) => Uint8Array | undefined,
  ): Uint8Array | undefined;
  /** The timeline for the topic cursors that queries return. */
  readonly timeline?: string | undefined;
}

/** Watches the handlers of a service. It must not change the replicated state. */
export interface CallObserver {
  /**
   * Called before a handler runs.
   * @param title such as "command 'deposit'"
   * @param run the index of the run among those of the log entry at `position`
   */
  onBegin?(title: string, input: unknown, position: number, run: number): void;
  /**
   * Called after the commit or rollback, with what was thrown.
   * @param isInterrupted whether it is a query that will be answered by a copy instead
   */
  onEnd?(error: unknown, isInterrupted: boolean): void;
  /**
   * Called for each applied command, even if no handler ran. Its outcome is the last one of `outcomes`.
   * @param name any value, if the call is malformed
   */
  onCommand?(name: unknown, caller: Caller, sequence: number, outcomes: OutcomeList): void;
  /** Called on the leader before it answers queries that are not in the log. */
  onRead?(batch: CallBatch, sender: Sender & { readonly responseChannel: string }, entry: LogEntry): void;
  onTimer?(timer: Timer, outcomes: OutcomeList): void;
  /** Called after the outcome handler of an effect. */
  onOutcome?(name: string, input: () => unknown, outcomes: OutcomeList): void;
  /** Called when the service has stopped. */
  close?(): void;
}

/** A query of a client. */
export interface Question {
  readonly name: string;
  readonly input: unknown;
  readonly caller: Caller;
  /** The sequence number of the call. */
  readonly sequence: number;
  /** The hash of the member's state at the moment of the query. */
  readonly stateHash?: number;
  /** The message and the session of the query. A copy that has not applied that message starts with the calls before the query. */
  readonly batch?: Omit<CallBatch, 'calls'> | undefined;
  readonly sessionId?: number;
  readonly watchId?: number | undefined;
  readonly timeline?: string | undefined;
}

/**
 * The replicated state machine of a service. It does no I/O:
 *
 *     calls, timers that expire ─▶ ServiceCore ─▶ answers, the next deadline, new messages in topics
 *
 * Its state and behaviour are the same on all members, except that only the leader runs queries.
 */
export class ServiceCore implements Effects {
  readonly service: AnyService;
  readonly clients: Clients;
  readonly keys: IdempotencyKeys;
  readonly timers = new Timers();
  readonly releases = new Releases();
  readonly topics: Topics;
  readonly outbox: Outbox;
  lastTimerId = 0;
  readonly state: TrackedState<unknown>;
  /** The estimated length of the state in bytes: the last measurement, plus everything written since. */
  stateLength: number;
  /** Whether calls that add data are refused, because the memory of the members is nearly full. */
  isGrowthLimited = false;
  /** The length of the keys at which `KEY_RESERVE` is used up. The first new key while growth is limited sets it. */
  keyReserveEnd: number | undefined;
  /** The position of the `PrepareVersion` since which calls and timers wait; 0 while they do not. */
  pausedAt = 0;
  /** Runs of handlers that are skipped: see `readSkippedCalls`. */
  skipped: ReadonlySet<string> = new Set();
  /** The cluster time of the last measurement of the state's size. */
  measuredMs = 0;
  observers: readonly CallObserver[] = [];
  readonly #report: (error: AeronError) => void;
  readonly #commands: ReadonlyMap<unknown, Run>;
  readonly #queries: ReadonlyMap<unknown, Run>;
  readonly #timers: ReadonlyMap<unknown, Run>;
  readonly #outcomes: ReadonlyMap<unknown, Run>;
  /** The number of handlers that have run for the current log entry. */
  #runs = 0;
  /** In a copy: the position of an entry whose first calls were applied in advance, for a query among them. */
  #startedAt: number | undefined;

  /**
   * @param report receives the errors of handlers
   * @param format the format of the log
   * @param decodedLength the estimated length of a state that was decoded from a snapshot, and not migrated
   */
  constructor(
    service: AnyService,
    state: unknown,
    report: (error: AeronError) => void,
    format: LogFormat = NEWEST_FORMAT,
    decodedLength?: number,
  ) {
    this.service = service;
    this.clients = new Clients(service.limits);
    this.keys = new IdempotencyKeys(service.limits);
    this.topics = new Topics({ [EFFECTS]: { history: 1 }, ...service.topics });
    this.outbox = new Outbox(service.effects, () => this.topics.publish(EFFECTS, WAKE_UP));
    this.state = new TrackedState(state, format, decodedLength !== undefined);
    this.stateLength = decodedLength ?? roughLength(state);
    this.#report = report;
    this.#commands = runsOf('command', service.commands, service);
    this.#queries = runsOf('query', QueryTrace.wrap(service.queries), service);
    this.#timers = runsOf('timer', service.timers, service);
    this.#outcomes = runsOf('outcome', service.outcomes, service);
  }

  get format(): LogFormat {
    return this.state.format;
  }

  /** The approximate length of everything that calls have left behind, in bytes. */
  get dataLength(): number {
    const { stateLength, clients, keys, timers, topics, outbox } = this;
    return (
      stateLength +
      clients.length +
      keys.length +
      timers.length +
      timers.overhead +
      topics.length +
      topics.overhead +
      outbox.length
    );
  }

  /** The additional heap for writing or loading a snapshot, in bytes: both create objects for each unpacked key and timer. */
  get snapshotReserve(): number {
    return 250 * (this.keys.size - this.keys.packed.size + this.timers.size);
  }

  /** Registers a client, and returns its id. */
  openClient(sender: Sender, { position, nowMs }: LogEntry): number {
    let id = this.format >= 5 ? clientIdAt(position, nowMs) : position;
    while (this.clients.get(id) !== undefined) {
      id++; // Cluster time has gone back.
    }
    this.clients.open(id, sender.id, sender.encodedPrincipal, nowMs);
    return id;
  }

  /** Switches to another log format. A member that does not support it diverges, which the comparison of members detects. */
  useFormat(format: LogFormat): void {
    this.state.format = format;
    this.state.hash = hashOf(format, this.state.hash);
  }

  /**
   * Applies the new calls of a batch, and answers all of its calls in order.
   * @param batch its decoded calls: normally `[name, input]` each, or an AeronError if a call is malformed
   */
  call<S extends Sender>(batch: CallBatch, sender: S, entry: LogEntry, answers: Answers<S>): void {
    const { clientId, firstSequence, calls, isRead } = batch;
    const client = isRead
      ? this.clients.peek(clientId, sender.encodedPrincipal)
      : this.clients.hear(clientId, sender.encodedPrincipal, entry.nowMs);
    if (client === undefined) {
      answers.sendClientUnknown(clientId, firstSequence, sender);
      return;
    }
    const isInUse = sender.id < client.sessionId;
    const isStarted = entry.position === this.#startedAt;
    if (!isInUse && !isStarted && !isRead) {
      client.sessionId = sender.id;
      this.clients.acknowledge(client, batch.acknowledged);
    }
    // Reads continue in a pause: later commands would overtake a dropped one.
    if (this.pausedAt !== 0 && (!isRead || this.releases.prepared?.isFirst)) {
      return; // After the pause, the leader asks all clients to send their calls again.
    }
    if (!isInUse && !this.clients.skipReads(client, batch)) {
      return;
    }
    if (!isStarted) {
      isRead || this.keys.expire(entry.nowMs);
      this.#runs = 0;
    }
    const caller = { clientId, principal: sender.encodedPrincipal };
    let outcomes = new OutcomeList(calls.length);
    let sequence = firstSequence;
    for (const call of calls) {
      if (outcomes.lengthOf(0, outcomes.length) > MAX_UNSENT_LENGTH) {
        answers.sendResults(clientId, sequence - outcomes.length, outcomes, sender);
        outcomes = new OutcomeList();
      }
      if (sequence > client.applied && isInUse) {
        outcomes.add(CLIENT_IN_USE);
      } else if (sequence > client.applied + 1 || (sequence === client.applied + 1 && this.#isFull(client))) {
        break;
      } else if (this.#answer(client, sequence, call, caller, entry, outcomes, answers, sender, batch)) {
        answers.pause?.();
      } else {
        // Send earlier results without waiting for the query.
        if (outcomes.length > 0) {
          answers.sendResults(clientId, sequence - outcomes.length, outcomes, sender);
        }
        outcomes = new OutcomeList();
      }
      sequence++;
    }
    if (outcomes.length > 0) {
      answers.sendResults(clientId, sequence - outcomes.length, outcomes, sender);
    }
    if (sequence < firstSequence + calls.length) {
      answers.sendResumeFrom(clientId, client.applied + 1, sender);
    }
  }

  /** Runs a query after the calls that precede it in its message. Returns its outcome, packed with its trace if it is watched. */
  ask(question: Question, entry: LogEntry): Uint8Array {
    this.#applyCallsBefore(question, entry);
    const query = this.#queries.get(question.name);
    const run = () =>
      query === undefined
        ? unknownCall(this.service, undefined, question.name)
        : this.#outcomeOfQuery(query, question, entry)!;
    const trace = question.watchId === undefined ? undefined : new QueryTrace();
    return trace === undefined ? run() : trace.pack(trace.during(this.state, run));
  }

  /** Drops the topic messages and stored results that have reached this age. */
  expireData(maxAgeMs: number, { nowMs }: LogEntry): void {
    this.topics.expire(nowMs - maxAgeMs, nowMs);
    this.keys.expireOutcomes(nowMs - maxAgeMs, nowMs);
    this.clients.expireOutcomes(nowMs - maxAgeMs);
  }

  /** Runs the timers that are due. Some may be deferred to the next log entry: see `timers.nextDeadlineMs`. */
  expireTimers(entry: LogEntry): void {
    this.#runs = 0;
    while (this.#runs < MAX_TIMER_RUNS && this.pausedAt === 0) {
      const timer = this.timers.takeDue(entry.nowMs);
      if (timer === undefined) {
        return;
      }
      const handler = this.#timers.get(timer.name);
      if (handler === undefined) {
        this.#report(
          new AeronError(
            'UNKNOWN_TIMER',
            `timer '${timer.name}' of service '${this.service.name}' has expired, and is not defined any more; keep it until none of them wait`,
          ),
        );
        this.#runs++;
        continue;
      }
      const freed = timer.intervalMs === undefined ? timer.payload.length : 0;
      const outcomes = new OutcomeList();
      this.#change(handler, decode(timer.payload, false, this.format), undefined, entry, outcomes, freed);
      for (const observer of this.observers) {
        observer.onTimer?.(timer, outcomes);
      }
    }
  }

  /** When the entry itself is applied, these calls are recognised as duplicates. */
  #applyCallsBefore({ batch, caller, sequence, sessionId = 0 }: Question, entry: LogEntry): void {
    if (batch?.payload !== undefined && (this.clients.get(batch.clientId)?.applied ?? Infinity) + 1 < sequence) {
      const calls = (decode(batch.payload, true, this.format) as unknown[]).slice(0, sequence - batch.firstSequence);
      const sender = { id: sessionId, encodedPrincipal: caller.principal };
      this.call({ ...batch, calls }, sender, { ...entry, isLeader: false }, NO_ANSWERS);
      this.#startedAt = entry.position;
    }
  }

  /**
   * Adds the outcome of a call that is next in order, or was already applied. Returns false if the outcome will follow later.
   */
  #answer<S extends Sender>(
    client: Client,
    sequence: number,
    call: unknown,
    program: Caller,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers: Answers<S>,
    sender: S,
    batch: CallBatch,
  ): boolean {
    const isCall = Array.isArray(call);
    const head = isCall ? call[0] : undefined;
    const isKeyed = typeof head !== 'string' && this.format > 2 && isKeyedName(head);
    const hasUser = typeof head !== 'string' && this.format >= 5 && isUserName(head);
    const name = isKeyed || hasUser ? head[0] : head;
    const key = isKeyed || hasUser ? head[1] : undefined;
    const isVisitor = isCall && call.length > 2 && call.includes(null, 2) && hasAccessRules(this.service);
    const caller = hasUser ? { ...program, user: head[2] } : isVisitor ? { ...program, user: null } : program;
    const input = isCall ? call[1] : undefined;
    const isNew = sequence > client.applied;
    const kept = isNew ? undefined : client.outcomes.get(sequence);
    if (kept !== undefined) {
      outcomes.add(kept);
      return true;
    }
    const watchId = isCall && this.format >= 5 ? watchIdOf(call) : undefined;
    const command = this.#commands.get(name);
    const query = command === undefined ? this.#queries.get(name) : undefined;
    if (isNew) {
      client.applied = sequence;
    }
    if (query !== undefined && entry.isLeader) {
      const question = {
        name,
        input,
        caller,
        sequence,
        stateHash: this.state.hash,
        batch,
        sessionId: sender.id,
        watchId,
        timeline: answers.timeline,
      };
      return watchId === undefined || answers.watch === undefined
        ? this.#query(query, question, entry, outcomes, answers, sender)
        : this.#watch(query, question, entry, outcomes, answers, sender);
    }
    if (query !== undefined || !isNew) {
      outcomes.add(batch.isRead && !query ? this.#bounded(notAQuery(this.service, call, name)) : UNKNOWN_OUTCOME);
      return true;
    }
    if (command === undefined && name === EFFECTS && this.format >= 5) {
      outcomes.add(applyEffectRequest(this.#effectHost(entry), input, caller));
      this.state.hash = outcomes.hashOfLast(this.state.hash);
      this.clients.keep(client, sequence, outcomes);
      return true;
    }
    if (command === undefined) {
      const ofReleases = name === RELEASE_CALL && this.releases.answer(input, caller, entry.nowMs, this.format);
      outcomes.add(ofReleases || this.#bounded(unknownCall(this.service, call, name)));
    } else if (watchId !== undefined) {
      outcomes.add(failureOf('UNKNOWN_CALL', `'${name}' is a command, and only queries can be watched`));
    } else if (key !== undefined && refusalOf(command.access, caller) === undefined) {
      // A caller without access must not get a stored outcome. It is refused below.
      this.#changeOnce(command, name, key, input, caller, entry, outcomes);
    } else {
      this.#change(command, input, caller, entry, outcomes);
    }
    this.clients.keep(client, sequence, outcomes);
    for (const observer of this.observers) {
      observer.onCommand?.(name, caller, sequence, outcomes);
    }
    return true;
  }

  #effectHost(entry: LogEntry): EffectHost {
    const { service, outbox } = this;
    const runHandler: EffectHost['runHandler'] = (effect, input) => {
      const handler = this.#outcomes.get(effect.name);
      if (handler === undefined) {
        return undefined;
      }
      const [given, outcomes] = [input(), new OutcomeList()];
      outbox.settling = effect;
      this.#change(handler, given, undefined, entry, outcomes, effect.input.length + EFFECT_OVERHEAD);
      outbox.settling = undefined;
      for (const observer of this.observers) {
        observer.onOutcome?.(effect.name, input, outcomes);
      }
      return outcomes.at(0);
    };
    return { service, outbox, nowMs: entry.nowMs, runHandler };
  }

  /** Adds the outcome that a key is known with, or runs the command and remembers its outcome. */
  #changeOnce(
    command: Run,
    name: string,
    idempotencyKey: string,
    input: unknown,
    caller: Caller,
    entry: LogEntry,
    outcomes: OutcomeList,
  ): void {
    const key = caller.user ? userKey(caller.user, idempotencyKey) : scopedKey(caller.principal, idempotencyKey);
    // The handler may change its input.
    const callHash = (this.format >= 5 ? unorderedHashOf : hashOf)(input, hashOf(name, 0));
    const earlier = this.keys.get(key);
    if (earlier !== undefined) {
      // The key may be from before format 5.
      const isSame = earlier.callHash === callHash || earlier.callHash === hashOf(input, hashOf(name, 0));
      outcomes.add(isSame ? earlier.outcome : KEY_REUSED);
      return;
    }
    const slotKey = this.format >= 5 ? parseSlotKey(key) : undefined;
    if (slotKey !== undefined && this.keys.isReleased(slotKey)) {
      outcomes.add(UNKNOWN_OUTCOME);
      return;
    }
    if (this.keys.isFull) {
      outcomes.add(tooManyKeys(this.service.limits));
      return;
    }
    const isLimited = this.isGrowthLimited && this.format >= 5;
    this.keyReserveEnd = isLimited ? (this.keyReserveEnd ?? this.keys.length + KEY_RESERVE) : undefined;
    const isPacked = this.format >= 5 && slotKey === undefined;
    const keyLength = isPacked ? PACKED_KEY_LENGTH : KEY_OVERHEAD + key.length;
    const mustFree = this.keys.length < (this.keyReserveEnd ?? 0) ? 1 : keyLength;
    this.#change(command, input, caller, entry, outcomes, isLimited ? -mustFree : 0);
    const outcome = outcomes.at(outcomes.length - 1);
    if (isFailure(outcome) && (isLimited || !slotKey?.isOrdered)) {
      return; // A failure has changed nothing, and its cause may be gone at the next attempt.
    }
    if (isLimited && !isResult(outcome)) {
      // A rejection is final only if it is stored.
      outcomes.removeFrom(outcomes.length - 1);
      outcomes.add(failureOf('MEMORY_FULL', memoryFull(true).message));
    } else if (isPacked) {
      this.keys.packed.add(key, { callHash, timeMs: entry.nowMs, outcome });
    } else {
      slotKey && this.keys.release(slotKey);
      this.keys.add({ key, callHash, timeMs: entry.nowMs, outcome });
    }
  }

  /**
   * Runs a handler that may change the state, atomically, and adds its outcome.
   * @param freed the length of the payload that was removed with the expired timer: it can be set again while growth is limited.
   *   Negative if the call has to make room for its idempotency key.
   */
  #change(
    handler: Run,
    input: unknown,
    caller: Caller | undefined,
    entry: LogEntry,
    outcomes: OutcomeList,
    freed = 0,
  ): void {
    const context = new HandlerContext(this, entry, this.#runs++, caller);
    const { length } = outcomes;
    const inherited = countInheritedKeys();
    this.#begin(handler, input, entry, this.#runs - 1);
    try {
      if (this.skipped.size > 0 && this.skipped.has(placeOf(entry.position, this.#runs - 1))) {
        throw new AeronError('CALL_SKIPPED', `the members do not apply it, as ${SKIPPED_CALLS_FILE} says`);
      }
      // The result is encoded before the commit: if it cannot be sent, the command must not be applied.
      const result = handler(this.state.writable, input, context, this.format);
      if (this.format > 1) {
        refuseInheritedKeys(inherited);
      }
      addOutcomeOf(result, this.service.limits.maxResultLength, outcomes);
      // Changes that only remove data are allowed even when the state is full.
      const isResultCounted = this.isGrowthLimited && this.format >= 5 && caller !== undefined;
      const added =
        context.length + (isResultCounted ? Math.max(0, outcomes.lengthOf(length) - SHORT_RESULT_LENGTH) : 0);
      const room = (this.isGrowthLimited ? freed : this.#room()) - added;
      this.stateLength += this.state.commit(added === 0 && freed >= 0 ? Math.max(0, room) : room);
      context.commit();
      if (this.state.isHashed) {
        this.state.hash = outcomes.hashOfLast(hashOf(context.hash, this.state.hash));
      }
      this.#end(undefined);
    } catch (error) {
      if (this.format > 1) {
        removeInheritedKeys(inherited);
      }
      outcomes.removeFrom(length);
      // The details of a rejection may contain parts of the state, which become stale with the rollback.
      const rejection = this.format > 1 && Rejection.is(error) ? this.#outcomeOf(handler, error) : undefined;
      this.state.rollback();
      context.rollback();
      const isTooLarge = AeronError.is(error) && error.code === 'STATE_TOO_LARGE';
      if (isTooLarge && !this.isGrowthLimited && this.#measure(entry.nowMs)) {
        this.#end(undefined);
        this.#change(handler, input, caller, entry, outcomes);
        return;
      }
      const cause = isTooLarge && this.isGrowthLimited ? memoryFull(freed < 0) : error;
      const outcome = this.#bounded(rejection ?? this.#outcomeOf(handler, cause));
      // The hash does not include the messages of failures, because they may contain file names, which differ between members.
      this.state.hash = hashOf(Rejection.is(error) ? outcome : 'failure', this.state.hash);
      outcomes.add(outcome);
      this.#end(cause);
    }
  }

  #begin({ title }: Run, input: unknown, { position }: LogEntry, run: number): void {
    for (const observer of this.observers) {
      observer.onBegin?.(title, input, position, run);
    }
  }

  #end(error: unknown, isInterrupted = false): void {
    for (const observer of this.observers) {
      observer.onEnd?.(error, isInterrupted);
    }
  }

  /**
   * The number of bytes by which the state may grow while growth is not limited. It depends only on the log: if it
   * depended on free memory, one member could refuse a command that another one applies.
   */
  #room(): number {
    const length =
      this.stateLength + this.clients.length + this.timers.length + this.topics.length + this.outbox.length;
    return this.service.limits.maxStateLength - length;
  }

  /** Measures the size of the state. Returns false if it was measured only recently. */
  #measure(nowMs: number): boolean {
    if (nowMs - this.measuredMs < MEASURE_INTERVAL_MS) {
      return false;
    }
    this.measuredMs = nowMs;
    this.stateLength = roughLength(this.state.raw);
    return true;
  }

  #watch<S extends Sender>(
    run: Run,
    question: Question,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers: Answers<S>,
    sender: S,
  ): boolean {
    const outcome = answers.watch?.(question, entry, sender, (isSupervised) =>
      this.#outcomeOfQuery(run, question, entry, isSupervised ? answers : undefined, sender),
    );
    if (outcome !== undefined) {
      outcomes.add(outcome);
    }
    return outcome !== undefined;
  }

  #outcomeOfQuery<S extends Sender>(run: Run, question: Question, entry: LogEntry, answers?: Answers<S>, sender?: S) {
    const outcomes = new OutcomeList();
    return this.#query(run, question, entry, outcomes, answers, sender) ? outcomes.at(0) : undefined;
  }

  /** Runs a query, and adds its outcome. Returns false if the outcome will follow later. */
  #query<S extends Sender>(
    run: Run,
    question: Question,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers?: Answers<S>,
    sender?: S,
  ): boolean {
    const { input, caller } = question;
    const context = new HandlerContext(this, entry, this.#runs, caller, true, question.timeline);
    const { length } = outcomes;
    const inherited = countInheritedKeys();
    this.#begin(run, input, entry, this.#runs);
    const answer = () => {
      // An interrupted attempt may precede this one.
      this.state.rollback();
      outcomes.removeFrom(length);
      const result = this.state.query((state) => run(state, input, context, this.format));
      addOutcomeOf(result, this.service.limits.maxResultLength, outcomes);
    };
    try {
      if (answers?.query === undefined || sender === undefined) {
        answer();
      } else if (!answers.query(question, entry, sender, answer)) {
        removeInheritedKeys(inherited);
        outcomes.removeFrom(length);
        this.#end(undefined, true);
        return false;
      }
      // In each log format, because only the leader runs queries: the other members would not have the additions.
      refuseInheritedKeys(inherited);
      this.#end(undefined);
    } catch (error) {
      removeInheritedKeys(inherited);
      outcomes.removeFrom(length);
      outcomes.add(this.#bounded(this.#outcomeOf(run, error)));
      this.#end(error);
    } finally {
      this.state.rollback();
      context.rollback();
    }
    return true;
  }

  #outcomeOf({ title }: Run, error: unknown): Uint8Array {
    return outcomeOfError(`${title} of service '${this.service.name}'`, error, this.#report);
  }

  #bounded(outcome: Uint8Array): Uint8Array {
    return this.format >= 5
      ? bounded(outcome, Math.max(MIN_REJECTION_LIMIT, this.service.limits.maxResultLength))
      : outcome;
  }

  /** Whether the maximum number or length of outcomes is stored for a client, because it does not acknowledge them. */
  #isFull({ outcomes, keptLength }: Client): boolean {
    const { maxInFlight, maxResultLength } = this.service.limits;
    return outcomes.size >= maxInFlight || keptLength >= MAX_LONG_RESULTS * maxResultLength;
  }
}

const WAKE_UP = encode(null);

const NO_ANSWERS: Answers = { sendResults() {}, sendResumeFrom() {}, sendClientUnknown() {} };
