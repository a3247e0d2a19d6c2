import { type Following, type FollowOptions, parseCursor } from '../definition/mod.ts';
import type { Incoming } from './exchange.ts';
import { notApplied } from './not-applied.ts';
import { JSON_WRITERS, type JsonForm } from './plain-json.ts';
import { COMMON_HEADERS } from './responses.ts';

/** Without `no-transform` and the last header, compression middleware and nginx hold events back until a buffer is full. */
export const EVENT_HEADERS = {
  ...COMMON_HEADERS,
  'Cache-Control': 'no-store, no-transform',
  'Content-Type': 'text/event-stream',
  'X-Accel-Buffering': 'no',
};

/** The interval of comments, which keep proxies from closing a quiet stream. */
const KEEP_ALIVE_MS = 15_000;
/** A stream is cut when its buffer has been full for this number of intervals. */
const MAX_STALLS = 4;
/** What waits in the gateway for a slow reader: bytes of events, and then messages. The rest waits in the topic's history. */
const MAX_BUFFERED_LENGTH = 16 * 1024;
const MAX_QUEUED = 64;
const MAX_QUEUED_LENGTH = 256 * 1024;

const encoder = new TextEncoder();

interface Subscription {
  readonly after: FollowOptions['after'];
  readonly form: JsonForm;
  /** Closes the stream when it is aborted. The stream aborts it when its reader has left or stalls. */
  readonly ending: AbortController;
  /** Called once, when the subscription has ended for whatever reason. */
  readonly onEnd: () => void;
}

/**
 * Returns the position after which a request wants to continue.
 * @throws CallError INVALID_REQUEST
 */
export function lastEventOf(request: Incoming): FollowOptions['after'] {
  // A browser repeats the address when it connects again, and adds the header.
  const last = request.header('last-event-id') ?? request.url.searchParams.get('after');
  if (last === null) {
    return undefined;
  }
  const cursor = parseCursor(last);
  if (cursor !== undefined) {
    return cursor.timeline === undefined ? cursor.number : last;
  }
  throw notApplied(
    'INVALID_REQUEST',
    `Last-Event-ID or after is '${last.slice(0, 100)}'; use the id of the last event that you have, or 0 for all`,
  );
}

/**
 * By the standard, the last id of an event counts, and the space after the colon is optional. The `httpClient` of earlier releases
 * needs a number, and sees only the line with the space.
 */
function idLines(cursor: string): string {
  const { number, timeline } = parseCursor(cursor)!;
  return timeline === undefined ? `id: ${number}\n` : `id: ${number}\nid:${cursor}\n`;
}

/** The messages of a topic as server-sent events. The id of an event is the cursor after which a reader continues. */
export function topicEvents(
  follow: (options: FollowOptions) => Following<unknown>,
  { after, form, ending, onEnd }: Subscription,
): ReadableStream<Uint8Array> {
  const { signal } = ending;
  const toJson = JSON_WRITERS[form];
  let wake = () => {};
  let stalls = 0;
  let isOpen = true;
  const end = () => {
    isOpen = false;
    ending.abort();
  };
  signal.addEventListener('abort', () => wake());

  async function pump(stream: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    const write = (text: string) => stream.enqueue(encoder.encode(text));
    const hasRoom = () => stream.desiredSize! > 0;
    const keepAlive = setInterval(() => {
      if (signal.aborted) {
        return;
      }
      if (hasRoom()) {
        write(':\n\n');
      } else if (++stalls >= MAX_STALLS) {
        stream.error(new Error(`the reader has taken no events for ${MAX_STALLS * KEEP_ALIVE_MS} ms`));
        end();
      }
    }, KEEP_ALIVE_MS);
    try {
      write('retry: 1000\n\n');
      signal.throwIfAborted();
      const send = (head: string, number: number | string, data: unknown) =>
        write(`${head}${idLines(messages.cursor ?? `${number}`)}data: ${toJson(data)}\n\n`);
      const messages: Following<unknown> = follow({
        after,
        maxQueued: MAX_QUEUED,
        maxQueuedLength: MAX_QUEUED_LENGTH,
        signal,
        // Without this id, a reader that loses its connection before the first message would miss those in between.
        onStart: (number) => send('event: start\n', number, number),
        onGap: (gap) => send('event: gap\n', gap.to, gap),
        onReset: (reset) => send('event: reset\n', reset.to, reset),
      });
      for await (const message of messages) {
        send('', messages.lastNumber!, message);
        while (!hasRoom() && !signal.aborted) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
      }
      stream.close();
    } catch (error) {
      if (isOpen) {
        signal.aborted ? stream.close() : stream.error(error);
      }
    } finally {
      clearInterval(keepAlive);
      onEnd();
    }
  }

  return new ReadableStream<Uint8Array>(
    {
      start: (stream) => void pump(stream),
      pull() {
        stalls = 0;
        wake();
      },
      cancel: end,
    },
    { highWaterMark: MAX_BUFFERED_LENGTH, size: (chunk) => chunk!.length },
  );
}
