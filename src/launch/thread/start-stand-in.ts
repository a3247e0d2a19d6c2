import { messageOf } from '../../agrona/internal.ts';
import type { StandInNotes } from '../../platform/mod.ts';
import { nativePlatform, Thread, threadFile } from '../../platform/native/internal.ts';
import type { RunningNode } from '../node-loop.ts';
import { notesOfMembers } from './borrow-socket.ts';

/** The data that the thread receives when it starts. */
export interface ToStandIn {
  /** The memory of the `StandInNotes`. */
  readonly shared: SharedArrayBuffer;
  readonly aeronDirectoryName: string;
  /** The stand-in of a client reports that it runs, and nothing else. */
  readonly isOfClient?: boolean;
}

/** The thread needs little memory; by default, Node.js would reserve as much as for a whole program. */
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 32, maxYoungGenerationSizeMb: 2 };
/** The thread starts when the first election is over, which needs the processors. */
const START_AFTER_MS = 500;

/**
 * Starts a thread that sends heartbeats for a node while the node is busy, and ends it with the node. It does not keep
 * the process alive. If it cannot be started, the node runs without it.
 */
export function startStandIn(name: string, node: RunningNode, notes: StandInNotes, warn: (text: string) => void): void {
  const aeronDirectoryName = node.facts.aeronDirectoryName!;
  notesOfMembers.set(aeronDirectoryName, notes);
  const start = nativePlatform().scheduler.after(START_AFTER_MS, () => {
    try {
      const worker = newThread({ shared: notes.shared, aeronDirectoryName });
      worker.on('message', (forMs: number) =>
        warn(`${name} has been blocked for ${forMs / 1000} s, by its disk or by a handler that does not return`),
      );
      worker.unref();
      worker.once('error', (error) => warn(describe(name, error)));
    } catch (error) {
      warn(describe(name, error));
    }
  });
  const end = () => {
    start.cancel();
    notesOfMembers.delete(aeronDirectoryName);
    notes.end();
  };
  node.ended.then(end, end);
}

/**
 * Starts a thread that sends heartbeats for the driver of a client while the event loop is blocked.
 * @throws AeronError CONFIGURATION in a program that was bundled with this package inside
 */
export function startClientStandIn(
  notes: StandInNotes,
  aeronDirectoryName: string,
): { readonly ready: Promise<unknown>; close(): Promise<unknown> } {
  const worker = newThread({ shared: notes.shared, aeronDirectoryName, isOfClient: true });
  const exited = new Promise((resolve) => worker.once('exit', resolve));
  const warn = (error: unknown): void =>
    nativePlatform().environment.warn(
      `a client cannot send heartbeats while the event loop is blocked, so it may have to reconnect: ${messageOf(error)}`,
    );
  worker.once('error', warn);
  return {
    ready: Promise.race([exited, new Promise((resolve) => worker.once('message', resolve))]),
    close: () => {
      notes.end();
      return exited;
    },
  };
}

function newThread(workerData: ToStandIn): Thread {
  const options = { workerData, name: 'aeron-stand-in', execArgv: [], resourceLimits: RESOURCE_LIMITS };
  return new Thread(threadFile('stand-in-thread.js', import.meta.url), options);
}

function describe(name: string, error: unknown): string {
  const why = messageOf(error);
  return `${name} cannot send heartbeats while a service is busy, so the other members may consider it dead: ${why}`;
}
