import { AeronError } from '../../../platform/mod.ts';
import { type Caller, maxQueryLength, Rejection } from '../../definition/mod.ts';
import { decode, hashOf, parseSlotKey, roughLength, unorderedHashOf } from '../../encoding/mod.ts';
import type { TrackedState } from '../../state/mod.ts';
import { refuseDeclarations } from '../../table/mod.ts';
import { userKey } from './access.ts';
import type { Answers, Question, Sender } from './answers.ts';
import { KEY_REUSED, memoryFull, PASSING_LIMITS, tooManyKeys } from './call-failures.ts';
import type { CallLog } from './call-log.ts';
import type { CallObserver } from './call-observer.ts';
import type { CallRemarks } from './call-remarks.ts';
import type { Clients } from './clients.ts';
import { type Effects, HandlerContext, type LogEntry } from './handler-context.ts';
import { addOutcomeOf, outcomeOfError, type Run } from './handlers.ts';
import { type IdempotencyKeys, KEY_OVERHEAD, scopedKey } from './idempotency-keys.ts';
import { countInheritedKeys, refuseInheritedKeys, removeInheritedKeys } from './inherited-keys.ts';
import { bounded, failureCodeOf, failureOf, isFailure, isResult, UNKNOWN_OUTCOME } from './outcome-encoding.ts';
import { OutcomeList } from './outcome-list.ts';
import { PACKED_KEY_LENGTH } from './packed-keys.ts';
import type { Releases } from './releases.ts';
import { placeOf } from './skipped-calls.ts';
import { isTimerSuspended, resumeTimers, skipRun } from './suspension.ts';
import type { Timer } from './timers.ts';

/** The minimum interval between two measurements of the state's size, which take long if the state is large. */
const MEASURE_INTERVAL_MS = 10_000;
/** Rejections may have this length even if `maxResultLength` is less, so that the issues of a validator always fit. */
const MIN_REJECTION_LIMIT = 32 * 1024;
const QUERY_LIMIT = 'the limit of a query without limits.maxResultLength';
/** While growth is limited, the part of a result beyond this length counts as growth, because it is kept for its client. */
const SHORT_RESULT_LENGTH = 1024;
/** While growth is limited, the memory for the keys of commands that remove less than their key adds, in bytes. */
const KEY_RESERVE = 2 * 1024 * 1024;
/** While growth is limited, the bytes of spare keys that give way for one of new data: objects take more memory than they count. */
const KEY_BYTES_PER_BYTE = 4;

/** The parts of `ServiceCore` that a run of a handler reads or changes. */
export interface Machine extends Effects {
  readonly state: TrackedState<unknown>;
  readonly clients: Clients;
  readonly keys: IdempotencyKeys;
  readonly releases: Releases;
  readonly callLog: CallLog;
  readonly remarks: CallRemarks;
  readonly isGrowthLimited: boolean;
  readonly skipped: ReadonlySet<string>;
  readonly observers: readonly CallObserver[];
  stateLength: number;
  measuredMs: number;
  keyReserveEnd: number | undefined;
}

/** Runs one handler at a time: atomically, within the memory limits, and once per idempotency key. */
export class HandlerRunner {
  /** The number of handlers that have run for the current log entry. */
  runs = 0;
  readonly #machine: Machine;
  readonly #report: (error: AeronError) => void;
  /** The timer whose handler is running. */
  #timer: Timer | undefined;
  /** The timer handlers whose failure this core has reported. Their retries are not reported. */
  readonly #reported: Set<string> = new Set();

  constructor(machine: Machine, report: (error: AeronError) => void) {
    this.#machine = machine;
    this.#report = report;
    machine.releases.onResume = (isNewCode) => resumeTimers(machine, isNewCode);
  }

  /** Parks a due timer if its handler is suspended, which counts as a run. Returns whether it did. */
  parks(timer: Timer): boolean {
    const machine = this.#machine;
    const isParked = machine.releases.active?.suspended !== undefined && isTimerSuspended(machine, timer.name);
    if (isParked) {
      machine.timers.park(timer);
      this.runs++;
    }
    return isParked;
  }

