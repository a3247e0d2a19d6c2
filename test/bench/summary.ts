import { archive } from './archive.ts';
import { cluster } from './cluster.ts';
import { type Measurement, named } from './measurement.ts';
import { ipc, udp } from './transport.ts';

/** The rows that matter most to users, from all benchmarks, each with the command that repeats it alone. */
export const summary: readonly Measurement[] = [
  ...pick('cluster', cluster, [
    '3 members, sync level 1, window 1000, 32 B, load from Java',
    '3 members, sync level 1, a thread for each component, window 1000, 32 B, load from Java',
    '3 members, sync level 1, one outstanding, 32 B, load from Java',
    '3 members, sync level 1, a thread for each component, one outstanding, 32 B, load from Java',
    '3 members, sync level 0, one outstanding, 32 B, load from Java',
    '3 members, sync level 0, one outstanding, 32 B, load from TypeScript',
    '1 member, sync level 0, window 1000, 32 B, load from Java',
    '1 member, sync level 0, window 1000, 288 B, load from TypeScript',
    '3 members, leader killed, heartbeat timeout 1s, interval 50ms, election 200ms,',
    '3 members, leader killed, timeouts of a local network,',
  ]),
  ...pick('udp', udp, ['throughput 32 B', 'round trip 32 B, yielding'], 'UDP '),
  ...pick(
    'ipc',
    ipc,
    [
      'throughput, exclusive, 32 B',
      'throughput, concurrent, 32 B',
      'throughput, exclusive, 32 B, offerMany of 32',
      'throughput, concurrent, 32 B, offerMany of 32',
    ],
    'IPC ',
  ),
  ...pick('archive', archive, ['sync level 0, 32 B,', 'sync level 1, 32 B,'], 'archive, '),
  ...pick('cluster', cluster, ['1 member restarted, 2 M messages of 32 B in its log,', '1 member at rest,']),
];

function pick(benchmark: string, from: readonly Measurement[], names: readonly string[], prefix = ''): Measurement[] {
  return names.map((name) => ({
    ...named(from, name),
    name: prefix + name,
    command: `npm run bench -- ${benchmark} --only '${name}'`,
  }));
}
