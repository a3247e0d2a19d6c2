import { MILLISECOND_NS } from '../../agrona/internal.ts';
import { LoadShedder } from '../../cluster/client/mod.ts';
import type { CallBatch } from '../encoding/mod.ts';
import { overloaded } from './call-errors.ts';
import type { Call, CallGate, Calls } from './calls.ts';
import { CallsInFlight } from './calls-in-flight.ts';

/** The shortest period over which the speed of the queue is measured. */
const PERIOD_NS = 200 * MILLISECOND_NS;
/** The latencies that a call must have left when it is sent, and is expected to have left when it joins the queue. */
const SEND_MARGIN = 1.5;
const JOIN_MARGIN = 2;
/** After this many target latencies without an answer, the cluster is not busy but absent. */
const SILENT_TARGETS = 3;

/**
 * Decides which of a client's calls are sent, wait, or are refused. It has no clock and does no I/O.
 *
 *     call ──▶ queue ──────────────────▶ head ─────────────────────▶ window ──▶ cluster
 *              refused if its deadline   refused if its deadline is
 *              is before its turn        too near, or it is shed
 *
 * Only a cluster that is answering can be overloaded. During a failover or a pause, calls just wait.
 */
export class CallFlow implements CallGate {
  readonly inFlight: CallsInFlight = new CallsInFlight();
  readonly #shedder = new LoadShedder();
  readonly #calls: Calls;
  /** The time of the current `take`. */
  #nowNs = 0;
  #answeredNs = -Infinity;
  #isInterrupted = false;
  #addedCount = 0;
  /** The current measurement of the queue, with the number of calls that had left it before. */
  #period: { readonly startNs: number; readonly leftCount: number } | undefined;
  /** The time in which the queue advances by one call: in the last period, and in the faster of the last two. */
  #lastStepNs = 0;
  #stepNs = 0;

  constructor(calls: Calls) {
    this.#calls = calls;
  }

  get maxBatchCount(): number {
    return this.inFlight.maxBatchCount;
  }

  isServing(nowNs: number): boolean {
    return !this.#isInterrupted && nowNs - this.#answeredNs < SILENT_TARGETS * this.inFlight.window.targetNs;
  }

  /** Whether a new call would not get its turn in time. */
  wouldMiss(deadlineNs: number, nowNs: number): boolean {
    const waitNs = this.#calls.waitingCount * this.#stepNs;
    return waitNs > 0 && this.isServing(nowNs) && nowNs + waitNs + JOIN_MARGIN * this.#latencyNs > deadlineNs;
  }

  add(call: Call): void {
    this.#addedCount++;
    this.#calls.add(call);
  }

  take(maxLength: number, nowNs: number): CallBatch<Uint8Array> | undefined {
    this.#nowNs = nowNs;
    const batch = this.#calls.take(maxLength, this);
    this.inFlight.onSent(nowNs);
    const isBlocked = batch === undefined && this.#calls.waitingCount > 0;
    return isBlocked && this.inFlight.takeProbe(nowNs) ? this.#calls.heartbeat() : batch;
  }

  refusalOf({ name = '', patience }: Call): Error | undefined {
    const nowNs = this.#nowNs;
    if (patience === undefined || !this.isServing(nowNs)) {
      return undefined;
    }
    const { madeNs, deadlineNs, isOpaque } = patience;
    // An idle client always tries, because its measurements may be out of date.
    const isBusy = !this.inFlight.isEmpty || madeNs < this.#answeredNs;
    if (isBusy && nowNs + SEND_MARGIN * this.#latencyNs > deadlineNs) {
      return overloaded(name, 'deadline');
    }
    return isOpaque && this.#shedder.sheds(madeNs, nowNs) ? overloaded(name, 'timeouts') : undefined;
  }

  admit({ name = '', isQuery = false, patience }: Call, sequence: number): boolean {
    if (!this.inFlight.hasRoom) {
      return false;
    }
    this.inFlight.add(sequence, name, isQuery);
    if (patience !== undefined) {
      patience.sentNs = this.#nowNs;
    }
    return true;
  }

  onAnswered({ patience }: Call): void {
    if (patience?.hasEnded !== true) {
      this.#shedder.onAnswered();
    }
  }

  onAbandoned(madeNs: number, sentNs: number, nowNs: number): void {
    if (!this.#isInterrupted) {
      this.#shedder.onAbandoned(madeNs, sentNs, nowNs);
    }
  }

  onResults(lastSequence: number, nowNs: number): void {
    if (this.#isInterrupted) {
      this.onInterruption(nowNs);
      this.#isInterrupted = false;
    }
    this.inFlight.onResults(lastSequence, this.#calls.waitingCount > 0, nowNs);
    this.#measureQueue(nowNs);
    this.#answeredNs = nowNs;
  }

  /** Until the next result, calls wait for a reason other than load. */
  onInterruption(nowNs: number): void {
    // A new client has nothing to protect, and needs the measurements of its first calls.
    this.#isInterrupted = this.#answeredNs > -Infinity;
    this.#forgetSpeed();
    this.inFlight.onInterruption();
    this.#shedder.onInterruption(nowNs);
  }

  /** The window soon corrects a latency far above its target. */
  get #latencyNs(): number {
    const { latencyNs, targetNs } = this.inFlight.window;
    return Math.min(latencyNs, 2 * targetNs);
  }

  /** Calls that are cancelled or refused advance the queue too. */
  #measureQueue(nowNs: number): void {
    const { waitingCount } = this.#calls;
    if (waitingCount === 0) {
      this.#forgetSpeed();
      return;
    }
    const leftCount = this.#addedCount - waitingCount;
    this.#period ??= { startNs: nowNs, leftCount };
    const elapsedNs = nowNs - this.#period.startNs;
    if (elapsedNs >= PERIOD_NS && leftCount > this.#period.leftCount) {
      const stepNs = elapsedNs / (leftCount - this.#period.leftCount);
      this.#stepNs = Math.min(stepNs, this.#lastStepNs);
      this.#lastStepNs = stepNs;
      this.#period = { startNs: nowNs, leftCount };
    }
  }

  #forgetSpeed(): void {
    this.#period = undefined;
    this.#lastStepNs = 0;
    this.#stepNs = 0;
  }
}
