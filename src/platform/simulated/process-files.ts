import { type FileStat, type FileSystem, type MappedFile, type OpenFile, PlatformError } from '../mod.ts';
import { BLOCK_LENGTH, FileNode } from './file-node.ts';
import type { Machine } from './machine.ts';
import { DirectoryNode, type NameChange, type Node, type SimulatedDisk } from './simulated-disk.ts';
import { SimulatedMapping } from './simulated-mapping.ts';
import { SimulatedOpenFile } from './simulated-open-file.ts';
import type { Gate } from './simulated-socket.ts';

/** The parts of the world that the files of a process use. */
export interface FilesWorld {
  /** @throws PlatformError DEAD_PROCESS */
  checkAlive(): void;
  takeAddress(length: number): number;
  /** Lets virtual time pass within the code of the process. */
  pass(durationNs: number): void;
  /** Calls back later, even if the process has ended meanwhile. */
  after(durationNs: number, action: () => void): void;
  /** Called when a sync that the process has started ends. */
  onSyncEnd(): void;
}

/** The result of resolving a path: the disk, the directory of the last name, and what exists there. */
interface Found {
  readonly disk: SimulatedDisk;
  /** undefined for the root of a disk. */
  readonly parent: DirectoryNode | undefined;
  readonly name: string;
  readonly node: Node | undefined;
}

/** The file system of a host as seen by one process, with its open files and mappings. */
export class ProcessFiles implements FileSystem {
  readonly #host: Machine;
  readonly #gate: Gate;
  readonly #world: FilesWorld;
  readonly #open = new Set<{ abandon(): void }>();

  constructor(host: Machine, gate: Gate, world: FilesWorld) {
    this.#host = host;
    this.#gate = gate;
    this.#world = world;
  }

