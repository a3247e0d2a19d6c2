import { AeronError } from '../../platform/mod.ts';
import { gatewayFailed, notApplied } from '../wire/mod.ts';
import type { Reply } from './exchange.ts';
import { gatewayOf } from './handler.ts';
import { LongReplies } from './long-replies.ts';
import { NodeIncoming, type NodeRequest, type NodeResponse } from './node-incoming.ts';
import { errorReply } from './responses.ts';

/** A reply that may have several cookies. */
type NodeReply = Omit<Reply, 'headers'> & { readonly headers: Readonly<Record<string, string | string[]>> };

/**
 * Adapts a function from `Request` to `Response` to node:http and node:http2, and so to Express and Fastify. It reads the body
 * itself, so no parser of the framework may run before it. It is fastest with the unwrapped result of `handler`: a call then
 * needs no `Response` and no web streams, and a `Request` only for `authorize`.
 *
 *     createServer(nodeListener(handler(tickets))).listen(8080, 'localhost');
 *
 * @param onError gets what `handle` throws, which is answered with 500; by default it is printed
 */
export function nodeListener(
  handle: (request: Request) => Promise<Response>,
  onError: (error: unknown) => void = console.error,
): (request: NodeRequest, response: NodeResponse) => void {
  const gateway = gatewayOf(handle);
  const longReplies = new LongReplies();
  const answer = (request: NodeRequest, incoming: NodeIncoming | undefined): NodeReply | Promise<NodeReply> => {
    if (request.readableDidRead) {
      throw new AeronError(
        'CONFIGURATION',
        'the body of a request was read before it reached the gateway; add the gateway before express.json() and other parsers',
      );
    }
    if (gateway !== undefined && incoming !== undefined) {
      return gateway.answer(incoming);
    }
    const standard = ifValid(() => incoming?.toRequest());
    return standard === undefined
      ? errorReply(notApplied('INVALID_REQUEST', 'the request has an invalid method, path or header; correct it'))
      : Promise.resolve(handle(standard)).then(replyOf);
  };
  const serve = async (request: NodeRequest, response: NodeResponse) => {
    const incoming = ifValid(() => new NodeIncoming(request, response));
    let reply: NodeReply;
    try {
      reply = await answer(request, incoming);
    } catch (error) {
      onError(error);
      // A wrapper may have thrown after the call.
      reply = gateway === undefined ? { status: 500, headers: {} } : errorReply(gatewayFailed());
    }
    const refusal = typeof reply.body === 'string' ? longReplies.admit(reply.body, response) : undefined;
    reply = refusal === undefined ? reply : errorReply(refusal);
    // A connection that stayed open after a drained call or stream would delay `server.close()`.
    const isLast = gateway !== undefined && (gateway.service.isDraining || typeof reply.body === 'object');
    writeHead(reply, response, isLast && request.httpVersionMajor === 1);
    if (typeof reply.body === 'object') {
      await copy(reply.body.getReader(), incoming!, response);
    }
    typeof reply.body === 'string' ? response.end(reply.body) : response.end();
  };
  return (request, response) => void serve(request, response).catch(() => response.destroy());
}

export function ifValid<T>(create: () => T): T | undefined {
  try {
    return create();
  } catch {
    return undefined;
  }
}

function replyOf({ status, headers, body }: Response): NodeReply {
  const entries = [...headers].map(([name, value]) => [name, name === 'set-cookie' ? headers.getSetCookie() : value]);
  return { status, headers: Object.fromEntries(entries), body: body ?? undefined };
}

function writeHead({ status, headers }: NodeReply, response: NodeResponse, closesConnection: boolean): void {
  response.statusCode = status;
  for (const name in headers) {
    response.setHeader(name, headers[name]!);
  }
  if (closesConnection) {
    response.setHeader('Connection', 'close');
  }
}

/** Writes no faster than the connection takes it. When either side ends early, so does the other. */
async function copy(
  reader: ReadableStreamDefaultReader<Uint8Array>,
  incoming: NodeIncoming,
  response: NodeResponse,
): Promise<void> {
  let wake = () => {};
  let isOpen = true;
  response.on('drain', () => wake());
  reader.closed.catch(() => response.destroy());
  incoming.onAbort(() => {
    isOpen = false;
    reader.cancel().catch(() => {});
    wake();
  });
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    if (isOpen && !response.write(chunk.value)) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }
}
