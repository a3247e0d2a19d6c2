import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { AtomicBuffer } from '../../src/agrona/internal.ts';
import { DatagramBatch } from '../../src/driver/media/datagram-batch.ts';
import { DatagramJoiner, DatagramSplitter } from '../../src/driver/media/datagram-pieces.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { type LinkFaults, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { PieceFlyweight } from '../../src/protocol/internal.ts';
import { LongLink, MB, MS } from './long-link.ts';

function open(faults: Partial<LinkFaults>, options: GivenDriverOptions = {}, receiverCount = 1) {
  const errors = new Set<string>();
  const sender = { ...options, errorHandler: (error: unknown) => errors.add(String(error)) };
  const receivers = Array.from({ length: receiverCount }, () => options);
  return { link: new LongLink({ latencyNs: MS, bandwidth: MB, ...faults }, { sender, receivers }), errors };
}

describe('A stream on a path that loses long packets', () => {
  for (const [mtu, length] of [
    [1420, 1344],
    [1280, 1184],
    [576, 480],
  ] as const) {
    for (const adaptiveCongestionControl of [false, true]) {
      it(`arrives at an MTU of ${mtu}, and names a length that fits (adaptive: ${adaptiveCongestionControl})`, () => {
        const { link, errors } = open({ mtu }, { adaptiveCongestionControl });
        const [reception] = link.stream({ intervalNs: 20 * MS, term: '256k' });
        link.run(adaptiveCongestionControl ? 3 : 6);
        assert.equal(link.run(1).cost, 1);
        assert.equal(reception!.delaysMs.length, 50);
        assert.match([...errors].join(), new RegExp(`to 10.0.0.2: .* sent in pieces. Set aeron.mtu.length=${length} `));
      });
    }
  }

  it('loses nothing and reports nothing with that length, although its frames stay longer', () => {
    const { link, errors } = open({ mtu: 1280 }, { mtuLength: 1184 });
    const [reception] = link.stream({ intervalNs: 20 * MS, params: '|mtu=1408', term: '256k' });
    assert.equal(link.run(4).cost, 1);
    assert(reception!.delaysMs.length > 180);
    assert.deepEqual([...errors], []);
  });

  it('is repaired soon although nothing but long messages follows', () => {
    const { link } = open({}, { adaptiveCongestionControl: true });
    const [reception] = link.stream({ intervalNs: 20 * MS, term: '256k' });
    link.run(3);
    link.setPath({ mtu: 1280 });
    link.run(3);
    assert(reception!.percentileMs(1) < 500, `${reception!.percentileMs(1)} ms`);
  });

  it('says so if no length would work', () => {
    const { link, errors } = open({ mtu: 400 });
    link.stream({ intervalNs: 20 * MS, term: '256k' });
    link.run(4);
    assert.match([...errors].join(), /nor do much shorter ones/);
  });

  it('is split only for the destination behind that path, and whole again when the path is', () => {
    const { link, errors } = open({}, { adaptiveCongestionControl: true }, 2);
    link.setPath({ mtu: 1280 }, 1);
    const receptions = link.stream({ intervalNs: 20 * MS, term: '256k' });
    const datagramsPerSecond = () => {
      const { sent } = link.world.networkCounts;
      link.run(1);
      assert.deepEqual(
        receptions.map(({ delaysMs }) => delaysMs.length),
        [50, 50],
      );
      return link.world.networkCounts.sent - sent;
    };
    // Until then, the path counts as lossy, and has more heartbeats.
    link.run(35);
    const split = datagramsPerSecond();
    assert.doesNotMatch([...errors].join(), /10\.0\.0\.2/);
    link.setPath({ mtu: 0 }, 1);
    link.run(30);
    assert.equal(Math.round((split - datagramsPerSecond()) / 50), 1);
  });

  it('does not take random loss for that', () => {
    const { link, errors } = open({ loss: 0.3 });
    const [reception] = link.stream({ intervalNs: 20 * MS, term: '256k' });
    link.run(10);
    assert(reception!.delaysMs.length > 400);
    assert.deepEqual([...errors], []);
  });
});

it('Pieces are joined to the datagrams that were sent, or to nothing if one is lost', async () => {
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('p');
  const address = SocketAddress.of('10.0.0.1', 1);
  const splitter = new DatagramSplitter(platform);
  const batch = new DatagramBatch(platform.allocate(8 * 65504), 8);
  const bytes = AtomicBuffer.over(batch.memory).u8;
  bytes.set(bytes.map((_, i) => i % 251));
  const lengths = fc.array(fc.oneof(fc.integer({ min: 32, max: 1408 }), fc.constant(65504)), {
    minLength: 1,
    maxLength: 8,
  });
  const property = fc.property(lengths, fc.constantFrom(480, 1184, 1408), fc.nat(40), (all, limit, lostIndex) => {
    const joiner = new DatagramJoiner();
    const arrived: string[] = [];
    let index = 0;
    const sendBatchTo = ({ count, lengths, memory, offsets }: DatagramBatch) => {
      const buffer = AtomicBuffer.over(memory);
      for (let i = 0; i < count; i++) {
        const [offset, length] = [offsets[i]!, lengths[i]!];
        assert(length <= limit);
        if (index++ !== lostIndex) {
          const whole = PieceFlyweight.isPiece(buffer, offset, length)
            ? joiner
                .add(buffer, offset, length, address, undefined)
                ?.u8.subarray(0, PieceFlyweight.totalLength(buffer, offset))
            : buffer.u8.subarray(offset, offset + length);
          arrived.push(...(whole ? [Buffer.from(whole).toString('base64')] : []));
        }
      }
      return count;
    };
    batch.clear();
    all.forEach((length, i) => void batch.add(i * 65504, length));
    assert.equal(splitter.send(batch, limit, { sendBatchTo }, address, 0), all.length);
    const sent = all.map((length, i) => Buffer.from(bytes.subarray(i * 65504, i * 65504 + length)).toString('base64'));
    assert.deepEqual(
      arrived,
      sent.filter((each) => arrived.includes(each)),
    );
    assert.equal(arrived.length, all.length - (lostIndex < index ? 1 : 0));
  });
  await fc.assert(property, { seed: 1, numRuns: 50 });
});
