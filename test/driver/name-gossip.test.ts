import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../src/agrona/internal.ts';
import { DriverEngine } from '../../src/driver/internal.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { ResolutionEntryFlyweight as Entry, HeaderFlyweight as Header } from '../../src/protocol/internal.ts';
import { issue, MEMBER } from '../security/keys.ts';
import { DriverSite } from './driver-site.ts';

const NAMES = 'Resolver cache entries';
const NEIGHBORS = 'Resolver neighbors';

function named(resolverName: string, more: GivenDriverOptions = {}): GivenDriverOptions {
  return { resolverName, resolverInterface: '0.0.0.0:8050', resolverBootstrapNeighbor: '10.0.0.1:8050', ...more };
}

function entry(name: string, host: string, more: Partial<Entry.ResolutionEntry> = {}): Entry.ResolutionEntry {
  return { name, address: SocketAddress.of(host, 0).bytes, udpPort: 8050, ageInMs: 0, flags: 0, ...more };
}

/** A machine that sends handmade frames to the first driver. */
function scriptedNeighbor(site: DriverSite) {
  const { platform } = site.host().process('neighbor');
  const socket = platform.network.openUdp({ bind: SocketAddress.of('0.0.0.0', 8050) });
  const memory = platform.allocate(4096);
  const frame = AtomicBuffer.over(memory);
  return {
    random: platform.random,
    send: (entries: Entry.ResolutionEntry[], damage?: (frame: AtomicBuffer) => void) => {
      const length = entries.reduce((offset, each) => offset + Entry.encode(frame, offset, each), 8);
      Header.encodeHeader(frame, 0, length, 0, Header.HDR_TYPE_RES);
      damage?.(frame);
      socket.send(memory, 0, length, SocketAddress.of('10.0.0.1', 8050));
      site.world.run(30 * MILLISECOND_NS);
    },
    receivedLengths: () => {
      const batch = platform.network.createReceiveBatch(64, 4096);
      return [...new Set(batch.lengths.subarray(0, socket.receive(batch)))].sort((a, b) => a - b);
    },
  };
}

