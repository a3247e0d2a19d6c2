import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type CallError, defineService } from '../../src/kit/mod.ts';
import { mockCluster } from '../../src/kit/testing/mod.ts';
import { ADA, ADMIN, BOB, VISITOR, wallets } from './wallets.ts';

const FORBIDDEN = { code: 'FORBIDDEN_CALL', outcome: 'not applied' };

describe('access rules', () => {
  it('admits each kind of caller to its own calls, and nobody to a call without a rule', () => {
    const mock = mockCluster(wallets);
    const allowedTo = (options: Parameters<typeof mock.call>[2]) =>
      ['me', 'count', 'deposit', 'settle', 'bill', 'repair', 'forgotten']
        .filter((name) => {
          try {
            mock.call(name, 1, options);
            return true;
          } catch (error) {
            assert.match((error as CallError).code, /^(FORBIDDEN_CALL|UNAUTHENTICATED)$/);
            return false;
          }
        })
        .join(' ');
    assert.equal(allowedTo({}), 'me count settle');
    assert.equal(allowedTo({ credential: 'client:shop' }), 'me count settle');
    assert.equal(allowedTo({ credential: 'client:billing' }), 'me count settle bill');
    assert.equal(allowedTo({ credential: 'operator:eve' }), 'me count settle bill repair');
    assert.equal(allowedTo({ credential: 'gateway:billing' }), 'me');
    for (const credential of [undefined, 'gateway:web', 'operator:eve']) {
      assert.equal(allowedTo({ credential, ...ADA }), 'me count deposit');
      assert.equal(allowedTo({ credential, ...VISITOR }), 'me');
    }
    for (const credential of ['client:billing', 'worker:mail', 'a custom principal']) {
      assert.equal(allowedTo({ credential, ...ADA }), '');
      assert.equal(allowedTo({ credential, ...VISITOR }), 'me');
    }
  });

  it('ignores what the input says about the user', () => {
    const mock = mockCluster(wallets);
    assert.throws(() => mock.call('ban', { owner: 'bob', isAdmin: true, ...ADMIN }, ADA), FORBIDDEN);
    assert.deepEqual(mock.state.banned, new Set());
    mock.ban({ owner: 'bob' }, ADMIN);
    assert.deepEqual(mock.state.banned, new Set(['bob']));
  });

  it('checks the caller, then the input, then the condition', () => {
    const mock = mockCluster(wallets);
    assert.throws(() => mock.call('balance', 5, VISITOR), { code: 'UNAUTHENTICATED' });
    assert.throws(() => mock.call('balance', 5, ADA), { code: 'INVALID_INPUT' });
    assert.throws(() => mock.balance('bob', ADA), FORBIDDEN);
    assert.equal(mock.balance('ADA', ADA), 0);
  });

  it('denies unless the condition returns true, and undoes what it wrote', () => {
    const mock = mockCluster(
      defineService({
        name: 'counter',
        state: () => ({ runs: 0 }),
        commands: {
          run: {
            access: 'anyone',
            when: (state, input) => ++state.runs && (input === 'later' ? Promise.reject() : input),
            handle: () => {},
          },
        },
      }),
    );
    assert.throws(() => mock.call('run', 'truthy'), FORBIDDEN);
    assert.throws(() => mock.call('run', 'later'), { code: 'ASYNC_CALLBACK' });
    assert.equal(mock.state.runs, 0);
  });

  it('validates users', () => {
    const mock = mockCluster(wallets);
    assert.deepEqual(mock.me(undefined, ADA), { id: 'ada', isAdmin: false });
    for (const user of [{ id: '' }, { id: 'ada', isAdmin: 'yes' }, { id: 'ada', photo: 'x'.repeat(2048) }]) {
      assert.throws(() => mock.call('me', undefined, { user }), { code: 'INVALID_USER' });
    }
  });

  it('gives a stored result only to its owner', () => {
    const mock = mockCluster(wallets);
    const idempotencyKey = 'k';
    assert.equal(mock.deposit(5, { ...ADA, idempotencyKey, credential: 'gateway:a' }), 5);
    assert.equal(mock.deposit(5, { ...ADA, idempotencyKey, credential: 'gateway:b' }), 5);
    assert.equal(mock.deposit(7, { ...BOB, idempotencyKey, credential: 'gateway:a' }), 7);
    assert.throws(() => mock.deposit(5, { ...ADA, idempotencyKey, credential: 'client:shop' }), FORBIDDEN);
    assert.equal(mock.settle(undefined, { idempotencyKey }), 'secret');
    assert.throws(() => mock.settle(undefined, { ...VISITOR, idempotencyKey }), FORBIDDEN);
  });

  it('does not store a denial under the idempotency key', () => {
    const mock = mockCluster(wallets);
    const ban = (isAdmin: boolean) => mock.ban({ owner: 'bob' }, { user: { id: 'ada', isAdmin }, idempotencyKey: 'k' });
    assert.throws(() => ban(false), FORBIDDEN);
    ban(true);
    assert(mock.state.banned.has('bob'));
  });

  it('filters the history of a topic by the current state', () => {
    const mock = mockCluster(wallets);
    mock.deposit(1, ADA);
    mock.deposit(2, BOB);
    assert.deepEqual(mock.published('deposits', BOB), [{ owner: 'bob', balance: 2 }]);
    mock.ban({ owner: 'bob' }, ADMIN);
    assert.deepEqual(mock.published('deposits', BOB), []);
    assert.throws(() => mock.published('audit', BOB), FORBIDDEN);
  });
});
