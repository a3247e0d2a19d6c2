import { fieldsLengthAt } from './index-builder.ts';
import type { Page } from './page.ts';

/** What a snapshot says about the entries of a key or an index. */
export interface StatedSize {
  readonly size: number;
  /** False if it is only the number of rows. A row step of an earlier format may have left more entries. */
  readonly isExact: boolean;
}

/** Returns the number of entries of each tree whose pages follow each other; undefined if the stated ones are right, or none fit. */
export function repairedSizes(stated: readonly StatedSize[], pages: readonly Page[]): number[] | undefined {
  const surplus = pages.reduce((sum, { count }) => sum + count, 0) - stated.reduce((sum, { size }) => sum + size, 0);
  return surplus > 0 ? fittingSizes(stated, pages, 0) : undefined;
}

/** A tree ends at its stated size if the rest allows that, and otherwise where the keys differ most. */
function fittingSizes(
  [tree, ...others]: readonly StatedSize[],
  pages: readonly Page[],
  start: number,
): number[] | undefined {
  if (tree === undefined) {
    return start === pages.length ? [] : undefined;
  }
  const ends: Array<{ readonly end: number; readonly size: number; readonly likeness: number }> = [];
  for (let end = start, size = 0; ; size += pages[end++]!.count) {
    const last = end > start ? pages[end - 1]!.keyAt(pages[end - 1]!.count - 1) : '';
    const next = pages[end]?.keyAt(0) ?? '';
    if (size === tree.size) {
      ends.push({ end, size, likeness: -2 });
    } else if (size > tree.size && !tree.isExact) {
      ends.push({ end, size, likeness: next <= last ? -1 : [...next].findIndex((unit, i) => unit !== last[i]) });
    }
    if (next <= last || !(tree.isExact || isOfIndex(pages[end]!))) {
      break;
    }
  }
  for (const { end, size } of ends.sort((a, b) => a.likeness - b.likeness)) {
    const rest = fittingSizes(others, pages, end);
    if (rest !== undefined) {
      return [size, ...rest];
    }
  }
  return undefined;
}

/** The value of an index entry is the length of a part of its key. */
function isOfIndex(page: Page): boolean {
  return page.valueEnd(0) - page.valueStart(0) <= 2 && fieldsLengthAt(page, 0) < page.keyAt(0).length;
}
