import { AeronError } from '../../platform/mod.ts';
import {
  checkByteLength,
  checkPrimitive,
  emptyCopy,
  explained,
  fillCopy,
  forgetStoredRows,
  hashOf,
  isOwn,
  type LogRules,
  roughLength,
} from '../encoding/mod.ts';
import type { Change, TableStore } from '../table/mod.ts';
import { KeptNodes } from './kept-nodes.ts';
import type { Reads } from './reads.ts';
import type { RowCopies } from './row-copies.ts';
import { SinglePlaces } from './single-places.ts';
import { NODE } from './view-target.ts';

/**
 * The nesting depth at which the state begins, because a snapshot contains it within other data, and the total depth is limited.
 */
const ROOT_DEPTH = 16;

/**
 * The old value in a note when the stored object remains unchanged until the transaction is committed, so that
 * there is nothing to undo.
 */
export const KEPT = Symbol('kept');

/** The transaction's record of one object of the state: the stored object, and the view of it that handlers get. */
export abstract class TrackedNode {
  readonly transaction: Transaction;
  /** The number of the call that last read the object, and that can use the view. */
  call: number;
  /** The number of the call that created the view. */
  viewCall: number;
  /** The stored object. */
  readonly source: object;
  parent: TrackedNode | undefined;
  key: unknown;
  /** Whether a later call can use the same node. False if the node contains data of the current call. */
  protected isReusable = true;
  /** Whether handlers have read nothing but primitive values of a plain object, so that its view leads to no other one. */
  protected isLeaf = false;
  /** The last call that changed the object, or anything in it. */
  changedIn = -1;
  /** The last call after which the object had a new position. */
  movedIn = -1;

  constructor(transaction: Transaction, source: object, parent: TrackedNode | undefined, key: unknown) {
    this.transaction = transaction;
    this.call = transaction.call;
    this.viewCall = transaction.call;
    this.source = source;
    this.parent = parent;
    this.key = key;
  }

  /**
   * Assigns the node to the current call, which has found the object at this position. Returns false if a new node is needed.
   *
   * Functions may remember their results by the identity of their arguments. So only an unchanged leaf can keep its view:
   * they would otherwise return results for an earlier content, or stale views, and not on all members.
   */
  reuse(parent: TrackedNode | undefined, key: unknown, mayKeepView: boolean): boolean {
    if (!this.isReusable) {
      return false;
    }
    this.call = this.transaction.call;
    if (!(mayKeepView && this.isLeaf && this.changedIn < this.viewCall)) {
      this.viewCall = this.call;
      this.view = this.newView();
    }
    // Writing to an old object is expensive for the garbage collector.
    if (this.parent !== parent) {
      this.parent = parent;
    }
    if (this.key !== key) {
      this.key = key;
    }
    return true;
  }

  /** Returns a frozen copy of the object, which a query can read in place of a view; undefined if it needs a view. */
  frozenCopy(): object | undefined {
    return undefined;
  }

  get depth(): number {
    return this.parent === undefined ? ROOT_DEPTH : this.parent.depth + 1;
  }

  abstract view: object;
  protected abstract newView(): object;
  /** Undoes one noted change. */
  abstract undo(key: unknown, old: unknown): void;
  /** Returns the path and the new value of a noted change. */
  abstract changed(key: unknown, old: unknown): [path: string, value: unknown];
  /**
   * Checks the object before the commit.
   * @throws AeronError NOT_PLAIN_DATA
   */
  check(): void {}
  /**
   * Does all that could make `finish` fail, after the last code of the handler has run.
   * @param isRemoved whether the call has taken the object out of its place
   * @throws AeronError NOT_PLAIN_DATA
   */
  prepareFinish(_isRemoved: boolean): void {}
  /** Whether a handler has changed the view itself, which is not noted. */
  isChangedInPlace(): boolean {
    return false;
  }
  /** Whether `finish` has nothing to do. */
  isOnlyRead(): boolean {
    return false;
  }
  /** Returns the length in bytes of the data that `finish` will remove, minus that of the data that it will add. */
  deferredLength(): number {
    return 0;
  }
  /**
   * Performs the changes that were deferred to the end of the transaction, and returns any that were not noted. Must not fail.
   */
  finish(): unknown {
    return undefined;
  }
  /** Returns the path step from this object to the value of a key, in the syntax of the language. */
  abstract step(key: unknown): string;

