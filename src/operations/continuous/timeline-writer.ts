import { ArchiveError } from '../../archive/client/mod.ts';
import { type LogIdentity, timestampMs } from '../../cluster/files/mod.ts';
import type { Release } from '../../kit/code/release/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import type { Connection } from '../connection.ts';
import type { UploadKey } from '../store/mod.ts';
import { type BackupStore, ignoreDamage, type StoredChunk } from './backup-store.ts';
import {
  chainFrom,
  type LogManifest,
  newRangeName,
  randomId,
  type SnapshotPart,
  type StoredRange,
  type Timeline,
  type TimelineManifest,
} from './layout.ts';
import type { LeaderLog } from './leader-log.ts';
import type { LogChunk, LogEnd } from './log-buffer.ts';

type Run = Connection['run'];

/** Adds to one timeline of a store. All that it knows comes from the store, so a writer can be replaced at any time. */
export class TimelineWriter {
  readonly identity: LogIdentity;
  /** The stored log has no gap from here to `end`. */
  startPosition = 0;
  end: LogEnd = { to: 0, timeMs: 0 };
  /** The position of the latest stored snapshot; -1 without one. */
  snapshotPosition = -1;
  /** Set when objects that it has counted on are lost. A new writer uploads them again. */
  isDamaged = false;
  /** Whether the last chunk is from another process that was going to upload more. */
  isStandby = false;
  readonly #store: BackupStore<UploadKey>;
  readonly #path: string;
  readonly #id: string;
  #releases: string[] = [];
  /** The facts in the last chunk, as JSON. */
  #facts: string | undefined;
  /** A chunk whose upload has failed. It may be the only copy left. */
  #pending: { chunk: LogChunk; manifest: Omit<LogManifest, 'data'> } | undefined;
  /** The data lengths in the manifests that were read, by name; -1 for a damaged one. */
  #lengths: Map<string, number>;

  /** @param id tells the objects of this process from those of others */
  constructor(store: BackupStore<UploadKey>, identity: LogIdentity, id: string, previous?: TimelineWriter) {
    this.#lengths = previous === undefined ? new Map() : previous.#lengths;
    this.#store = store;
    this.identity = identity;
    this.#path = `${identity.cluster}/${identity.timeline}`;
    this.#id = id;
  }

  /** Whether a restore would reach `end`. */
  get isRestorable(): boolean {
    return this.snapshotPosition >= this.startPosition;
  }

