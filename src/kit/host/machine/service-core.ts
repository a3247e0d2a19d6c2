import { allowLibraryOutput, type TimeZone, useTimeZone } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, type Caller, hasAccessRules, keyLifetimeMs, statedStrictness } from '../../definition/mod.ts';
import {
  type CallBatch,
  decode,
  EFFECTS,
  encode,
  hashOf,
  isKeyedName,
  isUserName,
  type LogFormat,
  type LogRules,
  NEWEST_FORMAT,
  requestsPieces,
  requestsStamp,
  roughLength,
  rulesOfFormat,
  strictnessAfter,
  watchIdOf,
  withElement,
} from '../../encoding/mod.ts';
import { TrackedState } from '../../state/mod.ts';
import { refusalOf } from './access.ts';
import type { Answers, Question, Sender } from './answers.ts';
import { CLIENT_IN_USE, notAQuery, unknownCall } from './call-failures.ts';
import { CallLog } from './call-log.ts';
import type { CallObserver } from './call-observer.ts';
import { CallRemarks } from './call-remarks.ts';
import { type Client, Clients, clientIdAt } from './clients.ts';
import type { EffectHost } from './effect-outcomes.ts';
import { applyEffectRequest } from './effect-requests.ts';
import { type FollowedTables, followTables, markGaps } from './followed-tables.ts';
import type { LogEntry } from './handler-context.ts';
import { HandlerRunner, type Machine } from './handler-runner.ts';
import { type Run, runsOf } from './handlers.ts';
import { IdempotencyKeys } from './idempotency-keys.ts';
import { IMPORT_CALL, type ImportRequest, Imports } from './imports.ts';
import { EFFECT_OVERHEAD, Outbox } from './outbox.ts';
import { failureOf, isResult, UNKNOWN_OUTCOME } from './outcome-encoding.ts';
import { OutcomeList } from './outcome-list.ts';
import { QueryTrace } from './query-trace.ts';
import { RELEASE_CALL, Releases } from './releases.ts';
import { type Timer, Timers } from './timers.ts';
import { Topics } from './topics.ts';

/** The maximum number of timers that run per entry of the cluster timer, so that many timers do not delay queries. */
const MAX_TIMER_RUNS = 100;
/** For each overdue timer, a command also waits for this many that timers set for the past. Their chain may be endless. */
const MAX_BACKDATED = 100;
/** The outcomes stored for one client may together be as long as this number of results of maximum length. */
const MAX_LONG_RESULTS = 16;
/** Outcomes are sent when they have this length, in bytes: a short message can hold thousands of queries with long results. */
const MAX_UNSENT_LENGTH = 256 * 1024;

/** An entry whose first calls are applied. */
export interface StartedEntry {
  readonly position: number;
  /** The number of handlers that have run, on which the random numbers of the next depend. */
  readonly runs: number;
}

/**
 * The replicated state machine of a service. It does no I/O:
 *
 *     calls, timers that expire ─▶ ServiceCore ─▶ answers, the next deadline, new messages in topics
 *
 * Its state and behaviour are the same on all members, except that only the leader runs queries.
 */
