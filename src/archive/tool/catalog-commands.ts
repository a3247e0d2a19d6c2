import { describeErrorLog, withReadOnlyMappings } from '../../agrona/internal.ts';
import { CncFile } from '../../protocol/internal.ts';
import { CatalogHeaderEncoder, type RecordingState } from '../codecs/mod.ts';
import { replaceCatalog, SegmentFiles } from '../server/mod.ts';
import { stateName } from './describe-entries.ts';
import {
  ArchiveToolError,
  forRecording,
  refuseWhileArchiveRuns,
  SUCCESS,
  type ToolContext,
  withCatalog,
  withMarkFile,
} from './tool-context.ts';

const HEADER_LENGTH = CatalogHeaderEncoder.BLOCK_LENGTH;

/** Prints the length of the catalog file, after extending it to `wanted` bytes when it is shorter. */
export function capacity(context: ToolContext, wanted: number | undefined): number {
  if (wanted !== undefined) {
    refuseWhileArchiveRuns(context);
  }
  const options = wanted === undefined ? { isWritable: false } : { isWritable: true, catalogCapacity: wanted };
  return withCatalog(context, options, (catalog) => {
    context.out(`${catalog.capacity}`);
    return SUCCESS;
  });
}

/** Prints the number of valid recordings. */
export function countEntries(context: ToolContext): number {
  return withCatalog(context, { isWritable: false }, (catalog) => {
    context.out(`${catalog.entryCount}`);
    return SUCCESS;
  });
}

export function pid(context: ToolContext): number {
  return withMarkFile(context, false, (markFile) => {
    context.out(`${markFile.header().pid}`);
    return SUCCESS;
  });
}

/** Prints the error logs of the archive and of its media driver. */
export function errors(context: ToolContext): number {
  return withMarkFile(context, false, (markFile) => {
    const { aeronDirectory } = markFile.header();
    context.out('Archive error log:');
    context.print(describeErrorLog(markFile.errorBuffer).text);
    context.out('');
    context.out(`Aeron driver error log (directory: ${aeronDirectory}):`);
    const cnc = CncFile.tryMap(withReadOnlyMappings(context.platform), aeronDirectory);
    if (typeof cnc === 'string') {
      // A driver that shuts down normally may delete its directory.
      context.out(`no error log found (${cnc})`);
      return SUCCESS;
    }
    context.print(describeErrorLog(cnc.errorLogBuffer).text);
    cnc.close();
    return SUCCESS;
  });
}

/**
 * Changes the state of a recording from `from` to `to`.
 * @throws ArchiveToolError when it is in another state, such as DELETED
 */
export function mark(context: ToolContext, recordingId: number, from: RecordingState, to: RecordingState): number {
  refuseWhileArchiveRuns(context);
  return withCatalog(context, { isWritable: true }, (catalog) => {
    forRecording(catalog, recordingId, (entry) => {
      const state = entry.header.state();
      if (state === to) {
        return;
      }
      if (state !== from) {
        const transition = `${stateName(state)} -> ${stateName(to)}`;
        throw new ArchiveToolError(
          `ERROR - (recordingId=${recordingId}) state transition ${transition} is not allowed`,
        );
      }
      catalog.putState(entry.offset, to);
      context.out(`(recordingId=${recordingId}) changed state to ${stateName(to)}`);
    });
    return SUCCESS;
  });
}

/**
 * Rewrites the catalog without the entries that are not valid, and deletes the segment files of those recordings. The
 * old catalog stays in place until the new one is synced to the device.
 */
export function compact(context: ToolContext): number {
  const { files } = context.platform;
  const { archiveDir } = context;
  const segments = SegmentFiles.indexSegments(files, archiveDir);
  return withCatalog(context, { isWritable: true }, (catalog) => {
    const parts: Uint8Array[] = [];
    const removed: number[] = [];
    let reclaimed = 0;
    let length = HEADER_LENGTH;
    catalog.forEach((entry) => {
      const { frameLength, recordingId } = entry;
      if (entry.isValid) {
        parts.push(entry.buffer.copyBytes(entry.offset, frameLength));
        length += frameLength;
      } else {
        removed.push(recordingId);
        reclaimed += frameLength;
      }
    });
    const content = new Uint8Array(length);
    new CatalogHeaderEncoder()
      .wrap({ u8: content, view: new DataView(content.buffer) }, 0)
      .version(catalog.version)
      .length(HEADER_LENGTH)
      .nextRecordingId(catalog.nextRecordingId)
      .alignment(catalog.alignment);
    let offset = HEADER_LENGTH;
    for (const part of parts) {
      content.set(part, offset);
      offset += part.length;
    }
    replaceCatalog(files, archiveDir, content, catalog.isAsLeft);
    for (const recordingId of removed) {
      for (const position of segments.get(recordingId) ?? []) {
        SegmentFiles.deleteSegment(files, archiveDir, SegmentFiles.segmentFileName(recordingId, position));
      }
    }
    context.out(`Compaction result: deleted ${removed.length} records and reclaimed ${reclaimed} bytes`);
    return SUCCESS;
  });
}
