import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import * as fc from 'fast-check';
import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { stateDifference } from '../../../src/cli/cluster/describe-kit.ts';
import type { ExclusivePublication } from '../../../src/client/mod.ts';
import { writeMemberCount } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { encode, roughLength, show } from '../../../src/kit/encoding/mod.ts';
import { changesOf, compare } from '../../../src/kit/history/differences.ts';
import { look } from '../../../src/kit/history/look.ts';
import { MemberLog } from '../../../src/kit/history/member-log.ts';
import { parsePath } from '../../../src/kit/history/path.ts';
import { RowChecks } from '../../../src/kit/history/row-checks.ts';
import { showValue } from '../../../src/kit/history/show-value.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { compareVersions } from '../../../src/kit/history/what-if.ts';
import { originOf } from '../../../src/kit/host/divergence/evidence.ts';
import { sampledLength } from '../../../src/kit/host/machine/sampled-length.ts';
import { encodedStateOf, writeSnapshot } from '../../../src/kit/host/machine/snapshot-stream.ts';
import { table } from '../../../src/kit/mod.ts';
import { NO_VALUE, TrackedState } from '../../../src/kit/state/mod.ts';
import { describeTables, holdPages, tablesIn } from '../../../src/kit/table/mod.ts';
import { RowCodec } from '../../../src/kit/table/row-codec.ts';
import { SimulatedService } from '../simulated-service.ts';
import { depot, type Item, items } from './depot.ts';

type State = ReturnType<typeof depot.state>;
const AT = { position: 0, timeMs: 0 };
const values = new Values([depot]);
const item = (id: number, count = 0): Item => ({ id, count, pin: 'secret' });
const large: State = { items: items.from(Array.from({ length: 20_000 }, (_, id) => item(id))) };
const pairs = table(
  (row: { a: string | number | bigint | boolean | null | Date | Uint8Array; b: number; n?: number }) => row,
  { key: ['a', 'b'] },
);
const text = (value: unknown): string => (value === NO_VALUE ? 'none' : showValue(values, value, 200).text);
const into = (lines: string[]) => (at: string, a: unknown, b: unknown) => lines.push(`${at}: ${text(a)} to ${text(b)}`);

function changesBy<S>(initial: S, path: string, handler: (state: S) => void): string[] {
  const state = new TrackedState(initial);
  handler(state.writable);
  const notes = state.notesAbout(parsePath(path));
  state.commit();
  const lines: string[] = [];
  if (notes !== undefined) {
    changesOf(values, state.raw, notes, parsePath(path), into(lines));
  }
  return lines;
}

function differences(before: unknown, after: unknown): string[] {
  const lines: string[] = [];
  compare(values, '', before, after, into(lines));
  return lines;
}

function withCount(id: number, count: number): State {
  const { raw } = new TrackedState(large);
  raw.items.update(id, { count });
  return raw;
}

/** Runs an action that may decode only so many rows. */
function decoding(test: TestContext, most: number, action: () => void): void {
  const { mock } = test.mock.method(RowCodec.prototype, 'decode');
  action();
  assert(mock.callCount() > 0 && mock.callCount() <= most, `${mock.callCount()} rows`);
}

