import type { CallSignal } from '../definition/mod.ts';
import type { Incoming } from './exchange.ts';

/** The parts of an `IncomingMessage` of node:http, or of an `Http2ServerRequest`, that a gateway uses. */
export interface NodeRequest {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  /** The whole path, where Express has removed the beginning from `url`. */
  readonly originalUrl?: string;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
  readonly httpVersionMajor?: number;
  readonly aborted?: boolean;
  readonly readableDidRead: boolean;
  readonly readableEnded: boolean;
  on(event: 'data', listener: (chunk: Uint8Array) => void): unknown;
  on(event: 'end' | 'close', listener: () => void): unknown;
  pause(): unknown;
  resume(): unknown;
}

/** The parts of a `ServerResponse` of node:http, or of an `Http2ServerResponse`, that a gateway uses. */
export interface NodeResponse {
  statusCode: number;
  readonly destroyed: boolean;
  readonly writableEnded?: boolean;
  setHeader(name: string, value: string | string[]): unknown;
  write(chunk: Uint8Array): boolean;
  end(): unknown;
  end(text: string): unknown;
  destroy(): unknown;
  setTimeout?(ms: number, onTimeout: () => void): unknown;
  on(event: 'close' | 'drain', listener: () => void): unknown;
}

const MAX_RECENT_URLS = 128;
/** Parsed URLs by their paths. Most requests go to a few of them. */
const recentUrls = new Map<string, { readonly host: string; readonly url: URL }>();

/** A request to a server of node:http or node:http2. */
export class NodeIncoming implements Incoming {
  readonly method: string;
  readonly url: URL;
  readonly #request: NodeRequest;
  readonly #onAbort = new Set<() => void>();
  #isAborted: boolean;
  #unwatchLast: (() => void) | undefined;

  /**
   * @param response missing for the handshake of a WebSocket
   * @throws TypeError if host and path are not a URL
   */
  constructor(request: NodeRequest, response?: NodeResponse) {
    const { method = 'GET', url = '/', originalUrl: path = url, headers } = request;
    const host = String(headers[':authority'] ?? headers['host'] ?? 'localhost');
    this.method = method;
    this.url = urlOf(host, path);
    this.#request = request;
    this.#isAborted = response?.destroyed || request.aborted === true;
    response?.on('close', () => (response.writableEnded && !request.aborted) || this.#abort());
    // A pipelined response that still waits for its turn has no such event.
    request.on('close', () => request.aborted && this.#abort());
  }

  /** For traces. `url` always has the scheme http. */
  get isEncrypted(): boolean {
    return Object(this.#request).socket?.encrypted === true;
  }

  header(name: string): string | null {
    return this.#request.headers[name]?.toString() ?? null;
  }

  read(take: (chunk: Uint8Array) => void, signal: CallSignal): Promise<boolean> {
    const request = this.#request;
    return new Promise((resolve, reject) => {
      let taker: typeof take | undefined = take;
      const fail = (error: unknown) => {
        taker = undefined;
        reject(error);
      };
      // With HTTP/2, a body that was cut off ends like a complete one.
      const end = () => resolve(!request.aborted);
      if (request.readableEnded) {
        end();
      }
      signal.addEventListener('abort', () => fail(signal.reason));
      request.on('end', end);
      request.on('data', (chunk) => {
        try {
          taker?.(chunk);
        } catch (error) {
          fail(error);
        }
      });
      request.resume();
    });
  }

  onAbort(listener: () => void): () => void {
    this.#onAbort.add(listener);
    if (this.#isAborted) {
      listener();
    }
    return () => this.#onAbort.delete(listener);
  }

  /** @throws TypeError for a method or a header that a `Request` cannot have */
  toRequest(): Request {
    const { method } = this;
    const headers = Object.entries({ host: this.url.host, ...this.#request.headers })
      .filter(([name]) => !name.startsWith(':'))
      .map(([name, value]): [string, string] => [name, String(value)]);
    const hasBody = method !== 'GET' && method !== 'HEAD' && !this.#request.readableEnded;
    const body = hasBody ? bodyOf(this.#request) : null;
    // A long connection is authorized many times, so only its latest request is kept.
    const ending = new AbortController();
    this.#unwatchLast?.();
    this.#unwatchLast = this.onAbort(() => ending.abort());
    return new Request(this.url, { method, headers, body, duplex: 'half', signal: ending.signal });
  }

  #abort(): void {
    if (!this.#isAborted) {
      this.#isAborted = true;
      for (const listener of this.#onAbort) {
        listener();
      }
    }
  }
}

function urlOf(host: string, path: string): URL {
  const recent = recentUrls.get(path);
  if (recent?.host === host) {
    return recent.url;
  }
  // Otherwise the header could contain a path, other than the one that the framework has checked.
  if (!/^[\w.:[\]-]+$/.test(host) || !path.startsWith('/')) {
    throw new TypeError('invalid host or path');
  }
  const url = new URL(`http://${host}${path}`);
  if (recentUrls.size === MAX_RECENT_URLS) {
    recentUrls.clear();
  }
  recentUrls.set(path, { host, url });
  return url;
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
      if (isOpen && !incoming.aborted) {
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
