import { dateAndTime, describeErrorLog, enumName, timeOfDay, withReadOnlyMappings } from '../../agrona/internal.ts';
import { CncFile } from '../../protocol/internal.ts';
import { ClusterComponentType, ClusterMarkFile } from '../files/mod.ts';
import { MarkFileHeaderDecoder } from '../mark-codecs/mod.ts';
import { hasMarkFile, SUCCESS, type ToolContext, withMarkFile } from './tool-context.ts';

/** Prints the process id of the consensus module. */
export function pid(context: ToolContext): number {
  return withMarkFile(context, (markFile) => {
    context.out(`${markFile.header().pid}`);
    return SUCCESS;
  });
}

/** Prints the content of the mark files of the consensus module and the services. */
export function describe(context: ToolContext): number {
  const show = (markFile: ClusterMarkFile) => {
    context.out(typeAndActivity(context, markFile));
    context.out(formatHeader(markFile));
  };
  return withMarkFile(context, (markFile) => {
    show(markFile);
    forEachService(context, servicesDir(context, markFile), show);
    return SUCCESS;
  });
}

/** Prints the error logs of the consensus module, its media driver, and the services. */
export function errors(context: ToolContext): number {
  const show = (markFile: ClusterMarkFile) => {
    context.out(typeAndActivity(context, markFile));
    context.out('Cluster component error log:');
    printBlock(context, describeErrorLog(markFile.errorBuffer).text);
  };
  if (!hasMarkFile(context) && ClusterMarkFile.findServiceMarkFiles(context.platform, context.clusterDir).length > 0) {
    forEachService(context, context.clusterDir, show);
    return SUCCESS;
  }
  return withMarkFile(context, (markFile) => {
    show(markFile);
    context.out('');
    printDriverErrors(context, markFile.header().aeronDirectory);
    forEachService(context, servicesDir(context, markFile), show);
    return SUCCESS;
  });
}

function printDriverErrors(context: ToolContext, aeronDirectory: string): void {
  context.out(`Aeron driver error log (directory: ${aeronDirectory}):`);
  const cncFile = CncFile.tryMap(withReadOnlyMappings(context.platform), aeronDirectory);
  if (typeof cncFile === 'string') {
    // A driver may delete its directory when it is shut down.
    context.out(`none is left (${cncFile})`);
    return;
  }
  printBlock(context, describeErrorLog(cncFile.errorLogBuffer).text);
  cncFile.close();
}

function forEachService(context: ToolContext, directory: string, show: (markFile: ClusterMarkFile) => void): void {
  for (const path of ClusterMarkFile.findServiceMarkFiles(context.platform, directory)) {
    context.out(`INFO: mark file exists: ${path}`);
    using markFile = ClusterMarkFile.openExisting(withReadOnlyMappings(context.platform), path, context.timeoutMs);
    show(markFile);
  }
}

function servicesDir({ clusterDir }: ToolContext, markFile: ClusterMarkFile): string {
  return markFile.header().servicesClusterDir || clusterDir;
}

function typeAndActivity({ platform }: ToolContext, markFile: ClusterMarkFile): string {
  const { componentType, startTimestamp } = markFile.header();
  const now = timeOfDay(platform.clock.epochTimeMs());
  const activity = dateAndTime(markFile.activityTimestampVolatile());
  return `Type: ${enumName(ClusterComponentType, componentType)} ${now} (start: ${dateAndTime(startTimestamp)}, activity: ${activity})`;
}

/** Formats a header like upstream's generated decoders. */
function formatHeader(markFile: ClusterMarkFile): string {
  const { schemaVersion, blockLength, ...header } = markFile.header();
  const { SCHEMA_VERSION, BLOCK_LENGTH, TEMPLATE_ID, SCHEMA_ID } = MarkFileHeaderDecoder;
  const type = enumName(ClusterComponentType, header.componentType);
  // The header lists its fields in the order of the schema.
  const fields = Object.entries(header).map(([name, value]) =>
    typeof value === 'string' ? `${name}='${value}'` : `${name}=${name === 'componentType' ? type : value}`,
  );
  return (
    `[MarkFileHeader](sbeTemplateId=${TEMPLATE_ID}|sbeSchemaId=${SCHEMA_ID}|sbeSchemaVersion=${changed(schemaVersion, SCHEMA_VERSION)}|` +
    `sbeBlockLength=${changed(blockLength, BLOCK_LENGTH)}):${fields.join('|')}`
  );
}

function changed(acting: number, current: number): string {
  return acting === current ? `${current}` : `${acting}/${current}`;
}

/** Prints text that ends with a line break. */
function printBlock({ out }: ToolContext, text: string): void {
  out(text.slice(0, -1));
}
