import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { connect, type ServiceClient, standby, watch } from 'aeron-ts/kit';
import { ROOT } from '../../../scripts/run.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { MemberProcesses } from '../member-processes.ts';
import { stock } from './stock.ts';

const SIZE = 10_000;
const module = new URL('./stock.js', import.meta.url);

describe('A built release with tables', () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 1);
  const { members, dir } = cluster;
  const credentials = JSON.stringify(issue('operator:ops'));
  const admin = new ClusterAdmin({ members, credentials });
  const project = new SourceProject({ 'stock.ts': readFileSync(join(ROOT, 'test/kit/releases/stock.ts'), 'utf8') });
  const [source, RELEASE] = [project.pathOf('stock.ts'), join(dir, 'stock.release')];
  let client: ServiceClient<typeof stock>;
  const aeron = async (...words: string[]) => {
    const command = place.aeron(words, { AERON_CREDENTIALS: credentials });
    assert.equal(await command.exit(), 0, command.output);
  };
  const start = async (variables: NodeJS.ProcessEnv = {}) => {
    await cluster.start(0, 'releases/member-main', {
      ...variables,
      RELEASE,
      AERON_CREDENTIALS: JSON.stringify(MEMBER),
    });
    client = await connect<typeof stock>({ members, credentials });
    place.onClear(client.close);
  };
  before(async () => {
    await aeron('build', source, '--out', RELEASE);
    await start();
    await client.add({ count: SIZE, qty: 1 });
    await admin.snapshot();
  });
  after(() => place.clear().finally(() => project[Symbol.dispose]()));

  it('checks its rows on a copy, and gains an index', async () => {
    await client.add({ count: 1, qty: 0.5 });
    project.edit('stock.ts', {
      "z.number() }), { key: 'id'": "z.int() }), { key: 'id', indexes: { byShelf: 'shelf' }",
    });
    await assert.rejects(aeron('deploy', members.join(), source), /state\.items\.get\(10000\).*field 'qty'/);
    await client.remove(SIZE);
    await aeron('deploy', members.join(), source, '--yes');
    await assert.rejects(client.add({ count: 1, qty: 0.5 }), { code: 'INVALID_ROW' });
  });

  it('answers a slow query', async () => {
    assert.equal(await client.total(50), SIZE);
  });

  it('ends a live query when a row revokes the access', async () => {
    const item = watch(client).item(7);
    assert.equal((await item.next()).value?.shelf, 's7');
    await client.lock(7);
    await assert.rejects(item.next(), { code: 'FORBIDDEN_CALL' });
  });

  it('is read from a standby', async () => {
    await using replica = await standby(stock, { members, credentials, module, dir: join(dir, 'standby') });
    assert.equal(await replica.total(1), SIZE);
    await admin.snapshot();
    await client.add({ count: 1, qty: 5 });
    assert.equal(await replica.total(1), SIZE + 5);
  });

  it('is restored from a backup', async () => {
    await admin.backup({ to: join(dir, 'backups') });
    await client.close();
    await cluster.processes[0]!.kill();
    assert.doesNotMatch(cluster.processes[0]!.output, /DIFFER|SNAPSHOT_FAILED/);
    rmSync(join(dir, 'stock-0'), { recursive: true });
    await aeron('restore', join(dir, 'backups'), '--to', join(dir, 'stock-0'));
    await start({ AERON_CLUSTER_ACCEPT_STANDBY_SNAPSHOTS: 'true' });
    assert.equal(await client.total(1), SIZE + 5);
  });

  it('is loaded from the snapshot that a standby has taken', async () => {
    const own = join(dir, 'taker');
    const flags = ['--dir', own, '--service', fileURLToPath(module), '--address', `localhost:${ownPorts() + 20}`];
    const taker = place.aeron(['standby', members.join(), ...flags], {
      AERON_CREDENTIALS: credentials,
      AERON_DIR: place.directory(),
    });
    await taker.line(/follows/);
    await client.remove(SIZE);
    await aeron('cluster-tool', join(dir, 'stock-0/cluster'), 'standby-snapshot');
    await taker.line(/has taken a snapshot/);
    await taker.kill('SIGTERM');
    await using replica = await standby(stock, { members, credentials, module, dir: own });
    assert.equal(await replica.total(1), SIZE);
  });
});
