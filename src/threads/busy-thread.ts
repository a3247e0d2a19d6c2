import { isMainThread, threadId } from 'node:worker_threads';

/*
 * A worker that never returns to its event loop gets no messages. Terminating it would leak what it has opened through system calls,
 * such as its ports. But V8 serves the inspector between any two statements, so another thread of the process can make it call a
 * function on top of its stack. No port is opened for that.
 */

const KEY = 'aeron-ts.busy-thread';

type Callee = (argument: number) => void;

/** Sets the function that `callBusyThread` calls in this worker. Returns the id to pass to that. */
export function acceptCallsWhileBusy(callee: Callee): number {
  (globalThis as Record<symbol, unknown>)[Symbol.for(KEY)] = callee;
  return threadId;
}

/**
 * Makes a worker call its function. Does nothing while a debugger may be attached, because the worker may be at a breakpoint.
 * @returns a function to call when the worker has exited, or at the latest when this process is to end
 * @throws if Node.js has no inspector, or may not use it
 */
export async function callBusyThread(id: number, argument: number): Promise<() => void> {
  const { Session, url } = await import('node:inspector');
  if (url() !== undefined) {
    return () => {};
  }
  const session = new Session();
  isMainThread ? session.connect() : session.connectToMainThread();
  const expression = `globalThis[Symbol.for('${KEY}')]?.(${argument})`;
  const message = JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression } });
  session.on('NodeWorker.attachedToWorker', ({ params: { sessionId, workerInfo } }) => {
    if (workerInfo.title.startsWith(`[worker ${id}]`)) {
      session.post('NodeWorker.sendMessageToWorker', { sessionId, message });
    }
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return () => session.disconnect();
}
