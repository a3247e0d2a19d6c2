import { type Chunk, PAGE_LENGTH, Page } from './page.ts';

const MIN_CHUNK_LENGTH = 256 * 1024;
const MAX_CHUNK_LENGTH = 16 * 1024 ** 2;
/** Chunks grow with the arena, because the time for sending them to a thread is quadratic in their number. */
const CHUNKS_PER_DOUBLING = 64;
const MIN_SLOT_STEP = 1024;
/** Free slots up to this share of the used ones are kept for the next pages. */
const SPARE_SHARE = 1 / 8;
const MIN_SPARE_LENGTH = 8 * 1024 ** 2;
const MARKS_PER_STEP = 16 * 1024;

/** Pages as another thread receives them. It must not write to them. */
export interface SharedPages {
  readonly buffers: readonly SharedArrayBuffer[];
  /** For each page: the index of its buffer, its offset and its length. */
  readonly places: Uint32Array;
}

/** Takes the pages of a snapshot. */
export interface PageHome {
  /** Returns a page with a copy of the bytes. */
  adopt(page: Page): Page;
}

/** Packs pages into a few long buffers, each of which is freed with its last page. That suits a state that changes little. */
export class PageSlabs implements PageHome {
  #slab: ArrayBuffer = new ArrayBuffer(0);
  #usedLength: number = 0;

  adopt({ bytes }: Page): Page {
    if (this.#usedLength + bytes.length > this.#slab.byteLength) {
      const wanted = Math.max(2 * this.#slab.byteLength, MIN_CHUNK_LENGTH, bytes.length);
      this.#slab = new ArrayBuffer(Math.min(wanted, MAX_CHUNK_LENGTH));
      this.#usedLength = 0;
    }
    const copy = new Uint8Array(this.#slab, this.#usedLength, bytes.length);
    copy.set(bytes);
    this.#usedLength += bytes.length;
    return new Page(copy);
  }
}

/**
 * Keeps pages in memory that other threads can read. Only one thread uses an arena.
 *
 * Trees create their pages outside it, where the garbage collector frees them, and `adopt` moves in those that last. A slot is
 * freed by `sweep`, whose caller names all pages that are in use. Counting holders would not do: migrations abandon whole trees.
 */
export class PageArena implements PageHome {
  /** The bytes of all chunks. */
  length: number = 0;
  /** The bytes of the slots that have a page. */
  usedLength: number = 0;
  #chunks: Chunk[] = [];
  /** The chunks that may have room, by the length of their slots. The last one is filled first. */
  readonly #open = new Map<number, Chunk[]>();
  #sweepNumber: number = 0;

  /** Whether `adopt` has nothing to do for a page. */
  has({ chunk }: Page): boolean {
    return chunk !== undefined && !chunk.isDraining;
  }

  /** Returns a page with the same bytes in the arena, and one holder. */
  adopt({ bytes }: Page): Page {
    const chunk = this.#chunkWithRoom(slotLengthFor(bytes.length));
    const slot = chunk.freeSlots.pop()!;
    const page = new Page(new Uint8Array(chunk.buffer, slot * chunk.slotLength, bytes.length), chunk);
    page.bytes.set(bytes);
    page.sweepNumber = this.#sweepNumber;
    chunk.pages[slot] = page;
    this.usedLength += chunk.slotLength;
    return page;
  }

  /**
   * Frees the slots of all other pages than these and those adopted meanwhile. It yields after each short step. Afterwards, it
   * chooses the chunks to drain, if there are many free slots.
   */
  *sweep(used: ReadonlyArray<readonly Page[]>): Generator<void, void> {
    const number = ++this.#sweepNumber;
    let count = 0;
    for (const pages of used) {
      for (const page of pages) {
        page.sweepNumber = number;
        if (++count % MARKS_PER_STEP === 0) {
          yield;
        }
      }
    }
    for (const chunk of this.#chunks) {
      this.#freeUnmarked(chunk);
      count += chunk.pages.length;
      if (count >= MARKS_PER_STEP) {
        count = 0;
        yield;
      }
    }
    this.#reopen();
  }

  /** Marks the emptiest chunks for draining, as far as the others have room for their pages. Returns whether there are any. */
  beginDraining(): boolean {
    let excess = this.length - this.usedLength - Math.max(MIN_SPARE_LENGTH, SPARE_SHARE * this.usedLength);
    excess += excess > 0 ? (SPARE_SHARE * this.usedLength) / 2 : 0;
    for (const chunks of this.#open.values()) {
      let room = chunks.reduce((sum, { freeSlots }) => sum + freeSlots.length, 0);
      chunks.sort((a, b) => usedShareOf(a) - usedShareOf(b));
      while (excess > 0 && chunks.length > 0 && room >= chunks[0]!.pages.length) {
        const chunk = chunks.shift()!;
        chunk.isDraining = true;
        room -= chunk.pages.length;
        excess -= chunk.buffer.byteLength;
      }
    }
    return this.#chunks.some(({ isDraining }) => isDraining);
  }

  #freeUnmarked(chunk: Chunk): void {
    const { pages, freeSlots, slotLength } = chunk;
    for (let slot = 0; slot < pages.length; slot++) {
      const page = pages[slot];
      if (page !== undefined && page.sweepNumber !== this.#sweepNumber) {
        page.invalidate();
        pages[slot] = undefined;
        freeSlots.push(slot);
        this.usedLength -= slotLength;
      }
    }
  }

  /** Leaves the drained chunks to the garbage collector, and opens all others that have room. */
  #reopen(): void {
    this.#chunks = this.#chunks.filter((chunk) => !chunk.isDraining || usedShareOf(chunk) > 0);
    this.length = this.#chunks.reduce((sum, { buffer }) => sum + buffer.byteLength, 0);
    this.#open.clear();
    for (const chunk of this.#chunks) {
      chunk.isDraining = false;
      if (chunk.freeSlots.length > 0) {
        this.#openOf(chunk.slotLength).push(chunk);
      }
    }
  }

