import { CallFlow } from '../../../src/kit/client/call-flow.ts';
import { type Call, Calls, type Outcome, type Patience } from '../../../src/kit/client/calls.ts';
import { OutcomeCode } from '../../../src/kit/encoding/mod.ts';

const MS = 1e6;

export interface Request {
  readonly name?: string;
  readonly costMs: number;
  /** Makes it a query that another thread answers after this time. */
  readonly slowMs?: number;
  /** When its signal is aborted. */
  readonly timeoutMs?: number;
  readonly deadlineMs?: number;
}

export interface Ending {
  readonly request: Request;
  readonly how: 'answered' | 'refused' | 'timed out';
  readonly atMs: number;
  readonly tookMs: number;
}

/** A service with one FIFO queue, like a leader that admits everything. Time advances in milliseconds. */
export class LoadModel {
  nowMs = 0;
  roundTripMs: number;
  longestMessageMs = 0;
  readonly endings: Ending[] = [];
  readonly #events = new Map<number, Array<() => void>>();
  #busyUntilMs = 0;
  #lastAnswerMs = 0;

  constructor(roundTripMs = 1) {
    this.roundTripMs = roundTripMs;
  }

  get backlogMs(): number {
    return Math.max(0, this.#busyUntilMs - this.nowMs);
  }

  after(delayMs: number, action: () => void): void {
    const atMs = this.nowMs + Math.round(delayMs);
    this.#events.get(atMs)?.push(action) ?? this.#events.set(atMs, [action]);
  }

  serve(costMs: number, answer: () => void): void {
    this.longestMessageMs = Math.max(this.longestMessageMs, costMs);
    this.#busyUntilMs = this.nowMs + this.backlogMs + costMs;
    this.#lastAnswerMs = Math.max(this.#lastAnswerMs, this.#busyUntilMs + this.roundTripMs);
    this.after(this.#lastAnswerMs - this.nowMs, answer);
  }

  /** Returns the calls that have ended meanwhile. */
  run(durationMs: number, eachMs?: () => void): Ending[] {
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs; this.nowMs++) {
      eachMs?.();
      for (const action of this.#events.get(this.nowMs) ?? []) {
        action();
      }
      this.#events.delete(this.nowMs);
    }
    return this.endings.splice(0);
  }
}

export class ModelClient {
  readonly #calls = new Calls(1024);
  readonly flow: CallFlow = new CallFlow(this.#calls);
  readonly #model: LoadModel;
  readonly #requests = new Map<Uint8Array, Request>();

  constructor(model: LoadModel) {
    this.#model = model;
    const { nowMs } = model;
    model.serve(0, () => {
      this.flow.inFlight.window.onRoundTrip((model.nowMs - nowMs) * MS);
      this.#calls.onOpened(1);
      this.#tick();
    });
  }

  call(request: Request, onEnd?: () => void): void {
    const model = this.#model;
    const { name = 'order', timeoutMs, deadlineMs = Infinity, slowMs } = request;
    const madeMs = model.nowMs;
    const patience: Patience = {
      madeNs: madeMs * MS,
      deadlineNs: (madeMs + deadlineMs) * MS,
      isOpaque: timeoutMs !== undefined,
      sentNs: undefined,
      hasEnded: false,
    };
    const end = (how: Ending['how']): void => {
      if (!patience.hasEnded) {
        patience.hasEnded = true;
        model.endings.push({ request, how, atMs: model.nowMs, tookMs: model.nowMs - madeMs });
        onEnd?.();
      }
    };
    if (this.flow.wouldMiss(patience.deadlineNs, patience.madeNs)) {
      end('refused');
      return;
    }
    const call: Call = {
      name,
      patience,
      bytes: new Uint8Array(10),
      isQuery: slowMs !== undefined,
      resolve: () => end('answered'),
      reject: () => end('refused'),
    };
    this.#requests.set(call.bytes, request);
    this.flow.add(call);
    model.after(timeoutMs ?? deadlineMs, () => {
      if (!patience.hasEnded && !this.#calls.remove(call) && patience.isOpaque) {
        this.flow.onAbandoned(patience.madeNs, patience.sentNs!, model.nowMs * MS);
      }
      end('timed out');
    });
    model.after(0, this.#pump);
  }

  /** Keeps this many calls open. */
  loop(count: number, request: () => Request): void {
    const next = (): void => this.call(request(), next);
    Array.from({ length: count }, next);
  }

  readonly #tick = (): void => {
    this.#pump();
    this.#model.after(100, this.#tick);
  };

  readonly #pump = (): void => {
    const model = this.#model;
    for (;;) {
      const batch = this.flow.take(4096, model.nowMs * MS);
      if (batch === undefined) {
        return;
      }
      const requests = batch.calls.map((bytes) => this.#requests.get(bytes)!);
      model.serve(
        requests.reduce((sum, { costMs }) => sum + costMs, 0),
        () => {
          if (requests.length === 0) {
            this.flow.inFlight.onProbeAnswered(model.nowMs * MS);
          }
          for (const [index, { slowMs = 0 }] of requests.entries()) {
            model.after(slowMs, () => this.#answer(batch.firstSequence + index));
          }
          model.after(0, this.#pump);
        },
      );
    }
  };

  #answer(sequence: number): void {
    const outcome: Outcome = [OutcomeCode.RESULT];
    this.flow.onResults(sequence, this.#model.nowMs * MS);
    this.#calls.onResults(1, sequence, [outcome], this.flow);
  }
}
