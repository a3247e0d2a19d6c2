import { archive } from './archive.ts';
import { cluster } from './cluster.ts';
import { type Benchmark, forEachWanted, measureInTurn } from './compare.ts';
import { aeronmd, besideC } from './drivers.ts';
import { type Measurement, named, type Side } from './measurement.ts';
import { findProgram } from './peers.ts';
import { median, type Result, spread, TITLES } from './table.ts';
import { ipc, udp } from './transport.ts';

interface Row {
  readonly name: string;
  readonly measurement: Measurement;
  /** The same with the C driver. */
  readonly withC?: Measurement;
  /** The titles of the values that are shown. See `Measure`. */
  readonly titles: Readonly<Record<string, string>>;
}

const NAME_WIDTH = 38;
const VALUE_WIDTH = 14;

const ROWS: readonly Row[] = [
  row(named(ipc, 'throughput, exclusive, 32 B'), { rate: 'IPC, rate' }),
  row(named(ipc, 'round trip 32 B, busy spin'), { p50: 'IPC, round trip' }),
  row(named(udp, 'throughput 32 B'), { rate: 'UDP, rate' }, named(besideC, 'UDP throughput 32 B, TypeScript clients')),
  row(
    named(udp, 'round trip 32 B, yielding'),
    { p50: 'UDP, round trip' },
    named(besideC, 'UDP round trip 32 B, yielding, TypeScript clients'),
  ),
  row(named(archive, 'sync level 0, 32 B,'), { 'record-rate': 'archive, record', 'replay-rate': 'archive, replay' }),
  row(named(cluster, '3 members, sync level 1, window 1000, 32 B, load from TypeScript'), {
    rate: '3 members that sync, rate',
  }),
  row(named(cluster, '3 members, sync level 1, one outstanding, 32 B, load from TypeScript'), {
    p50: '3 members that sync, round trip',
    p99: '3 members that sync, round trip p99',
  }),
  row(named(cluster, '3 members, leader killed, timeouts of a local network,'), {
    'to-first-answer': 'leader killed, to the next answer',
  }),
];

function row(measurement: Measurement, titles: Row['titles'], withC?: Measurement): Row {
  return { name: Object.values(titles).join(', '), measurement, titles, ...(withC && { withC }) };
}

/** Ten figures on one screen, from one short round, beside Java and the C driver if they are installed. */
export const overview: Benchmark = {
  names: ROWS.map(({ name }) => name),
  defaults: { rounds: 1, seconds: 1 },
  run: (settings, onResult) => {
    const installed = settings.sides.filter((side) => side !== 'java' || findProgram('java') !== undefined);
    return forEachWanted(ROWS, settings, async ({ name, measurement, withC }) => {
      const sides = await measureInTurn(measurement, { ...settings, sides: installed });
      const ofC = withC && aeronmd !== undefined ? await measureInTurn(withC, { ...settings, sides: ['c'] }) : {};
      onResult({ name, sides: { ...sides, ...ofC } });
    });
  },
  heading: (sides) =>
    lineOf(
      'messages of 32 bytes',
      [...sides, ...(aeronmd === undefined ? [] : ['c' satisfies Side])].map((side) => TITLES[side]!),
    ),
  rows: ({ name, sides }: Result) =>
    Object.entries(ROWS.find((each) => each.name === name)!.titles)
      .map(([key, title]) => {
        const values = Object.values(sides).map((rounds) => rounds.map((each) => each[key]!).sort((a, b) => a - b));
        return lineOf(
          title,
          values.map((sorted) => spread(key, [median(sorted)])),
        );
      })
      .join('\n'),
};

function lineOf(name: string, values: readonly string[]): string {
  return name.padEnd(NAME_WIDTH) + values.map((value) => value.padStart(VALUE_WIDTH)).join('');
}