  /** Runs a timer that was just taken, and adds its outcome. */
  runTimer(handler: Run, timer: Timer, entry: LogEntry, outcomes: OutcomeList): void {
    const { timers, releases, rules } = this.#machine;
    const isSingle = timer.intervalMs === undefined;
    this.#timer = timer;
    this.change(
      handler,
      decode(timer.payload, false, rules),
      undefined,
      entry,
      outcomes,
      isSingle ? timer.payload.length : 0,
    );
    this.#timer = undefined;
    const code = failureCodeOf(outcomes.at(0));
    // A skipped run would hang or crash the members again.
    if (
      code !== undefined &&
      (rules.keptTimers ? code !== 'CALL_SKIPPED' : rules.waitingTimers && PASSING_LIMITS.has(code))
    ) {
      timers.retry(timer, code, entry.nowMs, rules.keptTimers);
    } else if (isSingle && releases.isSuspended(handler.title)) {
      // A skipped timer is kept for the fixed code, since it may be what sets the next one.
      timers.addParked(timer, true);
    }
  }

  /** Adds the outcome that a key is known with, or runs the command and remembers its outcome. */
  changeOnce(
    command: Run,
    name: string,
    idempotencyKey: string,
    input: unknown,
    caller: Caller,
    entry: LogEntry,
    outcomes: OutcomeList,
  ): void {
    const machine = this.#machine;
    const key = caller.user ? userKey(caller.user, idempotencyKey) : scopedKey(caller.principal, idempotencyKey);
    // The handler may change its input.
    const callHash = (machine.rules.unorderedInput ? unorderedHashOf : hashOf)(input, hashOf(name, 0));
    const earlier = machine.keys.get(key);
    if (earlier !== undefined) {
      // The key may be from before the rule `unorderedInput`.
      const isSame = earlier.callHash === callHash || earlier.callHash === hashOf(input, hashOf(name, 0));
      outcomes.add(isSame ? earlier.outcome : KEY_REUSED);
      return;
    }
    const slotKey = machine.rules.slotKeys ? parseSlotKey(key) : undefined;
    if (slotKey !== undefined && machine.keys.isReleased(slotKey)) {
      outcomes.add(UNKNOWN_OUTCOME);
      return;
    }
    if (machine.rules.lastingKeys) {
      machine.keys.makeRoom(entry.nowMs);
    }
    if (machine.keys.isFull) {
      outcomes.add(tooManyKeys(machine.service.limits));
      return;
    }
    const isLimited = this.#countsOutcomes;
    machine.keyReserveEnd = isLimited ? (machine.keyReserveEnd ?? machine.keys.length + KEY_RESERVE) : undefined;
    const isPacked = machine.rules.packedKeys && slotKey === undefined;
    const keyLength = isPacked ? PACKED_KEY_LENGTH : KEY_OVERHEAD + key.length;
    const mustFree = machine.keys.length < (machine.keyReserveEnd ?? 0) ? 1 : keyLength;
    this.change(command, input, caller, entry, outcomes, isLimited ? -mustFree : 0);
    const outcome = outcomes.at(outcomes.length - 1);
    if (isFailure(outcome) && (isLimited || !slotKey?.isOrdered)) {
      return; // A failure has changed nothing, and its cause may be gone at the next attempt.
    }
    if (isLimited && !isResult(outcome) && !this.#freeKeys(keyLength + outcome.length, entry)) {
      // A rejection is final only if it is stored.
      outcomes.removeFrom(outcomes.length - 1);
      outcomes.add(failureOf('MEMORY_FULL', memoryFull(true).message));
    } else if (isPacked) {
      machine.keys.packed.add(key, { callHash, timeMs: entry.nowMs, outcome });
    } else {
      slotKey && machine.keys.release(slotKey);
      machine.keys.add({ key, callHash, timeMs: entry.nowMs, outcome });
    }
  }

