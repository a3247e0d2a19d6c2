import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { fileDecoder } from '../agrona/internal.ts';
import { parseSchema, SbeError, type Schema } from '../sbe/mod.ts';
import { UsageError } from './arguments.ts';

const MAX_FILE_LENGTH = 16 * 1024 * 1024;

/** A declaration of UTF-16 that can be read in this way is left over from a conversion to UTF-8. */
const XML_ENCODING = /^\s*<\?xml[^>]*?\sencoding\s*=\s*["'](?!utf-16)([^"']*)["']/i;

/** Reads a schema with its includes, and passes it to a function. @throws UsageError */
export function withSchema<T>(schemaPath: string, use: (schema: Schema) => T): T {
  const include = (path: string) => readSchema(resolve(dirname(schemaPath), path));
  try {
    return use(parseSchema(readSchema(schemaPath), include));
  } catch (error) {
    if (error instanceof SbeError) {
      throw new UsageError(`${schemaPath}: ${error.message}`);
    }
    throw error;
  }
}

/** @throws UsageError when the file cannot be read, or is a device or a pipe, which might be endless */
function readSchema(path: string): string {
  try {
    const file = statSync(path);
    if (!file.isFile() || file.size > MAX_FILE_LENGTH) {
      throw new Error(file.isFile() ? `it has more than ${MAX_FILE_LENGTH} bytes` : 'it is not a file');
    }
    const content = readFileSync(path);
    const [, declared] = XML_ENCODING.exec(content.toString('latin1', 0, 200)) ?? [];
    return fileDecoder('it', declared)(content);
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${(error as Error).message}`);
  }
}
