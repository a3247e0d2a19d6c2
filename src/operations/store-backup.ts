import { statSync } from 'node:fs';
import { messageOf } from '../agrona/internal.ts';
import { type Release, readRelease } from '../kit/code/release/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { releaseFilesAt } from './backup-releases.ts';
import { type AdminOptions, openConnection } from './connection.ts';
import { type BackupEvents, BackupStore, QUIET, Uploader } from './continuous/mod.ts';
import { openStore, readUploadKey } from './store/mod.ts';
import { type BackupOptions, type BackupResult, checkBackupOptions } from './take-backup.ts';

/** After the signal, the last entries have this long to be uploaded. */
const GRACE_MS = 5000;

/** Adds what an object store lacks of a running cluster. */
export async function backUpToStore(
  admin: AdminOptions,
  options: BackupOptions,
  events: BackupEvents = QUIET,
): Promise<BackupResult> {
  const taken = new Date().toISOString();
  const uploader = await newUploader(admin, options, events, {
    signal: admin.signal,
    onRetry: (message) => events.warn(message),
  });
  await using connection = await openConnection(admin);
  const { offer, end, ...positions } = await uploader.once(connection);
  return {
    taken,
    ...(offer.timeMs !== undefined && { clusterTime: new Date(offer.timeMs).toISOString() }),
    ...(offer.service !== undefined && { service: offer.service }),
    members: offer.clusterMembers,
    leadershipTermId: offer.leadershipTermId,
    position: end.to,
    time: new Date(end.timeMs).toISOString(),
    ...positions,
    memberId: offer.memberId,
    leaderMemberId: offer.leaderMemberId,
    directory: options.to,
    deleted: [],
  };
}

export interface ContinuousBackup {
  readonly status: Readonly<Pick<Uploader, 'lagMs' | 'snapshotLagMs' | 'isUpToDate' | 'failureCount'>>;
  /** Keeps the store up to date until the signal is aborted. @throws as `Uploader.follow` */
  run(): Promise<void>;
}

export async function prepareContinuousBackup(
  admin: AdminOptions & { readonly signal: AbortSignal },
  options: BackupOptions,
  events: BackupEvents,
): Promise<ContinuousBackup> {
  const { signal } = admin;
  const late = new AbortController();
  signal.addEventListener('abort', () => setTimeout(() => late.abort(signal.reason), GRACE_MS).unref());
  const uploader = await newUploader(admin, options, events, { signal: late.signal });
  return {
    status: uploader,
    async run() {
      // The client closes itself if the process was suspended for long.
      while (!signal.aborted) {
        await using connection = await openConnection({ ...admin, signal: late.signal });
        await uploader.follow(connection);
      }
    },
  };
}

async function newUploader(
  { signal = new AbortController().signal }: AdminOptions,
  options: BackupOptions,
  events: BackupEvents,
  storeOptions: Parameters<typeof openStore>[1],
): Promise<Uploader> {
  const retention = checkBackupOptions(options);
  const releases = options.releases === undefined ? () => new Map() : releaseFinder(options.releases, events);
  const objects = openStore(options.to, { ...storeOptions, onWarning: (message) => events.warn(message) });
  const store = new BackupStore(objects, await readUploadKey(options.key));
  return new Uploader({ platform: nativePlatform(), store, retention, releases, events, signal });
}

/** Deploys add files while a backup runs. Each is hashed once, and a damaged one does not keep the log from being saved. */
function releaseFinder(path: string, events: BackupEvents): () => Map<string, () => Release> {
  releaseFilesAt(path);
  const hashes = new Map<string, string>();
  const warnings = new Set<string>();
  const attempt = <T>(action: () => T[]): T[] => {
    try {
      return action();
    } catch (error) {
      if (!warnings.has(messageOf(error))) {
        warnings.add(messageOf(error));
        events.warn(`a release is not backed up: ${messageOf(error)}`);
      }
      return [];
    }
  };
  const entryOf = (file: string): [string, () => Release] => {
    const read = (): Release => readRelease(file, nativePlatform().files);
    const version = `${file} ${statSync(file).ctimeMs}`;
    const hash = hashes.get(version) ?? read().hash;
    hashes.set(version, hash);
    return [hash, read];
  };
  return () => new Map(attempt(() => releaseFilesAt(path)).flatMap((file) => attempt(() => [entryOf(file)])));
}
