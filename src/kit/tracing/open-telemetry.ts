import { Rejection } from '../definition/mod.ts';
import type { TraceContext } from '../encoding/mod.ts';

const API = Symbol.for('opentelemetry.js.api.1');
const SPAN = Symbol.for('OpenTelemetry Context Key SPAN');
const SAMPLED = 1;
const STATUS_ERROR = 2;

export const SpanKind = { INTERNAL: 0, SERVER: 1, CLIENT: 2, CONSUMER: 4 } as const;

export type Attributes = Record<string, string | number | undefined>;

/** A span of any process. */
export interface Parent {
  spanContext(): TraceContext;
}

export interface Span extends Parent {
  setAttributes(attributes: Attributes): unknown;
  setStatus(status: { readonly code: number }): unknown;
  end(epochMs?: number): void;
}

export interface Context {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): Context;
  deleteValue(key: symbol): Context;
}

interface SpanOptions {
  readonly kind?: number;
  readonly attributes?: Attributes;
  readonly startTime?: number;
}

interface HeaderGetter {
  get(carrier: unknown, name: string): string | undefined;
  keys(): string[];
}

/** What a program has registered. */
interface Api {
  readonly trace?: {
    getTracer(name: string): { startSpan(name: string, options: SpanOptions, context: Context): Span };
  };
  readonly context?: { active(): Context; with<Result>(context: Context, action: () => Result): Result };
  readonly propagation?: { extract(context: Context, carrier: unknown, getter: HeaderGetter): Context };
}

function api(): Api | undefined {
  return (globalThis as Record<symbol, Api | undefined>)[API];
}

export function isTracing(): boolean {
  return api()?.trace !== undefined;
}

export function activeContext(): Context {
  return api()?.context?.active() ?? EMPTY;
}

export function spanIn(context: Context): Parent | undefined {
  return context.getValue(SPAN) as Parent | undefined;
}

export function contextBelow(parent: Parent, context: Context = EMPTY): Context {
  return context.setValue(SPAN, parent);
}

export function contextOfRequest(header: (name: string) => string | null): Context {
  const getter: HeaderGetter = { get: (_, name) => header(name) ?? undefined, keys: () => [] };
  return api()?.propagation?.extract(activeContext(), undefined, getter) ?? activeContext();
}

export function inContext<Result>(context: Context, action: () => Result): Result {
  const manager = api()?.context;
  return manager === undefined ? action() : manager.with(context, action);
}

export function isSampled(span: Parent): boolean {
  return (span.spanContext().traceFlags & SAMPLED) !== 0;
}

/** Returns undefined if no SDK is registered. */
export function startSpan(name: string, options: SpanOptions, context: Context): Span | undefined {
  return api()?.trace?.getTracer('aeron-ts').startSpan(name, options, context);
}

/** Records only the code, because a message may quote personal data. A `Rejection` is an answer, and not an error. */
export function noteError(span: Span, error: unknown): void {
  const { code, name } = Object(error);
  if (Rejection.is(error)) {
    span.setAttributes({ 'aeron.rejection': String(code) });
  } else {
    span.setAttributes({ 'error.type': [code, name].find((each) => typeof each === 'string') ?? '_OTHER' });
    span.setStatus({ code: STATUS_ERROR });
  }
}

function contextWith(values: ReadonlyMap<symbol, unknown>): Context {
  const setValue = (key: symbol, value?: unknown): Context => contextWith(new Map(values).set(key, value));
  return { getValue: (key) => values.get(key), setValue, deleteValue: setValue };
}

const EMPTY = contextWith(new Map());
