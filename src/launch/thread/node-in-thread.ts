import { AeronError } from '../../agrona/internal.ts';
import type { StandInNotes } from '../../platform/mod.ts';
import { nativePlatform, placeDoorbell, Thread, threadFile } from '../../platform/native/internal.ts';
import type { Properties } from '../../threads/mod.ts';
import { type Callback, type CrossingError, errorOf, sendable } from '../../threads/mod.ts';
import type { LogTarget } from '../log.ts';
import { endedBeforeStart, type NodeFacts, type NodeReports, type RunningNode } from '../node-loop.ts';
import type { NodeParts } from '../node-parts.ts';

/** A node, with the functions that it calls in the launching thread. */
export interface NodeInThread {
  readonly parts: NodeParts;
  /** Receivers for the output of the components. Without an `errorHandler`, the thread prints errors itself. */
  readonly reports: Pick<NodeReports, 'logger'> & Partial<NodeReports>;
  readonly warn: (text: string) => void;
  readonly log: LogTarget;
  /** Receives each `LogLine` of the services as JSON. Writing it in their thread could block them. */
  readonly lines: { readonly logger: (json: string) => void };
}

/** The data that the thread of a node receives when it starts. */
export interface ToThread {
  /** The node, with placeholders instead of functions; see `sendable`. */
  readonly node: NodeInThread;
  readonly properties: Properties;
  /** The control words, see `ControlWord`. The loop blocks the thread, so it cannot receive messages. */
  readonly control: Int32Array;
  /** The memory of its `StandInNotes`; undefined when it has no stand-in. */
  readonly standIn: SharedArrayBuffer | undefined;
}

/** A message from the thread to the launching thread. */
export type FromThread =
  | { readonly kind: 'ready'; readonly facts: NodeFacts }
  | { readonly kind: 'failed'; readonly error: CrossingError }
  | { readonly kind: 'ended' }
  | { readonly kind: 'prepared' }
  | { readonly kind: 'call'; readonly callbackId: number; readonly given: ReadonlyArray<string | CrossingError> };

/**
 * How long the components may take to shut down, in milliseconds. Beyond that, one of them is stuck, perhaps in an
 * endless loop of a service.
 */
const END_MS = 25_000;
/** How long to wait for a thread that prepares for its end, in milliseconds. A leader takes seven seconds at most. */
const PREPARE_MS = 8000;

export const ControlWord = {
  /** Nonzero when the node has to end. */
  END: 0,
  /** The number of callbacks that the launching thread has not executed yet. */
  PENDING_CALLS: 1,
  /** Nonzero when the code of the components has been loaded. Before that, the thread has nothing to close. */
  HAS_LOADED: 2,
  /** Nonzero from the request to prepare for the end until the thread has answered 'prepared'. */
  PREPARE: 3,
} as const;

/**
 * Runs a node in a worker thread. Resolves when all of its components have started.
 * @param name the name of the thread
 * @param standIn the data of the stand-in of the thread; undefined when it has none
 * @param signal cancels the start
 * @throws AeronError CONFIGURATION for an option that cannot be sent to the thread, NODE_ENDED when the start is
 *   cancelled, THREAD_ENDED when the thread exits instead; and whatever the components throw
 */
export async function runInThread(
  name: string,
  node: NodeInThread,
  properties: Properties,
  standIn: StandInNotes | undefined,
  signal: AbortSignal | undefined,
): Promise<RunningNode> {
  const callbacks: Callback[] = [];
  const control = new Int32Array(new SharedArrayBuffer(16));
  const { parts, ...functions } = node;
  const sent = { parts: sendable(parts, callbacks), ...sendable(functions, callbacks) };
  const workerData: ToThread = { node: sent, properties, control, standIn: standIn?.shared };
  if (signal?.aborted === true) {
    throw endedBeforeStart();
  }
  const file = threadFile('node-thread.js', import.meta.url);
  const directory = parts.driver?.aeronDirectoryName;
  const removeDoorbell = directory === undefined ? undefined : placeDoorbell(directory);
  // Threads inherit the options of `node --input-type=module -e '...'`, but reject them.
  const isTyped = process.execArgv.some((option) => option.startsWith('--input-type'));
  const worker = new Thread(file, {
    workerData,
    name,
    ...(isTyped && { execArgv: [] }),
  });
  let tellReady!: (facts: NodeFacts) => void;
  let hasEnded = false;
  let tellPrepared = () => {};
  let exited = `the thread of ${name} has exited; check whether a service calls process.exit()`;
  const ended = new Promise<void>((resolve, reject) => {
    worker.on('message', (message: FromThread) => {
      switch (message.kind) {
        case 'ready':
          tellReady(message.facts);
          break;
        case 'failed':
          reject(errorOf(message.error));
          break;
        case 'ended':
          hasEnded = true;
          break;
        case 'prepared':
          tellPrepared();
          break;
        case 'call':
          Atomics.sub(control, ControlWord.PENDING_CALLS, 1);
          callbacks[message.callbackId]!(
            ...message.given.map((each) => (typeof each === 'string' ? each : errorOf(each))),
          );
      }
    });
    worker.once('error', reject);
    worker.once('exit', () => {
      removeDoorbell?.();
      hasEnded ? resolve() : reject(new AeronError('THREAD_ENDED', exited));
    });
  });
  const ready = new Promise<NodeFacts>((resolve, reject) => {
    tellReady = resolve;
    ended.catch((error) => reject(signal?.aborted ? endedBeforeStart() : error));
  });
  const tellToEnd = () => Atomics.store(control, ControlWord.END, 1);
  const cancel = () => {
    tellToEnd();
    if (Atomics.load(control, ControlWord.HAS_LOADED) === 0) {
      // Loading the module of a service may take arbitrarily long.
      void worker.terminate();
    }
  };
  signal?.addEventListener('abort', cancel);
  try {
    const facts = await ready;
    // `ready` handles the rejection of the first promise. If the rejection of this one is not handled, it ends the process.
    const endedLater = ended.then();
    const stop = () => {
      exited = `the thread of ${name} was terminated, because it did not shut down within ${END_MS / 1000} s; check whether a callback of a service does not return`;
      void worker.terminate();
    };
    const close = async () => {
      tellToEnd();
      const patience = nativePlatform().scheduler.after(END_MS, stop, { keepAlive: true });
      await endedLater.catch(() => {});
      patience.cancel();
    };
    const prepareToClose = async () => {
      const patience = nativePlatform().scheduler.after(PREPARE_MS, () => tellPrepared(), { keepAlive: true });
      await new Promise<void>((resolve) => {
        tellPrepared = resolve;
        ended.then(resolve, () => resolve());
        Atomics.store(control, ControlWord.PREPARE, 1);
      });
      patience.cancel();
    };
    return { facts, ended: endedLater, prepareToClose, close };
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}
