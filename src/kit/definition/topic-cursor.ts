import { AeronError } from '../../platform/mod.ts';
import type { Context } from './handler.ts';

/** The key of the method behind `topicCursor`. It is not part of `Context`, which programs implement in their tests. */
export const TOPIC_CURSOR: unique symbol = Symbol.for('aeron-ts.topic-cursor');

/**
 * Returns the cursor of a topic at the state that a query sees. Following the topic `after` it delivers exactly the messages
 * that the result of the query does not reflect.
 *
 * @throws AeronError UNKNOWN_TOPIC; NOT_DETERMINISTIC outside a query
 */
export function topicCursor(context: Pick<Context, 'now'>, topic: string): string {
  const cursor = (context as { [TOPIC_CURSOR]?(topic: string): string | undefined })[TOPIC_CURSOR]?.(topic);
  if (cursor === undefined) {
    throw new AeronError(
      'NOT_DETERMINISTIC',
      'topicCursor() needs the context of a query, because cursors change with a restore; move it to a query',
    );
  }
  return cursor;
}
