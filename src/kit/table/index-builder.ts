import { entryLength, type Key, PAGE_LENGTH, Page } from './page.ts';
import { Tree } from './tree.ts';

/** The bytes of the keys that are sorted in the heap at a time. */
const RUN_LENGTH = 128 * 1024;
/** Left free in each page, or the next inserts would split all of them. */
const SPARE_LENGTH = PAGE_LENGTH / 8;
const SHORT_VALUE = new Uint8Array(1);

/** Sorted entries, and the place of the next one. */
interface Run {
  readonly rest: Page[];
  page: Page;
  slot: number;
}

/** Returns the value of an index entry, which is valid until the next call. */
export function indexValue(fieldsLength: number): Uint8Array {
  SHORT_VALUE[0] = fieldsLength;
  return fieldsLength < 256 ? SHORT_VALUE : Uint8Array.of(fieldsLength, fieldsLength >> 8);
}

export function fieldsLengthAt(page: Page, slot: number): number {
  const start = page.valueStart(slot);
  return page.bytes[start]! | (page.valueEnd(slot) - start > 1 ? page.bytes[start + 1]! << 8 : 0);
}

/** Builds an index by a merge sort whose runs are outside the heap. */
export class IndexBuilder {
  private readonly runs: Run[] = [];
  /** Each ends with two bytes for the length of its fields. They do not affect the order, as no key is a prefix of another. */
  private keys: Key[] = [];
  private length: number = 0;
  private size: number = 0;

  add(fields: Key, primaryKey: Key): void {
    // Unlike `+`, it creates a flat string, which is faster to compare.
    this.keys.push([fields, primaryKey, String.fromCharCode(fields.length & 0xff, fields.length >> 8)].join(''));
    this.size++;
    this.length += fields.length + primaryKey.length;
    if (this.length >= RUN_LENGTH) {
      this.endRun();
    }
  }

  finish(): Tree {
    this.endRun();
    const pages: Page[] = [];
    const queue = this.runs.sort((a, b) => (precedes(a, b) ? -1 : 1));
    while (queue.length > 0) {
      const run = queue[0]!;
      withRoom(pages, run.page.lengthAt(run.slot) + SPARE_LENGTH).append(run.page, run.slot, ++run.slot);
      if (run.slot === run.page.count && run.rest.length > 0) {
        run.page = run.rest.shift()!;
        run.slot = 0;
      }
      const moved = run.slot < run.page.count ? run : queue.pop()!;
      if (queue.length > 0) {
        replaceFirst(queue, moved);
      }
    }
    return Tree.load(pages.values(), this.size);
  }

  private endRun(): void {
    const pages: Page[] = [];
    for (const marked of this.keys.sort()) {
      const key = marked.slice(0, -2);
      const value = indexValue(marked.charCodeAt(key.length) | (marked.charCodeAt(key.length + 1) << 8));
      const page = withRoom(pages, entryLength(key, value));
      page.insert(page.count, key, value);
    }
    if (pages.length > 0) {
      this.runs.push({ page: pages.shift()!, slot: 0, rest: pages });
    }
    this.keys = [];
    this.length = 0;
  }
}

function withRoom(pages: Page[], length: number): Page {
  if (pages.length === 0 || pages[pages.length - 1]!.free < length) {
    pages.push(Page.create());
  }
  return pages[pages.length - 1]!;
}

/** The queue is a binary heap. */
function replaceFirst(queue: Run[], run: Run): void {
  let at = 0;
  for (let child = 1; child < queue.length; child = 2 * at + 1) {
    child += child + 1 < queue.length && precedes(queue[child + 1]!, queue[child]!) ? 1 : 0;
    if (precedes(run, queue[child]!)) {
      break;
    }
    queue[at] = queue[child]!;
    at = child;
  }
  queue[at] = run;
}

function precedes(first: Run, second: Run): boolean {
  return first.page.precedes(first.slot, second.page, second.slot);
}
