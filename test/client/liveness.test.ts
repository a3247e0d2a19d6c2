import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { DriverTimeoutError, Publication } from '../../src/client/mod.ts';
import { ControlProtocolEvents as Events } from '../../src/protocol/internal.ts';
import { ClientWorld, SECOND_NS } from './client-world.ts';
import type { FakeDriverOptions } from './fake-driver.ts';

const IPC = 'aeron:ipc';

async function open(options: { driver?: FakeDriverOptions; aeron?: Parameters<ClientWorld['connect']>[0] } = {}) {
  const world = new ClientWorld();
  const driver = world.startDriver(options.driver);
  const aeron = await world.connect(options.aeron);
  const subscription = await world.settle(aeron.addSubscription(IPC, 10));
  const publication = await world.settle(aeron.addPublication(IPC, 10));
  return { world, driver, aeron, subscription, publication };
}

describe('A client of a running driver', () => {
  it('sends its name, and a heartbeat twice a second', async () => {
    const { world, driver, aeron } = await open({ aeron: { clientName: 'the tester' } });
    const heartbeat = driver.heartbeatOf(aeron.clientId)!;
    const { clock } = world.driverProcess.platform;
    for (let i = 0; i < 10; i++) {
      await world.pass(SECOND_NS);
      const ageMs = clock.epochTimeMs() - heartbeat.get();
      assert(ageMs < 550, `${ageMs}`);
    }
    const label = driver.counters.getCounterLabel(heartbeat.id);
    assert.match(label, /^client-heartbeat: id=\d+ name=the tester version=\S+ commit=\S+$/);
    assert.deepEqual(world.errors, []);
  });

  it('is recognisable as one of aeron-ts from its first command on', async () => {
    const { driver, aeron } = await open();
    assert.match(driver.counters.getCounterLabel(driver.heartbeatOf(aeron.clientId)!.id), / commit=aeron-ts$/);
  });

  it('stays connected when the program does nothing', async () => {
    const { world, aeron } = await open();
    await world.pass(60 * SECOND_NS);
    assert.equal(aeron.isClosed, false);
    assert.deepEqual(world.errors, []);
  });
});

describe('A driver that has died', () => {
  it('is noticed after driverTimeoutMs, and the client closes', async () => {
    const { world, aeron, subscription, publication } = await open();
    const image = subscription.imageAtIndex(0);
    world.driverProcess.kill();
    const before = world.world.now;
    await world.until(() => aeron.isClosed);
    const took = world.world.now - before;
    assert(took > 9 * SECOND_NS && took < 11 * SECOND_NS, `${took}`);
    assert.equal(world.errors.length, 1);
    assert(world.errors[0] instanceof DriverTimeoutError);
    assert.match(world.errors[0].message, /\/dev\/shm\/aeron-test has sent no heartbeat: age=\d+ms > timeout=10000ms/);
    assert.equal(publication.offer(AtomicBuffer.allocate(1)), Publication.CLOSED);
    assert.equal(subscription.isClosed, true);
    assert.equal(image?.isClosed ?? true, true);
  });

  it('is noticed at once when it was shut down', async () => {
    const { world, driver, aeron } = await open();
    driver.shutDown();
    const before = world.world.now;
    await world.until(() => aeron.isClosed);
    assert(world.world.now - before < SECOND_NS);
    assert.match(String(world.errors), /has been shut down/);
  });

  it('is noticed when its process is paused for longer than the timeout', async () => {
    const { world, aeron } = await open({ aeron: { driverTimeoutMs: 2000 } });
    world.driverProcess.pause();
    await world.pass(SECOND_NS);
    assert.equal(aeron.isClosed, false);
    await world.until(() => aeron.isClosed);
    assert.deepEqual(world.errorCodes(), ['DRIVER_TIMEOUT']);
  });

  it('makes the client reject the commands that wait for an answer', async () => {
    const { world, driver, aeron } = await open({ aeron: { driverTimeoutMs: 3000 } });
    driver.intercept = () => true;
    await world.pass(SECOND_NS);
    driver.isBeating = false;
    await world.pass(2 * SECOND_NS);
    await assert.rejects(world.settle(aeron.addCounter(1001, 'x')), /DriverTimeoutError.*no heartbeat/);
  });

  it('makes the client call its close and image handlers', async () => {
    const events: string[] = [];
    const { world, driver, aeron, subscription } = await open({
      aeron: { unavailableImageHandler: () => events.push('unavailable'), closeHandler: () => events.push('closed') },
    });
    await world.until(() => subscription.isConnected);
    driver.shutDown();
    await world.until(() => aeron.isClosed);
    assert.deepEqual(events, ['unavailable', 'closed']);
  });

  it('does not affect a client that has connected to the next driver', async () => {
    const { world, aeron } = await open();
    world.restartDriver();
    const next = await world.connect();
    const subscription = await world.settle(next.addSubscription(IPC, 10));
    const publication = await world.settle(next.addPublication(IPC, 10));
    assert.equal(await world.exchange(publication, subscription, 'hello again'), 'hello again');
    await world.until(() => aeron.isClosed);
    assert.deepEqual(world.errorCodes(), ['DRIVER_TIMEOUT']);
    assert.equal(await world.exchange(publication, subscription, 'still here'), 'still here');
  });

  it('ends the process of a client that has no error handler', async () => {
    const { world, driver, aeron } = await open({ aeron: { errorHandler: undefined } });
    driver.shutDown();
    await assert.rejects(
      world.until(() => aeron.isClosed && !world.client.isAlive),
      /DriverTimeoutError/,
    );
    assert.equal(world.client.isAlive, false);
  });
});

