import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { acceptedBy, isAccepted, reportLines, shortened } from '../../../src/kit/host/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { type Migration, migrate } from './report-of.ts';

type Row = Record<string, unknown>;

const loose = (key: string | string[] = 'id') => table((row: Row) => row, { key: key as never });
const range = <Each>(length: number, each: (i: number) => Each): Each[] => Array.from({ length }, (_, i) => each(i));
const accounts = (length = 20) => loose().from(range(length, (i) => ({ id: i + 1, balance: 100 })));
const linesOf = (migration: Migration) => reportLines(migrate(migration).report);
const lossesOf = (migration: Migration) =>
  migrate(migration).report.losses.map(({ path, count, isDeclared }) => `${path} ${count}${isDeclared ? ' ok' : ''}`);

describe('The report of a migration', () => {
  it('shows a renamed table that was replaced by its declaration', () => {
    const ledger = loose();
    assert.deepEqual(linesOf({ stored: { entries: accounts(2) }, next: { ledger }, step: () => ({ ledger }) }), [
      'Migration from version 1 to 2:',
      '  entries (table): 2 rows, removed',
      '    fields: id, balance',
      '    1: { id: 1, balance: 100 } -> (none)',
      '    2: { id: 2, balance: 100 } -> (none)',
      '  ledger (table): 0 rows, new',
      'Lost: all 2 rows of entries',
    ]);
  });

  it('shows a renamed field that its default has reset, also within an object', () => {
    const limits = z.object({ daily: z.number().default(0) });
    const next = table(z.object({ id: z.number(), funds: z.number().default(0), limits }), { key: 'id' });
    const stored = { accounts: loose().from([{ id: 7, balance: 100, limits: { day: 5 } }]) };
    assert.deepEqual(
      linesOf({ stored, next: { accounts: next }, step: (old) => ({ accounts: next.from(old.accounts) }) }),
      [
        'Migration from version 1 to 2:',
        '  accounts (table): 1 -> 1 rows, 1 changed',
        '    fields: id, balance, limits.day -> id, funds, limits.daily',
        '    7: { balance: 100, limits.day: 5 } -> { funds: 0, limits.daily: 0 }',
        'Lost: 1 value of accounts.balance',
        'Lost: 1 value of accounts.limits.day',
      ],
    );
  });

  it('recognises renames, a Map that becomes a table, and another unit', () => {
    const [ledger, people] = [loose(), loose('login')];
    const users = new Map([
      ['ada', { euros: 12.34 }],
      ['bob', { euros: 5 }],
    ]);
    const step: Migration['step'] = (old) => ({
      ledger: old.entries,
      people: people.from(old.users as typeof users, ({ euros }, login) => ({ login, cents: Math.round(euros * 100) })),
      nextId: old.lastId,
    });
    const lines = linesOf({
      stored: { entries: accounts(), users, lastId: 20 },
      next: { ledger, people, nextId: 0 },
      step,
    });
    assert.deepEqual(
      lines.filter((line) => !line.includes('{')),
      [
        'Migration from version 1 to 2:',
        '  entries (table) -> ledger (table): 20 -> 20 rows',
        '    fields: id, balance',
        '  users (Map) -> people (table): 2 -> 2 rows, 2 changed',
        '    fields: euros -> login, cents',
        '    kept: euros * 100 -> cents',
        '  Other fields of the state:',
        '    fields: lastId -> nextId',
        '    kept: lastId -> nextId',
        'No data is lost.',
      ],
    );
  });

  it('finds the one row that a step has changed in place, and one that it has deleted', () => {
    const step: Migration['step'] = ({ accounts: rows }) => {
      rows.update(1234, { balance: 0 });
      rows.delete(77);
    };
    const migration = { stored: { accounts: accounts(3000) }, next: { accounts: loose() }, step };
    assert.deepEqual(lossesOf(migration), ['accounts[] 1', 'accounts.balance 1']);
    assert.match(linesOf(migration).join('\n'), /1234: \{ balance: 100 \} -> \{ balance: 0 \}/);
  });

  it('is not misled by equal values in a neighbouring field or collection', () => {
    const stored = { rows: [{ balance: 5, limit: 5 }] };
    assert.deepEqual(lossesOf({ stored, next: { rows: [] }, step: () => ({ rows: [{ limit: 5 }] }) }), [
      'rows.balance 1',
    ]);
    const ids = { users: accounts(), blocked: new Set([1, 2]) };
    const step: Migration['step'] = ({ users }) => ({ people: users, more: users });
    assert.deepEqual(lossesOf({ stored: ids, next: { people: loose(), more: loose() }, step }), ['blocked 2']);
  });

  it('follows a new key, a state that is a dictionary, and rows with hundreds of names', () => {
    const seats = loose(['row', 'seat']).from(
      range(100, (i) => ({ row: i % 10, seat: Math.floor(i / 10), isSold: i % 3 === 0 })),
    );
    const rekeyed = loose(['seat', 'row']);
    assert.deepEqual(
      lossesOf({ stored: { seats }, next: { seats: rekeyed }, step: (old) => ({ seats: rekeyed.from(old.seats) }) }),
      [],
    );
    assert.deepEqual(lossesOf({ initial: {}, stored: { a: 1, b: 2 }, next: {}, step: ({ a }) => ({ a }) }), [
      'state[] 1',
    ]);
    const rows = range(400, (i) => ({ id: i, [`k${i}`]: i }));
    const step: Migration['step'] = (old) => void delete old.rows[399].k399;
    assert.deepEqual(lossesOf({ stored: { rows }, next: { rows: [] }, step }).length, 1);
  });

  it('takes a joined key of a Map as kept if the row of the table has its parts', () => {
    const lines = loose(['owner', 'id']);
    const rows = range(50, (id) => ({ owner: `user${id % 7}`, id, qty: id % 3 }));
    const step: Migration['step'] = (old) => ({ lines: lines.from(old.lines) });
    const withPrefix = (prefix: string) => {
      const stored = { lines: new Map(rows.map((row) => [`${prefix}${row.owner}/${row.id}`, row])) };
      return lossesOf({ stored, next: { lines }, step });
    };
    assert.deepEqual([withPrefix(''), withPrefix('shop/')], [[], ['lines.$key 50']]);
  });

  it('counts a field that is no longer declared, even without a step, unless it has its initial value', () => {
    const initial = { entries: loose(), theme: 'light' };
    const stored = { entries: accounts(), theme: 'light' };
    assert.deepEqual(lossesOf({ initial, stored, next: { ledger: loose() } }), ['entries 20']);
  });

  it('takes each entry of drops for no more than it says', () => {
    const withDrops = (keep: number, ...drops: string[]) =>
      lossesOf({
        stored: { accounts: accounts() },
        next: { accounts: loose() },
        step: () => ({ accounts: loose().from(range(keep, (i) => ({ id: i + 1 }))) }),
        drops,
      });
    assert.deepEqual(withDrops(5, 'accounts[]', 'accounts.bal'), ['accounts.balance 5', 'accounts[] 15 ok']);
    assert.deepEqual(withDrops(0, 'accounts[]', 'accounts.balance'), ['accounts 20']);
    assert.deepEqual(withDrops(5, 'accounts'), ['accounts[] 15 ok', 'accounts.balance 5 ok']);
    for (const drops of [['accounts'], { 2: ['accounts'] }, { 1: 'accounts' }, null]) {
      const definition = { name: 'a', version: 2, state: () => ({}), commands: {}, drops };
      assert.throws(() => defineService(definition as never), { code: 'INVALID_DEFINITION', message: /write drops: / });
    }
  });

  it('names the same loss at any size if a step keeps few rows', () => {
    const kinds: Array<(rows: Row[]) => object> = [
      (rows) => loose().from(rows),
      (rows) => new Map(rows.map((row) => [row['id'], row])),
      (rows) => rows,
    ];
    for (const size of range(8, (i) => 300 + 3 * i)) {
      const rows = range(size, (id) => ({ id, owner: `user${id % 7}`, qty: id % 3, status: 'open' }));
      const kept = rows.filter(({ id }) => id % 37 === 1);
      for (const collect of kinds) {
        for (const name of ['orders', 'sales']) {
          const step = () => ({ [name]: collect(kept) });
          const losses = lossesOf({ stored: { orders: collect(rows) }, next: { [name]: collect([]) }, step });
          assert.deepEqual(losses, [`orders[] ${size - kept.length}`]);
        }
      }
    }
  });

  it('shows no hidden value, wherever it was or goes, and no control character', () => {
    const steps: Array<Migration['step']> = [
      () => ({ users: new Map(), card: new Map(), byName: new Map() }),
      (old) => ({ ...old, users: new Map([[1, { name: '\x1b[2J', pan: btoa(old.users.get(1).card.SECRET) }]]) }),
      (old) => ({ ...old, users: new Map([[1, { ...old.users.get(1), copy: 'a SECRET' }]]) }),
      (old) => ({ users: old.users, byName: new Map([...old.card].map(([key, value]) => [key, { value }])) }),
    ];
    for (const step of steps) {
      const stored = {
        users: new Map([[1, { name: '\x1b[2J', card: { SECRET: 'SECRET' } }]]),
        card: new Map([['SECRET', { SECRET: 'SECRET' }]]),
        byName: new Map([['card', 'SECRET']]),
      };
      const { report } = migrate({ stored, next: { users: new Map() }, step, hidden: ['card'] });
      assert(report.collections.some(({ examples }) => examples.join().includes('(hidden)')));
      assert.doesNotMatch(JSON.stringify(report), new RegExp(`SECRET|${btoa('SECRET')}`));
      assert(!reportLines(report).join().includes('\x1b'));
    }
  });

  it('is shortened to one message, and can still be confirmed', () => {
    const stored = Object.fromEntries(range(190, (i) => [`${'€'.repeat(30)}${i}`, [{ id: i }]]));
    const { report } = migrate({ stored, next: { other: 0 }, step: () => ({}) });
    const short = shortened(report);
    assert(Buffer.byteLength(JSON.stringify(short)) < 7000 && short.losses.length > 10);
    assert.deepEqual([report.losses.length, isAccepted(report, acceptedBy(short))], [190, true]);
  });
});
