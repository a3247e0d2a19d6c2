import { PlatformError } from '../mod.ts';
import { BLOCK_LENGTH, blockOf, blocksOf, type CrashOptions, type FileNode } from './file-node.ts';
import type { Prng } from './prng.ts';
import { WindowsFileRules } from './windows-file-rules.ts';

/** The faults of a disk. Probabilities are from 0 to 1 and apply to each operation. */
export interface DiskFaults {
  /** Probabilities of EIO. A failed write may have written its first bytes. */
  readonly readError: number;
  readonly writeError: number;
  /** Probability of EIO in a sync. The data is then never written, even if a later sync succeeds. */
  readonly syncError: number;
  /** Duration of a sync, during which the rest of the world runs. */
  readonly syncLatencyNs: number;
}

export interface DiskOptions {
  /** Capacity of the disk in bytes. */
  readonly capacityLength: number;
  /** Whether the disk is durable. A crash of the host removes everything from a disk that is not. */
  readonly isDurable: boolean;
}

export class DirectoryNode {
  readonly kind = 'directory';
  readonly entries = new Map<string, Node>();
  /** The entries that are on the device. */
  readonly durableEntries = new Map<string, Node>();
  modifiedMs: number;

  constructor(modifiedMs: number) {
    this.modifiedMs = modifiedMs;
  }
}

export type Node = FileNode | DirectoryNode;

/** A change to a name in a directory: it now refers to `node`, or is removed. */
export interface NameChange {
  readonly directory: DirectoryNode;
  readonly name: string;
  readonly node: Node | undefined;
}

const SOUND: DiskFaults = { readError: 0, writeError: 0, syncError: 0, syncLatencyNs: 0 };

/**
 * A file system of a host: a tree of names and files, limited space, and the changes to directories that are not on the
 * device yet, in order.
 */
export class SimulatedDisk {
  readonly mountPoint: string;
  readonly isDurable: boolean;
  readonly root: DirectoryNode;
  /** @internal */
  readonly rules: WindowsFileRules | undefined;
  readonly #random: Prng;
  #capacityBlocks: number;
  #usedBlocks = 0;
  #faults = SOUND;
  /** Each entry is applied atomically: a rename consists of two changes. */
  #unsyncedChanges: (readonly NameChange[])[] = [];

  constructor(mountPoint: string, options: DiskOptions, random: Prng, nowMs: number) {
    this.mountPoint = mountPoint;
    this.isDurable = options.isDurable;
    this.#capacityBlocks = blockOf(options.capacityLength);
    this.#random = random;
    this.rules = WindowsFileRules.ifEnforced(!options.isDurable);
    this.root = new DirectoryNode(nowMs);
  }

  get faults(): DiskFaults {
    return this.#faults;
  }

  /** Changes the given faults and keeps the others. */
  set(faults: Partial<DiskFaults>): void {
    this.#faults = { ...this.#faults, ...faults };
  }

  get totalLength(): number {
    return this.#capacityBlocks * BLOCK_LENGTH;
  }

