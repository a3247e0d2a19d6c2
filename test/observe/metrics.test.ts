import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import {
  BACKUP_METRICS,
  METRICS,
  type MemberView,
  type Observation,
  Observer,
  renderMetrics,
  sampleName,
} from '../../src/observe/mod.ts';
import { AeronCounters as Type } from '../../src/protocol/mod.ts';
import { archive, member as madeUpMember, report } from '../console/observations.ts';
import { type ParsedMetric, parseExposition } from './exposition.ts';
import { launchCluster } from './launch-cluster.ts';
import { counter, driver as madeUpDriver, service as madeUpService, stream } from './views.ts';

const OPEN_METRICS = 'application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3';
const EMPTY: Observation = { host: 'a', timeMs: 1, drivers: [], archives: [], members: [], problems: [] };
const KINDS = [
  { name: 'charge', waiting: 3, running: 2, gaveUp: 1, kept: 4, maxPending: 9, oldestMs: 1500, lacksWorker: true },
];
const timed = <T extends object>(all: readonly T[]): T[] => all.map((each) => ({ ...each, timeNs: 25e8 }));
const REPORT = {
  ...report(),
  handlers: timed(report().handlers),
  clients: timed(report().clients),
  effects: { kinds: KINDS, listed: [] },
};
const STANDBY = madeUpMember(-1, { directory: '/standby/cluster', standby: { isFollowing: true, sourceMemberId: 2 } });

describe('the metrics of a member', () => {
  let observation: Observation;
  let metrics: Map<string, ParsedMetric>;
  before(() => {
    const { platform } = launchCluster().cluster.leader!.host.process('observer');
    const observed = new Observer(platform, { directories: ['/', '/dev/shm'] }).observe();
    const slowHandlers = [{ handler: "command 'rebuild'", slowRuns: 2, longestMs: 3100, lastMs: 0 }];
    const withSlowHandlers = (member: MemberView) => ({
      ...member,
      services: member.services.map((service) => ({
        ...service,
        slowHandlers,
        report: REPORT,
      })),
    });
    observation = { ...observed, members: [...observed.members.map(withSlowHandlers), STANDBY] };
    metrics = parseExposition(renderMetrics(observation, OPEN_METRICS).text, true);
  });
  const value = (name: string) => metrics.get(name)?.samples[0]?.value;

  it('have the values of the observation', () => {
    const [member] = observation.members;
    assert.equal(value('aeron_cluster_leader'), 1);
    assert.equal(value('aeron_cluster_commit_position_bytes'), member?.commitPosition);
    assert.equal(value('aeron_service_lag_bytes'), 0);
    assert.deepEqual(metrics.get('aeron_service_up')?.samples[0]?.labels, {
      cluster: '0',
      member: String(member?.memberId),
      driver: '/dev/shm/aeron',
      service: '0',
    });
  });

  it('include handlers that have exceeded their budget', () => {
    const { labels, value: runs } = metrics.get('aeron_handler_slow_runs')!.samples[0]!;
    assert.equal(labels['handler'], "command 'rebuild'");
    assert.equal(runs, 2);
    assert.equal(value('aeron_handler_max_seconds'), 3.1);
  });

  it('include the calls of a replicated service, by its name and that of the handler', () => {
    const { labels, value: calls } = metrics.get('aeron_kit_calls')!.samples[0]!;
    assert.deepEqual([labels['service_name'], labels['kind'], labels['name'], calls], ['shop', 'command', 'hold', 900]);
    assert.equal(value('aeron_kit_call_p99_seconds'), 0.000_08);
    assert.equal(metrics.get('aeron_kit_rejections')!.samples[0]!.labels['code'], 'TAKEN');
  });

  it('include the pending effects', () => {
    const names = ['waiting', 'running', 'gave_up', 'limit', 'oldest_seconds', 'paused', 'without_worker', 'kept'];
    assert.deepEqual(
      names.map((name) => value(`aeron_kit_effects_${name}`)),
      [3, 2, 1, 9, 1.5, 0, 1, 4],
    );
  });

  it('show a standby as such, and not as a member', () => {
    assert.equal(value('aeron_standby_following'), 1);
    assert.equal(metrics.get('aeron_cluster_member_up')!.samples.length, 1);
  });

  it('include all defined metrics for a member that leads', () => {
    const missing = METRICS.flatMap(({ metrics: own }) => own)
      .map(({ name }) => name)
      .filter((name) => !metrics.has(name));
    assert.deepEqual(missing, []);
  });

  it('are in seconds, not in nanoseconds', () => {
    const counter = observation.drivers[0]?.counters.find(({ label }) => label.startsWith('Conductor max cycle time'));
    assert.equal(value('aeron_driver_conductor_cycle_max_seconds'), counter!.value * 1e-9);
  });

  it('are equal in both text formats', () => {
    const { contentType, text } = renderMetrics(observation, 'text/plain');
    assert.equal(contentType, 'text/plain; version=0.0.4; charset=utf-8');
    const older = parseExposition(text, false);
    const samplesOf = (parsed: Map<string, ParsedMetric>) => [...parsed.values()].flatMap(({ samples }) => samples);
    assert.deepEqual(samplesOf(older), samplesOf(metrics));
  });

  it('of a dead member are only that it is down', () => {
    const dead = <T extends object>(view: T) => ({ ...view, isAlive: false, role: undefined });
    const { text } = renderMetrics(
      { ...observation, drivers: observation.drivers.map(dead), members: observation.members.map(dead) },
      undefined,
    );
    const left = parseExposition(text, false);
    assert.deepEqual(
      ['aeron_driver_up', 'aeron_cluster_member_up', 'aeron_cluster_leader'].map(
        (name) => left.get(name)?.samples[0]?.value,
      ),
      [0, 0, 0],
    );
    assert.equal(left.has('aeron_driver_sent_bytes_total'), false);
  });

  it("have each series once when there is a copy of the member's directory", () => {
    const copies = observation.members.map((member) => ({ ...member, directory: '/copy', isAlive: false }));
    const { text } = renderMetrics({ ...observation, members: [...copies, ...observation.members] }, 'text/plain');
    const series = text.split('\n').filter((line) => line.startsWith('aeron_') && !line.startsWith('#'));
    const names = series.map((line) => line.slice(0, line.lastIndexOf(' ')));
    assert.equal(new Set(names).size, names.length);
    assert.equal(parseExposition(text, false).get('aeron_cluster_member_up')?.samples[0]?.value, 1);
  });

  it('escape any directory name', () => {
    const directory = '/dev/shm/"\\\n{}=,';
    const driver = { ...observation.drivers[0]!, directory };
    const { text } = renderMetrics({ ...EMPTY, drivers: [driver] }, OPEN_METRICS);
    assert.equal(parseExposition(text, true).get('aeron_driver_up')?.samples[0]?.labels['driver'], directory);
  });
});

