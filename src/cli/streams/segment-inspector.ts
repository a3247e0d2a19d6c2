import { basename, dirname } from 'node:path';
import { AeronError, AtomicBuffer } from '../../agrona/internal.ts';
import { Catalog, RecordingReader, SegmentFiles } from '../../archive/server/mod.ts';
import { PlatformError } from '../../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { printAll, printError } from '../output/terminal.ts';
import { describeFrame } from './frame-text.ts';
import { type Inspection, parseInspection, title } from './inspection.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** `aeron segment-inspector <segment file> [limit]`. Upstream: `io.aeron.samples.archive.SegmentInspector`. */
export async function segmentInspector(line: CommandLine): Promise<number> {
  const inspection = await parseInspection('segment-inspector', line);
  const memory = inspection.platform.files.map(inspection.path, { readOnly: true });
  const segment = AtomicBuffer.over(memory);
  try {
    await printAll(describeSegment(segment, inspection));
  } finally {
    segment.release();
    memory.unmap();
  }
  warnOfDamage(inspection);
  return 0;
}

/** Compares a segment with its hashes, if it is still in its archive: only the catalog tells whether they are valid. */
function warnOfDamage({ platform, path }: Inspection): void {
  const segment = SegmentFiles.parseSegmentFileName(basename(path));
  if (segment === undefined) {
    return;
  }
  const archiveDir = dirname(path);
  let catalog: Catalog | undefined;
  let reader: RecordingReader | undefined;
  try {
    catalog = Catalog.openForTool({ platform, archiveDir });
    const recording = catalog.recordingSummary(segment.recordingId);
    const from = Math.max(segment.basePosition, recording.startPosition);
    const length = segment.basePosition + recording.segmentFileLength - from;
    reader = new RecordingReader(platform.files, archiveDir, recording, from, length, {
      platform,
      onDamage: ({ message }) => printError(`WARNING: ${message}`),
    });
    reader.poll(() => {}, Infinity);
  } catch (error) {
    // The inspector must work on any file, whatever the state of the others.
    if (!(AeronError.is(error) || error instanceof PlatformError)) {
      throw error;
    }
  } finally {
    reader?.close();
    catalog?.close();
  }
}

function* describeSegment(segment: AtomicBuffer, inspection: Inspection): Generator<string> {
  if (!inspection.isJson) {
    yield `${title(inspection)}\n`;
  }
  let offset = 0;
  while (offset + HEADER_LENGTH <= segment.capacity) {
    const frameLength = FrameDescriptor.frameLengthVolatile(segment, offset);
    if (frameLength < HEADER_LENGTH) {
      return;
    }
    yield* describeFrame(segment, offset, frameLength - HEADER_LENGTH, inspection);
    offset += FrameDescriptor.alignFrameLength(frameLength);
  }
}
