import type { Cryptography } from '../mod.ts';
import { AeronError, parseIp, SocketAddress } from '../mod.ts';
import { HostNetwork } from './host-network.ts';
import type { NetworkFabric } from './network-fabric.ts';
import type { Prng } from './prng.ts';
import type { RunLoop, Sleeper } from './run-loop.ts';
import { DirectoryNode, type DiskOptions, SimulatedDisk } from './simulated-disk.ts';

/** The current directory of every process. */
export const CURRENT_DIRECTORY = '/simulated';

const GIB = 1024 * 1024 * 1024;

export interface HostOptions {
  /**
   * Addresses such as '10.0.0.1', 'fd00::1' or '10.1.0.1/16'. The n-th IPv4 and the n-th IPv6 address belong to the
   * interface eth<n-1>. The default prefix lengths are 24 and 64. Without addresses, the host has only a loopback.
   */
  readonly addresses?: readonly string[];
  /** How much faster its clocks run than those of the world, in parts per million; may be negative. */
  readonly clockDriftPpm?: number;
  /** How far its system clock is ahead of the world's, in milliseconds. */
  readonly clockOffsetMs?: number;
  /** Disks by mount point. By default, there are '/' (64 GiB, durable) and '/dev/shm' (8 GiB, in memory). */
  readonly disks?: Readonly<Record<string, Partial<DiskOptions>>>;
  /** Maximum length of socket buffers (net.core.rmem_max, wmem_max); 16 MiB by default. */
  readonly maxSocketBufferLength?: number;
  /** Environment variables of all processes. */
  readonly variables?: Readonly<Record<string, string>>;
}

/** The parts of the world that a host and its processes use. */
export interface HostWorld {
  readonly loop: RunLoop;
  /** Minimum duration of one turn of an event loop. */
  readonly turnNs: number;
  /** Reserves a unique address range of this length. */
  takeAddress(length: number): number;
  record(kind: string, host: string, detail: string, bytes?: Uint8Array): void;
  readonly fabric: NetworkFabric;
  readonly startEpochMs: number;
  readonly cryptography: Cryptography | undefined;
  readonly variablesOf: ((host: string) => Readonly<Record<string, string>>) | undefined;
}

interface Location {
  readonly disk: SimulatedDisk;
  readonly names: readonly string[];
}

/** The parts of a simulated host that its processes share: clocks, disks and an IP stack. */
export class Machine implements Sleeper {
  hasNews = true;
  readonly name: string;
  readonly random: Prng;
  readonly network: HostNetwork;
  readonly fabric: NetworkFabric;
  protected readonly world: HostWorld;
  protected readonly disks: readonly SimulatedDisk[];
  protected readonly processes = new Map<number, { kill(): void }>();
  #driftPpm: number;
  #offsetMs: number;
  /** Times of the world and of the host when the drift last changed. */
  #anchorNs: number;
  #anchorElapsedNs = 0;
  protected boots = 1;
  /** Cache of resolved paths, because processes use the same ones repeatedly. */
  readonly #locations = new Map<string, Location>();

  constructor(world: HostWorld, name: string, random: Prng, options: HostOptions) {
    this.name = name;
    this.random = random;
    this.fabric = world.fabric;
    this.world = world;
    this.#driftPpm = options.clockDriftPpm ?? 0;
    this.#offsetMs = options.clockOffsetMs ?? 0;
    this.#anchorNs = world.loop.now;
    const maxSocketBufferLength = options.maxSocketBufferLength ?? 16 * 1024 * 1024;
    this.network = new HostNetwork(name, options.addresses ?? [], maxSocketBufferLength, () => {
      this.hasNews = true;
    });
    this.disks = this.#createDisks(options.disks ?? {});
    for (const path of ['/tmp', CURRENT_DIRECTORY, ...this.disks.map((disk) => disk.mountPoint)]) {
      this.#makeRootDirectories(path);
    }
  }

  /** The disk that contains a path. */
  disk(path: string): SimulatedDisk {
    return this.locate(path).disk;
  }

  /** Sets the system clock forward or back. */
  setClockOffset(offsetMs: number): void {
    this.#offsetMs = offsetMs;
  }

  /** Makes all clocks of the host run faster or slower from now on. */
  setClockDrift(driftPpm: number): void {
    const nowNs = this.world.loop.now;
    this.#anchorElapsedNs = this.elapsedNs(nowNs);
    this.#anchorNs = nowNs;
    this.#driftPpm = driftPpm;
  }

  /** Changes with each crash. */
  get bootId(): string {
    return `${this.name}-${this.boots}`;
  }

