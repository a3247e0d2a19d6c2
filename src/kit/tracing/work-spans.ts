import { CallError, Rejection } from '../definition/mod.ts';
import { contextOfTrace } from '../encoding/mod.ts';
import {
  type Attributes,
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

const STATUS_CODE = 'http.response.status_code';

interface TracedRequest {
  readonly method: string;
  readonly url: Readonly<URL>;
  /** Whether it came over TLS, if `url` does not show that. */
  readonly isEncrypted?: boolean;
  header(name: string): string | null;
}

interface TracedReply {
  readonly status: number;
}

/**
 * Answers an HTTP request in a span, unless the server's instrumentation has started one.
 * @param replyTo returns the reply that the gateway gives for an error
 */
export function traceRequest<Reply extends TracedReply>(
  route: string,
  request: TracedRequest,
  answer: () => Promise<Reply>,
  replyTo: (error: Rejection | CallError) => TracedReply,
): Promise<Reply> {
  if (spanIn(activeContext()) !== undefined) {
    return answer();
  }
  const context = contextOfRequest((name) => request.header(name));
  const attributes = { ...attributesOf(request), 'http.route': route };
  const span = startSpan(`${request.method} ${route}`, { kind: SpanKind.SERVER, attributes }, context);
  const work = async (): Promise<Reply> => {
    const reply = await answer();
    span?.setAttributes({ [STATUS_CODE]: reply.status });
    return reply;
  };
  return within(span, context, work, (failed, error) => {
    // The reply to an error of a hook is up to the server.
    const status = error instanceof CallError || Rejection.is(error) ? replyTo(error).status : undefined;
    failed.setAttributes({ [STATUS_CODE]: status });
    // By the conventions for HTTP, a status below 500 is no error of the server.
    if (!(error instanceof CallError) || status! >= 500) {
      noteError(failed, error);
    }
  });
}

/** The query is left out: no call reads it, and it may contain personal data. */
function attributesOf(request: TracedRequest): Attributes {
  const { method, url, isEncrypted } = request;
  const forwarded = /^https?\b/.exec(request.header('x-forwarded-proto') ?? '')?.[0];
  const scheme = forwarded ?? (isEncrypted ? 'https' : url.protocol.slice(0, -1));
  return {
    'http.request.method': method,
    'url.scheme': scheme,
    'url.path': url.pathname,
    'server.address': url.hostname.replace(/^\[|\]$/g, ''),
    'server.port': Number(url.port || (scheme === 'https' ? 443 : 80)),
    'user_agent.original': request.header('user-agent') ?? undefined,
  };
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

async function within<Result>(
  span: Span | undefined,
  context: Context,
  work: () => Result,
  onError: typeof noteError = noteError,
): Promise<Awaited<Result>> {
  try {
    return await (span === undefined ? work() : inContext(contextBelow(span, context), work));
  } catch (error) {
    span && onError(span, error);
    throw error;
  } finally {
    span?.end();
  }
}
