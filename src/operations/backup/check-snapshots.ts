import { crc32c, NULL_POSITION } from '../../agrona/internal.ts';
import type { FragmentHandler } from '../../client/internal.ts';
import { IGNORING_SNAPSHOT, SnapshotLoader } from '../../cluster/consensus/mod.ts';
import { CONSENSUS_MODULE_SERVICE_ID, type Snapshot } from '../../cluster/files/mod.ts';
import { ClusterError } from '../../cluster/protocol/mod.ts';
import { type ArchiveFiles, FRAGMENT_LIMIT, readRecording } from './read-log.ts';

/**
 * Reads the snapshots of a consensus module and its services, which belong together, and compares their checksums.
 * Snapshots of other implementations have none.
 * @throws ClusterError INVALID_SNAPSHOT
 */
export function checkSnapshots(archive: ArchiveFiles, snapshots: readonly Snapshot[]): void {
  const module = snapshots.find(({ serviceId }) => serviceId === CONSENSUS_MODULE_SERVICE_ID);
  const expected = module && checksumsIn(archive, module);
  for (const snapshot of snapshots) {
    const { recordingId, serviceId } = snapshot;
    const { stopPosition } = archive.catalog.recordingSummary(recordingId);
    let checksum = 0;
    const onFragment: FragmentHandler = (buffer, offset, fragmentLength) => {
      checksum = crc32c().compute(buffer, offset, fragmentLength, checksum);
    };
    const length = readRecording(archive, recordingId, NULL_POSITION, (image) =>
      image.poll(onFragment, FRAGMENT_LIMIT),
    );
    const wanted = expected?.find((each) => each.serviceId === serviceId) ?? { length: stopPosition, checksum };
    if (length !== wanted.length || checksum !== wanted.checksum) {
      throw damaged(
        archive,
        snapshot,
        `has length=${length} checksum=${checksum} instead of length=${wanted.length} checksum=${wanted.checksum}`,
      );
    }
  }
}

/** Loads the snapshot of a consensus module. Returns the checksums of the services' snapshots, if it has them. */
function checksumsIn(archive: ArchiveFiles, snapshot: Snapshot): SnapshotLoader['services'] {
  let loader: SnapshotLoader | undefined;
  readRecording(archive, snapshot.recordingId, NULL_POSITION, (image) => {
    loader ??= new SnapshotLoader(image, IGNORING_SNAPSHOT);
    loader.poll();
  });
  if (loader?.isDone !== true) {
    throw damaged(archive, snapshot, 'ends in the middle');
  }
  loader.verifyExtension();
  return loader.services;
}

function damaged({ archiveDir }: ArchiveFiles, { serviceId, logPosition }: Snapshot, how: string): ClusterError {
  const whose = serviceId === CONSENSUS_MODULE_SERVICE_ID ? 'the consensus module' : `service ${serviceId}`;
  return new ClusterError(
    'INVALID_SNAPSHOT',
    `the snapshot of ${whose} at position ${logPosition} in ${archiveDir} is damaged: it ${how}; use another backup`,
  );
}
