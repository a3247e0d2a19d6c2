import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WATCH } from '../../../src/kit/definition/mod.ts';
import { IMPORT_CALL, type ImportRequest } from '../../../src/kit/host/mod.ts';
import { tableTopic, topic } from '../../../src/kit/mod.ts';
import { mockTable } from './mock-table.ts';

const fileOf = (from: number, to: number): string =>
  `id,ownerName,price,at\n${Array.from({ length: to - from }, (_, i) => `r${from + i},ada,1.50,2026-01-31\n`).join('')}`;
const FILE = fileOf(0, 500);

describe('An import', () => {
  it('resumes after a lost answer, and keeps what the service has changed since', async () => {
    const { mock, load, send } = mockTable();
    const dying = (request: ImportRequest): Promise<unknown> =>
      send(request).then((answer) => (request.batch ? assert.fail('killed') : answer));
    await assert.rejects(load(FILE, { send: dying }), /killed/);
    mock.remove('r0');
    mock.pay('r1');
    assert.deepEqual({ ...(await load(FILE)) }, { skipped: 200, added: 300 });
    assert.deepEqual({ ...(await load(FILE)) }, { skipped: 500, added: 0 });
    assert.deepEqual([mock.size(), mock.state.rows.get('r1')!.paid], [499, true]);
  });

  it('resumes at a line that was fixed in a spreadsheet', async () => {
    const { load } = mockTable();
    await assert.rejects(load(FILE.replace('r333,', 'r332,')), /line 335: id = 'r332' is already/);
    const saved = FILE.replaceAll(',', ';').replaceAll('1.50', '1,5').replaceAll('\n', '\r\n');
    assert.deepEqual({ ...(await load(saved, { decimal: 'comma' })) }, { skipped: 333, added: 167 });
  });

  it('refuses a file whose imported rows have changed, and says how to go on', async () => {
    const { mock, load } = mockTable();
    await load(fileOf(0, 2));
    const changed = fileOf(0, 2).replace('ada', 'bob');
    await assert.rejects(load(changed), /added 2 rows .* up to line 3 are different/);
    await assert.rejects(load(fileOf(0, 1)), /has only 1/);
    assert.equal((await load(fileOf(2, 5))).added, 3);
    await assert.rejects(load(changed, { again: true }), /line 2: id = 'r0' is already/);
    ['r0', 'r1'].forEach(mock.remove);
    assert.equal((await load(changed, { again: true })).added, 2);
  });

  it('stops if another one works on the same file', async () => {
    const { mock, load } = mockTable();
    await Promise.all([load(FILE), assert.rejects(load(FILE), /another import/)]);
    assert.equal(mock.size(), 500);
  });

  it('updates live queries', async () => {
    const { mock, load } = mockTable();
    const sizes: AsyncIterator<number> = Reflect.get(mock, WATCH).call(mock, 'size');
    assert.equal((await sizes.next()).value, 0);
    await load(fileOf(0, 3));
    assert.equal((await sizes.next()).value, 3);
  });

  it('says that it publishes nothing, unless the table is followed', async () => {
    for (const [rows, count] of [
      [topic({ history: 9 }), 1],
      [tableTopic(), 0],
    ] as const) {
      const { load, notes } = mockTable(undefined, {}, [], { rows });
      await load(fileOf(0, 1));
      assert.equal(notes.filter((note) => /not published on the topics rows/.test(note)).length, count);
    }
  });

  it('is only for operators', () => {
    const { mock } = mockTable();
    const user = { id: 'ada' };
    for (const options of [
      {},
      { credential: 'client:a' },
      { credential: 'gateway:a' },
      { credential: 'operator:a', user },
    ]) {
      assert.throws(() => mock.call(IMPORT_CALL, { table: 'rows' }, options), { code: 'FORBIDDEN_CALL' });
    }
  });

  it('refuses an unknown table and a malformed request', async () => {
    const { load, send } = mockTable();
    await assert.rejects(load(FILE, { table: 'row' }), /no table 'row'.*rows/);
    await assert.rejects(send({ table: 'rows', rows: [] }), { code: 'INVALID_INPUT' });
  });
});

describe('An import into a full state', () => {
  it('stops with the limit, and resumes when there is room', async () => {
    const { mock, load, rows } = mockTable((row: object) => row, { maxStateLength: 100_000 });
    const file = `id,b\n${Array.from({ length: 1000 }, (_, n) => `r${n},${'x'.repeat(100)}\n`).join('')}`;
    await assert.rejects(load(file), /maxStateLength/);
    const first = rows();
    for (const { id } of first) {
      mock.call('remove', id);
    }
    await load(file);
    assert.deepEqual([first.length > 500, first.length + rows().length], [true, 1000]);
  });
});
