import { ClusterRole } from '../../../../src/cluster/protocol/mod.ts';
import type { Draw } from '../../../../src/simulation/mod.ts';
import { PORTS } from '../core/core-network.ts';
import type { CoreWorld } from '../core/core-world.ts';

/** The moment of a fault. */
export interface Strike {
  readonly draw: Draw;
  readonly world: CoreWorld;
  /** The member to hit: mostly the one that has just changed its state, or a leader. */
  readonly id: number;
  /** Another member, which is mostly a leader too. */
  readonly other: number;
}

const MESSAGES = ['canvassPosition', 'requestVote', 'vote', 'newLeadershipTerm', 'appendPosition', 'commitPosition'];

const othersOf = ({ id, world }: Strike) => world.nodes.map((node) => node.id).filter((each) => each !== id);
const somePorts = (draw: Draw) => draw.some(PORTS.slice(1), draw.between(1, 3)).join(',');
const eitherWay = ({ draw, id, other }: Strike) => draw.pick([`${id} ${other}`, `${other} ${id}`]);

/** The kinds of fault, each of which returns lines of a script. */
export const FAULT_KINDS = {
  crash: ({ id }) => [`crash ${id}`],
  close: ({ id }) => [`close ${id}`],
  restart: ({ id }) => [`restart ${id}`],
  'crash between writes': ({ draw, id }) => [`crash-at ${id} ${draw.between(0, 5)}`],
  'failed write': ({ draw, id }) => [`error-at ${id} ${draw.between(0, 3)}`],
  error: ({ id }) => [`fail ${id} something`],
  'lost disk': ({ id }) => [`lose ${id}`],
  'stalled recording': ({ id }) => [`stall ${id}`],
  pause: ({ id }) => [`pause ${id}`],
  freeze: ({ id }) => [`pause ${id}`, `isolate ${id}`],
  isolation: ({ draw, id }) => [...(draw.chance(0.7) ? ['heal'] : []), `isolate ${id}`],
  'lone entry': ({ id }) => ['heal', `isolate ${id}`, `offer 1 ${id}`],
  'swapped outage': ({ draw, id }) => ['end-faults', `${draw.pick(['isolate', 'crash'])} ${id}`],
  partition: ({ id, other }) => ['heal', `isolate ${id} ${other}`],
  'cut link': ({ id, other }) => [`cut ${id} ${other}`],
  'one-way link': (strike) => [`block ${eitherWay(strike)}`],
  'mute member': (strike) => othersOf(strike).map((other) => `block ${strike.id} ${other} consensus`),
  'deaf member': (strike) => othersOf(strike).map((other) => `block ${other} ${strike.id} consensus`),
  'blocked port': (strike) => [`block ${eitherWay(strike)} ${strike.draw.pick(PORTS)}`],
  'lost messages': ({ draw, id }) => [`drop ${id} ${draw.pick(MESSAGES)}`],
  'delayed stream': (strike) => [`hold ${eitherWay(strike)}`],
  'delayed member': (strike) => othersOf(strike).map((other) => `hold ${other} ${strike.id}`),
  snapshot: ({ id }) => [`snapshot ${id}`],
  transfer: ({ id }) => [`transfer ${id}`],
  'member change': ({ draw, world }) => [
    `${draw.pick(['enlist', 'enlist', 'readmit', 'remove'])} ${draw.pick(world.nodes).id}`,
  ],
} satisfies Record<string, (strike: Strike) => string[]>;

export type FaultKind = keyof typeof FAULT_KINDS;

/** @param changedId the member that has changed its state last */
export function drawStrike(draw: Draw, world: CoreWorld, changedId: number): Strike {
  const ids = world.nodes.map(({ id }) => id);
  const leaders = ids.filter((id) => world.isRunning(id) && world.nodes[id]!.core.role === ClusterRole.LEADER);
  const id = draw.pick(draw.pick([[changedId], [changedId], leaders.length > 0 ? leaders : ids, ids]));
  const [others, otherLeaders] = [ids, leaders].map((some) => some.filter((each) => each !== id)) as [
    number[],
    number[],
  ];
  return { draw, world, id, other: draw.pick(otherLeaders.length > 0 && draw.chance(0.6) ? otherLeaders : others) };
}

/** Ends all faults, or one or two of them. */
export function drawRepair(draw: Draw, world: CoreWorld): string[] {
  if (draw.chance(0.25)) {
    return ['end-faults'];
  }
  const repairs = world.nodes.flatMap(({ id, isRecordingStalled }) => [
    ...(world.isRunning(id) ? [] : [`restart ${id}`]),
    ...(world.isPaused(id) ? [`continue ${id}`] : []),
    ...(isRecordingStalled ? [`resume ${id}`] : []),
  ]);
  for (const { from, to } of world.network.heldStreams) {
    repairs.push(`release ${from} ${to}${draw.chance(0.3) ? ` ${draw.between(1, 3)}` : ''}`);
  }
  return draw.some([...repairs, ...(world.network.hasBlocks ? ['heal'] : [])], draw.pick([1, 1, 2]));
}

/** Breaks a minority for good, after which the majority must serve. */
export function drawLastingFault(strike: Strike): string {
  const { draw, id, other, world } = strike;
  const direction = draw.pick(['from', 'from', 'to', 'both']);
  const blocks = ['all', 'consensus', somePorts(draw), somePorts(draw), somePorts(draw)];
  const how = draw.pick(['dead', 'frozen', ...blocks.map((ports) => `${direction}:${ports}`)]);
  return `outage ${how} ${world.nodes.length >= 5 && draw.chance(0.7) ? `${id} ${other}` : id}`;
}
