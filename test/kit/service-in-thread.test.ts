import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { loadDefinition } from '../../src/kit/code/definition/mod.ts';
import loadKitService from '../../src/kit/service-in-thread.ts';

describe('A service module that runs in a thread', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-module-'));
  after(() => rmSync(directory, { recursive: true, force: true }));

  const fails = (file: string, message: RegExp) =>
    assert.rejects(loadKitService(pathToFileURL(join(directory, file)).href, 'shop'), {
      code: 'CONFIGURATION',
      message,
    });

  it('gives its newest definition, with or without a name, whatever else it exports', async () => {
    const file = join(directory, 'versions.mjs');
    writeFileSync(
      file,
      "export const a = null, b = {}, c = { name: 'shop', commands: {} }, d = { ...c, version: 2, previous: c };",
    );
    for (const name of ['shop', undefined]) {
      assert.equal((await loadDefinition(pathToFileURL(file).href, name, 'module')).version, 2);
    }
  });

  it('is reported with the reason when it cannot be loaded', async () => {
    writeFileSync(join(directory, 'import.mjs'), "import './gone.mjs';");
    writeFileSync(join(directory, 'syntax.mjs'), 'export const shop = {;');
    writeFileSync(join(directory, 'throws.mjs'), "throw new TypeError('no configuration');");
    writeFileSync(join(directory, 'other.mjs'), 'export const tickets = {}, price = 5;');
    await fails('missing.js', /missing\.js cannot be loaded: there is no such file; write new URL\(/);
    await fails('import.mjs', /Cannot find module '.*gone\.mjs' imported from .*import\.mjs/);
    await fails('syntax.mjs', /Unexpected token ';'; run it with `node` to see where/);
    await fails('throws.mjs', /throws\.mjs cannot be loaded: no configuration/);
    writeFileSync(
      join(directory, 'server.mjs'),
      `import { serve } from ${JSON.stringify(new URL('../../src/kit/mod.js', import.meta.url))};
      await serve({ state() {} }, { member: 0, members: ['localhost:9000'], dir: 'data' });`,
    );
    await fails(
      'server.mjs',
      /it starts a member, and every member would load it again; define the service in a separate module/,
    );
    await fails(
      'other.mjs',
      /does not export the service 'shop', but: price, tickets; write export const shop = defineService/,
    );
  });
});
