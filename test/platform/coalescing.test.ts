import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SocketAddress, type UdpSocket } from '../../src/platform/mod.ts';
import { libc } from '../../src/platform/native/libc.ts';
import { NativePlatform } from '../../src/platform/native/native-platform.ts';
import { Keyring, NO_DATAGRAM, PacketCipher, SealedSocket } from '../../src/protocol/internal.ts';
import { cryptography, MEMBER } from '../security/keys.ts';
import { bytesAt, fakeSockets, int, longAt, longs, SYSTEMS, sockaddr } from './fake-system.ts';

const SLOT_LENGTH = 65_536;
const LOOPBACK = SocketAddress.of('127.0.0.1', 0);
const CONTENT = Uint8Array.from({ length: SLOT_LENGTH }, (_, i) => i % 251);
const BURSTS = [[100, 100, 100, 7], [500], [33, 33, 33], [64, 96, 96, 32, 32], Array<number>(40).fill(1408), [1]];

function machine() {
  const platform = new NativePlatform();
  const batch = platform.network.createReceiveBatch(2, SLOT_LENGTH);
  const memory = platform.allocate(CONTENT.length);
  new Uint8Array(memory.arrayBuffer).set(CONTENT);
  return {
    platform,
    open() {
      const socket = platform.network.openUdp({ bind: LOOPBACK });
      socket.enableCoalescing?.();
      return socket;
    },
    /** Returns the bytes of the datagrams. */
    send(from: Pick<UdpSocket, 'sendBatch'>, lengths: number[], to: UdpSocket) {
      const offsets = Float64Array.from(lengths, (_, i) => lengths.slice(0, i).reduce((a, b) => a + b, 0));
      assert.equal(
        from.sendBatch(memory, offsets, Int32Array.from(lengths), lengths.length, to.localAddress),
        lengths.length,
      );
      return lengths.map((length, i) => CONTENT.slice(offsets[i], offsets[i]! + length));
    },
    receive: (socket: Pick<UdpSocket, 'receive'>) =>
      Array.from({ length: socket.receive(batch) }, (_, i) => i)
        .filter((i) => batch.lengths[i] !== NO_DATAGRAM)
        .map((i) => ({
          port: batch.source(i).port,
          bytes: new Uint8Array(batch.memory.arrayBuffer, batch.offsets![i], batch.lengths[i]).slice(),
        })),
  };
}

function collect<T>(count: number, receive: () => T[]): T[] {
  const all: T[] = [];
  while (all.length < count) {
    all.push(...receive());
  }
  return all;
}

describe('a socket with coalescing', () => {
  it('receives each datagram with its own bytes and source', (test) => {
    const { open, send, receive } = machine();
    const [to, ...senders] = [open(), open(), open()];
    for (const socket of [to, ...senders]) {
      test.after(() => socket.close());
    }
    for (const lengths of [...BURSTS, [0]]) {
      for (const from of senders) {
        const sent = send(from, lengths, to).map((bytes) => ({ port: from.localAddress.port, bytes }));
        assert.deepEqual(new Set(collect(sent.length, () => receive(to))), new Set(sent));
      }
    }
  });

  it('decrypts each datagram', (test) => {
    const { platform, open, send, receive } = machine();
    const secure = (socket: UdpSocket) => {
      test.after(() => socket.close());
      return new SealedSocket(socket, {
        cryptography,
        random: platform.random,
        clock: platform.clock,
        cipher: new PacketCipher(platform, cryptography, SLOT_LENGTH),
        keyring: new Keyring(MEMBER, cryptography),
        onRefusal: (refusal) => assert.fail(refusal),
        onPlaintext: () => assert.fail('plain text'),
      });
    };
    const to = open();
    const [sender, receiver] = [secure(open()), secure(to)];
    while (sender.peerAt(to.localAddress) === undefined) {
      receive(receiver);
      receive(sender);
    }
    for (const lengths of BURSTS) {
      const sent = send(sender, lengths, to);
      const received = collect(sent.length, () => receive(receiver));
      assert.deepEqual(new Set(received.map(({ bytes }) => bytes)), new Set(sent));
    }
  });

  it('returns more datagrams than it has slots when Linux reports segments', (test) => {
    const kernel = fakeSockets(test, 'Linux');
    // fakeSockets restores all calls after the test.
    Object.assign(libc(), {
      recvmmsg: (_fd: number, headers: bigint) => {
        for (const slot of [0, 1]) {
          const header = Number(headers) + 64 * slot;
          bytesAt(longAt(header), 16).set(sockaddr('Linux', '127.0.0.1', 5000 + slot));
          bytesAt(longAt(longAt(header, 16)), 5).set([1, 2, 3, 4, 5]);
          bytesAt(longAt(header, 32), longAt(header, 40)).set([
            ...longs(20),
            ...int(17),
            ...int(104),
            ...int(2 + slot),
          ]);
          bytesAt(header + 56, 4).set(int(5));
        }
        return 2;
      },
    });
    const { open, receive } = machine();
    assert.deepEqual(
      receive(open()).map(({ port, bytes }) => `${port}: ${bytes}`),
      ['5000: 1,2', '5000: 3,4', '5000: 5', '5001: 1,2,3', '5001: 4,5'],
    );
    assert.deepEqual(kernel.options['17/104'], int(1));
  });

  for (const name of SYSTEMS) {
    it(`receives single datagrams on ${name} without UDP_GRO`, (test) => {
      const kernel = fakeSockets(test, name);
      kernel.failures['17/104'] = ['ENOPROTOOPT'];
      kernel.arriving.push({ from: sockaddr(name, '127.0.0.1', 5000), bytes: [1, 2, 3] });
      const { open, receive } = machine();
      assert.deepEqual(receive(open()), [{ port: 5000, bytes: Uint8Array.of(1, 2, 3) }]);
    });
  }
});
