import { suiteOf } from './test-suites.ts';
import { costOf, type Times } from './test-times.ts';

/** Each tier includes those before it. */
export type Tier = 'npm test' | 'default CI' | '--all';

/** The CPU seconds, by test/times.tsv, that `npm run check` allows. */
const BUDGETS = { 'npm test': 250, 'default CI': 5400 } as const;

/** `npm test` has the quick files up to this many CPU seconds. Default CI has the other quick files. */
const MAX_QUICK_COST = 1.5;
/** Default CI has the slow files up to this many CPU seconds. */
const MAX_SLOW_COST = 9;

/** The files that a tier has whatever they cost, by what they cover. Everything else needs `--all`. */
const NAMED: Readonly<Record<keyof typeof BUDGETS, Readonly<Record<string, readonly string[]>>>> = {
  'npm test': {
    'A real failover with each API': ['kit/smoke', 'launch/smoke'],
    'Modules without a faster file': ['dev/workspace.slow', 'replay/log-entries'],
  },
  'default CI': {
    // Three seeds of each suite, and the regression seeds
    'Transport and archive suites': ['simulation/transport.slow', 'simulation/archive.slow'],
    'Consensus suites': ['cluster/consensus/core/elections.slow', 'cluster/consensus/explorer/explorer.slow'],
    'Cluster suites': ['simulation/cluster.slow', 'simulation/gray.slow', 'simulation/standby.slow'],
    'Kit suites': ['kit/simulation/kit-suite.slow', 'kit/simulation/changes-suite.slow'],
    Overload: ['simulation/overload.slow', 'kit/client/overload.slow', 'cluster/consensus/lagging-follower.slow'],
    'Operation suites': ['kit/mistakes/operator-suite.slow', 'kit/releases/deploy-suite.slow'],

    // Guarantees
    'Consensus rules': ['cluster/consensus/model/model.slow', 'ci/consensus-mutants'],
    'Crashes and disks': ['faults/faults', 'kit/frozen-disk.slow', 'cluster/consensus/damaged-files.slow'],
    'Leaders that serve nobody': ['cluster/consensus/leader-outcome.slow'],
    'Foreign data': ['cluster/consensus/identity.slow', 'kit/wrong-storage.slow'],
    'Equal logs and results': [
      'cluster/consensus/same-log.slow',
      'cluster/service/different-results.slow',
      'cluster/service/disputed-results.slow',
    ],
    Repairs: ['launch/member-data.slow', 'kit/mistakes/repairs.slow'],
    Queries: ['kit/client/query-order.slow', 'kit/reads.slow'],
    Tables: ['kit/table/followed.slow', 'kit/table/small-heap.slow', 'kit/host/shared-pages.slow'],
    'Changes of tables': ['kit/releases/table-changes.slow'],
    Migrations: ['kit/migration/switches.slow', 'kit/migration/late-writes.slow', 'kit/releases/undone-migration.slow'],
    'Import and export': ['cli/transfer/properties.slow', 'cli/transfer/dumps.slow'],
    Backups: ['operations/restore.slow', 'operations/continuous/follow.slow', 'operations/complete-backup.slow'],
    Restarts: ['operations/restart-lock.slow', 'cluster/service/edits/deferred-snapshot.slow'],
    Limits: ['kit/limits.slow', 'kit/http/limits.slow'],
    'Edited services': ['cluster/service/edits/random-edits.slow', 'launch/edited-service.slow'],
    Releases: ['kit/changed-code.slow', 'kit/releases/images.slow', 'kit/release/fingerprint.slow'],
    'The previous release': ['earlier/comparison/comparison.slow'],
    'Earlier rules': ['kit/host/strictness.slow', 'cluster/service/sbe-rules.slow'],
    'Earlier data': [
      'earlier/data.slow',
      'earlier/new-rules.slow',
      'earlier/up.slow',
      'operations/continuous/stored-format.slow',
    ],

    // Features, end to end
    'Tutorial and containers': ['docs/tutorial.slow', 'robustness/container'],
    'Quick start, templates and package': ['package/new-project', 'package/clustered-service', 'package/package'],
    'Persistent subscriptions': ['archive/persistent-subscription.slow'],
    SBE: ['sbe/own-project.slow'],
    'serveMember and verify-determinism': ['launch/serve-member.slow', 'launch/verify-determinism.slow'],
    'Migration from Java': ['launch/foreign-data.slow', 'interop/migration'],
    'Effects and projections': ['kit/effects/served.slow', 'kit/projection.slow'],
    'Live queries and WebSockets': ['kit/sockets/socket.slow', 'browser/react'],
    'HTTP gateway': ['kit/http/web-stacks.slow'],
    'Generated clients': ['kit/http/clients/python.slow'],
    'Security and users': ['security/cluster.slow', 'security/gateway.slow', 'security/users.slow'],
    'Clients behind NAT': ['network/nat'],
    'Log purging': ['cluster/consensus/purge.slow'],
    'Skipping a call': ['kit/skipped-calls.slow'],
    Standbys: ['kit/standby.slow'],
    History: ['cli/history.slow'],
    'SQL and dry runs': ['kit/sql/command.slow', 'browser/sql', 'cli/dry-run.slow'],
    'Long results': ['kit/long-results/clients.slow', 'kit/long-results/failover.slow'],
    'Administration and targets': ['operations/cluster-admin.slow', 'cli/targets.slow'],
    'Rolling upgrades': ['kit/upgrade/upgrade.slow', 'package/upgrade/rolling.slow'],
    'Deploys and rollbacks': ['kit/releases/deploys.slow'],
    Deployments: ['deployment/plans.slow', 'package/deployment/failed-updates'],
    'What a deployment ships': ['deployment/artifact/contents.slow', 'deployment/artifact/selection.slow'],
    'S3 and its credentials': ['operations/store/access.slow'],
    'aeron dev': ['dev/dev.slow'],
    'Logs, traces and the debugger': [
      'kit/logging/libraries.slow',
      'kit/tracing/shop-trace.slow',
      'debugger/dev.slow',
      'debugger/pause.slow',
    ],
    'Doctor, explain and metrics': ['cli/explain.slow', 'observe/metrics-command.slow'],
    'Console, playground and site': ['browser/console', 'browser/playground', 'browser/site'],

    // Platforms
    Java: ['interop/matrix', 'interop/archive-files', 'interop/cluster-extension'],
    'Bun and Deno': ['runtimes/runtimes.slow'],
    arm64: ['platform/emulation/arm64.slow'],
    macOS: ['platform/emulation/macos.slow'],
    Windows: ['platform/emulation/windows.slow', 'simulation/windows-file-rules.slow'],
  },
};

