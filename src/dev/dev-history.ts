import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { restore } from '../operations/internal.ts';
import { nativePlatform } from '../platform/native/internal.ts';

/** As many again are kept of those before a change of the version. */
const MAX_CHECKPOINTS = 20;

/** The code and data before a deploy. */
export interface Checkpoint {
  readonly id: number;
  readonly version: number;
  /** Counts the returns to earlier data. The log of each timeline that was left is kept as `<timeline>.data`. */
  readonly timeline: number;
  /** Undefined for the end of that log. */
  readonly position: number | undefined;
}

export interface Restored {
  readonly release: Uint8Array;
  readonly effects: Uint8Array;
  readonly laterCallCount: number;
}

interface Index {
  timeline: number;
  lastId: number;
  checkpoints: Checkpoint[];
}

/** The states to which `aeron dev` can return. */
export class DevHistory {
  readonly #folder: string;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the latest checkpoint with at most this version. */
  find(maxVersion = Infinity): Checkpoint | undefined {
    return this.#read().checkpoints.findLast(({ version }) => version <= maxVersion);
  }

  add(version: number, position: number | undefined, effects: string): void {
    const index = this.#read();
    const added = { id: ++index.lastId, version, timeline: index.timeline, position };
    mkdirSync(this.#folder, { recursive: true });
    writeFileSync(join(this.#folder, `${added.id}.mjs`), effects);
    index.checkpoints = [...index.checkpoints, added]
      .filter((each, at, all) => at >= all.length - MAX_CHECKPOINTS || each.version !== all[at + 1]!.version)
      .slice(-2 * MAX_CHECKPOINTS);
    this.#write(index);
  }

  /**
   * Replaces the data of stopped members. It is unchanged if the restore fails.
   * @param directories that of the last leader first
   * @param present if given, the data that is left becomes a checkpoint, and no other is dropped
   */
  async goBack(
    target: Checkpoint,
    directories: readonly string[],
    present?: { readonly version: number; readonly effects: string },
  ): Promise<Restored> {
    const { timeline } = this.#read();
    const dataOf = (number: number): string => join(this.#folder, `${number}.data`);
    const stagedOf = (directory: string): string => join(this.#folder, 'staged', basename(directory));
    const from = target.timeline === timeline ? directories[0]! : dataOf(target.timeline);
    const until = target.position === undefined ? undefined : { position: target.position };
    const restored = {
      release: new Uint8Array(),
      effects: readFileSync(join(this.#folder, `${target.id}.mjs`)),
      laterCallCount: 0,
    };
    const confirm = ({ laterCallCount }: Pick<Restored, 'laterCallCount'>): boolean => {
      restored.laterCallCount = laterCallCount;
      return true;
    };
    remove(stagedOf(''));
    for (const directory of directories) {
      const { release } = await restore({ from, to: stagedOf(directory), until, confirm });
      restored.release = new Uint8Array(readFileSync(release!));
      remove(join(stagedOf(directory), 'set-aside'));
    }
    remove(dataOf(timeline));
    nativePlatform().files.rename(directories[0]!, dataOf(timeline));
    for (const directory of directories) {
      remove(directory);
      nativePlatform().files.rename(stagedOf(directory), directory);
    }
    if (present !== undefined) {
      this.add(present.version, undefined, present.effects);
    }
    const index = this.#read();
    const checkpoints = index.checkpoints.filter(({ id }) => id < target.id || present !== undefined);
    this.#write({ ...index, timeline: timeline + 1, checkpoints });
    return restored;
  }

  #read(): Index {
    const path = join(this.#folder, 'index.json');
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : { timeline: 0, lastId: 0, checkpoints: [] };
  }

  /** Also deletes what no checkpoint needs, except for the data that was left last. */
  #write(index: Index): void {
    const path = join(this.#folder, 'index.json');
    writeFileSync(`${path}.tmp`, JSON.stringify(index), { flush: true });
    nativePlatform().files.rename(`${path}.tmp`, path);
    const needed = index.checkpoints.flatMap(({ id, timeline }) => [`${id}.mjs`, `${timeline}.data`]);
    for (const name of readdirSync(this.#folder)) {
      if (!['index.json', `${index.timeline - 1}.data`, ...needed].includes(name)) {
        remove(join(this.#folder, name));
      }
    }
  }
}

function remove(path: string): void {
  nativePlatform().files.removeTree(path);
}
