/**
 * `node build/test/observe/prometheus-main.js [minutes]`: Prometheus reads the metrics of a cluster of three members,
 * for ten minutes by default. Then every query of the dashboard has to give data, and an alert has to fire when a
 * follower is stopped.
 *
 * Needs the programs `prometheus` and `promtool`, which are in Debian's package `prometheus` and in that of conda-forge.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { ClusterClient } from '../../src/cluster/client/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { LocalMembers } from '../cluster/local-members.ts';
import { Stage } from '../interop/stage.ts';
import { freePort } from '../ports.ts';

const MONITORING = join(ROOT, 'docs', 'monitoring');
const ALERTS = join(MONITORING, 'aeron-alerts.yml');
const MESSAGE_INTERVAL_MS = 10;
const PATIENCE_MS = 120_000;

const minutes = Number(process.argv[2] ?? 10);
const stage = new Stage();
try {
  judge(['check', 'rules', ALERTS]);
  judge(['test', 'rules', join(ROOT, 'test', 'observe', 'alerts.test.yml')]);
  const members = new LocalMembers(stage, []);
  members.startAll();
  await Promise.all(members.nodes.map((node) => node.line(/newState=CLOSED/)));
  await using _load = await startLoad(members.ingressEndpoints);
  const targets = await Promise.all(members.directories.map(startMetrics));
  judge(['check', 'metrics'], await textOf(`http://${targets[0]}/metrics`));

  const api = await startPrometheus(targets);
  console.log(`Prometheus reads the metrics of ${targets.join(', ')} for ${minutes} minutes`);
  await sleep(minutes * 60_000);
  const scrapes = await query(api, 'min(count_over_time(up[1d]))');
  const failed = await query(api, 'sum(count_over_time(up[1d]) - sum_over_time(up[1d]))');
  const longest = await query(api, 'max(max_over_time(scrape_duration_seconds[1d]))');
  console.log(
    `${scrapes[0]?.value[1]} scrapes of each member, ${failed[0]?.value[1]} failed, the longest took ${longest[0]?.value[1]} s`,
  );
  assert.equal(failed[0]?.value[1], '0');
  await checkDashboard(api);
  await checkAlert(api, members);
} finally {
  await stage.clear();
}
process.exit(0);

/** Sends messages until it is disposed. */
async function startLoad(ingressEndpoints: string): Promise<AsyncDisposable> {
  const driver = await MediaDriver.launch({ aeronDirectoryName: stage.directory(), termBufferSparseFile: true });
  const client = await ClusterClient.connect({
    aeronDirectoryName: driver.aeronDirectoryName,
    ingressChannel: 'aeron:udp?term-length=1m',
    ingressEndpoints,
    egressChannel: 'aeron:udp?endpoint=localhost:0',
    maxQueuedMessages: 0,
  });
  const timer = setInterval(() => void client.send('x'.repeat(200)).catch(() => {}), MESSAGE_INTERVAL_MS);
  return {
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      await client.close();
      await driver.close();
    },
  };
}

/** Starts `aeron metrics` for a member. Returns its address. */
async function startMetrics(aeronDirectory: string): Promise<string> {
  const tool = stage.aeron(['metrics', '--listen', 'localhost:0', dirname(aeronDirectory)]);
  const line = await tool.line(/^Metrics are at /);
  return new URL(line.slice('Metrics are at '.length)).host;
}

/** Starts Prometheus. Returns the address of its interface. */
async function startPrometheus(targets: readonly string[]): Promise<string> {
  const directory = dirname(stage.directory());
  const configuration = join(directory, 'prometheus.yml');
  writeFileSync(
    configuration,
    `global: { scrape_interval: 5s, evaluation_interval: 5s }
rule_files: [${JSON.stringify(ALERTS)}]
scrape_configs:
  - job_name: aeron
    static_configs: [{ targets: ${JSON.stringify(targets)} }]
`,
  );
  const address = `localhost:${freePort()}`;
  const prometheus = stage.program('prometheus', 'prometheus', [
    `--config.file=${configuration}`,
    `--storage.tsdb.path=${join(directory, 'prometheus')}`,
    `--web.listen-address=${address}`,
  ]);
  await prometheus.line(/Server is ready to receive web requests/);
  return `http://${address}/api/v1`;
}

async function checkDashboard(api: string): Promise<void> {
  const { panels } = JSON.parse(readFileSync(join(MONITORING, 'aeron-dashboard.json'), 'utf8')) as {
    readonly panels: ReadonlyArray<{
      readonly title: string;
      readonly targets?: ReadonlyArray<{ readonly expr: string }>;
    }>;
  };
  let isComplete = true;
  for (const { title, targets = [] } of panels) {
    for (const { expr } of targets) {
      const series = await query(api, expr.replaceAll('$__rate_interval', '1m'));
      // This cluster runs no service of the kit, so Prometheus only has to accept the queries for such services.
      isComplete &&= series.length > 0 || expr.includes('aeron_kit_');
      console.log(`${String(series.length).padStart(3)} series  ${title}: ${expr}`);
    }
  }
  assert(isComplete, 'a query of the dashboard gives no data');
}

/** Stops a follower like a machine that stands still, and waits for the alert. */
async function checkAlert(api: string, members: LocalMembers): Promise<void> {
  const [follower] = await query(api, 'aeron_cluster_leader == 0');
  const member = follower!.metric['member']!;
  process.kill(members.nodes[Number(member)]!.pid, 'SIGSTOP');
  const stoppedMs = Date.now();
  const isFiring = async () => {
    const alerts = await query(api, `ALERTS{alertname="AeronMemberDown", alertstate="firing", member="${member}"}`);
    return alerts.length > 0;
  };
  while (!(await isFiring())) {
    assert(Date.now() < stoppedMs + PATIENCE_MS, 'no alert, although a follower is stopped');
    await sleep(1_000);
  }
  console.log(
    `AeronMemberDown fires ${((Date.now() - stoppedMs) / 1000).toFixed(0)} s after member ${member} was stopped`,
  );
}

async function query(
  api: string,
  expression: string,
): Promise<ReadonlyArray<{ readonly metric: Record<string, string>; readonly value: readonly [number, string] }>> {
  const answer = JSON.parse(await textOf(`${api}/query?query=${encodeURIComponent(expression)}`));
  assert.equal(answer.status, 'success', `${expression}: ${answer.error}`);
  return answer.data.result;
}

async function textOf(url: string): Promise<string> {
  return (await fetch(url)).text();
}

/** Asks promtool. @throws AssertionError when it has a complaint */
function judge(words: readonly string[], input = ''): void {
  const { error, status, stdout, stderr } = spawnSync('promtool', words, { input, encoding: 'utf8' });
  assert(error === undefined, `promtool is missing: install the package 'prometheus' (${error?.message})`);
  assert(status === 0 && stderr === '', `promtool ${words.join(' ')}: ${stdout}${stderr}`);
  console.log(`promtool ${words.slice(0, 2).join(' ')}: no complaint`);
}
