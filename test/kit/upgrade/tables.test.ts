import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { NEWEST_FORMAT, PREVIOUS_FORMAT } from '../../../src/kit/encoding/mod.ts';
import type { CopyRequest } from '../../../src/kit/host/mod.ts';
import { table } from '../../../src/kit/mod.ts';
import { HostedService, PlayedThread } from '../host/hosted-service.ts';
import { BY_OWNER, type OrdersEdit, ordersRelease } from '../releases/orders.ts';

const SIZE = 1000;
const define = (edit?: OrdersEdit): AnyService => loadRelease(ordersRelease(edit), { asDefinition: true });
const first = define();
const after = (edit: OrdersEdit): AnyService => ({ ...define({ version: 2, ...edit }), previous: first });
const host = (program: object, thread?: PlayedThread) => new HostedService(program, ['a:1'], thread, false);

function filled(program: object, thread?: PlayedThread): HostedService {
  const member = host(program, thread).begin(first);
  member.call(['fill', [0, SIZE]]);
  return member;
}

/** Returns the version after the switch has ended. */
function finish(member: HostedService, until = (): boolean => false): number {
  for (let i = 0; i < 30 && member.timers.check !== undefined && !until(); i++) {
    member.expire('check');
    member.commit();
  }
  member.takeSent();
  return member.service.version;
}

/** Lets the member answer the last question in place of its copy. */
function answer(member: HostedService, { copies }: PlayedThread, elapsedMs = 1): void {
  const copy = copies[0]!;
  copy.messages.push({ kind: 'begins' });
  member.work();
  member.work(elapsedMs * 1e6);
  copy.answer(member.service.answer(copy.asked.at(-1)!.question as CopyRequest), elapsedMs);
  member.work();
}

/** Answers all questions that follow the migration. */
function answerRest(member: HostedService, thread: PlayedThread, elapsedMs = 1): void {
  for (let i = 0; i < 5 && !thread.copies[0]!.isClosed; i++) {
    answer(member, thread, elapsedMs);
  }
}

describe('Tables in an upgrade with previous', () => {
  const edits: Record<string, OrdersEdit> = {
    'a new index': { options: BY_OWNER },
    'a new key': { options: "key: ['owner', 'id']" },
    'a migration': {
      options: BY_OWNER,
      parts: "migrate: { 1(s) { s.orders.delete(3); } }, drops: { 1: ['orders[]'] }",
    },
  };
  for (const [name, edit] of Object.entries(edits)) {
    it(`end the same after ${name}, with or without a snapshot in the pause`, () => {
      const member = filled(after(edit));
      finish(member, () => member.service.upgrade.phase === 'paused');
      const loaded = host(after(edit)).startFrom(member);
      loaded.offers.push(...member.offers);
      member.commit();
      loaded.commit();
      assert.equal(member.service.version, 2);
      assert.deepEqual(loaded.service.replicated, member.service.replicated);
      assert.deepEqual(host(after(edit)).startFrom(member).service.replicated, member.service.replicated);
    });
  }

  it('need not be named by stateSchema', () => {
    const versionWith = (shape: z.ZodRawShape) => finish(filled({ ...after({}), stateSchema: z.object(shape) }));
    const shapes: z.ZodRawShape[] = [{ count: z.number() }, { orders: z.any() }, { count: z.string() }];
    assert.deepEqual(shapes.map(versionWith), [2, 2, 1]);
  });

  it('are scanned outside the time limit and the pause, even under many writes', () => {
    let checks = 0;
    const counted = (row: { id: number }) => {
      checks++;
      return row;
    };
    const thread = new PlayedThread();
    const member = filled(
      { ...after({}), state: () => ({ count: 0, total: 0, orders: table(counted, { key: 'id' }) }) },
      thread,
    );
    member.expire('check');
    answer(member, thread, 20_000);
    assert.equal(checks, 0);
    member.call(['fill', [SIZE, SIZE + 520]]);
    answerRest(member, thread, 25_000);
    assert.equal(checks, SIZE + 512);
    member.expire('check');
    member.commit();
    assert.match(JSON.stringify(member.takeSent()), /for about 20000 ms/);
    assert.deepEqual([finish(member), checks], [2, SIZE + 520]);
  });

  for (const later of [0, 600]) {
    it(`refuse a row written after the trial and before ${later} others, unless the migration converts it`, () => {
      const outcomes = [
        '',
        "migrate: { 1(s) { s.orders.update(500, { qty: 0 }); } }, drops: { 1: ['orders.qty'] }",
      ].map((parts) => {
        const thread = new PlayedThread();
        const member = filled(after({ refuses: 'row.qty < 0', parts }), thread);
        member.expire('check');
        answer(member, thread);
        member.call(['run', ['orders.update', 500, { qty: -1 }]], ['fill', [SIZE, SIZE + later]]);
        answerRest(member, thread);
        return [
          finish(member),
          /get\(500\)/.test(member.errors.join()),
          member.service.core.state.tables.get('orders')!.written,
        ];
      });
      assert.deepEqual(outcomes, [
        [1, true, undefined],
        [2, false, undefined],
      ]);
    });
  }

  it('are given up if too many written rows await their check', () => {
    const member = filled(after({}), new PlayedThread());
    member.expire('check');
    const store = member.service.core.state.tables.get('orders')!;
    member.service.core.state.tableLimits.heapLength = 100 * 1024;
    member.call(['fill', [SIZE, 2 * SIZE]]);
    assert.equal(store.written!.size, 101);
    member.work();
    assert.match(member.errors.join(), /more than 100 rows/);
    assert.deepEqual([finish(member), store.written], [1, undefined]);
  });

  it('get an index that takes too long by an upgrade with a stop', () => {
    const thread = new PlayedThread();
    const refused = filled(after({ options: BY_OWNER }), thread);
    refused.expire('check');
    answer(refused, thread, 31_000);
    assert.match(refused.errors.join(), /takes more than 30 s.*move to releases.*upgrade with a stop/);

    const restarted = host(define({ version: 2, options: BY_OWNER })).startFrom(refused);
    restarted.term();
    assert.equal(restarted.result('run', ['orders.byOwner.count']), SIZE);
  });
});

