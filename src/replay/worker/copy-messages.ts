import type { MessagePort } from 'node:worker_threads';
import type { AeronError } from '../../agrona/internal.ts';
import type { ContainerState } from '../../cluster/service/mod.ts';
import type { CrossingError, ServiceModule } from '../../threads/mod.ts';

/** The member whose service is copied. It may be running. */
export interface CopiedMember {
  /** An `AnsweringService`, with the container options that it has in the member. */
  readonly service: ServiceModule;
  readonly archiveDir: string;
  readonly clusterDir: string;
  /** Whether the member can serve without the copy, which is then ended before the process runs out of memory. */
  readonly isExpendable?: boolean;
  /** Replaces the latest snapshot. `state` is for `AnsweringService.startFrom`. */
  readonly start?: { readonly container: ContainerState; readonly state: unknown } | undefined;
}

/** The data that the thread of a copy receives when it starts. */
export interface ToCopy {
  readonly member: CopiedMember;
  readonly control: SharedArrayBuffer;
  readonly isBackground: boolean;
}

export interface Question {
  /** The copy answers after it has applied the log up to this position. */
  readonly position: number;
  readonly question: unknown;
}

/** The messages of a copy. Its thread sends errors as `CrossingError`. */
export type FromCopy<SentError = AeronError> =
  /** The copy has started to answer the next question. For a query, `rss` is the memory of the process before it. */
  | { readonly kind: 'begins'; readonly rss: number | undefined }
  /** The answer to a question. `errors` were reported while the copy worked on it. */
  | {
      readonly kind: 'answer';
      readonly answer: unknown;
      readonly elapsedMs: number;
      readonly errors: readonly SentError[];
    }
  /** The copy could not start, or has failed. */
  | { readonly kind: 'failed'; readonly errors: readonly SentError[] };

/** The indexes of words in the memory shared by the threads. */
export const CopyWord = {
  /** Counts the questions that have reached the copy's port, and wakes the copy. */
  DELIVERED: 0,
  /** Changes with each message from the copy. */
  MESSAGES: 1,
  /** Changes when the thread of the copy has ended, for whatever reason. */
  HAS_ENDED: 4,
  /** Counts the questions of the member, including those that the supervisor has yet to deliver. */
  ASKED: 5,
} as const;

/** The index of the committed log position in the shared memory, as a double. */
export const POSITION_INDEX = 1;
export const CONTROL_LENGTH = 24;

/** The data that the supervisor receives when it starts. */
export interface SupervisorData {
  readonly port: MessagePort;
  /** One shared word, which is nonzero once the supervisor has exited. */
  readonly hasEnded: Int32Array;
}

export type ToSupervisor =
  | { readonly kind: 'open'; readonly id: number; readonly data: ToCopy }
  | { readonly kind: 'ask'; readonly id: number; readonly question: Question }
  | { readonly kind: 'close'; readonly id: number };

export interface FromSupervisor {
  readonly id: number;
  readonly message: FromCopy<CrossingError>;
}

/** A shorter array may be a constant of the service. */
const MIN_MOVED_LENGTH = 128 * 1024;

/** The memory that moves with a message instead of being copied. */
export function buffersIn(message: FromCopy<CrossingError>): ArrayBuffer[] {
  const answer = message.kind === 'answer' ? message.answer : undefined;
  const isLong = answer instanceof Uint8Array && answer.length >= MIN_MOVED_LENGTH;
  const bytes = isLong ? answer : (answer as { readonly bytes?: unknown } | undefined)?.bytes;
  return bytes instanceof Uint8Array ? [bytes.buffer as ArrayBuffer] : [];
}
