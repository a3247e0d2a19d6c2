import { keyDigest } from '../../encoding/mod.ts';
import { UNKNOWN_OUTCOME } from './outcome-encoding.ts';

/*
 * Records lie in pages, oldest first. Snapshots contain the pages as they are. Numbers are big-endian.
 *
 *     0                    16     24      32     40          44       48        49
 *     +--------------------+------+-------+------+-----------+--------+---------+-------------+
 *     | SHA-256, truncated | left | right | time | call hash | length | erased? | outcome ... |
 *     +--------------------+------+-------+------+-----------+--------+---------+-------------+
 *
 * `left` and `right` are the addresses of a digital search tree: at depth n, bit n of the digest chooses the child. Unlike a hash
 * table, it never pauses to grow, and needs no secret: a client has to try 2^n keys to reach depth n.
 *
 * An address is the number of a page times PAGE_LENGTH, plus an offset. A longer record has a page to itself.
 */
const LEFT = 16;
const RIGHT = 24;
const TIME = 32;
const CALL_HASH = 40;
const LENGTH = 44;
const IS_ERASED = 48;
const OUTCOME = 49;

const PAGE_LENGTH = 64 * 1024;
/** Pages are numbered from 1, so this is not an address. */
const NONE = 0;
/** A link is the address of a `left` or `right` field, or this. */
const ROOT_LINK = -1;

/** The memory that is counted for a key besides its outcome, in bytes. It includes a share of the objects of its page. */
export const PACKED_KEY_LENGTH = 56;

/** What a service remembers of a command with an idempotency key. */
export interface StoredCall {
  /** The hash of the command's name and input. */
  readonly callHash: number;
  /** The cluster time of the call, in milliseconds. */
  readonly timeMs: number;
  /** The encoded result or rejection. */
  outcome: Uint8Array;
}

export interface PackedKeysSnapshot {
  readonly pages: readonly Uint8Array[];
  readonly oldest: number;
  readonly root: number;
  readonly size: number;
  readonly length: number;
}

interface Page {
  readonly bytes: Uint8Array;
  readonly view: DataView;
  /** The offset after the last record. */
  end: number;
}

/** Idempotency keys and their outcomes, without an object for each. Its bytes depend only on the log. */
export class PackedKeys {
  size = 0;
  /** The memory that is counted for all keys and outcomes, in bytes. */
  length = 0;
  readonly #pages: Page[] = [];
  /** The address of the oldest record, which is in the first page. */
  #oldest = PAGE_LENGTH;
  #root = NONE;

  /** Takes ownership of the pages of the snapshot. */
  constructor(snapshot?: PackedKeysSnapshot) {
    if (snapshot !== undefined) {
      this.size = snapshot.size;
      this.length = snapshot.length;
      this.#pages = snapshot.pages.map((bytes) => pageOf(bytes, bytes.length));
      this.#oldest = snapshot.oldest;
      this.#root = snapshot.root;
    }
  }

