import type { ClusteredService } from 'aeron-ts';

/**
 * A service that counts its messages where the whole program sees it, and works on each of them for the given number of
 * milliseconds.
 *
 * @param counts one for each service, in memory that threads share
 */
export default (counts: Int32Array, serviceId: number, workMs: number): ClusteredService => ({
  onSessionMessage: () => {
    const endMs = performance.now() + workMs;
    while (performance.now() < endMs);
    Atomics.add(counts, serviceId, 1);
  },
});
