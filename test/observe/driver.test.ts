import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { CountersManager, ManyToOneRingBuffer } from '../../src/agrona/internal.ts';
import {
  allocatePublisherLimit,
  allocatePublisherPosition,
  allocateSenderPosition,
  allocateSubscriberPosition,
} from '../../src/driver/counters/stream-counters.ts';
import { explainCounter } from '../../src/observe/counter-explanations.ts';
import { findObstacle } from '../../src/observe/held-back.ts';
import { Observer, type PublicationView } from '../../src/observe/mod.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { AeronCounters, CncFile, CncFileDescriptor, SystemCounterDescriptor } from '../../src/protocol/internal.ts';

const DIRECTORY = '/dev/shm/aeron';
const CNC = `${DIRECTORY}/cnc.dat`;
const RING_LENGTH = 1024 + 768;

function newPlatform(): Platform {
  return new SimulatedWorld({ seed: 1 }).host('a').process('driver').platform;
}

/** Makes the file of a driver that lives, with room for 4,096 counters. */
function createCnc(platform: Platform): { readonly cnc: CncFile; readonly counters: CountersManager } {
  platform.files.makeDirectories(DIRECTORY);
  const cnc = CncFile.create(platform, DIRECTORY, {
    toDriverBufferLength: RING_LENGTH,
    toClientsBufferLength: 1024 + 128,
    countersMetaDataBufferLength: 4096 * 512,
    countersValuesBufferLength: 4096 * 128,
    errorLogBufferLength: 4096,
    clientLivenessTimeoutNs: 1e10,
    startTimestampMs: platform.clock.epochTimeMs(),
    pid: platform.processes.pid,
    filePageSize: 4096,
  });
  new ManyToOneRingBuffer(cnc.toDriverBuffer).setConsumerHeartbeatTime(platform.clock.epochTimeMs());
  const counters = new CountersManager(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer, platform.clock);
  cnc.signalReady();
  return { cnc, counters };
}

const observe = (platform: Platform) => new Observer(platform, { directories: [DIRECTORY] }).observe();

describe('an observer of a media driver', () => {
  it('reads thousands of counters with any labels and values', () => {
    const platform = newPlatform();
    const { counters } = createCnc(platform);
    const hostile = counters.newCounter('\u001b[2J<script>\n', 1234);
    counters.valuesBuffer.putBigInt64Release(hostile.id * 128, 2n ** 63n - 1n);
    for (let i = 1; i < 4096; i++) {
      counters.allocate(`counter ${i}`, 1000);
    }
    const [driver] = observe(platform).drivers;
    assert.equal(driver?.counters.length, 4096);
    assert.deepEqual(driver.counters[0], {
      id: 0,
      typeId: 1234,
      label: '\\x1b[2J<script>\\x0a',
      value: 2 ** 63,
      registrationId: '0',
      explanation: explainCounter(0, 1234),
    });
    assert.equal(driver.counters[4095]?.label, 'counter 4095');
  });

  it('combines the counters of each stream', () => {
    const platform = newPlatform();
    const { counters } = createCnc(platform);
    const scope = { clientId: 3, sessionId: -5, streamId: 10, channel: 'aeron:udp?endpoint=a:1' };
    const subscriber = allocateSubscriberPosition(counters, { ...scope, registrationId: 8 }, 64);
    counters.setCounterReferenceId(subscriber.id, 7);
    const publication = { ...scope, registrationId: 7 };
    allocatePublisherPosition(counters, publication, false).set(640);
    allocatePublisherLimit(counters, publication).set(640);
    allocateSenderPosition(counters, publication).set(128);
    const [driver] = observe(platform).drivers;
    assert.deepEqual(driver?.publications, [
      {
        registrationId: '7',
        sessionId: -5,
        streamId: 10,
        channel: scope.channel,
        subscribers: [{ registrationId: '8', position: 64 }],
        position: 640,
        limit: 640,
        sentPosition: 128,
        heldBackBy:
          'Subscription 8 on this machine holds back the publishers: it has read up to 64, and they have written up to 640.',
      },
    ]);
  });

  it('reports why it cannot read a directory', () => {
    const platform = newPlatform();
    const reasonOf = () => observe(platform).problems.map(({ reason }) => reason);
    assert.match(reasonOf()[0]!, /does not exist/);
    platform.files.makeDirectories(DIRECTORY);
    assert.match(reasonOf()[0]!, /^no component has its files here; name the directory/);
    platform.files.writeWhole(CNC, new Uint8Array(10));
    assert.match(reasonOf()[0]!, /a driver is starting there, or has failed to start/);
    platform.files.remove(CNC);

    const { cnc } = createCnc(platform);
    cnc.close();
    const file = platform.files.open(CNC, 'r+');
    file.truncate(5000);
    assert.match(reasonOf()[0]!, /cnc\.dat is truncated: it has 5000 of \d+ bytes/);
    file.write(Uint8Array.of(0, 0, 9, 0), 0, 4, CncFileDescriptor.CNC_VERSION_FIELD_OFFSET);
    assert.match(reasonOf()[0]!, /CnC version not compatible: app=0\.2\.0 file=9\.0\.0/);
  });

  it('never throws, whatever bytes the CnC file contains', async () => {
    const platform = newPlatform();
    const { cnc, counters } = createCnc(platform);
    for (let typeId = 0; typeId < 260; typeId++) {
      counters.allocate(`counter ${typeId}: 1 2 3 aeron:ipc`, typeId);
    }
    cnc.close();
    const original = platform.files.readWhole(CNC);
    const places = fc.array(fc.tuple(fc.nat(original.length - 8), fc.bigInt(0n, 2n ** 64n - 1n)), { maxLength: 200 });
    await fc.assert(
      fc.property(places, (damage) => {
        const bytes = original.slice();
        for (const [at, value] of damage) {
          new DataView(bytes.buffer).setBigUint64(at, value, true);
        }
        platform.files.writeWhole(CNC, bytes);
        JSON.stringify(observe(platform));
      }),
      { numRuns: 30 },
    );
  });
});

