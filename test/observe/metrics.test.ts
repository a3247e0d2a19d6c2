import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import {
  METRICS,
  type MemberView,
  type Observation,
  Observer,
  renderMetrics,
  sampleName,
} from '../../src/observe/mod.ts';
import { member as madeUpMember, report } from '../console/observations.ts';
import { type ParsedMetric, parseExposition } from './exposition.ts';
import { launchCluster } from './launch-cluster.ts';

const OPEN_METRICS = 'application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3';
const EMPTY: Observation = { host: 'a', timeMs: 1, drivers: [], archives: [], members: [], problems: [] };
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
      services: member.services.map((service) => ({ ...service, slowHandlers, report: report() })),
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
    METRICS.flatMap(({ metrics, labels }) => metrics.map((metric) => [sampleName(metric), labels] as const)),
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
      const labels = new Set(['instance', ...[...known.values()].flat()]);
      for (const [, label] of text.matchAll(/(?:\{\{|\$labels\.)(?:exported_)?(\w+)/g)) {
        assert(labels.has(label!), label);
      }
    });
  }
});
