import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { type NetworkInterface, SocketAddress, type UdpSocketOptions } from '../../src/platform/mod.ts';
import { AddressRequest } from '../../src/platform/native/address-request.ts';
import { NativePlatform } from '../../src/platform/native/native-platform.ts';
import { decodeAddress, encodeAddress } from '../../src/platform/native/native-socket-address.ts';
import { findPathMtu } from '../../src/platform/native/route.ts';
import {
  bytesAt,
  type Errno,
  failWith,
  fakeSockets,
  int,
  longAt,
  longs,
  place,
  pretend,
  replaceCalls,
  SYSTEMS,
  type SystemName,
  sockaddr,
} from './fake-system.ts';

const HERE = SocketAddress.of('192.0.2.1', 4000);
const PEER = SocketAddress.of('192.0.2.2', 5000);
const HERE_6 = SocketAddress.of('2001:db8::1', 4000);
const ETHERNET: NetworkInterface = {
  name: 'eth0',
  index: 7,
  address: HERE.withPort(0),
  prefixLength: 24,
  isUp: true,
  isLoopback: false,
  supportsMulticast: true,
};
const CONTENT = Uint8Array.from({ length: 70_000 }, (_, i) => i % 251);

function machine(test: TestContext, name: SystemName) {
  const kernel = fakeSockets(test, name);
  const platform = new NativePlatform();
  const { network } = platform;
  const memory = platform.allocate(CONTENT.length);
  new Uint8Array(memory.arrayBuffer).set(CONTENT);
  const open = (options: Partial<UdpSocketOptions> = {}) => network.openUdp({ bind: HERE, ...options });
  /** Sends datagrams that follow each other in memory. The arrays have one more, which is not to be sent. */
  const sendAll = (socket: ReturnType<typeof open>, lengths: number[], { start = 8, gap = 0 } = {}) => {
    const offsets = [start];
    for (const length of lengths) {
      offsets.push(offsets.at(-1)! + length + gap);
    }
    return socket.sendBatch(memory, Float64Array.from(offsets), Int32Array.from([...lengths, 1]), lengths.length, PEER);
  };
  /** Describes the messages since the last call: '30/10' has 30 bytes, and is split into datagrams of 10. */
  const messages = () =>
    kernel.sent
      .splice(0)
      .map(({ bytes, segmentLength }) =>
        segmentLength === undefined ? `${bytes.length}` : `${bytes.length}/${segmentLength}`,
      )
      .join(' ');
  return { kernel, network, memory, open, sendAll, messages };
}

