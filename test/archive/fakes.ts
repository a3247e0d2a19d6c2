import assert from 'node:assert/strict';
import { AtomicBuffer, CountersManager } from '../../src/agrona/internal.ts';
import { type BufferClaim, ControlledFragmentAction } from '../../src/client/mod.ts';

/** Notes the calls that a component makes to its neighbours, each as a name and its arguments. */
export class Calls {
  readonly #calls: unknown[][] = [];

  readonly note = (...call: unknown[]): void => void this.#calls.push(call);

  /** A function that notes its calls. */
  to(name: string, result: () => unknown = () => undefined): (...args: unknown[]) => unknown {
    return (...args) => {
      this.note(name, ...args);
      return result();
    };
  }

  /** An object whose methods note their calls. */
  methods(...names: string[]) {
    return Object.fromEntries(names.map((name) => [name, this.to(name)]));
  }

  take(): unknown[][] {
    return this.#calls.splice(0);
  }

  /** Asserts that exactly these calls were made since the last look. */
  were(...expected: ReadonlyArray<readonly unknown[]>): void {
    assert.deepEqual(this.take(), expected);
  }
}

export class ManualClock {
  ms = 1000;
  readonly epochTimeMs = () => this.ms;
  readonly nanoTime = () => Math.round(this.ms * 1_000_000);
}

type Handler = (buffer: AtomicBuffer, offset: number, length: number, header: unknown) => unknown;

/** Both ends of a stream, without a driver: what is offered to it can be polled from it. */
export class Pipe {
  readonly messages: AtomicBuffer[] = [];
  /** The result of offers and claims. A negative one refuses them. */
  result = 64;
  attempts = 0;
  isConnected = true;
  isClosed = false;
  image: unknown;

  offer(buffer: AtomicBuffer, offset: number, length: number): number {
    this.attempts++;
    if (this.result > 0) {
      this.messages.push(AtomicBuffer.copyOf(buffer.copyBytes(offset, length)));
    }
    return this.result;
  }

  tryClaim(length: number, claim: BufferClaim): number {
    if (this.result > 0) {
      const frame = AtomicBuffer.allocate(32 + length);
      claim.wrap(frame, 0, frame.capacity);
      claim.commit = () => void this.offer(frame, 32, length);
    }
    return this.result;
  }

  poll(handler: Handler, limit: number): number {
    let count = 0;
    let action: unknown;
    while (count < limit && this.messages.length > 0 && action !== ControlledFragmentAction.BREAK) {
      const message = this.messages.shift()!;
      action = handler(message, 0, message.capacity, { flags: 0xc0, image: this.image });
      count++;
    }
    return count;
  }

  readonly controlledPoll = this.poll;

  close(): void {
    this.isClosed = true;
  }
}

export function newCounters(): CountersManager {
  return new CountersManager(AtomicBuffer.allocate(32 * 512), AtomicBuffer.allocate(32 * 128), new ManualClock());
}

/** Returns the value, or throws it if it is an error. */
export function orThrow<T>(value: T): T {
  if (value instanceof Error) {
    throw value;
  }
  return value;
}

/** The fields of an object that `expected` names must be equal to those. */
export function assertFields(actual: unknown, expected: Readonly<Record<string, unknown>>): void {
  const fields = Object.keys(expected).map((name) => [name, (actual as Record<string, unknown>)[name]]);
  assert.deepEqual(Object.fromEntries(fields), expected);
}