describe('Looking at a table', () => {
  it('reads only what is shown', (test) =>
    decoding(test, 100, () => {
      const { value, children, next } = look(values, large, 'state.items', AT, { offset: 19_000, limit: 1 });
      assert.deepEqual(
        [value.type, value.size, children[0]!.path, next],
        ['table', 20_000, 'items.get(19000)', 19_001],
      );
      assert.match(value.text, /^Table \[\{ id: 0, count: 0, pin: \(hidden\) \}, .*…\]$/);
      assert.equal(look(values, large, 'items', AT, { search: '1234' }).children[0]!.key, '1234');
      assert.match(show(large), /^\{items: Table\(20000\) \[\{id: 0, .*\.\.\.$/);
      assert.equal(sampledLength(large), roughLength(large));
    }));

  it('pages through the keys that begin with a text', () => {
    const state = { pairs: pairs.from([1, 12, 1n, '0', '1', '1é', '21'].map((a) => ({ a, b: 0 }))) };
    const found: string[] = [];
    for (let offset: number | undefined = 0; offset !== undefined;) {
      const page = look(values, state, 'pairs', AT, { search: '1', offset, limit: 1 });
      found.push(page.children[0]!.key);
      offset = page.next;
    }
    assert.deepEqual(found, ['[1, 0]', '[1n, 0]', '["1", 0]', '["1é", 0]']);
  });

  it('gives every key a path that leads to its row and its history', async () => {
    const field = fc.oneof(
      fc.string(),
      fc.string({ unit: 'binary' }),
      fc.double({ noNaN: true }),
      fc.bigInt(),
      fc.constantFrom(null, true),
      fc.date({ noInvalidDate: true }),
      fc.uint8Array(),
    );
    await fc.assert(
      fc.property(field, (a) => {
        const state = { pairs: pairs.from([1, 2].map((b) => ({ a, b }))) };
        const { path } = look(values, state, 'pairs', AT, {}).children[1]!;
        assert.equal(look(values, state, `${path}.b`, AT, {}).value.text, '2');
        const changes = changesBy(state, path, ({ pairs }) => [1, 2].map((b) => pairs.update([a, b], { n: b })));
        assert.deepEqual(changes, [`${path}.n: none to 2`]);
      }),
    );
  });

  it('finds nothing under an impossible key', () => {
    for (const step of [
      'get(NaN)',
      'get([1, 2])',
      'get(Date(1-99-99))',
      `get("${'x'.repeat(2000)}")`,
      'entries()',
      'insert',
    ]) {
      assert.throws(() => look(values, large, `items.${step}`, AT, {}), { code: 'UNKNOWN_STATE_PATH' }, step);
    }
  });

  it('copies rows without their hidden fields', () =>
    assert.deepEqual(showValue(new Values([depot], true), items.from([item(1)]), 200).data, [
      { ...item(1), pin: '(hidden)' },
    ]));

  it('shows nothing of it if its key is hidden', () => {
    const keyed = table((row: Item) => row, { key: ['id', 'pin'] });
    const state = { keyed: keyed.from([item(1)]) };
    const change = (count: number) => (each: typeof state) => each.keyed.update([1, 'secret'], { count });
    assert.deepEqual(look(values, state, 'keyed', AT, { search: '1' }).children, []);
    assert.throws(() => look(values, state, 'keyed.get([1, "secret"])', AT, {}), /keyed is hidden/);
    assert.deepEqual(changesBy(state, '', change(1)), ['keyed: (hidden) to (hidden)']);
    assert.deepEqual(changesBy(state, '', change(0)), []);
    assert.deepEqual(changesBy(state, 'keyed.get([1, "secret"])', change(1)), []);
    assert.deepEqual(differences(state, { keyed }), ['keyed: (hidden) to (hidden)']);
  });
});

describe('The changes to a table', () => {
  it('are those between the start and the end of a call', (test) =>
    decoding(test, 100, () => {
      const handler = ({ items }: State): void => {
        items.update(7, { count: 1 });
        items.update(7, { count: 2, pin: 'other' });
        items.delete(3);
        items.delete(items.insert(item(-1)).id);
      };
      assert.deepEqual(changesBy(large, '', handler), [
        'items.get(3): { id: 3, count: 0, pin: (hidden) } to none',
        'items.get(7).count: 0 to 2',
        'items.get(7).pin: (hidden) to (hidden)',
      ]);
      assert.deepEqual(changesBy(large, 'items.get(3).count', handler), ['items.get(3).count: 0 to none']);
      assert.deepEqual(changesBy(large, 'items.get("7")', handler), []);
    }));

  it('equal those to a Map', async () => {
    const rows = fc
      .array(fc.tuple(fc.nat(20), fc.nat(1)))
      .map((list) => new Map(list.map(([id, count]) => [id, item(id, count)])));
    await fc.assert(
      fc.property(rows, rows, (a, b) => {
        const expected = differences(a, b).sort();
        assert.deepEqual(
          differences(
            items.from(a),
            items.from(b, ({ id, count, pin }) => ({ count, id, pin })),
          )
            .sort()
            .map((line) => line.split(':')[0]),
          expected.map((line) => line.split(':')[0]),
        );
        assert.deepEqual(differences(items.from(a), items.from(b)).sort(), expected);
        assert.deepEqual(differences(a, items.from(b)).sort(), expected);
      }),
    );
  });

  it('are found without decoding equal rows', (test) =>
    decoding(test, 20, () => {
      const other = withCount(12_345, 1);
      const entry = { position: 0, nowMs: 0, isLeader: true };
      assert.deepEqual(differences(large, other), ['items.get(12345).count: 0 to 1']);
      assert.notEqual(originOf(entry, large).fields['state.items'], originOf(entry, other).fields['state.items']);
    }));

  it('are checked before a deploy, with a sample of the other rows', (test) => {
    const stored = { pairs: pairs.from(large.items, ({ id }) => ({ a: id, b: 0, n: 0 })) };
    const replayed = new TrackedState(stored).raw;
    replayed.pairs.update([12_345, 0], { n: Number.NaN });
    const checks = new RowChecks(new Set(['b']), new Set(['pairs', 'a', 'n']));
    decoding(test, 5000, () =>
      assert.deepEqual(checks.findProblems(stored, stored, replayed, false), [
        "The new code stores NaN: 'n' in state.pairs.",
        "Rows have 'b' in state.pairs, which the new code no longer mentions.",
      ]),
    );
  });

  it('are named by table if only the start of two snapshots is known', () => {
    const [a, b] = [large, withCount(5, 1)].map((state) => {
      const messages: Uint8Array[] = [];
      const offer = (buffer: AtomicBuffer, offset: number, length: number) =>
        messages.push(buffer.copyBytes(offset, length));
      const publication = { maxMessageLength: 65_536, offer } as unknown as ExclusivePublication;
      const tables = tablesIn(state);
      const header = { format: 6, service: 'depot', serviceVersion: 1 };
      Array.from(
        writeSnapshot(header, encode({ tables: describeTables(tables) }), publication, holdPages(tables.values())),
      );
      return messages;
    });
    assert.equal(stateDifference(a!, b!), 'state.items.get(5).count is 0 instead of 1');
    assert.match(stateDifference(a!.slice(0, 5), b!.slice(0, 5))!, /^state\.items has 20000 rows with hash /);
  });

  it('need not be read to find the releases of a snapshot, wherever the reader stops in them', () => {
    const messages: Uint8Array[] = [];
    const offer = (buffer: AtomicBuffer, offset: number, length: number) =>
      messages.push(buffer.copyBytes(offset, length));
    const publication = { maxMessageLength: 2048, offer } as unknown as ExclusivePublication;
    const [header, state] = [{ format: 7, service: 'depot', serviceVersion: 1 }, encode({ releases: 1 })];
    Array.from(writeSnapshot(header, state, publication, holdPages(tablesIn(large).values()).slice(0, 2)));
    assert(messages.length > 10);
    for (let count = 3; count <= messages.length; count++) {
      assert.deepEqual(encodedStateOf(messages.slice(0, count)), state);
    }
  });

  it('are compared by what-if, whose versions share no writes', async () => {
    const original = { ...depot, state: () => large };
    const other = {
      ...depot,
      commands: { add: (state: State, id: number) => void state.items.update(id, { count: 1 }) },
    };
    const found = await compared(original, other, [7, 7, 8]);
    assert.deepEqual([found.callCount, found.differentCallCount], [3, 1]);
    assert.deepEqual(
      found.values.map(({ path, before, after }) => [path, before?.text, after?.text]),
      [['items.get(7).count', '2', '1']],
    );
  });

  it('are reviewed from a later position if a recent call has made them fit a unique index', async () => {
    const original = { ...depot, state: () => ({ items: items.from([item(1), item(2)]) }) };
    const other = {
      ...depot,
      state: () => ({ items: table((row: Item) => row, { key: 'id', unique: { byCount: 'count' } }) }),
    };
    const found = await compared(original, other, Array(30).fill(1), { reviewMs: 20_000 });
    assert(found.callCount > 0 && found.callCount < 30, `${found.callCount} calls`);
    assert.match(found.warnings.join(), /does not accept the earlier state/);
  });
});

async function compared(original: typeof depot, other: object, added: number[], options = {}) {
  const simulated = new SimulatedService(original, { seed: 1, memberCount: 1 });
  const client = await simulated.connect<typeof depot>();
  for (const id of added) {
    await simulated.settled(client.add(id));
  }
  const { platform } = simulated.cluster.leader!.host.process('tool');
  writeMemberCount('/', { members: 1, format: 6 }, platform);
  using log = new MemberLog(platform, '/');
  const codeOf = (service: object) => ({
    service: service as AnyService,
    module: '',
    determinismGuard: false,
    values,
    warnings: [],
  });
  return compareVersions(log, [codeOf(original), codeOf(other)], { other: '', ...options }, () => {});
}