for (const name of SYSTEMS) {
  const isLinux = name === 'Linux';
  const raw = ({ host, port, scopeId }: SocketAddress) => sockaddr(name, host, port, scopeId);
  const onlyJoined = (option: string) => (isLinux ? { [option]: int(0) } : {});
  const sendBuffer = isLinux ? {} : { SO_SNDBUF: int(128 * 1024) };

  describe(`a socket on ${name}`, () => {
    it('is not inherited by child processes, never blocks, takes the longest datagram, and is closed once', (test) => {
      const { kernel, open } = machine(test, name);
      const socket = open({ reuseAddress: false, receiveBufferLength: 0, sendBufferLength: 0, multicastTtl: 0 });
      socket.close();
      socket.close();
      const creation = isLinux
        ? [['socket', 2, 0x80002, 0]]
        : [
            ['socket', 2, 2, 0],
            ['fcntl', 0, 2, 'int', 1],
            ['fcntl', 0, 4, 'int', 4],
          ];
      assert.deepEqual(kernel.calls, [...creation, ['bind', 0, raw(HERE)], ['close', 0]]);
      assert.deepEqual(kernel.options, { ...onlyJoined('IP_MULTICAST_ALL'), ...sendBuffer });
      assert.deepEqual([socket.localAddress, socket.descriptor], [HERE, -1]);
      for (const use of [
        () => socket.connect(PEER),
        () => socket.joinGroup(PEER, ETHERNET),
        () => socket.leaveGroup(PEER, ETHERNET),
      ]) {
        assert.throws(use, { code: 'EBADF', message: /192.0.2.1:4000: it was closed/ });
      }
    });

    it('sets the type of service for IPv4, and the traffic class for IPv6', (test) => {
      const { kernel, open } = machine(test, name);
      open({ typeOfService: 184 }).close();
      assert.deepEqual(kernel.options.IP_TOS, int(184));
      open({ bind: HERE_6, typeOfService: 40 }).close();
      assert.deepEqual(kernel.options.IPV6_TCLASS, int(40));
    });

    for (const multicastLoopback of [true, false]) {
      it(`sets all options for a group of IPv4, ${multicastLoopback ? 'with' : 'without'} loopback`, (test) => {
        const { kernel, open } = machine(test, name);
        const group = SocketAddress.of('239.1.2.3', 4000);
        const socket = open({
          bind: group,
          multicastGroup: group,
          multicastInterface: ETHERNET,
          multicastTtl: 9,
          multicastLoopback,
          reuseAddress: true,
          receiveBufferLength: 70_000,
          sendBufferLength: 90_000,
        });
        socket.leaveGroup(group, { ...ETHERNET, address: HERE_6 });
        assert.deepEqual(kernel.options, {
          ...(isLinux ? { IP_MULTICAST_ALL: int(0) } : { SO_REUSEPORT: int(1) }),
          SO_REUSEADDR: int(1),
          SO_RCVBUF: int(70_000),
          SO_SNDBUF: int(90_000),
          IP_MULTICAST_IF: [0, 0, 0, 0, 192, 0, 2, 1, ...int(7)],
          IP_MULTICAST_TTL: int(9),
          IP_MULTICAST_LOOP: int(Number(multicastLoopback)),
          IP_ADD_MEMBERSHIP: [239, 1, 2, 3, 192, 0, 2, 1, ...int(7)],
          IP_DROP_MEMBERSHIP: [239, 1, 2, 3, 0, 0, 0, 0, ...int(7)],
        });
        assert.deepEqual(
          [socket.localAddress, socket.receiveBufferLength, socket.sendBufferLength],
          [group, 70_000, 90_000],
        );
      });

      it(`sets all options for a group of IPv6, ${multicastLoopback ? 'with' : 'without'} loopback`, (test) => {
        const { kernel, open } = machine(test, name);
        const group = SocketAddress.of('ff02::5', 4000);
        const socket = open({
          bind: group,
          multicastInterface: ETHERNET,
          multicastTtl: 9,
          multicastLoopback,
          reuseAddress: true,
        });
        socket.joinGroup(group, ETHERNET);
        socket.leaveGroup(group, { ...ETHERNET, index: 8 });
        assert.deepEqual(kernel.options, {
          ...onlyJoined('IPV6_MULTICAST_ALL'),
          ...(!isLinux && { SO_REUSEPORT: int(1), ...sendBuffer }),
          SO_REUSEADDR: int(1),
          IPV6_V6ONLY: int(0),
          IPV6_MULTICAST_IF: int(7),
          IPV6_MULTICAST_HOPS: int(9),
          IPV6_MULTICAST_LOOP: int(Number(multicastLoopback)),
          IPV6_JOIN_GROUP: [...group.bytes, ...int(7)],
          IPV6_LEAVE_GROUP: [...group.bytes, ...int(8)],
        });
        assert.equal(kernel.calls[0]![1], isLinux ? 10 : 30);
      });
    }

    it('is bound to its multicast interface only for a group of IPv6 without a scope', (test) => {
      const { open } = machine(test, name);
      const scopeOf = (host: string, multicastInterface?: NetworkInterface) =>
        open({ bind: SocketAddress.of(host, 1), multicastInterface }).localAddress.scopeId;
      assert.deepEqual(
        [
          scopeOf('ff02::5', ETHERNET),
          scopeOf('ff02::5%3', ETHERNET),
          scopeOf('ff02::5'),
          scopeOf('2001:db8::1', ETHERNET),
        ],
        [7, 3, 0, 0],
      );
    });

    it('is closed when it cannot be set up, but accepts a shorter buffer than it asked for', (test) => {
      const { kernel, open } = machine(test, name);
      for (const call of ['socket', 'SO_RCVBUF', 'bind', 'getsockname', 'getsockopt']) {
        kernel.failures[call] = ['EPERM'];
        assert.throws(() => open({ receiveBufferLength: 1e9 }), { code: 'EPERM' }, call);
        assert.equal(kernel.calls.at(-1)![0], call === 'socket' ? 'socket' : 'close');
      }
      kernel.failures['SO_SNDBUF'] = ['ENOBUFS', 'ENOBUFS'];
      assert.equal(open({ sendBufferLength: 8e6 }).sendBufferLength, 2e6);
      kernel.failures['SO_SNDBUF'] = Array(30).fill('ENOBUFS');
      assert.equal(open({ sendBufferLength: 1e9 }).sendBufferLength, 2e6);
    });

    it('sends to its peer without an address, and keeps its port when it gets another peer', (test) => {
      const { kernel, open, memory, sendAll } = machine(test, name);
      const socket = open();
      kernel.calls.length = 0;
      assert.equal(socket.connect(PEER), true);
      socket.send(memory, 0, 1, HERE);
      sendAll(socket, [1]);
      socket.send(memory, 0, 1, SocketAddress.of(PEER.host, PEER.port));
      kernel.failures['connect'] = [undefined, 'ENETUNREACH'];
      assert.equal(socket.connect(HERE), false);
      socket.send(memory, 0, 1, HERE);
      sendAll(socket, [1]);
      assert.deepEqual(
        kernel.sent.map(({ to }) => to),
        [raw(HERE), undefined, undefined, raw(HERE), raw(PEER)],
      );
      assert.deepEqual(kernel.calls, [
        ['connect', 0, raw(PEER)],
        ['connect', 0, Array(32).fill(0)],
        ['bind', 0, raw(HERE)],
        ['connect', 0, raw(HERE)],
      ]);
    });

    it('tries again after errors that concern earlier datagrams, and reports a refusal once', (test) => {
      const { kernel, open, memory } = machine(test, name);
      const socket = open();
      const cases: [errors: Errno[], isSent: boolean, isRefused: boolean][] = [
        [[], true, false],
        [['EAGAIN'], false, false],
        [['ENOBUFS'], false, false],
        [['EINTR', 'EINTR'], true, false],
        [['EMSGSIZE', 'EINTR'], true, false],
        [['ECONNREFUSED'], true, true],
        [['ECONNREFUSED', 'ECONNREFUSED'], false, true],
      ];
      for (const [errors, isSent, isRefused] of cases) {
        kernel.failures['send'] = [...errors];
        assert.deepEqual(
          [socket.send(memory, 0, 0, PEER), socket.takeRefusal(), socket.takeRefusal()],
          [isSent, isRefused, false],
          `${errors}`,
        );
      }
      for (const errors of [['EMSGSIZE', 'EMSGSIZE'], ['EINVAL'], ['EPERM']] as const) {
        kernel.failures['send'] = [...errors];
        assert.throws(() => socket.send(memory, 0, 1, PEER), {
          code: errors[0],
          message: /^cannot send to 192.0.2.2:5000 from/,
        });
      }
    });

    it('throws the report of a router at the next send, and not while it receives', (test) => {
      const { kernel, open, memory } = machine(test, name);
      const socket = open();
      const batch = new NativePlatform().network.createReceiveBatch(1, 100);
      for (const code of ['EHOSTUNREACH', 'ENETUNREACH'] as const) {
        kernel.failures['receive'] = [code];
        assert.equal(socket.receive(batch), 0);
        assert.throws(() => socket.send(memory, 0, 1, PEER), { code });
        assert.equal(socket.send(memory, 0, 1, PEER), true);
      }
    });

    it('sends nothing from outside of the memory', (test) => {
      const { open, memory, sendAll, messages } = machine(test, name);
      const socket = open();
      for (const [start, length] of [
        [-1, 1],
        [0, -1],
        [69_999, 2],
        [70_001, 0],
      ] as const) {
        assert.throws(() => socket.send(memory, start, length, PEER), { code: 'EINVAL' });
        assert.throws(() => sendAll(socket, [length], { start }), { code: 'EINVAL' });
      }
      assert.throws(() => sendAll(socket, [10, 5], { start: 69_986 }), { code: 'EINVAL' });
      assert.equal(messages(), '');
      assert.equal(sendAll(socket, [10, 5], { start: 69_985 }), 2);
    });

    it('reports how much of a batch the system has accepted', (test) => {
      const { kernel, open, sendAll } = machine(test, name);
      const socket = open();
      for (const accepted of [0, 1, 2, 64, 65, 130]) {
        kernel.failures['send'] = [...Array(accepted).fill(undefined), 'EAGAIN'];
        kernel.sendCalls = 0;
        assert.equal(sendAll(socket, Array(130).fill(1), { start: 0, gap: 1 }), accepted);
        assert.deepEqual(
          kernel.sent.splice(0).map(({ bytes }) => bytes[0]),
          Array.from({ length: accepted }, (_, i) => CONTENT[2 * i]),
        );
      }
      assert.equal(kernel.sendCalls, isLinux ? 3 : 130);
      kernel.failures['send'] = ['EINTR'];
      assert.equal(sendAll(socket, [0, 0, 1]), 3);
    });

    it('can be used by another thread through its descriptor, also when it is connected', (test) => {
      const { kernel, network, memory } = machine(test, name);
      const send = (family: 4 | 6, ...errors: Errno[]) => {
        kernel.failures['send'] = errors;
        return network.sendFrom(5, family, memory, 3, 2, PEER);
      };
      assert.deepEqual(
        [send(4), send(6), send(4, 'EISCONN'), send(4, 'EBADF'), send(4, 'EISCONN', 'EAGAIN')],
        [true, true, true, false, false],
      );
      assert.deepEqual(
        kernel.sent,
        [raw(PEER), sockaddr(name, '::ffff:192.0.2.2', 5000), undefined].map((to) => ({
          fd: 5,
          to,
          bytes: Buffer.of(3, 4),
          segmentLength: undefined,
        })),
      );
    });

    it('receives in spite of errors that concern what it has sent', (test) => {
      const { kernel, network, open } = machine(test, name);
      const socket = open();
      const batch = network.createReceiveBatch(2, 4);
      for (const errno of ['EINTR', 'EMSGSIZE', 'ECONNREFUSED'] as const) {
        kernel.failures['receive'] = [errno];
        kernel.arriving.push({ from: raw(PEER), bytes: [] });
        assert.deepEqual(
          [socket.receive(batch), socket.receive(batch), socket.takeRefusal()],
          [1, 0, errno === 'ECONNREFUSED'],
        );
      }
      kernel.failures['receive'] = ['ENOMEM'];
      assert.throws(() => socket.receive(batch), { code: 'ENOMEM' });
    });

    it('reports the source of each datagram, with the same object for a known peer', (test) => {
      const { kernel, network, open } = machine(test, name);
      const socket = open();
      const batch = network.createReceiveBatch(2, 4);
      const peers = Array.from({ length: 60 }, (_, i) =>
        SocketAddress.of([`192.0.2.${i}`, `2001:db8::${i}`, `fe80::1%${i}`][i % 3]!, 5000),
      );
      const receiveFrom = (senders: SocketAddress[]) => {
        kernel.arriving.push(
          ...senders.map((peer, i) => ({ from: raw(peer), bytes: i % 2 === 0 ? [1, 2, 3, 4, 5] : [6] })),
        );
        const sources = [];
        while (socket.receive(batch) === 2) {
          sources.push(batch.source(0), batch.source(1));
        }
        return sources;
      };
      const first = receiveFrom(peers);
      assert.deepEqual(first, peers);
      assert.deepEqual(
        [[...batch.lengths], [...new Uint8Array(batch.memory.arrayBuffer)]],
        [
          [4, 1],
          [1, 2, 3, 4, 6, 0, 0, 0],
        ],
      );
      assert(
        receiveFrom(peers.toReversed())
          .reverse()
          .every((source, i) => source === first[i]),
      );
    });
  });

  describe(`a poller on ${name}`, () => {
    it('tells which of many sockets are readable, also after others were removed', (test) => {
      const { kernel, network, open } = machine(test, name);
      const poller = network.createPoller();
      const sockets = Array.from({ length: 40 }, () => open());
      const readable = () => sockets.flatMap((socket, fd) => (poller.isReadable(socket) ? [fd] : []));
      for (const socket of [...sockets, ...sockets]) {
        poller.add(socket);
      }
      kernel.readable = new Set([0, 5, 16, 39]);
      assert.deepEqual([readable(), poller.wait(0), readable()], [[], 4, [0, 5, 16, 39]]);
      poller.remove(sockets[3]!);
      poller.remove(sockets[3]!);
      sockets[5]!.close();
      poller.remove(sockets[37]!);
      assert.deepEqual([readable(), poller.wait(0), readable()], [[0, 16, 39], 3, [0, 16, 39]]);
      assert.deepEqual(
        kernel.polls.at(-1)!.fds,
        [...sockets.keys()].filter((fd) => ![3, 5, 37].includes(fd)),
      );
      kernel.failures['poll'] = ['EINTR', 'ENOMEM'];
      assert.deepEqual([poller.wait(0), readable()], [0, []]);
      assert.throws(() => poller.wait(0), { code: 'ENOMEM' });
      assert.equal(poller.wait(0), 3);
      assert.throws(() => poller.add(sockets[5]!), /the socket was closed/);
      poller.close();
      assert.deepEqual(readable(), []);
      assert.throws(() => poller.add(sockets[0]!), /the poller was closed/);
      assert.throws(() => poller.wait(0), { code: 'EBADF' });
    });

    it('waits once, as exactly as the system can, and never without a limit', (test) => {
      const { kernel, network } = machine(test, name);
      const poller = network.createPoller();
      for (const timeoutNs of [-5e6, 0, 1, 2_001_000_001, Infinity]) {
        assert.equal(poller.wait(timeoutNs), 0);
      }
      const longest = 2 ** 31 - 1;
      assert.deepEqual(
        kernel.polls.map(({ timeoutNs }) => timeoutNs),
        isLinux ? [0, 0, 1, 2_001_000_001, longest * 1e9] : [0, 0, 1e6, 2_002e6, longest * 1e6],
      );
    });
  });

  describe(`addresses on ${name}`, () => {
    it('are written and read in the format of the system, and leave the bytes around them alone', (test) => {
      pretend(test, name);
      for (const host of [
        '192.0.2.9',
        '2001:db8:1:2:3:4:5:6',
        'fe80::1%2164392708',
        '::fffe:102:304',
        '::ff:102:304',
        'fec0:5::1',
        'fd80:5::1',
      ]) {
        const address = SocketAddress.of(host, 0xabcd);
        const bytes = new Uint8Array(raw(address).length + 8).fill(9);
        assert.equal(encodeAddress(bytes, 4, address, address.family), raw(address).length);
        assert.deepEqual([...bytes], [9, 9, 9, 9, ...raw(address), 9, 9, 9, 9]);
        assert.deepEqual(decodeAddress(bytes, 4), address);
      }
      const decode = (host: string) => decodeAddress(Uint8Array.from(sockaddr(name, host, 5000)), 0);
      assert.deepEqual(decode('::ffff:192.0.2.2'), PEER);
      assert.deepEqual(
        decode('fe81:102:304::1'),
        SocketAddress.of(isLinux ? 'fe81:102:304::1' : 'fe81:0:304::1%258', 5000),
      );
    });

    it('are chosen by the route, with a socket that is closed again', (test) => {
      const { kernel, network } = machine(test, name);
      kernel.localAddress = raw(HERE);
      assert.deepEqual(network.sourceTowards(PEER), HERE.withPort(0));
      assert.deepEqual(kernel.calls, [
        ['socket', 2, 2, 0],
        ['connect', 0, raw(PEER)],
        ['close', 0],
      ]);
      kernel.options = { IP_MTU: int(1500), IPV6_MTU: int(1280) };
      assert.deepEqual([findPathMtu(PEER), findPathMtu(HERE_6)], isLinux ? [1500, 1280] : [undefined, undefined]);
      for (const call of ['socket', 'connect', 'getsockname']) {
        kernel.failures[call] = ['ENETUNREACH'];
        assert.equal(network.sourceTowards(PEER), undefined);
      }
    });

    it('of interfaces are listed with their flags and prefixes', (test) => {
      pretend(test, name);
      const multicast = isLinux ? 0x1000 : 0x8000;
      const entries: [name: string, flags: number, address?: number[], mask?: number[]][] = [
        ['lo', 0x9, sockaddr(name, '127.0.0.1'), isLinux ? sockaddr(name, '255.0.0.0') : [5, 2, 0, 0, 255]],
        ['tun0', 0x1],
        ['eth0', 0x1, isLinux ? [17, 0] : [20, 18]],
        ['eth0', 0x1 | multicast, sockaddr(name, '192.0.2.1'), sockaddr(name, '255.255.255.224')],
        ['wlan0', 0x2, sockaddr(name, 'fe80::1', 0, 5), sockaddr(name, 'ffff:ffff:ffff:ff80::', 0, 5)],
        ['ppp', 0x1, sockaddr(name, '192.0.2.9')],
      ];
      const list = entries.reduceRight(
        (next, [text, flags, address, mask]) =>
          place(
            longs(next, place(Buffer.from(`${text}\0`)), flags, address ? place(address) : 0, mask ? place(mask) : 0),
          ),
        0,
      );
      const freed: number[] = [];
      replaceCalls(test, {
        getifaddrs: (result) => {
          bytesAt(result, 8).set(longs(list));
          return freed.length === 0 ? 0 : failWith('EAFNOSUPPORT');
        },
        freeifaddrs: (address) => void freed.push(address),
        if_nametoindex: (text) => bytesAt(text, 8).indexOf(0),
      });
      const { network } = new NativePlatform();
      const plain = { isUp: true, isLoopback: false, supportsMulticast: false };
      assert.deepEqual(network.interfaces(), [
        {
          ...plain,
          name: 'lo',
          index: 2,
          address: SocketAddress.of('127.0.0.1', 0),
          prefixLength: 8,
          isLoopback: true,
        },
        { ...ETHERNET, index: 4, prefixLength: 27 },
        { ...plain, name: 'wlan0', index: 5, address: SocketAddress.of('fe80::1%5', 0), prefixLength: 57, isUp: false },
        { ...plain, name: 'ppp', index: 3, address: SocketAddress.of('192.0.2.9', 0), prefixLength: 32 },
      ]);
      assert.throws(() => network.interfaces(), /RestrictAddressFamilies/);
      assert.deepEqual(freed, [list]);
    });
  });
}

