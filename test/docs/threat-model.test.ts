import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

describe('the threat model', () => {
  it('names an existing test for each attack that it claims to stop', () => {
    const model = readFileSync(join(ROOT, 'docs/operate/security.md'), 'utf8').split('## Threat model')[1]!;
    const titlesIn = (link: string): string[] =>
      readFileSync(join(ROOT, link), 'utf8').match(/\b(?:it|test)\(.*/g) ?? [];
    const cells = [...model.matchAll(/^\| .* \| (.*) \|$/gm)]
      .map(([, cell]) => cell!)
      .filter((cell) => cell !== 'Test');
    assert.notDeepEqual(cells, []);
    const missing = cells.flatMap((cell) => {
      const citations = [...cell.matchAll(/`([^`]+)`<!-- (.+?) -->/g)];
      assert.notDeepEqual(citations, [], `no test is cited in: ${cell}`);
      return citations.flatMap(([, link, titles]) =>
        titles!.split('; ').filter((title) => !titlesIn(link!).some((each) => each.includes(title))),
      );
    });
    assert.deepEqual(missing, []);
  });
});
