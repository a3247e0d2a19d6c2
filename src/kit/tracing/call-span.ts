import type { Clock } from '../../platform/mod.ts';
import type { CallRemark, TraceContext } from '../encoding/mod.ts';
import {
  activeContext,
  contextBelow,
  isSampled,
  noteError,
  type Span,
  SpanKind,
  spanIn,
  startSpan,
} from './open-telemetry.ts';

type Settle = (outcome: unknown) => void;

/** The span of a call, and its three phases. */
export class CallSpan {
  readonly #span: Span;
  #remark: CallRemark | undefined;
  readonly #name: string;
  readonly #clock: Clock;
  readonly #startMs: number;
  readonly #startNs: number;

  constructor(span: Span, name: string, clock: Clock, startMs: number) {
    this.#span = span;
    this.#name = name;
    this.#clock = clock;
    this.#startMs = startMs;
    this.#startNs = clock.nanoTime();
  }

  get context(): TraceContext {
    return this.#span.spanContext();
  }

  readonly onRemark = (remark: CallRemark): void => {
    this.#remark = remark;
  };

  /**
   * Returns a function that ends the span with the result. Chaining a promise instead would resume a sampled caller after the
   * others, and its next call would miss their message.
   */
  resolving(resolve: Settle): Settle {
    return (result) => {
      resolve(result);
      this.#end();
    };
  }

  /** Returns an executor of a promise that ends the span if the call fails. */
  failing(start: (resolve: Settle, reject: Settle) => void): typeof start {
    return (resolve, reject) => {
      const fail = (error: unknown): void => {
        reject(error);
        noteError(this.#span, error);
        this.#end();
      };
      try {
        start(resolve, fail);
      } catch (error) {
        fail(error);
      }
    };
  }

  /** The leader reports durations. They are placed before the end of the call, so the clocks of the machines need not agree. */
  #end(): void {
    const [span, remark] = [this.#span, this.#remark];
    const endMs = this.#startMs + (this.#clock.nanoTime() - this.#startNs) / 1e6;
    if (remark?.runMs !== undefined) {
      const runFromMs = Math.max(this.#startMs, endMs - remark.runMs);
      const replicateFromMs = Math.max(this.#startMs, runFromMs - (remark.replicateMs ?? 0));
      const phase = (name: string, startTime: number, toMs: number): void =>
        startSpan(name, { startTime }, contextBelow(span))?.end(toMs);
      phase('queue', this.#startMs, replicateFromMs);
      if (remark.replicateMs !== undefined) {
        phase('replicate', replicateFromMs, runFromMs);
      }
      phase(`run ${this.#name}`, runFromMs, endMs);
    }
    span.setAttributes({ 'aeron.call': remark?.call });
    span.end(endMs);
  }
}

/**
 * Returns undefined unless the call is sampled.
 * @param parent by default the active span
 */
export function startCallSpan(service: string, name: string, clock: Clock, parent?: Span): CallSpan | undefined {
  const context = parent === undefined ? activeContext() : contextBelow(parent);
  const above = spanIn(context);
  if (above !== undefined && !isSampled(above)) {
    return undefined;
  }
  const [method, startTime] = [`${service}/${name}`, clock.epochTimeMs()];
  const attributes = { 'rpc.system.name': 'aeron', 'rpc.method': method };
  const span = startSpan(method, { kind: SpanKind.CLIENT, attributes, startTime }, context);
  if (span !== undefined && isSampled(span)) {
    return new CallSpan(span, name, clock, startTime);
  }
  span?.end();
  return undefined;
}
