/**
 * Measures the share that a TCP connection gets beside an adaptive stream, on a bottleneck with a round trip of 30 ms. Without
 * arguments, it starts itself on three machines: two senders and their receiver.
 */
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { Aeron, messages, send } from 'aeron-ts/client';
import { MediaDriver } from 'aeron-ts/launch';
import { Hosts } from '../../network/hosts.ts';
import { Wire } from '../../network/wire.ts';
import { Place } from '../../robustness/place.ts';

const SELF = 'test/bench/network/share-main.js';
const RECEIVER = '10.77.0.3';
const CHANNEL = `aeron:udp?endpoint=${RECEIVER}:9000|term-length=1m`;
const BLOCK = new Uint8Array(1376);
const [WARM_UP_MS, MEASURED_MS] = [6000, 12_000];
const BOTTLENECKS = [
  ['policer of 2 Mbit/s', 'police', 250_000, 16_000],
  ['queue of 8 ms at 16 Mbit/s', 'shape', 2_000_000, 16_000],
  ['queue of 100 ms at 16 Mbit/s', 'shape', 2_000_000, 200_000],
] as const;

const [role, aeronDirectoryName] = process.argv.slice(2) as [string | undefined, string];

async function connectAeron() {
  await MediaDriver.launch({ aeronDirectoryName, adaptiveCongestionControl: true, termBufferSparseFile: true });
  return Aeron.connect({ aeronDirectoryName });
}

async function receive() {
  const bytes = { tcp: 0, aeron: 0 };
  const subscription = await (await connectAeron()).addSubscription(CHANNEL, 1);
  const server = createServer((socket) => socket.on('data', ({ length }) => (bytes.tcp += length)));
  await once(server.listen(9000), 'listening');
  console.log('READY');
  void sleep(WARM_UP_MS).then(async () => {
    Object.assign(bytes, { tcp: 0, aeron: 0 });
    await sleep(MEASURED_MS);
    console.log(`RESULT ${bytes.tcp} ${bytes.aeron}`);
  });
  for await (const { data } of messages(subscription)) {
    bytes.aeron += data.length;
  }
}

async function measure([name, kind, rate, length]: (typeof BOTTLENECKS)[number], algorithm: string) {
  const place = new Place();
  try {
    const hosts = Hosts.create(place);
    const [tcp, aeron, receiver] = ['tcp', 'aeron', 'receiver'].map((each, i) => hosts.add(each, i + 1));
    for (const host of [tcp!, aeron!, receiver!]) {
      await hosts.addWire(host, { delayMs: 15, lossPercent: 0 });
    }
    hosts[kind](receiver!, rate, length);
    tcp!.setCongestionControl(receiver!, algorithm);
    const counter = receiver!.node(SELF, ['receiver', place.directory()]);
    await counter.line(/^READY/);
    tcp!.node(SELF, ['tcp']);
    aeron!.node(SELF, ['aeron', place.directory()]);
    const [ofTcp, ofAeron] = (await counter.line(/^RESULT/)).split(' ').slice(1).map(Number) as [number, number];
    const percent = (part: number, whole: number) => `${Math.round((100 * part) / whole)} %`;
    const used = percent(ofTcp + ofAeron, (rate * MEASURED_MS) / 1000);
    console.log(`${name}, ${algorithm}: TCP gets ${percent(ofTcp, ofTcp + ofAeron)}; together they use ${used}`);
  } finally {
    await place.clear();
  }
}

if (role === 'receiver') {
  await receive();
} else if (role === 'tcp') {
  for (const socket = connect(9000, RECEIVER); ;) {
    if (!socket.write(BLOCK)) {
      await once(socket, 'drain');
    }
  }
} else if (role === 'aeron') {
  for (const publication = await (await connectAeron()).addPublication(CHANNEL, 1); ;) {
    await send(publication, BLOCK);
  }
} else {
  const obstacle = Hosts.obstacle ?? Hosts.natObstacle ?? Wire.obstacle;
  if (obstacle !== undefined) {
    throw new Error(`this measurement ${obstacle}`);
  }
  for (const bottleneck of BOTTLENECKS) {
    for (const algorithm of ['cubic', 'bbr']) {
      await measure(bottleneck, algorithm);
    }
  }
}