  /** Returns the representation of a key in the hash of a path. */
  hashedKey(key: unknown): unknown {
    return key;
  }

  hashOfPlace(seed: number): number {
    const { parent, key } = this;
    return parent === undefined ? seed : hashOf(parent.hashedKey(key), parent.hashOfPlace(seed));
  }

  path(): string {
    return this.parent === undefined ? 'state' : this.parent.path() + this.parent.step(this.key);
  }
}

/**
 * Calls that read more objects than this cache their nodes in the stored objects for later calls. Most calls read
 * fewer; they find a node by linear search, and cache nothing.
 */
const MAX_WITHOUT_KEEPING = 8;

/**
 * A call gets new views for this number of objects, so that stale ones are always refused unless it passes over a large
 * state. Creating views would take most of the time of such a pass.
 */
const MAX_WITH_NEW_VIEWS = 100;

/**
 * A change of a stored object, in the undo log. It is a class because the notes of a bulk load survive a garbage collection, after
 * which V8 would allocate all objects of the same literal in the old generation.
 */
export class Note {
  readonly node: TrackedNode;
  readonly key: unknown;
  /** The argument for the node's `undo`. */
  readonly old: unknown;
  /** The new stored value. */
  readonly stored: unknown;
  readonly before: Note | undefined;

  constructor(node: TrackedNode, key: unknown, old: unknown, stored: unknown, before: Note | undefined) {
    this.node = node;
    this.key = key;
    this.old = old;
    this.stored = stored;
    this.before = before;
  }
}

/** An object that a handler has added to the state. It is a class for the same reason as `Note`. */
class Written {
  readonly stored: object;
  readonly given: object;
  readonly node: TrackedNode;
  readonly key: unknown;
  /** Whether it has been replaced by something else. */
  isGone: boolean = false;

  constructor(stored: object, given: object, node: TrackedNode, key: unknown) {
    this.stored = stored;
    this.given = given;
    this.node = node;
    this.key = key;
  }
}

/**
 * Runs the calls of handlers, one after the other. A handler sees views. Its changes are applied to the stored objects
 * immediately, and recorded in an undo log.
 *
 *     handler ── view ── node ── stored object
 *                         │
 *                         └── notes: (node, key, old value, new one), ...
 *
 * **An object that the handler creates** and adds to the state still belongs to the handler, which may continue to
 * change it. An empty object is stored instead, and filled when the transaction is committed. Until then, reading that
 * position returns the handler's object. Handlers therefore never hold references to stored objects, and no stored
 * object is in two places, which a snapshot could not restore.
 *
 * The fields of nodes and transactions are `private` instead of `#private`, which makes small transactions a third faster.
 */