const NAMED_TIERS: ReadonlyMap<string, Tier> = new Map(
  Object.entries(NAMED).flatMap(([tier, rows]) =>
    Object.values(rows)
      .flat()
      .map((name) => [name, tier as Tier] as const),
  ),
);

/** The first tier that runs a file. A new file counts as free until it is recorded, so that it runs. */
export function tierOf(name: string, times: Times): Tier {
  const named = NAMED_TIERS.get(name);
  if (named !== undefined) {
    return named;
  }
  const cost = costOf(name, times);
  if (suiteOf(name) === 'quick') {
    return cost <= MAX_QUICK_COST ? 'npm test' : 'default CI';
  }
  return suiteOf(name) === 'slow' && cost <= MAX_SLOW_COST ? 'default CI' : '--all';
}

/** The CPU seconds of the tiers that have a budget. */
export function tierCosts(tests: readonly string[], times: Times): Record<keyof typeof BUDGETS, number> {
  const sum = (names: readonly string[]): number =>
    Math.ceil(names.reduce((total, name) => total + costOf(name, times), 0));
  return {
    'npm test': sum(tests.filter((name) => tierOf(name, times) === 'npm test')),
    'default CI': sum(tests.filter((name) => tierOf(name, times) !== '--all')),
  };
}

/** Reports files without a recorded cost, names in the table without a file, and tiers over their budget. */
export function tierProblems(tests: readonly string[], times: Times): string[] {
  const table = 'scripts/test/test-tiers.ts';
  const costs = tierCosts(tests, times);
  return [
    ...tests
      .filter((name) => !times.has(name))
      .map((name) => `${name} has no recorded cost. Run \`npm test -- --ci --all --record test/${name}.test.ts\`.`),
    ...[...NAMED_TIERS.keys()]
      .filter((name) => !tests.includes(name))
      .map((name) => `${table} names ${name}, which is not a test file. Correct or remove the name.`),
    ...(['npm test', 'default CI'] as const)
      .filter((tier) => costs[tier] > BUDGETS[tier])
      .map(
        (tier) =>
          `${tier} costs ${costs[tier]} CPU seconds, and its budget is ${BUDGETS[tier]}. ` +
          `Make tests faster, or move some to the next tier in ${table}.`,
      ),
  ];
}
