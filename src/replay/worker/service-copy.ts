import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { AeronError } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { Thread, threadFile } from '../../platform/native/internal.ts';
import { type CrossingError, errorOf, type ServiceModule, withLocation } from '../../threads/mod.ts';

/** The member whose service is copied. It may be running. */
export interface CopiedMember {
  /** An `AnsweringService`, with the container options that it has in the member. */
  readonly service: ServiceModule;
  readonly archiveDir: string;
  readonly clusterDir: string;
}

/**
 * A clustered service that can answer questions about its state. If an answer has the field `bytes`, a Uint8Array, its memory moves
 * to the member instead of being copied.
 */
export interface AnsweringService extends ClusteredService {
  answer(question: unknown): unknown;
}

/** The data that the thread of a copy receives when it starts. */
export interface ToCopy {
  readonly member: CopiedMember;
  readonly port: MessagePort;
  readonly control: SharedArrayBuffer;
  /** False for the thread that starts the copy and waits for its end. */
  readonly isWatched: boolean;
  readonly isBackground: boolean;
}

export interface Question {
  /** The copy answers after it has applied the log up to this position. */
  readonly position: number;
  readonly question: unknown;
}

/** The messages of a copy. Its thread sends errors as `CrossingError`. */
export type FromCopy<SentError = AeronError> =
  /** The copy has started to answer the next question. */
  | { readonly kind: 'begins' }
  /** The answer to a question. `errors` were reported while the copy worked on it. */
  | {
      readonly kind: 'answer';
      readonly answer: unknown;
      readonly elapsedMs: number;
      readonly errors: readonly SentError[];
    }
  /** The copy could not start, or has failed. */
  | { readonly kind: 'failed'; readonly errors: readonly SentError[] };

/** The indexes of words in the memory shared by both threads. */
export const CopyWord = {
  /** Changes with each question, which wakes the copy. */
  QUESTIONS: 0,
  /** Changes with each message from the copy. */
  MESSAGES: 1,
  /** Changes when the thread of the copy has ended, for whatever reason. */
  HAS_ENDED: 4,
} as const;

/** The index of the committed log position in the shared memory, as a double. */
export const POSITION_INDEX = 1;
const CONTROL_LENGTH = 24;

const ENDED =
  'the thread of the copy has exited: its memory was full, or the service has called process.exit(); for more memory, start all ' +
  'members with NODE_OPTIONS=--max-old-space-size=8000, for 8 GB';

/**
 * A copy of a member's service in its own thread. It follows the log in the member's files at its own pace, and answers
 * questions about the state one at a time, without blocking the member.
 *
 * All methods work in a thread whose event loop is blocked.
 */
export class ServiceCopy {
  readonly #worker: Thread;
  readonly #port: MessagePort;
  readonly #words: Int32Array;
  readonly #positions: Float64Array;
  #received = 0;

  /** @param isBackground whether no caller waits for the copy, so that other threads get the processor first */
  constructor(member: CopiedMember, isBackground = false) {
    const { port1, port2 } = new MessageChannel();
    const control = new SharedArrayBuffer(CONTROL_LENGTH);
    const workerData: ToCopy = {
      member: { ...member, service: withLocation(member.service) },
      port: port2,
      control,
      isWatched: false,
      isBackground,
    };
    this.#port = port1;
    this.#words = new Int32Array(control);
    this.#positions = new Float64Array(control);
    this.#worker = new Thread(threadFile('copy-thread.js', import.meta.url), {
      workerData,
      transferList: [port2],
      name: 'copy-watch',
    });
    this.#worker.unref();
  }

  /** Sets the committed position of the log. The copy does not read beyond it. */
  set position(position: number) {
    this.#positions[POSITION_INDEX] = position;
  }

  /** @param question any value that `structuredClone` accepts */
  ask(question: Question): void {
    this.#port.postMessage(question);
    Atomics.add(this.#words, CopyWord.QUESTIONS, 1);
    Atomics.notify(this.#words, CopyWord.QUESTIONS);
  }

  /** Returns the next message from the copy; undefined if there is none. */
  take(): FromCopy | undefined {
    const hasEnded = Atomics.load(this.#words, CopyWord.HAS_ENDED) !== 0; // First: its last message says more.
    if (Atomics.load(this.#words, CopyWord.MESSAGES) === this.#received) {
      return hasEnded ? { kind: 'failed', errors: [new AeronError('THREAD_ENDED', ENDED)] } : undefined;
    }
    const message = receiveMessageOnPort(this.#port)?.message as FromCopy<CrossingError> | undefined;
    if (message === undefined) {
      return undefined;
    }
    this.#received = (this.#received + 1) | 0;
    return message.kind === 'begins' ? message : { ...message, errors: message.errors.map(errorOf) };
  }

  /** Terminates the thread, even if it is busy. */
  close(): void {
    this.#port.close();
    void this.#worker.terminate();
  }
}
