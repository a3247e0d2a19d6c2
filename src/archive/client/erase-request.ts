import type { AeronArchive } from './aeron-archive.ts';
import type { ArchiveRequest } from './archive-request.ts';

/**
 * Added to the position of a `PurgeSegmentsRequest` to make it a request to erase. Archives that cannot erase refuse such a
 * position at once, whereas they would not answer an unknown message.
 */
export const ERASE_FLAG = 2 ** 52;

/**
 * Moves the start of a recording to any frame, and overwrites what precedes it in its segment file. Earlier files are only
 * detached. Returns 0 once the overwritten file is durable, and 1 until then: repeat the request to find out.
 */
export function eraseBefore(archive: AeronArchive, recordingId: number, position: number): ArchiveRequest<number> {
  return archive.purgeSegments(recordingId, ERASE_FLAG + position);
}
