import { AeronError, type AtomicBuffer, NULL_POSITION, printable } from '../../agrona/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../protocol/internal.ts';
import { type CatalogEntry, RecordingReader } from '../server/mod.ts';
import { describing, formatDescriptor, formatDescriptorHeader } from './describe-entries.ts';
import { formatHexDump } from './hex-dump.ts';
import { ADVICE, ArchiveToolError, confirm, FAILURE, SUCCESS, type ToolContext } from './tool-context.ts';

/** The value that upstream prints when there is no limit. */
const MAX_LONG = 9223372036854775807n;

/** Prints the recorded data. After every `fragmentLimit` frames of a recording, it asks whether to continue. */
export function dump(context: ToolContext, fragmentLimit: number | undefined): number {
  if (fragmentLimit !== undefined && fragmentLimit <= 0) {
    throw new ArchiveToolError(`Invalid fragmentCountLimit=${fragmentLimit}`);
  }
  let faults = 0;
  describing(context, (catalog) => {
    context.out('');
    context.out(`Dumping up to ${fragmentLimit ?? MAX_LONG} fragments per recording`);
    catalog.forEach((entry) => {
      const fault = entry.isValid ? tryDump(context, entry, fragmentLimit) : undefined;
      if (fault !== undefined) {
        faults++;
        context.out(`(recordingId=${entry.recordingId}) ERR: ${fault}`);
      }
    });
  });
  return faults === 0 ? SUCCESS : FAILURE;
}

/**
 * Dumps one recording. Returns what is wrong with it instead of throwing, so that the other recordings are still
 * printed.
 */
function tryDump(context: ToolContext, entry: CatalogEntry, fragmentLimit: number | undefined): string | undefined {
  try {
    return dumpRecording(context, entry, fragmentLimit);
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return error.message;
  }
}

function dumpRecording(
  context: ToolContext,
  entry: CatalogEntry,
  fragmentLimit: number | undefined,
): string | undefined {
  const { recordingId, startPosition, stopPosition, streamId } = entry.summary();
  const streamLength = stopPosition - startPosition;
  context.out('');
  context.out('');
  context.out(`Recording ${recordingId}`);
  context.out(`  channel: ${printable(entry.strippedChannel())}`);
  context.out(`  streamId: ${streamId}`);
  context.out(`  stream length: ${stopPosition === NULL_POSITION ? NULL_POSITION : streamLength}`);
  context.out(formatDescriptorHeader(entry));
  context.out(formatDescriptor(entry));
  if (streamLength === 0) {
    context.out('Recording is empty');
    return undefined;
  }
  const { platform, archiveDir } = context;
  const reader = new RecordingReader(platform.files, archiveDir, entry.summary(), NULL_POSITION, undefined, {
    platform,
    onDamage: ({ message }) => context.err(`(recordingId=${recordingId}) WARNING: ${message}`),
  });
  try {
    let fragments = 0;
    let isActive = true;
    while (isActive && !reader.isDone) {
      context.out('');
      context.print(`Frame at position [${reader.replayPosition}] `);
      fragments += reader.poll((buffer, offset, length, type, flags) => {
        const shown = reader.termOffset + DataHeaderFlyweight.HEADER_LENGTH;
        context.out(`data at offset [${shown}] with length = ${length}`);
        printFrame(context, buffer, offset, length, type, flags);
      }, 1);
      if (fragmentLimit !== undefined && fragments === fragmentLimit) {
        fragments = 0;
        if (stopPosition !== NULL_POSITION) {
          const remaining = stopPosition - reader.replayPosition;
          context.out(`${remaining} bytes of (from ${streamLength}) remaining in recording id ${recordingId}`);
        }
        isActive = confirm(context, `Specified frame limit ${fragmentLimit} reached. Continue? (y/n)`);
      }
    }
    return isActive && reader.replayPosition < stopPosition
      ? `no frame at position=${reader.replayPosition}, before stopPosition=${stopPosition}; ${ADVICE}`
      : undefined;
  } finally {
    reader.close();
  }
}

function printFrame(
  context: ToolContext,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  type: number,
  flags: number,
): void {
  if (type === HeaderFlyweight.HDR_TYPE_PAD) {
    context.out('PADDING FRAME');
    return;
  }
  if (type !== HeaderFlyweight.HDR_TYPE_DATA) {
    context.out(`Unexpected frame type ${type}`);
    return;
  }
  if ((flags & FrameDescriptor.UNFRAGMENTED) !== FrameDescriptor.UNFRAGMENTED) {
    const begin = (flags & FrameDescriptor.BEGIN_FRAG_FLAG) !== 0 ? 'BEGIN_FRAGMENT' : '';
    const end = (flags & FrameDescriptor.END_FRAG_FLAG) !== 0 ? 'END_FRAGMENT' : '';
    context.out(`Fragmented frame. ${begin}${end}`);
  }
  context.out(formatHexDump(buffer.u8, offset, length));
}
