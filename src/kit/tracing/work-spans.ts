import { contextOfTrace } from '../encoding/mod.ts';
import {
  activeContext,
  type Context,
  contextBelow,
  contextOfRequest,
  inContext,
  noteError,
  type Span,
  SpanKind,
  spanIn,
  startSpan,
} from './open-telemetry.ts';

/** Answers an HTTP request in a span, unless the server's instrumentation has started one. */
export function traceRequest<Result>(
  route: string,
  header: (name: string) => string | null,
  answer: () => Promise<Result>,
): Promise<Result> {
  if (spanIn(activeContext()) !== undefined) {
    return answer();
  }
  const context = contextOfRequest(header);
  const attributes = { 'http.request.method': 'POST', 'http.route': route };
  return within(startSpan(`POST ${route}`, { kind: SpanKind.SERVER, attributes }, context), context, answer);
}

/**
 * Runs an attempt of an effect in a span.
 * @param trace the context of the call that has requested it
 */
export function traceEffect<Result>(
  { name, key, attempt }: { readonly name: string; readonly key: string; readonly attempt: number },
  trace: Uint8Array,
  perform: (span: Span | undefined) => Result,
): Promise<Awaited<Result>> {
  const remote = { ...contextOfTrace(trace), isRemote: true };
  const context = contextBelow({ spanContext: () => remote });
  const attributes = { 'aeron.effect.key': key, 'aeron.effect.attempt': attempt };
  const span = startSpan(`effect ${name}`, { kind: SpanKind.CONSUMER, attributes }, context);
  return within(span, context, () => perform(span));
}

async function within<Result>(span: Span | undefined, context: Context, work: () => Result): Promise<Awaited<Result>> {
  try {
    return await (span === undefined ? work() : inContext(contextBelow(span, context), work));
  } catch (error) {
    span && noteError(span, error);
    throw error;
  } finally {
    span?.end();
  }
}
