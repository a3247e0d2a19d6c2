import { CallError } from '../definition/mod.ts';
import { type GatewayFrame, notApplied, SOCKET_PROTOCOL, tryFromJson } from '../wire/mod.ts';
import { SILENCE_MS, untilAborted, watchdog } from './watchdog.ts';

/** The parts of a standard `WebSocket` that the client uses. */
export interface WebSocketLike {
  addEventListener(type: 'open' | 'close' | 'error', listener: (event: unknown) => void): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
  send(text: string): void;
  close(): void;
}

export type OpenWebSocket = (url: string, protocol: string) => WebSocketLike;

/** An open WebSocket. */
export interface Channel {
  send(text: string): void;
  close(reason: CallError | undefined): void;
}

/** Runs one WebSocket from its 'hello' frame to its end, and resolves with the reason of the end. */
export async function runWebSocket(
  url: string,
  open: OpenWebSocket | undefined,
  token: string | undefined,
  signal: AbortSignal,
  onFrame: (frame: GatewayFrame, length: number, channel: Channel) => void,
): Promise<CallError | undefined> {
  const watch = watchdog(signal, SILENCE_MS);
  let end: { readonly reason: CallError | undefined } | undefined;
  const close = (reason: CallError | undefined) => {
    end ??= { reason };
    watch.end();
  };
  const lose = (cause: unknown) => close(cause instanceof CallError ? cause : unreachable(url, Object(cause).message));
  try {
    watch.signal.throwIfAborted();
    // Resolved only here, so that a page can create its client while it is rendered on a server.
    const { href } = new URL(url, Reflect.get(globalThis, 'location')?.href);
    const socket = (open ?? openStandardSocket)(href.replace(/^http/, 'ws'), SOCKET_PROTOCOL);
    const channel: Channel = { send: (text) => socket.send(text), close };
    socket.addEventListener('open', () => socket.send(JSON.stringify({ type: 'hello', token })));
    socket.addEventListener('error', lose);
    socket.addEventListener('close', lose);
    socket.addEventListener('message', ({ data }) => {
      if (!watch.signal.aborted) {
        const text = String(data);
        watch.reset();
        onFrame(Object(tryFromJson(text)), text.length, channel);
      }
    });
    await untilAborted(watch.signal);
    lose(undefined);
    socket.close();
  } catch (error) {
    lose(error);
  }
  return end!.reason;
}

function openStandardSocket(url: string, protocol: string): WebSocketLike {
  return new WebSocket(url, protocol);
}

function unreachable(url: string, cause: string | undefined): CallError {
  return notApplied(
    'GATEWAY_UNREACHABLE',
    `no WebSocket connection to ${url}${cause ? ` (${cause})` : ''}; check that the gateway runs with acceptSockets(), and that ` +
      'proxies forward the Upgrade header',
  );
}
