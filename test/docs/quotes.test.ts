import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';

/** The pages whose code is quoted from a sample, with the folder of that sample. */
const SAMPLES: Readonly<Record<string, string>> = {
  '../README.md': 'tickets',
  'examples/ledger.md': 'double-entry',
  'examples/order-book.md': 'order-book',
  'examples/lobby.md': 'lobby',
  'build/scaling.md': 'lobby',
  'build/data-modeling.md': 'help-desk',
  'examples/scheduler.md': 'scheduler',
  'examples/feature-flags.md': 'feature-flags',
};

const unindented = (text: string) => text.replace(/^ +/gm, '');
const found = (text: string, pattern: RegExp) => [...new Set([...text.matchAll(pattern)].map(([, part]) => part!))];

for (const [name, sample] of Object.entries(SAMPLES)) {
  describe(join('docs', name), () => {
    const page = readFileSync(join(ROOT, 'docs', name), 'utf8');
    const folder = join(ROOT, 'samples', sample);
    const source = readdirSync(folder)
      .map((file) => readFileSync(join(folder, file), 'utf8'))
      .join('\n');

    it(`shows the code of samples/${sample}`, () => {
      const blocks = found(page, /^```ts\n(.*?)^```$/gms);
      assert.notDeepEqual(blocks, []);
      assert.deepEqual(
        blocks.filter((block) => !unindented(source).includes(unindented(block))),
        [],
      );
    });
  });
}
