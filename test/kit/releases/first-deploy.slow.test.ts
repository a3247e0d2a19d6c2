import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { historyOf } from '../../../src/kit/history/mod.ts';
import { connect, type Service } from '../../../src/kit/mod.ts';
import { buildRelease, ClusterAdmin, restore } from '../../../src/operations/mod.ts';
import { unpack } from '../../earlier/packed.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { serve } from '../bundled-serve.ts';

type Book = Service<unknown, { take(): unknown }, { all(): string }>;

const STORED = join(ROOT, 'test/earlier/cd6ada45/data/cluster');

it('A service that cd6ada45 has stored takes its first deploy without a restart', async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const dir = mkdtempSync(join(tmpdir(), 'aeron-first-deploy-'));
  place.undoWhateverHappens(() => rmSync(dir, { recursive: true, force: true }));
  unpack(`${STORED}.gz`, dir);
  const source = readFileSync(join(ROOT, 'test/earlier/store/book.mjs'), 'utf8');
  const build = (code: string) => {
    writeFileSync(
      join(dir, 'book.js'),
      `import * as kit from 'aeron-ts/kit';\n${code}\nexport const book = bookOf(kit, LASTING_KEYS);`,
    );
    return buildRelease(join(dir, 'book.js'));
  };
  const { service } = await build(source);
  const { release } = await build(source.replace('Array.prototype.pop.call(state.list)', "'sold out'"));

  const members = [0, 1].map((id) => `localhost:${ownPorts() + 5 * id}`);
  for (const member of [0, 1]) {
    await restore({ from: join(dir, 'backups'), to: join(dir, `data/book-${member}`), memberCount: 2 });
  }
  for (const member of [0, 1]) {
    const options = {
      member,
      members,
      dir: join(dir, 'data'),
      credentials: JSON.stringify(MEMBER),
      snapshotOnStop: false,
    };
    place.onClear((await serve(service, { ...options, fileSyncLevel: 0 })).close);
  }
  const operator = { members, credentials: JSON.stringify(issue('operator:ops')) };
  await using client = await connect<Book>(operator);
  const admin = new ClusterAdmin(operator);
  assert.equal((await admin.deploy(release.bytes, { dryRun: true })).changed, false);
  assert.equal((await admin.deploy(release.bytes)).changed, true);
  assert.equal(await client.all(), JSON.parse(readFileSync(`${STORED}.json`, 'utf8')).all);

  // The members have no module, so only the log after the snapshot that follows the switch can be replayed.
  const directory = join(dir, `data/book-${(await admin.status()).leaderMemberId}`);
  for (let calls: readonly unknown[] = []; !JSON.stringify(calls).includes('sold out');) {
    assert.equal(await client.take(), 'sold out');
    ({ calls } = await historyOf({ directory }).catch((error) =>
      error.code === 'OTHER_VERSION' ? { calls } : Promise.reject(error),
    ));
  }
});
