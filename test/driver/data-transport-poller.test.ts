import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DataTransportPoller } from '../../src/driver/media/data-transport-poller.ts';
import { EndpointReferences } from '../../src/driver/media/endpoint-references.ts';
import { ReadableSockets } from '../../src/driver/media/readable-sockets.ts';
import type { ReceiveChannelEndpoint } from '../../src/driver/media/receive-channel-endpoint.ts';
import { type ReceiveBatch, SocketAddress } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const MS = 1_000_000;
const ADDRESS = SocketAddress.of('10.0.0.1', 20730);
const BATCH_SLOTS = 16;
const LENGTH = 32;

/** Sends `count` datagrams to an endpoint with so many images. Returns how many are read in each of two duty cycles. */
function readTwice(imageCount: number, count: number, cycleNs = MS): number[] {
  const world = new SimulatedWorld({ seed: 1 });
  const { platform } = world.host('receiver', { addresses: [ADDRESS.host] }).process('driver');
  const { network } = platform;
  const poller = new DataTransportPoller(network, new ReadableSockets(network.createPoller()), BATCH_SLOTS, (error) =>
    assert.fail(`${error}`),
  );
  const receiveSocket = network.openUdp({ bind: ADDRESS });
  const references = new EndpointReferences();
  for (let i = 0; i < imageCount; i++) {
    references.addImage();
  }
  const endpoint = {
    receiveSocket,
    references,
    receive: (batch: ReceiveBatch) => receiveSocket.receive(batch),
    onFrame: () => {},
  } as unknown as ReceiveChannelEndpoint;
  poller.registerForRead(endpoint, endpoint, 0);
  const socket = network.openUdp({ bind: ADDRESS.withPort(0) });
  const memory = platform.allocate(LENGTH);
  for (let i = 0; i < count; i++) {
    socket.send(memory, 0, LENGTH, ADDRESS);
  }
  world.runUntil(() => false, MS);
  return [poller.pollTransports(cycleNs) / LENGTH, poller.pollTransports(cycleNs + MS) / LENGTH];
}

describe('data transport poller', () => {
  it('reads one batch in a duty cycle when there are few streams', () => {
    assert.deepEqual(readTwice(1, 40), [BATCH_SLOTS, BATCH_SLOTS]);
  });

  it('reads as many datagrams as there are images, so that heartbeats do not accumulate', () => {
    assert.deepEqual(readTwice(160, 200), [160, 40]);
  });

  it('reads more after a long duty cycle, so that setup frames do not accumulate', () => {
    assert.deepEqual(readTwice(0, 200, 55 * MS), [160, BATCH_SLOTS]);
  });
});