export class ServiceCore implements Machine {
  readonly service: AnyService;
  readonly clients: Clients;
  readonly keys: IdempotencyKeys;
  readonly timers = new Timers();
  readonly releases = new Releases();
  readonly topics: Topics;
  readonly followed: FollowedTables | undefined;
  readonly outbox: Outbox;
  readonly imports: Imports;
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
  /** The zone of date-times that name none. Before the rule `timeZone` it is undefined, and each machine uses its own. */
  timeZone: TimeZone | undefined;
  /** The strictness that the log has kept from an earlier format. Undefined if it has that of its format. */
  keptStrictness: number | undefined;
  observers: readonly CallObserver[] = [];
  readonly callLog: CallLog = new CallLog(this);
  /** A member passes its own to each core, so that they outlast a deploy. */
  remarks: CallRemarks = new CallRemarks();
  readonly #report: (error: AeronError) => void;
  readonly #runner: HandlerRunner;
  readonly #commands: ReadonlyMap<unknown, Run>;
  readonly #queries: ReadonlyMap<unknown, Run>;
  readonly #timers: ReadonlyMap<unknown, Run>;
  readonly #outcomes: ReadonlyMap<unknown, Run>;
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
    this.state.tableLimits.maxStateLength = service.limits.maxStateLength;
    this.resolveRules(format, undefined);
    this.followed = followTables(service, this.state, this.topics);
    this.stateLength = decodedLength ?? roughLength(state);
    this.imports = new Imports(this);
    this.#report = report;
    this.#runner = new HandlerRunner(this, report);
    this.#commands = runsOf('command', service.commands, service);
    this.#queries = runsOf('query', QueryTrace.wrap(service.queries), service);
    this.#timers = runsOf('timer', service.timers, service);
    this.#outcomes = runsOf('outcome', service.outcomes, service);
  }

  get rules(): LogRules {
    return this.state.rules;
  }

  get format(): LogFormat {
    return this.state.rules.format;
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

  /** Gives the determinism guard the rules of the log, for the rest of the running callback. */
  instructGuard(): void {
    useTimeZone(this.timeZone);
    allowLibraryOutput(this.rules.libraryOutput);
  }

  /** Registers a client, and returns its id. */
  openClient(sender: Sender, { position, nowMs }: LogEntry): number {
    let id = this.rules.timedClientIds ? clientIdAt(position, nowMs) : position;
    while (this.clients.get(id) !== undefined) {
      id++; // Cluster time has gone back.
    }
    this.clients.open(id, sender.id, sender.encodedPrincipal, nowMs);
    return id;
  }

  /** Takes the rules of a log that already has this format. */
  resolveRules(format: LogFormat, keptStrictness: number | undefined): void {
    this.keptStrictness = keptStrictness;
    this.state.rules = rulesOfFormat(format, statedStrictness(this.service) ?? keptStrictness);
    const { limits } = this.service;
    this.keys.lifetimeMs = this.rules.lastingKeys ? keyLifetimeMs(limits) : limits.keyTimeoutMs;
  }

  /** Switches to another log format. A member that does not support it diverges, which the comparison of members detects. */
  useFormat(format: LogFormat, timeZone?: TimeZone, keepsStrictness = false): void {
    const marks = this.followed?.marks;
    this.timeZone ??= timeZone;
    this.resolveRules(format, strictnessAfter(this.format, format, this.keptStrictness, keepsStrictness));
    markGaps(this.topics, marks, this.followed);
    this.state.hash = hashOf(format, this.state.hash);
  }

  /**
   * Applies the new calls of a batch, and answers all of its calls in order.
   * @param batch its decoded calls: normally `[name, input]` each, or an AeronError if a call is malformed
   */
  call<S extends Sender>(batch: CallBatch, sender: S, entry: LogEntry, answers: Answers<S>): void {
    this.instructGuard();
    const { clientId, firstSequence, calls, isRead } = batch;
    if (requestsPieces(batch)) {
      answers.long?.serve(calls, sender);
      return;
    }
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
      this.#runner.runs = 0;
      this.callLog.callCount = 0;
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
      } else {
        const isRepeated = sequence <= client.applied;
        if (!isRepeated && this.timers.overdue(entry.nowMs) !== undefined && this.#waitsForTimers(call)) {
          this.runOverdueTimers(entry, answers);
        }
        this.remarks.beginCall(call);
        const isAnswered = this.#answer(client, sequence, call, caller, entry, outcomes, answers, sender, batch);
        const remark = this.remarks.endCall(clientId, sequence, isRepeated);
        if (isAnswered) {
          remark && outcomes.remarkOnLast(remark);
          answers.pause?.();
        } else {
          // Send earlier results without waiting for the query.
          if (outcomes.length > 0) {
            answers.sendResults(clientId, sequence - outcomes.length, outcomes, sender);
          }
          outcomes = new OutcomeList();
        }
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
    this.instructGuard();
    this.#applyCallsBefore(question, entry);
    const query = this.#queries.get(question.name);
    const run = () =>
      query === undefined
        ? unknownCall(this.service, undefined, question.name)
        : this.#runner.outcomeOfQuery(query, question, entry)!;
    if (question.isStamped) {
      return withElement(run(), this.clients.get(question.caller.clientId)?.applied ?? Infinity);
    }
    const trace = question.watchId === undefined ? undefined : new QueryTrace();
    return trace === undefined ? run() : trace.pack(trace.during(this.state, run));
  }

  /** Describes the entry whose calls are being applied, for `continueEntry` in a copy of the present state. */
  startedEntry(position: number): StartedEntry {
    return { position, runs: this.#runner.runs };
  }

  continueEntry({ position, runs }: StartedEntry): void {
    this.#startedAt = position;
    this.#runner.runs = runs;
  }

  /** Applies the start of a leadership term. */
  onTerm(nowMs: number): void {
    this.releases.onTerm(nowMs);
    if (this.rules.lastingKeys) {
      this.keys.addOutage(this.clients.lastSeenMs, nowMs);
    }
  }

  /** Drops the topic messages and stored results that have reached this age. */
  expireData(maxAgeMs: number, { nowMs }: LogEntry): void {
    this.topics.expire(nowMs - maxAgeMs, nowMs);
    this.keys.expireOutcomes(nowMs - maxAgeMs, nowMs);
    this.clients.expireOutcomes(nowMs - maxAgeMs);
  }

  /** Runs the timers that are due. Some may be deferred to the next log entry: see `timers.nextDeadlineMs`. */
  expireTimers(entry: LogEntry): void {
    this.#runner.runs = 0;
    this.callLog.callCount = 0;
    while (this.#runner.runs < MAX_TIMER_RUNS && this.pausedAt === 0) {
      const timer = this.timers.next;
      if (timer === undefined || timer.deadlineMs > entry.nowMs) {
        return;
      }
      this.#runTimer(timer, entry);
    }
  }

  /**
   * Runs the timers whose deadlines a command of this entry would see in the past. That ends, because time stands still during an
   * entry: a repeating timer runs once, and one that is set for now is not overdue.
   */
  runOverdueTimers(entry: LogEntry, answers: Pick<Answers, 'pause' | 'afterTimers'> = {}): void {
    const { timers, lastTimerId } = this;
    let backdated = 0;
    for (let count = 1; this.rules.timersFirst; count++) {
      const timer = timers.overdue(entry.nowMs);
      if (timer === undefined) {
        return;
      }
      if (timer.id > lastTimerId && backdated === 0) {
        timers.postpone(timer, entry.nowMs);
        continue;
      }
      backdated += timer.id > lastTimerId ? -1 : MAX_BACKDATED;
      this.#runTimer(timer, entry);
      answers.pause?.();
      if (count % MAX_TIMER_RUNS === 0) {
        answers.afterTimers?.(entry);
      }
    }
  }

  /** Queries do not wait: they change nothing, and a copy may answer them before their entry. Nor do deploys. */
  #waitsForTimers(call: unknown): boolean {
    const head: unknown = Array.isArray(call) ? call[0] : undefined;
    const name: unknown = Array.isArray(head) ? head[0] : head;
    return !this.#queries.has(name) && name !== RELEASE_CALL;
  }

  #runTimer(timer: Timer, entry: LogEntry): void {
    if (this.#runner.parks(timer)) {
      return;
    }
    this.timers.take(timer, entry.nowMs);
    const handler = this.#timers.get(timer.name);
    if (handler === undefined) {
      this.#report(
        new AeronError(
          'UNKNOWN_TIMER',
          `timer '${timer.name}' of service '${this.service.name}' has expired, and is not defined any more; keep it until none of them wait`,
        ),
      );
      this.#runner.runs++;
      return;
    }
    const outcomes = new OutcomeList();
    this.#runner.runTimer(handler, timer, entry, outcomes);
    this.callLog.callCount++;
    for (const observer of this.observers) {
      observer.onTimer?.(timer, outcomes);
    }
  }

  /** When the entry itself is applied, these calls are recognised as duplicates. */
  #applyCallsBefore({ batch, caller, sequence, sessionId = 0 }: Question, entry: LogEntry): void {
    if (batch?.payload !== undefined && (this.clients.get(batch.clientId)?.applied ?? Infinity) + 1 < sequence) {
      const calls = (decode(batch.payload, true, this.rules) as unknown[]).slice(0, sequence - batch.firstSequence);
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
    const isKeyed = typeof head !== 'string' && this.rules.idempotencyKeys && isKeyedName(head);
    const hasUser = typeof head !== 'string' && this.rules.users && isUserName(head);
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
    const watchId = isCall && this.rules.watches ? watchIdOf(call) : undefined;
    const command = this.#commands.get(name);
    const query = command === undefined ? this.#queries.get(name) : undefined;
    if (isNew) {
      client.applied = sequence;
    }
    if (query !== undefined && entry.isLeader) {
      const isStamped = isCall && answers.stampsQueries === true && requestsStamp(call);
      const question = {
        name,
        input,
        caller,
        sequence,
        stateHash: this.state.hash,
        batch,
        sessionId: sender.id,
        isStamped,
        watchId,
        timeline: answers.timeline,
      };
      return this.#answerQuery(query, question, client, entry, outcomes, answers, sender);
    }
    if (query !== undefined || !isNew) {
      outcomes.add(
        batch.isRead && !query ? this.#runner.bounded(notAQuery(this.service, call, name)) : UNKNOWN_OUTCOME,
      );
      return true;
    }
    if (command === undefined && name === EFFECTS && this.rules.effects) {
      outcomes.add(applyEffectRequest(this.#effectHost(entry), input, caller));
      this.state.hash = outcomes.hashOfLast(this.state.hash);
      this.clients.keep(client, sequence, outcomes);
      return true;
    }
    if (command === undefined && name === IMPORT_CALL && this.rules.imports) {
      this.#runner.change(this.imports.run, input, caller, entry, outcomes);
      if (isResult(outcomes.at(outcomes.length - 1))) {
        this.imports.commit(input as ImportRequest);
      }
    } else if (command === undefined) {
      const ofReleases = name === RELEASE_CALL && this.releases.answer(input, caller, entry.nowMs, this.rules);
      outcomes.add(ofReleases || this.#runner.bounded(unknownCall(this.service, call, name)));
    } else if (watchId !== undefined) {
      outcomes.add(failureOf('UNKNOWN_CALL', `'${name}' is a command, and only queries can be watched`));
    } else if (key !== undefined && refusalOf(command.access, caller) === undefined) {
      // A caller without access must not get a stored outcome. It is refused below.
      this.#runner.changeOnce(command, name, key, input, caller, entry, outcomes);
    } else {
      this.#runner.change(command, input, caller, entry, outcomes);
    }
    this.clients.keep(client, sequence, outcomes);
    this.callLog.callCount++;
    for (const observer of this.observers) {
      observer.onCommand?.(name, caller, sequence, outcomes);
    }
    return true;
  }

  /** Adds the outcome of a query. Returns false if it will follow later. */
  #answerQuery<S extends Sender>(
    query: Run,
    question: Question,
    client: Client,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers: Answers<S>,
    sender: S,
  ): boolean {
    const { long } = answers;
    const announcement = long?.announcementOf(question, sender);
    if (announcement !== undefined) {
      outcomes.add(announcement);
      return true;
    }
    const isAnswered =
      question.watchId === undefined || answers.watch === undefined
        ? this.#runner.query(query, question, entry, outcomes, answers, sender)
        : this.#runner.watch(query, question, entry, outcomes, answers, sender);
    if (isAnswered && question.isStamped) {
      outcomes.extendLast(encode(client.applied));
    }
    if (isAnswered && long?.isTooLong(outcomes.lengthOf(outcomes.length - 1), sender)) {
      outcomes.replaceLast((outcome) => long.hold(question, outcome, sender));
    }
    return isAnswered;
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
      this.#runner.change(handler, given, undefined, entry, outcomes, effect.input.length + EFFECT_OVERHEAD);
      outbox.settling = undefined;
      this.callLog.callCount++;
      for (const observer of this.observers) {
        observer.onOutcome?.(effect.name, input, outcomes);
      }
      return outcomes.at(0);
    };
    const onClaim = (key: string, id: string): void => this.remarks.onClaim(key, id);
    return { service, outbox, rules: this.rules, nowMs: entry.nowMs, runHandler, onClaim };
  }

  /** Whether the maximum number or length of outcomes is stored for a client, because it does not acknowledge them. */
  #isFull({ outcomes, keptLength }: Client): boolean {
    const { maxInFlight, maxResultLength } = this.service.limits;
    return outcomes.size >= maxInFlight || keptLength >= MAX_LONG_RESULTS * maxResultLength;
  }
}

const WAKE_UP = encode(null);

const NO_ANSWERS: Answers = { sendResults() {}, sendResumeFrom() {}, sendClientUnknown() {} };
