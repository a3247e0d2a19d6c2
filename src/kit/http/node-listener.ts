import { AeronError } from '../../platform/mod.ts';
import { notApplied } from './not-applied.ts';
import { errorResponse } from './responses.ts';

/** The parts of an `IncomingMessage` of node:http that a gateway uses. */
export interface NodeRequest {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  /** The whole path, where Express has removed the beginning from `url`. */
  readonly originalUrl?: string;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly readableDidRead: boolean;
  readonly readableEnded: boolean;
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown;
  on(event: 'end' | 'close', listener: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
}

/** The parts of a `ServerResponse` of node:http that a gateway uses. */
export interface NodeResponse {
  statusCode: number;
  readonly destroyed: boolean;
  setHeader(name: string, value: string | string[]): unknown;
  write(chunk: Uint8Array): boolean;
  end(): unknown;
  destroy(): unknown;
  on(event: 'close' | 'drain', listener: () => void): unknown;
}

/**
 * Adapts a function from `Request` to `Response` to node:http, and so to Express and Fastify. It reads the body itself, so no
 * parser of the framework may run before it.
 *
 *     createServer(nodeListener(handler(tickets))).listen(8080, 'localhost');
 *
 * @param onError gets what `handle` throws, which is answered with 500; by default it is printed
 */
export function nodeListener(
  handle: (request: Request) => Promise<Response>,
  onError: (error: unknown) => void = console.error,
): (request: NodeRequest, response: NodeResponse) => void {
  const answer = async (incoming: NodeRequest) => {
    if (incoming.readableDidRead) {
      throw new AeronError(
        'CONFIGURATION',
        'the body of a request was read before it reached the gateway; add the gateway before express.json() and other parsers',
      );
    }
    const request = requestOf(incoming);
    return request === undefined
      ? errorResponse(notApplied('INVALID_REQUEST', 'the request has an invalid method, path or header; correct it'))
      : handle(request);
  };
  return (incoming, outgoing) => {
    answer(incoming)
      .catch((error) => {
        onError(error);
        return new Response(null, { status: 500 });
      })
      .then((response) => send(response, outgoing))
      .catch(() => outgoing.destroy());
  };
}

/** Returns undefined for what a `Request` cannot express. */
function requestOf(incoming: NodeRequest): Request | undefined {
  const { method = 'GET', url = '/', originalUrl: path = url } = incoming;
  const host = String(incoming.headers['host'] ?? 'localhost');
  // Otherwise the header could contain a path, other than the one that the framework has checked.
  if (!/^[\w.:[\]-]+$/.test(host) || !path.startsWith('/')) {
    return undefined;
  }
  try {
    const headers = Object.entries(incoming.headers).map(([name, value]) => [name, String(value)]);
    const hasBody = method !== 'GET' && method !== 'HEAD' && !incoming.readableEnded;
    return new Request(`http://${host}${path}`, {
      method,
      headers,
      body: hasBody ? bodyOf(incoming) : null,
      duplex: 'half',
    });
  } catch {
    return undefined;
  }
}

/** Reads only on demand. Node.js discards a body that nobody has begun to read, and this discards the rest of a cancelled one. */
function bodyOf(incoming: NodeRequest): ReadableStream<Uint8Array> {
  let isListening = false;
  let isOpen = true;
  const listen = (stream: ReadableStreamDefaultController<Uint8Array>) => {
    incoming.on('data', (chunk) => {
      if (isOpen) {
        incoming.pause();
        stream.enqueue(chunk);
      }
    });
    incoming.on('end', () => {
      if (isOpen) {
        isOpen = false;
        stream.close();
      }
    });
    incoming.on('close', () => {
      if (isOpen) {
        isOpen = false;
        stream.error(new Error('the connection has ended before the body'));
      }
    });
  };
  return new ReadableStream<Uint8Array>(
    {
      pull(stream) {
        if (!isListening) {
          isListening = true;
          listen(stream);
        }
        incoming.resume();
      },
      cancel() {
        isOpen = false;
        incoming.resume();
      },
    },
    { highWaterMark: 0 },
  );
}

async function send({ status, headers, body }: Response, outgoing: NodeResponse): Promise<void> {
  outgoing.statusCode = status;
  for (const [name, value] of headers) {
    outgoing.setHeader(name, name === 'set-cookie' ? headers.getSetCookie() : value);
  }
  if (body !== null) {
    await copy(body.getReader(), outgoing);
  }
  outgoing.end();
}

/** Writes no faster than the connection takes it. When either side ends early, so does the other. */
async function copy(reader: ReadableStreamDefaultReader<Uint8Array>, outgoing: NodeResponse): Promise<void> {
  let wake = () => {};
  const onClose = () => {
    reader.cancel().catch(() => {});
    wake();
  };
  outgoing.on('drain', () => wake());
  outgoing.on('close', onClose);
  reader.closed.catch(() => outgoing.destroy());
  if (outgoing.destroyed) {
    onClose();
  }
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    if (!outgoing.write(chunk.value) && !outgoing.destroyed) {
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  }
}
