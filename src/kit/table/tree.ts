import { AeronError } from '../../platform/mod.ts';
import { Guide } from './guide.ts';
import { entryLength, type Key, PAGE_LENGTH, Page } from './page.ts';

const MAX_PAGES = 256;
/** Neighbors are merged if the result is no fuller than this. */
const MERGED_FILL = 0.75;

const EMPTY = Page.create();
EMPTY.holders = Infinity;
const scratch = Page.create();
/** The bytes of the key that `find` seeks, which are faster to read than its characters. */
const sought = new Uint8Array(256);

/** Consecutive pages, each with the lowest key that belongs in it and its number of entries. */
interface Group {
  readonly pages: Page[];
  readonly bounds: Key[];
  readonly counts: number[];
  size: number;
  /** Undefined after `bounds` have changed. */
  guide: Guide | undefined;
}

/** The place of an entry. It is valid until the tree changes. */
export class Place {
  page: Page = EMPTY;
  slot: number = 0;
  groupIndex: number = 0;
  pageIndex: number = 0;
}

/**
 * Sorted entries in copy-on-write pages: a B+ tree of fixed height that also counts, so that an entry can be found by its rank.
 *
 *     groups ─▶ pages ─▶ entries
 *     └─ in the heap ─┘  └─ outside
 *
 * A handler can run out of stack in any function here, and is then rolled back. So each step prepares its result first, and
 * calls only built-in functions while the tree is inconsistent.
 */
export class Tree {
  size: number = 0;
  /** The bytes of all entries, which do not depend on how they are spread over pages. */
  length: number = 0;
  private groups: Group[] = [{ pages: [EMPTY], bounds: [''], counts: [0], size: 0, guide: undefined }];
  /** Undefined after `groups` have changed. */
  private guide: Guide | undefined = undefined;
  private readonly place: Place = new Place();
  /** The key whose place that is. A call often reads a row, and then writes it. */
  private found: Key | undefined = undefined;
  /** The slot after the last insertion, where the next key of a rising sequence belongs. It is only a hint. */
  private nextSlot: number = 0;

  /**
   * Takes over the next pages, which must have `size` entries.
   * @throws AeronError MALFORMED_DATA
   */
  static load(pages: Iterator<Page, undefined>, size: number): Tree {
    const tree = new Tree();
    const groups: Group[] = [];
    for (let last = ''; tree.size < size;) {
      const page = pages.next().value;
      const first = page?.keyAt(0) ?? '';
      if (page === undefined || first <= last || tree.size + page.count > size) {
        throw new AeronError('MALFORMED_DATA', `a page is missing or misplaced after ${tree.size} of ${size} rows`);
      }
      if ((groups.at(-1)?.pages.length ?? MAX_PAGES) >= MAX_PAGES * MERGED_FILL) {
        groups.push({ pages: [], bounds: [], counts: [], size: 0, guide: undefined });
      }
      const group = groups.at(-1)!;
      group.pages.push(page);
      group.bounds.push(tree.size === 0 ? '' : first);
      group.counts.push(page.count);
      group.size += page.count;
      tree.size += page.count;
      tree.length += page.used;
      tree.groups = groups;
      last = page.keyAt(page.count - 1);
    }
    return tree;
  }

  /** Adds the pages to a list, and keeps them unchanged until their `holders` are counted down again. */
  hold(held: Page[]): void {
    for (const { pages, counts } of this.groups) {
      for (let i = 0; i < pages.length; i++) {
        if (counts[i]! > 0) {
          pages[i]!.holders++;
          held.push(pages[i]!);
        }
      }
    }
  }

  /** The approximate bytes of its pages. */
  get pagesLength(): number {
    return Math.max(this.length, PAGE_LENGTH * this.groups.reduce((sum, { pages }) => sum + pages.length, 0));
  }

  /** Returns the present pages, in several lists. It is much faster than `hold`, and does not keep them unchanged. */
  listPages(): Page[][] {
    return this.groups.map(({ pages }) => pages.slice());
  }

  /**
   * Replaces the pages of a group by equal ones. Returns false if there is no such group. No handler may be running.
   * @param replace returns the page itself, or one that nothing else holds
   */
  replacePages(groupIndex: number, replace: (page: Page) => Page): boolean {
    const { pages = [], counts = [] } = this.groups[groupIndex] ?? {};
    this.found = undefined;
    for (let i = 0; i < pages.length; i++) {
      const page = pages[i]!;
      pages[i] = counts[i]! > 0 ? replace(page) : page;
      if (pages[i] !== page) {
        page.holders--;
      }
    }
    return groupIndex < this.groups.length;
  }

