/**
 * # platform/simulated
 *
 * A simulated world in one thread: hosts with clocks, disks and an IP stack, links between them, and processes whose
 * `platform` is an ordinary `Platform`. Time is virtual, all randomness comes from one seed, and nothing depends on the
 * real machine. Two runs with the same seed are therefore identical, in Node and in a browser tab; `world.traceHash`
 * verifies it.
 *
 *     SimulatedWorld  now, step, run, runUntil, after, traceHash
 *       |-- link(a, b)             one direction: latency, jitter, loss, duplicate, reorder, bandwidth, isDown, blockedPorts
 *       '-- host(name)             addresses, clock drift and offset, crash()
 *             |-- disk(path)       '/' durable, '/dev/shm' in memory: capacity, EIO, slow sync
 *             '-- process(name)    platform, run(dutyCycle), kill(), killAfter(n), pause(), resume()
 *
 * Two agents, a link that becomes unreliable, and a process that is killed and restarted:
 *
 *     const world = new SimulatedWorld({ seed: 42, links: { latencyNs: 100_000 } });
 *     const a = world.host('a', { addresses: ['10.0.0.1'] });
 *     const b = world.host('b', { addresses: ['10.0.0.2'], clockDriftPpm: 50 });
 *     const start = (host: SimulatedHost, agent: (platform: Platform) => Agent) => {
 *       const driver = host.process('driver', { variables: { AERON_DIR: '/dev/shm/aeron' } });
 *       const invoker = new AgentInvoker(errorHandler, undefined, agent(driver.platform));
 *       invoker.start();
 *       driver.run(() => invoker.invoke());
 *       return driver;
 *     };
 *     const sender = start(a, (platform) => new SendingAgent(platform));
 *     start(b, (platform) => new ReceivingAgent(platform));
 *     world.after(5e9, () => world.setLinks({ loss: 0.1, reorder: 0.05 }));
 *     world.after(7e9, () => sender.kill());
 *     world.after(8e9, () => start(a, (platform) => new SendingAgent(platform)));
 *     world.runUntil(() => isDone(), 60e9);
 *
 * ## Scheduling
 *
 * Nothing blocks in a simulation. A step of the world consists of one round and the time it takes. In a round, duty
 * cycles that were added with `run` are invoked once, in an order drawn from the seed: all those of a host on which one
 * has done work, or at which an event such as a datagram has arrived; and those that have slept for `idleNs`, or for
 * longer if they have reported that they have nothing to do before. Then time passes: `cycleNs` when any duty cycle did
 * work; otherwise until the next event or turn. Meanwhile, datagrams arrive and callbacks are called.
 *
 * `park` and `SocketPoller.wait` let the rest of the world run in the middle of the caller's code, until the time has
 * passed or a datagram has arrived. They can be called from anywhere:
 *
 * - in ordinary code (a test, the start of a program): duty cycles are invoked and time passes, so that code written
 *   for blocking calls works unchanged;
 * - in a duty cycle or a callback: the same happens, except that code on the call stack is not entered again. When a
 *   service idles while it handles a message, the whole world continues except for that service.
 *
 * `park(0)` runs one such round. `wait` returns at once, without running anything, when a socket is readable or the
 * timeout is 0. A loop that waits for the clock without calling either would never end; it fails with SIMULATION_STUCK.
 * When one wait happens within another, the inner one ends first, so the outer one may take longer than requested.
 *
 * The callbacks of a process are called one at a time, and not while code of its event loop waits in `park`; they are
 * then called later, as on a real event loop. Promises need turns of the real event loop: `settleUntil` provides some
 * between the steps.
 *
 * An uncaught error in a duty cycle or callback ends its process, like a real one, and is thrown again by the step of
 * the world, so that a test sees it.
 *
 * ## The network
 *
 * Every address can reach every other one. Multicast stays within its segment, that is, the interfaces that share a
 * subnet. A link without faults loses nothing and keeps the order; datagrams that do not fit into the receive buffer of
 * a socket are lost and counted. All hosts know all host names, but resolving them takes time. A host's loopback is
 * `link(a, a)`, which has no latency and initially no faults.
 *
 * ## Disks
 *
 * Everything written is visible to all processes of the host at once, and survives `kill`. Only synced data survives
 * `crash`: syncing a file or its mapping covers contents and length, `syncDirectory` covers names. All other data is
 * lost, kept or torn, depending on the seed, in sectors of 512 bytes; changes to names are lost in order. A file system
 * in memory is empty after a crash.
 *
 * All mappings of the same part of a file share one `ArrayBuffer`. Since two array buffers cannot share bytes, two
 * overlapping parts of a file cannot be mapped at the same time (ENOTSUP), unless they start at the same offset and the
 * longest was mapped first. After the last `unmap`, the `ArrayBuffer` is detached, so that later use is detected.
 *
 * @module aeron-ts/platform/simulated
 */
export type { CrashOptions } from './file-node.ts';
export type { Link, LinkFaults } from './link.ts';
export type { HostOptions } from './machine.ts';
export type { NetworkCounts } from './network-fabric.ts';
export { Prng } from './prng.ts';
export type { DiskFaults, DiskOptions, SimulatedDisk } from './simulated-disk.ts';
export type { SimulatedHost } from './simulated-host.ts';
export type { SimulatedProcess } from './simulated-process.ts';
export { SimulatedWorld, type WorldOptions } from './simulated-world.ts';
export type { TraceEvent } from './trace.ts';
