import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Fingerprint } from './fingerprint.ts';
import type { Release } from './release-file.ts';

/** A thread that has run out of memory sends no answer. */
const TIMEOUT_MS = 120_000;

/**
 * Runs `fingerprintOf` in a thread of its own. Returns a function that gives its result, or 'pending'. That function needs no
 * event loop, which the thread of a service does not run.
 */
export function fingerprintInThread(release: Release, nowMs: () => number): () => Fingerprint | undefined | 'pending' {
  const { port1, port2 } = new MessageChannel();
  const deadlineMs = nowMs() + TIMEOUT_MS;
  let result: Fingerprint | undefined | 'pending' = 'pending';
  port1.unref();
  try {
    const options = {
      workerData: { release, port: port2 },
      transferList: [port2],
      name: 'aeron-fingerprint',
      execArgv: [],
    };
    new Worker(new URL('./fingerprint-thread.js', import.meta.url), options).on('error', () => {}).unref();
  } catch {
    result = undefined;
  }
  return () => {
    const received = result === 'pending' ? receiveMessageOnPort(port1) : undefined;
    if (received !== undefined || (result === 'pending' && nowMs() > deadlineMs)) {
      result = received?.message;
      port1.close();
    }
    return result;
  };
}
