import assert from 'node:assert/strict';
import { cpSync, mkdirSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { ownPorts } from '../../ports.ts';
import { outputOf, WITHOUT_WINE, Wine } from './wine.ts';

describe('A new project under Wine', { skip: WITHOUT_WINE }, () => {
  let wine: Wine;
  before(() => {
    wine = new Wine();
    wine.addRandomLibrary();
  });
  after(() => wine[Symbol.dispose]());

  it('is created with private keys', async () => {
    await outputOf(wine.start('dist/aeron.js', ['new', 'bank']));
    // Wine keeps an ACL as the mode of the file, and treats the group like the owner.
    assert.equal(statSync(join(wine.home, 'bank/credentials/member.key')).mode & 0o007, 0);
  });

  it('runs on three encrypted members through a deploy on save, a failover, a restart and a reset', async () => {
    const modules = join(wine.home, 'bank/node_modules');
    mkdirSync(modules);
    symlinkSync(ROOT, join(modules, 'aeron-ts'));
    symlinkSync(join(ROOT, 'node_modules/esbuild'), join(modules, 'esbuild'));
    cpSync(join(ROOT, 'node_modules/zod'), join(modules, 'zod'), { recursive: true });
    const output = await outputOf(wine.start('test/platform/dev-story-main.js', ['bank', String(ownPorts())]));
    assert.match(output, /"machine": ?".*Windows/);
  });
});
