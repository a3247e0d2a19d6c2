import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { describe, it } from 'node:test';
import { loadRelease, packRelease } from '../../../src/kit/code/release/mod.ts';
import { portableParseInt } from '../../../src/kit/code/release/portable-parse-int.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { buildRelease } from '../../../src/operations/build-release.ts';
import { SourceProject } from '../../dev/source-project.ts';

let seed = 1;
const below = (limit: number) => (seed = (seed * 48_271) % 2_147_483_647) % limit;
const pick = <T>(...values: T[]) => values[below(values.length)]!;
const INPUTS = Array.from({ length: 5000 }, (): [string, number] => {
  const radix = 2 + below(35);
  const digits = Array.from({ length: pick(below(14), below(60), below(400)) }, () => below(radix).toString(radix));
  const text =
    pick('', '', ' \ufeff\n', '-', '+', '-000', '0x') + digits.join('') + pick('', '', '.5', ' 1', 'Z9', '😀');
  return [pick(text, text.toUpperCase()), pick(radix, radix, radix, radix + 0.5, radix + 2 ** 32, 0, 37)];
});

describe('parseInt in a release', () => {
  it('gives the results of the engine on x64, and elsewhere those but for the last digits', () => {
    const tolerance = process.arch === 'x64' ? 0 : 1e-14;
    const wrong = INPUTS.filter((given) => {
      const [own, expected] = [portableParseInt(...given), Number.parseInt(...given)];
      return !(Object.is(own, expected) || Math.abs(own / expected - 1) < tolerance);
    });
    assert.deepEqual(wrong, []);
  });

  it('never changes a bit', () => {
    const results = INPUTS.map((given) => portableParseInt(...given));
    assert.equal(
      createHash('sha256').update(results.join()).digest('hex'),
      '5efb6417df5a2e569583a6a4d5da935b7f77cd94a3eddf487662a9b93ba03f30',
    );
  });

  it('is portable under both names in a new build, and that of the engine in a stored one', async () => {
    const body = `defineService({ name: 's', state: () => ({}), commands: {
      run: () => [parseInt, Number.parseInt].map((each) => String(each).includes('native code')) } })`;
    using project = new SourceProject({
      's.js': `import { defineService } from 'aeron-ts/kit'; export const s = ${body};`,
    });
    const built = loadRelease((await buildRelease(project.pathOf('s.js'))).release);
    const stored = loadRelease(
      packRelease({ name: 's', version: 1, code: `exports.s = require('aeron-ts/kit').${body}` }),
    );
    const areOfEngine = [built, stored].map((service) => mockCluster(service).call('run', undefined));
    assert.deepEqual(areOfEngine, [
      [false, false],
      [true, true],
    ]);
  });
});
