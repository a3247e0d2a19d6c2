import type { Following, FollowOptions } from '../definition/mod.ts';
import { toJson } from './json.ts';

/** The interval of comments, which keep proxies from closing a quiet stream. */
const KEEP_ALIVE_MS = 15_000;
/** A stream is cut when its buffer has been full for this number of intervals. */
const MAX_STALLS = 4;
/** What waits in the gateway for a slow reader: bytes of events, and then messages. The rest waits in the topic's history. */
const MAX_BUFFERED_LENGTH = 16 * 1024;
const MAX_QUEUED = 64;

const encoder = new TextEncoder();

/**
 * The messages of a topic as server-sent events. The id of an event is the number after which a reader continues.
 * @param onEnd called once, when the subscription has ended for whatever reason
 */
export function topicEvents(
  follow: (options: FollowOptions) => Following<unknown>,
  after: number | undefined,
  onEnd: () => void,
): ReadableStream<Uint8Array> {
  const ended = new AbortController();
  let wake = () => {};
  let stalls = 0;
  const end = () => {
    ended.abort();
    wake();
  };

  async function pump(stream: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    const write = (text: string) => stream.enqueue(encoder.encode(text));
    const hasRoom = () => stream.desiredSize! > 0;
    const keepAlive = setInterval(() => {
      if (ended.signal.aborted) {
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
      const messages = follow({
        after,
        maxQueued: MAX_QUEUED,
        signal: ended.signal,
        // Without this id, a reader that loses its connection before the first message would miss those in between.
        onStart: (id) => write(`event: start\nid: ${id}\ndata: ${id}\n\n`),
        onGap: (gap) => write(`event: gap\nid: ${gap.to}\ndata: ${toJson(gap)}\n\n`),
      });
      for await (const message of messages) {
        write(`id: ${messages.lastNumber}\ndata: ${toJson(message)}\n\n`);
        while (!hasRoom() && !ended.signal.aborted) {
          await new Promise<void>((resolve) => {
            wake = resolve;
          });
        }
      }
      stream.close();
    } catch (error) {
      // This has no effect on a stream that its reader has cancelled.
      stream.error(error);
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
