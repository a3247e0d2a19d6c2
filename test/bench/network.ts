import { readFileSync } from 'node:fs';
import { prepareJava } from '../../scripts/java.ts';
import { Hosts } from '../network/hosts.ts';
import { Wire } from '../network/wire.ts';
import { Place } from '../robustness/place.ts';
import { type Benchmark, forEachWanted, inTurn } from './compare.ts';
import type { Measure, Side } from './measurement.ts';
import { javaCluster, kitCluster } from './network/clusters.ts';
import { BLOCK_LENGTH, COPIED_BLOCKS } from './network/digest.ts';
import { type EmulatedNetwork, emulateNetwork, type Link } from './network/emulated-network.ts';
import { measureCluster, measureTcp } from './network/phases.ts';
import { headingOf, median, rowOf, sortedValues } from './table.ts';

const BLOCKS_PER_MIB: number = 2 ** 20 / BLOCK_LENGTH;

const LINKS: readonly (Link & { readonly name: string })[] = [2, 30, 60].flatMap((roundTripMs) =>
  [0, 1].map((lossPercent) => ({
    name: `${roundTripMs} ms, ${lossPercent === 0 ? 'no' : `${lossPercent} %`} loss`,
    roundTripMs,
    lossPercent,
  })),
);

interface Column {
  readonly title: string;
  readonly key: string;
  readonly unit: number;
  readonly digits: number;
}

const COLUMNS: readonly Column[] = [
  { title: 'Writes of 8 KiB, MiB/s', key: 'write-rate', unit: BLOCKS_PER_MIB, digits: 2 },
  { title: 'Bytes sent per byte', key: 'overhead', unit: 1, digits: 2 },
  { title: `Copy of ${COPIED_BLOCKS / BLOCKS_PER_MIB} MiB, s`, key: 'copy', unit: 1e9, digits: 1 },
  { title: 'Failover, s', key: 'failover', unit: 1e9, digits: 1 },
  { title: '`connect`, round trips', key: 'connect-round-trips', unit: 1, digits: 1 },
  { title: 'Ping when idle, ms', key: 'round-trip', unit: 1e6, digits: 1 },
  { title: 'Ping under load, ms', key: 'loaded-round-trip', unit: 1e6, digits: 1 },
  { title: 'Packets lost, %', key: 'lost-share', unit: 0.01, digits: 1 },
];

interface System {
  readonly name: string;
  readonly serverCount: number;
  readonly measure: (network: EmulatedNetwork, seconds: number) => AsyncIterable<Measure>;
}

/** Clusters and plain TCP over links with delay and loss. Each turn has a new network. */
export const network: Benchmark = {
  names: LINKS.map(({ name }) => name),
  defaults: { rounds: 1, seconds: 4 },
  reportedSides: systemsOf(['typescript', 'java']).map(({ name }) => name),
  run: async (settings, onResult) => {
    const obstacle = Wire.obstacle ?? Hosts.obstacle;
    if (obstacle !== undefined) {
      throw new Error(`the benchmark 'network' ${obstacle}`);
    }
    const all = systemsOf(settings.sides);
    const named = all.filter(({ name }) => settings.only.some((text) => name.includes(text)));
    const systems = new Map((named.length > 0 ? named : all).map((system) => [system.name, system]));
    const only = settings.only.filter((text) => !named.some(({ name }) => name.includes(text)));
    if (systems.has('Java')) {
      prepareJava();
    }
    // Namespaces inherit this limit, and cannot change it.
    console.error(`net.core.rmem_max is ${readFileSync('/proc/sys/net/core/rmem_max', 'utf8').trim()}`);
    let failedTurns = 0;
    const failedLinks = await forEachWanted(LINKS, { ...settings, only }, async (link) => {
      const sides = await inTurn(link.name, [...systems.keys()], settings.rounds, (_stage, name) =>
        takeTurn(systems.get(name)!, link, settings.seconds),
      );
      failedTurns += sortedValues(Object.values(sides).flat(), 'failed').length;
      onResult({ name: link.name, sides });
    });
    return failedLinks + failedTurns;
  },
  heading: () => headingOf(['Link', 'System', ...COLUMNS.map(({ title }) => title)]),
  rows: ({ name, sides }) =>
    Object.entries(sides)
      .map(([system, rounds]) => {
        const failed = sortedValues(rounds, 'failed').length;
        const title = failed === 0 ? system : `${system} (${failed} of ${rounds.length} rounds failed)`;
        return rowOf([name, title, ...COLUMNS.map((column) => cellOf(column, rounds))]);
      })
      .join('\n'),
};

/** One side alone is measured without TCP. CUBIC is Linux's default, and slows down for any loss; BBR does not. */
function systemsOf(sides: readonly Side[]): System[] {
  const names: Partial<Record<Side, string>> = { typescript: 'kit', java: 'Java' };
  const clusters = sides.map(
    (side): System => ({
      name: names[side] ?? side,
      serverCount: 3,
      measure: (emulated, seconds) =>
        measureCluster(emulated, side === 'java' ? javaCluster(emulated) : kitCluster(emulated, side), seconds),
    }),
  );
  const tcp = ['cubic', 'bbr'].map(
    (algorithm): System => ({
      name: `TCP ${algorithm.toUpperCase()}`,
      serverCount: 1,
      measure: (emulated, seconds) => measureTcp(emulated, algorithm, seconds),
    }),
  );
  return sides.length > 1 ? [...clusters, ...tcp] : clusters;
}

async function takeTurn({ name, serverCount, measure }: System, link: Link, seconds: number): Promise<Measure> {
  const place = new Place();
  const result: Record<string, number> = {};
  try {
    const emulated = await emulateNetwork(place, serverCount, link);
    result['round-trip'] = emulated.roundTripNs;
    for await (const figures of measure(emulated, seconds)) {
      Object.assign(result, figures);
    }
  } catch (error) {
    console.error(`a round of ${name} failed:`, error);
    result['failed'] = 1;
  } finally {
    await place.clear();
  }
  return result;
}

/** The median of the rounds, with their range. */
function cellOf({ key, unit, digits }: Column, rounds: readonly Measure[]): string {
  const values = sortedValues(rounds, key);
  const show = (value: number): string => (value / unit).toFixed(digits);
  const range = values.length > 1 ? ` (${show(values[0]!)} to ${show(values.at(-1)!)})` : '';
  return values.length === 0 ? 'n/a' : show(median(values)) + range;
}
