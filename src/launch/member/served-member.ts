import { AeronError } from '../../agrona/internal.ts';
import type { ClusterNode } from '../cluster-node.ts';
import { ShutdownSignalBarrier } from '../shutdown-signal-barrier.ts';
import type { AutoRepair } from './auto-repair.ts';
import type { FullDisk } from './full-disk.ts';

/** A running member of the cluster, with its service. */
export interface ServedMember extends AsyncDisposable {
  /** The directory of the member's media driver, which clients on the same machine can use as well. */
  readonly aeronDirectoryName: string;
  /** Resolves when the member has shut down, after `close` or a signal. Rejects if it failed. */
  readonly closed: Promise<void>;
  /** Shuts the member down gracefully. If it is the leader, the others elect a new one at once. */
  close(): Promise<void>;
}

export interface MemberNode {
  readonly node: ClusterNode;
  /** Set while the node runs a placeholder for its service. */
  readonly hold?: { readonly ended: Promise<unknown> } | undefined;
}

/**
 * Shuts the node down gracefully when the process receives SIGINT or SIGTERM.
 * @param relaunch launches the successor of a node that has failed only in order to copy a snapshot, whose disk was full, whose files were damaged, whose handler was interrupted, or whose hold has ended
 */
export function endedBySignals(
  first: MemberNode,
  fullDisk: FullDisk,
  repair: AutoRepair,
  relaunch: (signal: AbortSignal, isInterrupted: boolean) => Promise<MemberNode | undefined>,
  beforeStop: (node: ClusterNode) => Promise<void> | undefined,
  leaveDirectory: () => void,
): ServedMember {
  const barrier = new ShutdownSignalBarrier();
  const run = async ({ node, hold }: MemberNode) => {
    let isRelaunched = true;
    let isInterrupted = false;
    try {
      const stopped = barrier.await(node).then(() => false);
      isRelaunched = await Promise.race([stopped, hold?.ended.then(() => true) ?? stopped]);
    } catch (error) {
      isInterrupted = AeronError.hasCode(error, 'NODE_ENDED');
      if (fullDisk.hasCaused(error)) {
        await fullDisk.awaitSpace(error, barrier.abortSignal);
      } else if (!hasFallenBehind(error) && !isInterrupted && !(await repair.tryAfter(error, node))) {
        throw error;
      }
    }
    if (isRelaunched) {
      await node.close();
      return relaunch(barrier.abortSignal, isInterrupted);
    }
    await beforeStop(node);
    await node.close();
    return undefined;
  };
  const closed = (async () => {
    try {
      for (let node: MemberNode | undefined = first; node !== undefined;) {
        node = await run(node);
      }
    } finally {
      leaveDirectory();
      barrier.release();
    }
  })();
  const close = async () => {
    barrier.signal();
    await closed.catch(() => {});
  };
  return { aeronDirectoryName: first.node.aeronDirectoryName, closed, close, [Symbol.asyncDispose]: close };
}

export function hasFallenBehind(error: unknown): boolean {
  return error instanceof Error && (hasFallenBehind(error.cause) || AeronError.hasCode(error, 'FALLEN_BEHIND'));
}
