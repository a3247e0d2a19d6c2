import { SegmentFiles } from '../../../../src/archive/server/mod.ts';
import type { SimulatedHost } from '../../../../src/platform/simulated/mod.ts';
import type { RecordedTruth } from './recorded-truth.ts';

const ARCHIVE_DIRECTORY = '/archive';

/**
 * Checks the files of a recording that has ended. Data after its end could reappear when the recording is extended,
 * perhaps by upstream's archive, which does not know the notes and journals of this one.
 */
export function checkSegments(host: SimulatedHost, truth: RecordedTruth, segmentFileLength: number): void {
  const { cutPosition, recordingId, startPosition, stopPosition } = truth;
  const reader = host.process('reader');
  const { files } = reader.platform;
  const lastBase = stopPosition - (stopPosition % segmentFileLength);
  const bases = SegmentFiles.listSegments(files, ARCHIVE_DIRECTORY, recordingId);
  if (stopPosition > startPosition && stopPosition !== cutPosition && !bases.includes(lastBase)) {
    truth.fail(`ends at ${stopPosition}, and has no file for what may follow`);
  }
  for (const base of bases.filter((position) => position >= lastBase)) {
    const content = files.readWhole(SegmentFiles.segmentFilePath(ARCHIVE_DIRECTORY, recordingId, base));
    const rest = content.subarray(stopPosition - lastBase, segmentFileLength).findIndex((byte) => byte !== 0);
    if (base > lastBase || rest >= 0) {
      truth.fail(`ends at ${stopPosition}, and its segment from ${base} on goes further`);
    }
  }
  reader.kill();
}
