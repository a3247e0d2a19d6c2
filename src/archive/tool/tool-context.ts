import { AeronError, absolutePath, didYouMeanDirectory, withReadOnlyMappings } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import {
  ArchiveMarkFile,
  CATALOG_FILE_NAME,
  Catalog,
  type CatalogEntry,
  type Checksum,
  newChecksum,
  resolveMarkFileDir,
} from '../server/mod.ts';

/** The terminal of a tool. */
export interface ToolConsole {
  /** Writes text to standard output, without adding a line end. */
  readonly print: (text: string) => void;
  /** Writes a line to standard error. */
  readonly err: (line: string) => void;
  /** Reads the next line of standard input, without its end; undefined at the end of the input. Blocks. */
  readonly readLine: () => string | undefined;
  /** Called before a segment file is read as a whole. An archive may have thousands of them. */
  readonly onFile?: (path: string) => void;
}

export interface ToolContext extends ToolConsole {
  readonly platform: Platform;
  readonly archiveDir: string;
  /** Writes a line to standard output. */
  readonly out: (line: string) => void;
}

export const SUCCESS = 0;
/** The exit code that a shell shows for upstream's -1. */
export const FAILURE = 255;

/** Advice for a segment file that does not contain what was recorded. */
export const ADVICE = "restore the file from a backup or a replica, or disable the recording with 'mark-invalid'";

const MARK_FILE_TIMEOUT_MS = 5_000;

/** Reports invalid arguments of a command, or that what they name does not exist. */
export class ArchiveToolError extends AeronError {
  constructor(message: string) {
    super('ARCHIVE_TOOL', message);
  }
}

export function withCatalog<T>(
  { platform, archiveDir }: ToolContext,
  options: {
    readonly isWritable: boolean;
    readonly checksum?: Checksum | undefined;
    readonly catalogCapacity?: number;
    readonly versionCheck?: (version: number) => void;
  },
  body: (catalog: Catalog) => T,
): T {
  const catalog = Catalog.openForTool({ platform, archiveDir, ...options });
  try {
    return body(catalog);
  } finally {
    catalog.close();
  }
}

/** Whether the directory contains the files of an archive. Prints an error when it does not. */
export function containsArchive(context: ToolContext): boolean {
  const { platform, archiveDir, err } = context;
  if (platform.files.exists(`${archiveDir}/${CATALOG_FILE_NAME}`) || platform.files.exists(markFilePath(context))) {
    return true;
  }
  const advice = didYouMeanDirectory(platform, archiveDir, 'archive', CATALOG_FILE_NAME);
  err(`ERR: found no archive in ${absolutePath(platform, archiveDir)}${advice}`);
  return false;
}

/**
 * Calls `body` with the mark file of the archive.
 * @param printsPath whether to print the path of the mark file
 * @throws ArchiveToolError when there is none
 */
export function withMarkFile<T>(context: ToolContext, printsPath: boolean, body: (markFile: ArchiveMarkFile) => T): T {
  const { platform, archiveDir } = context;
  const path = markFilePath(context);
  if (!platform.files.exists(path)) {
    throw new ArchiveToolError(`ERROR - there is no mark file ${path}`);
  }
  if (printsPath) {
    context.out(`INFO: mark file exists: ${path}`);
  }
  using markFile = ArchiveMarkFile.openExisting(withReadOnlyMappings(platform), archiveDir, MARK_FILE_TIMEOUT_MS);
  return body(markFile);
}

/** Whether an archive is using the directory. */
export function isArchiveAlive(context: ToolContext): boolean {
  const { platform, archiveDir } = context;
  if (!platform.files.exists(markFilePath(context))) {
    return false;
  }
  let markFile: ArchiveMarkFile;
  try {
    markFile = ArchiveMarkFile.openExisting(withReadOnlyMappings(platform), archiveDir, 0, () => undefined);
  } catch {
    return false;
  }
  try {
    return markFile.isOwnerAlive(platform);
  } finally {
    markFile.close();
  }
}

function markFilePath({ platform, archiveDir }: ToolContext): string {
  return `${resolveMarkFileDir(platform, archiveDir)}/${ArchiveMarkFile.FILENAME}`;
}

/** Called by commands that write. @throws ArchiveToolError when an archive is using the directory */
export function refuseWhileArchiveRuns(context: ToolContext): void {
  if (isArchiveAlive(context)) {
    throw new ArchiveToolError(`ERROR - an archive is running in ${context.archiveDir}: stop it first`);
  }
}

/** Calls `handler` with the entry of a recording in any state. @throws ArchiveToolError when there is none */
export function forRecording(catalog: Catalog, recordingId: number, handler: (entry: CatalogEntry) => void): void {
  let isFound = false;
  catalog.forEach((entry) => {
    if (entry.recordingId === recordingId) {
      isFound = true;
      handler(entry);
    }
  });
  if (!isFound) {
    throw new ArchiveToolError(`ERROR - no recording found with recordingId: ${recordingId}`);
  }
}

/** Asks a question. As with upstream's tool, an empty answer means yes; the end of the input means no. */
export function confirm(context: ToolContext, question: string): boolean {
  context.print(`\n${question}: `);
  const answer = context.readLine()?.trim().toLowerCase();
  return answer === '' || answer === 'y' || answer === 'yes';
}

export function parseId(word: string): number {
  return parseNumber(word, 'recordingId');
}

export function parseNumber(word: string, what: string): number {
  const value = Number(word);
  if (!/^-?\d+$/.test(word) || !Number.isSafeInteger(value)) {
    throw new ArchiveToolError(`${what} must be an integer, not '${word}'`);
  }
  return value;
}

export function parseChecksum(word: string | undefined): Checksum {
  if (word === undefined || word.trim() === '') {
    throw new ArchiveToolError('Checksum class name must be specified!');
  }
  return newChecksum(word);
}
