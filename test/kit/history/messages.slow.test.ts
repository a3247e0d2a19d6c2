import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, describe, it } from 'node:test';
import * as fc from 'fast-check';
import { ROOT } from '../../../scripts/run.ts';
import { ClusterClient } from '../../../src/cluster/client/mod.ts';
import { messagesOf } from '../../../src/kit/history/mod.ts';
import { decodeSbe } from '../../../src/kit/history/sbe-message.ts';
import { ClusterNode } from '../../../src/launch/mod.ts';
import { parseSchema, sbeBuffer } from '../../../src/sbe/mod.ts';
import { MemberPlace } from '../../launch/place.ts';
import {
  HeartbeatEncoder,
  Kind,
  MessageHeaderEncoder,
  NewOrderDecoder,
  NewOrderEncoder,
  Side,
} from '../../sbe/generated/mod.ts';

const schema = parseSchema(readFileSync(join(ROOT, 'test/sbe/orders.xml'), 'utf8'));

function newOrder(): Uint8Array {
  const buffer = sbeBuffer(new Uint8Array(512));
  const order = new NewOrderEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
  order
    .orderId(2n ** 64n - 1n)
    .position(5)
    .parent(NewOrderDecoder.PARENT_NULL)
    .side(Side.BUY)
    .kind(Kind.LIMIT);
  order.flags(8).symbol('ACME').ratio(0.5).quantity(-3).urgency(2);
  order.limit_().mantissa(135n).exponent(-2).side(Side.SELL);
  const fills = order.fillsCount(1);
  fills.next().fillId(9);
  fills.partiesCount(1).next().partyId(4).partyName('ada');
  fills.note('\x1b[2J');
  order.legsCount(1).next().legId(6n);
  order.client('bob').putPayload(Uint8Array.of(1, 2));
  return buffer.u8.slice(0, MessageHeaderEncoder.ENCODED_LENGTH + order.encodedLength());
}

describe('An SBE message that is decoded by its schema', () => {
  it('has all that a generated encoder has written', () => {
    assert.deepEqual(decodeSbe(schema, newOrder()), {
      name: 'NewOrder',
      fields: {
        ...{
          orderId: 2n ** 64n - 1n,
          position: 5,
          parent: null,
          side: 'BUY',
          kind: 'LIMIT',
          flags: ['DAY'],
          symbol: 'ACME',
        },
        limit: { mantissa: 135n, exponent: -2, side: 'SELL' },
        ...{ venue: 'XAER', tier: 7, defaultSide: 'SELL', ratio: 0.5, quantity: -3, urgency: 2 },
        fills: [
          {
            fillId: 9,
            price: { mantissa: 0n, exponent: 0, side: 0 },
            parties: [{ partyId: 4, partyName: 'ada' }],
            note: '\x1b[2J',
          },
        ],
        ...{ legs: [{ legId: 6n }], client: 'bob', payload: Uint8Array.of(1, 2) },
      },
    });
  });

  it('has arrays of each type of number, single characters, and groups whose entries are empty', () => {
    const arrays = {
      int8: Int8Array.of(-1, 2),
      uint8: Uint8Array.of(255, 2),
      int16: Int16Array.of(-1, 2),
      uint16: Uint16Array.of(65_535, 2),
      int32: Int32Array.of(-1, 2),
      uint32: Uint32Array.of(2 ** 32 - 1, 2),
      int64: BigInt64Array.of(-1n, 2n),
      uint64: BigUint64Array.of(1n, 2n),
      float: Float32Array.of(0.5, 2),
      double: Float64Array.of(0.1, 2),
    };
    const counts = (...names: string[]) =>
      names.map((name) => `<type name="${name}" primitiveType="uint16"/>`).join('');
    const fieldsOf = (type: string, member: string, blockLength: number, { buffer }: ArrayBufferView) => {
      const xml = `<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="p" id="1" version="0"><types>
        <composite name="messageHeader">${counts('blockLength', 'templateId', 'schemaId', 'version')}</composite>
        <composite name="groupSizeEncoding">${counts('blockLength', 'numInGroup')}</composite>
        <type name="Pair" primitiveType="${type}" length="2"/>
        </types><sbe:message name="M" id="1">${member}</sbe:message></sbe:messageSchema>`;
      return decodeSbe(parseSchema(xml), Uint8Array.of(blockLength, 0, 1, 0, 1, 0, 0, 0, ...new Uint8Array(buffer)))
        .fields;
    };
    for (const [type, pair] of Object.entries(arrays)) {
      assert.deepEqual(fieldsOf(type, '<field name="a" id="1" type="Pair"/>', pair.byteLength, pair), { a: [...pair] });
    }
    assert.deepEqual(fieldsOf('char', '<field name="a" id="1" type="char"/>', 1, Uint8Array.of(65)), { a: 'A' });
    // A message may have a thousand entries more than bytes.
    const group = (count: number) => fieldsOf('char', '<group name="a" id="1"/>', 0, Uint16Array.of(0, count));
    assert.deepEqual(group(1012), { a: new Array(1012).fill({}) });
    assert.throws(() => group(1013), /before its last field/);
  });

  it('lacks what is newer than its version', () => {
    const old = new Uint8Array(8 + 68 + 4 + 4);
    old.set([68, 0, ...newOrder().subarray(2, 6), 1, 0]);
    const { fields } = decodeSbe(schema, old);
    assert.deepEqual(
      ['quantity', 'urgency', 'legs', 'client', 'payload'].filter((name) => name in fields),
      ['quantity', 'client'],
    );
  });

  it('is refused in words when it is damaged', async () => {
    const { length } = newOrder();
    assert.throws(() => decodeSbe(schema, newOrder().subarray(0, length - 1)), /before its last field/);
    await fc.assert(
      fc.property(fc.nat(length - 1), fc.constantFrom(0, 1, 127, 255), (index, byte) => {
        try {
          decodeSbe(schema, newOrder().fill(byte, index, index + 2));
        } catch (error) {
          assert.match((error as Error).message, /^(it ends after|its schema id is|the schema has no message)/);
        }
      }),
    );
  });
});

