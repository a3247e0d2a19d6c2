import { AtomicBuffer } from '../../agrona/internal.ts';
import {
  DataHeaderFlyweight,
  FrameDescriptor,
  LogBufferDescriptor as Log,
  LogBuffers,
} from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { printAll } from '../output/terminal.ts';
import { describeFrame, describeHeader } from './frame-text.ts';
import { type Inspection, parseInspection, RULE, title } from './inspection.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** `aeron log-inspector <log buffer> [limit]`. Upstream: `io.aeron.samples.LogInspector`. */
export async function logInspector(line: CommandLine): Promise<number> {
  const inspection = await parseInspection('log-inspector', line);
  const log = new LogBuffers(inspection.platform, inspection.path);
  try {
    await printAll(describeLog(log, inspection));
  } finally {
    log.close();
  }
  return 0;
}

function* describeLog(log: LogBuffers, inspection: Inspection): Generator<string> {
  if (!inspection.isJson) {
    yield title(inspection);
    yield* describeMetaData(log, inspection.skipDefaultHeader);
  }
  for (const [index, termBuffer] of log.termBuffers.entries()) {
    if (!inspection.isJson) {
      yield `\n${RULE}\nIndex ${index} Term Data\n\n`;
    }
    yield* describeTerm(termBuffer, inspection);
  }
}

function* describeMetaData({ metaData, termLength, termBuffers }: LogBuffers, skipsHeader: boolean): Generator<string> {
  const initialTermId = Log.initialTermId(metaData);
  const termCount = Log.activeTermCount(metaData);
  yield `   Is connected: ${Log.isConnected(metaData)}\n`;
  yield `Initial term id: ${initialTermId}\n`;
  yield `     Term count: ${termCount}\n`;
  yield `   Active index: ${Log.indexByTermCount(termCount)}\n`;
  yield `    Term length: ${termLength}\n`;
  yield `     MTU length: ${Log.mtuLength(metaData)}\n`;
  yield `      Page size: ${Log.pageSize(metaData)}\n`;
  yield `   EOS position: ${metaData.getBigInt64Volatile(Log.LOG_END_OF_STREAM_POSITION_OFFSET)}\n\n`;
  if (!skipsHeader) {
    yield `default ${describeHeader(AtomicBuffer.copyOf(Log.defaultFrameHeader(metaData)), 0)}\n`;
  }
  yield '\n';
  for (const index of termBuffers.keys()) {
    const termOffset = Log.rawTailVolatile(metaData, index);
    const termId = Log.rawTailTermId();
    const rawTail = (BigInt(termId) << 32n) + BigInt(termOffset);
    const bits = Log.positionBitsToShift(termLength);
    // For a term that was never used, the position may exceed the safe integers.
    const position = BigInt(Log.computePosition(termId, Math.min(termOffset, termLength), bits, initialTermId));
    yield `Index ${index} Term Meta Data termOffset=${termOffset} termId=${termId} rawTail=${rawTail} position=${position}\n`;
  }
}

/** Formats the frames of a term up to the first gap. Upstream also prints the gap, and everything after it. */
function* describeTerm(term: AtomicBuffer, inspection: Inspection): Generator<string> {
  let offset = 0;
  while (offset < term.capacity) {
    const frameLength = FrameDescriptor.frameLengthVolatile(term, offset);
    if (frameLength >= HEADER_LENGTH) {
      yield* describeFrame(term, offset, frameLength - HEADER_LENGTH, inspection);
      offset += FrameDescriptor.alignFrameLength(frameLength);
    } else if (frameLength === 0 && inspection.scanOverZeroes) {
      yield inspection.isJson ? '' : `${offset}: ${describeHeader(term, offset)}\n`;
      offset += HEADER_LENGTH;
    } else {
      if (!inspection.isJson) {
        yield* describeFrame(term, offset, term.capacity, inspection);
      }
      return;
    }
  }
}
