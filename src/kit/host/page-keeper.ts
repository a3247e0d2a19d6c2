import { KIB, MIB } from '../../agrona/internal.ts';
import { lengthOfTables, Page, PageArena, type TableStore } from '../table/mod.ts';
import { isCheapToCapture } from './captured-state.ts';
import type { Heap } from './leader/heap-watch.ts';
import type { ServiceCore } from './machine/service-core.ts';
import type { PageHolds } from './page-holds.ts';
import type { Switch } from './switch/switch.ts';

/** A pass begins when this share of the tables is new or gone, so that its cost grows with the writes and not with the size. */
const CHANGED_SHARE = 1 / 64;
const MIN_CHANGED_LENGTH = MIB;
/**
 * A step moves this many bytes, and up to the maximum if calls create pages faster. Calls wait for each step, and after a switch
 * also for those of a snapshot.
 */
const STEP_LENGTH = 128 * KIB;
const MAX_STEP_LENGTH = 16 * MIB;
/** V8 does not count shared memory, and would not collect for it. Less garbage than this is not worth a pause. */
const MIN_GARBAGE_LENGTH = 32 * MIB;
const GARBAGE_SHARE = 1 / 8;

/** What a pass has begun with. */
interface Seen {
  readonly core: ServiceCore;
  readonly createdLength: number;
  readonly stateLength: number;
  readonly releaseCount: number;
}

/**
 * Moves the pages of a member's tables to an arena, where its copies can read them. It works between calls, in passes:
 *
 *     sweep ─▶ move new pages in ─▶ with many free slots: move pages out of the emptiest chunks ─▶ sweep
 *
 * A page is in use if the state or `PageHolds` has it. A switch has further states, so no pass runs meanwhile.
 */
export class PageKeeper {
  readonly arena: PageArena = new PageArena();
  readonly holds: PageHolds;
  readonly #upgrade: Switch;
  readonly #heap: Heap;
  #pass: Generator<void, void> | undefined;
  #seen: Seen | undefined;
  #createdAtStep: number = Page.createdLength;
  #stepLength: number = 0;

  constructor(upgrade: Switch, holds: PageHolds, heap: Heap) {
    this.#upgrade = upgrade;
    this.holds = holds;
    this.#heap = heap;
  }

  /** Takes a step of a pass, if one is due. Returns 1 if it has. */
  poll(): number {
    const { arena } = this;
    if ((this.#pass === undefined && !this.#isDue(arena)) || !this.#upgrade.hasOneState) {
      return 0;
    }
    this.#stepLength = Math.min(STEP_LENGTH + 2 * (Page.createdLength - this.#createdAtStep), MAX_STEP_LENGTH);
    this.#createdAtStep = Page.createdLength;
    const pass = this.#pass ?? this.#run(arena);
    this.#pass = undefined; // It cannot continue after an error.
    this.#pass = pass.next().done ? undefined : pass;
    this.#heap.spareLength = arena.length - arena.usedLength;
    return 1;
  }

  #isDue(arena: PageArena): boolean {
    const { core } = this.#upgrade;
    const seen = this.#seen;
    if (core.state.tables.size === 0 && arena.usedLength === 0) {
      return false;
    }
    if (seen?.core !== core || seen.releaseCount !== this.holds.releaseCount) {
      return true;
    }
    const changed = Page.createdLength - seen.createdLength + Math.max(0, seen.stateLength - core.stateLength);
    return changed >= Math.max(MIN_CHANGED_LENGTH, CHANGED_SHARE * arena.usedLength);
  }

  *#run(arena: PageArena): Generator<void, void> {
    const { core } = this.#upgrade;
    this.#seen = {
      core,
      createdLength: Page.createdLength,
      stateLength: core.stateLength,
      releaseCount: this.holds.releaseCount,
    };
    this.#stepLength = STEP_LENGTH;
    yield* this.#sweep(arena);
    let garbageLength = yield* this.#moveIn(arena);
    // Pages that are held would keep their chunks.
    if (this.holds.lists.size === 0 && arena.beginDraining()) {
      const { length } = arena;
      yield* this.#moveIn(arena);
      yield* this.#sweep(arena);
      garbageLength += length - arena.length;
    }
    const minLength = Math.max(MIN_GARBAGE_LENGTH, GARBAGE_SHARE * lengthOfTables(core.state.tables));
    // Collecting a large heap would take seconds.
    if (garbageLength >= minLength && isCheapToCapture(core)) {
      this.#heap.collect();
      this.#heap.trim?.();
    }
  }

  #sweep(arena: PageArena): Generator<void, void> {
    const ofState = this.#stores.flatMap(({ indexes }) => indexes).flatMap(({ tree }) => tree.listPages());
    return arena.sweep([...ofState, ...Array.from(this.holds.lists, (pages) => pages.slice())]);
  }

  /** Returns the bytes that it has moved. It may miss some pages, because calls change the trees between its steps. */
  *#moveIn(arena: PageArena): Generator<void, number> {
    const { core } = this.#upgrade;
    let movedLength = 0;
    const move = (page: Page): Page => {
      if (arena.has(page)) {
        this.#stepLength -= 64;
        return page;
      }
      movedLength += page.bytes.length;
      this.#stepLength -= page.bytes.length;
      return arena.adopt(page);
    };
    for (const store of this.#stores) {
      for (const { tree } of store.indexes) {
        for (let group = 0; core === this.#upgrade.core && tree.replacePages(group, move); group++) {
          if (this.#stepLength <= 0) {
            yield;
          }
        }
      }
    }
    return movedLength;
  }

  get #stores(): TableStore[] {
    return [...this.#upgrade.core.state.tables.values()];
  }
}
