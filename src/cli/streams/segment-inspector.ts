import { AtomicBuffer } from '../../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { printAll } from '../output/terminal.ts';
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
  return 0;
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
