import { ClusterRole } from '../../../../src/cluster/protocol/mod.ts';
import type { Draw } from '../../../../src/simulation/mod.ts';
import type { Node } from '../core/core-node.ts';
import type { CoreWorld } from '../core/core-world.ts';

/** Longer schedules are not continued, because each continuation plays them again. */
const MAX_PREFIX_NS = 8_000_000_000;
/** A run continues from the rarest of this many situations. */
const CONTENDERS = 4;

/** A situation that some run has reached, with the quickest way there. */
interface Reached {
  lines: readonly string[];
  timeNs: number;
  count: number;
}

/**
 * Ways to describe a cluster without its ids and numbers. Each sees only one aspect, so that it has few situations, and a
 * rare one is not lost among many that differ in something else.
 */
const VIEWS: readonly ((world: CoreWorld) => string[])[] = [
  // How the logs are ordered, and which have an uncommitted end.
  (world) => {
    const terms = ranksOf(world.disks.map(({ lastTermId }) => lastTermId));
    const lengths = ranksOf(world.disks.map(({ log }) => log.length));
    const logs = world.nodes.map((node) => `${terms[node.id]}${lengths[node.id]}${hasTail(world, node)}`);
    return [logs.sort().join()];
  },
  // The state of each member, and how far the others have left it behind.
  (world) =>
    running(world).map((node) => {
      const { candidateTermId, lastTermId } = node.disk;
      const isOutvoted = world.disks.some((disk) => disk.candidateTermId > candidateTermId);
      const isOutdated = world.disks.some((disk) => disk.lastTermId > candidateTermId);
      return [
        node.core.electionState,
        isOutvoted,
        isOutdated,
        lastTermId === candidateTermId,
        hasTail(world, node),
      ].join();
    }),
  // The state of each leader, with that of each other member and the distance of their terms.
  (world) =>
    running(world)
      .filter(({ core }) => core.role === ClusterRole.LEADER)
      .flatMap((leader) =>
        running(world).map(({ core, disk }) => {
          const distance = Math.max(-1, Math.min(disk.candidateTermId - leader.disk.candidateTermId, 6));
          return [leader.core.electionState, core.followedMemberId === -1, core.isInElection, distance].join();
        }),
      ),
  // The delayed announcements of leaders, compared with the log of their receiver.
  (world) =>
    world.network.heldStreams.flatMap(({ held, to }) => {
      const { core, disk } = world.nodes[to]!;
      const late = held!.flatMap(({ packet }) => (packet.type === 'newLeadershipTerm' ? [packet] : []))[0];
      const termIds = late === undefined ? [] : [late.logLeadershipTermId, late.leadershipTermId];
      const isShorter = late !== undefined && late.nextTermBaseLogPosition < late.termBaseLogPosition;
      return [[core.electionState, isShorter, ...termIds.map((termId) => Math.sign(termId - disk.lastTermId))].join()];
    }),
];

function running(world: CoreWorld): Node[] {
  return world.nodes.filter(({ id }) => world.isRunning(id));
}

function ranksOf(values: readonly number[]): number[] {
  return values.map((value) => values.filter((each) => each < value).length);
}

function hasTail({ committed }: CoreWorld, { disk: { log } }: Node): boolean {
  return log.length > 0 && log.at(-1) !== committed[log.length - 1];
}

/** The situations that the runs of a search have reached. */
export class Situations {
  readonly #views = VIEWS.map((describe) => ({ describe, byKey: new Map<string, Reached>(), all: [] as Reached[] }));

  get size(): number {
    return this.#views.reduce((sum, { all }) => sum + all.length, 0);
  }

  /** @param lines the script that has brought the world to its state */
  note(world: CoreWorld, lines: readonly string[]): void {
    const timeNs = world.nowNs;
    for (const { all, byKey, describe } of this.#views) {
      for (const key of describe(world)) {
        const known = byKey.get(key);
        if (known !== undefined) {
          Object.assign(known, { count: known.count + 1 }, timeNs < known.timeNs && { lines: [...lines], timeNs });
        } else if (timeNs < MAX_PREFIX_NS) {
          all.push({ lines: [...lines], timeNs, count: 0 });
          byKey.set(key, all.at(-1)!);
        }
      }
    }
  }

  /** Returns the script of a situation that few runs have reached; undefined if the drawn view has none yet. */
  drawRare(draw: Draw): readonly string[] | undefined {
    const { all } = draw.pick(this.#views);
    if (all.length === 0) {
      return undefined;
    }
    const rarest = Array.from({ length: CONTENDERS }, () => draw.pick(all)).reduce((a, b) =>
      b.count < a.count ? b : a,
    );
    rarest.count++;
    return rarest.lines;
  }
}