describe('the cause of back pressure on a publication', () => {
  const obstacleOf = (positions: Partial<PublicationView>) =>
    findObstacle({
      registrationId: '1',
      sessionId: 2,
      streamId: 3,
      channel: 'aeron:udp',
      subscribers: [],
      ...positions,
    });

  it('is absent while there is space everywhere', () => {
    assert.equal(obstacleOf({ position: 64, limit: 128, sentPosition: 64, sendLimit: 128 }), undefined);
  });

  it('is the first component without space', () => {
    const texts = [
      { position: 64, limit: 128, sentPosition: 32, sendLimit: 32 },
      { position: 128, limit: 128, sentPosition: 32, sendLimit: 32 },
      { position: 128, limit: 128, sentPosition: 64, sendLimit: 256 },
      { position: 128, limit: 64, sentPosition: 64, sendLimit: 64 },
    ].map(obstacleOf);
    assert.deepEqual(texts, [
      'The receivers hold back the driver: they have room up to 32, and publishers have written up to 64.',
      'The receivers hold back the publishers: they have room up to 32, and 128 is written.',
      'The driver holds back the publishers: it has sent up to 64, and 128 is written.',
      'Nobody receives the stream, so publishers cannot write.',
    ]);
  });

  it('is absent for a stream without receivers and without messages', () => {
    assert.equal(obstacleOf({ position: 416, limit: 416, sentPosition: 416, sendLimit: 131_072 }), undefined);
    assert.equal(obstacleOf({ position: 0, limit: 0 }), undefined);
  });
});

it('every counter type has an explanation in a sentence', () => {
  const unknown = explainCounter(0, 999);
  const explanations = [
    ...Object.values(SystemCounterDescriptor).map((id) => explainCounter(id, 0)),
    ...Object.values(AeronCounters)
      .filter((typeId) => typeId !== AeronCounters.DRIVER_SYSTEM_COUNTER_TYPE_ID)
      .map((typeId) => explainCounter(0, typeId)),
  ];
  for (const explanation of explanations) {
    assert.match(explanation, /^[A-Z].*\.$/);
    assert.notEqual(explanation, unknown);
  }
});
