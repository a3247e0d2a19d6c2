import type { Port } from './core-network.ts';
import type { Node } from './core-node.ts';
import { endFaults } from './core-progress.ts';
import type { CoreWorld } from './core-world.ts';

const SECOND_NS = 1_000_000_000;

type Fault = (world: CoreWorld, numbers: readonly number[], words: readonly string[]) => void;

/** Applies a fault to each listed member that runs. Shrinking may have removed the line that started one. */
function ofRunning(apply: (world: CoreWorld, node: Node) => void): Fault {
  return (world, ids) => {
    for (const id of ids.filter((each) => world.isRunning(each) && !world.isJoining(each))) {
      apply(world, world.nodes[id]!);
    }
  };
}

/** The commands of scripts that disturb a cluster. `core-script.ts` describes them. */
export const FAULTS: Readonly<Record<string, Fault>> = {
  pause: ofRunning((world, { id }) => world.pause(id)),
  continue: ofRunning((world, { id }) => world.continue(id)),
  stall: ofRunning((_, node) => Object.assign(node, { isRecordingStalled: true })),
  resume: ofRunning((_, node) => Object.assign(node, { isRecordingStalled: false })),
  damage: ofRunning((_, node) => Object.assign(node, { isRecordingDamaged: true })),
  repair: ofRunning((_, node) => Object.assign(node, { isRecordingDamaged: false })),
  full: ofRunning((_, { tick }) => Object.assign(tick, { hasRoom: false })),
  free: ofRunning((_, { tick }) => Object.assign(tick, { hasRoom: true })),
  fail: (world, [id], words) =>
    ofRunning((_, node) => node.step({ type: 'failed', reason: words.slice(1).join(' ') }))(world, [id!], []),
  restart(world, [id]) {
    world.crash(id!);
    world.start(id!);
  },
  'crash-at': (world, [id, writes]) => Object.assign(world.nodes[id!]!, { writesToCrash: writes }),
  'error-at': (world, [id, writes]) => Object.assign(world.nodes[id!]!, { writesToError: writes }),
  lose(world, [id]) {
    if (world.mayLoseDisk(id!)) {
      world.crash(id!);
      world.wipe(id!);
      world.start(id!);
    }
  },
  cut: (world, [a, b]) => world.cut(a!, b!),
  isolate: (world, ids) => world.part((id) => ids.includes(id)),
  block: ({ network }, [from, to], [, , ports]) => network.block(from!, to!, ports?.split(',') as Port[] | undefined),
  drop: ({ network }, [from], [, type]) => network.drop(from!, type!),
  'end-faults': (world) => endFaults(world),
  hold: ({ network }, [from, to]) => network.hold(from!, to!),
  release: ({ network }, [from, to, count]) =>
    network.release((stream) => from === undefined || (stream.from === from && stream.to === to), count),
  latency: (world, [seconds]) => Object.assign(world, { latencyNs: Math.round(seconds! * SECOND_NS) }),
  sync: (world, [seconds, ...ids]) => world.slowDown(ids, { syncNs: Math.round(seconds! * SECOND_NS) }),
  lag: (world, [seconds, ...ids]) => world.slowDown(ids, { procedureNs: Math.round(seconds! * SECOND_NS) }),
};