describe('the files for Prometheus and Grafana', () => {
  const known = new Map(
    [...METRICS, BACKUP_METRICS].flatMap(({ metrics, labels }) =>
      metrics.map((metric) => [sampleName(metric), labels] as const),
    ),
  );
  for (const file of ['aeron-dashboard.json', 'aeron-alerts.yml']) {
    it(`use metrics and labels that exist: ${file}`, () => {
      const text = readFileSync(join(ROOT, 'docs', 'monitoring', file), 'utf8');
      const names = [...text.matchAll(/\baeron_\w+/g)].map(([name]) => name);
      assert(names.length > 10);
      assert.deepEqual(
        names.filter((name) => !known.has(name)),
        [],
      );
      const labels = new Set(['instance', 'job', ...[...known.values()].flat()]);
      for (const [, label] of text.matchAll(/(?:\{\{|\$labels\.)(?:exported_)?(\w+)/g)) {
        assert(labels.has(label!), label);
      }
    });
  }
});

describe('the samples of an observation', () => {
  const readers = (...positions: number[]) => positions.map((position) => ({ registrationId: '1', position }));
  const services = [
    madeUpService({
      position: 900,
      report: REPORT,
      busyWith: { handler: 'a', forMs: 1_500 },
      slowHandlers: [{ handler: 'b', slowRuns: 2, longestMs: 300, lastMs: 0 }],
    }),
    madeUpService({ serviceId: 1, position: 1_100 }),
    madeUpService({ serviceId: 2, isAlive: false, report: report({ name: 'ended' }) }),
  ];
  const counters = [
    counter(1000, 1, 'of an application', 0),
    counter(0, 22, '', 1),
    counter(Type.CLUSTER_ELECTION_COUNT_TYPE_ID, 99, 'clusterId=10'),
    counter(Type.CLUSTER_ELECTION_COUNT_TYPE_ID, 4, 'clusterId=1'),
    counter(Type.ARCHIVE_RECORDER_MAX_WRITE_TIME_TYPE_ID, 2e9, 'archiveId=0'),
    counter(Type.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID, 6, 'clusterId=1 serviceId=1'),
  ];
  const publications = [
    stream({ position: 100, sentPosition: 90 }),
    stream({ position: 100, sentPosition: 60, subscribers: readers(70, 20) }),
    stream({ position: 100, sentPosition: 95 }),
  ];
  const images = [
    stream({ streamId: 4, highestPosition: 100, position: 70, subscribers: readers(65) }),
    stream({ streamId: 4 }),
  ];
  const seen: Observation = {
    ...EMPTY,
    drivers: [
      madeUpDriver(1, { isAlive: false, counters, publications }),
      madeUpDriver(0, { counters, publications, images }),
    ],
    archives: [archive()],
    members: [
      madeUpMember(2, {
        clusterId: 1,
        driverDirectory: '/node0/aeron',
        isAlive: false,
        electionState: undefined,
        clockDifferenceMs: 5,
      }),
      madeUpMember(0, {
        clusterId: 1,
        services,
        clockDifferenceMs: -250,
        isOverloaded: true,
        limit: 'service',
        heldMs: 9500,
        backlogMs: 50,
      }),
      madeUpMember(1, { clusterId: 1, electionState: 'CANVASS' }),
      STANDBY,
      { ...STANDBY, directory: '/ended', isAlive: false },
    ],
  };

  for (const [name, label, expected] of [
    ['driver_sent_bytes', 'driver', {}],
    ['driver_received_bytes', 'driver', { '/node0/aeron': 22 }],
    ['stream_unsent_bytes', 'stream', { 3: 40 }],
    ['stream_missing_bytes', 'stream', { 4: 30 }],
    ['stream_unread_bytes', 'stream', { 3: 80, 4: 5 }],
    ['archive_write_max_seconds', 'archive', { '/node0/archive': 2 }],
    ['cluster_electing', 'member', { 0: 0, 1: 1, 2: 0 }],
    ['cluster_elections', 'member', { 0: 4 }],
    ['cluster_clock_difference_seconds', 'member', { 0: -0.25 }],
    ['cluster_overloaded', 'member', { 0: 1 }],
    ['cluster_held_seconds', 'member', { 0: 9.5 }],
    ['cluster_backlog_seconds', 'member', { 0: 0.05 }],
    ['kit_client_seconds', 'service_name', { shop: 2.5 }],
    ['standby_up', 'standby', { '/standby/cluster': 1, '/ended': 0 }],
    ['standby_following', 'standby', { '/standby/cluster': 1 }],
    ['standby_append_position_bytes', 'standby', { '/standby/cluster': 1_000 }],
    ['service_lag_bytes', 'service', { 0: 100, 1: 0 }],
    ['service_busy_seconds', 'service', { 0: 1.5, 1: 0 }],
    ['service_errors', 'service', { 1: 6 }],
    ['handler_max_seconds', 'handler', { b: 0.3 }],
    ['kit_waiting_timers', 'service_name', { shop: 12 }],
    ['kit_call_p50_seconds', 'name', { hold: 0.000_009, isFree: 0.000_002 }],
  ] as const) {
    it(`have aeron_${name} for each ${label} of which it is known`, () => {
      const samples = parseExposition(renderMetrics(seen, OPEN_METRICS).text, true).get(`aeron_${name}`)?.samples ?? [];
      assert.deepEqual(
        samples.map(({ labels, value }) => [labels[label], value]),
        Object.entries(expected),
      );
    });
  }

  it('have the labels that their group declares, under its title in docs/reference/metrics.md', () => {
    const page = readFileSync(join(ROOT, 'docs/reference/metrics.md'), 'utf8');
    for (const { title, labels, metrics, read } of METRICS) {
      const sets = new Set(
        read(seen)
          .flat()
          .map((sample) => Object.keys(sample.labels).sort().join()),
      );
      assert.deepEqual([...sets], [labels.toSorted().join()], title);
      for (const text of [`# ${title}\n`, ...metrics.flatMap((metric) => [sampleName(metric), metric.help])]) {
        assert(page.includes(text), text);
      }
    }
  });

  it('have units only in the format of OpenMetrics', () => {
    const { contentType, text } = renderMetrics(seen, OPEN_METRICS);
    assert.equal(contentType, 'application/openmetrics-text; version=1.0.0; charset=utf-8');
    assert.match(text, /^# UNIT aeron_service_lag_bytes bytes$/m);
    assert.match(text, /^aeron_observer_problems 0$/m);
    assert.doesNotMatch(renderMetrics(seen, undefined).text, /# UNIT/);
  });
});
