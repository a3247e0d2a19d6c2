import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { EXPORTED } from './exported-rows.ts';
import { mockTable } from './mock-table.ts';

const EXPORTS = new URL('../../../../test/earlier/ab2abc82/exports/', import.meta.url);

describe('An export of ab2abc82', () => {
  for (const [name, { schema, rows }] of Object.entries(EXPORTED)) {
    for (const format of ['csv', 'jsonl'] as const) {
      it(`gives the same rows: ${name}.${format}`, async () => {
        const target = mockTable(schema);
        await target.load(readFileSync(new URL(`${name}.${format}`, EXPORTS)), { format });
        assert.deepEqual(target.rows(), rows);
      });
    }
  }
});
