import type { CallSignal } from '../definition/mod.ts';

/** A request as the gateway sees it. Adapters implement it for `Request` and for the servers of Node.js. */
export interface Incoming {
  readonly method: string;
  /** Requests may share this object. */
  readonly url: Readonly<URL>;
  /** @param name in lower case */
  header(name: string): string | null;
  /**
   * Passes each chunk of the body to `take`, and resolves with whether the body was complete. If `take` throws or the signal is
   * aborted, it rejects and discards the rest.
   */
  read(take: (chunk: Uint8Array) => void, signal: CallSignal): Promise<boolean>;
  /** Calls the listener when the client disconnects, at once if it already has. Returns a function that removes it. */
  onAbort(listener: () => void): () => void;
  /** Returns the request for a user's hook. Building one is expensive. */
  toRequest(): Request;
}

/** A response before an adapter has sent it. */
export interface Reply {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | ReadableStream<Uint8Array> | undefined;
}
