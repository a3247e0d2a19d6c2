import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { RowsAnswer, RowsQuestion } from '../../../src/kit/definition/mod.ts';
import { decodeSnapshot, encodeSnapshot, ServiceCore } from '../../../src/kit/host/mod.ts';
import { defineService, Rejection, table, tableTopic } from '../../../src/kit/mod.ts';
import { holdPages } from '../../../src/kit/table/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { randomOf, SEED } from './model.ts';

type Seat = { row: string; number: number; version: number };
const seats = table((seat: Seat) => seat, { key: ['row', 'number'] });
const seatOf = (id: number, version = 0) => ({ row: 'AÄ\0'[id % 3]!, number: id, version });
const hallOf = (options: Parameters<typeof tableTopic>[0] = {}) =>
  defineService({
    name: 'hall',
    limits: { maxResultLength: 4600 },
    state: () => ({ seats: seats.from(Array(200).keys(), (id) => seatOf(id)), other: seats }),
    topics: { seats: tableTopic<Seat>(options) },
    commands: {
      /** Deletes the seats of a negative version. */
      write(state, [rows, fails]: [Seat[], boolean?]) {
        for (const seat of rows) {
          const key = [seat.row, seat.number] as const;
          if (seat.version < 0) {
            state.seats.delete(key);
          } else if (state.seats.has(key)) {
            state.seats.update(key, seat);
          } else {
            state.seats.insert(seat);
          }
        }
        if (fails) {
          throw new Rejection('NO');
        }
      },
      other: (state) => void state.other.insert(seatOf(1)),
      publish: (_state, _input: undefined, ctx) => ctx.publish('seats', { kind: 'insert', row: seatOf(1) }),
    },
  });

describe('A tableTopic', () => {
  it('publishes the committed writes to its table, in order', () => {
    const hall = mockCluster(hallOf());
    hall.write([[seatOf(300), seatOf(300, 1), seatOf(5, -1), seatOf(301, -1)]]);
    assert.throws(() => hall.write([[seatOf(302)], true]), { code: 'NO' });
    hall.other();
    assert.throws(() => hall.publish(), { code: 'UNKNOWN_TOPIC', message: /remove this publish/ });
    assert.deepEqual(hall.published('seats'), [
      { kind: 'insert', row: seatOf(300) },
      { kind: 'update', row: seatOf(300, 1) },
      { kind: 'delete', row: seatOf(5) },
    ]);
  });

  it('cannot be misspelled in a test', () => {
    const hall = mockCluster(hallOf());
    // @ts-expect-error the compiler refuses it too
    assert.throws(() => hall.published('seat'), { code: 'UNKNOWN_TOPIC', message: /no topic 'seat', but: seats/ });
    assert.throws(() => hall.published('seats', { usr: null } as never), /unknown option 'usr'/);
  });

  it('gives a new subscriber each row and each change once, while calls write between its pages', () => {
    const random = randomOf(SEED);
    for (let round = 0; round < 10; round++) {
      const hall = mockCluster(hallOf({ history: 40 }));
      const copy = new Map<number, Seat>();
      let [answer, version, pageCount] = [undefined as RowsAnswer<Seat> | undefined, 0, 0];
      for (let question: RowsQuestion | undefined; !answer?.isComplete; pageCount++) {
        hall.write([Array.from({ length: random(12) }, () => seatOf(random(250), random(4) ? ++version : -1))]);
        answer = hall.call('aeron:rows:seats', question) as RowsAnswer<Seat>;
        for (const { kind, row } of answer!.changes) {
          assert.equal(copy.has(row.number), kind !== 'insert');
          assert.ok(kind === 'delete' || row.version > (copy.get(row.number)?.version ?? -1));
          assert.ok(kind === 'delete' ? copy.delete(row.number) : copy.set(row.number, row));
        }
        question = { cursor: answer!.cursor, after: answer!.after };
      }
      assert.ok(pageCount > 10);
      assert.deepEqual(copy, new Map(hall.state.seats.range().map((seat) => [seat.number, seat])));
    }
  });

  it('tells a subscriber whose changes it no longer has', () => {
    for (const calls of [[11], [6, 5]]) {
      const hall = mockCluster(hallOf({ history: 10 }));
      const place = hall.call('aeron:rows:seats');
      for (const length of calls) {
        assert.notEqual(hall.call('aeron:rows:seats', place), null);
        hall.write([Array.from({ length }, (_, id) => seatOf(id, 1))]);
      }
      assert.equal(hall.call('aeron:rows:seats', place), null);
    }
  });

  it('applies its access rule to the first rows as well', () => {
    const hall = mockCluster(hallOf({ access: 'client:reports' }));
    assert.ok(hall.call('aeron:rows:seats', undefined, { credential: 'client:reports' }));
    for (const options of [{ credential: 'client:web' }, { user: { id: 'eve' } }]) {
      assert.throws(() => hall.call('aeron:rows:seats', undefined, options), { code: 'FORBIDDEN_CALL' });
      assert.throws(() => hall.published('seats', options), { code: 'FORBIDDEN_CALL' });
    }
  });

  it('has a gap after a restart only if a migration has changed its table', () => {
    const first = hallOf();
    const core = new ServiceCore(first as never, first.state(), assert.fail);
    const newestAfter = (step: (old: ReturnType<typeof first.state>) => unknown) => {
      const [header, pages] = [
        { format: 7, service: 'hall', serviceVersion: 1 },
        holdPages(core.state.tables.values()),
      ];
      const next = { ...first, version: 2, migrate: { 1: step } };
      const { topics } = decodeSnapshot(next as never, header, encodeSnapshot(core), assert.fail, undefined, pages);
      return topics.page('seats', 0, 100).newest;
    };
    const steps = (['other', 'seats'] as const).map(
      (name) => (old: ReturnType<typeof first.state>) => void old[name].insert(seatOf(300)),
    );
    assert.deepEqual(steps.map(newestAfter), [0, 1]);
  });

  it('needs the name of a table, and has no condition', () => {
    const stray = defineService({ ...hallOf(), commands: {}, topics: { seat: tableTopic() } });
    assert.throws(() => mockCluster(stray), { code: 'INVALID_DEFINITION', message: /'seat'.*: seats, other/ });
    assert.throws(() => tableTopic({ access: 'user', when: () => true } as never), { code: 'INVALID_DEFINITION' });
  });
});

