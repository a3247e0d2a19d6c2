import { dateAndTime, enumName, printable, timeOfDay } from '../../agrona/internal.ts';
import { RecordingDescriptorDecoder, RecordingDescriptorHeaderDecoder, RecordingState } from '../codecs/mod.ts';
import { MarkFileHeaderDecoder } from '../mark-codecs/mod.ts';
import type { ArchiveMarkFile, Catalog, CatalogEntry } from '../server/mod.ts';
import { forRecording, SUCCESS, type ToolContext, withCatalog, withMarkFile } from './tool-context.ts';

/** Prints the descriptors of all valid recordings. */
export function describe(context: ToolContext): number {
  describing(context, (catalog) => {
    catalog.forEach((entry) => {
      if (entry.isValid) {
        context.out(formatDescriptor(entry));
      }
    });
  });
  return SUCCESS;
}

/** Prints the descriptors and states of all recordings. */
export function describeAll(context: ToolContext): number {
  describing(context, (catalog) => {
    catalog.forEach((entry) => {
      context.out(`${formatDescriptor(entry)}|${stateName(entry.header.state())}`);
    });
  });
  return SUCCESS;
}

/** Prints the descriptor of one recording, in any state. */
export function describeRecording(context: ToolContext, recordingId: number): number {
  withCatalog(context, { isWritable: false }, (catalog) => {
    forRecording(catalog, recordingId, (entry) => context.out(formatDescriptor(entry)));
  });
  return SUCCESS;
}

/** Prints the mark file and the capacity of the catalog, and then calls `body`. */
export function describing(context: ToolContext, body: (catalog: Catalog) => void): void {
  withCatalog(context, { isWritable: false }, (catalog) => {
    withMarkFile(context, true, (markFile) => {
      printMark(context, markFile);
      context.out(`Catalog capacity in bytes: ${catalog.capacity}`);
      body(catalog);
    });
  });
}

export function stateName(state: number): string {
  return enumName(RecordingState, state, 'NULL_VAL');
}

export function formatDescriptorHeader({ header }: CatalogEntry): string {
  const { TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION, BLOCK_LENGTH } = RecordingDescriptorHeaderDecoder;
  return (
    `[RecordingDescriptorHeader]${sbe(TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION, BLOCK_LENGTH)}:` +
    fields({
      length: header.length(),
      state: stateName(header.state()),
      checksum: header.checksum(),
      reserved: header.reserved(),
    })
  );
}

export function formatDescriptor(entry: CatalogEntry): string {
  const { TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION, BLOCK_LENGTH } = RecordingDescriptorDecoder;
  const { descriptor } = entry;
  return entry.read(
    () =>
      `[RecordingDescriptor]${sbe(TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION, BLOCK_LENGTH)}:` +
      fields({
        controlSessionId: descriptor.controlSessionId(),
        correlationId: entry.correlationId,
        recordingId: descriptor.recordingId(),
        startTimestamp: descriptor.startTimestamp(),
        stopTimestamp: descriptor.stopTimestamp(),
        startPosition: entry.erasedPosition ?? descriptor.startPosition(),
        stopPosition: descriptor.stopPosition(),
        initialTermId: descriptor.initialTermId(),
        segmentFileLength: descriptor.segmentFileLength(),
        termBufferLength: descriptor.termBufferLength(),
        mtuLength: descriptor.mtuLength(),
        sessionId: descriptor.sessionId(),
        streamId: descriptor.streamId(),
        strippedChannel: `'${printable(entry.strippedChannel())}'`,
        originalChannel: `'${printable(entry.originalChannel())}'`,
        sourceIdentity: `'${printable(entry.sourceIdentity())}'`,
      }),
  );
}

function printMark(context: ToolContext, markFile: ArchiveMarkFile): void {
  const { TEMPLATE_ID, SCHEMA_ID, SCHEMA_VERSION, BLOCK_LENGTH } = MarkFileHeaderDecoder;
  const { schemaVersion, ...header } = markFile.header();
  const now = timeOfDay(context.platform.clock.epochTimeMs());
  const started = dateAndTime(header.startTimestamp);
  const versions = schemaVersion === SCHEMA_VERSION ? schemaVersion : `${schemaVersion}/${SCHEMA_VERSION}`;
  context.out(`${now} (start: ${started}, activity: ${dateAndTime(markFile.activityTimestampVolatile())})`);
  context.out(
    `[MarkFileHeader]${sbe(TEMPLATE_ID, SCHEMA_ID, versions, BLOCK_LENGTH)}:` +
      fields({
        ...header,
        controlChannel: `'${header.controlChannel}'`,
        localControlChannel: `'${header.localControlChannel}'`,
        eventsChannel: `'${header.eventsChannel}'`,
        aeronDirectory: `'${header.aeronDirectory}'`,
      }),
  );
}

function sbe(templateId: number, schemaId: number, version: number | string, blockLength: number): string {
  return `(${fields({
    sbeTemplateId: templateId,
    sbeSchemaId: schemaId,
    sbeSchemaVersion: version,
    sbeBlockLength: blockLength,
  })})`;
}

function fields(values: Readonly<Record<string, string | number | bigint>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .join('|');
}
