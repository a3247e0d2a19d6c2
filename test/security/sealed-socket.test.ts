import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../src/agrona/internal.ts';
import { PlatformError, SocketAddress } from '../../src/platform/mod.ts';
import { MEMBER_ID } from '../../src/protocol/internal.ts';
import { Handshakes } from '../../src/protocol/security/handshakes.ts';
import { HANDSHAKE_LENGTH } from '../../src/protocol/security/packets.ts';
import { ReplayWindow } from '../../src/protocol/security/replay-window.ts';
import { FOREIGN, issue, MEMBER } from './keys.ts';
import { sealedPair } from './sealed-pair.ts';

const ADA = issue('client:ada');

function connected() {
  const pair = sealedPair(ADA, MEMBER, 'any');
  pair.a.send('hello');
  assert.deepEqual(pair.b.received.splice(0), ['client:ada hello']);
  return pair;
}

describe('A secured socket', () => {
  it('names the sender of each datagram, also when the member sends first, and hides names on the wire', () => {
    const { a, b } = sealedPair(ADA, MEMBER, 'client:ada');
    b.send('question');
    a.send('answer');
    assert.deepEqual([a.received, b.received], [['member:member question'], ['client:ada answer']]);
    assert.doesNotMatch(Buffer.concat([...a.packets, ...b.packets]).toString('latin1'), /question|answer|client/);
  });

  it('sends a setup frame, but no data, before a client has confirmed the session', (test) => {
    const setup = '\0\0\0\0\0\0\x05\0';
    const bob = issue('client:bob');
    for (const [credentials, expected] of [
      [ADA, [`member:member ${setup}`]],
      [bob, []],
      [{ ...bob, id: ADA.id }, []],
    ] as const) {
      const { world, a, b } = sealedPair(credentials, MEMBER, 'client:ada');
      const lost = test.mock.method(a.socket, 'send', () => true);
      b.send(setup);
      world.advance(0.1 * SECOND_NS);
      // Only the second initiation arrives.
      lost.mock.mockImplementationOnce(Object.getPrototypeOf(a.socket).send);
      b.send('secret');
      assert.deepEqual(a.received, expected);
    }
  });

  it('needs one handshake for a client that is slow to confirm it, and repeats a response that is lost', (test) => {
    for (const fault of ['slow', 'lost'] as const) {
      const { world, a, b } = sealedPair(ADA, MEMBER, 'client:ada');
      const { poll } = a;
      // The client reads the invitation, and then nothing for a while.
      const pause = test.mock.method(a, 'poll', () => {});
      pause.mock.mockImplementationOnce(poll);
      b.send('first');
      if (fault === 'lost') {
        a.socket.receive(world.host('other').process('other').platform.network.createReceiveBatch(16, 2048));
      }
      world.advance(0.1 * SECOND_NS);
      b.send('second');
      pause.mock.restore();
      b.send('third');
      assert.equal(a.received.at(-1), 'member:member third', fault);
      assert.equal(a.packets.filter(({ length }) => length === HANDSHAKE_LENGTH).length, 1, fault);
    }
  });

  it('reports an answer that the system refuses to send', (test) => {
    const { a, b } = sealedPair(ADA, MEMBER, 'any');
    test.mock.method(b.socket, 'send', () => {
      throw new PlatformError('EPERM', 'send', 'refused');
    });
    a.send('hello');
    assert.deepEqual([b.received, b.sendErrors], [[], ['EPERM 10.0.0.1:9000']]);
  });

  it('answers neither plain text nor the key of another cluster', () => {
    const { a, b } = sealedPair(issue('client:ada', FOREIGN), MEMBER, 'any');
    a.send('hello');
    a.sendRaw(new Uint8Array(64));
    assert.deepEqual([b.received, b.packets, [...b.refusals]], [[], [], ['unknownKey', 'plaintext']]);
  });

  for (const [name, ofA, ofB, admit, refusals] of [
    ['a client on a channel for members', ADA, MEMBER, undefined, ['ownForbidden']],
    ['a client on the channel of another client', ADA, MEMBER, 'client:bob', ['ownForbidden']],
    ['a member on the channel of a client', MEMBER, MEMBER, 'client:bob', ['ownForbidden']],
    ['a client that claims another name', { ...ADA, id: issue('client:bob').id }, MEMBER, 'any', ['unknownKey']],
    ['a client that claims to be a member', { ...ADA, id: MEMBER_ID }, MEMBER, undefined, ['unknownKey']],
    ['a client in the place of a member, even with the same credential', ADA, ADA, 'any', []],
    ['a revoked client', ADA, { ...MEMBER, revoked: [ADA.id] }, 'any', ['ownRevoked']],
  ] as const) {
    it(`exchanges nothing with ${name}`, () => {
      const { a, b } = sealedPair(ofA, ofB, admit);
      for (const side of [a, b, a, b]) {
        side.send('hello');
      }
      assert.deepEqual([a.received, b.received, [...a.refusals]], [[], [], refusals]);
    });
  }

  it('ends the open session of a credential that is revoked, and tells its holder', () => {
    const { world, a, b } = connected();
    b.reload({ ...MEMBER, revoked: [ADA.id] });
    world.advance(SECOND_NS);
    a.send('again');
    b.send('secret');
    assert.deepEqual([a.received, b.received, [...a.refusals]], [[], [], ['ownRevoked']]);
  });

  it('drops replayed, truncated and altered packets, and keeps its session', () => {
    const { a, b } = connected();
    for (const side of [a, b]) {
      for (const packet of side.packets.slice(0, 3)) {
        side.sendRaw(packet);
        packet.forEach((byte, at) => {
          side.sendRaw(packet.subarray(0, at));
          side.sendRaw(packet.with(at, byte ^ (1 << (at % 8))));
        });
      }
    }
    a.send('still');
    b.send('there');
    assert.deepEqual([a.received, b.received], [['member:member there'], ['client:ada still']]);
  });

  it('does not accept a recorded conversation after a restart', () => {
    const { a, b } = connected();
    b.restart();
    for (const packet of [...a.packets]) {
      a.sendRaw(packet);
    }
    assert.deepEqual(b.received, []);
  });

  it('reconnects when either side has restarted', () => {
    const { world, a, b } = connected();
    for (const [sender, receiver] of [
      [a, b],
      [b, a],
    ] as const) {
      receiver.restart();
      world.advance(0.3 * SECOND_NS);
      sender.send('lost');
      sender.send('found');
    }
    assert.deepEqual([a.received, b.received], [['member:member found'], ['client:ada found']]);
  });

  it('renews its keys after half an hour, and after 2^24 datagrams, without losing a datagram', () => {
    const { world, a, b } = connected();
    const index = () => a.packets.at(-1)!.subarray(0, 4).join();
    const before = index();
    world.advance(1800 * SECOND_NS);
    a.send('1');
    a.send('2');
    const renewed = index();
    world.advance(0.1 * SECOND_NS);
    a.skipTo(2 ** 24);
    a.send('3');
    a.send('4');
    assert.equal(new Set([before, renewed, index()]).size, 3);
    assert.deepEqual(b.received, ['client:ada 1', 'client:ada 2', 'client:ada 3', 'client:ada 4']);
  });

  it('connects during a rotation of the secret, whichever side has the new file', () => {
    const both = { ...MEMBER, secrets: [...FOREIGN.secrets, ...MEMBER.secrets] };
    for (const [ofA, ofB] of [
      [ADA, both],
      [issue('client:ada', both), MEMBER],
      [both, MEMBER],
      [both, FOREIGN],
    ] as const) {
      const { world, a, b } = sealedPair(ofA, ofB, 'any');
      a.send('1');
      world.advance(0.1 * SECOND_NS);
      a.send('2');
      assert.equal(b.received.length, 2);
    }
  });

  it('keeps nothing for strangers, and little, briefly, for a handshake that is replayed from many addresses', () => {
    const { world, a, b } = connected();
    const handshakes = new Handshakes(b.socket, b.context, 'any');
    const linksAfter = (packet: Uint8Array) => {
      for (let port = 1; port <= 1000; port++) {
        handshakes.onPacket(packet, SocketAddress.of('10.0.0.1', port));
      }
      return handshakes.links.size;
    };
    assert.equal(linksAfter(a.packets[0]!.with(20, ~a.packets[0]![20]!)), 0);
    assert.equal(linksAfter(a.packets[0]!), 50);
    world.advance(11 * SECOND_NS);
    handshakes.sweep();
    assert.equal(handshakes.links.size, 0);
  });

  it('accepts each counter once, in any order within its window', () => {
    const random = connected().world.random('counters');
    const window = new ReplayWindow();
    const seen = new Set<number>();
    for (let i = 0, highest = 2 ** 32 - 5000; i < 20_000; i++) {
      const counter = highest - 2500 + random.below(i % 5000 === 0 ? 9000 : 2530);
      if (window.isFresh(counter)) {
        assert(!seen.has(counter));
        window.add(counter);
        seen.add(counter);
        highest = Math.max(highest, counter);
      } else {
        assert(seen.has(counter) || counter < highest - 2016);
      }
    }
  });
});
