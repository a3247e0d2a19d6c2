import { AeronError } from '../../platform/mod.ts';
import type { CallSignal, ClientMembers } from '../definition/mod.ts';
import type { Incoming } from './exchange.ts';
import { Gateway } from './gateway.ts';
import type { GatewayOptions } from './gateway-options.ts';
import type { Client } from './guarded-service.ts';

/** Answers HTTP requests by calling a service. It rejects only with an error that `authenticate` or `authorize` has thrown. */
export interface GatewayHandler {
  (request: Request): Promise<Response>;
  /**
   * Prepares for a shutdown: closes event streams and WebSockets, whose clients then reconnect, and answers `/readyz` and new requests with
   * 503. Resolves when all calls in progress have been answered, which takes `deadline` at most. Close the client after that.
   */
  drain(): Promise<void>;
}

const gateways = new WeakMap<object, Gateway>();

/** Returns the gateway behind a function that `handler` has created. */
export function gatewayOf(handle: object): Gateway | undefined {
  return gateways.get(handle);
}

/**
 * Creates the function that answers HTTP requests by calling a service: see docs/build/http-gateway.md.
 *
 * @param client a client of `connect`, which all requests share
 * @throws AeronError CONFIGURATION, INVALID_DURATION
 */
export function handler(client: Pick<ClientMembers<unknown>, 'closed'>, options: GatewayOptions = {}): GatewayHandler {
  if (typeof (client as Client).follow !== 'function') {
    throw new AeronError('CONFIGURATION', 'handler() needs a client of a service; pass it `await connect(...)`');
  }
  const gateway = new Gateway(client as Client, options);
  const handle = async (request: Request) => {
    const { status, headers, body } = await gateway.answer(incomingOf(request));
    // Servers that replace `Response` add to these headers, which replies share.
    return new Response(body ?? null, { status, headers: { ...headers } });
  };
  gateways.set(handle, gateway);
  return Object.assign(handle, { drain: () => gateway.service.drain() });
}

function incomingOf(request: Request): Incoming {
  return {
    method: request.method,
    url: new URL(request.url),
    header: (name) => request.headers.get(name),
    read: async (take, signal) => request.body === null || read(request.body.getReader(), take, signal),
    onAbort(listener) {
      request.signal.addEventListener('abort', listener);
      if (request.signal.aborted) {
        listener();
      }
      // This retains the request: its signal stops following the server's once it has been garbage collected.
      return () => request.signal.removeEventListener('abort', listener);
    },
    toRequest: () => request,
  };
}

async function read(
  reader: ReadableStreamDefaultReader<Uint8Array>,
  take: (chunk: Uint8Array) => void,
  signal: CallSignal,
): Promise<boolean> {
  const cancel = () => void reader.cancel().catch(() => {});
  signal.addEventListener('abort', cancel);
  try {
    for (;;) {
      const chunk = await reader.read().catch(() => undefined);
      signal.throwIfAborted();
      if (chunk?.value === undefined) {
        return chunk !== undefined;
      }
      take(chunk.value);
    }
  } finally {
    signal.removeEventListener('abort', cancel);
    cancel();
  }
}