export class Transaction {
  /** The number of the current or next call. */
  call = 0;
  isWritable = false;
  /** Whether the current call, a query, may get frozen copies in place of views. */
  showsCopies = false;
  /** Whether reads must leave no trace, because only this member makes them. */
  isPeeking: boolean = false;
  /** Records what the current call reads, if it is a live query. */
  reads: Reads | undefined;
  /** Sees each commit that can no longer fail, before its deferred changes are made. */
  listener: { onCommit(transaction: Transaction): void } | undefined;
  /** Those of the log entry that the call belongs to. They can only change between calls. */
  rules: LogRules;
  readonly createNode: (stored: object, transaction: Transaction, parent?: TrackedNode, key?: unknown) => TrackedNode;
  /**
   * The nodes of this call that are not cached, followed by those of earlier calls. Most calls begin with the same objects as
   * the one before, and reuse their nodes.
   */
  private few: TrackedNode[] = [];
  private fewCount = 0;
  /** The numbers of objects that the call has read without and with a cached node. */
  private nodeCount = 0;
  private reusedCount = 0;
  readonly kept = new KeptNodes();
  /** The nodes of this call that fit neither into `few` nor into the cache. */
  private index: Map<object, TrackedNode> | undefined;
  /** Objects that handlers have added, by their stored object. */
  private written: Map<object, Written> | undefined;
  lastNote: Note | undefined;
  /** The nodes whose `check` and `finish` are called at the end. */
  unfinished: TrackedNode[] | undefined;
  /** Stored objects that have been removed from the state. */
  private released: Set<object> | undefined;
  /** The number of bytes written, minus those removed. */
  private growth = 0;
  /** Writes to tables that a stack overflow has interrupted. The handler may have caught it. */
  unappliedWrites: number = 0;
  /** The estimated heap for the notes of rows, in bytes. */
  notedRowsLength: number = 0;
  /** The parts of rows that a command has got, and that cannot be frozen. */
  rowCopies: RowCopies | undefined;
  /** In bytes. `heapLength` differs between members, so only queries depend on it. */
  readonly tableLimits: { maxStateLength: number; heapLength: number } = {
    maxStateLength: Infinity,
    heapLength: Infinity,
  };
  /** Sees each write to a table, which may still be rolled back. */
  onRowChange: ((store: TableStore, change: Change) => void) | undefined;

  constructor(createNode: Transaction['createNode'], rules: LogRules) {
    this.rules = rules;
    this.createNode = createNode;
  }

  /** Whether a handler has added objects to the state. */
  get hasWritten(): boolean {
    return this.written !== undefined;
  }

  /** Whether the call may have got frozen copies. */
  get hasShownCopies(): boolean {
    return this.showsCopies && this.reusedCount > MAX_WITH_NEW_VIEWS;
  }

  /** Returns the view of a stored value that a handler reads at a key of a node. */
  show(stored: unknown, parent?: TrackedNode, key?: unknown): unknown {
    if (typeof stored !== 'object' || stored === null) {
      return stored;
    }
    const known = this.amongFew(stored);
    if (known !== undefined) {
      return known.view;
    }
    if (this.isPeeking) {
      return (
        this.written?.get(stored)?.given ?? (this.nodeOf(stored) ?? this.createNode(stored, this, parent, key)).view
      );
    }
    const kept = this.kept.isEmpty ? undefined : (this.kept.get(stored, this) as TrackedNode | undefined);
    if (kept === undefined) {
      return this.written?.get(stored)?.given ?? (this.index?.get(stored) ?? this.addNode(stored, parent, key)).view;
    }
    if (kept.call === this.call) {
      return kept.view;
    }
    // Reads of a frozen copy cannot be recorded, and neither can those that are memoized by the identity of a view.
    const isPass = ++this.reusedCount > MAX_WITH_NEW_VIEWS && this.reads?.places === undefined;
    const copy = isPass && this.showsCopies ? kept.frozenCopy() : undefined;
    if (copy !== undefined) {
      return copy;
    }
    if (kept.reuse(parent, key, isPass && this.rules.reusedViews)) {
      return kept.view;
    }
    const node = this.createNode(stored, this, parent, key);
    this.kept.add(node);
    return node.view;
  }

  /** Whether this value is what a handler gets for the stored one. */
  isShownAs(stored: unknown, value: unknown): boolean {
    if (typeof stored !== 'object' || stored === null) {
      return Object.is(stored, value);
    }
    const shown = this.written?.get(stored)?.given ?? this.nodeOf(stored)?.view;
    return shown === value && (shown !== undefined || !this.rules.undefinedOverwrites);
  }

  /**
   * Returns the value to store for one that a handler writes at a key of a node.
   *
   * @param isKey whether the value is the key of an entry, which `addKey` counts if it is new. Before `exactGrowth`, it counts here too.
   * @throws AeronError NOT_PLAIN_DATA
   */
  toStored(value: unknown, node: TrackedNode, key: unknown, isKey = false): unknown {
    try {
      if (typeof value !== 'object' || value === null) {
        checkPrimitive(value);
        if (!isKey || !this.rules.exactGrowth) {
          this.growth += roughLength(value);
        }
        return value;
      }
      const stored = emptyCopy(value);
      this.written ??= new Map();
      this.written.set(stored, new Written(stored, value, node, key));
      return stored;
    } catch (error) {
      throw explained(error, node.path() + node.step(key));
    }
  }

