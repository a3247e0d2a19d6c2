import { AeronError } from '../../platform/mod.ts';
import { CALL_NAMES, type CallError, type Rejection } from '../definition/mod.ts';
import {
  type CallFrame,
  type ClientFrame,
  errorValue,
  type GatewayFrame,
  gatewayFailed,
  isTransient,
  notApplied,
  SOCKET_WINDOW,
  type Subscribe,
} from '../wire/mod.ts';
import type { Login } from './authentication.ts';
import { frameOf } from './client-frames.ts';
import { callFor, type GuardedService, type Pending, type Requester } from './guarded-service.ts';
import { frameText, isAnswer, relay } from './relay.ts';
import { checkedInput, deadlineOf } from './request-input.ts';

/** With more unsent bytes than this, a connection reads no frames and its subscriptions wait. */
export const HIGH_WATER_LENGTH = 16 * 1024;
/** A topic pauses after this much JSON until its reader asks for more, because browsers read a WebSocket without limit. */
const CREDIT_LENGTH = 256 * 1024;
/** The heap that a queued frame needs besides its text, in bytes. */
const FRAME_OVERHEAD = 32;
const MAX_MISSED_HEARTBEATS = 4;
const BUSY_RETRY_MS = 20;
/** How long a client has to read the last frames. */
const LINGER_MS = 2000;

/** What the connections of a server share. */
export interface ConnectionOwner {
  readonly service: GuardedService;
  subscriptionCount: number;
  onError(error: unknown): void;
  /** Reports the bytes that a connection holds. This may terminate it, or another one. */
  onHeld(connection: SocketConnection, length: number): void;
  onClosed(connection: SocketConnection): void;
}

/** The parts of a WebSocket of `ws` that a connection uses. */
interface WebSocket {
  readonly bufferedAmount: number;
  on(event: 'message' | 'pong' | 'error' | 'close', listener: (data: unknown) => void): unknown;
  send(text: string, onWritten: () => void): void;
  ping(): void;
  pause(): void;
  resume(): void;
  close(code: number): void;
  terminate(): void;
}

/** The TCP or TLS socket under a WebSocket. */
interface Stream {
  prependListener(event: 'data', listener: (chunk: Uint8Array) => void): unknown;
  cork(): void;
  uncork(): void;
}

interface Subscription {
  readonly ending: AbortController;
  /** The length of JSON that may be sent before the next 'next' frame. */
  credit: number;
  wake: (() => void) | undefined;
}

/**
 * The gateway's side of a WebSocket. Frames are authorized and forwarded one at a time, in order. A call is never skipped for a
 * transient reason, because a later one would overtake it: the connection waits, or closes so that the client resends everything.
 * So only a call that states a deadline can be refused as overload, and that answer is final.
 */
export class SocketConnection implements Requester {
  readonly #owner: ConnectionOwner;
  readonly #service: GuardedService;
  readonly #socket: WebSocket;
  readonly #stream: Stream;
  readonly #upgrade: () => Request;
  readonly #subscriptions = new Map<number, Subscription>();
  readonly #onAbort = new Set<() => void>();
  readonly #inbox: string[] = [];
  #inboxLength = 0;
  /** Roughly the received bytes of an incomplete frame. */
  #partialLength = 0;
  /** The estimated heap for the inputs of subscriptions. */
  #inputsLength = 0;
  #token: string | undefined;
  #login: Login | undefined;
  #unanswered = 0;
  #missedHeartbeats = 0;
  /** Whether the previous frame has not been forwarded yet. */
  #isBlocked = false;
  #isProcessing = false;
  #isCorked = false;
  #isClosed = false;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(owner: ConnectionOwner, socket: WebSocket, stream: Stream, upgrade: () => Request) {
    this.#owner = owner;
    this.#service = owner.service;
    this.#socket = socket;
    this.#stream = stream;
    this.#upgrade = upgrade;
    stream.prependListener('data', ({ length }) => {
      this.#partialLength += length;
      this.#process();
    });
    socket.on('message', (data) => this.#receive(String(data)));
    socket.on('pong', () => this.#onActivity());
    // The library has already sent the close code for an oversized or malformed message.
    socket.on('error', () => this.#end());
    socket.on('close', () => {
      this.#end();
      clearTimeout(this.#timer);
      owner.onClosed(this);
    });
  }

  onAbort(listener: () => void): () => void {
    this.#isClosed ? listener() : this.#onAbort.add(listener);
    return () => this.#onAbort.delete(listener);
  }

  toRequest(): Request {
    const request = this.#upgrade();
    // A header that a proxy may have checked takes precedence.
    if (this.#token !== undefined && !request.headers.has('authorization')) {
      request.headers.set('authorization', `Bearer ${this.#token}`);
    }
    return request;
  }

  heartbeat(): void {
    if (++this.#missedHeartbeats > MAX_MISSED_HEARTBEATS) {
      this.terminate();
    } else if (this.#login !== undefined && !this.#isClosed) {
      // Browsers answer pings even in background tabs, but do not show them to the page.
      this.#socket.ping();
      this.#send({ type: 'heartbeat' });
    }
  }

  /** Closes the connection as soon as its calls have been answered, if the gateway is draining. */
  closeIfDrained(): void {
    if (this.#service.isDraining && this.#unanswered === 0) {
      this.close(notApplied('CLOSED', 'the gateway is shutting down; connect again'));
    }
  }

  close(error: unknown): void {
    if (!this.#isClosed) {
      const answer = this.#answerFor(error);
      this.#send({ type: 'error', value: errorValue(answer) });
      this.#end();
      this.#socket.close(isTransient(answer) ? 1001 : 1008);
      this.#socket.resume();
    }
  }

  terminate(): void {
    this.#end();
    this.#socket.terminate();
  }

  #end(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#socket.terminate(), LINGER_MS);
    for (const listener of this.#onAbort) {
      listener();
    }
    for (const id of this.#subscriptions.keys()) {
      this.#stop(id);
    }
  }

  #onActivity(): void {
    if (this.#login !== undefined) {
      this.#missedHeartbeats = 0;
    }
  }

  #receive(text: string): void {
    if (!this.#isClosed) {
      this.#partialLength = 0;
      this.#inbox.push(text);
      this.#inboxLength += FRAME_OVERHEAD + text.length;
      this.#process();
    }
  }

