import { afterEach, beforeEach, describe, it } from 'node:test';
import { AERON_MAIN } from '../../scripts/run.ts';
import type { Child } from '../interop/child.ts';
import { Place } from '../robustness/place.ts';
import { type Host, Hosts } from './hosts.ts';

const PEER = 'test/network/peer-main.js';
/** Some messages may have been on their way before a change. */
const NEW_MESSAGES = 5;

/** Waits until new messages have come from all channels of a subscriber. */
async function flow(subscriber: Child, channelCount: number): Promise<void> {
  const channels = Array.from({ length: channelCount }, (_, index) => new RegExp(`^GOT m\\d+ from ${index}$`));
  const lines = subscriber.output.split('\n');
  await Promise.all(
    channels.map((ofChannel) =>
      subscriber.nthLine(ofChannel, lines.filter((line) => ofChannel.test(line)).length + NEW_MESSAGES),
    ),
  );
}

const { obstacle } = Hosts;

describe('streams with datagrams longer than the path MTU', { skip: obstacle ?? false }, () => {
  let place: Place;
  let sender: Host;
  let far: Host;
  let router: Host;
  let aeronDirectory: string;
  let flowEverywhere: () => Promise<unknown>;
  beforeEach(() => {
    place = new Place();
    const hosts = Hosts.create(place);
    sender = hosts.add('sender', 1);
    far = hosts.add('far', 2);
    router = hosts.add('router', 3);
    const near = hosts.add('near', 4);
    aeronDirectory = place.directory();
    const start = (host: Host, role: string, channels: readonly string[], directory = place.directory()) =>
      host.node(PEER, [role, directory, channels.map((channel) => `aeron:udp?${channel}`).join(' ')]);
    const unicast = [`endpoint=${far.address}:9000`, `endpoint=[${far.ipv6Address}]:9000`];
    const controls = [`control=${sender.address}:9001`, `control=[${sender.ipv6Address}]:9001`];
    const destinationsAt = ({ address, ipv6Address }: Host) => [
      `endpoint=${address}:9002|${controls[0]}`,
      `endpoint=[${ipv6Address}]:9002|${controls[1]}`,
    ];
    const dynamic = controls.map((control) => `${control}|control-mode=dynamic`);
    start(sender, 'publisher', [...unicast, ...dynamic], aeronDirectory);
    const atFar = start(far, 'subscriber', [...unicast, ...destinationsAt(far)]);
    const atNear = start(near, 'subscriber', destinationsAt(near));
    flowEverywhere = () => Promise.all([flow(atFar, 4), flow(atNear, 2)]);
  });
  afterEach(() => place.clear());

  it('arrive at any MTU of the interface, also when it changes', async () => {
    for (const mtu of [1280, 1420, 1500, 1280]) {
      sender.setMtu(mtu);
      await flowEverywhere();
    }
    const doctor = sender.node(AERON_MAIN, ['doctor', '--json', aeronDirectory]);
    await doctor.line(/too long for the path.*\(10\.77\.0\.2: 1408, MTU 1280; fd77::2: 1408, MTU 1280\)/);
  });

  it('arrive when a router on the way to one receiver reduces the MTU', async () => {
    await flowEverywhere();
    for (const mtu of [1420, 1280]) {
      sender.routeOver(router, far.address, mtu);
      sender.routeOver(router, far.ipv6Address, mtu);
      await flowEverywhere();
    }
  });
});
