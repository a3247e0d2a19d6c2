import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { followReadme, PositionKeeper } from './position-keeper.ts';
import { runReadmePrograms } from './readme-programs.ts';

// npm builds the last commit, with packages from its cache or the registry.
it('the package, from a git URL and from the tarball of a new project, runs the README and each template', async (test) => {
  const parent = mkdtempSync(join(tmpdir(), 'aeron-from-git-'));
  const keeper = new PositionKeeper(parent);
  test.after(() => keeper.close().then(() => rmSync(parent, { recursive: true, force: true })));
  writeFileSync(join(parent, 'package.json'), '{ "type": "module" }');
  const install = 'env npm_config_allow_git=root npm install --prefer-offline --no-audit';
  await keeper.run(`${install} "git+${pathToFileURL(ROOT)}"`, parent);
  await runReadmePrograms(parent);
  const templates = ['ledger', 'shop'];
  for (const name of templates) {
    await keeper.run(`aeron new ${name} --template ${name}`, parent);
  }
  await keeper.create();
  rmSync(join(parent, 'node_modules'), { recursive: true });
  for (const folder of templates.map((name) => join(parent, name))) {
    await keeper.run(install, folder);
    assert.match(await keeper.run('npm test', folder), /\bpass [1-9]/);
    await keeper.run('npm run build', folder);
  }
  await runReadmePrograms(join(parent, 'ledger'));
  await keeper.run(install);
  await followReadme(keeper);
});
