/**
 * # simulation
 *
 * Runs whole stacks - media drivers, clients, your own programs - in one thread under virtual time, over a network and
 * disks whose faults are drawn from a seed. It works in Node and in a browser tab. Two runs with the same seed are
 * identical, and hours of timeouts pass in moments.
 *
 * ## Your own code under faults
 *
 * Give your program the `platform` of a simulated process instead of the native one. Nothing else in it changes:
 *
 *     import { SimulatedMediaDriver, SimulatedWorld } from 'aeron-ts/simulation';
 *
 *     const world = new SimulatedWorld({ seed: 42, links: { latencyNs: 200_000, loss: 0.05 } });
 *     const a = SimulatedMediaDriver.launch(world.host('a', { addresses: ['10.0.0.1'] }));
 *     const b = SimulatedMediaDriver.launch(world.host('b', { addresses: ['10.0.0.2'] }));
 *
 *     const orders = startOrders(a.host.process('orders').platform);    // your code: Aeron.connect({ platform }), ...
 *     const books = startBooks(b.host.process('books').platform);
 *     world.after(2e9, () => world.partition(['a'], ['b']));            // the network breaks after two seconds
 *     world.after(5e9, () => world.heal());
 *     assert(await world.settleUntil(() => books.hasAll(orders), 60e9)); // within a minute of virtual time
 *
 * `world.settleUntil` drives programs that `await`; `process.run(dutyCycle)` and the synchronous `world.runUntil` drive
 * agents. `driver.kill()`, `process.kill()` and `process.pause()` simulate crashes; `driver.counters` and
 * `driver.errors()` show what happened. Keep a failing seed as a test. `platform/simulated` explains time, network and
 * disks in detail.
 *
 * To test a clustered service, use `testCluster` and `simulate`; see docs/aeron/testing.md. They are built on
 * `SimulatedCluster.launch(world, { newService })`, which starts three members in a world of your own.
 *
 * @module aeron-ts/simulation
 */

export {
  type CrashOptions,
  type DiskFaults,
  type DiskOptions,
  Draw,
  type HostOptions,
  type Link,
  type LinkFaults,
  type NetworkCounts,
  SimulatedCluster,
  type SimulatedClusterOptions,
  type SimulatedDisk,
  type SimulatedHost,
  SimulatedMediaDriver,
  SimulatedMember,
  type SimulatedProcess,
  SimulatedWorld,
  type TraceEvent,
  type WorldOptions,
} from './internal.ts';
export { type SimulateOptions, simulate } from './testing/simulate.ts';
export type { TestClient, TestReply } from './testing/test-client.ts';
export {
  type TestCluster,
  type TestClusterOptions,
  testCluster,
  type UpgradableTestCluster,
} from './testing/test-cluster.ts';
