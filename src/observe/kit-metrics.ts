import type { ServiceReport } from '../cluster/protocol/mod.ts';
import { defineMetrics, type MetricGroup, type MetricRow, type Sample } from './metric-group.ts';

/** Defines metrics for the parts of the reports of running services. */
function ofReports<T>(
  title: string,
  labels: readonly string[],
  partsOf: (report: ServiceReport) => ReadonlyArray<readonly [T, Sample['labels']]>,
  rows: ReadonlyArray<MetricRow<T>>,
): MetricGroup {
  return defineMetrics<T>(
    {
      title,
      prefix: 'aeron_kit_',
      labels: ['cluster', 'member', 'service_name', ...labels],
      subjectsOf: ({ members }) =>
        members.flatMap(({ clusterId, memberId, services }) =>
          services.flatMap(({ isAlive, report }) =>
            (isAlive && report !== undefined ? partsOf(report) : []).map(([view, own]) => ({
              view,
              labels: { cluster: clusterId, member: memberId, service_name: report!.name, ...own },
              counter: () => undefined,
            })),
          ),
        ),
      explain: () => '',
    },
    rows,
  );
}

const seconds = (ns: number | undefined) => (ns === undefined ? undefined : ns / 1e9);

/** The metrics of services of `aeron-ts/kit`. */
export const KIT_METRICS: readonly MetricGroup[] = [
  ofReports('Replicated service', [], (report) => [[report, {}]], [
    ['gauge', 'version', ({ version }) => version, 'The version of the definition that the member runs.'],
    ['gauge', 'members', ({ memberCount }) => memberCount, 'The number of members that the cluster should have.'],
    ['gauge', 'state_bytes', ({ stateLength }) => stateLength, 'The length of the state, estimated from samples.'],
    ['gauge', 'waiting_timers', ({ timers }) => timers, 'Timers that have not expired yet.'],
  ]),
  ofReports(
    'Commands, queries and timers of a replicated service',
    ['kind', 'name'],
    ({ handlers }) => handlers.map((handler) => [handler, { kind: handler.kind, name: handler.name }]),
    [
      [
        'counter',
        'calls',
        ({ count }) => count,
        'Runs of the handler. All members run commands and timers, and only the leader runs queries: take the maximum over members.',
      ],
      [
        'gauge',
        'call_p50_seconds',
        ({ p50Ns }) => seconds(p50Ns),
        'The median time in the handler, of the last 512 runs that were timed.',
      ],
      ['gauge', 'call_p99_seconds', ({ p99Ns }) => seconds(p99Ns), 'The 99th percentile of the same times.'],
      [
        'counter',
        'call_seconds',
        ({ timeNs }) => seconds(timeNs),
        'The time in the handler. Its rate is the share of the thread of the service that the handler uses.',
      ],
    ],
  ),
  ofReports(
    'Rejections of a replicated service',
    ['kind', 'name', 'code'],
    ({ handlers }) =>
      handlers.flatMap(({ kind, name, rejections }) =>
        rejections.map((it) => [it, { kind, name, code: it.code }] as const),
      ),
    [
      [
        'counter',
        'rejections',
        ({ count }) => count,
        'Runs that were rejected or have failed. After 20 codes of a handler, further ones are counted as (others).',
      ],
    ],
  ),
  ofReports(
    'Topics of a replicated service',
    ['topic'],
    ({ topics }) => topics.map((topic) => [topic, { topic: topic.name }]),
    [
      ['counter', 'topic_messages', ({ count }) => count, 'Messages that were published, for the first 100 topics.'],
      ['gauge', 'topic_followers', ({ followers }) => followers, 'Clients that follow it; only the leader has any.'],
    ],
  ),
  ofReports(
    'Effects of a replicated service',
    ['effect'],
    ({ effects }) =>
      effects?.kinds.map((kind) => [{ ...kind, isPaused: 'pausedBy' in effects }, { effect: kind.name }] as const) ??
      [],
    [
      ['gauge', 'effects_waiting', ({ waiting }) => waiting, 'Effects that wait for their first or next attempt.'],
      ['gauge', 'effects_running', ({ running }) => running, 'Attempts in progress.'],
      ['gauge', 'effects_gave_up', ({ gaveUp }) => gaveUp, 'Effects that wait for an operator: see `aeron effects`.'],
      ['gauge', 'effects_limit', ({ maxPending }) => maxPending, 'The limit for the sum of these three, `maxPending`.'],
      [
        'gauge',
        'effects_kept',
        ({ kept = 0 }) => kept,
        'Effects that have run, and whose outcome handler has failed. They also count as waiting or given up.',
      ],
      [
        'gauge',
        'effects_oldest_seconds',
        ({ oldestMs }) => oldestMs / 1000,
        'The age of the oldest effect without an outcome.',
      ],
      [
        'gauge',
        'effects_paused',
        ({ isPaused }) => Number(isPaused),
        '1 after a restore, or if an operator has paused them.',
      ],
      [
        'gauge',
        'effects_without_worker',
        ({ lacksWorker }) => Number(lacksWorker),
        '1 if an effect has been ready to start for ten seconds.',
      ],
    ],
  ),
  ofReports(
    'Clients of a replicated service',
    ['client'],
    ({ clients }) => clients.map((client) => [client, { client: client.name }]),
    [
      [
        'gauge',
        'client_connections',
        ({ connections }) => connections,
        'Connected clients with this name. After 100 names, further ones are counted as (others).',
      ],
      ['counter', 'client_calls', ({ count }) => count, 'Calls that these clients have sent, including repeated ones.'],
      [
        'counter',
        'client_seconds',
        ({ timeNs }) => seconds(timeNs),
        'The time in handlers for the calls of these clients.',
      ],
    ],
  ),
];
