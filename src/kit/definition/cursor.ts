import { AeronError } from '../../platform/mod.ts';
import type { TopicReset } from './service-client.ts';

/** A place in a topic. As text: `42~<cluster id>.<timeline>`, or `42` if the timeline is unknown. */
interface Cursor {
  /** The number of the last message that the subscriber has. */
  readonly number: number;
  /** The cluster id and the timeline in which the message had that number. */
  readonly timeline: string | undefined;
}

/** The key of an internal option of `follow`. */
export const ON_PASSED: unique symbol = Symbol.for('aeron-ts.on-passed');

export interface PassOptions {
  /** Called when the cursor has moved over withheld messages, up to this number. The iteration waits for the promise. */
  readonly [ON_PASSED]?: (number: number) => Promise<void>;
}

const CURSOR = /^(\d{1,16})(?:~([\w.-]{1,100}))?$/;

export function cursorOf(number: number, timeline: string | undefined): string {
  return timeline === undefined ? `${number}` : `${number}~${timeline}`;
}

/** Parses a cursor or a message number. Returns undefined if it is neither. */
export function parseCursor(cursor: string | number): Cursor | undefined {
  const [, digits, timeline] = CURSOR.exec(String(cursor)) ?? [];
  const number = Number(digits);
  return Number.isSafeInteger(number) ? { number, timeline } : undefined;
}

export function resetError({ topic, from, to }: TopicReset): AeronError {
  return new AeronError(
    'TOPIC_RESET',
    `cursor ${from} does not belong to the history of topic '${topic}', which is at ${to}: the cluster was restored, recovered or ` +
      'replaced, so messages that you have processed may no longer exist. Query the state and follow again, or set onReset to continue',
  );
}