  /** The result shares its memory with this object, so it is valid only until the next change. */
  snapshot(): PackedKeysSnapshot {
    const pages = this.#pages.map(({ bytes, end }) => bytes.subarray(0, end));
    return { pages, oldest: this.#oldest, root: this.#root, size: this.size, length: this.length };
  }

  copy(): PackedKeys {
    const snapshot = this.snapshot();
    return new PackedKeys({ ...snapshot, pages: snapshot.pages.map((bytes) => new Uint8Array(bytes)) });
  }

  get(key: string): StoredCall | undefined {
    const address = this.size === 0 ? NONE : this.#target(this.#linkTo(keyDigest(key)));
    if (address === NONE) {
      return undefined;
    }
    const { bytes, view } = this.#pageAt(address);
    const at = offsetOf(address);
    return {
      callHash: view.getInt32(at + CALL_HASH),
      timeMs: view.getFloat64(at + TIME),
      outcome: bytes[at + IS_ERASED] ? UNKNOWN_OUTCOME : bytes.subarray(at + OUTCOME, endOf(view, at)),
    };
  }

  /** @param key must be new */
  add(key: string, { callHash, timeMs, outcome }: StoredCall): void {
    const address = this.#allocate(OUTCOME + outcome.length);
    const { bytes, view } = this.#pageAt(address);
    const at = offsetOf(address);
    const digest = keyDigest(key);
    for (let i = 0; i < 4; i++) {
      view.setInt32(at + 4 * i, digest[i]!);
    }
    view.setFloat64(at + TIME, timeMs);
    view.setInt32(at + CALL_HASH, callHash);
    view.setUint32(at + LENGTH, outcome.length);
    bytes.set(outcome, at + OUTCOME);
    this.#setTarget(this.#linkTo(digest), address);
    this.size++;
    this.length += PACKED_KEY_LENGTH + outcome.length;
  }

  /** Returns the length of the records from `limitMs` or earlier, in bytes. */
  lengthUpTo(limitMs: number): number {
    const pages = this.#pages;
    let length = -offsetOf(this.#oldest);
    for (let index = 0; index < pages.length; index++) {
      const { view, end } = pages[index]!;
      if (!((pages[index + 1]?.view.getFloat64(TIME) ?? Infinity) <= limitMs)) {
        let at = index === 0 ? offsetOf(this.#oldest) : 0;
        while (at < end && view.getFloat64(at + TIME) <= limitMs) {
          at = endOf(view, at);
        }
        return length + at;
      }
      length += end;
    }
    return 0;
  }

  /** Forgets the oldest keys, as long as they are from `limitMs` or earlier, and `length` is above `keptLength`. */
  expire(limitMs: number, maxCount: number, keptLength: number = 0): void {
    for (let count = 0; count < maxCount && this.length > Math.max(0, keptLength); count++) {
      if (this.#pages[0]!.view.getFloat64(offsetOf(this.#oldest) + TIME) > limitMs) {
        return;
      }
      this.#removeOldest();
    }
  }

  /** Overwrites the outcomes of calls up to `limitMs`. Their space is freed with their keys. */
  eraseOutcomes(limitMs: number): void {
    let at = offsetOf(this.#oldest);
    for (const { bytes, view, end } of this.#pages) {
      for (; at < end; at = endOf(view, at)) {
        if (!bytes[at + IS_ERASED] && view.getFloat64(at + TIME) <= limitMs) {
          bytes[at + IS_ERASED] = 1;
          bytes.fill(0, at + OUTCOME, endOf(view, at));
        }
      }
      at = 0;
    }
  }

  #allocate(length: number): number {
    const pages = this.#pages;
    const last = pages.at(-1);
    const fits = last !== undefined && last.end + length <= PAGE_LENGTH;
    // Only the page that is being filled has unused space. After a snapshot was loaded, it has none yet.
    if (last !== undefined) {
      pages[pages.length - 1] = resized(last, fits ? PAGE_LENGTH : last.end);
    }
    if (!fits) {
      pages.push(pageOf(new Uint8Array(Math.max(PAGE_LENGTH, length)), 0));
    }
    const page = pages.at(-1)!;
    const address = (pageNumberOf(this.#oldest) + pages.length - 1) * PAGE_LENGTH + page.end;
    page.end += length;
    return address;
  }

  #removeOldest(): void {
    const { bytes, view, end } = this.#pages[0]!;
    const at = offsetOf(this.#oldest);
    const next = endOf(view, at);
    this.#unlink(
      this.#linkTo(
        Int32Array.of(view.getInt32(at), view.getInt32(at + 4), view.getInt32(at + 8), view.getInt32(at + 12)),
      ),
    );
    this.size--;
    this.length -= PACKED_KEY_LENGTH + view.getUint32(at + LENGTH);
    // Expired results must not stay in snapshots.
    bytes.fill(0, at, next);
    if (next < end) {
      this.#oldest += next - at;
    } else {
      this.#pages.shift();
      // Snapshots omit an empty store, so it has to equal a new one.
      this.#oldest = (this.size === 0 ? 0 : this.#oldest - at) + PAGE_LENGTH;
    }
  }

  /** Replaces a record by any leaf below it, whose digest begins with the same path. */
  #unlink(link: number): void {
    const removed = this.#target(link);
    let leaf = removed;
    let leafLink = link;
    for (let next = link; this.#target(next) !== NONE;) {
      leafLink = next;
      leaf = this.#target(next);
      next = leaf + (this.#target(leaf + LEFT) === NONE ? RIGHT : LEFT);
    }
    this.#setTarget(leafLink, NONE);
    if (leaf !== removed) {
      this.#setTarget(leaf + LEFT, this.#target(removed + LEFT));
      this.#setTarget(leaf + RIGHT, this.#target(removed + RIGHT));
      this.#setTarget(link, leaf);
    }
  }

  /** Returns the link to the record with this digest, or the empty link where it belongs. */
  #linkTo(digest: Int32Array): number {
    let link = ROOT_LINK;
    for (let address = this.#root, depth = 0; address !== NONE; depth++) {
      const { view } = this.#pageAt(address);
      const at = offsetOf(address);
      let equal = 0;
      while (equal < 4 && view.getInt32(at + 4 * equal) === digest[equal]) {
        equal++;
      }
      if (equal === 4) {
        break;
      }
      const side = (digest[depth >> 5]! >>> (depth & 31)) & 1 ? RIGHT : LEFT;
      link = address + side;
      address = view.getFloat64(at + side);
    }
    return link;
  }

  #target(link: number): number {
    return link === ROOT_LINK ? this.#root : this.#pageAt(link).view.getFloat64(offsetOf(link));
  }

  #setTarget(link: number, address: number): void {
    if (link === ROOT_LINK) {
      this.#root = address;
    } else {
      this.#pageAt(link).view.setFloat64(offsetOf(link), address);
    }
  }

  #pageAt(address: number): Page {
    return this.#pages[pageNumberOf(address) - pageNumberOf(this.#oldest)]!;
  }
}

function pageNumberOf(address: number): number {
  return Math.floor(address / PAGE_LENGTH);
}

function offsetOf(address: number): number {
  return address & (PAGE_LENGTH - 1);
}

function endOf(view: DataView, at: number): number {
  return at + OUTCOME + view.getUint32(at + LENGTH);
}

function pageOf(bytes: Uint8Array, end: number): Page {
  return { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), end };
}

function resized(page: Page, length: number): Page {
  if (page.bytes.length === length) {
    return page;
  }
  const bytes = new Uint8Array(length);
  bytes.set(page.bytes.subarray(0, page.end));
  return pageOf(bytes, page.end);
}