  /**
   * Runs a handler that may change the state, atomically, and adds its outcome.
   * @param freed the length of the payload that was removed with the expired timer: it can be set again while growth is limited.
   *   Negative if the call has to make room for its idempotency key.
   */
  change(
    handler: Run,
    input: unknown,
    caller: Caller | undefined,
    entry: LogEntry,
    outcomes: OutcomeList,
    freed = 0,
  ): void {
    const machine = this.#machine;
    const context = new HandlerContext(machine, entry, this.runs++, caller);
    const { length } = outcomes;
    const inherited = countInheritedKeys();
    this.#begin(handler, input, entry, this.runs - 1, false);
    try {
      const isListed = machine.skipped.size > 0 && machine.skipped.has(placeOf(entry.position, this.runs - 1));
      if (isListed || machine.releases.isSuspended(handler.title)) {
        throw skipRun(machine, handler.title);
      }
      // The result is encoded before the commit: if it cannot be sent, the command must not be applied.
      const result = handler(machine.state.writable, input, context, machine.state.rules);
      if (machine.rules.safePrototypes) {
        refuseInheritedKeys(inherited);
      }
      const isUnread = caller === undefined && machine.rules.unreadResults;
      addOutcomeOf(result, isUnread ? Infinity : machine.service.limits.maxResultLength, outcomes);
      // Changes that only remove data are allowed even when the state is full.
      const isResultCounted =
        caller !== undefined && outcomes.lengthOf(length) > SHORT_RESULT_LENGTH && this.#countsOutcomes;
      const added = context.length + (isResultCounted ? outcomes.lengthOf(length) - SHORT_RESULT_LENGTH : 0);
      const room = (machine.isGrowthLimited ? freed + this.#roomOfKeys(entry) : this.#room()) - added;
      const growth = machine.state.commit(added === 0 && freed >= 0 ? Math.max(0, room) : room);
      machine.stateLength += growth;
      if (machine.isGrowthLimited) {
        this.#freeKeys(growth + added - freed, entry);
      }
      context.commit();
      machine.followed?.end(true, machine.isGrowthLimited ? 0 : this.#room());
      if (machine.state.isHashed) {
        machine.state.hash = outcomes.hashOfLast(hashOf(context.hash, machine.state.hash));
      }
      this.#end(undefined);
    } catch (error) {
      if (machine.rules.safePrototypes) {
        removeInheritedKeys(inherited);
      }
      outcomes.removeFrom(length);
      // The details of a rejection may contain parts of the state, which become stale with the rollback.
      const rejection =
        machine.rules.stateInRejections && Rejection.is(error)
          ? this.#outcomeOf(handler, this.#unlessOfPayload(error))
          : undefined;
      machine.state.rollback();
      context.rollback();
      machine.followed?.end(false);
      const isTooLarge = AeronError.is(error) && error.code === 'STATE_TOO_LARGE';
      if (isTooLarge && !machine.isGrowthLimited && this.#measure(entry.nowMs)) {
        this.#end(undefined);
        this.change(handler, input, caller, entry, outcomes);
        return;
      }
      const isMemoryFull = isTooLarge && machine.isGrowthLimited;
      if (isMemoryFull) {
        this.#freeKeys(Infinity, entry); // That may end the limit.
      }
      const cause = isMemoryFull ? memoryFull(freed < 0) : error;
      const whole = rejection ?? this.#outcomeOf(handler, cause);
      const outcome = this.#timer !== undefined && machine.rules.unreadResults ? whole : this.bounded(whole);
      // The hash does not include the messages of failures, because they may contain file names, which differ between members.
      machine.state.hash = hashOf(Rejection.is(error) ? outcome : 'failure', machine.state.hash);
      outcomes.add(outcome);
      if (isFailure(outcome)) {
        machine.remarks.onFailure(machine.callLog.callId);
      }
      this.#end(cause);
    }
  }

  watch<S extends Sender>(
    run: Run,
    question: Question,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers: Answers<S>,
    sender: S,
  ): boolean {
    const outcome = answers.watch?.(question, entry, sender, (isSupervised) =>
      this.outcomeOfQuery(run, question, entry, isSupervised ? answers : undefined, sender),
    );
    if (outcome !== undefined) {
      outcomes.add(outcome);
    }
    return outcome !== undefined;
  }

  outcomeOfQuery<S extends Sender>(
    run: Run,
    question: Question,
    entry: LogEntry,
    answers?: Answers<S>,
    sender?: S,
  ): Uint8Array | undefined {
    const outcomes = new OutcomeList();
    return this.query(run, question, entry, outcomes, answers, sender) ? outcomes.at(0) : undefined;
  }

  /** Runs a query, and adds its outcome. Returns false if the outcome will follow later. */
  query<S extends Sender>(
    run: Run,
    question: Question,
    entry: LogEntry,
    outcomes: OutcomeList,
    answers?: Answers<S>,
    sender?: S,
  ): boolean {
    const machine = this.#machine;
    const { input, caller } = question;
    const context = new HandlerContext(machine, entry, this.runs, caller, true, question.timeline);
    const { length } = outcomes;
    const inherited = countInheritedKeys();
    this.#begin(run, input, entry, this.runs, true);
    const answer = () => {
      // An interrupted attempt may precede this one.
      machine.state.rollback();
      outcomes.removeFrom(length);
      const result = machine.state.query((state) => run(state, input, context, machine.state.rules));
      const { limits } = machine.service;
      const maxLength = maxQueryLength(limits, question.name);
      addOutcomeOf(result, maxLength, outcomes, maxLength === limits.maxResultLength ? undefined : QUERY_LIMIT);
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
      outcomes.add(this.bounded(this.#outcomeOf(run, error)));
      this.#end(error);
    } finally {
      machine.state.rollback();
      context.rollback();
    }
    return true;
  }

  bounded(outcome: Uint8Array): Uint8Array {
    const { service, state } = this.#machine;
    const limit = Math.max(MIN_REJECTION_LIMIT, service.limits.maxResultLength);
    return outcome.length > limit && state.rules.boundedRejections ? bounded(outcome, limit) : outcome;
  }

  /** Whether the outcome that a call leaves behind counts as growth. */
  get #countsOutcomes(): boolean {
    const { isGrowthLimited, state } = this.#machine;
    return isGrowthLimited && state.rules.countedOutcomes;
  }

  #begin({ title }: Run, input: unknown, entry: LogEntry, run: number, isQuery: boolean): void {
    const { service, state, callLog, remarks } = this.#machine;
    callLog.begin(title, entry, isQuery);
    if (remarks.trace !== undefined) {
      remarks.beginHandler(callLog.callId, entry);
    }
    refuseDeclarations(service.state, state.rules);
    for (const observer of this.#machine.observers) {
      observer.onBegin?.(title, input, entry.position, run);
    }
  }

  #end(error: unknown, isInterrupted = false): void {
    refuseDeclarations(undefined);
    if (this.#machine.remarks.trace !== undefined) {
      this.#machine.remarks.endHandler();
    }
    for (const observer of this.#machine.observers) {
      observer.onEnd?.(error, isInterrupted);
    }
  }

  /**
   * The number of bytes by which the state may grow while growth is not limited. It depends only on the log: if it
   * depended on free memory, one member could refuse a command that another one applies.
   */
  #room(): number {
    const machine = this.#machine;
    const length =
      machine.stateLength +
      machine.clients.length +
      machine.timers.length +
      machine.topics.length +
      // Kept outcomes must not take the room that their handlers wait for.
      (machine.outbox.length - machine.outbox.keptLength);
    return machine.service.limits.maxStateLength - length;
  }