  /**
   * Must be called before each use of a view, and of its methods and iterators.
   *
   * @param call the call that created the view, which may be an earlier one than that of the node
   * @throws AeronError STALE_STATE
   */
  check(node: TrackedNode, call: number): void {
    if (call !== node.viewCall || node.call !== this.call) {
      throw new AeronError(
        'STALE_STATE',
        `${node.path()} was used after the call that read it had ended; read it from the state again in each call`,
      );
    }
  }

  /**
   * Must be called before each change.
   * @throws AeronError READ_ONLY_STATE
   */
  checkWritable(node: TrackedNode, key: unknown): void {
    this.refuseDebugger();
    if (!this.isWritable) {
      throw new AeronError(
        'READ_ONLY_STATE',
        `A query cannot change the state, here ${node.path() + node.step(key)}. Make it a command, or change a copy.`,
      );
    }
  }

  /** @throws AeronError READ_ONLY_STATE */
  refuseDebugger(): void {
    if (this.isPeeking) {
      throw new AeronError(
        'READ_ONLY_STATE',
        'a debugger cannot change the state, draw random numbers or cause effects, because a replay would not; call a command',
      );
    }
  }

  /** Records a change of a stored object, before it happens. */
  note(node: TrackedNode, key: unknown, old: unknown, stored?: unknown): void {
    this.lastNote = new Note(node, key, old, stored, this.lastNote);
    this.markChanged(node);
    if (this.rules.exactGrowth || old === KEPT) {
      return;
    }
    if (typeof old === 'symbol') {
      this.growth += roughLength(key);
    } else if (typeof old !== 'object') {
      this.growth -= roughLength(old);
    }
  }

  /** Accounts for bytes that were added to a table, or removed from it. */
  grow(length: number): void {
    this.growth += length;
  }

  /** Ends a call that could never be committed, before its rows take all memory. @throws AeronError STATE_TOO_LARGE */
  checkTableGrowth(): void {
    if (this.growth > this.tableLimits.maxStateLength && this.rules.boundedTemporaryGrowth) {
      throw stateTooLarge(this.growth);
    }
  }

  /** Accounts for a new key in the state. */
  addKey(stored: unknown): void {
    if (!this.rules.exactGrowth) {
      return;
    }
    const written = this.written?.get(stored as object);
    if (written !== undefined) {
      written.isGone = false;
    } else if (!this.released?.delete(stored as object)) {
      this.growth += roughLength(stored);
    }
  }

  /**
   * Accounts for a key or a stored value that was removed from the state. Before `exactGrowth`, only replaced
   * strings and numbers count, in `note`. Objects are counted by `commit`, because the call can still change them.
   */
  release(stored: unknown): void {
    const written = this.written?.get(stored as object);
    if (written === undefined && typeof stored === 'object' && stored !== null) {
      this.kept.removed++;
      this.released ??= new Set();
      this.released.add(stored);
    } else if (!this.rules.exactGrowth) {
      return;
    } else if (written === undefined) {
      this.growth -= roughLength(stored);
    } else {
      written.isGone = true;
    }
  }

  /**
   * Rejects `Object.freeze` of a view, which a proxy cannot support.
   * @throws AeronError NOT_PLAIN_DATA
   */
  refuseFreeze(node: TrackedNode): false {
    if (this.rules.explainedFreeze) {
      throw new AeronError(
        'NOT_PLAIN_DATA',
        `${node.path()} cannot be frozen, as it is a part of the state; copy it first, or call setAutoFreeze(false) of immer`,
      );
    }
    return false;
  }

  /** Registers a node whose `check` and `finish` must be called at the end of the transaction. */
  finishLater(node: TrackedNode): void {
    this.unfinished ??= [];
    this.unfinished.push(node);
    this.markChanged(node);
  }

