import { formatError, MILLISECOND_NS } from '../../agrona/internal.ts';
import { needsEventLoop } from '../../platform/guard/mod.ts';
import type { Clock } from '../../platform/mod.ts';
import type { NodeLoop } from '../node-loop.ts';

const INTERVAL_NS = 2 * MILLISECOND_NS;

/**
 * Runs a node in this thread. That blocks the event loop, until a service starts asynchronous work such as the write of a logger.
 * From then on, the event loop gets regular turns between duty cycles.
 * @param report receives the errors of that work, which would otherwise end every member
 */
export async function runWithEventLoop(loop: NodeLoop, clock: Clock, report: (text: string) => void): Promise<void> {
  if (loop.run(needsEventLoop)) {
    return;
  }
  process.on('uncaughtException', (error) => report(formatError(error)));
  let dueNs = 0;
  const isDue = (): boolean => clock.nanoTime() >= dueNs;
  do {
    await new Promise((resolve) => setImmediate(resolve));
    dueNs = clock.nanoTime() + INTERVAL_NS;
  } while (!loop.run(isDue));
}
