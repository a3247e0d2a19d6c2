import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { encodePrincipal } from '../../../src/agrona/internal.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { IMPORT_CALL, type ImportRequest, initialStateOf, ServiceCore } from '../../../src/kit/host/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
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
  /** A member in format 6, which adopts the newest one on request unless it is too old. */
  function memberThat(isOld: boolean): { run: () => Promise<unknown>; size: () => number; notes: string[] } {
    const rows = table((row: { id: string }) => row, { key: 'id' });
    const service = defineService({ name: 'rows', state: () => ({ rows }), commands: {} }) as AnyService;
    const core = new ServiceCore(service, initialStateOf(service), assert.ifError, 6);
    const sender = { id: 1, encodedPrincipal: encodePrincipal('operator:ops') };
    const entry = { position: 32, nowMs: 1000, isLeader: true };
    const clientId = core.openClient(sender, entry);
    let acknowledged = 0;
    const send = (request: ImportRequest): Promise<unknown> =>
      new Promise((resolve) =>
        core.call(
          { clientId, acknowledged, firstSequence: ++acknowledged, calls: [[IMPORT_CALL, request]] },
          sender,
          entry,
          {
            sendResults: (_client, _sequence, [outcome]) => resolve((decode(outcome!) as unknown[])[1]),
            sendResumeFrom() {},
            sendClientUnknown() {},
          },
        ),
      );
    const pause = async (): Promise<void> => {
      if (!isOld && core.releases.wantedMs === entry.nowMs) {
        core.useFormat(NEWEST_FORMAT);
      }
    };
    const { load, notes } = mockTable();
    return { run: () => load('id\nr', { send, pause }), size: () => core.state.tables.get('rows')!.size, notes };
  }

  it('asks for the newest format first, and says what that means', async () => {
    const { run, size, notes } = memberThat(false);
    await run();
    assert.equal(size(), 1);
    assert.match(notes.join(), /cannot be downgraded/);
  });

  it('sends no row if a member is too old', async () => {
    const { run, size } = memberThat(true);
    await assert.rejects(run(), /nothing was imported.*Start all members with this aeron-ts/);
    assert.equal(size(), 0);
  });
});
