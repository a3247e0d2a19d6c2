import { MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { Clock } from '../../../platform/mod.ts';
import { type CallRemark, traceIn } from '../../encoding/mod.ts';
import type { LogEntry } from './handler-context.ts';

/** Remarks and the traces of effects are kept for this many recent ones, or up to twice as many. */
const KEPT_COUNT = 5000;

/**
 * Collects the remark about each call: see `call-trace.ts`. Followers do so too, so that a trace continues after a failover. None
 * of it is replicated, or in a snapshot.
 */
export class CallRemarks {
  /** The trace context of the running call. */
  trace: Uint8Array | undefined = undefined;
  readonly #clock: Clock | undefined;
  readonly #byCall = new Recent<CallRemark>();
  readonly #tracesByEffect = new Recent<Uint8Array>();
  #remark: CallRemark | undefined = undefined;
  #beginNs = 0;

  /** @param clock undefined where no client waits for remarks */
  constructor(clock?: Clock) {
    this.#clock = clock;
  }

  beginCall(call: unknown): void {
    this.#remark = undefined;
    this.trace = traceIn(call);
  }

  /** @param callId undefined for a query */
  beginHandler(callId: string | undefined, { nowMs }: LogEntry): void {
    if (this.#clock !== undefined) {
      const replicateMs = callId === undefined ? undefined : Math.max(0, this.#clock.epochTimeMs() - nowMs);
      this.#remark = { ...this.#remark, call: callId, replicateMs };
      this.#beginNs = this.#clock.nanoTime();
    }
  }

  endHandler(): void {
    if (this.#clock !== undefined) {
      this.#remark = { ...this.#remark, runMs: (this.#clock.nanoTime() - this.#beginNs) / MILLISECOND_NS };
    }
  }

  onFailure(callId: string | undefined): void {
    this.#remark = { ...this.#remark, call: callId };
  }

  onEffect(id: string): void {
    if (this.trace !== undefined) {
      this.#tracesByEffect.set(id, this.trace.slice());
    }
  }

  onClaim(key: string, id: string): void {
    const trace = this.#tracesByEffect.get(id);
    if (trace !== undefined) {
      this.#remark = { ...this.#remark, effects: { ...this.#remark?.effects, [key]: trace } };
    }
  }

  /** Returns the remark for the client. @param isRepeated whether the call was applied before */
  endCall(clientId: number, sequence: number, isRepeated: boolean): CallRemark | undefined {
    const remark = this.#remark;
    this.trace = undefined;
    if (this.#clock === undefined || (remark === undefined && !isRepeated)) {
      return undefined;
    }
    const key = `${clientId}.${sequence}`;
    if (remark !== undefined) {
      this.#byCall.set(key, remark);
    }
    return this.#byCall.get(key);
  }
}

/** A map that forgets its older half when it is full. */
class Recent<Value> {
  #newer = new Map<string, Value>();
  #older = new Map<string, Value>();

  get(key: string): Value | undefined {
    return this.#newer.get(key) ?? this.#older.get(key);
  }

  set(key: string, value: Value): void {
    if (this.#newer.size >= KEPT_COUNT) {
      [this.#older, this.#newer] = [this.#newer, new Map()];
    }
    this.#newer.set(key, value);
  }
}