  /** Closes everything, as the system does when a process ends. */
  releaseAll(): void {
    for (const handle of [...this.#open]) {
      handle.abandon();
    }
  }

  map(path: string, options: { readOnly?: boolean; offset?: number; length?: number } = {}): MappedFile {
    this.#gate('map');
    const { disk, node } = this.#existingFile('map', path);
    const offset = options.offset ?? 0;
    const length = options.length ?? node.length - offset;
    if (!(offset >= 0 && offset % BLOCK_LENGTH === 0 && length > 0 && offset + length <= node.length)) {
      const range = `${length} bytes at ${offset} of ${path}, which has ${node.length}`;
      throw new PlatformError('EINVAL', 'map', `cannot map ${range}; the offset must be a multiple of ${BLOCK_LENGTH}`);
    }
    return this.#map(disk, node, path, offset, length, options.readOnly !== true);
  }

  createMapped(path: string, length: number, options: { sparse?: boolean } = {}): MappedFile {
    this.#gate('createMapped');
    if (!Number.isSafeInteger(length) || length <= 0) {
      throw new PlatformError('EINVAL', 'createMapped', `the length of ${path} must be at least 1, not ${length}`);
    }
    const found = this.#find('createMapped', path);
    if (found.node !== undefined) {
      throw new PlatformError('EEXIST', 'createMapped', `${path} exists`);
    }
    const { disk } = found;
    const node = this.#create('createMapped', path, found);
    if (options.sparse !== true && disk.reserve(node, 0, length) < length) {
      this.#change('remove', path, disk, { directory: found.parent!, name: found.name, node: undefined });
      disk.throwNoSpace('createMapped', path, length);
    }
    disk.truncate(node, length);
    return this.#map(disk, node, path, 0, length, true);
  }

  open(path: string, mode: 'r' | 'r+' | 'w+' | 'wx+'): OpenFile {
    this.#gate('open');
    return this.#openFile(path, mode);
  }

  exists(path: string): boolean {
    try {
      return this.stat(path) !== undefined;
    } catch (error) {
      if (error instanceof PlatformError && error.code === 'ENOTDIR') {
        return false;
      }
      throw error;
    }
  }

  stat(path: string): FileStat | undefined {
    this.#gate('stat');
    const node = this.#lookUp('stat', path)?.node;
    if (node === undefined) {
      return undefined;
    }
    const length = node.kind === 'file' ? node.length : BLOCK_LENGTH;
    return { kind: node.kind, length, modifiedMs: node.modifiedMs };
  }

  list(directory: string): string[] {
    this.#gate('list');
    return [...this.#existingDirectory('list', directory).node.entries.keys()].sort();
  }

  makeDirectories(path: string): void {
    this.#gate('makeDirectories');
    let made = '';
    for (const part of this.#host.absolute(path)) {
      made = `${made}/${part}`;
      const found = this.#find('makeDirectories', made);
      if (found.node?.kind === 'file') {
        throw new PlatformError('EEXIST', 'makeDirectories', `${made} is a file`);
      }
      if (found.node === undefined) {
        found.disk.rules?.checkName(made, found.parent!, found.name);
        const node = new DirectoryNode(this.#nowMs());
        this.#change('make', made, found.disk, { directory: found.parent!, name: found.name, node });
      }
    }
  }

  remove(path: string): void {
    this.#gate('remove');
    const found = this.#lookUp('remove', path);
    if (found?.node?.kind === 'directory') {
      throw new PlatformError('EISDIR', 'remove', `${path} is a directory`);
    }
    if (found?.node !== undefined) {
      this.#unlink(path, found);
    }
  }

  removeTree(path: string): void {
    this.#gate('removeTree');
    const found = this.#lookUp('removeTree', path);
    if (found?.node !== undefined) {
      this.#removeTree(path, found);
    }
  }

  rename(from: string, to: string): void {
    this.#gate('rename');
    const source = this.#existing('rename', from);
    const target = this.#find('rename', to);
    if (source.parent === undefined || target.parent === undefined) {
      throw new PlatformError('EBUSY', 'rename', `${from} or ${to} is the root of a disk`);
    }
    if (source.disk !== target.disk) {
      throw new PlatformError('EXDEV', 'rename', `${from} and ${to} are on different disks`);
    }
    if (source.node === target.node) {
      return;
    }
    const { names } = this.#host.locate(to);
    if (this.#host.locate(from).names.every((name, index) => name === names[index])) {
      throw new PlatformError('EINVAL', 'rename', `${to} is within ${from}`);
    }
    refuseReplacement(source.node, target.node, `${from} to ${to}`);
    source.disk.rules?.checkRename(from, source.node, to, target.node);
    source.disk.rules?.checkName(to, target.parent, target.name);
    this.#change(
      'rename',
      `${from} to ${to}`,
      source.disk,
      { directory: source.parent, name: source.name, node: undefined },
      { directory: target.parent, name: target.name, node: source.node },
    );
  }

  readWhole(path: string): Uint8Array {
    this.#gate('readWhole');
    const file = this.#openFile(path, 'r');
    try {
      const content = new Uint8Array(file.length());
      file.read(content, 0, content.length, 0);
      return content;
    } finally {
      file.close();
    }
  }

  writeWhole(path: string, content: Uint8Array): void {
    this.#gate('writeWhole');
    const file = this.#openFile(path, 'w+');
    try {
      file.write(content, 0, content.length, 0);
    } finally {
      file.close();
    }
  }

  append(path: string, content: Uint8Array): void {
    this.#gate('append');
    const file = this.#openFile(path, this.exists(path) ? 'r+' : 'w+');
    try {
      file.write(content, 0, content.length, file.length());
    } finally {
      file.close();
    }
  }

  syncDirectory(path: string): void {
    this.#gate('syncDirectory');
    const { disk, node } = this.#existingDirectory('syncDirectory', path);
    this.#startSync(disk, path);
    disk.syncDirectory(node);
    this.#host.record('sync directory', path);
  }

  isWritable(path: string): boolean {
    return this.exists(path);
  }

  usableSpace(path: string): number {
    this.#gate('usableSpace');
    return this.#existing('usableSpace', path).disk.usableLength;
  }

  totalSpace(path: string): number {
    this.#gate('totalSpace');
    return this.#existing('totalSpace', path).disk.totalLength;
  }

  #map(
    disk: SimulatedDisk,
    node: FileNode,
    path: string,
    offset: number,
    length: number,
    isWritable: boolean,
  ): MappedFile {
    const region = node.map(path, offset, length, isWritable);
    disk.retain(node);
    const close = (): void => {
      this.#open.delete(mapping);
      node.unmap(region);
      disk.release(node);
    };
    const sync = (from: number, to: number): void => {
      this.#gate('msync');
      this.#syncFile(disk, node, path, offset + from, offset + to);
    };
    const mapping = new SimulatedMapping(region, path, length, this.#world.takeAddress(length), sync, close);
    this.#open.add(mapping);
    return mapping;
  }

  #openFile(path: string, mode: 'r' | 'r+' | 'w+' | 'wx+'): SimulatedOpenFile {
    const found = this.#find('open', path);
    if (found.node?.kind === 'directory') {
      throw new PlatformError('EISDIR', 'open', `${path} is a directory`);
    }
    if (found.node !== undefined && mode === 'wx+') {
      throw new PlatformError('EEXIST', 'open', `${path} exists`);
    }
    if (found.node === undefined && (mode === 'r' || mode === 'r+')) {
      throw new PlatformError('ENOENT', 'open', `${path} does not exist`);
    }
    const node = found.node ?? this.#create('open', path, found);
    const { disk } = found;
    if (mode === 'w+') {
      disk.rules?.checkTruncate(path, node, 0);
      disk.truncate(node, 0);
    }
    disk.retain(node);
    const system = {
      gate: this.#gate,
      checkAlive: () => this.#world.checkAlive(),
      nowMs: () => this.#nowMs(),
      record: (kind: string, detail: string, bytes?: Uint8Array) => this.#host.record(kind, detail, bytes),
      sync: () => this.#syncFile(disk, node, path, 0, Number.POSITIVE_INFINITY),
      beginSync: (onEnd: (error: PlatformError | undefined) => void) => this.#beginSync(disk, node, path, onEnd),
      forget: () => {
        this.#open.delete(file);
      },
    };
    const file = new SimulatedOpenFile(system, disk, node, path, mode !== 'r');
    this.#open.add(file);
    return file;
  }

  #syncFile(disk: SimulatedDisk, node: FileNode, path: string, from: number, to: number): void {
    this.#startSync(disk, path, node);
    node.sync(from, to);
    this.#host.record('sync', `${path} length ${node.length}`);
  }

