import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ErrorLogReader } from '../../src/agrona/internal.ts';
import { ClusterMarkFile } from '../../src/cluster/files/mod.ts';
import type { Cluster, ClusteredService } from '../../src/cluster/service/mod.ts';
import { type Components, loadComponents } from '../../src/launch/components.ts';
import { NodeLoop } from '../../src/launch/node-loop.ts';
import { connected } from '../../src/launch/node-parts.ts';
import { type SimulatedHost, type SimulatedProcess, SimulatedWorld } from '../../src/simulation/mod.ts';

const SECOND_NS = 1_000_000_000;
/** `leaderHeartbeatIntervalNs` by default. */
const HEARTBEAT_INTERVAL_NS = SECOND_NS / 5;
const LEADER = 2;
const AERON_DIRECTORY = '/dev/shm/aeron';
const ADDRESSES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const MEMBERS = ADDRESSES.map((address, id) =>
  [id, ...[9002, 9003, 9004, 9005, 9001].map((port) => `${address}:${port}`)].join(','),
).join('|');

/** Adds an entry to the log every millisecond. */
class TickingService implements ClusteredService {
  isLeader = false;
  ticks = 0;
  #cluster!: Cluster;

  onStart(cluster: Cluster): void {
    this.#cluster = cluster;
  }

  onNewLeadershipTermEvent(): void {
    this.#scheduleNext();
  }

  onTimerEvent(): void {
    this.ticks++;
    this.#scheduleNext();
  }

  onSessionMessage(): void {}

  onRoleChange(role: number): void {
    this.isLeader = role === LEADER;
  }

  #scheduleNext(): void {
    this.#cluster.scheduleTimer(1n, this.#cluster.time + 1n);
  }
}

/** A member with all components in one loop, as the commands run it. */
class Node {
  readonly id: number;
  readonly service: TickingService;
  readonly errors: string[] = [];
  readonly #host;
  readonly #process;
  readonly #loop: NodeLoop;
  #isToldToEnd = false;

  private constructor(
    id: number,
    host: SimulatedHost,
    process: SimulatedProcess,
    service: TickingService,
    components: Components,
  ) {
    this.id = id;
    this.service = service;
    this.#host = host;
    this.#process = process;
    const reports = {
      logger: () => {},
      errorHandler: (component: string, text: string) => this.errors.push(`${component}: ${text}`),
    };
    this.#loop = new NodeLoop(components, process.platform, reports, () => this.#isToldToEnd);
    process.run(() => this.#loop.doWork());
  }

  static async start(world: SimulatedWorld, id: number, service = new TickingService()): Promise<Node> {
    const address = ADDRESSES[id]!;
    const host = world.host(`member-${id}`, { addresses: [address] });
    const process = host.process('node');
    const parts = {
      driver: {
        aeronDirectoryName: AERON_DIRECTORY,
        publicationTermBufferLength: '64k',
        ipcTermBufferLength: '64k',
        termBufferSparseFile: true,
      },
      archive: {
        archiveDir: '/archive',
        segmentFileLength: '128k',
        catalogCapacity: '64k',
        controlChannel: `aeron:udp?endpoint=${address}:9001`,
        replicationChannel: `aeron:udp?endpoint=${address}:0`,
        recordingEventsEnabled: false,
        lowStorageSpaceThreshold: 0,
      },
      consensusModule: {
        clusterDir: '/cluster',
        clusterMemberId: id,
        clusterMembers: MEMBERS,
        ingressChannel: 'aeron:udp?term-length=64k',
        logChannel: 'aeron:udp?term-length=64k',
        replicationChannel: `aeron:udp?endpoint=${address}:0`,
      },
      services: [{ clusteredService: service }],
    };
    return new Node(
      id,
      host,
      process,
      service,
      await loadComponents(connected(parts, process.platform), process.platform),
    );
  }

  get isLeader(): boolean {
    return this.service.isLeader;
  }

  /** Ends the node as SIGTERM does. */
  end(): void {
    this.#isToldToEnd = true;
    this.#loop.close();
    this.#process.kill();
  }

  /** What the node has left in its directories. */
  get leftovers(): { readonly errorLog: readonly string[]; readonly hasDirectory: boolean } {
    const { platform } = this.#host.process('operator');
    const markFile = ClusterMarkFile.openExisting(platform, `/cluster/${ClusterMarkFile.FILENAME}`, 0);
    const errorLog: string[] = [];
    ErrorLogReader.read(markFile.errorBuffer, (_count, _firstMs, _lastMs, error) => errorLog.push(error));
    markFile.close();
    return { errorLog, hasDirectory: platform.files.exists(AERON_DIRECTORY) };
  }
}

describe('A leader that is closed', () => {
  it('leaves no error and no Aeron directory, and the others elect at once, even with uncommitted entries', async () => {
    // With this latency some of the log is always in flight.
    const world = new SimulatedWorld({ seed: 5, links: { latencyNs: 5_000_000 } });
    const nodes = await Promise.all(ADDRESSES.map((_, id) => Node.start(world, id)));
    const elects = () => world.runUntil(() => nodes.some(({ isLeader }) => isLeader), 60 * SECOND_NS);
    assert(elects());
    world.run(SECOND_NS);
    const leader = nodes.find(({ isLeader }) => isLeader)!;
    nodes.splice(leader.id, 1);
    const toldAt = world.now;
    leader.end();
    assert(elects());
    const elapsed = world.now - toldAt;
    // Two of its heartbeats would have to be missing for them to notice it otherwise.
    assert(elapsed < 2 * HEARTBEAT_INTERVAL_NS, `they hear the end of its log: ${elapsed} ns`);
    assert.deepEqual(leader.errors, []);
    assert.deepEqual(leader.leftovers, { errorLog: [], hasDirectory: false });
    const { ticks } = nodes[0]!.service;
    assert(
      world.runUntil(() => nodes[0]!.service.ticks > ticks, SECOND_NS),
      'the cluster continues',
    );
  });
});
