import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { Aeron } from '../../src/client/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { IDLE_NS } from '../idle-time.ts';

const SECOND_NS = 1_000_000_000;
const HOUR_MS = 3_600_000;

describe('the system clock of a simulated machine', () => {
  /** A driver and its client, which has a publication. */
  function machine() {
    const world = new SimulatedWorld({ seed: 5, idleNs: IDLE_NS });
    const host = world.host('a', { addresses: ['10.0.0.1'] });
    const driver = SimulatedMediaDriver.launch(host);
    const errors: unknown[] = [];
    const client = host.process('client');
    const aeron = Aeron.connectBlocking({
      platform: client.platform,
      aeronDirectoryName: driver.aeronDirectoryName,
      useConductorAgentInvoker: true,
      errorHandler: (error) => errors.push(error),
    });
    client.run(() => aeron.conductorAgentInvoker!.invoke());
    const id = aeron.asyncAddPublication('aeron:ipc', 7);
    world.run(SECOND_NS);
    return { world, host, driver, client, aeron, errors, id };
  }

  it('can be set forward and back while a driver and clients are running', () => {
    const { world, host, aeron, errors, id } = machine();
    for (const offsetMs of [HOUR_MS, 0, 24 * HOUR_MS]) {
      host.setClockOffset(offsetMs);
      world.run(20 * SECOND_NS);
    }
    assert.deepEqual(errors, []);
    assert.equal(aeron.isClosed, false);
    const subscriptionId = aeron.asyncAddSubscription('aeron:ipc', 7);
    world.run(SECOND_NS);
    assert(aeron.getPublication(id)!.offer(AtomicBuffer.ofString('on')) > 0);
    assert.equal(
      aeron.getSubscription(subscriptionId)!.poll(() => {}, 10),
      1,
    );
  });

  it('can be set forward while the driver is paused', () => {
    const { world, host, driver, errors } = machine();
    driver.pause();
    host.setClockOffset(HOUR_MS);
    world.run(3 * SECOND_NS);
    driver.resume();
    world.run(15 * SECOND_NS);
    assert.deepEqual(errors, []);
  });

  it('can be set back just after a client has died, and the driver still frees its resources', () => {
    const { world, host, driver, client } = machine();
    assert.equal(driver.logFiles().length, 1);
    client.kill();
    host.setClockOffset(-HOUR_MS);
    world.run(30 * SECOND_NS);
    assert.deepEqual(driver.logFiles(), []);
  });

  it('can be set back just after a driver has died, and its client still notices that', () => {
    const { world, host, driver, aeron, errors } = machine();
    driver.kill();
    host.setClockOffset(-HOUR_MS);
    world.run(15 * SECOND_NS);
    assert.match(String(errors), /has sent no heartbeat/);
    assert(aeron.isClosed);
    assert(SimulatedMediaDriver.launch(host).isAlive, 'another driver takes its place');
  });
});