describe('a batch of adjacent datagrams', () => {
  const cases: [what: string, lengths: number[], messages: string][] = [
    ['of one length, and a shorter one', [10, 10, 10, 4, 4, 4], '34/10 8/4'],
    ['of one byte', [1, 1], '2/1'],
    ['up to a longer one', [10, 11, 11, 12], '10 22/11 12'],
    ['up to an empty one', [10, 10, 0, 0, 10], '20/10 0 0 10'],
    ['up to 64 of them', Array(130).fill(2), '128/2 128/2 4/2'],
    ['up to 65,000 bytes', [30_000, 30_000, 5_000], '65000/30000'],
    ['but not beyond 65,000 bytes', [30_000, 30_000, 5_001], '60000/30000 5001'],
  ];
  for (const [what, lengths, expected] of cases) {
    it(`is joined for Linux to split: ${what}`, (test) => {
      const { kernel, open, sendAll, messages } = machine(test, 'Linux');
      assert.equal(sendAll(open(), lengths), lengths.length);
      const sent = Buffer.concat(kernel.sent.map(({ bytes }) => bytes));
      assert(sent.equals(CONTENT.subarray(8, 8 + sent.length)));
      assert.equal(messages(), expected);
    });
  }

  it('is not joined on macOS', (test) => {
    const { open, sendAll, messages } = machine(test, 'macOS');
    sendAll(open(), [1, 1, 1]);
    assert.equal(messages(), '1 1 1');
  });

  it('is joined only below a length that Linux has refused to split', (test) => {
    const { kernel, open, sendAll, messages } = machine(test, 'Linux');
    for (const errors of [['EMSGSIZE', 'EMSGSIZE'], ['EINVAL'], ['EIO']] as const) {
      kernel.failures['send'] = [...errors];
      assert.equal(sendAll(open(), [10, 10, 0, 9, 9]), 5);
      assert.equal(messages(), '10 10 0 18/9');
    }
    kernel.failures['send'] = ['EPERM', 'EINVAL'];
    assert.throws(() => sendAll(open(), [10, 10]), { code: 'EPERM' });
    assert.throws(() => sendAll(open(), [10, 11]), { code: 'EINVAL' });
  });
});

