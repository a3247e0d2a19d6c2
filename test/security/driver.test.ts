import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { AtomicBuffer, SECOND_NS } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/mod.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { DataHeaderFlyweight, HeaderFlyweight, Keyring, sealSocket } from '../../src/protocol/internal.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { cryptography, issue, MEMBER } from './keys.ts';

const TEXT = JSON.stringify(MEMBER);

function newSite() {
  const printed: string[] = [];
  const world = new SimulatedWorld({ seed: 1, cryptography, onPrint: (_host, text) => printed.push(text) });
  const launch = (credentials: string) => {
    const host = world.host(`h${world.hosts.size}`, { addresses: [`10.0.0.${world.hosts.size + 1}`] });
    const { platform } = host.process('client');
    platform.files.writeWhole('/member.key', new TextEncoder().encode(TEXT));
    const driver = SimulatedMediaDriver.launch(host, { credentials, printConfigurationOnStart: true });
    return { driver, platform, aeron: Aeron.connectBlocking({ platform }) };
  };
  const connect = (from: Aeron, to: Aeron) => {
    const subscriptionId = to.asyncAddSubscription('aeron:udp?endpoint=10.0.0.1:9000|admit=any', 1);
    const publicationId = from.asyncAddExclusivePublication('aeron:udp?endpoint=10.0.0.1:9000', 1);
    assert(world.runUntil(() => to.getSubscription(subscriptionId)?.isConnected === true, SECOND_NS));
    return {
      subscription: to.getSubscription(subscriptionId)!,
      publication: from.getExclusivePublication(publicationId)!,
    };
  };
  return { world, printed, launch, connect };
}

describe('A driver with credentials', () => {
  it('names the credential of an image, and lets no other one write into it', () => {
    const { world, launch, connect } = newSite();
    const receiver = launch(TEXT);
    const { aeron, platform } = launch(JSON.stringify(issue('client:ada')));
    const { subscription, publication } = connect(aeron, receiver.aeron);
    assert.equal(subscription.images[0]!.peer, 'client:ada');
    const frame = platform.allocate(64);
    DataHeaderFlyweight.encode(
      AtomicBuffer.over(frame),
      0,
      64,
      DataHeaderFlyweight.BEGIN_AND_END_FLAGS,
      HeaderFlyweight.HDR_TYPE_DATA,
      0,
      publication.sessionId,
      1,
      publication.initialTermId,
    );
    const counts = ['client:eve', 'client:ada'].map((peer) => {
      const plain = platform.network.openUdp({ bind: SocketAddress.of('10.0.0.2', 0) });
      const socket = sealSocket(plain, new Keyring(issue(peer), cryptography), platform);
      socket.send(frame, 0, 64, SocketAddress.of('10.0.0.1', 9000));
      world.run(SECOND_NS / 20);
      socket.receive(platform.network.createReceiveBatch(4, 256));
      world.run(SECOND_NS / 20);
      return subscription.poll(() => {}, 1);
    });
    assert.deepEqual(counts, [0, 1]);
  });

  it('refuses multicast', () => {
    const { world, launch } = newSite();
    const { aeron } = launch(TEXT);
    const id = aeron.asyncAddSubscription('aeron:udp?endpoint=224.0.1.1:9000|interface=10.0.0.1', 1);
    assert.throws(
      () => world.runUntil(() => aeron.getSubscription(id) !== undefined, SECOND_NS),
      /multicast cannot be encrypted/,
    );
  });

  it('keeps its keys when their file is damaged', () => {
    const { world, launch, connect } = newSite();
    const { aeron, driver, platform } = launch('/member.key');
    platform.files.writeWhole('/member.key', new Uint8Array(0));
    world.run(2 * SECOND_NS);
    assert.match(driver.errors().join(), /member\.key are incomplete.*earlier ones stay in use/);
    assert.equal(connect(launch(TEXT).aeron, aeron).subscription.images[0]!.peer, 'member:member');
  });

  it('does not start with unusable credentials, and shows keys in no error, counter or configuration', () => {
    const { printed, launch } = newSite();
    launch(TEXT).driver.counters.forEach((_value, _id, label) => void printed.push(label));
    for (const source of ['', '/missing.key', TEXT.slice(0, -5), `'${TEXT}'`, btoa(TEXT), MEMBER.secrets[0]!]) {
      assert.throws(
        () => launch(source),
        (error) => printed.push(inspect(error)) > 0 && /INVALID_CREDENTIALS/.test(inspect(error)),
      );
    }
    assert.match(printed.join(), /\/missing\.key cannot be read \(ENOENT\)/);
    assert.doesNotMatch(printed.join(), /1a1a1a|MWExYTFh/);
  });
});
