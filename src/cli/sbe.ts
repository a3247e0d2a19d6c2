import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { decodeFileText } from '../agrona/internal.ts';
import { GENERATED_FILE, generateTypeScript, parseSchema, SbeError, type Schema } from '../sbe/mod.ts';
import { type CommandLine, UsageError } from './arguments.ts';

const MAX_FILE_LENGTH = 16 * 1024 * 1024;

const XML_ENCODING = /^\s*<\?xml[^>]*?\sencoding\s*=\s*["']([^"']*)["']/;

/**
 * `aeron sbe [--ts-imports] <schema.xml> <folder>`: generates the flyweights of a schema, which may include other
 * schemas from the same folder. They import each other as './x.js', which TypeScript and bundlers understand, or as
 * './x.ts' for programs that Node.js runs without a build. If the schema has an error, nothing is written.
 */
export async function sbe({ flags, words }: CommandLine): Promise<number> {
  const [schemaPath, folder, ...more] = words;
  if (schemaPath === undefined || folder === undefined || more.length > 0) {
    throw new UsageError('needs <schema.xml> and <folder>');
  }
  const files = generate(schemaPath, flags.has('--ts-imports') ? '.ts' : '.js');
  const foreign = [...files.keys()].map((name) => join(folder, name)).find((path) => !isOurs(path));
  if (foreign !== undefined) {
    throw new UsageError(
      `${foreign} was not generated and would be overwritten; name another folder, or move the file`,
    );
  }
  try {
    mkdirSync(folder, { recursive: true });
    for (const [name, content] of files) {
      writeFileSync(join(folder, name), content);
    }
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`);
  }
  console.log(`${files.size} files written to ${folder}`);
  return 0;
}

function generate(schemaPath: string, importEnding: '.ts' | '.js'): Map<string, string> {
  return withSchema(schemaPath, (schema) => generateTypeScript(schema, { importEnding }));
}

/**
 * Reads a schema, with those that it includes.
 * @throws UsageError
 */
export function schemaIn(path: string): Schema {
  return withSchema(path, (schema) => schema);
}

function withSchema<T>(schemaPath: string, use: (schema: Schema) => T): T {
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
    return textOf(path, readFileSync(path));
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${(error as Error).message}`);
  }
}

/** Decodes a schema with the encoding in its XML declaration. Prints a warning if that is obviously wrong. */
function textOf(path: string, content: Uint8Array): string {
  const [, declared] = XML_ENCODING.exec(new TextDecoder('latin1').decode(content.subarray(0, 200))) ?? [];
  const { text, encoding } = decodeFileText(content, declared);
  if (encoding === 'windows-1252' && /^(utf-?8)?$/i.test(declared ?? '')) {
    console.error(
      `WARNING: ${path} is not in UTF-8, and is read as windows-1252; declare its encoding, or save it as UTF-8`,
    );
  }
  return text;
}

function isOurs(path: string): boolean {
  return !existsSync(path) || (statSync(path).isFile() && readFileSync(path, 'utf8').startsWith(GENERATED_FILE));
}
