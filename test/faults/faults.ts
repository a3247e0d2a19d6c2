import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AERON_MAIN } from '../../scripts/run.ts';
import type { Host } from '../network/hosts.ts';
import type { Laboratory } from './laboratory.ts';

/** Ends a fault. */
type Undo = () => unknown;

/** What may happen to members, with what it does. Each is over when its end has been awaited. */
type Faults = Readonly<Record<string, (laboratory: Laboratory, id: number) => Promise<Undo> | Undo>>;

const HOUR_MS = 3_600_000;

const FAULTS: Faults = {
  async 'is killed'({ members }, id) {
    await members.nodes[id]!.kill('SIGKILL');
    return () => members.restart(id);
  },
  async 'is killed, and all others'({ members }) {
    await members.killAll();
    return () => members.startAll();
  },
  'stands still'({ members }, id) {
    const { pid } = members.nodes[id]!;
    process.kill(pid, 'SIGSTOP');
    return () => process.kill(pid, 'SIGCONT');
  },
  'is cut off'({ machines }, id) {
    return cut([...pairs(machines, id), ...pairs(machines, id).map(([from, to]) => [to, from] as const)]);
  },
  'is not heard'({ machines }, id) {
    return cut(pairs(machines, id));
  },
  'hears nobody'({ machines }, id) {
    return cut(pairs(machines, id).map(([from, to]) => [to, from]));
  },
  'and the next one reach each other only through the third'({ machines }, id) {
    const [a, b] = [machines[id]!, machines[(id + 1) % machines.length]!];
    return cut([
      [a, b],
      [b, a],
    ]);
  },
  'has a full disk'({ disks }, id) {
    disks[id]!.fill();
    return () => disks[id]!.clear();
  },
  'has a clock that is an hour fast': (laboratory, id) => withClock(laboratory, id, HOUR_MS),
  'has a clock that is an hour slow': (laboratory, id) => withClock(laboratory, id, -HOUR_MS),
  async 'is asked for a snapshot, and looked at'({ machines, members }, id) {
    const tool = (command: string) =>
      machines[id]!.node(AERON_MAIN, ['cluster-tool', join(members.homes[id]!, 'cluster'), command]).exit();
    // Only the leader takes one, and there may be none at the moment.
    await Promise.all([tool('snapshot'), tool('list-members')]);
    return () => {};
  },
};

const FAULTS_OF_DEVICES: Faults = {
  async 'loses its power'(laboratory, id) {
    await laboratory.losePower([id]);
    return () => laboratory.members.restart(id);
  },
  async 'and all others lose their power'(laboratory) {
    await laboratory.losePower([...laboratory.machines.keys()]);
    return () => laboratory.members.startAll();
  },
  'has a disk that stands still'({ disks }, id) {
    disks[id]!.stall();
    return () => disks[id]!.resume();
  },
  'has a disk that refuses to write': (laboratory, id) => {
    laboratory.disks[id]!.refuseWrites();
    return untilReplugged(laboratory, id);
  },
  'has a disk that is gone': (laboratory, id) => {
    laboratory.disks[id]!.vanish();
    return untilReplugged(laboratory, id);
  },
};

const FAULTS_OF_LINES: Faults = {
  'is heard late, and in another order': (laboratory, id) => {
    laboratory.delay(id);
    return () => laboratory.endDelay(id);
  },
};

const ALL_FAULTS: Faults = { ...FAULTS, ...FAULTS_OF_DEVICES, ...FAULTS_OF_LINES };

/** The faults that can happen here, and why the others can't. */
export async function faultsHere(laboratory: Laboratory): Promise<{ possible: string[]; impossible: string[] }> {
  const groups = [
    { faults: FAULTS, obstacle: undefined },
    { faults: FAULTS_OF_DEVICES, obstacle: laboratory.disks[0]!.obstacle },
    { faults: FAULTS_OF_LINES, obstacle: await laboratory.startDetour() },
  ];
  const names = ({ faults }: { faults: Faults }) => Object.keys(faults);
  return {
    possible: groups.filter(({ obstacle }) => obstacle === undefined).flatMap(names),
    impossible: groups
      .filter(({ obstacle }) => obstacle !== undefined)
      .flatMap((group) => names(group).map((name) => `a member ${name}: ${group.obstacle}`)),
  };
}

async function withClock(laboratory: Laboratory, id: number, errorMs: number): Promise<Undo> {
  await laboratory.setClock(id, errorMs);
  return () => laboratory.setClock(id, 0);
}

/** Waits until a member has noticed that its disk has failed, and has ended. */
async function untilReplugged({ members, disks }: Laboratory, id: number): Promise<Undo> {
  await members.nodes[id]!.exit();
  return () => {
    disks[id]!.replug();
    return members.restart(id);
  };
}

function pairs(machines: readonly Host[], id: number): (readonly [Host, Host])[] {
  return machines.filter((_, other) => other !== id).map((other) => [machines[id]!, other]);
}

function cut(links: readonly (readonly [Host, Host])[]): Undo {
  for (const [from, to] of links) {
    from.cut(to);
  }
  return () => {
    for (const [from, to] of links) {
      from.mend(to);
    }
  };
}

const SHORTEST_MS = 100;
const LONGEST_MS = 6000;

/** Lets a fault happen for a while. Returns what it was, and the longest time in which the cluster did not answer. */
export async function round(laboratory: Laboratory, name: string): Promise<{ what: string; pauseMs: number }> {
  const { random } = laboratory;
  const id = random.below(laboratory.machines.length);
  const forMs = Math.round(SHORTEST_MS * (LONGEST_MS / SHORTEST_MS) ** random.nextDouble());
  const pauseMs = await laboratory.longestPause(async () => {
    const undo = await ALL_FAULTS[name]!(laboratory, id);
    await sleep(forMs);
    await undo();
  });
  const gone = laboratory.members.nodes.find(({ ended }) => ended);
  if (gone !== undefined) {
    throw new Error(`${gone.name} has ended by itself; it printed:\n${gone.lastOutput}`);
  }
  return { what: `member ${id} ${name}, for ${forMs} ms`, pauseMs };
}
