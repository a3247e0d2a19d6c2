import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { identifyCode } from '../../src/launch/member/service-code.ts';
import { Place } from '../robustness/place.ts';

const FILES = {
  'service.mjs': `import { readFileSync } from 'node:fs';
    import rate from 'rates';
    const name = 'fee';
    const { fee } = await import('./' + name + '.mts');
    debugger;
    export default fee + rate + Number(readFileSync(new URL('./limit.txt', import.meta.url), 'utf8'));`,
  'fee.mts': `import { percent } from './percent.cts'; export const fee: number = percent;`,
  'percent.cts': 'exports.percent = 1 as number;',
  'limit.txt': '100',
  'node_modules/rates/index.js': "module.exports = require('./de.json').percent;",
  'node_modules/rates/de.json': '{ "percent": 19 }',
  'client.mjs': '// The service does not load this.',
};

describe('the code of a service', () => {
  const place = new Place();
  afterEach(() => place.clear());

  async function codeOf(changes: Partial<typeof FILES> = {}) {
    const dir = place.directory();
    for (const [name, text] of Object.entries({ ...FILES, ...changes })) {
      mkdirSync(dirname(`${dir}/${name}`), { recursive: true });
      writeFileSync(`${dir}/${name}`, text);
    }
    const { href } = pathToFileURL(`${dir}/service.mjs`);
    return (await identifyCode(href, () => import(href))).code;
  }

  it('is the same in another directory, and beside other files', async () => {
    assert.equal(await codeOf({ 'client.mjs': '' }), await codeOf());
  });

  it('changes with each module, package, JSON file and data file that the service loads', async () => {
    const codes = [await codeOf()];
    for (const [name, text] of Object.entries(FILES).filter(([name]) => name !== 'client.mjs')) {
      codes.push(await codeOf({ [name]: `${text} ` }));
    }
    assert.equal(new Set(codes).size, 7);
  });

  it('does not include aeron-ts', async () => {
    const { href } = pathToFileURL(`${place.directory()}/missing.mjs`);
    const copy = new URL('../../src/launch/member/retention.js?again', import.meta.url).href;
    assert.equal((await identifyCode(href, () => import(copy))).code, (await identifyCode(href, async () => 0)).code);
  });
});
