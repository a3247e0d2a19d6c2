import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { followReadme, PositionKeeper } from './position-keeper.ts';

// npm builds the last commit, with packages from its cache or the registry.
it('the clustered-service template, from a git URL, passes its tests and survives a killed leader', async (test) => {
  const parent = mkdtempSync(join(tmpdir(), 'aeron-from-git-'));
  const keeper = new PositionKeeper(parent);
  test.after(() => keeper.close().then(() => rmSync(parent, { recursive: true, force: true })));
  writeFileSync(join(parent, 'package.json'), '{}');
  const install = 'env npm_config_allow_git=root npm install --prefer-offline --no-audit';
  await keeper.run(`${install} "git+${pathToFileURL(ROOT)}"`, parent);
  await keeper.create();
  rmSync(join(parent, 'node_modules'), { recursive: true });
  await keeper.run(install);
  await followReadme(keeper);
});