  get usableLength(): number {
    return Math.max(0, this.#capacityBlocks - this.#usedBlocks) * BLOCK_LENGTH;
  }

  /** Changes the capacity. Existing files stay, even if they exceed it. */
  setCapacity(length: number): void {
    this.#capacityBlocks = blockOf(length);
  }

  failsToRead(): boolean {
    return this.#random.chance(this.#faults.readError);
  }

  /** The number of bytes that a write completes before it fails; undefined when it succeeds. */
  failsToWriteAfter(length: number): number | undefined {
    return this.#random.chance(this.#faults.writeError) ? this.#random.below(length) : undefined;
  }

  failsToSync(): boolean {
    return this.#random.chance(this.#faults.syncError);
  }

  /** Allocates space for a range. Returns the number of bytes from its start for which there is space. */
  reserve(file: FileNode, position: number, length: number): number {
    const end = position + length;
    for (let block = blockOf(position); block * BLOCK_LENGTH < end; block++) {
      if (file.isAllocated(block)) {
        continue;
      }
      if (this.#usedBlocks >= this.#capacityBlocks) {
        return Math.max(0, block * BLOCK_LENGTH - position);
      }
      file.setAllocated(block);
      this.#usedBlocks++;
    }
    return length;
  }

  truncate(file: FileNode, length: number): void {
    const before = file.allocatedBlocks;
    file.truncate(length);
    this.#usedBlocks += file.allocatedBlocks - before;
  }

  retain(file: FileNode): void {
    if (file.references === 0) {
      this.#usedBlocks += file.allocatedBlocks;
    }
    file.references++;
  }

  release(file: FileNode): void {
    file.references--;
    if (file.references === 0) {
      this.#usedBlocks -= file.allocatedBlocks;
    }
  }

  /** Changes names atomically. All processes see this at once; the device has it after `syncDirectory`. */
  change(nowMs: number, ...changes: NameChange[]): void {
    const before = changes.map(({ directory, name }) => directory.entries.get(name));
    for (const { node } of changes) {
      if (node?.kind === 'file') {
        this.retain(node);
      }
    }
    for (const { directory, name, node } of changes) {
      setEntry(directory.entries, name, node);
      directory.modifiedMs = nowMs;
    }
    for (const node of before) {
      if (node?.kind === 'file') {
        this.release(node);
      }
    }
    if (this.isDurable) {
      this.#unsyncedChanges.push(changes);
    }
  }

  /** Syncs the changes in a directory, and those on which they depend. */
  syncDirectory(directory: DirectoryNode): void {
    const wanted = new Set([directory]);
    const synced: (readonly NameChange[])[] = [];
    const rest: (readonly NameChange[])[] = [];
    for (const changes of this.#unsyncedChanges.toReversed()) {
      if (changes.some((change) => wanted.has(change.directory))) {
        synced.push(changes);
        for (const change of changes) {
          wanted.add(change.directory);
        }
      } else {
        rest.push(changes);
      }
    }
    this.#unsyncedChanges = rest.reverse();
    applyToDevice(synced.reverse());
  }

  /** Syncs all names, for the directories that exist when a host is created. */
  syncNames(): void {
    applyToDevice(this.#unsyncedChanges);
    this.#unsyncedChanges = [];
  }

  /**
   * @internal Returns up to `limit` bytes of a file as processes see it, and as a power failure would leave it at least. A missing
   * file is empty. The path is relative to the mount point. This is no operation of the disk: it takes no time and never fails.
   */
  inspect(path: string, limit: number = Number.POSITIVE_INFINITY): readonly [cached: Uint8Array, durable: Uint8Array] {
    const read = (isDurable: boolean): Uint8Array => {
      let node: Node | undefined = this.root;
      for (const name of path.split('/').filter(Boolean)) {
        node = node?.kind === 'directory' ? node[isDurable ? 'durableEntries' : 'entries'].get(name) : undefined;
      }
      return node?.kind === 'file' ? node.inspect(isDurable, limit) : new Uint8Array(0);
    };
    return [read(false), read(true)];
  }

  /** Simulates a power failure. No file may be open or mapped any more. */
  crash(options: CrashOptions): void {
    const count = this.#unsyncedChanges.length;
    const kept = options.unsynced === 'lost' ? 0 : options.unsynced === 'kept' ? count : this.#random.below(count + 1);
    applyToDevice(this.#unsyncedChanges.slice(0, kept));
    this.#unsyncedChanges = [];
    this.#usedBlocks = 0;
    this.rules?.onCrash();
    this.#restore(this.root, options);
  }

  #restore(directory: DirectoryNode, options: CrashOptions): void {
    directory.entries.clear();
    for (const [name, node] of directory.durableEntries) {
      directory.entries.set(name, node);
      if (node.kind === 'directory') {
        this.#restore(node, options);
      } else {
        node.crash(options, this.#random);
        this.retain(node);
      }
    }
  }

  /** @throws PlatformError ENOSPC */
  throwNoSpace(operation: string, path: string, length: number): never {
    const wanted = `${length} bytes (${blocksOf(length)} blocks) for ${path}`;
    const limit = `${this.usableLength} of ${this.totalLength} bytes are usable on ${this.mountPoint}`;
    throw new PlatformError('ENOSPC', operation, `no space: ${wanted}, ${limit}`);
  }
}

function applyToDevice(groups: readonly (readonly NameChange[])[]): void {
  for (const changes of groups) {
    for (const { directory, name, node } of changes) {
      setEntry(directory.durableEntries, name, node);
    }
  }
}

function setEntry(entries: Map<string, Node>, name: string, node: Node | undefined): void {
  if (node === undefined) {
    entries.delete(name);
  } else {
    entries.set(name, node);
  }
}
