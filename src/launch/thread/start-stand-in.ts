import { messageOf } from '../../agrona/internal.ts';
import type { StandInNotes } from '../../platform/mod.ts';
import { nativePlatform, Thread, threadFile } from '../../platform/native/internal.ts';
import type { RunningNode } from '../node-loop.ts';

/** The data that the thread receives when it starts. */
export interface ToStandIn {
  /** The memory of the `StandInNotes`. */
  readonly shared: SharedArrayBuffer;
  readonly aeronDirectoryName: string;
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
  const start = nativePlatform().scheduler.after(START_AFTER_MS, () => {
    try {
      const worker = new Thread(threadFile('stand-in-thread.js', import.meta.url), {
        workerData: { shared: notes.shared, aeronDirectoryName: node.facts.aeronDirectoryName! } satisfies ToStandIn,
        name: 'aeron-stand-in',
        execArgv: [],
        resourceLimits: RESOURCE_LIMITS,
      });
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
    notes.end();
  };
  node.ended.then(end, end);
}

function describe(name: string, error: unknown): string {
  const why = messageOf(error);
  return `${name} cannot send heartbeats while a service is busy, so the other members may consider it dead: ${why}`;
}