  /** Registers the timeline if it is new, and finds its end. @throws AeronError IDENTITY_MISMATCH, INVALID_BACKUP_KEY */
  async open(leader: LeaderLog, run: Run): Promise<void> {
    const timelines = await this.#store.timelines();
    this.#refuseOtherCluster(timelines);
    const last = timelines.at(-1);
    if (last?.manifestName !== undefined) {
      // One restore key must fit all objects.
      await this.#store.manifest(last.manifestName).catch(ignoreDamage);
    }
    const own = timelines.find(({ path }) => path === this.#path);
    if (own?.manifestName === undefined) {
      const { takenMs } = leader.describe();
      const first = await run(leader.entryAt(this.identity.ancestors.at(-1)?.forkPosition, takenMs));
      await this.#register((last?.number ?? 0) + 1, { identity: this.identity, takenMs, beganMs: first?.timeMs });
    }
    this.#releases = await this.#completeReleases();
    const snapshot = await this.#store.lastComplete(own?.snapshots ?? []);
    if (snapshot !== undefined) {
      this.snapshotPosition = snapshot.to;
      await this.startAt(snapshot);
    }
  }

  /** Continues after the stored log that follows a snapshot, which need not be stored yet. */
  async startAt({ to, timeMs }: LogEnd): Promise<void> {
    let end: LogEnd = { to, timeMs };
    const chunks = await this.#chunksFrom(to);
    for (const chunk of [...chunks.filter((each) => each.to === to), ...chainFrom(to, chunks)].reverse()) {
      const manifest = await this.#store.manifest<LogManifest>(chunk.name).catch(ignoreDamage);
      if (manifest !== undefined) {
        end = { to: chunk.to, timeMs: chunk.timeMs, lastEntryPosition: manifest.lastEntryPosition };
        this.#facts = JSON.stringify(manifest.facts);
        break;
      }
    }
    this.startPosition = to;
    this.end = end;
  }

  /** Members whose disks were rolled back keep their timeline. @throws AeronError BACKUP_FAILED */
  async checkSameLog(leader: LeaderLog, run: Run): Promise<void> {
    const { to, timeMs, lastEntryPosition } = this.end;
    const mismatch = (detail: string): AeronError =>
      new AeronError(
        'BACKUP_FAILED',
        `the leader does not have the last entry in ${this.#store.url}, at position ${to} (${detail}). If this persists, ` +
          'the members have lost committed log: restore them from this backup, or back up to a new prefix',
      );
    const entry = await run(leader.entryAt(lastEntryPosition, timeMs)).catch((error: unknown) => {
      throw error instanceof ArchiveError && error.message.includes('position') ? mismatch(error.message) : error;
    });
    if (entry !== undefined && (entry.to !== to || entry.timeMs !== timeMs)) {
      throw mismatch('it has another one');
    }
  }

  /**
   * Moves `end` past the log that other processes have stored, and returns the last manifest if it has moved. Of several
   * chunks with one end, all processes take the same for the last, so one of them continues.
   */
  async adoptLog(): Promise<LogManifest | undefined> {
    const chunks = await this.#chunksFrom(this.end.to);
    const chain = chainFrom(this.end.to, chunks);
    const last = chunks.findLast(({ to }) => to === (chain.at(-1) ?? this.end).to);
    if (last === undefined || (last.writer === this.#id && chain.length === 0)) {
      this.isStandby = false;
      return undefined;
    }
    let manifest: LogManifest | undefined;
    for (const { name, dataLength } of [
      ...chain.filter((each) => each !== last && !this.#lengths.has(each.name)),
      last,
    ]) {
      manifest = await this.#store.manifest<LogManifest>(name).catch(ignoreDamage);
      this.#lengths.set(name, manifest?.data.storedLength ?? -1);
      if (manifest?.data.storedLength !== dataLength) {
        this.isStandby = false;
        return undefined;
      }
    }
    const { isFollowing = false, lastEntryPosition, facts } = manifest!;
    this.isStandby = isFollowing && last.writer !== this.#id;
    if (chain.length === 0) {
      return undefined;
    }
    this.end = { to: last.to, timeMs: last.timeMs, lastEntryPosition };
    this.#facts = JSON.stringify(facts);
    return manifest;
  }

  /** An empty chunk is stored only if the facts have changed. Returns whether it has stored anything. */
  async addLog(chunk: LogChunk, leader: Pick<LeaderLog, 'describe'>, isFollowing: boolean): Promise<boolean> {
    const isNew = this.queueLog(chunk, leader, isFollowing);
    await this.flush();
    return isNew;
  }

  /** As `addLog`, but leaves the upload to `flush`. */
  queueLog(chunk: LogChunk, leader: Pick<LeaderLog, 'describe'>, isFollowing: boolean): boolean {
    const manifest = { ...leader.describe(), lastEntryPosition: chunk.lastEntryPosition, isFollowing };
    if (chunk.bytes.length === 0 && JSON.stringify(manifest.facts) === this.#facts) {
      return false;
    }
    this.#pending = { chunk, manifest };
    return true;
  }

  /** Repeats a failed `addLog`, which must succeed before the next one. */
  async flush(): Promise<void> {
    if (this.#pending !== undefined) {
      const { chunk, manifest } = this.#pending;
      const { bytes, ...range } = chunk;
      await this.#store.put(`${this.#path}/log/${newRangeName(range, this.#id)}.json`, manifest, [bytes]);
      this.#pending = undefined;
      this.#facts = JSON.stringify(manifest.facts);
      this.end = range;
      this.isStandby = false;
    }
  }

  /** Whether the store has a snapshot in a range of positions already, from another writer or from an upload whose reply was lost. */
  async adoptSnapshot(first: number, last: number = first): Promise<boolean> {
    const found = await this.#store.lastComplete(
      (await this.#snapshots()).filter(({ to }) => to >= first && to <= last),
    );
    this.snapshotPosition = found?.to ?? this.snapshotPosition;
    return found !== undefined;
  }

  /** @param parts none for the beginning of the log */
  async addSnapshot(parts: readonly SnapshotPart[], content: Iterable<Uint8Array>, leader: LeaderLog): Promise<void> {
    const { logPosition: to = 0, timestamp = '0' } = parts[0]?.snapshot ?? {};
    const name = newRangeName({ from: to, to, timeMs: timestampMs(BigInt(timestamp)) }, this.#id);
    const manifest = { ...leader.describe(), parts };
    await this.#store.put(`index/${this.#path}/${name}.json`, manifest, content, `${this.#path}/snapshots/${name}.age`);
    this.snapshotPosition = to;
  }

  async addRelease(hash: string, read: () => Release): Promise<void> {
    const stem = `${this.#path}/releases/${hash}-`;
    if (!this.#releases.some((name) => name.startsWith(stem))) {
      const name = `${stem}${randomId()}.json`;
      await this.#store.put(name, {}, [read().bytes]);
      this.#releases.push(name);
    }
  }

  /** Checks that the objects for a restore up to `end` are still there. */
  async audit(): Promise<boolean> {
    const { end, snapshotPosition } = this;
    const snapshot = await this.#store.lastComplete(await this.#snapshots());
    if (snapshot === undefined || snapshot.to < snapshotPosition) {
      return false;
    }
    this.#releases = await this.#completeReleases();
    const lengths = new Map<string, number>();
    for (const { name } of await this.#store.chunks(this.#path, snapshot.to)) {
      const read = (): Promise<LogManifest | undefined> => this.#store.manifest<LogManifest>(name).catch(ignoreDamage);
      lengths.set(name, this.#lengths.get(name) ?? (await read())?.data.storedLength ?? -1);
    }
    this.#lengths = lengths;
    const chunks = await this.#chunksFrom(snapshot.to);
    return (chainFrom(snapshot.to, chunks).at(-1) ?? snapshot).to >= end.to;
  }

  async #completeReleases(): Promise<string[]> {
    const names: string[] = [];
    for (const name of await this.#store.releases(this.#path)) {
      if (await this.#store.isComplete(name)) {
        names.push(name);
      }
    }
    return names;
  }

  async #snapshots(): Promise<readonly StoredRange[]> {
    const timeline = (await this.#store.timelines()).find(({ path }) => path === this.#path);
    return timeline?.manifestName === undefined ? [] : timeline.snapshots;
  }

  async #chunksFrom(position: number): Promise<StoredChunk[]> {
    return (await this.#store.chunks(this.#path, position)).filter(
      ({ name, dataLength }) => dataLength !== undefined && dataLength === (this.#lengths.get(name) ?? dataLength),
    );
  }

  async #register(number: number, manifest: TimelineManifest): Promise<void> {
    const name = `index/${this.#path}/timeline-${number}-${randomId()}.json`;
    await this.#store.put(name, manifest);
    // Two clusters may have found the prefix empty at the same time.
    const timelines = await this.#store.timelines();
    if (timelines.some(({ cluster }) => cluster !== this.identity.cluster)) {
      await this.#store.objects.delete(name);
      this.#refuseOtherCluster(timelines);
    }
  }

  #refuseOtherCluster(timelines: readonly Timeline[]): void {
    const other = timelines.find(({ cluster }) => cluster !== this.identity.cluster);
    if (other !== undefined) {
      throw new AeronError(
        'IDENTITY_MISMATCH',
        `${this.#store.url} has the backups of cluster ${other.cluster}, but the members are cluster ${this.identity.cluster}: ` +
          'nothing was added or deleted. If they were started empty by mistake, restore them. Otherwise choose another prefix',
      );
    }
  }
}
