import { setTimeout as sleep } from 'node:timers/promises';
import type { Stage } from '../interop/stage.ts';
import { issue, MEMBER } from '../security/keys.ts';
import { type Benchmark, comparison } from './compare.ts';
import type { Measure, Measurement, Side } from './measurement.ts';
import { type MemberOptions, Members } from './members.ts';
import { underLoad } from './peers/load.ts';
import { natsRequests } from './peers/nats.ts';
import { findProgram } from './peers.ts';

/** Members compare what they have done for some seconds after their start, and streams outlive their sessions for a while. */
const STARTING_MS = 10_000;
const natsServer = findProgram('nats-server');

/**
 * Calls of a service of aeron-ts/kit, by `connect`. Beside them, for the side `echo`: messages to an echo service, by
 * `ClusterClient`. Both clients are in programs with an event loop. NATS is measured with its own client.
 */
function callsOf(count: 1 | 3, syncLevel: 0 | 1, window: 1 | 1000, isSecured = false): Measurement {
  const members = `${count} member${count === 1 ? '' : 's'}`;
  return {
    name: `calls of aeron-ts/kit, ${members}, sync level ${syncLevel}, ${window === 1 ? 'one outstanding' : `window ${window}`}${isSecured ? ', encrypted' : ''}`,
    run: async (stage, side, seconds) => {
      if (side === 'nats') {
        return measureNats(stage, count, window, seconds);
      }
      const isLedger = side !== 'echo';
      const options: MemberOptions = {
        count,
        syncLevel,
        isLedger,
        ...(isSecured && { properties: { 'aeron.credentials': JSON.stringify(MEMBER) } }),
      };
      const cluster = new Members(stage, side, options);
      if (isLedger) {
        // Its client waits until there is a leader.
        cluster.launch();
      } else {
        await cluster.start();
      }
      await sleep(STARTING_MS);
      return cluster.measure(isLedger ? 'calls' : 'messages', {
        window,
        seconds,
        ...(isSecured && { credentials: JSON.stringify(issue('client:load')) }),
      });
    },
  };
}

async function measureNats(stage: Stage, count: number, window: number, seconds: number): Promise<Measure> {
  const cluster = await natsRequests(stage, natsServer!, count);
  try {
    const { rate, cpu, clientCpu, logBytes, ...times } = await underLoad(cluster, cluster.request, window, seconds);
    const figures: Measure = window === 1 ? times : { rate };
    return { ...figures, 'CPU-time-in-the-client': clientCpu, cpu };
  } finally {
    await cluster.close();
  }
}

const calls: readonly Measurement[] = (
  [
    [3, 1],
    [3, 0],
    [1, 0],
  ] as const
).flatMap(([count, syncLevel]) => ([1000, 1] as const).map((window) => callsOf(count, syncLevel, window)));

const inTurn = comparison(calls);

/** The kit beside our own echo service instead of Java's, and beside NATS if it is on the PATH. */
export const kit: Benchmark = {
  ...inTurn,
  run: (settings, onResult) => {
    const installed: Side[] = natsServer === undefined ? [] : ['nats'];
    const instead: Partial<Record<Side, readonly Side[]>> = { typescript: ['kit'], java: ['echo', ...installed] };
    const sides = settings.sides.flatMap((side) => instead[side] ?? [side]);
    return inTurn.run({ ...settings, sides }, onResult);
  },
};

const withAndWithout = comparison(
  ([1000, 1] as const).flatMap((window) => [false, true].map((isSecured) => callsOf(3, 0, window, isSecured))),
);

/** The kit with and without credentials. */
export const security: Benchmark = {
  ...withAndWithout,
  defaults: { rounds: 1, seconds: 4 },
  run: (settings, onResult) => withAndWithout.run({ ...settings, sides: ['kit'] }, onResult),
};
