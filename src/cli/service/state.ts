import { openState, type Page, parsePath } from '../../kit/history/mod.ts';
import { exactTime } from '../moments.ts';
import { jsonLine, note, printLines } from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';
import { type Reading, type ReadingLine, withLog, wordsAfterDirectory } from '../targets/read-cluster.ts';

/** `aeron state <dir> [path] --at <moment>`: prints a value of the state as it was, with its children. */
export async function state(line: ReadingLine): Promise<number> {
  const [path = ''] = wordsAfterDirectory(line);
  parsePath(path);
  await withLog(line, { maxWords: 2, from: line.flags.at }, (reading) => printState(reading, path, line));
  return 0;
}

async function printState({ source, signal }: Reading, path: string, { flags }: ReadingLine): Promise<void> {
  const options = { search: flags.search, offset: flags.offset, limit: flags.limit };
  using bar = new ProgressBar();
  await using view = await openState(source, { at: flags.at, signal, onProgress: (progress) => bar.show(progress) });
  bar.clear();
  const page = await view.look(path, options);
  const isWhole = 'data' in page.value && Object.values(options).every((option) => option === undefined);
  if (!source.withData) {
    printLines(linesOf(page));
  } else {
    const { children, next, value } = page;
    printLines([jsonLine({ ...page.at, path: page.path, ...(isWhole ? { value } : { children, next }) })]);
  }
  view.warnings.forEach(note);
  if (page.next !== undefined && !isWhole) {
    note(`There is more. Raise --limit, narrow it down with --search, or add --offset ${page.next}`);
  }
}

function linesOf({ at, path, value, children }: Page): string[] {
  const head = `${path || 'The state'} at ${exactTime(at.timeMs)} (position ${at.position})`;
  if (value.size === undefined || value.size === 0) {
    return [`${head}: ${value.text}`];
  }
  const unit = { map: 'entries', array: 'elements', set: 'elements', table: 'rows' }[value.type as string] ?? 'fields';
  const lines = children.map(
    (child) =>
      `    ${child.key}${value.type === 'set' && child.value.type === 'boolean' ? '' : `: ${child.value.text}`}`,
  );
  return [`${head}, ${unit}: ${value.size}`, ...lines];
}
