import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { encodeField } from '../../../src/kit/table/keys.ts';
import { holdPages, storeOf, table } from '../../../src/kit/table/mod.ts';

describe('The stored format of tables', () => {
  it('has the keys that snapshots and cursors contain', () => {
    const keys: Array<[unknown, string]> = [
      [null, '01'],
      [true, '03'],
      [-2, '103fffffffffffffff'],
      [300, '120258'],
      [0.5, '11013fe0000000000000'],
      [Infinity, '187ff0000000000000'],
      [-1n, '20fffefe'],
      [256n, '2100020100'],
      [new Date(1), '301102'],
      ['a\0é日', '4061010080e9c065e500'],
      [Uint8Array.of(1, 2), '4101010200'],
    ];
    for (const [value, hex] of keys) {
      assert.equal(Buffer.from(encodeField(value)!, 'latin1').toString('hex'), hex);
    }
  });

  it('has the pages, and the length and hash that replays depend on', () => {
    const users = table((row: { id: number; name: string }) => row, { key: 'id', indexes: { byName: 'name' } });
    const store = storeOf(users.from([{ id: 1, name: 'a' }]))!;
    assert.deepEqual(
      holdPages([store]).map(({ bytes }) =>
        Buffer.from(bytes)
          .toString('hex')
          .replace(/(00){99,}/, ' '),
      ),
      ['0100f81ff81f 0211020400016161', '0100f81ff81f 0540610011020103'],
    );
    assert.deepEqual([store.length, store.hash], [20, 1963215263]);
  });
});
