import { connectCluster } from 'aeron-ts';
import { connect } from 'aeron-ts/kit';
import { lightFetch } from '../http/light-fetch.ts';
import type { shop } from './shop.ts';
import { HANDLER_MS } from './work.ts';

/** The callers' side of a system. */
export interface Target {
  /** Resolves with whether the command was answered, or rejects. It may stay pending after the signal is aborted. */
  call(signal?: AbortSignal): Promise<boolean>;
  /** Applies one more command, and returns how many have been applied. */
  increment(): Promise<number>;
}

/** The clients take turns. */
export async function kitTarget(members: string[], count: number): Promise<Target> {
  const clients = await Promise.all(Array.from({ length: count }, () => connect<typeof shop>({ members })));
  let calls = 0;
  return {
    call: (signal) => clients[calls++ % count]!.hold(HANDLER_MS, signal && { signal }).then(() => true),
    increment: () => clients[0]!.hold(HANDLER_MS),
  };
}

/** Each caller makes one request, without retries, and closes its connection when it gives up. */
export function gatewayTarget(url: string): Target {
  const send = lightFetch(url);
  const init = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: `${HANDLER_MS}` };
  const post = (signal: AbortSignal | null = null): Promise<Response> => send(`${url}/hold`, { ...init, signal });
  return {
    call: async (signal) => (await post(signal)).ok,
    increment: async () => {
      const response = await post();
      if (!response.ok) {
        throw new Error(await response.text());
      }
      return Number(await response.text());
    },
  };
}

/** One session with the service of plain-service-worker.ts. */
export async function plainTarget(members: string[], timeouts: 'upstream' | 'local-network'): Promise<Target> {
  const waiting = new Map<number, (count: number) => void>();
  const client = await connectCluster({
    members,
    timeouts,
    onMessage: (_sessionId, _timestamp, buffer, offset) => {
      const id = buffer.getInt32(offset);
      waiting.get(id)?.(buffer.getInt32(offset + 4));
      waiting.delete(id);
    },
  });
  let calls = 0;
  const increment = (signal?: AbortSignal): Promise<number> =>
    new Promise((resolve, reject) => {
      const id = calls++;
      const message = Buffer.allocUnsafe(4);
      message.writeInt32LE(id);
      waiting.set(id, resolve);
      client.send(message, signal && { signal }).catch((error: unknown) => {
        waiting.delete(id);
        reject(error);
      });
    });
  return { call: (signal) => increment(signal).then(() => true), increment };
}
