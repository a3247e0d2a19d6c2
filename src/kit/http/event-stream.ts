import { type GatewayFrame, HEARTBEAT_MS } from '../wire/mod.ts';
import { JSON_WRITERS, type ReplyForm } from './plain-json.ts';
import { COMMON_HEADERS } from './responses.ts';

/** Without `no-transform` and the last header, compression middleware and nginx hold events back until a buffer is full. */
export const EVENT_HEADERS = {
  ...COMMON_HEADERS,
  'Cache-Control': 'no-store, no-transform',
  'Content-Type': 'text/event-stream',
  'X-Accel-Buffering': 'no',
};

/** A stream is cut when its buffer has been full for this number of heartbeats. */
const MAX_STALLS = 4;
/** The bytes of events that wait in the gateway for a slow reader. */
const MAX_BUFFERED_LENGTH = 16 * 1024;

const encoder = new TextEncoder();

/** Writes events until it resolves. `ready` resolves when the reader can take more, or the stream has ended. */
type Producer = (write: (text: string) => void, ready: () => Promise<void>) => Promise<void>;

/** Formats an event of a stream with one topic. Its id is the cursor after which a reader continues. */
export function topicEvent({ type, cursor, value }: GatewayFrame, form: ReplyForm): string {
  // `EventSource` uses the name 'error' for lost connections.
  const name = type === 'message' ? '' : `event: ${type === 'error' ? 'failure' : type}\n`;
  return `${name}${cursor === undefined ? '' : `id: ${cursor}\n`}data: ${JSON_WRITERS[form](value)}\n\n`;
}

/**
 * A stream of server-sent events.
 * @param ending closes the stream when it is aborted. The stream aborts it when it ends for any other reason.
 */
export function eventStream(produce: Producer, ending: AbortController): ReadableStream<Uint8Array> {
  const { signal } = ending;
  const waiting: Array<() => void> = [];
  const wake = () => {
    for (const resolve of waiting.splice(0)) {
      resolve();
    }
  };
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
        stream.error(new Error(`the reader has taken no events for ${MAX_STALLS * HEARTBEAT_MS} ms`));
        end();
      }
    }, HEARTBEAT_MS);
    try {
      write('retry: 1000\n\n');
      signal.throwIfAborted();
      await produce(write, async () => {
        while (!hasRoom() && !signal.aborted) {
          await new Promise<void>((resolve) => waiting.push(resolve));
        }
      });
      stream.close();
    } catch (error) {
      if (isOpen) {
        signal.aborted ? stream.close() : stream.error(error);
      }
    } finally {
      clearInterval(keepAlive);
      end();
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
