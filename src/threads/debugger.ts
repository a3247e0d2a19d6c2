import type { Session } from 'node:inspector';
import { createRequire } from 'node:module';
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads';
import { type ListenAddress, messageOf } from '../agrona/internal.ts';
import { unguarded } from '../platform/guard/mod.ts';
import { AeronError } from '../platform/mod.ts';

/*
 * Time at a breakpoint must not count towards any limit. A thread that runs a service therefore has an inspector session of its
 * own, whose listeners run when another session pauses the thread. They note that in memory which all later threads inherit.
 * A process without an open inspector has none of this.
 */

const KEY = 'aeron-ts.debugger';
/** The indexes of the shared words: the number of threads that are paused, and of all pauses so far. */
export const PAUSED = 0;
export const PAUSE_COUNT = 1;

interface Debugging {
  readonly words: Int32Array;
  /** Where the thread of the service listens by itself. Chromium's DevTools do not attach to the threads of a process. */
  readonly address: ListenAddress | undefined;
  /** The folder to which the sources of a release are relative; undefined if the files may have changed since. */
  readonly root: string | undefined;
}

/** Returns a function to call when the thread continues. */
type PauseListener = () => (() => void) | undefined;

const listeners = new Set<PauseListener>();
let session: Session | undefined;

/** Loaded on demand, because Node.js can be built without it. */
function inspector(): typeof import('node:inspector') {
  return createRequire(import.meta.url)('node:inspector');
}

/** Undefined unless a debugger can attach. */
export function debugging(): Debugging | undefined {
  if (getEnvironmentData(KEY) === undefined && isMainThread && process.features.inspector && inspector().url()) {
    prepareDebugging(undefined, process.cwd());
  }
  return getEnvironmentData(KEY) as Debugging | undefined;
}

/** Applies to this thread, and to those that it starts afterwards. */
export function prepareDebugging(address: ListenAddress | undefined, root: string | undefined): void {
  setEnvironmentData(KEY, { words: new Int32Array(new SharedArrayBuffer(8)), address, root } satisfies Debugging);
}

/** Whether a debugger has stopped a service of this process. */
export function isPaused(): boolean {
  const words = debugging()?.words;
  return words !== undefined && Atomics.load(words, PAUSED) > 0;
}

export function pauseCount(): number {
  return debugging()?.words[PAUSE_COUNT] ?? 0;
}

/** Whether `followDebugger` has had an effect in this thread. */
export function isFollowingDebugger(): boolean {
  return session !== undefined;
}

/** Returns a function that removes the listener. */
export function whenPaused(listener: PauseListener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Call it in the thread of a service, before its code is loaded. */
export function followDebugger(): void {
  const words = debugging()?.words;
  if (words === undefined || session !== undefined) {
    return;
  }
  const own = new (inspector().Session)();
  let undos: Array<ReturnType<PauseListener>> | undefined;
  own.connect();
  own.on('Debugger.paused', () => {
    Atomics.add(words, PAUSED, 1);
    Atomics.add(words, PAUSE_COUNT, 1);
    // V8 continues when the last session that wants the pause has gone, and that must be the debugger.
    own.post('Debugger.setSkipAllPauses', { skip: true });
    undos = [...listeners].map((listener) => unguarded(listener));
  });
  own.on('Debugger.resumed', () => {
    if (undos !== undefined) {
      for (const undo of undos) {
        undo?.();
      }
      undos = undefined;
      own.post('Debugger.setSkipAllPauses', { skip: false });
      Atomics.sub(words, PAUSED, 1);
    }
  });
  own.post('Debugger.enable');
  // Otherwise, a `debugger` statement would stop the thread although nobody is attached.
  own.post('Debugger.setBreakpointsActive', { active: false });
  session = own;
}

/**
 * Opens the inspector of this thread, if `prepareDebugging` was given an address. Returns its URL.
 * @throws AeronError CONFIGURATION
 */
export function listenForDebugger(): string | undefined {
  const address = debugging()?.address;
  if (address === undefined) {
    return undefined;
  }
  let problem = 'the port is in use';
  try {
    inspector().open(address.port, address.host);
  } catch (error) {
    problem = messageOf(error);
  }
  const url = inspector().url();
  if (url === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `the debugger cannot listen on ${address.host}:${address.port}: ${problem}; choose another with --inspect-port`,
    );
  }
  return url;
}

/** Blocks until a debugger has attached, and makes it stop in the next call of a function. Returns a function that detaches it. */
export function stopInNextCall(target: object): () => void {
  const values = globalThis as Record<symbol, unknown>;
  inspector().waitForDebugger();
  values[Symbol.for(KEY)] = target;
  session!.post('Runtime.evaluate', { expression: `globalThis[Symbol.for('${KEY}')]` }, (_, { result }) =>
    session!.post('Debugger.setBreakpointOnFunctionCall', { objectId: result.objectId }),
  );
  return () => {
    session!.post('Debugger.disable');
    inspector().close();
  };
}
