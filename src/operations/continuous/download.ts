import { pipeline, Readable } from 'node:stream';
import { createGunzip, gunzipSync } from 'node:zlib';
import { MIB, messageOf } from '../../agrona/internal.ts';
import {
  addSkippedCalls,
  type EntryFields,
  EntryType,
  formatUndoPoints,
  MemberDirectory,
  writeIdentity,
} from '../../cluster/files/mod.ts';
import { keepRelease, parseRelease } from '../../kit/code/release/mod.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import { ArchiveCopy, readLog, writeRecordingLog } from '../backup/mod.ts';
import type { BackupInfo } from '../backup-folder.ts';
import { getSealed, type RestoreKey } from '../store/mod.ts';
import { type BackupStore, ignoreDamage } from './backup-store.ts';
import type { BackupEvents } from './events.ts';
import { FrameSink } from './frames.ts';
import {
  chainFrom,
  type DataManifest,
  parseRange,
  positionName,
  type SnapshotManifest,
  type StoredRange,
} from './layout.ts';
import { isPast, type RestorePoint } from './restore-point.ts';

/** A day has 8,640 chunks, most of them small. */
const PARALLEL_CHUNKS = 32;
const PARALLEL_LENGTH = 8 * MIB;

export interface Download {
  readonly platform: Platform;
  readonly store: BackupStore<RestoreKey>;
  readonly point: RestorePoint;
  /** Whether to include the log after the point, as far as it is intact. */
  readonly withLaterLog: boolean;
  readonly events: BackupEvents;
}

/**
 * Fills an empty directory with an ordinary backup that includes the point. Do not use the directory after an error: a
 * snapshot is authenticated only when all of it has been read.
 * @throws AeronError RESTORE_REFUSED if the store lacks a part
 */
export async function download(job: Download, directory: string): Promise<void> {
  const { platform, store, point, events } = job;
  await warnOfLaterData(job);
  let damage = '';
  for (const snapshot of point.snapshots.toReversed()) {
    if (damage !== '') {
      events.warn(`${damage}. Trying the snapshot at position ${snapshot.to}`);
    }
    try {
      await downloadFrom(snapshot, job, directory);
      await downloadReleases(job, directory);
      return;
    } catch (error) {
      ignoreDamage(error);
      damage = messageOf(error);
      platform.files.removeTree(`${directory}/archive`);
    }
  }
  throw new AeronError(
    'RESTORE_REFUSED',
    `${store.url} has no intact snapshot to start from (${damage}): put the object back, or use another backup`,
  );
}

/** Data without a manifest is no gap, because a killed upload leaves the same. */
async function warnOfLaterData({ store, point: { timeline, end, until }, events }: Download): Promise<void> {
  if (until.position !== undefined || isPast(end, until)) {
    return;
  }
  const log = `${timeline.path}/log/`;
  let last: StoredRange | undefined;
  for await (const object of store.objects.list(log, `${log}${positionName(end.to + 1)}`)) {
    last = parseRange(object) ?? last;
  }
  if (last?.name.endsWith('.age')) {
    events.warn(
      `the log up to position ${last.to}, an entry of ${new Date(last.timeMs).toISOString()}, is left out, because ` +
        `${store.url}/${last.name} has no manifest. Either its upload was interrupted, or the manifest was deleted`,
    );
  }
}

async function downloadFrom(snapshot: StoredRange, job: Download, directory: string): Promise<void> {
  const { platform, point } = job;
  const { facts, takenMs, log: recording } = point.latest;
  const copy = new ArchiveCopy(platform, `${directory}/archive`);
  const writer = copy.begin({ ...recording, startPosition: snapshot.to });
  try {
    // The log comes first, so that a gap is reported before a long download.
    await downloadLog(snapshot, job, new FrameSink(writer, recording.termBufferLength));
    copy.end(writer);
    const snapshots = await downloadSnapshot(snapshot, job, copy);
    const log = readLog(copy, writer.recordingId, snapshots.at(-1), () => true);
    if (log.terms.length === 0) {
      throw new AeronError(
        'RESTORE_REFUSED',
        `${job.store.url} has no log entry up to that point: choose a later --until`,
      );
    }
    writeRecordingLog(platform, `${directory}/cluster`, log.terms, snapshots);
    const files = new MemberDirectory(platform.files, directory);
    const info: BackupInfo = {
      taken: new Date(takenMs).toISOString(),
      members: facts.members,
      ...(facts.service !== undefined && { service: facts.service }),
      leadershipTermId: log.terms.at(-1)!.leadershipTermId,
      position: log.position,
      time: new Date(log.timeMs).toISOString(),
    };
    writeIdentity(files, facts.identity);
    addSkippedCalls(files, facts.skippedCalls);
    files.replace('undo-points', formatUndoPoints(facts.undoPoints));
    files.replace('backup.json', JSON.stringify(info));
  } finally {
    writer.close();
    copy.close();
  }
}

