/*
 * Starts and terminates the copies of one thread, and relays their messages:
 *
 *     member ── supervisor ──┬── copy
 *                            └── copy
 *
 * Node.js reports the exit of a worker, and frees its stack and its ports, in the event loop of the parent. The event loop of a
 * member never runs, so the member creates only this worker and one port, and keeps them.
 */
import { workerData } from 'node:worker_threads';
import { releaseFreePages, Thread, threadFile } from '../../platform/native/internal.ts';
import { type CrossingError, describeError, heap, monitorBudget, monitorGrowth } from '../../threads/mod.ts';
import {
  buffersIn,
  CopyWord,
  type FromCopy,
  type FromSupervisor,
  type SupervisorData,
  type ToCopy,
  type ToSupervisor,
} from './copy-messages.ts';

/** A scan of a table would let the young generation grow to as much as 192 MB, which is more than all else that a copy of shared pages needs. */
const SMALL_HEAP = { maxYoungGenerationSizeMb: 24 };

const { port, hasEnded } = workerData as SupervisorData;
const copies = new Map<number, { readonly thread: Thread; readonly words: Int32Array }>();

process.once('exit', () => Atomics.store(hasEnded, 0, 1));
port.on('message', (request: ToSupervisor) => {
  const copy = copies.get(request.id);
  if (request.kind === 'open') {
    open(request.id, request.data);
  } else if (request.kind === 'close') {
    copies.delete(request.id);
    void copy?.thread.terminate();
  } else if (copy !== undefined) {
    copy.thread.postMessage(request.question);
    Atomics.add(copy.words, CopyWord.DELIVERED, 1);
    Atomics.notify(copy.words, CopyWord.DELIVERED);
  }
});

function open(id: number, data: ToCopy): void {
  const words = new Int32Array(data.control);
  const sharesPages = data.member.start !== undefined;
  const resourceLimits = sharesPages ? SMALL_HEAP : undefined;
  const thread = new Thread(threadFile('copy-thread.js', import.meta.url), {
    workerData: data,
    name: 'copy',
    resourceLimits,
  });
  copies.set(id, { thread, words });
  const relay = (message: FromCopy<CrossingError>): void => {
    if (copies.has(id)) {
      port.postMessage({ id, message } satisfies FromSupervisor, buffersIn(message));
      Atomics.add(words, CopyWord.MESSAGES, 1);
    }
  };
  const onFull = (error: Error): void => {
    void thread.terminate();
    relay({ kind: 'failed', errors: [describeError(error)] });
  };
  const stopBudget = data.member.isExpendable ? monitorBudget(onFull) : undefined;
  let stopMonitor: (() => void) | undefined;
  thread.on('message', (message: FromCopy<CrossingError>) => {
    stopMonitor?.();
    stopMonitor =
      message.kind === 'begins' && message.rss !== undefined
        ? monitorGrowth(message.rss, () => void thread.terminate())
        : undefined;
    relay(message);
  });
  thread.on('error', () => {}); // The exit follows, which the member reports.
  thread.once('exit', () => {
    stopMonitor?.();
    stopBudget?.();
    Atomics.store(words, CopyWord.HAS_ENDED, 1);
    // This thread has passed the member's pages on, and hardly ever collects its garbage.
    if (sharesPages) {
      heap.collect();
    }
    releaseFreePages();
  });
}
