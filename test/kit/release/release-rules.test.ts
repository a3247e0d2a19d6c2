import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadRelease, packRelease, rulesOf, variantsOf, withRules } from '../../../src/kit/code/release/mod.ts';
import { releaseStoreOf } from '../../../src/kit/member/member-releases.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { nativePlatform } from '../../../src/platform/native/internal.ts';
import { SourceProject } from '../../dev/source-project.ts';

const serviceWith = (state: string) => `import { defineService } from 'aeron-ts/kit';
export const shop = defineService({ name: 'shop', commands: {},
  state() { ${state} } });
`;

async function build(state: string) {
  using project = new SourceProject({ 'shop.js': serviceWith(state) });
  return (await buildRelease(project.pathOf('shop.js'))).release;
}

describe('A release that 0.7.0 has repacked with earlier rules', () => {
  it('computes the same, also in code that it compiles', async () => {
    const built = await build(`const cube = (x) => { const power = () => x ** 3; return power(); };
      return [2n ** 3n, parseInt('12'), new Function('return ' + cube)()(2), cube.constructor === Function];`);
    for (const [index, release] of variantsOf(built).entries()) {
      assert.equal(rulesOf(release), index + 1);
      assert.deepEqual(loadRelease(release).state(), [8n, 12, 8, true]);
      assert.equal(withRules(release, 3).hash, built.hash);
    }
  });

  it('keeps its source lines', async () => {
    assert.throws(loadRelease(withRules(await build("throw new Error('no');"), 1)).state, { stack: /shop\.js:3:19/ });
  });

  it('is found and kept by an unsecured standby that was given the image', async () => {
    using project = new SourceProject({});
    const built = await build('return 1;');
    const [program, directory] = [project.pathOf('shop.release'), project.pathOf('standby')];
    const stateOf = (hash: string) =>
      releaseStoreOf({ program, isStandby: true }, undefined, nativePlatform())
        .load(hash, undefined, directory, 5000)
        .state();
    const hashes = [built.hash, withRules(built, 1).hash];
    for (const image of [built, packRelease({ name: 'shop', version: 1, code: '' })]) {
      project.write('shop.release', new TextDecoder().decode(image.bytes));
      assert.deepEqual(hashes.map(stateOf), [1, 1]);
    }
  });
});

describe('The option rules', () => {
  it('is refused, because a release gets the newest', async () => {
    const options = { name: 'shop', rules: 1 };
    await assert.rejects(buildRelease('shop.js', options), { code: 'CONFIGURATION', message: /has no 'rules'/ });
  });
});
