import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import * as Messages from '../../../src/kit/client/messages.ts';
import { openClient } from '../../../src/kit/client/messages.ts';
import { CallsEncoder, FollowEncoder, MessageHeaderEncoder, UnfollowEncoder } from '../../../src/kit/codecs/mod.ts';
import { type CallBatch, encode, encodeCall } from '../../../src/kit/encoding/mod.ts';
import { decodeMessage } from '../../../src/kit/host/machine/client-messages.ts';
import { defineService, type Validator } from '../../../src/kit/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import * as Orders from '../../sbe/generated/mod.ts';
import { ScriptedService } from './core-script.ts';

/** What zod, valibot and arktype make, in its simplest form. */
const percentage: Validator<number, string> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) =>
      /^\d{1,2}%$/.test(String(value))
        ? { value: Number.parseInt(String(value), 10) }
        : { issues: [{ message: 'not a percentage', path: ['rates', { key: 0 }] }] },
  },
};

const later: Validator<number> = {
  '~standard': { version: 1, vendor: 'test', validate: (value) => Promise.resolve({ value: Number(value) }) },
};

const rates = defineService({
  name: 'rates',
  state: () => ({ rates: [] as number[], quantity: 0 }),
  commands: {
    add: { input: percentage, handle: (state, rate) => state.rates.push(rate) },
    addLater: { input: later, handle: (state, rate) => state.rates.push(rate) },
    /** The input is a message of the user's own SBE schema. */
    order(state, bytes: Uint8Array) {
      const order = new Orders.NewOrderDecoder();
      if (!order.wrapAndApplyHeader(sbeBuffer(bytes), 0, new Orders.MessageHeaderDecoder())) {
        throw new TypeError('not a NewOrder');
      }
      state.quantity += order.quantity();
      return state.quantity;
    },
  },
  queries: { rates: (state) => state.rates },
});

describe('the input of a command', () => {
  it('does not reach the handler when the validator refuses it', () => {
    const service = new ScriptedService(rates);
    assert.deepEqual(service.call(service.open(), 1, [['add', '7%'], ['add', 7], ['rates']]), [
      [1, 0, 1],
      [2, 1, ['INVALID_INPUT', [{ message: 'not a percentage', path: 'rates.0' }]]],
      [3, 0, [7]],
    ]);
    assert.deepEqual(service.errors, []);
  });

  it('cannot have an asynchronous validator', () => {
    const service = new ScriptedService(rates);
    assert.match(JSON.stringify(service.call(service.open(), 1, [['addLater', 7]])), /"ASYNC_CALLBACK",.*asynchronous/);
  });

  it('can be an SBE message of the user, as bytes', () => {
    const buffer = sbeBuffer(new Uint8Array(256));
    const order = new Orders.NewOrderEncoder().wrapAndApplyHeader(buffer, 0, new Orders.MessageHeaderEncoder());
    order.quantity(42).fillsCount(0);
    const service = new ScriptedService(rates);
    assert.deepEqual(service.call(service.open(), 1, [['order', buffer.u8.subarray(0, order.limit)]]), [[1, 0, 42]]);
  });
});

describe('messages of service clients', () => {
  const header = new MessageHeaderEncoder();
  const buffer = () => sbeBuffer(new Uint8Array(256));
  const calls = new CallsEncoder().wrapAndApplyHeader(buffer(), 0, header).clientId(1).firstSequence(2).acknowledged(1);
  calls.putPayload(encode([['a', 5]]));

  it('are decoded', () => {
    assert.deepEqual(decodeMessage(calls.buffer, 0, calls.limit), {
      kind: 'calls',
      clientId: 1,
      firstSequence: 2,
      acknowledged: 1,
      calls: [['a', 5]],
      payload: encode([['a', 5]]),
    });
    const follow = new FollowEncoder().wrapAndApplyHeader(buffer(), 0, header).number(-1).putPayload(encode('news'));
    assert.deepEqual(decodeMessage(follow.buffer, 0, follow.limit), { kind: 'follow', topic: 'news', number: -1 });
    const unfollow = new UnfollowEncoder().wrapAndApplyHeader(buffer(), 0, header).putPayload(encode(5));
    assert.equal(decodeMessage(unfollow.buffer, 0, unfollow.limit), undefined);
  });

  it('are recognised as malformed when they are truncated or damaged, whatever follows them in the log', async () => {
    for (let length = 0; length < calls.limit; length++) {
      const message = decodeMessage(calls.buffer, 0, length);
      assert.deepEqual(message?.kind === 'calls' ? message.calls : undefined, message && [undefined]);
    }
    const change = fc.tuple(fc.nat(calls.limit - 1), fc.nat(255));
    await fc.assert(
      fc.property(fc.array(change, { maxLength: 4 }), (changes) => {
        const bytes = Uint8Array.from(calls.buffer.u8);
        for (const [index, value] of changes) {
          bytes[index] = value;
        }
        const service = new ScriptedService(rates);
        const message = decodeMessage(sbeBuffer(bytes), 0, calls.limit);
        if (message?.kind === 'calls') {
          service.call(service.open(), message.firstSequence, message.calls, message.acknowledged);
        }
      }),
      { numRuns: 2000 },
    );
  });
});

it('a message of another schema, or whose header claims fewer fields than it needs, or more bytes than it has, is not of a client', () => {
  const bytes = openClient(7);
  const kindWith = (blockLength: number) => {
    const changed = new Uint8Array(64);
    changed.set(bytes.with(0, blockLength));
    return decodeMessage(sbeBuffer(changed), 0, bytes.length)?.kind;
  };
  assert.equal(decodeMessage(sbeBuffer(bytes.with(4, 0)), 0, bytes.length), undefined);
  assert.deepEqual([0, bytes[0]!, bytes[0]! + 1].map(kindWith), [undefined, 'openClient', undefined]);
});

describe('the input in a message of a client', () => {
  const arrived = (input: unknown, missing = 0) => {
    const bytes = Messages.calls({ clientId: 1, firstSequence: 1, acknowledged: 0, calls: [encodeCall('a', input)] });
    return (decodeMessage(sbeBuffer(bytes), 0, bytes.length - missing) as CallBatch).calls[0];
  };

  it('may be long, but neither reach beyond the message nor have keys whose hashes collide', () => {
    assert.deepEqual([arrived('x'.repeat(100_000)), arrived('abc', 1)], [['a', 'x'.repeat(100_000)], undefined]);
    assert.match(
      `${arrived(new Map(Array.from({ length: 64 }, (_, n) => [BigInt(n) << 64n, n])))}`,
      /too many keys like/,
    );
  });
});
