import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../run.ts';
import type { SourceFile } from './imports.ts';

const SECTION: RegExp = /^#+ Changes of behavior.*\n((?:(?!#+ ).*\n?)*)/gm;

/**
 * The items under each heading "Changes of behavior" that justify nothing. Each must end with one of these:
 *
 *     Way back: a sentence with an `option`, a `VARIABLE` or a `--flag` of the package.
 *     Test: `test/....test.ts`, "the title, or its start, of the test that shows that the old result was wrong".
 */
export function unjustifiedChanges(name: string, page: string, sources: readonly SourceFile[]): string[] {
  const items = [...page.matchAll(SECTION)].flatMap(([, text]) => text!.split(/\n\n|\n(?=\s*[-*] )/));
  return items
    .map((item) => item.trim().replace(/\s+/g, ' '))
    .filter((item) => item !== '')
    .flatMap((item) => problemsOf(item, sources).map((problem) => `${name}: '${item.slice(0, 60)}' ${problem}`));
}

function problemsOf(item: string, sources: readonly SourceFile[]): string[] {
  const wayBack = /Way back: (.*)/.exec(item)?.[1];
  const tests = [...item.matchAll(/Test: `([^`]+)`, "([^"]+)"/g)];
  if (wayBack === undefined && tests.length === 0) {
    return ['needs either "Way back:" with an `option`, or "Test:" with a `test/file` and its "title"'];
  }
  const problems = tests.flatMap(([, path, title]) => {
    if (!(/^test\/.*\.test\.ts$/.test(path!) && existsSync(join(ROOT, path!)))) {
      return `names ${path}, which is no test file`;
    }
    const text = readFileSync(join(ROOT, path!), 'utf8');
    return ["'", '"', '`'].some((quote) => text.includes(`it(${quote}${title}`))
      ? []
      : `names "${title}", which is no test in ${path}`;
  });
  if (wayBack !== undefined) {
    // A variable is derived from a property, such as aeron.mtu.length.
    const word = /`-*([\w.-]+)/.exec(wayBack)?.[1]?.replace(/^(?:\w+\.)+/, '');
    const pattern = word && new RegExp(`\\b${word.replaceAll('_', '[_.]')}\\b`, word.startsWith('AERON_') ? 'i' : '');
    if (!pattern || !sources.some(({ text }) => pattern.test(text))) {
      problems.push('has a way back that begins with no `option`, `VARIABLE` or `--flag` of the package');
    }
  }
  return problems;
}