describe('The history of long rows', () => {
  const documents = table((row: { id: number; views: number; file: Uint8Array }) => row, { key: 'id' });
  const libraryOf = (maxStateLength: number, length: number) =>
    defineService({
      name: 'library',
      limits: { maxStateLength, maxResultLength: 5000 },
      state: () => ({ documents: documents.from([{ id: 1, views: 0, file: new Uint8Array(length) }]) }),
      topics: { documents: tableTopic() },
      commands: { view: (state, views: number) => void state.documents.update(1, { views }) },
    });
  const started = (maxStateLength: number, length: number, format?: 9) => {
    const service = libraryOf(maxStateLength, length);
    const core = new ServiceCore(service as never, service.state(), assert.ifError, format);
    const sender = { id: 1, encodedPrincipal: new Uint8Array(0) };
    const entry = { position: 1, nowMs: 0, isLeader: true };
    const clientId = core.openClient(sender, entry);
    const answers = { sendResults() {}, sendResumeFrom() {}, sendClientUnknown() {} };
    let sent = 0;
    /** Returns the number of changes that the history has afterwards. */
    const view = (count: number): number => {
      const calls = Array.from({ length: count }, (_, index) => ['view', (sent + index + 1) % 100]);
      core.call({ clientId, firstSequence: sent + 1, acknowledged: sent, calls }, sender, entry, answers);
      sent += count;
      const { messages, newest } = core.topics.page('documents', 0, Infinity);
      assert.equal(newest, sent);
      assert.equal(
        core.topics.length,
        messages.reduce((sum, { length }) => sum + length, 0),
      );
      return messages.length;
    };
    return { core, view };
  };

  it('has at most 32 MiB, and a quarter of the limit of the state', () => {
    assert.equal(started(1024 ** 3, 1_000_000).view(40), 33);
    assert.equal(started(420_000, 10_000).view(20), 10);
  });

  it('stops growing when the memory or the state is full, and refuses no write', () => {
    const { core, view } = started(1_000_000, 10_000);
    view(3);
    core.isGrowthLimited = true;
    assert.equal(view(10), 3);
    core.isGrowthLimited = false;
    core.stateLength = 1_000_000 - 55_000;
    assert.equal(view(10), 5);
  });

  it('keeps every change in log format 9, and is shortened by the first write after it', () => {
    const { core, view } = started(420_000, 10_000, 9);
    assert.equal(view(50), 50);
    core.useFormat(10);
    assert.equal(view(1), 10);
  });

  it('reaches a projection whatever the limit of results', () => {
    const answer = mockCluster(libraryOf(1024 ** 3, 900_000)).call('aeron:rows:documents');
    assert.equal((answer as RowsAnswer<{ file: Uint8Array }>)!.changes[0]!.row.file.length, 900_000);
  });
});
