import { Console } from 'node:console';
import { receiveMessageOnPort, workerData } from 'node:worker_threads';
import { lowerThreadPriority, nativePlatform, Thread, threadFile } from '../../platform/native/internal.ts';
import { type CrossingError, DirectOutput, describeError, loadService } from '../../threads/mod.ts';
import { LogCopy, reasonOf } from '../mod.ts';
import {
  type AnsweringService,
  CopyWord,
  type FromCopy,
  POSITION_INDEX,
  type Question,
  type ToCopy,
} from './service-copy.ts';

/** The interval at which an idle copy reads new log entries, in milliseconds. */
const INTERVAL_MS = 100;

const toCopy = workerData as ToCopy;
const { member, port, control } = toCopy;
const words = new Int32Array(control);
const positions = new Float64Array(control);
const now = performance.now.bind(performance); // Stored before the determinism guard replaces it.

const say = (message: FromCopy<CrossingError>, moved: readonly ArrayBuffer[] = []) => {
  port.postMessage(message, moved);
  Atomics.add(words, CopyWord.MESSAGES, 1);
};

if (toCopy.isWatched) {
  await answerQuestions();
} else {
  if (toCopy.isBackground) {
    lowerThreadPriority(); // The thread of the copy inherits it.
  }
  watchCopy();
}

/**
 * Runs the copy in another thread, and records its end in the shared memory. The copy cannot do that itself when its
 * heap is full, and the blocked event loop of the member receives no events.
 */
function watchCopy(): void {
  // This thread ends after the copy, or when it cannot start it.
  process.once('exit', () => Atomics.store(words, CopyWord.HAS_ENDED, 1));
  const copy = new Thread(threadFile('copy-thread.js', import.meta.url), {
    workerData: { ...toCopy, isWatched: true } satisfies ToCopy,
    transferList: [port],
    name: 'copy',
  });
  copy.once('error', () => {}); // Otherwise the error would be thrown in the thread of the member.
}

async function answerQuestions(): Promise<void> {
  // The event loop of this thread is blocked, so the normal console would never write.
  globalThis.console = new Console({ stdout: new DirectOutput(1), stderr: new DirectOutput(2) });
  try {
    const service = await loadService(member.service);
    /** The errors of the present answer. Undefined between two answers: the member itself reports errors from applying the log. */
    let errors: CrossingError[] | undefined;
    let copy: LogCopy | undefined;
    for (;;) {
      const seen = Atomics.load(words, CopyWord.QUESTIONS);
      // Read first: a position that the member sets after a question must not overtake it.
      const committed = positions[POSITION_INDEX]!;
      const asked = receiveMessageOnPort(port)?.message as Question | undefined;
      const position = asked?.position ?? committed;
      if (asked !== undefined || position > 0) {
        copy ??= new LogCopy(
          nativePlatform(),
          member,
          service,
          (error) => errors?.push(describeError(error)),
          position,
        );
        copy.follow(position);
      }
      if (asked === undefined) {
        Atomics.wait(words, CopyWord.QUESTIONS, seen, INTERVAL_MS);
        continue;
      }
      errors = [];
      say({ kind: 'begins' });
      const startMs = now();
      const answer = (service.clusteredService as AnsweringService).answer(asked.question);
      say({ kind: 'answer', answer, elapsedMs: now() - startMs, errors }, buffersIn(answer));
      errors = undefined;
    }
  } catch (error) {
    say({ kind: 'failed', errors: [describeError(reasonOf(error))] });
  }
}

function buffersIn(answer: unknown): ArrayBuffer[] {
  const bytes = (answer as { readonly bytes?: unknown } | undefined)?.bytes;
  return bytes instanceof Uint8Array ? [bytes.buffer as ArrayBuffer] : [];
}
