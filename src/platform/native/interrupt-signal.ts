import { constants } from 'node:os';
import { loadFromProcess } from './libc.ts';

/** A `struct sigaction`, in an array that is longer than on any system. The first word is the handler. */
type Action = BigUint64Array;
type Sigaction = (signal: number, action: Action | null, previous: Action | null) => number;
type Bindings = { binding(name: 'contextify'): { startSigintWatchdog(): boolean } };

const SIG_DFL = 0n;
const SIG_IGN = 1n;

/**
 * Makes SIGURG, in place of SIGINT, interrupt the latest script that runs with `breakOnSigint`, for the life of the process.
 * Node.js then keeps the thread behind that option, instead of starting one for each script.
 *
 * SIGINT keeps its handler. SIGURG is ignored by default, so a stray one is harmless. Nothing changes if it has a handler already.
 * @throws Error if Node.js lacks or forbids the binding
 */
export function installInterruptSignal(): void {
  const { SIGINT, SIGURG } = constants.signals;
  const sigaction = loadFromProcess(['int sigaction(int, void *, void *)'])!['sigaction'] as Sigaction;
  const swap = (signal: number, action: Action | null): Action => {
    const previous = newAction(SIG_DFL);
    sigaction(signal, action, previous);
    return previous;
  };
  if (swap(SIGURG, null)[0] !== SIG_DFL) {
    return;
  }
  const contextify = (process as unknown as Bindings).binding('contextify');
  // The swap is atomic, so only one thread of the process continues.
  const found = swap(SIGURG, newAction(SIG_IGN));
  if (found[0] !== SIG_DFL) {
    swap(SIGURG, found[0] === SIG_IGN ? null : found);
    return;
  }
  const ofProgram = swap(SIGINT, null);
  contextify.startSigintWatchdog();
  const ofNode = swap(SIGINT, ofProgram);
  if (ofNode[0] !== ofProgram[0]) {
    swap(SIGURG, ofNode);
  }
}

function newAction(handler: bigint): Action {
  return new BigUint64Array(32).fill(handler, 0, 1);
}
