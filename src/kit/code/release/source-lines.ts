import { SourceMap } from 'node:module';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Bundle } from './release-file.ts';

type Mappings = NonNullable<Bundle['map']>;

const POSITION = /(aeron-release-\d+):(\d+):(\d+)/g;

const byFilename = new Map<string, WeakRef<SourceLines>>();
const byOwner = new WeakMap<object, SourceLines>();
let count = 0;
let installedHook: unknown;

/**
 * Makes the stack traces of this thread show source lines instead of positions in a bundle. Node.js does so only for modules,
 * and only with --enable-source-maps.
 */
export class SourceLines {
  /** The name under which to compile the bundle. */
  readonly filename = `aeron-release-${++count}`;
  readonly #mappings: Mappings;
  #parsed: SourceMap | undefined;

  constructor(mappings: Mappings) {
    this.#mappings = mappings;
    for (const [filename, lines] of byFilename) {
      if (lines.deref() === undefined) {
        byFilename.delete(filename);
      }
    }
    byFilename.set(this.filename, new WeakRef(this));
    installHook();
  }

  /** Keeps the source map in memory for as long as `owner` is. */
  keepWhile(owner: object): void {
    byOwner.set(owner, this);
  }

  /** Returns a position such as 'src/ledger.ts:12:5'. Lines and columns count from 1. */
  find(line: number, column: number): string | undefined {
    const unused = { file: '', sourceRoot: '', sourcesContent: [], names: [] };
    this.#parsed ??= new SourceMap({ version: 3, ...unused, ...this.#mappings });
    const entry = this.#parsed.findEntry(line - 1, column - 1);
    return 'originalSource' in entry && entry.originalSource !== undefined
      ? `${entry.originalSource}:${entry.originalLine + 1}:${entry.originalColumn + 1}`
      : undefined;
  }
}

function installHook(): void {
  const format = Error.prepareStackTrace ?? formatPlainly;
  if (format !== installedHook) {
    Error.prepareStackTrace = (error, frames) => {
      const stack: unknown = format(error, frames);
      return typeof stack === 'string' ? unguarded(withSourceLines, stack) : stack;
    };
    installedHook = Error.prepareStackTrace;
  }
}

/** Deno exposes no formatter, and a library may have removed that of Node.js. */
function formatPlainly(error: Error, frames: readonly NodeJS.CallSite[]): string {
  return [Error.prototype.toString.call(error), ...frames].join('\n    at ');
}

function withSourceLines(stack: string): string {
  // The filename differs between members, so it must not remain in a message.
  return stack.replace(
    POSITION,
    (_, filename: string, line: string, column: string) =>
      byFilename.get(filename)?.deref()?.find(Number(line), Number(column)) ?? `release:${line}:${column}`,
  );
}