  #openOf(slotLength: number): Chunk[] {
    return this.#open.get(slotLength) ?? this.#open.set(slotLength, []).get(slotLength)!;
  }

  #chunkWithRoom(slotLength: number): Chunk {
    const open = this.#openOf(slotLength);
    while (open.at(-1)?.freeSlots.length === 0) {
      open.pop();
    }
    if (open.length === 0) {
      // Long pages have about 90 lengths, each with a chunk that is not full yet.
      const share = slotLength === PAGE_LENGTH ? CHUNKS_PER_DOUBLING : 8 * CHUNKS_PER_DOUBLING;
      const wanted = Math.min(Math.max(this.length / share, MIN_CHUNK_LENGTH), MAX_CHUNK_LENGTH);
      const count = Math.ceil(wanted / slotLength);
      const chunk = {
        buffer: new SharedArrayBuffer(count * slotLength),
        slotLength,
        pages: Array.from({ length: count }, () => undefined),
        freeSlots: Array.from({ length: count }, (_, i) => count - 1 - i),
        isDraining: false,
      };
      this.#chunks.push(chunk);
      this.length += chunk.buffer.byteLength;
      open.push(chunk);
    }
    return open.at(-1)!;
  }
}

/**
 * Describes held pages for another thread, and yields after each short step.
 * @param pages those outside the arena are replaced by pages in it, which must be named to `sweep` like the others
 */
export function* sharePages(arena: PageArena, pages: Page[]): Generator<void, SharedPages> {
  const buffers = new Map<SharedArrayBuffer, number>();
  const places = new Uint32Array(3 * pages.length);
  for (let i = 0, cost = 0; i < pages.length; i++) {
    if (pages[i]!.chunk === undefined) {
      const outside = pages[i]!;
      pages[i] = arena.adopt(outside);
      outside.holders--;
      cost += outside.bytes.length / 64;
    }
    const { bytes, chunk } = pages[i]!;
    if (!buffers.has(chunk!.buffer)) {
      buffers.set(chunk!.buffer, buffers.size);
    }
    places[3 * i] = buffers.get(chunk!.buffer)!;
    places[3 * i + 1] = bytes.byteOffset;
    places[3 * i + 2] = bytes.length;
    if (++cost >= MARKS_PER_STEP) {
      cost = 0;
      yield;
    }
  }
  return { buffers: [...buffers.keys()], places };
}

/** Returns the pages of another thread. A write to one goes to a copy of it. */
export function borrowPages({ buffers, places }: SharedPages): Page[] {
  return Array.from({ length: places.length / 3 }, (_, i) => {
    const page = new Page(new Uint8Array(buffers[places[3 * i]!]!, places[3 * i + 1], places[3 * i + 2]));
    page.holders = Infinity;
    return page;
  });
}

/** From 16 KiB on, there are 16 lengths of slots for each doubling. */
function slotLengthFor(length: number): number {
  const step = Math.max(MIN_SLOT_STEP, 1 << (27 - Math.clz32(length)));
  return Math.ceil(length / step) * step;
}

function usedShareOf({ pages, freeSlots }: Chunk): number {
  return 1 - freeSlots.length / pages.length;
}
