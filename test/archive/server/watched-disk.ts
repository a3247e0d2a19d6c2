import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { Catalog, type CatalogOptions, type RecordingWriterOptions } from '../../../src/archive/server/mod.ts';
import type { OpenFile } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/platform/simulated/mod.ts';
import { newRecording, record, Stream, writerOf } from './recorded.ts';

export const DIR = '/archive';

/** The directory of an archive on a simulated machine. It notes what is done with its files, and can refuse that. */
export class WatchedDisk {
  readonly host = new SimulatedWorld({ seed: 1 }).host('a');
  readonly platform = this.host.process('archive').platform;
  readonly files = this.platform.files;
  readonly opened = new Set<OpenFile>();
  /** The messages of the errors that were given to `errorHandler`. */
  readonly errors: string[] = [];
  readonly errorHandler = (error: unknown) => void this.errors.push((error as Error).message);
  /** Operations that match this pattern throw. */
  refuses: RegExp | undefined;
  #operations: string[] = [];

  constructor() {
    const { files } = this;
    files.makeDirectories(DIR);
    const open = files.open.bind(files);
    files.syncDirectory = this.#noted(files.syncDirectory.bind(files), (_path) => 'sync directory');
    files.remove = this.#noted(files.remove.bind(files), (path) => `remove ${path}`);
    files.open = (path, mode) => {
      const name = path.slice(DIR.length + 1).replace(/^archive\.(catalog\.)?/, '');
      const file = this.#noted(open, () => `open ${name} ${mode}`)(path, mode);
      const close = file.close.bind(file);
      file.read = this.#noted(file.read.bind(file), (_to, _offset, length, at) => `read ${name} ${at}+${length}`);
      file.write = this.#noted(file.write.bind(file), (_from, _offset, length, at) => `write ${name} ${at}+${length}`);
      file.allocate = this.#noted(file.allocate.bind(file), (at, length) => `allocate ${name} ${at}+${length}`);
      file.truncate = this.#noted(file.truncate.bind(file), (length) => `truncate ${name} ${length}`);
      file.sync = this.#noted(file.sync.bind(file), (all) => `sync ${name}${all ? '' : ' data'}`);
      file.beginSync = this.#noted(file.beginSync.bind(file), (all) => `begin ${name}${all ? '' : ' data'}`);
      file.close = () => void (this.opened.delete(file) && close());
      this.opened.add(file);
      return file;
    };
  }

  /** Returns the operations of an action that match a pattern, such as 'write catalog 8+4' and 'sync 0-0.rec'. */
  during(action: () => unknown, pattern = /^(write|truncate|allocate|sync)/): string[] {
    this.#operations = [];
    action();
    return this.#operations.filter((operation) => pattern.test(operation));
  }

  catalog(options: Partial<CatalogOptions> = {}): Catalog {
    const { platform, errorHandler } = this;
    return Catalog.open({
      platform,
      archiveDir: DIR,
      catalogFileSyncLevel: 0,
      catalogCapacity: 2048,
      errorHandler,
      ...options,
    });
  }

  /** Writes the segment files of a recording with messages of these lengths, and returns its descriptor. */
  record(lengths: readonly number[], options: Partial<RecordingWriterOptions> = {}) {
    const { recordingId = 0, startPosition = 0 } = options;
    const writer = writerOf(this.platform, DIR, recordingId, { joinPosition: startPosition, ...options });
    const stream = new Stream(writer.position);
    record(stream, writer, lengths);
    writer.finish();
    writer.close();
    return { ...newRecording(startPosition), recordingId, stopPosition: stream.position };
  }

  /** The names of the segment files, and of the files beside them. */
  get segments(): string[] {
    return this.files
      .list(DIR)
      .filter((name) => name.includes('.rec'))
      .sort();
  }

  create(name: string, length = 0): void {
    this.files.writeWhole(`${DIR}/${name}`, new Uint8Array(length));
  }

  bytesOf(name: string): AtomicBuffer {
    return AtomicBuffer.copyOf(this.files.readWhole(`${DIR}/${name}`));
  }

  edit<T>(name: string, action: (file: OpenFile) => T): T {
    const file = this.files.open(`${DIR}/${name}`, 'r+');
    const result = action(file);
    file.close();
    return result;
  }

  /** Overwrites 32-bit words of a file. */
  put(name: string, offset: number, ...words: number[]): void {
    this.edit(name, (file) => file.write(new Uint8Array(Int32Array.from(words).buffer), 0, 4 * words.length, offset));
  }

  erase(name: string, from: number, to: number): void {
    this.edit(name, (file) => file.write(new Uint8Array(to - from), 0, to - from, from));
  }

  cut(name: string, length: number): void {
    this.edit(name, (file) => file.truncate(length));
  }

  #noted<A extends unknown[], R>(operation: (...args: A) => R, describe: (...args: A) => string): (...args: A) => R {
    return (...args) => {
      const text = describe(...args);
      if (this.refuses?.test(text)) {
        throw new Error('the disk refuses');
      }
      this.#operations.push(text);
      return operation(...args);
    };
  }
}