  isProcessAlive(pid: number): boolean {
    return this.processes.has(pid);
  }

  /** Converts a time of the world to the host's time since it was created. */
  elapsedNs(worldNs: number): number {
    const passedNs = worldNs - this.#anchorNs;
    return this.#anchorElapsedNs + passedNs + Math.floor((passedNs * this.#driftPpm) / 1e6);
  }

  epochTimeMs(elapsedNs: number): number {
    return this.world.startEpochMs + this.#offsetMs + Math.floor(elapsedNs / 1e6);
  }

  epochTimeNs(elapsedNs: number): bigint {
    return BigInt(this.world.startEpochMs + this.#offsetMs) * 1_000_000n + BigInt(elapsedNs);
  }

  nowMs(): number {
    return this.epochTimeMs(this.elapsedNs(this.world.loop.now));
  }

  /**
   * Starts a lookup of a numeric host, a name of the world, or localhost. The returned function returns undefined until
   * there is a result.
   */
  lookUp(host: string): () => readonly SocketAddress[] | undefined {
    const own = ownAddressesOf(host);
    return own === undefined ? this.fabric.names.lookUp(host) : () => own;
  }

  /** undefined when there is no route. */
  sourceTowards(to: SocketAddress): SocketAddress | undefined {
    try {
      return this.network.sourceTowards(to, 0);
    } catch {
      return undefined;
    }
  }

  /** Removes a dead process. */
  forget(pid: number): void {
    this.processes.delete(pid);
  }

  record(kind: string, detail: string, bytes?: Uint8Array): void {
    this.world.record(kind, this.name, detail, bytes);
  }

  /** The disk of a path, and the names below the root of that disk. */
  locate(path: string): Location {
    let location = this.#locations.get(path);
    if (location === undefined) {
      location = this.#locate(path);
      this.#locations.set(path, location);
    }
    return location;
  }

  /** The names in a path, starting at the root, with '.' and '..' resolved. */
  absolute(path: string): string[] {
    const names: string[] = [];
    for (const part of (path.startsWith('/') ? path : `${CURRENT_DIRECTORY}/${path}`).split('/')) {
      if (part === '..') {
        names.pop();
      } else if (part !== '' && part !== '.') {
        names.push(part);
      }
    }
    return names;
  }

  #locate(path: string): Location {
    const names = this.absolute(path);
    const text = `/${names.join('/')}/`;
    const disk = this.disks.find(({ mountPoint }) => text.startsWith(mountPoint === '/' ? '/' : `${mountPoint}/`))!;
    const depth = disk.mountPoint.split('/').filter((name) => name !== '').length;
    return { disk, names: names.slice(depth) };
  }

  /** Creates the disks, with the longest mount point first. */
  #createDisks(given: Readonly<Record<string, Partial<DiskOptions>>>): SimulatedDisk[] {
    const options: Record<string, Partial<DiskOptions>> = {
      ...given,
      '/': { capacityLength: 64 * GIB, isDurable: true, ...given['/'] },
      '/dev/shm': { capacityLength: 8 * GIB, isDurable: false, ...given['/dev/shm'] },
    };
    return Object.entries(options)
      .sort(([a], [b]) => b.length - a.length || (a < b ? -1 : 1))
      .map(([mountPoint, { capacityLength = 64 * GIB, isDurable = true }]) => {
        if (!mountPoint.startsWith('/') || (mountPoint.endsWith('/') && mountPoint !== '/')) {
          throw new AeronError(
            'INVALID_PATH',
            `the mount point of a disk must be an absolute path without '/' at its end`,
          );
        }
        const random = this.random.fork(`disk ${mountPoint}`);
        return new SimulatedDisk(mountPoint, { capacityLength, isDurable }, random, this.nowMs());
      });
  }

  /** Creates the directories that every machine has, and syncs them. */
  #makeRootDirectories(path: string): void {
    const root = this.disks.at(-1)!;
    let directory = root.root;
    for (const name of this.absolute(path)) {
      let next = directory.entries.get(name);
      if (next?.kind !== 'directory') {
        next = new DirectoryNode(this.nowMs());
        root.change(this.nowMs(), { directory, name, node: next });
      }
      directory = next;
    }
    root.syncNames();
  }
}

/** Returns the addresses of hosts that are resolved without a name server. */
function ownAddressesOf(host: string): readonly SocketAddress[] | undefined {
  if (parseIp(host.split('%')[0]!) !== undefined) {
    return [SocketAddress.of(host, 0)];
  }
  return host === 'localhost' ? [SocketAddress.of('127.0.0.1', 0), SocketAddress.of('::1', 0)] : undefined;
}
