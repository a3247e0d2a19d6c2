import { Console } from 'node:console';
import { parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { derivedPlatform } from '../../platform/mod.ts';
import { lowerThreadPriority, nativePlatform } from '../../platform/native/internal.ts';
import {
  type CrossingError,
  DirectOutput,
  describeError,
  keepLoopsInterruptible,
  loadService,
} from '../../threads/mod.ts';
import { LogCopy, reasonOf } from '../mod.ts';
import { buffersIn, CopyWord, type FromCopy, POSITION_INDEX, type Question, type ToCopy } from './copy-messages.ts';
import type { AnsweringService } from './service-copy.ts';

/** The interval at which an idle copy reads new log entries, in milliseconds. */
const INTERVAL_MS = 100;

const { member, control, isBackground } = workerData as ToCopy;
const port = parentPort!;
const words = new Int32Array(control);
const positions = new Float64Array(control);
const now = performance.now.bind(performance); // Stored before the determinism guard replaces it.
const { rss } = process.memoryUsage;

const say = (message: FromCopy<CrossingError>) => port.postMessage(message, buffersIn(message));

// The FFI library never frees the stack that it maps for a thread, so a copy makes no FFI calls.
const neverNotified = new Int32Array(new SharedArrayBuffer(4));
const platform = derivedPlatform(nativePlatform(), {
  park: (durationNs) => void Atomics.wait(neverNotified, 0, 0, durationNs / 1e6),
});

if (isBackground) {
  lowerThreadPriority();
}
await answerQuestions();

async function answerQuestions(): Promise<void> {
  // The event loop of this thread is blocked, so the normal console would never write.
  globalThis.console = new Console({ stdout: new DirectOutput(1), stderr: new DirectOutput(2) });
  try {
    const service = await loadService(member.service);
    /** The errors of the present answer. Undefined between two answers: the member itself reports errors from applying the log. */
    let errors: CrossingError[] | undefined;
    const answering = service.clusteredService as AnsweringService;
    const saved = member.start && { container: member.start.container, messages: [] };
    if (member.start !== undefined) {
      answering.startFrom!(member.start.state);
    }
    let copy: LogCopy | undefined;
    let received = 0;
    for (;;) {
      const seen = Atomics.load(words, CopyWord.DELIVERED);
      // Read first: a position that the member sets after a question must not overtake it.
      const committed = positions[POSITION_INDEX]!;
      const isQuestionPending = Atomics.load(words, CopyWord.ASKED) !== received;
      const asked = receiveMessageOnPort(port)?.message as Question | undefined;
      const position = asked?.position ?? committed;
      if (asked !== undefined || (position > 0 && !isQuestionPending)) {
        copy ??= new LogCopy(
          platform,
          member,
          service,
          (error) => errors?.push(describeError(error)),
          saved ?? position,
        );
        copy.follow(position);
      }
      if (asked === undefined) {
        Atomics.wait(words, CopyWord.DELIVERED, seen, INTERVAL_MS);
        continue;
      }
      received = (received + 1) | 0;
      errors = [];
      const isQuery = answering.isQuery?.(asked.question) === true;
      if (isQuery) {
        keepLoopsInterruptible();
      }
      say({ kind: 'begins', rss: isQuery ? rss() : undefined });
      const startMs = now();
      const answer = answering.answer(asked.question);
      say({ kind: 'answer', answer, elapsedMs: now() - startMs, errors });
      errors = undefined;
    }
  } catch (error) {
    say({ kind: 'failed', errors: [describeError(reasonOf(error))] });
  }
}
