import { AeronError } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { errorOf, withLocation } from '../../threads/mod.ts';
import {
  CONTROL_LENGTH,
  type CopiedMember,
  CopyWord,
  type FromCopy,
  POSITION_INDEX,
  type Question,
} from './copy-messages.ts';
import { CopySupervisor } from './copy-supervisor.ts';

/**
 * A clustered service that can answer questions about its state. If an answer is a long Uint8Array, or has one in the field
 * `bytes`, its memory moves to the member instead of being copied.
 */
export interface AnsweringService extends ClusteredService {
  answer(question: unknown): unknown;
  /** Called before `onStart`, whose snapshot is then empty. */
  startFrom?(state: unknown): void;
  /** Whether a question runs code on a user's input. The copy is ended if it then fills the memory. */
  isQuery?(question: unknown): boolean;
}

const ENDED =
  'the thread of the copy has exited: its memory was full, as after an endless loop in a query, or ' +
  'the service has called process.exit(); for more memory, start all ' +
  'members with NODE_OPTIONS=--max-old-space-size=8000, for 8 GB';

/**
 * A copy of a member's service in its own thread. It follows the log in the member's files at its own pace, and answers
 * questions about the state one at a time, without blocking the member.
 *
 * All methods work in a thread whose event loop is blocked.
 */
export class ServiceCopy {
  readonly #supervisor = CopySupervisor.ofThisThread();
  readonly #id: number;
  readonly #words: Int32Array;
  readonly #positions: Float64Array;
  #received = 0;

  /** @param isBackground whether no caller waits for the copy, so that other threads get the processor first */
  constructor(member: CopiedMember, isBackground = false) {
    const control = new SharedArrayBuffer(CONTROL_LENGTH);
    this.#words = new Int32Array(control);
    this.#positions = new Float64Array(control);
    this.#id = this.#supervisor.open({
      member: { ...member, service: withLocation(member.service) },
      control,
      isBackground,
    });
  }

  /** Sets the committed position of the log. The copy does not read beyond it. */
  set position(position: number) {
    this.#positions[POSITION_INDEX] = position;
  }

  /** @param question any value that `structuredClone` accepts */
  ask(question: Question): void {
    this.#supervisor.ask(this.#id, question);
    Atomics.add(this.#words, CopyWord.ASKED, 1);
  }

  /** Returns the next message from the copy; undefined if there is none. */
  take(): FromCopy | undefined {
    // Read first, because its last message says more.
    const hasEnded = Atomics.load(this.#words, CopyWord.HAS_ENDED) !== 0 || this.#supervisor.hasEnded;
    if (Atomics.load(this.#words, CopyWord.MESSAGES) === this.#received) {
      return hasEnded ? { kind: 'failed', errors: [new AeronError('THREAD_ENDED', ENDED)] } : undefined;
    }
    const message = this.#supervisor.take(this.#id);
    if (message === undefined) {
      return undefined;
    }
    this.#received = (this.#received + 1) | 0;
    return message.kind === 'begins' ? message : { ...message, errors: message.errors.map(errorOf) };
  }

  /** Terminates the thread, even if it is busy. */
  close(): void {
    this.#supervisor.close(this.#id);
  }
}