async function downloadLog(snapshot: StoredRange, job: Download, sink: FrameSink): Promise<void> {
  const { store, events, withLaterLog } = job;
  const { timeline, until, end } = job.point;
  // Several entries can have one time, so only a later one shows that a time is complete.
  const isEnough = (range: StoredRange): boolean => range.to >= (until.position ?? end.to) || isPast(range, until);
  const isLast = withLaterLog ? ({ to }: StoredRange): boolean => to >= end.to : isEnough;
  let limit = (timeline.snapshots.find(isLast) ?? end).to;
  let chunks = await store.chunks(timeline.path, snapshot.to, limit);
  let reached = snapshot;
  let damage = '';
  while (!isLast(reached)) {
    const chain = chainFrom(reached.to, chunks);
    const wanted = chain.slice(0, chain.findIndex(isLast) + 1 || chain.length);
    if (wanted.length === 0) {
      if (limit === Infinity) {
        break;
      }
      // A chunk that was uploaded to fill the gap may end much later.
      limit = Infinity;
      chunks = await store.chunks(timeline.path, reached.to);
    }
    for await (const [chunk, result] of readAhead(store, wanted)) {
      if (result.status === 'rejected') {
        // A second writer may have stored the same log.
        ignoreDamage(result.reason);
        damage = ` (${messageOf(result.reason)})`;
        chunks = chunks.filter((each) => each !== chunk);
        break;
      }
      sink.write(result.value.subarray(reached.to - chunk.from, end.to - chunk.from));
      [reached, damage] = [chunk, ''];
      events.progress('Downloading the log', reached.to - snapshot.to, wanted.at(-1)!.to - snapshot.to);
    }
  }
  if (!isEnough(reached)) {
    const next = timeline.snapshots.find((each) => isPast(each, until));
    const ways = [
      reached.to > 0 &&
        `To restore up to the gap, an entry of ${new Date(reached.timeMs).toISOString()}, use on each machine: ` +
          `--timeline ${timeline.id} --until ${reached.to}`,
      next && `The next point after the gap is: --timeline ${timeline.id} --until ${next.to}`,
    ];
    const reason = `the log in ${store.url} has a gap after position ${reached.to}${damage}. Put the missing objects back if you can.`;
    throw new AeronError('RESTORE_REFUSED', [reason, ...ways].filter(Boolean).join('\n'));
  }
}

async function* readAhead(
  store: BackupStore<RestoreKey>,
  chunks: readonly StoredRange[],
): AsyncGenerator<readonly [StoredRange, PromiseSettledResult<Uint8Array>]> {
  for (let index = 0; index < chunks.length;) {
    const limit = chunks[index]!.to + PARALLEL_LENGTH;
    const batch = chunks.slice(index, index + PARALLEL_CHUNKS).filter(({ to }) => to < limit);
    const results = await Promise.allSettled(batch.map(({ name }) => readWhole(store, name)));
    yield* batch.map((chunk, each) => [chunk, results[each]!] as const);
    index += batch.length;
  }
}

async function readWhole(store: BackupStore<RestoreKey>, manifestName: string): Promise<Uint8Array> {
  const { data } = await store.manifest<DataManifest>(manifestName);
  const pieces: Uint8Array[] = [];
  for await (const piece of getSealed(store.objects, data, store.key)) {
    pieces.push(piece);
  }
  return gunzipSync(Buffer.concat(pieces));
}

/** Returns the entries for the recording log, that of the consensus module last. */
async function downloadSnapshot(
  { name }: StoredRange,
  { store, events }: Download,
  copy: ArchiveCopy,
): Promise<EntryFields[]> {
  const { data, parts } = await store.manifest<SnapshotManifest>(name);
  const total = parts.reduce((sum, { length }) => sum + length, 0);
  const altered = (): AeronError => new AeronError('DAMAGED_OBJECT', `${store.url}/${data.name} was altered`);
  const sinks = parts.map(({ recording }) => new FrameSink(copy.begin(recording), recording.termBufferLength));
  try {
    const sealed = Readable.from(getSealed(store.objects, data, store.key), { objectMode: false });
    let done = 0;
    for await (let bytes of pipeline(sealed, createGunzip({ chunkSize: MIB / 4 }), () => {})) {
      done += bytes.length;
      if (done > total) {
        throw altered();
      }
      for (const [index, sink] of sinks.entries()) {
        const length = Math.min(bytes.length, parts[index]!.length - sink.position);
        sink.write(bytes.subarray(0, length));
        bytes = bytes.subarray(length);
      }
      events.progress('Downloading the snapshot', done, total);
    }
  } catch (error) {
    throw `${(error as NodeJS.ErrnoException).code}`.startsWith('Z_') ? altered() : error;
  } finally {
    for (const { writer } of sinks) {
      copy.end(writer);
    }
  }
  return parts
    .map(({ snapshot }, index) => ({
      ...snapshot,
      timestamp: BigInt(snapshot.timestamp),
      recordingId: sinks[index]!.writer.recordingId,
      type: EntryType.SNAPSHOT,
      archiveEndpoint: undefined,
    }))
    .reverse();
}

/** Leaves out damaged ones, so that the data is still restored. One that is needed is then reported as missing. */
async function downloadReleases({ platform, store, point, events }: Download, directory: string): Promise<void> {
  for (const name of await store.releases(point.timeline.path)) {
    try {
      keepRelease(parseRelease(new Uint8Array(await readWhole(store, name))), directory, platform.files);
    } catch (error) {
      ignoreDamage(error);
      events.warn(messageOf(error));
    }
  }
}
