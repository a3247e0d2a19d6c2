import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

describe('the threat model', () => {
  it('names an existing test for each attack that it claims to stop', () => {
    const model = readFileSync(join(ROOT, 'docs/operate/security.md'), 'utf8').split('## Threat model')[1]!;
    const files = readdirSync(join(ROOT, 'test'), { recursive: true, encoding: 'utf8' });
    const titlesIn = (name: string) =>
      files
        .filter((file) => [`${name}.test.ts`, `${name}.slow.test.ts`].includes(basename(file)))
        .flatMap((file) => readFileSync(join(ROOT, 'test', file), 'utf8').match(/\b(?:it|test)\(.*/g) ?? []);
    const cells = [...model.matchAll(/^\| .* \| (.*) \|$/gm)]
      .map(([, cell]) => cell!)
      .filter((cell) => cell !== 'Test');
    assert.notDeepEqual(cells, []);
    const missing = cells.flatMap((cell) => {
      let titles: string[] = [];
      return cell.split('; ').filter((citation) => {
        const [, file, title] = /^(?:`(.+?)`: )?(.+)$/.exec(citation)!;
        titles = file === undefined ? titles : titlesIn(file);
        return !titles.some((each) => each.includes(title!));
      });
    });
    assert.deepEqual(missing, []);
  });
});
