import assert from 'node:assert/strict';
import { existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect, type ServiceClient } from '../../../src/kit/mod.ts';
import { ClusterAdmin } from '../../../src/operations/mod.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { MemberProcesses } from '../member-processes.ts';
import { type Bank, buildBank } from './bank-project.ts';

const withField = (
  field: string,
) => `state: () => ({ rows: new Map() }), queries: { rows: (s) => [...s.rows.values()] },
  commands: { open(s) { s.rows.set('ada', { ${field}: 0 }); }, add(s, n) { s.rows.get('ada').${field} += n; } }`;

describe('A change of the rows', () => {
  const place = new Place();
  const cluster = new MemberProcesses(place, 1);
  const { members, dir } = cluster;
  const credentials = JSON.stringify(issue('operator:ops'));
  const admin = new ClusterAdmin({ members, credentials });
  const next = (parts: string) => buildBank(join(dir, 'next.release'), parts);
  const problemsOf = async (parts: string) =>
    (await admin.deploy(await next(parts), { dryRun: true })).comparison!.rowProblems;
  let client: ServiceClient<Bank>;
  const start = async () => {
    const RELEASE = await buildBank(join(dir, 'first.release'), withField('cash'));
    await cluster.start(0, 'releases/member-main', { RELEASE, AERON_CREDENTIALS: JSON.stringify(MEMBER) });
    client = await connect<Bank>({ members, credentials });
    place.onClear(client.close);
  };
  before(async () => {
    await start();
    await client['open']!();
    await admin.snapshot();
  });
  after(() => place.clear());

  it('needs confirmation, even if there is no recent call', async () => {
    const deploy = place.aeron(['deploy', members.join(), await next(withField('funds'))], {
      AERON_CREDENTIALS: credentials,
    });
    assert.notEqual(await deploy.exit(), 0);
    assert.match(deploy.output, /0 of 0 .*Rows have 'cash' in state\.rows.*--yes/s);
  });

  it('is reported with missing fields and NaN, unless a migration converts the rows', async () => {
    await client['add']!(5);
    assert.deepEqual(await problemsOf(withField('funds')), [
      "The new code stores NaN: 'funds' in state.rows.",
      "The new code reads 'funds' in state.rows, which no stored row has.",
      "Rows have 'cash' in state.rows, which the new code no longer mentions.",
    ]);
    const step = '(s) => ({ rows: new Map([...s.rows].map(([id, { cash }]) => [id, { funds: cash }])) })';
    assert.deepEqual(await problemsOf(`${withField('funds')}, version: 2, migrate: { 1: ${step} }`), []);
    const mistyped = `${withField('cash')}, version: 2, migrate: { 1(s) { for (const row of s.rows.values()) row.cash = row.csah; } }, drops: { 1: ['rows.cash'] }`;
    assert.match(String(await problemsOf(mistyped)), /leaves 'cash' in state\.rows undefined in every row/);
  });

  it('by a wrong migration needs confirmation, and is undone from a new backup, after more snapshots than a member keeps', async () => {
    const release = await next(`${withField('cash')}, version: 2, migrate: { 1(s) { s.rows.get('ada').cash = 0; } }`);
    const deploy = (...flags: string[]) =>
      place.aeron(['deploy', members.join(), release, '--no-compare', ...flags], { AERON_CREDENTIALS: credentials });
    const refused = deploy();
    assert.notEqual(await refused.exit(), 0);
    assert.match(refused.output, /'ada': \{ cash: 5 \} -> \{ cash: 0 \}/);
    assert.match(refused.output, /drops: \{ 1: \['rows\.cash'\] \}.* or --yes/);
    assert.deepEqual(await client['rows']!(), [{ cash: 5 }]);
    assert.equal(await deploy('--yes').exit(), 0);
    for (const n of [1, 2, 3]) {
      await client['add']!(n);
      await admin.snapshot();
    }
    await assert.rejects(admin.rollback(), /--before-migration/);
    await admin.backup({ to: join(dir, 'backups') });
    await client.close();
    await cluster.processes[0]!.kill();
    renameSync(join(dir, 'bank-0'), join(dir, 'old'));
    const words = ['restore', join(dir, 'backups'), '--before-migration', '--to', join(dir, 'bank-0')];
    const asking = place.aeron(words);
    assert.notEqual(await asking.exit(), 0);
    assert.match(asking.output, /sets aside 3 later call.*--yes/s);
    assert(!existsSync(join(dir, 'bank-0')));
    assert.equal(await place.aeron([...words, '--yes']).exit(), 0);
    await start();
    assert.deepEqual(await client['rows']!(), [{ cash: 5 }]);
    assert.deepEqual(
      (await admin.releases()).map(({ version }) => version),
      [1],
    );
  });
});
