import { isValidSnapshot, RecordingLog } from '../../files/mod.ts';
import type { Cluster } from '../api/cluster.ts';

/** The positions of the durable snapshots of a service, in log order. */
export function snapshotPositions({ aeron, context }: Cluster): number[] {
  const { platform } = aeron.context;
  return platform.files.exists(`${context.clusterDir}/${RecordingLog.FILE_NAME}`)
    ? RecordingLog.read(platform, context.clusterDir)
        .filter((entry) => isValidSnapshot(entry) && entry.serviceId === context.serviceId)
        .map(({ logPosition }) => logPosition)
    : [];
}