describe('Name resolution between drivers', () => {
  for (const [resolverInterface, resolverBootstrapNeighbor] of [
    ['0.0.0.0:8050', 'h1:8050'],
    ['10.0.0.0:8050/24', '10.0.0.9:8050, 10.0.0.1:8050'],
    ['[::]:8050', '[fd00::1]:8050'],
  ]) {
    it(`connects drivers on ${resolverInterface} that have just started and only know a third`, () => {
      const site = new DriverSite();
      const nodes = ['a', 'b', 'c'].map((name) =>
        site.launch(named(name, { resolverInterface, resolverBootstrapNeighbor })),
      );
      assert.equal(site.transfer(nodes[1]!.publish('endpoint=c:9000'), nodes[2]!.subscribe('endpoint=c:9000'), 3), 3);
      site.until(() => nodes.every((node) => node.counter(NAMES) === 2 && node.counter(NEIGHBORS) === 2));
      assert.deepEqual(
        nodes.map((node) => node.errors()),
        ['', '', ''],
      );
    });
  }

  it('forgets a dead driver, and follows its name to another machine, on a lossy network', () => {
    const site = new DriverSite(0.1);
    const a = site.launch(named('a'));
    const b = site.launch(named('b'));
    const c = site.launch(named('c'));
    site.until(() => b.counter(NAMES) === 2);
    const publication = b.publish('endpoint=c:9000');
    assert.equal(site.transfer(publication, c.subscribe('endpoint=c:9000'), 3), 3);
    c.driver.kill();
    site.world.run(12 * SECOND_NS);
    assert.deepEqual([a.counter(NAMES), b.counter(NAMES), b.counter(NEIGHBORS)], [1, 1, 1]);
    assert.throws(() => a.publish('endpoint=c:9000'), /unknown host 'c'/);
    assert.equal(site.transfer(publication, site.launch(named('c')).subscribe('endpoint=c:9000'), 3), 3);
  });

  it('finds a bootstrap neighbor whose host name appears later', () => {
    const site = new DriverSite();
    const a = site.launch(named('a', { resolverBootstrapNeighbor: 'h2:8050' }));
    site.until(() => /resolverBootstrapNeighbor h2:8050 cannot be resolved/.test(a.errors()));
    site.launch(named('b', { resolverBootstrapNeighbor: undefined }));
    site.until(() => a.counter(NAMES) === 1);
    assert.equal(a.counter('Bootstrap neighbor: name=h2:8050 resolved=10.0.0.2:8050'), 1);
  });

  it('lets neither old gossip move a name, nor any gossip move an address, localhost or the own name', () => {
    const site = new DriverSite();
    const a = site.launch(named('a'));
    const { send } = scriptedNeighbor(site);
    send([entry('b', '10.0.0.1'), entry('b', '10.0.0.9', { ageInMs: 500 })]);
    send(['10.0.0.1', 'localhost', 'a'].map((name) => entry(name, '10.0.0.9', { flags: Entry.SELF_FLAG })));
    assert.deepEqual(
      ['b:9001', '10.0.0.1:9002', 'localhost:9003', 'a:9004'].map((at) =>
        a.subscribe(`endpoint=${at}`).resolvedEndpoint(),
      ),
      ['10.0.0.1:9001', '10.0.0.1:9002', '127.0.0.1:9003', '0.0.0.0:9004'],
    );
    assert.match(a.errors(), /10.0.0.9:8050 also has resolverName 'a'/);
  });

  it('passes on names in frames of at most the MTU, and only to drivers that have announced themselves', () => {
    const site = new DriverSite();
    site.launch(named('a', { mtuLength: 64 }));
    const { send, receivedLengths } = scriptedNeighbor(site);
    send(['b', 'c', 'd', 'e', 'f'].map((name) => entry(name, '10.0.0.2')));
    site.world.run(3 * SECOND_NS);
    assert.deepEqual(receivedLengths(), [8 + 16]);
    send([entry('b', '0.0.0.0', { flags: Entry.SELF_FLAG })]);
    site.world.run(3 * SECOND_NS);
    assert.deepEqual(receivedLengths(), [8 + 16, 8 + 2 * 16, 8 + 3 * 16]);
  });

  it('keeps its neighbors when the tables are full, and has room again after the timeout', () => {
    const site = new DriverSite();
    const a = site.launch(named('a', { resolverNeighborLimit: 4 }));
    const b = site.launch(named('b'));
    site.until(() => a.counter(NAMES) === 1);
    scriptedNeighbor(site).send(Array.from({ length: 50 }, (_, i) => entry(`n${i}`, '10.0.0.3', { udpPort: 1 + i })));
    assert.deepEqual([a.counter(NAMES), a.counter(NEIGHBORS)], [4, 4]);
    assert.match(a.errors(), /^1 times: .*raise resolverNeighborLimit=4$/);
    assert.equal(site.transfer(a.publish('endpoint=b:9000'), b.subscribe('endpoint=b:9000'), 1), 1);
    site.until(() => a.counter(NAMES) === 1 && a.counter(NEIGHBORS) === 1);
  });

  it('counts and reports malformed frames, and keeps working', () => {
    const site = new DriverSite();
    const a = site.launch(named('a'));
    const { send, random } = scriptedNeighbor(site);
    const damages: ((frame: AtomicBuffer) => void)[] = [
      (frame) => frame.putInt32(0, 20), // truncated entry
      (frame) => frame.putInt32(0, 4000), // frame length
      (frame) => frame.putInt8(4, 9), // version
      (frame) => frame.putInt16(6, Header.HDR_TYPE_RSP_SETUP),
      (frame) => frame.putInt8(8, 3), // address type
      (frame) => frame.putInt16(10, 0), // port
      (frame) => frame.putInt32(16, 0), // wildcard address
      (frame) => frame.putInt8(16, 224), // multicast address
      (frame) => frame.putInt16(20, -1), // name length
      (frame) => frame.putInt8(22, 0xff), // name
    ];
    for (const damage of damages) {
      send([entry('x', '10.0.0.2')], damage);
    }
    assert.deepEqual([a.counter('Invalid packets'), a.counter(NAMES)], [damages.length, 0]);
    assert.match(a.errors(), /ignored a truncated or malformed resolution entry from 10.0.0.2:8050/);
    for (let i = 0; i < 200; i++) {
      send([entry('x', '10.0.0.2'), entry('y', 'fd00::2')], (frame) =>
        frame.putInt8(Math.floor(random.nextDouble() * 56), random.nextInt32()),
      );
    }
    const b = site.launch(named('bee'));
    assert.equal(site.transfer(b.publish('endpoint=a:9000'), a.subscribe('endpoint=a:9000'), 1), 1);
    assert.deepEqual(
      a
        .errors()
        .split('\n')
        .filter((line) => !line.includes('WARN - ')),
      [],
    );
  });

  it('with credentials, believes only members, tells clients, and ignores strangers', () => {
    const site = new DriverSite();
    const credentials = JSON.stringify(MEMBER);
    const a = site.launch(named('a', { credentials }));
    const b = site.launch(named('b', { credentials }));
    const client = site.launch(named('client', { credentials: JSON.stringify(issue('client:ada')) }));
    const stranger = site.launch(named('stranger'));
    assert.equal(site.transfer(client.publish('endpoint=b:9000'), b.subscribe('endpoint=b:9000|admit=any'), 3), 3);
    site.world.run(15 * SECOND_NS);
    assert.deepEqual(
      [a, b, client, stranger].map((node) => node.counter(NAMES)),
      [1, 1, 2, 0],
    );
    assert.deepEqual([b.errors(), client.errors()], ['', '']);
    assert.match(a.errors(), /dropped plain text from 10.0.0.4:8050/);
  });

  it('binds to an address that no interface lists, and to an interface without multicast', (t) => {
    for (const [resolverInterface, bound] of [
      ['127.0.0.2:4809', '127.0.0.2:4809'],
      ['10.0.0.1:4809', '10.0.0.1:4809'],
      ['10.0.0.0:4809/24', '10.0.0.1:4809'],
    ]) {
      const site = new DriverSite();
      const { platform } = site.host().process('driver');
      const interfaces = platform.network.interfaces().map((each) => ({ ...each, supportsMulticast: false }));
      t.mock.method(platform.network, 'interfaces', () => interfaces);
      const openUdp = t.mock.method(platform.network, 'openUdp');
      DriverEngine.launch(named('a', { platform, resolverInterface })).close();
      assert.equal(String(openUdp.mock.calls.at(-1)!.arguments[0].bind), bound);
    }
  });

  it('warns of malformed bootstrap neighbors, and uses the others', () => {
    const site = new DriverSite();
    site.launch(named('a'));
    const malformed = ['h1', 'h1:0', 'h1:x', 'h1:70000', '[fd00::1:8050'];
    const b = site.launch(named('b', { resolverBootstrapNeighbor: `${malformed},[fd00::9]:8050,h1:8050` }));
    site.until(() => b.counter(NAMES) === 1);
    assert.deepEqual(
      site.warnings.flatMap((text) => /resolverBootstrapNeighbor '(.*?)' is ignored/.exec(text)?.[1] ?? []),
      malformed,
    );
  });

  it('stays off with a warning if the name or the interface is missing', () => {
    for (const options of [{ resolverName: undefined }, { resolverInterface: undefined }]) {
      const site = new DriverSite();
      const node = site.launch(named('a', options));
      assert.match(site.warnings.join(), /is off: set both resolverName and resolverInterface/);
      assert.throws(() => node.publish('endpoint=a:9000'), /unknown host 'a'/);
    }
  });

  it('names an invalid option, and leaves the directory and the port free', () => {
    const site = new DriverSite();
    const host = site.host();
    host.process('other').platform.network.openUdp({ bind: SocketAddress.of('0.0.0.0', 8051) });
    for (const [options, message] of [
      [{ resolverName: 'zürich' }, /resolverName .*1 to 512 printable ASCII/],
      [{ resolverInterface: '0.0.0.0:8051' }, /resolverInterface .*in use/],
      [{ resolverInterface: 'nowhere:8050' }, /resolverInterface .*unknown host 'nowhere'/],
      [{ resolverInterface: '10.9.9.9:8050' }, /resolverInterface .*10.9.9.9/],
      [{ resolverBootstrapNeighbor: 'h1:1,'.repeat(21) }, /at most 20/],
      [{ resolverNeighborTimeoutNs: SECOND_NS }, /must be above resolverSelfResolutionIntervalNs/],
    ] as const) {
      assert.throws(() => site.launch(named('a', options), host), { code: 'CONFIGURATION', message });
    }
    site.launch(named('a'), host).driver.driver.close();
    assert.equal(site.launch(named('a'), host).counter('Resolver neighbors: bound 0.0.0.0:8050'), 0);
  });
});