  /** Returns the changed paths with their current values; undefined for deleted ones. */
  changes(): Map<string, unknown> {
    const changes = new Map<string, unknown>();
    const notes: Note[] = [];
    for (let note = this.lastNote; note !== undefined; note = note.before) {
      notes.push(note);
    }
    for (const { node, key, old } of notes.reverse()) {
      changes.set(...node.changed(key, old));
    }
    for (const node of this.unfinished ?? []) {
      if (node.isChangedInPlace()) {
        changes.set(node.path(), node.view);
      }
    }
    return changes;
  }

  /**
   * Commits the changes, and ends the call.
   *
   * @param hash the hash of all earlier changes
   * @param isHashed false if nobody reads the hash
   * @returns the estimated growth of the state in bytes, and the hash including all changed paths and their new values
   * @throws AeronError NOT_PLAIN_DATA, READ_ONLY_STATE, STATE_TOO_LARGE if it has grown by more than `room`. Call `rollback` after an error.
   */
  commit(room: number, hash: number, isHashed: boolean): { readonly growth: number; readonly hash: number } {
    if (this.unappliedWrites > 0) {
      throw new RangeError('a write to a table has run out of stack');
    }
    for (const node of this.unfinished ?? []) {
      node.check();
    }
    if (this.written !== undefined) {
      this.fillWritten(this.written);
      if (this.rules.singlePlaces) {
        this.isWritable = false; // Getters in the written objects run again, and nothing would fill what they write.
        new SinglePlaces(this.released).check(this.written.values());
      }
    }
    this.rowCopies?.check();
    if (this.unfinished !== undefined && this.rules.wholeCommits) {
      for (const node of this.unfinished) {
        node.prepareFinish(this.isRemoved(node));
      }
    }
    if (this.released !== undefined && this.rules.exactGrowth) {
      this.growth -= this.lengthOf(this.released);
    }
    const { growth } = this;
    if (growth > room) {
      throw stateTooLarge(growth);
    }
    this.listener?.onCommit(this);
    // From here on, changes have no undo, so nothing may throw.
    let written = 0;
    for (const node of this.unfinished ?? []) {
      if (!node.isOnlyRead() || !this.rules.unhashedReads) {
        written = hashOf(node.finish(), node.hashOfPlace(written));
      }
    }
    for (let note = this.lastNote; isHashed && note !== undefined; note = note.before) {
      written = hashOf(note.stored, hashOf(note.key, note.node.hashOfPlace(written)));
    }
    this.end();
    return { growth, hash: hashOf(written, hash) };
  }

  /** Rolls the changes back, and ends the call. */
  rollback(): void {
    for (let note = this.lastNote; note !== undefined; note = note.before) {
      note.node.undo(note.key, note.old);
    }
    this.end();
  }

  private end(): void {
    this.call++;
    if (this.released !== undefined) {
      // The nodes would keep removed objects in memory.
      this.few = [];
    }
    this.fewCount = 0;
    this.nodeCount = 0;
    this.reusedCount = 0;
    this.showsCopies = false;
    this.isPeeking = false; // A time limit may have interrupted a query.
    this.index = undefined;
    this.written = undefined;
    this.lastNote = undefined;
    this.unfinished = undefined;
    this.released = undefined;
    this.growth = 0;
    this.unappliedWrites = 0;
    this.notedRowsLength = 0;
    this.rowCopies = undefined;
    this.kept.limit();
    forgetStoredRows();
  }

  private amongFew(stored: object): TrackedNode | undefined {
    for (let i = 0; i < this.fewCount; i++) {
      if (this.few[i]!.source === stored) {
        return this.few[i];
      }
    }
    return undefined;
  }

  private nodeOf(stored: object): TrackedNode | undefined {
    const kept = this.amongFew(stored) ?? (this.kept.get(stored, this) as TrackedNode | undefined);
    return kept?.call === this.call ? kept : this.index?.get(stored);
  }