  /** The sync ends even when the process is killed meanwhile, but not when the host crashes. */
  #beginSync(
    disk: SimulatedDisk,
    node: FileNode,
    path: string,
    onEnd: (error: PlatformError | undefined) => void,
  ): void {
    const endSync = node.beginSync();
    const end = (): void => {
      const isSuccessful = !disk.failsToSync();
      endSync(isSuccessful);
      this.#host.record('end sync', `${path} ${isSuccessful ? 'successfully' : 'with EIO'}`);
      onEnd(isSuccessful ? undefined : syncError(path));
      this.#world.onSyncEnd();
    };
    this.#host.record('begin sync', `${path} length ${node.length}`);
    if (disk.faults.syncLatencyNs > 0) {
      this.#world.after(disk.faults.syncLatencyNs, end);
    } else {
      end();
    }
  }

  /** @throws PlatformError EIO; DEAD_PROCESS when the process is killed during the sync */
  #startSync(disk: SimulatedDisk, path: string, file?: FileNode): void {
    if (disk.faults.syncLatencyNs > 0) {
      this.#world.pass(disk.faults.syncLatencyNs);
    }
    if (disk.failsToSync()) {
      file?.beginSync()(false);
      throw syncError(path);
    }
  }

  #create(operation: string, path: string, found: Found): FileNode {
    if (found.parent === undefined) {
      throw new PlatformError('EISDIR', operation, `${path} is a directory`);
    }
    found.disk.rules?.checkName(path, found.parent, found.name);
    const node = new FileNode(found.disk.isDurable, this.#nowMs());
    this.#change('create', path, found.disk, { directory: found.parent, name: found.name, node });
    return node;
  }

  #removeTree(path: string, found: Found): void {
    const { node } = found;
    if (node?.kind === 'directory') {
      for (const name of [...node.entries.keys()].sort()) {
        const below = `${path}/${name}`;
        this.#removeTree(below, this.#find('removeTree', below));
      }
    }
    this.#unlink(path, found);
  }

  #unlink(path: string, { disk, parent, name, node }: Found): void {
    if (parent === undefined) {
      throw new PlatformError('EBUSY', 'remove', `${path} is the root of a disk`);
    }
    disk.rules?.beforeRemove(path, parent, name, node!);
    this.#change('remove', path, disk, { directory: parent, name, node: undefined });
  }

  #change(kind: string, detail: string, disk: SimulatedDisk, ...changes: NameChange[]): void {
    disk.change(this.#nowMs(), ...changes);
    this.#host.record(kind, detail);
  }

  #existing(operation: string, path: string): Found & { readonly node: Node } {
    const found = this.#lookUp(operation, path);
    if (found?.node === undefined) {
      throw new PlatformError('ENOENT', operation, `${path} does not exist`);
    }
    return { ...found, node: found.node };
  }

  #existingFile(operation: string, path: string): Found & { readonly node: FileNode } {
    const found = this.#existing(operation, path);
    const { node } = found;
    if (node.kind === 'directory') {
      throw new PlatformError('EISDIR', operation, `${path} is a directory`);
    }
    return { ...found, node };
  }

  #existingDirectory(operation: string, path: string): Found & { readonly node: DirectoryNode } {
    const found = this.#existing(operation, path);
    const { node } = found;
    if (node.kind === 'file') {
      throw new PlatformError('ENOTDIR', operation, `${path} is a file`);
    }
    return { ...found, node };
  }

  /** Resolves a path like `#lookUp`, but the directory of the last name must exist. */
  #find(operation: string, path: string): Found {
    const found = this.#lookUp(operation, path);
    if (found === undefined) {
      throw new PlatformError('ENOENT', operation, `the directory of ${path} does not exist`);
    }
    return found;
  }

  /**
   * Resolves a path; undefined when one of its directories is missing. @throws PlatformError ENOTDIR when one is a file
   */
  #lookUp(operation: string, path: string): Found | undefined {
    const { disk, names } = this.#host.locate(path);
    let parent: DirectoryNode | undefined;
    let node: Node | undefined = disk.root;
    for (const name of names) {
      if (node === undefined) {
        return undefined;
      }
      if (node.kind === 'file') {
        throw new PlatformError('ENOTDIR', operation, `a directory of ${path} is a file`);
      }
      parent = node;
      node = parent.entries.get(name);
    }
    return { disk, parent, name: names.at(-1) ?? '', node };
  }

  #nowMs(): number {
    return this.#host.nowMs();
  }
}

function syncError(path: string): PlatformError {
  return new PlatformError('EIO', 'sync', `the device failed to write ${path}`);
}

/** @throws PlatformError EISDIR, ENOTDIR, ENOTEMPTY when the target of a rename cannot be replaced */
function refuseReplacement(source: Node, target: Node | undefined, what: string): void {
  if (target === undefined) {
    return;
  }
  if (target.kind === 'directory' && source.kind === 'file') {
    throw new PlatformError('EISDIR', 'rename', `cannot rename ${what}: a directory is there`);
  }
  if (target.kind === 'file' && source.kind === 'directory') {
    throw new PlatformError('ENOTDIR', 'rename', `cannot rename ${what}: a file is there`);
  }
  if (target.kind === 'directory' && target.entries.size > 0) {
    throw new PlatformError('ENOTEMPTY', 'rename', `cannot rename ${what}: the directory there is not empty`);
  }
}
