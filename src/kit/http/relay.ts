import {
  CallError,
  type Following,
  type FollowOptions,
  ON_PASSED,
  type PassOptions,
  Rejection,
  WATCH,
} from '../definition/mod.ts';
import type { EventType, GatewayFrame, Subscribe } from '../wire/mod.ts';
import type { Login } from './authentication.ts';
import type { Client } from './guarded-service.ts';
import { JSON_WRITERS } from './plain-json.ts';

/** What waits in the gateway for a slow reader of a topic. The rest waits in the topic's history. */
const MAX_QUEUED = 64;
const MAX_QUEUED_LENGTH = 256 * 1024;

/** The connection of one subscription. */
export interface Sink {
  readonly signal: AbortSignal;
  send(type: EventType, value: unknown, cursor?: string): void;
  /** Resolves when the reader can take more, or the signal is aborted. */
  ready(): Promise<void>;
}

/**
 * Passes on the messages of a topic or the values of a watch, no faster than the reader takes them. Resolves if the client of the
 * service is closed.
 * @throws Rejection, CallError; the reason of the signal
 */
export async function relay(
  client: Client,
  { type, name, input, after }: Omit<Subscribe, 'id'>,
  { user }: Login,
  sink: Sink,
): Promise<void> {
  const { signal } = sink;
  signal.throwIfAborted();
  if (type === 'watch') {
    for await (const value of client[WATCH](name, input, { signal, user })) {
      sink.send('value', value);
      await sink.ready();
    }
    return;
  }
  const send = (event: EventType, number: number | string, value: unknown) =>
    sink.send(event, value, messages.cursor ?? `${number}`);
  const options: FollowOptions & PassOptions = {
    after,
    maxQueued: MAX_QUEUED,
    maxQueuedLength: MAX_QUEUED_LENGTH,
    signal,
    user,
    // Without this cursor, a reader that loses its connection before the first message would miss those in between.
    onStart: (number) => send('start', number, number),
    onGap: (gap) => send('gap', gap.to, gap),
    onReset: (reset) => send('reset', reset.to, reset),
    // Otherwise, the cursor of a reader who may see none of the new messages would leave the history.
    [ON_PASSED]: (number) => {
      send('cursor', number, number);
      return sink.ready();
    },
  };
  const messages: Following<unknown> = client.follow(name, options);
  for await (const message of messages) {
    send('message', messages.lastNumber!, message);
    await sink.ready();
  }
}

/** The value is written separately, so that it can be nested as deeply as in an HTTP response. */
export function frameText({ value, ...head }: GatewayFrame): string {
  return value === undefined
    ? JSON.stringify(head)
    : `${JSON.stringify(head).slice(0, -1)},"value":${JSON_WRITERS.tagged(value)}}`;
}

/** Whether an error is meant for the client. Others come from the hooks of the gateway, and may contain secrets. */
export function isAnswer(error: unknown): error is Rejection | CallError {
  return Rejection.is(error) || error instanceof CallError;
}
