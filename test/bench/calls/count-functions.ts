/*
 * Counts calls of JavaScript functions, with a copy of the package that has a counter in each. V8's precise coverage leaves out
 * functions that only ran optimized, and without optimization, timers would make up much of the count.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type AnyNode, parse } from 'acorn';
import type { Side } from '../measurement.ts';
import { commandOf, DISK } from '../start-program.ts';

const IMPORT =
  "\nimport { cycles as __counters, OWN_FUNCTION_CALLS as __own } from '../../test/bench/calls/cycles.js';\n";

/** Makes the copy, and returns its folder of benchmark programs. */
export function prepareCounting(side: Side): string {
  const root = join(DISK, `counted-${side}`);
  const dist = join(root, 'build', 'dist');
  const original = dirname(commandOf(side));
  const programs = join(root, 'test', 'bench');
  rmSync(root, { recursive: true, force: true });
  cpSync(original, dist, { recursive: true, filter: (path) => !path.endsWith('.map') });
  cpSync(join(original, '..', '..', 'package.json'), join(root, 'package.json'));
  cpSync(new URL('..', import.meta.url), programs, { recursive: true });
  for (const name of readdirSync(dist).filter((each) => each.endsWith('.js'))) {
    const code = readFileSync(join(dist, name), 'utf8');
    writeFileSync(join(dist, name), withCounter(code, '__counters[__own]++').replace(/^(#!.*)?/, `$1${IMPORT}`));
  }
  return programs;
}

/** Makes each function, method and accessor of a module evaluate `counter` first. */
function withCounter(code: string, counter: string): string {
  const insertions: [offset: number, text: string][] = [];
  const visit = (node: AnyNode): void => {
    const body = 'params' in node ? node.body : undefined;
    if (body !== undefined) {
      insertions.push(body.type === 'BlockStatement' ? [body.start + 1, `${counter};`] : [body.start, `(${counter},`]);
    }
    for (const child of Object.values(node).flat()) {
      if (typeof child?.type === 'string') {
        visit(child);
      }
    }
    if (body !== undefined && body.type !== 'BlockStatement') {
      insertions.push([body.end, ')']);
    }
  };
  visit(parse(code, { ecmaVersion: 'latest', sourceType: 'module' }));
  insertions.sort(([a], [b]) => a - b).push([code.length, '']);
  return insertions.map(([offset, text], i) => code.slice(insertions[i - 1]?.[0] ?? 0, offset) + text).join('');
}
