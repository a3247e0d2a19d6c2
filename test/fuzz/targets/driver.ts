import { ManyToOneRingBuffer, MILLISECOND_NS } from '../../../src/agrona/internal.ts';
import { Aeron } from '../../../src/client/mod.ts';
import { type Platform, SocketAddress } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { CncFile, ControlProtocolEvents as Event } from '../../../src/protocol/internal.ts';
import { SimulatedMediaDriver } from '../../../src/simulation/mod.ts';
import type { Target } from '../target.ts';
import { fixtureLines } from './fixtures.ts';

const ADDRESS = '10.0.0.1';
const PORT = 40123;
const CHANNEL = `aeron:udp?endpoint=${ADDRESS}:${PORT}`;
/** The streams of the examples. */
const STREAM_ID = 1001;
const PUBLISHED = `${CHANNEL}|session-id=-7|init-term-id=-3|term-id=-1|term-offset=64`;
const EXPECTED_ERROR = /^\d+ times: \w+ \[[A-Z_]+\]: /;

/** Commands of the examples by name. */
const COMMANDS: Readonly<Record<string, readonly number[]>> = {
  PublicationMessage: [Event.ADD_PUBLICATION, Event.ADD_EXCLUSIVE_PUBLICATION],
  SubscriptionMessage: [Event.ADD_SUBSCRIPTION],
  DestinationMessage: [Event.ADD_DESTINATION, Event.ADD_RCV_DESTINATION],
  CounterMessage: [Event.ADD_COUNTER],
  TerminateDriverMessage: [Event.TERMINATE_DRIVER],
  CorrelatedMessage: [Event.CLIENT_KEEPALIVE, Event.CLIENT_CLOSE],
  RemovePublicationMessage: [Event.REMOVE_PUBLICATION],
  RemoveMessage: [Event.REMOVE_SUBSCRIPTION, Event.REMOVE_COUNTER],
  StaticCounterMessage: [Event.ADD_STATIC_COUNTER],
  RejectImageMessage: [Event.REJECT_IMAGE],
  DestinationByIdMessage: [Event.REMOVE_DESTINATION_BY_ID],
  GetNextAvailableSessionIdMessage: [Event.GET_NEXT_AVAILABLE_SESSION_ID],
};

/** Several messages as one input: each has its length in front, in two bytes. */
function joined(messages: readonly Uint8Array[]): Uint8Array {
  return new Uint8Array(messages.flatMap((message) => [message.length & 0xff, message.length >> 8, ...message]));
}

function* partsOf(input: Uint8Array): Generator<Uint8Array> {
  for (let offset = 0; offset + 2 <= input.length;) {
    const begin = offset + 2;
    offset = begin + (input[offset]! | (input[offset + 1]! << 8));
    yield input.subarray(begin, offset);
  }
}

/** Lets a driver with a publication and a subscription live through what `disturb` does to it. */
function onDriver(disturb: (platform: Platform, aeronDirectoryName: string) => void): void {
  const world = new SimulatedWorld({ seed: 1 });
  const host = world.host('a', { addresses: [ADDRESS] });
  const driver = SimulatedMediaDriver.launch(host);
  const aeron = Aeron.connectBlocking({ platform: host.process('client').platform });
  aeron.asyncAddSubscription(CHANNEL, STREAM_ID);
  aeron.asyncAddExclusivePublication(PUBLISHED, STREAM_ID);
  world.run(5 * MILLISECOND_NS);
  disturb(host.process('stranger').platform, driver.aeronDirectoryName);
  world.run(30 * MILLISECOND_NS);
  const unexpected = driver.errors().find((error) => !EXPECTED_ERROR.test(error));
  if (!driver.isAlive || unexpected !== undefined) {
    throw new Error(unexpected ?? 'the driver has ended');
  }
}

const datagrams: Target = {
  name: 'datagrams',
  examples() {
    const frames = fixtureLines('driver');
    const of = (prefix: string) => [...frames].filter(([name]) => name.startsWith(prefix)).map(([, bytes]) => bytes);
    return [
      joined(of('publication.').filter(({ length }) => length < 2000)),
      joined([...of('status.'), ...of('subscription.')]),
    ];
  },
  read(input) {
    onDriver(({ allocate, network }) => {
      const socket = network.openUdp({ bind: SocketAddress.of(ADDRESS, 0) });
      const to = SocketAddress.of(ADDRESS, PORT);
      for (const datagram of partsOf(input)) {
        const memory = allocate(datagram.length);
        new Uint8Array(memory.arrayBuffer).set(datagram);
        socket.send(memory, 0, datagram.length, to);
      }
    });
  },
};

const commands: Target = {
  name: 'driver-commands',
  examples() {
    const messages = fixtureLines('commands');
    return Object.entries(COMMANDS).map(([name, types]) =>
      joined(types.map((type) => Uint8Array.of(type, 0, ...messages.get(name)!))),
    );
  },
  read(input) {
    onDriver((platform, directory) => {
      const cnc = CncFile.tryMap(platform, directory) as CncFile;
      const toDriver = new ManyToOneRingBuffer(cnc.toDriverBuffer);
      for (const [low = 0, high = 0, ...message] of partsOf(input)) {
        toDriver.write(low | (high << 8) || 1, Uint8Array.from(message), 0, message.length);
      }
    });
  },
};

export const DRIVER_TARGETS: readonly Target[] = [datagrams, commands];