  /** Returns a copy that shares the pages until either tree changes them. */
  copy(): Tree {
    const copy = new Tree();
    this.hold([]);
    copy.groups = this.groups.map((group) => slice(group, 0));
    copy.size = this.size;
    copy.length = this.length;
    return copy;
  }

  /** Gives up the pages, so that other trees can change them in place. They stay readable until then. */
  release(): void {
    for (const page of this.groups.flatMap(({ pages }) => pages)) {
      page.holders--;
    }
  }

  /** Takes over the entries of a copy, which must not be used any more. */
  revertTo(copy: Tree): void {
    this.found = undefined;
    this.release();
    this.groups = copy.groups;
    this.size = copy.size;
    this.length = copy.length;
    this.guide = undefined;
  }

  /** Returns the place of a key until the next use of the tree. Its slot is negative if the key is missing. */
  find(key: Key): Place {
    const { groups, place } = this;
    if (key === this.found) {
      return place;
    }
    this.found = undefined;
    const { length } = key;
    const codes = length <= sought.length ? sought : new Uint8Array(length);
    for (let i = 0; i < length; i++) {
      codes[i] = key.charCodeAt(i);
    }
    this.guide ??= new Guide(groups.map(({ bounds }) => bounds[0]!));
    place.groupIndex = groups.length === 1 ? 0 : this.guide.find(key, codes);
    const group = groups[place.groupIndex]!;
    group.guide ??= new Guide(group.bounds);
    place.pageIndex = group.guide.find(key, codes);
    const page = group.pages[place.pageIndex]!;
    const { share } = group.guide;
    const evenSlot = share < 0 ? -1 : Math.round(share * group.counts[place.pageIndex]!) | 0;
    place.slot = page.find(codes, length, page === place.page && this.nextSlot > 0 ? this.nextSlot - 1 : evenSlot);
    place.page = page;
    this.nextSlot = 0;
    this.found = key;
    return place;
  }

  /** Returns the number of smaller keys. */
  rankOf(key: Key): number {
    const { groups } = this;
    const { groupIndex, pageIndex, slot } = this.find(key);
    const { counts } = groups[groupIndex]!;
    let rank = slot < 0 ? ~slot : slot;
    for (let i = 0; i < groupIndex; i++) {
      rank += groups[i]!.size;
    }
    for (let i = 0; i < pageIndex; i++) {
      rank += counts[i]!;
    }
    return rank;
  }

  /** Moves a place to the entry of a rank below `size`. */
  seek(rank: number, place: Place): Place {
    const { groups } = this;
    let rest = rank;
    let index = 0;
    while (rest >= groups[index]!.size) {
      rest -= groups[index++]!.size;
    }
    const { pages, counts } = groups[index]!;
    for (index = 0; rest >= counts[index]!; index++) {
      rest -= counts[index]!;
    }
    place.page = pages[index]!;
    place.slot = rest;
    return place;
  }

  set(key: Key, value: Uint8Array): void {
    const length = entryLength(key, value);
    for (;;) {
      const place = this.find(key);
      const { page, slot, pageIndex } = place;
      const group = this.groups[place.groupIndex]!;
      this.found = undefined;
      if (slot >= 0 && page.lengthAt(slot) === length) {
        writable(group, pageIndex).bytes.set(value, page.valueStart(slot));
        return;
      }
      if (slot >= 0) {
        const pageCount = group.pages.length;
        this.remove(place);
        if (group.pages.length === pageCount) {
          // Without a merge, the new entry belongs where the old one was, which saves a search.
          place.page = group.pages[pageIndex]!;
          place.slot = ~slot;
          this.found = key;
        }
      } else if (page !== EMPTY && length > page.free) {
        this.split(place, key, length);
      } else {
        const target = page === EMPTY ? Page.create(length) : writable(group, pageIndex);
        target.insert(~slot, key, value);
        group.pages[pageIndex] = target;
        group.counts[pageIndex]!++;
        group.size++;
        this.size++;
        this.length += length;
        this.nextSlot = ~slot + 1;
        return;
      }
    }
  }