  get #hasRoom(): boolean {
    return this.#socket.bufferedAmount <= HIGH_WATER_LENGTH;
  }

  get #canProceed(): boolean {
    const isOpen = !this.#isClosed && !this.#service.isDraining;
    // A client with a full window can still control its subscriptions.
    return isOpen && !this.#isBlocked && this.#unanswered <= SOCKET_WINDOW && this.#hasRoom;
  }

  #process(): void {
    if (this.#isProcessing) {
      return;
    }
    this.#isProcessing = true;
    while (this.#inbox.length > 0 && this.#canProceed) {
      this.#service.isBusy ? this.#waitForCapacity() : this.#handle(this.#inbox.shift()!);
    }
    this.#isProcessing = false;
    if (!this.#isClosed) {
      this.#inbox.length > 0 ? this.#socket.pause() : this.#socket.resume();
      const received = this.#inboxLength + this.#partialLength + this.#inputsLength;
      this.#owner.onHeld(this, received + this.#socket.bufferedAmount);
      this.closeIfDrained();
    }
  }

  #waitForCapacity(): void {
    this.#isBlocked = true;
    this.#timer = setTimeout(() => this.#unblock(), BUSY_RETRY_MS * (1 + 4 * Math.random()));
  }

  #unblock(): void {
    this.#isBlocked = false;
    this.#process();
  }

  #handle(text: string): void {
    this.#inboxLength -= FRAME_OVERHEAD + text.length;
    this.#onActivity();
    try {
      this.#dispatch(frameOf(parsed(text)), text);
    } catch (error) {
      this.close(error);
    }
  }

  #dispatch(frame: ClientFrame, text: string): void {
    if ((frame.type === 'hello') !== (this.#login === undefined)) {
      throw notApplied('INVALID_REQUEST', `unexpected frame '${frame.type}'; send 'hello' first, and only once`);
    }
    switch (frame.type) {
      case 'hello':
        this.#inTurn(undefined, (pending) => this.#logIn(frame.token, pending));
        break;
      case 'call':
        this.#inTurn(frame.id, (pending, pass) => this.#call(frame, text, pending, pass));
        break;
      case 'next':
        this.#grant(frame.id);
        break;
      case 'stop':
        this.#stop(frame.id);
        break;
      default:
        this.#inTurn(frame.id, (pending) => this.#subscribe(frame, text, pending));
    }
  }

  /** Does the work of a frame within the gateway's limits. The next frame waits until it ends, or calls `pass`. */
  #inTurn(id: number | undefined, work: (pending: Pending, pass: () => void) => Promise<unknown>): void {
    let hasPassed = false;
    const pass = () => {
      hasPassed = true;
      this.#unblock();
    };
    this.#isBlocked = true;
    this.#unanswered++;
    void this.#service
      .limited(this, (pending) => work(pending, pass))
      .then((value) => hasPassed && this.#send({ type: 'result', id, value }))
      .catch((error) => this.#fail(id, error))
      .finally(() => {
        this.#unanswered--;
        hasPassed ? this.#process() : pass();
      });
  }

  async #logIn(token: string | undefined, { signal }: Pending): Promise<void> {
    this.#token = token;
    this.#login = await this.#service.logIn(this, signal);
    this.onAbort(this.#login.onEnd((error) => this.close(error)));
    const { commands, queries } = this.#service.client[CALL_NAMES]?.() ?? {};
    this.#send({
      type: 'ready',
      value: {
        maxFrameLength: this.#service.settings.maxBodyLength,
        userId: this.#login.user?.id ?? null,
        ...(queries && { commands, queries }),
      },
    });
  }

  async #call(frame: CallFrame, text: string, pending: Pending, pass: () => void): Promise<unknown> {
    const { name, key } = frame;
    const { signal, slot } = pending;
    const endMs = performance.now() + (deadlineOf(frame.deadline) ?? Infinity);
    const method = this.#service.requireMethod(name);
    const input = checkedInput(text, frame.input, (heapLength) => slot.hold(heapLength));
    if (this.#service.settings.authorize !== undefined) {
      await this.#service.admit(this, { kind: 'call', name, input }, signal);
    }
    const result = callFor(pending, method, input, key, this.#login!.user, {
      timeLeftMs: endMs - performance.now(),
      isPatient: true,
      isIndependent: this.#unanswered === 1,
    });
    pass();
    return result;
  }

  async #subscribe(frame: Subscribe, text: string, pending: Pending): Promise<void> {
    const { id } = frame;
    let length = 0;
    const input = checkedInput(text, frame.input, (heapLength) => {
      pending.slot.hold(heapLength);
      // Ordinary subscriptions are limited by their number.
      length = Math.max(0, heapLength - 2048);
    });
    const request = await this.#service.admitSubscription(this, { ...frame, input }, pending.signal);
    pending.signal.throwIfAborted();
    this.#stop(id);
    this.#service.checkSubscriptions(this.#subscriptions.size + 1, this.#owner.subscriptionCount + 1);
    this.#service.checkInputs(this.#inputsLength + length);
    void this.#relay(request, length);
  }

  async #relay(request: Subscribe, inputLength: number): Promise<void> {
    const { id } = request;
    const subscription: Subscription = { ending: new AbortController(), credit: CREDIT_LENGTH, wake: undefined };
    const { signal } = subscription.ending;
    this.#subscriptions.set(id, subscription);
    this.#owner.subscriptionCount++;
    this.#inputsLength += inputLength;
    try {
      await relay(this.#service.client, request, this.#login!, {
        signal,
        send: (type, value, cursor) => {
          const length = signal.aborted ? 0 : this.#send({ type, id, cursor, value });
          subscription.credit = type === 'value' ? 0 : subscription.credit - length;
          if ((type === 'message' || type === 'cursor') && subscription.credit <= 0) {
            this.#send({ type: 'paused', id });
          }
        },
        ready: async () => {
          while (!signal.aborted && (subscription.credit <= 0 || !this.#hasRoom)) {
            await new Promise<void>((resolve) => {
              subscription.wake = resolve;
            });
          }
        },
      });
      throw notApplied('CLOSED', "the gateway's client of the service is closed; connect again");
    } catch (error) {
      if (!signal.aborted) {
        this.#stop(id);
        // Such an error is the reason why the gateway's client has closed, and another gateway can take over.
        this.#fail(AeronError.is(error) && !isAnswer(error) ? undefined : id, error);
      }
    } finally {
      this.#inputsLength -= inputLength;
    }
  }

  #grant(id: number): void {
    const subscription = this.#subscriptions.get(id);
    if (subscription !== undefined) {
      subscription.credit = CREDIT_LENGTH;
      subscription.wake?.();
    }
  }

  #stop(id: number): void {
    const subscription = this.#subscriptions.get(id);
    if (subscription !== undefined) {
      this.#subscriptions.delete(id);
      this.#owner.subscriptionCount--;
      subscription.ending.abort();
      subscription.wake?.();
    }
  }

  #fail(id: number | undefined, error: unknown): void {
    if (id === undefined || isTransient(error)) {
      this.close(error);
    } else {
      this.#send({ type: 'error', id, value: errorValue(this.#answerFor(error)) });
    }
  }

  #answerFor(error: unknown): Rejection | CallError {
    if (isAnswer(error)) {
      return error;
    }
    this.#owner.onError(error);
    return gatewayFailed();
  }

  /** Returns the length of the frame. Frames of the same turn share a system call. */
  #send(frame: GatewayFrame): number {
    if (this.#isClosed) {
      return 0;
    }
    const text = frameText(frame);
    if (!this.#isCorked) {
      this.#isCorked = true;
      this.#stream.cork();
      queueMicrotask(() => {
        this.#isCorked = false;
        this.#stream.uncork();
        this.#process();
      });
    }
    this.#socket.send(text, this.#onWritten);
    return text.length;
  }

  readonly #onWritten = (): void => {
    if (this.#hasRoom) {
      for (const { credit, wake } of this.#subscriptions.values()) {
        credit > 0 && wake?.();
      }
    }
    this.#process();
  };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw notApplied('INVALID_JSON', `a frame is not JSON: ${(error as Error).message}`);
  }
}
