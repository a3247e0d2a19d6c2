import type { Platform } from '../../platform/mod.ts';
import type { AtomicBuffer } from '../buffers/atomic-buffer.ts';
import { utcDateTime } from '../time/local-time.ts';
import * as ErrorLogReader from './error-log-reader.ts';
import { printableLines } from './printable.ts';

/** The files of saved errors that a component keeps. A crash loop writes one at each start. */
const MAX_FILES = 100;
const SAVED_NAME = /^(.*)-\d{4}(?:-\d\d){5}-\d{3}\+0000-error\.log$/;

/** Returns the distinct errors of a log. */
export function errorsIn(buffer: AtomicBuffer) {
  const errors: { count: number; firstMs: number; lastMs: number; text: string }[] = [];
  ErrorLogReader.read(buffer, (count, firstMs, lastMs, text) => errors.push({ count, firstMs, lastMs, text }));
  return errors;
}

/**
 * Returns the errors of a log as text, in upstream's format, and their number. Times are in UTC.
 *
 * Upstream: `CommonContext.printErrorLog`.
 */
export function describeErrorLog(buffer: AtomicBuffer): { text: string; observations: number } {
  let text = '';
  const observations = ErrorLogReader.read(buffer, (count, firstMs, lastMs, error) => {
    text += `\n${count} observations from ${utcDateTime(firstMs)} to ${utcDateTime(lastMs)} for:\n${printableLines(error)}\n`;
  });
  text += observations === 0 ? '\n0 distinct errors observed\n' : `\n${observations} distinct errors observed.\n`;
  return { text, observations };
}

/**
 * Saves the errors of a previous owner, before its log is cleared, to the file `<prefix>-<time>-error.log` in
 * `directory`. If that fails, the errors are lost, and a message is logged.
 *
 * Upstream: `CommonContext.saveExistingErrors`.
 */
export function saveExistingErrors(
  platform: Platform,
  directory: string,
  prefix: string,
  buffer: AtomicBuffer,
  logger: (text: string) => void,
): void {
  const { text, observations } = describeErrorLog(buffer);
  if (observations === 0) {
    return;
  }
  const time = utcDateTime(platform.clock.epochTimeMs()).replace(/[ :.]/g, '-');
  const path = `${directory}/${prefix}-${time}-error.log`;
  try {
    platform.files.writeWhole(path, new TextEncoder().encode(text));
    logger(`WARNING: existing errors saved to: ${path}`);
    dropOldErrorFiles(platform, path);
  } catch (error) {
    platform.files.remove(path);
    logger(`WARNING: existing errors are lost: ${(error as Error).message}`);
  }
}

/** Limits the files that differ from this one only in their time. The first stays, because it may show how a crash loop began. */
export function dropOldErrorFiles({ files }: Platform, path: string): void {
  const name = path.split(/[/\\]/).at(-1)!;
  const directory = path.slice(0, -name.length) || './';
  const prefixOf = (each: string): string | undefined => SAVED_NAME.exec(each)?.[1];
  const prefix = prefixOf(name);
  try {
    const earlier = files.list(directory).filter((each) => each !== name && prefix && prefixOf(each) === prefix);
    for (const each of earlier.sort().slice(1, 2 - MAX_FILES)) {
      files.remove(directory + each);
    }
  } catch {
    // The errors are saved, and the next start tries again.
  }
}