  private addNode(stored: object, parent: TrackedNode | undefined, key: unknown): TrackedNode {
    if (++this.nodeCount <= MAX_WITHOUT_KEEPING) {
      const place = this.fewCount++;
      const earlier = this.few[place];
      if (earlier?.source !== stored || !earlier.reuse(parent, key, false)) {
        this.few[place] = this.createNode(stored, this, parent, key);
      }
      return this.few[place]!;
    }
    const node = this.createNode(stored, this, parent, key);
    if (this.kept.isFull) {
      this.index ??= new Map();
      this.index.set(stored, node);
      return node;
    }
    this.kept.add(node);
    // A cached node must be the only one of its object, so that it knows of all changes.
    for (; this.fewCount > 0; this.fewCount--) {
      this.kept.add(this.few.pop()!);
    }
    return node;
  }

  private markChanged(node: TrackedNode | undefined): void {
    for (
      let each: TrackedNode | undefined = node;
      each !== undefined && each.changedIn !== this.call;
      each = each.parent
    ) {
      each.changedIn = this.call;
    }
  }

  /** Returns the length of removed objects. What had been removed from them before is among them, and counts once. */
  private lengthOf(released: ReadonlySet<object>): number {
    let length = 0;
    for (const stored of released) {
      length += roughLength(stored);
    }
    for (const node of this.unfinished ?? []) {
      if (this.isRemoved(node)) {
        length -= node.deferredLength();
      }
    }
    return length;
  }

  /** Whether the call has removed an object from its place, or one that contains it. */
  private isRemoved(node: TrackedNode): boolean {
    const { released } = this;
    let each: TrackedNode | undefined = released && node;
    while (each !== undefined && !released!.has(each.source)) {
      each = each.parent;
    }
    return each !== undefined;
  }

  /**
   * Returns the stored object of a view that was removed from its position, so that it can be moved: `state.list =
   * state.list.filter(...)` then does not copy the remaining elements.
   */
  private take(view: object, depth: number): object | undefined {
    const node = (view as { [NODE]?: TrackedNode })[NODE];
    if (node?.view !== view || node.transaction !== this || node.changedIn === this.call || depth > node.depth) {
      return undefined;
    }
    for (
      let each: TrackedNode | undefined = node;
      each !== undefined && each.movedIn !== this.call;
      each = each.parent
    ) {
      if (this.released!.has(each.source)) {
        if (!isSimple(node.source)) {
          return undefined;
        }
        node.movedIn = this.call;
        // Objects that contain it must be copied without it.
        this.markChanged(node.parent);
        return node.source;
      }
    }
    return undefined;
  }

  private fillWritten(written: ReadonlyMap<object, Written>): void {
    const take = this.released && ((view: object, depth: number) => this.take(view, depth));
    for (const [stored, { given, node, key, isGone }] of written) {
      if (isGone) {
        continue;
      }
      try {
        if (stored instanceof Uint8Array && this.rules.wholeCommits) {
          checkByteLength(given as Uint8Array, stored.length);
        }
        fillCopy(stored, given, node.depth + 1, take);
        this.growth += roughLength(stored);
      } catch (error) {
        throw explained(error, node.path() + node.step(key));
      }
    }
  }
}

function stateTooLarge(growth: number): AeronError {
  return new AeronError(
    'STATE_TOO_LARGE',
    `${growth} more bytes do not fit into the state; remove what is not needed, or raise limits.maxStateLength`,
  );
}

/**
 * Whether a stored object contains only primitive values, plain objects and arrays. Dates and byte arrays are hashed by
 * the call that copies them.
 */
function isSimple(stored: unknown): boolean {
  if (typeof stored !== 'object' || stored === null) {
    return true;
  }
  if (Array.isArray(stored)) {
    return stored.every(isSimple);
  }
  if (Object.getPrototypeOf(stored) !== Object.prototype) {
    return false;
  }
  for (const key in stored) {
    if (isOwn(stored, key) && !isSimple((stored as Record<string, unknown>)[key])) {
      return false;
    }
  }
  return true;
}