describe('a request for the addresses of a name', () => {
  const EAI_INPROGRESS = -100;

  function resolver(test: TestContext, result = 0) {
    const requests: number[] = [];
    const freed: number[] = [];
    const answer = (index: number, status: number, list = 0) =>
      bytesAt(requests[index]! + 24, 12).set([...longs(list), ...int(status)]);
    pretend(test, 'Linux');
    replaceCalls(test, {
      getaddrinfo_a: (mode, list, count, event) => {
        assert.deepEqual({ mode, count, event }, { mode: 1, count: 1, event: 0 });
        answer(requests.push(longAt(list)) - 1, EAI_INPROGRESS);
        return result;
      },
      calloc: (count, length) => place(new Uint8Array(count * length)),
      free: (address) => void freed.push(address),
      freeaddrinfo: (address) => void freed.push(address),
    });
    return { begin: () => AddressRequest.begin('a.invalid'), requests, freed, answer };
  }

  it('returns each address once, when status and result are both there, and frees its memory once', (test) => {
    const { begin, requests, freed, answer } = resolver(test);
    const request = begin();
    assert.equal(bytesAt(longAt(requests[0]!), 10).toString(), 'a.invalid\0');
    assert.deepEqual(
      [...bytesAt(longAt(requests[0]!, 16), 48)],
      [...longs(0, 2, 0, 0, 0, 0)],
      'any family, for datagrams',
    );
    assert.deepEqual([request.addresses(), request.isWorthRepeating], [undefined, false]);
    answer(0, 0);
    assert.equal(request.addresses(), undefined);
    const list = [HERE_6, HERE, HERE_6]
      .map(({ host }) => sockaddr('Linux', host))
      .reduceRight((next, address) => place(longs(0, 0, address.length, place(address), 0, next)), 0);
    answer(0, 0, list);
    assert.deepEqual(request.addresses(), [HERE_6.withPort(0), HERE.withPort(0)]);
    assert.equal(request.addresses()!.length, 2);
    assert.deepEqual(freed, [list, requests[0]]);
  });

  it('is worth repeating only after a temporary failure, and is freed by the next one when it was abandoned', (test) => {
    const { begin, requests, freed, answer } = resolver(test);
    const temporary = begin();
    answer(0, -3);
    const unknown = begin();
    assert.deepEqual(freed, [requests[0]]);
    answer(1, -2);
    assert.deepEqual(
      [temporary.addresses(), temporary.isWorthRepeating, unknown.addresses(), unknown.isWorthRepeating],
      [[], true, [], false],
    );
  });

  it('is worth repeating when the system has no thread for it', (test) => {
    const { begin, requests, freed } = resolver(test, -3);
    const request = begin();
    assert.deepEqual([request.addresses(), request.isWorthRepeating, freed], [[], true, requests]);
  });
});
