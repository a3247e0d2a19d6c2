import { messageOf, printable } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { type BackupStore, ignoreDamage } from './backup-store.ts';
import type { BackupEvents } from './events.ts';
import {
  INTERVAL_MS,
  type LogManifest,
  type Range,
  type StoredRange,
  type Timeline,
  type TimelineManifest,
} from './layout.ts';

/** A writer that has uploaded nothing for this long holds no entries either. */
const SETTLE_MS = 1.5 * INTERVAL_MS;

interface Until {
  readonly position?: number;
  readonly timeMs?: number;
}

export interface RestoreWish {
  readonly timeline?: string | undefined;
  readonly until?: Until | undefined;
  readonly beforeMigration?: boolean | undefined;
}

/** What to restore. It depends only on the wish and the objects, so that all machines find the same. */
export interface RestorePoint {
  readonly timeline: Timeline;
  /** The snapshots from which the point may be reached, in the order of the log. */
  readonly snapshots: readonly StoredRange[];
  /** The end of the timeline. */
  readonly end: StoredRange;
  /** The latest intact manifest. */
  readonly latest: LogManifest;
  readonly until: Until;
}

/** @throws AeronError RESTORE_REFUSED, INVALID_BACKUP_KEY */
export async function findRestorePoint(store: BackupStore, wish: RestoreWish): Promise<RestorePoint> {
  const timelines = await store.timelines();
  if (timelines.length === 0) {
    throw new AeronError('RESTORE_REFUSED', `there is no backup in ${store.url}: check the bucket and the prefix`);
  }
  const timeline =
    wish.timeline === undefined
      ? await chooseTimeline(store, timelines, wish.until ?? {})
      : timelines.find(({ id }) => id === wish.timeline);
  if (timeline === undefined) {
    throw await refusal(store, timelines, `there is no timeline ${printable(wish.timeline!)}`);
  }
  const ranges = [...timeline.snapshots, ...(await store.chunks(timeline.path, timeline.snapshots.at(-1)?.to ?? 0))];
  const [end, latest] = [ranges.at(-1), await latestManifest(store, ranges)];
  if (end === undefined || latest === undefined) {
    throw await refusal(store, timelines, `timeline ${timeline.id} has no intact backup`);
  }
  const until = wish.beforeMigration ? beforeMigration(store, latest) : (wish.until ?? {});
  const { ancestors } = latest.facts.identity;
  const needed = until.position ?? ancestors.at(-1)?.forkPosition ?? 0;
  if (end.to < needed) {
    throw await refusal(
      store,
      timelines,
      `timeline ${timeline.id} reaches only up to position ${end.to}, not ${needed}`,
    );
  }
  // Until the first snapshot of a timeline is uploaded, the one from which it was restored serves.
  const inherited = ancestors.flatMap(
    (fork) =>
      timelines.find(({ id }) => id === fork.timeline)?.snapshots.filter(({ to }) => to <= fork.forkPosition) ?? [],
  );
  const snapshots = (timeline.snapshots.length > 0 ? timeline.snapshots : inherited)
    .filter((snapshot) => !isPast(snapshot, until))
    .sort((a, b) => a.to - b.to);
  if (snapshots.length === 0) {
    throw await refusal(store, timelines, `timeline ${timeline.id} has no snapshot from before that point`);
  }
  return { timeline, snapshots, end, latest, until };
}

/** The last migration may be in the upload that is pending. Without that, a restore would find none, or undo an earlier one too. */
export async function waitForMigration(
  store: BackupStore,
  { timeline }: RestoreWish,
  events: BackupEvents,
  sleep: (durationMs: number) => Promise<unknown>,
): Promise<void> {
  const waitMs = pendingUploadMs(await findRestorePoint(store, { timeline }));
  if (waitMs > 0) {
    events.note(`Waiting ${Math.ceil(waitMs / 1000)} s for the next upload, which may have the last migration`);
    await sleep(waitMs);
  }
}

/** The time until a running backup has stored what is in the log now. */
function pendingUploadMs({ end, latest }: RestorePoint): number {
  return latest.isFollowing ? Math.min(SETTLE_MS, SETTLE_MS - end.ageMs) : 0;
}

