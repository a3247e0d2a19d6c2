import { setTimeout as sleep } from 'node:timers/promises';
import type { OptionTable } from '../../src/agrona/internal.ts';
import { AERON_OPTIONS } from '../../src/client/internal.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../../src/cluster/consensus/mod.ts';
import { DRIVER_OPTIONS } from '../../src/driver/internal.ts';
import type { Options } from '../interop/stage.ts';
import { cpuTimeNs } from './cpu-time.ts';
import { type Measurement, measureOf } from './measurement.ts';
import { type LoadClient, type MemberOptions, Members } from './members.ts';

interface Load extends MemberOptions {
  /** Whose client sends the load. */
  readonly client: LoadClient;
  /** How many messages a client leaves unanswered. */
  readonly window: number;
  /** The length of a message in bytes, 32 by default. */
  readonly length?: number;
  /** The number of clients, 1 by default. Only ours can be several. */
  readonly clients?: number;
}

/** Measures round trip times if each client has one outstanding message, and the rate if there are more altogether. */
export function underLoad({ client, window, length = 32, clients = 1, ...members }: Load): Measurement {
  const { count, syncLevel = 0, threads } = members;
  const name = [
    `${count} member${count === 1 ? '' : 's'}`,
    `sync level ${syncLevel}`,
    ...(threads === undefined ? [] : ['a thread for each component']),
    ...(members.isVerified ? ['verified replay'] : []),
    ...(clients === 1 ? [] : [`${clients} clients`]),
    window === 1 ? 'one outstanding' : `window ${window}`,
    `${length} B`,
    `load from ${client === 'java' ? 'Java' : 'TypeScript'}`,
  ].join(', ');
  return {
    name,
    run: async (stage, side, seconds) => {
      const cluster = new Members(stage, side, members);
      await cluster.start();
      return cluster.measure(client, { window, length, seconds, clients });
    },
  };
}

/** The timeouts of `aeron.timeouts=local-network` one by one, as upstream's members need them. */
export const LOCAL_NETWORK: Options = Object.fromEntries(
  Object.values({ ...DRIVER_OPTIONS, ...AERON_OPTIONS, ...CONSENSUS_MODULE_OPTIONS } as OptionTable).flatMap(
    ({ localNetwork, property }) => (localNetwork === undefined ? [] : [[property, localNetwork.value]]),
  ),
);

/**
 * The time from the kill of the leader to the first answer to a message that was sent to the next one.
 * @param given the leader's heartbeat timeout and interval, and the election timeout. Without them, the members and the
 *   load's driver and client have all timeouts of a local network.
 */
function failOver(...given: [timeout: string, interval: string, election: string] | []): Measurement {
  const [timeout, interval, election] = given;
  const isLocal = timeout === undefined;
  const explicit: Options = isLocal
    ? LOCAL_NETWORK
    : {
        'aeron.cluster.leader.heartbeat.timeout': timeout,
        'aeron.cluster.leader.heartbeat.interval': interval!,
        'aeron.cluster.election.timeout': election!,
      };
  const what = isLocal
    ? 'timeouts of a local network'
    : `heartbeat timeout ${timeout}, interval ${interval}, election ${election}`;
  const timeouts = isLocal ? 'local-network' : 'upstream';
  return {
    name: `3 members, leader killed, ${what},`,
    run: async (stage, side, seconds) => {
      const properties = isLocal && side !== 'java' ? { 'aeron.timeouts': timeouts } : explicit;
      const cluster = new Members(stage, side, { count: 3, properties });
      await cluster.start();
      const load = cluster.load('typescript', { what: 'fail-over', length: 32, seconds, timeouts });
      const leader = Number(/\d+/.exec(await load.line(/^LEADER/))![0]);
      const killedMs = Date.now();
      await cluster.nodes[leader]!.kill('SIGKILL');
      load.type(`${killedMs}\n`);
      return measureOf(await load.line(/^RESULT/));
    },
  };
}

const restart: Measurement = {
  name: '1 member restarted, 2 M messages of 32 B in its log,',
  run: async (stage, side) => {
    const cluster = new Members(stage, side, { count: 1 });
    await cluster.start();
    await cluster.fillLog(2_000_000);
    await cluster.stop();
    const { replayNs, startNs } = await cluster.start();
    return { replay: replayNs, 'process start to leader': startNs };
  },
};

/** Measures the share of a core that each member takes while there is no client. */
function atRest(count: 1 | 3): Measurement {
  return {
    name: count === 1 ? '1 member at rest,' : `${count} members at rest, each,`,
    run: async (stage, side, seconds) => {
      const cluster = new Members(stage, side, { count });
      await cluster.start();
      await sleep(seconds * 1000);
      const pids = cluster.nodes.map(({ pid }) => pid);
      const [before, startMs] = [cpuTimeNs(pids), performance.now()];
      await sleep(seconds * 2000);
      return { 'core-share': (cpuTimeNs(pids) - before) / count / ((performance.now() - startMs) * 1e6) };
    },
  };
}

const clients = ['typescript', 'java'] as const;

export const cluster: readonly Measurement[] = [
  ...[3, 1].flatMap((count) =>
    ([0, 1] as const).flatMap((syncLevel) =>
      [1, 1000].flatMap((window) => clients.map((client) => underLoad({ count, syncLevel, window, client }))),
    ),
  ),
  underLoad({ count: 3, syncLevel: 1, threads: 'each', window: 1, client: 'java' }),
  underLoad({ count: 3, syncLevel: 1, threads: 'each', window: 1000, client: 'java' }),
  underLoad({ count: 1, window: 1000, length: 288, client: 'typescript' }),
  ...[3, 1].flatMap((count) =>
    [1, 1000].map((window) => underLoad({ count, syncLevel: 1, isVerified: true, window, client: 'typescript' })),
  ),
  failOver('1s', '200ms', '1s'),
  failOver('1s', '50ms', '200ms'),
  failOver(),
  restart,
  atRest(1),
  atRest(3),
];
