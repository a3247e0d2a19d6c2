import type { FileSystem } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type NodeFacts, type RunningNode, TERMINATION_NS } from '../node-loop.ts';
import type { NodeParts } from '../node-parts.ts';

/** How long a failure is held back, in milliseconds. If the driver ends within that time, it was the cause. */
const CAUSE_MS = 2000;

/**
 * Launches a node with several threads, one after the other. If one of them fails to start, the others are closed, and
 * the directory of the driver is deleted.
 * @throws whatever `launch` throws
 */
export async function launchTogether(
  groups: readonly NodeParts[],
  launch: (parts: NodeParts) => Promise<RunningNode>,
  files: FileSystem,
): Promise<RunningNode> {
  const nodes: RunningNode[] = [];
  const closeAll = async () => {
    for (const node of [...nodes].reverse()) {
      await node.close();
    }
  };
  try {
    for (const parts of groups) {
      const node = await launch(parts);
      node.ended.catch(() => {}); // `endOf` reports it.
      nodes.push(node);
    }
  } catch (error) {
    await closeAll();
    const directory = nodes.length > 0 ? groups[0]!.driver?.aeronDirectoryName : undefined;
    if (directory !== undefined) {
      files.removeTree(directory);
    }
    throw error;
  }
  const ended = endOf(groups, nodes).finally(closeAll);
  const close = async () => {
    await nodes[groups.findIndex(({ consensusModule }) => consensusModule !== undefined)]?.prepareToClose?.();
    await closeAll();
    await ended.catch(() => {});
  };
  return { facts: Object.assign({}, ...nodes.map(({ facts }) => facts)) as NodeFacts, ended, close };
}

/**
 * Settles when the whole node has to end: when a thread with a driver or an archive has ended, when all others have
 * ended, or some time after the first of the others. Rejects if that thread has failed.
 */
async function endOf(groups: readonly NodeParts[], nodes: readonly RunningNode[]): Promise<void> {
  const vital: Promise<void>[] = [];
  const others: Promise<void>[] = [];
  nodes.forEach(({ ended }, i) => {
    const { driver, archive } = groups[i]!;
    if (driver !== undefined) {
      vital.push(ended);
    } else {
      // Clients fail as soon as their driver ends. The thread of the driver reports whether that was a graceful shutdown.
      const end = ended.catch((error) => sleep(CAUSE_MS, true).then(() => Promise.reject(error)));
      (archive === undefined ? others : vital).push(end);
    }
  });
  const allEnded = Promise.allSettled(others).then(() => Promise.all(others));
  const isLate = Promise.race(others).finally(() => sleep(TERMINATION_NS / 1e6, false));
  await Promise.race([...vital, ...(others.length > 0 ? [allEnded, isLate] : [])]);
}

function sleep(delayMs: number, keepAlive: boolean): Promise<void> {
  return new Promise((resolve) => nativePlatform().scheduler.after(delayMs, resolve, { keepAlive }));
}