describe('A migration that loses rows', () => {
  const lossy = (drops: string): OrdersEdit => ({ parts: `migrate: { 1(s) { s.orders.delete(3); } }, ${drops}` });
  const adviceIn = (message: string): string => /`(drops: .*?)`/.exec(message)?.[1] ?? assert.fail(message);

  for (const size of [10, SIZE]) {
    it(`of ${size} with previous is refused until drops declares it`, () => {
      const upgraded = (edit: OrdersEdit) => {
        const member = new HostedService(after(edit), ['a:1'], undefined, true).begin(first);
        member.call(['fill', [0, size]]);
        const version = finish(member);
        member.work();
        return { version, errors: member.errors.join(), log: member.warnings.join('\n') };
      };
      const refused = upgraded(lossy(''));
      const declared = upgraded(lossy(adviceIn(refused.errors)));
      assert.deepEqual([refused.version, declared.version], [1, 2]);
      assert.match(declared.log, /Dropped, as declared: 1 row of orders$/);
      assert.doesNotMatch(declared.log, /user1/);
      assert.equal(upgraded({ fields: 'sales: orders' }).version, 1, 'a table that is left behind');
    });
  }

  it('is noticed in the pause if they were written after the trial', () => {
    const thread = new PlayedThread();
    const member = host(after(lossy('')), thread).begin(first);
    member.call(['fill', [0, 2]]);
    member.expire('check');
    answer(member, thread);
    answerRest(member, thread);
    member.call(['fill', [2, 4]]);
    assert.equal(finish(member), 1);
    assert.match(member.errors.join(), /loses 1 row of orders/);
  });

  it('is checked at a start from a snapshot', () => {
    const member = filled(first);
    const restart = (drops: string) => host(define({ version: 2, ...lossy(drops) })).startFrom(member);
    for (const drops of ['', 'drops: {}']) {
      assert.throws(() => restart(drops), { code: 'DATA_LOSS', message: /`drops: \{ 1: \['orders\[\]'\] \}`/ });
    }
    assert.deepEqual(restart("drops: { 1: ['orders[]'] }").errors, []);
  });
});

describe('Tables at a restart with an edited definition', () => {
  const restart = (member: HostedService, edit: OrdersEdit) => host(define(edit)).startFrom(member);

  it('gain and lose indexes, and count their length', () => {
    const member = filled(first);
    const indexed = restart(member, { options: BY_OWNER });
    const replayed = filled(define({ options: BY_OWNER }));
    assert.deepEqual(indexed.service.replicated, replayed.service.replicated);
    assert.deepEqual(restart(indexed, {}).service.replicated, member.service.replicated);
    assert.equal(indexed.result('run', ['orders.byOwner.count', { prefix: ['user1'] }]), SIZE / 2);
  });

  it('keep the hour of the previous log format, unless the code is switched', () => {
    const formats = [first, after({})].map((program) => {
      const member = host(program).begin(first);
      member.service.core.useFormat(PREVIOUS_FORMAT);
      member.call(['fill', [0, 1]]);
      member.commit();
      return [finish(member), member.service.format];
    });
    assert.deepEqual(formats, [
      [1, PREVIOUS_FORMAT],
      [2, NEWEST_FORMAT],
    ]);
  });

  it('refuse duplicates in a unique index, and another type without a migration', () => {
    assert.throws(() => restart(filled(first), { options: "key: 'id', unique: { byOwner: 'owner' }" }), /'user0'/);
    const withMap = host(define({ fields: 'orders: new Map()' })).begin();
    assert.throws(() => restart(withMap, {}), { code: 'STATE_MISMATCH', message: /orders\.from\(old\.orders\)/ });
  });
});