  /** The number of bytes for which spare keys can give way while growth is limited. */
  #roomOfKeys({ nowMs }: LogEntry): number {
    const { keys, rules } = this.#machine;
    return rules.lastingKeys
      ? Math.min(Math.max(0, this.#room()), Math.floor(keys.spareLength(nowMs) / KEY_BYTES_PER_BYTE))
      : 0;
  }

  /** Forgets spare keys for this many bytes of new data. Returns whether there were enough. */
  #freeKeys(length: number, { nowMs }: LogEntry): boolean {
    const { keys, rules } = this.#machine;
    return rules.lastingKeys && keys.giveWay(KEY_BYTES_PER_BYTE * length, nowMs);
  }

  /** Turns the refusal of a timer's payload into a failure: its handler has not chosen to end the timer. */
  #unlessOfPayload(rejection: Rejection): unknown {
    return rejection.code === 'INVALID_INPUT' && this.#timer !== undefined && this.#machine.rules.keptTimers
      ? new Error('its validator refuses the payload; deploy one that accepts it, or cancel the timer', {
          cause: rejection,
        })
      : rejection;
  }

  /** Measures the size of the state. Returns false if it was measured only recently. */
  #measure(nowMs: number): boolean {
    const machine = this.#machine;
    if (nowMs - machine.measuredMs < MEASURE_INTERVAL_MS) {
      return false;
    }
    machine.measuredMs = nowMs;
    machine.stateLength = roughLength(machine.state.raw);
    return true;
  }

  #outcomeOf({ title }: Run, error: unknown): Uint8Array {
    const { service, outbox, rules, callLog } = this.#machine;
    // An outcome that waits for room is back pressure, not a bug. A timer that waits was reported at its first run, but other
    // code may fail in another way.
    const isLimit = AeronError.is(error) && PASSING_LIMITS.has(error.code);
    const waits =
      this.#timer?.waiting !== undefined
        ? isLimit || this.#reported.has(title)
        : rules.keptOutcomes && outbox.settling !== undefined && AeronError.hasCode(error, 'OUTBOX_FULL');
    if (this.#timer !== undefined && rules.keptTimers && !isLimit && !Rejection.is(error)) {
      this.#reported.add(title);
    }
    return outcomeOfError(
      `${title} of service '${service.name}'`,
      error,
      waits ? () => {} : this.#report,
      callLog.datedCallId,
    );
  }
}
