import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { PREVIOUS_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { describeTables, holdPages, loadTables, storeOf, tablesIn } from '../../../src/kit/table/mod.ts';
import { HostedService } from '../host/hosted-service.ts';

// biome-ignore lint/suspicious/noExplicitAny: each edit has its own state
type Any = any;

const Plan = z.object({ id: z.int(), ends: z.date(), note: z.string().optional() });
const plansOf = (schema: z.ZodType = Plan, options: object = {}): Any =>
  table(schema as never, { key: 'id', indexes: { byEnd: 'ends' }, ...options } as never);
const stateWith =
  (fields: object = {}) =>
  () => ({ tickets: 100, seats: new Map(), plans: plansOf(), ...fields });

function define(parts: object = {}): Any {
  return defineService({
    name: 'shop',
    state: stateWith(),
    commands: {
      fill(state: Any, _: unknown, context: Any) {
        state.tickets -= 60;
        state.seats.set('A1', { price: 5 });
        for (const id of [1, 2, 3]) {
          state.plans.insert({ id, ends: new Date(1000 * id), note: 'paid' });
        }
        context.after(1e6, 'expire');
      },
      set: (state: Any, tickets: unknown) => void Object.assign(state, { tickets }),
      cancel: (state: Any, id: number) => state.plans.delete(id),
    },
    timers: { expire() {} },
    ...parts,
  } as never);
}

const first = define();
const host = (program: object): HostedService => new HostedService(program, ['a:1'], undefined, false);
const stateOf = ({ service }: HostedService): Any => service.core.state.raw;
const rowsOf = (member: HostedService): Any[] => [...member.service.core.state.tables.get('plans')!.rows()];

function filled(program: object = first, isEarlierFormat: boolean = false): HostedService {
  const member = host(program).begin(first);
  if (isEarlierFormat) {
    member.service.core.useFormat(PREVIOUS_FORMAT);
  }
  member.call(['fill']);
  member.offers.length = 0;
  return member;
}

/** Lets the leader try the switch to version 2. */
function upgraded(parts: object): HostedService {
  const member = filled(define({ version: 2, previous: first, ...parts }));
  for (let i = 0; i < 30 && member.timers.check !== undefined; i++) {
    member.expire('check');
    member.commit();
  }
  return member;
}

/** Applies the switch to version 2 as the log of an earlier leader has it. */
function replayed(parts: object): HostedService {
  const member = filled(define({ version: 2, previous: first, ...parts }), true);
  const entry = { position: member.cluster.logPosition, nowMs: 1000, isLeader: false };
  member.service.upgrade.apply({ kind: 'pause', version: 2 }, entry);
  member.service.upgrade.apply({ kind: 'resume', version: 2 }, entry);
  return member;
}

const EDITS: Record<string, readonly [edit: object, message: RegExp]> = {
  'renames a field': [{ state: () => ({ left: 100, seats: new Map(), plans: plansOf() }) }, /state\.tickets is stored/],
  'renames a table': [
    { state: () => ({ tickets: 100, seats: new Map(), offers: plansOf() }) },
    /state\.plans is stored/,
  ],
  'retypes a field': [
    { state: stateWith({ tickets: [] }) },
    /state\.tickets is a number, but the new code expects an array/,
  ],
  'renames a column': [
    { state: stateWith({ plans: plansOf(Plan.omit({ note: true }).extend({ memo: z.string().optional() })) }) },
    /state\.plans\.get\(1\) .* drops field 'note'/,
  ],
  'renames a required column': [
    { state: stateWith({ plans: plansOf(Plan.omit({ note: true }).extend({ memo: z.string() })) }) },
    /state\.plans\.get\(1\) .* field 'memo'/,
  ],
  'renames a field that stateSchema declares': [
    { stateSchema: z.object({ seats: z.map(z.string(), z.object({ cents: z.int() })) }) },
    /state\.seats.*cents does not match stateSchema/,
  ],
  'renames a timer': [{ timers: { release() {} } }, /timers\.expire was removed/],
};

describe('Code that does not fit the stored data is refused', () => {
  for (const [title, [edit, message]] of Object.entries(EDITS)) {
    it(`if it ${title}, at a start and with previous`, () => {
      const member = filled();
      for (const version of [1, 2]) {
        assert.throws(() => host(define({ ...edit, version })).startFrom(member), { code: 'STATE_MISMATCH', message });
      }
      assert.deepEqual(host(first).startFrom(member).service.replicated, member.service.replicated);
      const refused = upgraded(edit);
      assert.equal(refused.service.version, 1);
      assert.match(refused.errors.join(), message);
    });
  }

  it('until it has the version and the migration that the error asks for', () => {
    const [edit] = EDITS['renames a field']!;
    for (const member of [filled(), filled(first, true)]) {
      assert.throws(() => host(define(edit)).startFrom(member), /set version: 2 and convert the data in migrate\[1\]/);
      const migrate = { 1: ({ tickets, ...old }: Any) => ({ ...old, left: tickets }) };
      assert.equal(stateOf(host(define({ ...edit, version: 2, migrate })).startFrom(member)).left, 40);
    }
  });
});

describe('A migration that leaves an object in two places', () => {
  const queueing = (entry: (seat: object) => object) => ({
    state: stateWith({ queue: [] }),
    migrate: { 1: (old: Any) => ({ ...old, queue: [entry(old.seats.get('A1'))] }) },
  });

  it('is refused until it stores a copy', () => {
    const refused = upgraded(queueing((seat) => seat));
    assert.equal(refused.service.version, 1);
    assert.match(refused.errors.join(), /state\.seats\.get\('A1'\) and state\.queue\[0\] are the same object/);
    assert.deepEqual(stateOf(upgraded(queueing((seat) => ({ ...seat })))).queue, [{ price: 5 }]);
  });

  it('makes two of it in a replay of the previous format', () => {
    assert.deepEqual(stateOf(replayed(queueing((seat) => seat))).queue, [{ price: 5 }]);
  });
});

describe('Unchanged code starts', () => {
  let isLater = false;
  const schemas: Record<string, unknown> = {
    'has a limit that moves': Plan.extend({ ends: z.date().refine(() => !isLater) }),
    'removes a field that it requires': Plan.required().transform(({ note: _, ...row }) => row),
    'coerces and transforms': Plan.extend({
      id: z.coerce.number(),
      note: z.string().transform((it) => it.toUpperCase()),
    }),
    'throws later': (row: Any) => (isLater ? assert.fail('too old') : row),
    'changes its argument later': (row: Any) => Object.assign(row, isLater && { note: 'other' }),
  };
  for (const [title, schema] of Object.entries(schemas)) {
    it(`with a schema that ${title}`, () => {
      const program = define({ state: stateWith({ plans: plansOf(schema as z.ZodType) }) });
      for (const isEarlierFormat of [false, true]) {
        isLater = false;
        const member = filled(program, isEarlierFormat);
        isLater = true;
        assert.equal(rowsOf(member).length, 3);
        assert.deepEqual(host(program).startFrom(member).service.replicated, member.service.replicated);
      }
    });
  }

  it('if its handlers leave out a field of stateSchema', () => {
    for (const fee of [z.int(), z.int().default(0)]) {
      const program = define({
        stateSchema: z.object({ seats: z.map(z.string(), z.object({ price: z.int(), fee })) }),
      });
      assert.deepEqual(stateOf(host(program).startFrom(filled(program))).seats, new Map([['A1', { price: 5 }]]));
    }
  });

  for (const isEarlierFormat of [false, true]) {
    it(`with a value of another type, or beyond stateSchema${isEarlierFormat ? ', in the previous format' : ''}`, () => {
      const program = define({ stateSchema: z.object({ tickets: z.int().min(0) }) });
      const member = filled(program, isEarlierFormat);
      for (const tickets of [null, 'sold out', -1]) {
        member.call(['set', tickets]);
        assert.equal(stateOf(host(program).startFrom(member)).tickets, tickets);
      }
    });
  }
});

describe('A field with a default', () => {
  const Tiered = Plan.extend({ tier: z.string().default('free') });
  const tiersOf = (member: HostedService): string =>
    rowsOf(member)
      .map(({ tier }) => tier)
      .join();
  const FILLED = 'free,free,free';

  for (const options of [{ indexes: { byTier: 'tier' } }, { key: ['tier', 'id'] }]) {
    it(`reaches the stored rows with ${JSON.stringify(options)}, at a start and with previous`, () => {
      const edit = { state: stateWith({ plans: plansOf(Tiered, options) }) };
      const starts = [filled(), filled(first, true)].map((member) => host(define(edit)).startFrom(member));
      assert.deepEqual([...starts, upgraded(edit)].map(tiersOf), [FILLED, FILLED, FILLED]);
    });
  }

  it('reaches them at a start without an index, but in the previous format only by the step that the error quotes', () => {
    const edit = { state: stateWith({ plans: plansOf(Tiered) }) };
    assert.equal(tiersOf(host(define(edit)).startFrom(filled())), FILLED);
    const member = filled(first, true);
    assert.throws(() => host(define(edit)).startFrom(member), /set version: 2 .* `\{ plans: \(row\) => row \}`/);
    const next = { ...edit, version: 2, migrate: { 1: { plans: (row: Any) => row } } };
    assert.equal(tiersOf(host(define(next)).startFrom(member)), FILLED);
    const rolled = host(define({ ...next, previous: define(edit) })).startFrom(member);
    assert.deepEqual(rowsOf(rolled), rowsOf(member));
  });
});

describe('A row step that changes a date in place', () => {
  const extend = (row: Any): Any => {
    row.ends.setTime(row.ends.getTime() + 30);
    return row;
  };
  const parts = { migrate: { 1: { plans: extend } }, drops: { 1: ['plans.ends'] } };
  const endsOf = (member: HostedService): number[] => rowsOf(member).map(({ ends }) => ends.getTime());
  /** The check that the changelog describes. */
  const hasSoundIndex = (member: HostedService): boolean => {
    const { plans } = stateOf(member);
    const isFound = ({ id, ends }: Any): boolean =>
      plans.byEnd.scan({ prefix: [ends] }).some((row: Any) => row.id === id);
    return plans.byEnd.count() === plans.count() && plans.scan().every(isFound);
  };

  it('runs once at a start and with previous, also before a function of the state or another row step', () => {
    const start = (more: object): HostedService =>
      host(define({ version: 2, ...parts, ...more })).startFrom(filled(first, true));
    const beforeFunction = start({ version: 3, migrate: { 1: { plans: extend }, 2: () => {} } });
    for (const member of [start({}), upgraded(parts), beforeFunction]) {
      assert.deepEqual([endsOf(member), hasSoundIndex(member)], [[1030, 2030, 3030], true]);
    }
    const EPOCH = new Date(0);
    const reset = (row: Any): Any => ({ ...row, ends: EPOCH });
    assert.deepEqual(
      endsOf(start({ version: 3, migrate: { 1: { plans: reset }, 2: { plans: extend } } })),
      [30, 30, 30],
    );
  });

  it('is refused while the log has the previous format', () => {
    const { upgrade } = filled(define({ version: 2, previous: first, ...parts }), true).service;
    upgrade.apply({ kind: 'pause', version: 2 }, { position: 1000, nowMs: 1000, isLeader: true });
    assert.match(Object(upgrade.judge(undefined, () => true)).message, /Start all members with this aeron-ts/);
  });

  it('runs twice in a replay of that format, and a step with `from` corrects the rows and the index', () => {
    const member = replayed(parts);
    assert.deepEqual([endsOf(member), hasSoundIndex(member)], [[1060, 2060, 3060], false]);
    member.call(['cancel', 1]);
    const plans = plansOf();
    const correct = (row: Any): Any => ({ ...row, ends: new Date(row.ends.getTime() - 30) });
    const migrate = { 2: (old: Any) => ({ ...old, plans: plans.from(old.plans, correct) }) };
    const corrected = host(define({ version: 3, migrate, drops: { 2: ['plans.ends'] } })).startFrom(member);
    assert.deepEqual([endsOf(corrected), hasSoundIndex(corrected)], [[2030, 3030], true]);
  });
});

describe('A snapshot that does not state the size of an index with stale entries', () => {
  it('opens with each entry in its own index', () => {
    const rows = Array.from({ length: 2000 }, (_, id) => ({ id, ends: new Date(id), note: 'paid' }));
    const indexes = { byId: 'id', byEnd: 'ends', byNote: 'note' };
    for (const staleCounts of [
      [0, 1, 0],
      [900, 0, 0],
      [0, 0, 900],
      [3, 900, 5],
    ]) {
      const [a, b] = [1, 2].map(() => plansOf(Plan, { indexes }).from(rows));
      const tables = tablesIn({ a, b });
      for (const [i, count] of staleCounts.entries()) {
        const store = storeOf(a)!;
        const index = store.indexes[i + 1]!;
        for (const row of rows.slice(0, count)) {
          index.tree.set(`${store.fieldsOf(index, row)}stale ${row.id}`, Uint8Array.of(1));
        }
      }
      const described = describeTables(tables);
      const unstated = described.map((each) => ({
        ...each,
        indexes: each.indexes.map(({ size: _, ...spec }) => spec),
      }));
      assert.deepEqual(describeTables(tablesIn(loadTables({}, unstated, holdPages(tables.values())))), described);
    }
  });
});

describe('A migration that has lost rows without declaring it', () => {
  it('loses them again in a replay of the previous format', () => {
    const member = replayed({ migrate: { 1: (old: Any) => ({ ...old, seats: new Map() }) } });
    assert.deepEqual([member.service.version, stateOf(member).seats.size, member.errors], [2, 0, []]);
  });
});
