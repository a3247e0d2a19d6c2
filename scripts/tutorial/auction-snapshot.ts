import { decodeSnapshot, SNAPSHOT_LENGTH } from '../../samples/basic-auction/auction-messages.ts';
import { RecordingReader } from '../../src/archive/server/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { MemberFiles } from '../../src/replay/mod.ts';

/** Reads the auction from the latest snapshot of a stopped node, with the help of its recording log and its archive. */
export function readAuctionSnapshot(home: string): { logPosition: number; customerId: bigint; price: bigint } {
  using member = new MemberFiles(nativePlatform(), home);
  const entry = member.snapshotsOf(0).at(-1);
  if (entry === undefined) {
    throw new Error(`${home} has no snapshot`);
  }
  const reader = new RecordingReader(
    member.platform.files,
    member.archiveDir,
    member.catalog.recordingSummary(entry.recordingId),
  );
  let snapshot: { customerId: bigint; price: bigint } | undefined;
  while (!reader.isDone) {
    // The snapshot begins with messages of the container. The last message is the service's.
    reader.poll((buffer, offset, length) => {
      snapshot = length === SNAPSHOT_LENGTH ? decodeSnapshot(buffer, offset) : undefined;
    }, 10);
  }
  reader.close();
  if (snapshot === undefined) {
    throw new Error(`the snapshot of ${home} has no auction in it`);
  }
  return { logPosition: entry.logPosition, ...snapshot };
}