describe('A client that the driver counts as dead', () => {
  it('closes when the driver reports the timeout', async () => {
    const { world, driver, aeron, publication } = await open();
    driver.clientTimeout(aeron.clientId);
    await world.until(() => aeron.isClosed);
    assert.deepEqual(world.errorCodes(), ['CLIENT_TIMEOUT']);
    assert.equal(publication.isClosed, true);
  });

  it('closes when its heartbeat counter was freed, or belongs to another client', async () => {
    for (const reuse of [false, true]) {
      const { world, driver, aeron } = await open();
      await world.pass(SECOND_NS);
      const heartbeat = driver.heartbeatOf(aeron.clientId)!;
      heartbeat.close();
      if (reuse) {
        assert.equal(driver.counters.allocate('somebody else', 1001), heartbeat.id);
      }
      await world.until(() => aeron.isClosed);
      assert.deepEqual(world.errorCodes(), ['CLIENT_TIMEOUT']);
    }
  });

  it('closes when it notices that its own conductor has paused for too long', async () => {
    const { world, aeron, publication } = await open({ driver: { clientLivenessTimeoutNs: 5 * SECOND_NS } });
    world.client.pause();
    await world.pass(6 * SECOND_NS);
    world.client.resume();
    await world.until(() => aeron.isClosed);
    assert.deepEqual(world.errorCodes(), ['CONDUCTOR_SERVICE_TIMEOUT']);
    assert.match(String(world.errors), /timeout=5s, interval=6\d{9}ns/);
    assert.equal(publication.offer(AtomicBuffer.allocate(1)), Publication.CLOSED);
  });

  it('closes when it has missed events of the driver', async () => {
    const { world, driver, aeron } = await open();
    world.client.pause();
    for (let i = 0; i < 100; i++) {
      driver.transmit(Events.ON_UNAVAILABLE_COUNTER, new Uint8Array(8000));
    }
    world.client.resume();
    await world.until(() => aeron.isClosed);
    assert.deepEqual(world.errorCodes(), ['BROADCAST_LAPPED']);
  });

  it('refuses new commands while it closes', async () => {
    const codes: string[] = [];
    const { world, driver, aeron } = await open({
      aeron: {
        unavailableImageHandler: () => {
          try {
            aeron.asyncAddPublication(IPC, 1);
          } catch (error) {
            codes.push((error as { code: string }).code);
          }
        },
      },
    });
    await world.pass(SECOND_NS);
    driver.clientTimeout(aeron.clientId);
    await world.until(() => aeron.isClosed);
    assert.deepEqual(codes, ['CLIENT_CLOSED']);
  });
});
