import type { CallError } from '../definition/mod.ts';
import { notApplied, type Ready, SOCKET_WINDOW, toJson } from '../wire/mod.ts';
import type { Call } from './caller.ts';
import { type Subscription, withInput } from './client-subscriptions.ts';
import type { Token } from './login.ts';
import type { Channel } from './web-socket.ts';

/** A WebSocket whose login the gateway has accepted, and the requests that were sent on it. */
export class OpenConnection {
  readonly channel: Channel;
  readonly token: Token;
  readonly user: string;
  /** The ids of unanswered calls, including those that were cancelled. */
  readonly calls = new Set<number>();
  readonly #subscriptions = new Set<number>();
  readonly #ready: Ready;

  constructor(channel: Channel, token: Token, ready: Ready) {
    this.channel = channel;
    this.token = token;
    this.user = JSON.stringify(ready.userId ?? null);
    this.#ready = ready;
  }

  get isFull(): boolean {
    return this.calls.size >= SOCKET_WINDOW;
  }

  /**
   * Whether a call has to wait for the answers to earlier ones. A command waits for queries: if their answers were lost, they
   * would be resent and see it. A name that a deploy has added may be either.
   */
  mustWait(name: string, earlier: readonly string[]): boolean {
    const { commands, queries } = this.#ready;
    return queries?.includes(name) === false && earlier.some((other) => other !== name && !commands?.includes(other));
  }

  sendCall(call: Call): void {
    const { id, name, key, input = toJson(undefined) } = call;
    const refusal = this.#send(name, withInput({ type: 'call', id, name, key, deadline: call.timeLeftMs }, input));
    if (refusal === undefined) {
      call.unansweredAttempts++;
      this.calls.add(id);
    } else {
      call.reject(refusal);
    }
  }

  sendPull(subscription: Subscription): void {
    const { id, name } = subscription;
    if (this.#subscriptions.has(id)) {
      this.channel.send(JSON.stringify({ type: 'next', id }));
    } else {
      const refusal = this.#send(name, subscription.request);
      refusal === undefined ? this.#subscriptions.add(id) : subscription.end(refusal);
    }
  }

  sendStop({ id }: Subscription): void {
    if (this.#subscriptions.delete(id)) {
      this.channel.send(JSON.stringify({ type: 'stop', id }));
    }
  }

  /** Returns an error instead of sending a frame for which the gateway would close the connection. */
  #send(name: string, frame: string): CallError | undefined {
    const { maxFrameLength } = this.#ready;
    const length = 3 * frame.length > maxFrameLength ? new TextEncoder().encode(frame).length : 0;
    if (length > maxFrameLength) {
      return notApplied(
        'MESSAGE_TOO_LONG',
        `the request for '${name}' has ${length} bytes, and maxBodyLength of the gateway is ${maxFrameLength}; send it in parts`,
      );
    }
    this.channel.send(frame);
    return undefined;
  }
}
