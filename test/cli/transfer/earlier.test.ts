import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import type { ImportRequest, ImportStatus } from '../../../src/kit/host/mod.ts';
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

describe('An import into a cluster in log format 6', () => {
  const FILE = 'id,ownerName,price,at\nr,ada,1,2026-01-31';

  /** Answers as format 6 does, until the newest one has been asked for so many times. */
  function clusterAfter(requests: number): ReturnType<typeof mockTable> & { run: () => Promise<unknown> } {
    const table = mockTable();
    let asked = 0;
    const send = async (request: ImportRequest): Promise<unknown> => {
      asked += request.enable ? 1 : 0;
      if (asked >= requests) {
        return table.send(request);
      }
      assert.equal(request.batch, undefined);
      const { checks: _, ...status } = (await table.send(request)) as ImportStatus;
      return status;
    };
    return { ...table, run: () => table.load(FILE, { send, pause: async () => {} }) };
  }

  it('asks for the newest format first, and says what that means', async () => {
    const { run, rows, notes } = clusterAfter(3);
    await run();
    assert.equal(rows().length, 1);
    assert.match(notes.join(), /cannot be downgraded/);
  });

  it('sends no row if a member is too old', async () => {
    await assert.rejects(clusterAfter(Infinity).run(), /nothing was imported.*Start all members with this aeron-ts/);
  });
});