  delete(key: Key): void {
    const place = this.find(key);
    if (place.slot >= 0) {
      this.found = undefined;
      this.remove(place);
    }
  }

  private remove({ page, slot, groupIndex, pageIndex }: Place): void {
    const { groups } = this;
    const group = groups[groupIndex]!;
    const length = page.lengthAt(slot);
    if (page.count === 1) {
      group.pages[pageIndex] = EMPTY;
    } else {
      writable(group, pageIndex).remove(slot);
    }
    group.counts[pageIndex]!--;
    group.size--;
    this.size--;
    this.length -= length;
    const isSparse = group.pages[pageIndex]!.used < PAGE_LENGTH / 2;
    if (isSparse && (mergePages(group, pageIndex - 1) || mergePages(group, pageIndex))) {
      const { guide } = this;
      const groupCount = groups.length;
      this.guide = undefined;
      mergeGroups(groups, groupIndex);
      mergeGroups(groups, groupIndex - 1);
      this.guide = groups.length === groupCount ? guide : undefined;
    }
  }

  /** Splits a page in which a new entry does not fit. A large entry may need a second split. */
  private split({ page, slot, groupIndex, pageIndex }: Place, key: Key, length: number): void {
    const { groups } = this;
    const group = groups[groupIndex]!;
    const { count } = page;
    // Rising keys leave full pages behind.
    const isLast = ~slot === count && groupIndex === groups.length - 1 && pageIndex === group.pages.length - 1;
    const at = isLast || count === 1 || length > PAGE_LENGTH / 4 ? ~slot : count >> 1;
    const bound = at === ~slot && at > 0 ? key : page.keyAt(at);
    let left = at === 0 ? EMPTY : page;
    let right = at === 0 ? page : EMPTY;
    if (at > 0 && at < count) {
      right = Page.create().append(page, at);
      left = writable(group, pageIndex);
      scratch.bytes.fill(0);
      left.bytes.set(scratch.append(page, 0, at).bytes);
    }
    group.guide = undefined;
    group.pages.splice(pageIndex, 1, left, right);
    group.bounds.splice(pageIndex + 1, 0, bound);
    group.counts.splice(pageIndex, 1, at, count - at);
    if (group.pages.length > MAX_PAGES) {
      this.guide = undefined;
      groups.splice(groupIndex, 1, slice(group, 0, MAX_PAGES / 2), slice(group, MAX_PAGES / 2));
    }
  }
}

function writable({ pages }: Group, index: number): Page {
  const page = pages[index]!;
  if (page.holders > 1) {
    pages[index] = page.copy();
    page.holders--;
  }
  return pages[index]!;
}

/** Merges a page with the next one, if that is worthwhile. */
function mergePages(group: Group, index: number): boolean {
  const { pages, bounds, counts } = group;
  if (index < 0 || index + 1 >= pages.length) {
    return false;
  }
  const left = pages[index]!;
  const right = pages[index + 1]!;
  const only = left === EMPTY ? right : right === EMPTY ? left : undefined;
  if (only === undefined && left.used + right.used > PAGE_LENGTH * MERGED_FILL) {
    return false;
  }
  group.guide = undefined;
  pages.splice(index, 2, only ?? Page.create().append(left).append(right));
  bounds.splice(index + 1, 1);
  counts.splice(index, 2, counts[index]! + counts[index + 1]!);
  return true;
}

/** Merges a group with the next one, if that is worthwhile. A single page needs neighbors, or it could never be removed. */
function mergeGroups(groups: Group[], index: number): void {
  const [left, right] = [groups[index], groups[index + 1]];
  if (left === undefined || right === undefined) {
    return;
  }
  const lengths = [left.pages.length, right.pages.length] as const;
  if (lengths.includes(1) || lengths[0] + lengths[1] <= MAX_PAGES * MERGED_FILL) {
    groups.splice(index, 2, {
      pages: left.pages.concat(right.pages),
      bounds: left.bounds.concat(right.bounds),
      counts: left.counts.concat(right.counts),
      size: left.size + right.size,
      guide: undefined,
    });
  }
}

function slice(group: Group, from: number, to?: number): Group {
  const counts = group.counts.slice(from, to);
  const size = counts.reduce((sum, count) => sum + count, 0);
  return { pages: group.pages.slice(from, to), bounds: group.bounds.slice(from, to), counts, size, guide: undefined };
}
