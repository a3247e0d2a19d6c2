import {
  AeronError,
  dropOldErrorFiles,
  errorsIn,
  forOption,
  printableLines,
  utcDateTime,
} from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { CncFile, CommonContext } from '../../protocol/internal.ts';
import { DRIVER_OPTIONS } from '../driver-options.ts';

export interface DriverDirectoryOptions {
  readonly platform: Platform;
  readonly aeronDirectoryName: string;
  readonly driverTimeoutMs: number;
  readonly warnIfDirectoryExists: boolean;
  readonly dirDeleteOnStart: boolean;
  readonly logger: (text: string) => void;
}

/**
 * Creates an empty directory for a driver. If a previous driver has left one, its errors are first saved to a file next
 * to the directory.
 *
 * Upstream: `MediaDriver.ensureDirectoryIsRecreated`.
 *
 * @throws AeronError ACTIVE_DRIVER when a driver uses the directory, CNC_VERSION when one of a foreign version may use
 *   it, DRIVER_TIMEOUT when one has started to create it and does not finish
 */
export function recreateDirectory(options: DriverDirectoryOptions): void {
  const { platform, aeronDirectoryName, logger } = options;
  if (platform.files.exists(aeronDirectoryName)) {
    if (options.warnIfDirectoryExists) {
      logger(`WARNING: ${aeronDirectoryName} exists`);
    }
    if (!options.dirDeleteOnStart) {
      throwIfActive(options);
      saveErrors(options);
    }
    platform.files.removeTree(aeronDirectoryName);
  }
  forOption(DRIVER_OPTIONS, 'aeronDirectoryName', () => platform.files.makeDirectories(aeronDirectoryName));
}

function throwIfActive(options: DriverDirectoryOptions): void {
  const { platform, aeronDirectoryName, driverTimeoutMs, warnIfDirectoryExists, logger } = options;
  const told = warnIfDirectoryExists ? logger : () => {};
  if (CommonContext.isDriverActive(platform, aeronDirectoryName, driverTimeoutMs, told)) {
    throw new AeronError(
      'ACTIVE_DRIVER',
      `Active media driver detected: ${CncFile.pathIn(aeronDirectoryName)}; use another aeronDirectoryName` +
        ` (aeron.dir), or wait ${driverTimeoutMs} ms (aeron.driver.timeout) after its end`,
    );
  }
}

function saveErrors({ platform, aeronDirectoryName, logger }: DriverDirectoryOptions): void {
  const lines = readErrors(platform, aeronDirectoryName);
  if (lines.length === 0) {
    return;
  }
  const timestamp = new Date(platform.clock.epochTimeMs()).toISOString().replace(/[T:.]/g, '-').replace('Z', '+0000');
  const path = `${aeronDirectoryName.replace(/\/+$/, '')}-${timestamp}-error.log`;
  try {
    platform.files.writeWhole(path, new TextEncoder().encode(lines.join('\n')));
    logger(`WARNING: Existing errors saved to: ${path}`);
    dropOldErrorFiles(platform, path);
  } catch (error) {
    // The driver can start without the saved errors. The disk may be full, and the old directory is about to be
    // deleted.
    platform.files.remove(path);
    logger(`WARNING: Existing errors are lost: ${(error as Error).message}`);
  }
}

function readErrors(platform: Platform, aeronDirectoryName: string): string[] {
  let cncFile: ReturnType<typeof CncFile.tryMap>;
  try {
    cncFile = CncFile.tryMap(platform, aeronDirectoryName);
  } catch {
    // The file is damaged, and the directory is about to be deleted.
    return [];
  }
  if (!(cncFile instanceof CncFile)) {
    return [];
  }
  const lines = errorsIn(cncFile.errorLogBuffer).flatMap(({ count, firstMs, lastMs, text }) => [
    '***',
    `${count} observations from ${utcDateTime(firstMs)} to ${utcDateTime(lastMs)} for:`,
    ` ${printableLines(text)}`,
  ]);
  cncFile.close();
  return lines;
}
