import { join } from 'node:path';
import { messageOf, type Procedure } from '../agrona/internal.ts';
import { ArchiveError, ArchiveTimeoutError } from '../archive/client/mod.ts';
import { Wait } from '../client/internal.ts';
import { type BackupOffer, findSource, MemberArchive, positionOf } from '../cluster/admin/mod.ts';
import { timestampMs } from '../cluster/files/mod.ts';
import { ClusterError } from '../cluster/protocol/mod.ts';
import type { When } from '../kit/history/mod.ts';
import { writeServiceNote } from '../kit/host/mod.ts';
import { launchStandbyIn, newEmbeddedDirectory, ownDirectory, watchStandby } from '../launch/internal.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { type ClusterCopy, copyFromCluster } from './backup/mod.ts';
import { type AdminOptions, type Connection, openConnection, parseAddresses } from './connection.ts';

const MAX_ATTEMPTS = 3;

/**
 * Copies what a replay needs from a running cluster into an empty directory. Unlike a backup, the copy is not synced.
 * @param from the earliest moment to replay; by default the latest snapshot is enough
 * @throws as `copyFromCluster`
 */
export async function copyForReading(
  admin: AdminOptions,
  directory: string,
  from: When | undefined,
  warn: (sentence: string) => void,
): Promise<ClusterCopy> {
  await using connection = await openConnection(admin);
  for (let attempt = 1; ; attempt++) {
    try {
      const since = from && (await connection.run(positionBefore(connection, from)));
      const copy = await connection.run(copyFromCluster(connection, directory, since, true));
      noteService(directory, copy.offer, connection);
      return copy;
    } catch (error) {
      if (attempt === MAX_ATTEMPTS || !isOfOneMember(error)) {
        throw error;
      }
      warn(`Copying starts again, because ${messageOf(error)}.`);
      nativePlatform().files.removeTree(join(directory, 'archive'));
    }
  }
}

/** A plain AeronError says that no member answers at all. */
function isOfOneMember(error: unknown): boolean {
  const isOfArchive = error instanceof ArchiveError || error instanceof ArchiveTimeoutError;
  return isOfArchive || (error instanceof ClusterError && error.code === 'BACKUP_FAILED');
}

/** Returns a position whose latest snapshot is before a moment. It asks for older snapshots until one is. */
function* positionBefore(connection: Connection, when: When): Procedure<number> {
  if ('position' in when) {
    return Math.max(0, when.position - 1);
  }
  using member = yield* MemberArchive.connect(connection, yield* findSource(connection, undefined, 0));
  for (let later = Infinity; ;) {
    const { snapshots } = member.offer;
    const position = positionOf(snapshots);
    if (position === 0 || position >= later) {
      return 0;
    }
    if (timestampMs(snapshots.at(-1)!.timestamp) < when.timeMs) {
      return position;
    }
    later = position;
    yield* member.query(position - 1);
  }
}

/** Anyone can write to the log of an unsecured cluster, so a replay must not run code from it. */
function noteService(directory: string, { service = 'service' }: BackupOffer, { lacksKey }: Connection): void {
  const note = { name: service, module: undefined, determinismGuard: true, isUnsecured: lacksKey === true };
  writeServiceNote(directory, note, nativePlatform());
}

export interface FollowingCopy extends AsyncDisposable {
  /** Is rejected if the copy cannot follow any more. */
  readonly ended: Promise<void>;
}

/**
 * Runs a standby without a service in an empty directory. Resolves when it has everything that was committed before the call.
 * @throws as `findSource` and `launchStandbyIn`
 */
export async function followForReading(
  admin: AdminOptions,
  directory: string,
  warn: (sentence: string) => void,
): Promise<FollowingCopy> {
  const { members, credentials, credentialsSupplier, signal } = admin;
  const platform = nativePlatform();
  {
    // A standby would wait for ever for members that are silent, or that refuse the key.
    await using connection = await openConnection(admin);
    noteService(directory, (await connection.run(findSource(connection, undefined, 0))).offer, connection);
  }
  const standby = {
    clusterConsensusEndpoints: parseAddresses(members)
      .map(({ consensus }) => consensus)
      .join(),
    ...(credentialsSupplier && { credentialsSupplier, clusterArchiveContext: { credentialsSupplier } }),
  };
  const errorHandler = (error: unknown): void => warn(`Following the cluster: ${messageOf(error)}`);
  // Its buffers hold parts of the copy, so it needs a directory that is deleted when it is abandoned, even with AERON_DIR.
  const aeronDirectoryName = newEmbeddedDirectory({}, platform);
  const node = await launchStandbyIn(
    directory,
    {
      driver: { credentials, aeronDirectoryName, dirDeleteOnShutdown: true },
      standby: { ...standby, logger: () => {}, errorHandler },
    },
    { inThisThread: credentialsSupplier !== undefined, logger: warn, ...(signal && { signal }) },
  );
  try {
    ownDirectory(aeronDirectoryName, []);
    const failed = new AbortController();
    node.ended.catch((error) => failed.abort(error));
    const wait = new Wait(platform, AbortSignal.any([failed.signal, ...(signal ? [signal] : [])]));
    const watch = await watchStandby({ ...standby, aeronDirectoryName });
    await watch.catchUp(platform.clock.nanoTime(), Infinity, wait).finally(() => watch.close());
    return node;
  } catch (error) {
    await node.close();
    throw error;
  }
}