/** Waits for the last upload of a backup that has just lost its cluster. @throws AeronError RESTORE_REFUSED if it keeps growing */
export async function findSettledPoint(
  store: BackupStore,
  wish: RestoreWish,
  found: RestorePoint,
  events: BackupEvents,
  sleep: (durationMs: number) => Promise<unknown>,
): Promise<RestorePoint> {
  let point = found;
  for (let round = 0; round < 2; round++) {
    const { end, until } = point;
    const waitMs = pendingUploadMs(point);
    if (waitMs <= 0 || until.position !== undefined || isPast(end, until)) {
      return point;
    }
    events.note(`Waiting ${Math.ceil(waitMs / 1000)} s to see whether the backup still grows`);
    await sleep(waitMs);
    point = await findRestorePoint(store, wish);
    if (point.end.name === end.name) {
      return point;
    }
  }
  throw new AeronError(
    'RESTORE_REFUSED',
    `a running cluster still adds to ${store.url}, so each machine would restore another position. To join that cluster, ` +
      'start this member with an empty directory. To replace it, stop its members first. For a copy, add on each machine: ' +
      `--timeline ${point.timeline.id} --until ${point.end.to}`,
  );
}

export function isPast({ to, timeMs }: Range, until: Until): boolean {
  return to > (until.position ?? Infinity) || timeMs > (until.timeMs ?? Infinity);
}

/** The latest timeline; for a time, the one that was in use then; for a position before its first snapshot, its parent. */
async function chooseTimeline(store: BackupStore, timelines: readonly Timeline[], until: Until): Promise<Timeline> {
  const unordered = timelines.find(({ manifestName }) => manifestName === undefined);
  if (unordered !== undefined) {
    throw await refusal(store, timelines, `the manifest of timeline ${unordered.id} is missing`);
  }
  if (new Set(timelines.map(({ cluster }) => cluster)).size > 1) {
    throw await refusal(store, timelines, 'there are backups of several clusters');
  }
  const lastMs = await Promise.all(timelines.slice(0, -1).map(async (each) => (await store.end(each))?.timeMs ?? 0));
  for (let index = timelines.length - 1; ;) {
    const timeline = timelines[index]!;
    const { identity, takenMs, beganMs } = await store
      .manifest<TimelineManifest>(timeline.manifestName!)
      .catch(async (error: unknown) => {
        ignoreDamage(error);
        throw await refusal(store, timelines, messageOf(error));
      });
    const { position = Infinity, timeMs = Infinity } = until;
    const earlier = timelines.slice(0, index);
    const fork = identity.ancestors.at(-1);
    const parent = earlier.findIndex(({ id }) => id === fork?.timeline);
    const rival = earlier.find((_, each) => lastMs[each]! > takenMs);
    if (index > 0 && timeMs < (beganMs ?? Math.min(takenMs, lastMs[index - 1]! + 1))) {
      index--;
    } else if (parent >= 0 && position <= fork!.forkPosition && position < (timeline.snapshots[0]?.to ?? Infinity)) {
      index = parent;
    } else if (rival !== undefined) {
      throw await refusal(store, timelines, `timeline ${rival.id} was still in use after ${timeline.id} began`);
    } else {
      return timeline;
    }
  }
}

/** Facts can change while the log does not, so several manifests may end at one position. */
async function latestManifest(store: BackupStore, ranges: readonly StoredRange[]): Promise<LogManifest | undefined> {
  let latest: { to: number; manifest: LogManifest } | undefined;
  for (const { name, to } of ranges.toReversed()) {
    if (latest !== undefined && to < latest.to) {
      break;
    }
    const manifest = await store.manifest<LogManifest>(name).catch(ignoreDamage);
    if (manifest !== undefined && manifest.takenMs > (latest?.manifest.takenMs ?? -1)) {
      latest = { to, manifest };
    }
  }
  return latest?.manifest;
}

function beforeMigration({ url }: BackupStore, { facts }: LogManifest): Until {
  const point = facts.undoPoints.at(-1);
  if (point === undefined) {
    throw new AeronError(
      'RESTORE_REFUSED',
      `${url} records no recent migration. Members report one for up to 24 hours: for an earlier one, use --until`,
    );
  }
  return { position: point.position };
}

/** Lists what the store has. */
async function refusal(store: BackupStore, timelines: readonly Timeline[], reason: string): Promise<AeronError> {
  const moment = ({ to, timeMs }: Range): string => (to === 0 ? '0' : `${to} (${new Date(timeMs).toISOString()})`);
  const lines = [
    `${store.url} cannot be restored: ${reason}. Choose a timeline, and optionally an --until in its range:`,
  ];
  for (const timeline of timelines) {
    const [first, end] = [timeline.snapshots[0], await store.end(timeline)];
    const range = first && end ? `position ${moment(first)} to ${moment(end)}` : 'its first backup is incomplete';
    lines.push(`  --timeline ${timeline.id}   ${range}`);
  }
  return new AeronError('RESTORE_REFUSED', lines.join('\n'));
}
