import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { GENERATED_FILE, generateTypeScript } from '../sbe/mod.ts';
import type { SbeRules } from '../sbe/rules/mod.ts';
import { type CommandLine, UsageError } from './arguments.ts';
import { withSchema } from './schema-file.ts';

/**
 * `aeron sbe [--ts-imports] <schema.xml> <folder>`: generates the flyweights of a schema, which may include other
 * schemas from the same folder. If the schema has an error, nothing is written.
 */
export async function sbe({ flags, words }: CommandLine<{ 'ts-imports': boolean; rules: SbeRules }>): Promise<number> {
  const [schemaPath, folder, ...more] = words;
  if (schemaPath === undefined || folder === undefined || more.length > 0) {
    throw new UsageError('needs <schema.xml> and <folder>');
  }
  const files = generate(
    schemaPath,
    flags['ts-imports'] || allowsTsImports(resolve(folder)) ? '.ts' : '.js',
    flags.rules,
  );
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

/** Node.js needs imports of './x.ts'. The compiler refuses them unless the nearest tsconfig.json allows them. */
function allowsTsImports(folder: string): boolean {
  const config = join(folder, 'tsconfig.json');
  if (existsSync(config)) {
    return /^(?!\s*\/\/).*"(allowImportingTs|rewriteRelativeImport)Extensions"\s*:\s*true/m.test(
      readFileSync(config, 'utf8'),
    );
  }
  return dirname(folder) === folder || allowsTsImports(dirname(folder));
}

function generate(schemaPath: string, importEnding: '.ts' | '.js', rules: SbeRules | undefined): Map<string, string> {
  return withSchema(schemaPath, (schema) => generateTypeScript(schema, { importEnding, rules }));
}

/**
 * Reads a schema, with those that it includes.
 * @throws UsageError
 */
function isOurs(path: string): boolean {
  return !existsSync(path) || (statSync(path).isFile() && readFileSync(path, 'utf8').startsWith(GENERATED_FILE));
}
