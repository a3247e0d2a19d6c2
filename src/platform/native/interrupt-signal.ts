import { constants } from 'node:os';
import { libc, loadFromProcess } from './libc.ts';
import { isWindows } from './system.ts';

/** A `struct sigaction`, in an array that is longer than on any system. It begins with the handler and the signal mask. */
type Action = BigUint64Array;
type Sigaction = (signal: number, action: Action | null, previous: Action | null) => number;
type Contextify = { startSigintWatchdog(): boolean };

const SIG_DFL = 0n;
const SIG_IGN = 1n;
/** An unusual signal mask, by which other threads recognize the action: SIGINT and SIGPIPE. */
const OWN_MASK = 0x1002;
const MASK_INDEX = 2;
/** How long to wait for another thread that is installing the action. */
const MAX_WAIT_MS = 300;

/**
 * Makes SIGURG, in place of SIGINT, interrupt the latest script that runs with `breakOnSigint`, for the life of the process.
 * Node.js then keeps the thread behind that option, instead of starting one for each script.
 *
 * SIGINT keeps its handler. SIGURG is ignored by default, so a stray one is harmless. Returns false if the program uses it, and
 * on Windows, which has no signals.
 * @throws Error if Node.js lacks or forbids the binding
 */
export function installInterruptSignal(): boolean {
  if (isWindows) {
    return false;
  }
  const { SIGINT, SIGURG } = constants.signals;
  const sigaction = loadFromProcess(['int sigaction(int, void *, void *)'])!['sigaction'] as Sigaction;
  const swap = (signal: number, action: Action | null): Action => {
    const previous = newAction(SIG_DFL);
    sigaction(signal, action, previous);
    return previous;
  };
  const isInstalled = (): boolean => {
    for (let ms = 0; ms < MAX_WAIT_MS && swap(SIGURG, null)[0] === SIG_IGN; ms++) {
      libc().poll(0n, 0, 1);
    }
    return new Uint32Array(swap(SIGURG, null).buffer)[MASK_INDEX] === OWN_MASK;
  };
  if (swap(SIGURG, null)[0] !== SIG_DFL) {
    return isInstalled();
  }
  const contextify = loadBinding();
  // The swap is atomic, so only one thread of the process continues.
  const found = swap(SIGURG, newAction(SIG_IGN));
  if (found[0] !== SIG_DFL) {
    swap(SIGURG, found[0] === SIG_IGN ? null : found);
    return isInstalled();
  }
  const ofProgram = swap(SIGINT, null);
  contextify.startSigintWatchdog();
  const ofNode = swap(SIGINT, ofProgram);
  new Uint32Array(ofNode.buffer)[MASK_INDEX] = OWN_MASK;
  // The handler is unchanged if the thread was running already, as in the REPL.
  swap(SIGURG, ofNode[0] === ofProgram[0] ? found : ofNode);
  return isInstalled();
}

/** `process.binding` warns with --pending-deprecation, about which the program could do nothing. */
function loadBinding(): Contextify {
  const { noDeprecation } = process;
  Reflect.set(process, 'noDeprecation', true);
  try {
    return (process as unknown as { binding(name: string): Contextify }).binding('contextify');
  } finally {
    Reflect.set(process, 'noDeprecation', noDeprecation);
  }
}

function newAction(handler: bigint): Action {
  return new BigUint64Array(32).fill(handler, 0, 1);
}

/** Returns a function that sends the signal. `process.kill` would also prepare for an exit, which ends the inspector. */
export function newInterrupter(): () => void {
  const kill = loadFromProcess(['int kill(int, int)'])!['kill'] as (pid: number, signal: number) => number;
  return () => void kill(process.pid, constants.signals.SIGURG);
}
