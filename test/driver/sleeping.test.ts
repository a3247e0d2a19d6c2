import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/mod.ts';
import { DriverEngine } from '../../src/driver/internal.ts';
import { type Doorbell, derivedPlatform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const CHANNEL = 'aeron:udp?endpoint=10.0.0.1:9000|term-length=64k';

/** A driver with an idle stream of a client that has promised to ring. */
function start() {
  const world = new SimulatedWorld({ seed: 1 });
  const registered = new Set<number>();
  const rings = { ofClients: 0, ofDriver: 0 };
  const doorbell: Doorbell = {
    ring: () => rings.ofDriver++,
    listen: () => ({ cancel: () => {} }),
    driver: {
      register: (clientId) => registered.add(clientId),
      isRegistered: (clientId) => registered.has(clientId),
      ring: () => rings.ofClients++,
      attach: () => {},
      clear: () => {},
    },
  };
  const process = world.host('host', { addresses: ['10.0.0.1'] }).process('program');
  const options = {
    platform: derivedPlatform(process.platform, { doorbell: () => doorbell }),
    aeronDirectoryName: '/dev/shm/aeron',
  };
  const driver = DriverEngine.launch({ ...options, timerIntervalNs: 20e6 });
  const strategy = driver.newIdleStrategy();
  const connect = () => Aeron.connectBlocking({ ...options, useConductorAgentInvoker: true });
  const aeron = connect();
  /** Returns the number of duty cycles. */
  const runSecond = () => {
    let cycles = 0;
    for (const endNs = world.now + 1e9; world.now < endNs; cycles++) {
      strategy.idle(driver.sharedAgentInvoker.invoke());
      aeron.conductorAgentInvoker!.invoke();
    }
    return cycles;
  };
  registered.add(aeron.clientId);
  aeron.asyncAddSubscription(CHANNEL, 1);
  const id = aeron.asyncAddPublication(CHANNEL, 1);
  runSecond();
  return { rings, connect, runSecond, publication: aeron.getPublication(id)! };
}

describe('a driver whose clients ring', () => {
  it('is woken for each command', () => {
    assert.equal(start().rings.ofClients, 2);
  });

  it('wakes its clients for data, but not for heartbeats', () => {
    const { rings, runSecond, publication } = start();
    const before = rings.ofDriver;
    runSecond();
    assert.equal(rings.ofDriver, before);
    assert(publication.offer(AtomicBuffer.allocate(0)) > 0);
    runSecond();
    assert(rings.ofDriver > before);
  });

  it('sleeps, except while it also has a client that does not ring', () => {
    const { connect, runSecond } = start();
    assert(runSecond() < 100);
    const other = connect();
    other.asyncAddSubscription('aeron:ipc', 2);
    assert(runSecond() > 900);
    other.close();
    runSecond();
    assert(runSecond() < 100);
  });
});
