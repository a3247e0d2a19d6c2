/**
 * A call may carry its W3C trace context, and the leader may add a remark to an outcome:
 *
 *     client ── Calls [name, input, trace id + span id + flags] ──▶ leader
 *            ◀─ Results [code, value, { call, runMs, ... }] ───────
 *
 * Neither is part of the replicated state, so they need no log format.
 */
import { withElement } from './watch-protocol.ts';

const TRACE_ID_LENGTH = 16;
const SPAN_ID_END = 24;
const TRACE_LENGTH = 25;

/** The fields of a `traceparent` header. The ids are hexadecimal. */
export interface TraceContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceFlags: number;
}

/** What the leader knows about a call, apart from its outcome. */
export interface CallRemark {
  /** The id of a command that has failed or is traced. */
  readonly call?: string | undefined;
  /** From the moment when the leader appended a traced command to the log until its handler began. */
  readonly replicateMs?: number | undefined;
  readonly runMs?: number;
  /** The trace contexts of claimed effects, by their keys. */
  readonly effects?: Readonly<Record<string, Uint8Array>>;
}

/** Call it before `withStampRequest`. */
export function withTrace(call: Uint8Array, { traceId, spanId, traceFlags }: TraceContext): Uint8Array {
  const digits = traceId + spanId;
  const byteAt = (_: unknown, i: number): number =>
    i < SPAN_ID_END ? Number.parseInt(digits.slice(2 * i, 2 * i + 2), 16) : traceFlags;
  return withElement(call, Uint8Array.from({ length: TRACE_LENGTH }, byteAt));
}

/** Returns the trace context of a decoded call. It may follow the mark of a visitor. */
export function traceIn(call: unknown): Uint8Array | undefined {
  const trace = Array.isArray(call) && call.length > 2 ? (call[2] ?? call[3]) : undefined;
  return trace instanceof Uint8Array && trace.length === TRACE_LENGTH ? trace : undefined;
}

export function traceIdOf(trace: Uint8Array): string {
  return hexOf(trace.subarray(0, TRACE_ID_LENGTH));
}

export function contextOfTrace(trace: Uint8Array): TraceContext {
  const spanId = hexOf(trace.subarray(TRACE_ID_LENGTH, SPAN_ID_END));
  return { traceId: traceIdOf(trace), spanId, traceFlags: trace[SPAN_ID_END]! };
}

export function remarkIn(outcome: readonly unknown[]): CallRemark | undefined {
  const last = outcome.length > 2 ? outcome.at(-1) : undefined;
  return typeof last === 'object' && last !== null ? last : undefined;
}

function hexOf(bytes: Uint8Array): string {
  return bytes.reduce((text, byte) => text + byte.toString(16).padStart(2, '0'), '');
}
