import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { PackedProject } from './packed-project.ts';
import { followReadme, PositionKeeper } from './position-keeper.ts';

it('the clustered-service template, from the package, passes its tests and survives a killed leader', async (test) => {
  const place = new PackedProject();
  const keeper = new PositionKeeper(place.directory);
  test.after(() => keeper.close().then(() => place.remove()));
  keeper.linkCommands();
  assert.match(await keeper.create(), /npm start.*src\/positions\.ts/s);
  const schema = join(keeper.folder, 'schema.xml');
  const field = '<field name="fee" id="20" type="int64" presence="optional" sinceVersion="1"/>';
  writeFileSync(
    schema,
    readFileSync(schema, 'utf8').replace('version="0"', 'version="1"').replace('type="Side"/>', `$&${field}`),
  );
  await followReadme(keeper);
  await keeper.run('npm run check');
  assert.match(readFileSync(join(keeper.folder, 'src/generated/messages.ts'), 'utf8'), /fee\?: bigint/);
});