describe('The messages of a clustered service', () => {
  const place = new MemberPlace();
  after(() => place.remove());

  it('are listed newest first, with their times and sessions', async () => {
    const serviceModule = new URL('../../launch/dice-service.js', import.meta.url);
    await using node = await ClusterNode.launch({ ...place.components, services: [{ serviceModule }] });
    await using client = await ClusterClient.connect({
      aeronDirectoryName: node.aeronDirectoryName,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: place.ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '120s',
    });
    const startMs = Date.now();
    const heartbeat = sbeBuffer(new Uint8Array(8));
    new HeartbeatEncoder().wrapAndApplyHeader(heartbeat, 0, new MessageHeaderEncoder());
    // The long ones are fragmented, and fill more than the part of the log that is read at once.
    const long = Array.from({ length: 300 }, (_, index) => `${index}`.padEnd(4000));
    const answers = client.messages()[Symbol.asyncIterator]();
    for (const message of [...long, heartbeat.u8, newOrder(), 'hello, world']) {
      await client.send(message);
      await answers.next();
    }

    const source = { directory: dirname(place.clusterDir) };
    const [text, order, beat, ...rest] = messagesOf(source, { schema });
    assert.deepEqual([text!.content.text, text!.problem], ['"hello, world"', 'its schema id is 11375, not 901']);
    assert.match(order!.content.text, /^\{ orderId: 18446744073709551615n, .* note: "\\u001b\[2J"/);
    assert.deepEqual([order!.name, beat!.name, beat!.sessionId], ['NewOrder', 'Heartbeat', client.clusterSessionId]);
    assert(Math.abs(beat!.timeMs - startMs) < 120_000);
    assert.equal(rest.pop()!.kind, 'open');
    assert.deepEqual(rest.map(({ content }) => Number.parseInt(content.text.slice(1), 10)).reverse(), [...long.keys()]);
    assert.equal(
      [...messagesOf(source, { from: { position: beat!.position }, to: { position: order!.position } })].length,
      2,
    );
    assert.deepEqual([...messagesOf(source, { sessionId: 99 })], []);
  });
});
