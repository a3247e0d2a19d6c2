import { runBundle } from '../kit/code/release/mod.ts';
import { guardedLoad, installGuard } from '../platform/guard/mod.ts';
import type { Separated } from './separate-commonjs.ts';

/** A place in the output of esbuild. Both count from 0. */
export type Position = readonly [line: number, column: number];

export interface LoadTrace {
  /** The calls of `require` that have failed, whether or not the error was caught. */
  readonly missing: readonly { readonly specifier: string; readonly position: Position }[];
  /** The watched exports of CommonJS modules that have changed since an ES module imported them. */
  readonly changed: readonly string[];
  /** What ended the load. */
  readonly failure?: { readonly message: string; readonly position: Position } | undefined;
}

/** What the instrumented bundle throws, since `runBundle` returns nothing but services. */
interface Records {
  readonly missing: [specifier: unknown, stack: string][];
  readonly imports: [exports: Record<string, unknown>, name: string, value: unknown][];
  readonly error?: unknown;
}

/** Runs the top-level code of a bundle, and reports what its CommonJS modules did. */
export function traceLoad({ outer, opening, inner }: Separated, watched: readonly string[]): LoadTrace {
  const instruments = `const $$trace={missing:[],imports:[]};
require=((load)=>(path)=>{try{return load(path)}catch(error){$$trace.missing.push([path,new Error().stack]);throw error}})(require);
if(typeof __toESM=="function")__toESM=((convert)=>(all,isNode)=>{
if(isNode&&all)for(const name of ${JSON.stringify(watched)})$$trace.imports.push([all,name,all[name]]);
return convert(all,isNode)})(__toESM);`.replaceAll('\n', '');
  const records = recordsOf(
    `${outer}${instruments}try{${opening}\n${inner}}catch(error){$$trace.error=error}throw $$trace`,
  );
  const lineCount = outer.split('\n').length;
  const positionOf = (stack: string | undefined): Position => {
    const frames = [...String(stack).matchAll(/\brelease:(\d+):(\d+)/g)];
    // The last line of `outer` has the instruments and the shims.
    const [, line = 1, column = 1] = frames.find((frame) => Number(frame[1]) !== lineCount) ?? [];
    return [(Number(line) - 1) % lineCount, Number(column) - 1];
  };
  const { missing, imports, error } = records ?? { missing: [], imports: [] };
  return {
    missing: missing.map(([specifier, stack]) => ({ specifier: String(specifier), position: positionOf(stack) })),
    changed: imports.filter(([all, name, value]) => !Object.is(all[name], value)).map(([, name]) => name),
    failure: error instanceof Error ? { message: error.message, position: positionOf(error.stack) } : undefined,
  };
}

/** Returns undefined if the load does not end, which the build reports when it loads the release itself. */
function recordsOf(code: string): Records | undefined {
  const uninstall = installGuard();
  try {
    guardedLoad('the module', () => runBundle({ code }));
    return undefined;
  } catch (thrown) {
    return thrown instanceof Error ? undefined : (thrown as Records);
  } finally {
    uninstall();
  }
}
