import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkEncoded, decode, encode, encodeState } from '../../../src/kit/encoding/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { ledger } from '../ledger.ts';
import { ScriptedService } from './core-script.ts';

const deposit = ['deposit', { account: 'ada', amount: 5n }];
const transfer = ['transfer', { from: 'ada', to: 'bob', amount: 1n }];

describe('a snapshot of a service', () => {
  it('contains the state, clients with their results, timers and topics', () => {
    const service = new ScriptedService(ledger);
    const id = service.open();
    const answers = service.call(id, 1, [deposit, transfer]);
    const before = service.snapshot();
    service.restart();
    assert.deepEqual(service.snapshot(), before);
    assert.deepEqual(service.call(id, 1, [deposit, transfer]), answers);
    assert.equal(service.core.topics.page('transfers', 0, 1000).messages.length, 1);
    service.advance(86_400_000);
    assert.equal((service.core.state.raw as ReturnType<typeof ledger.state>).reminded.length, 1);
  });

  it('is the same on a member that has restarted and on one that has not', () => {
    const [steady, restarted] = [new ScriptedService(ledger), new ScriptedService(ledger)];
    for (let round = 0; round < 10; round++) {
      for (const service of [steady, restarted]) {
        const id = service.open();
        service.call(id, 1, [deposit, transfer]);
        service.advance(20_000_000);
      }
      restarted.restart();
      assert.deepEqual(restarted.snapshot(), steady.snapshot());
    }
  });

  it('may be longer than the 1 GiB of any other value', () => {
    const files = [new Uint8Array(1024), new Uint8Array(2 ** 30 - 512)];
    const bytes = encodeState(files);
    checkEncoded(bytes);
    assert.ok(bytes.length > 2 ** 30);
  });

  it('of an older version is migrated step by step', () => {
    const old = new ScriptedService(defineService({ name: 'list', state: () => ({ items: ['a'] }), commands: {} }));
    const latest = defineService({
      name: 'list',
      version: 4,
      state: () => ({ names: new Map<string, number>(), total: 0 }),
      commands: {},
      migrate: {
        1: ({ items }: { items: string[] }) => ({ names: new Map(items.map((it) => [it, 1])) }),
        // Version 3 had the same state as version 2.
        3(state: { names: Map<string, number>; total?: number }) {
          state.total = state.names.size;
        },
      },
    });
    old.restart(latest);
    assert.deepEqual(old.core.state.raw, { names: new Map([['a', 1]]), total: 1 });
  });

  it('gets the fields that were added to the state since, and none that a handler has deleted', () => {
    const commands = {
      end: (state: { isOpen?: boolean }) => {
        delete state.isOpen;
      },
    };
    const list = (state: () => object) => defineService({ name: 'list', state, commands });
    const service = new ScriptedService(list(() => ({ isOpen: true })));
    service.call(service.open(), 1, [['end', undefined]]);
    service.restart(list(() => ({ isOpen: true, names: new Set(), count: 0 })));
    assert.deepEqual(service.core.state.raw, { names: new Set(), count: 0 });
  });

  it('of a release that did not store the initial fields gets all missing ones', () => {
    const list = (state: () => object) => defineService({ name: 'list', state, commands: {} });
    const service = new ScriptedService(list(() => ({ names: ['ada'] })));
    const { initialFields: _, ...older } = decode(service.snapshot()) as Record<string, unknown>;
    service.restart(
      list(() => ({ names: [], count: 0 })),
      encode(older),
    );
    assert.deepEqual(service.core.state.raw, { names: ['ada'], count: 0 });
  });

  it('is refused when a migration step throws, or returns a value that is not plain data', () => {
    const old = new ScriptedService(defineService({ name: 'list', state: () => ({ items: ['a'] }), commands: {} }));
    const refuses = (step: () => object, error: object) => {
      const state = (): object => ({});
      const latest = defineService({ name: 'list', version: 2, state, commands: {}, migrate: { 1: step } });
      assert.throws(() => old.restart(latest), error);
    };
    const fail = () => {
      throw new TypeError('no items');
    };
    const message = /^migrate\[1\] of service 'list' has failed for the state of a snapshot from version 1: no items/;
    refuses(fail, { code: 'INVALID_SNAPSHOT', message });
    refuses(() => ({ later: Promise.resolve() }), { code: 'NOT_PLAIN_DATA', message: /^state\.later is/ });
  });

  it('is refused when it cannot be decoded', () => {
    const service = new ScriptedService(ledger);
    const message = /damaged: it does not decode\. If other members are running, run `aeron repair` for this one/;
    assert.throws(() => service.restart(ledger, service.snapshot().subarray(1)), { code: 'INVALID_SNAPSHOT', message });
  });

  it('is refused when it is of a newer version, another service or a later format', () => {
    const service = new ScriptedService(ledger);
    const refuses = (header: object, message: RegExp) =>
      assert.throws(() => service.restart(ledger, service.snapshot(), header), { code: 'INVALID_SNAPSHOT', message });
    refuses({ serviceVersion: 3 }, /from version 3 of service 'ledger', and this is version 1; run version 3 or later/);
    refuses({ service: 'chat' }, /from service 'chat', and this is 'ledger'/);
    refuses({ format: 99 }, /written by a later version of aeron-ts \(format 99/);
  });
});
