import { explained, isDate, type LogFormat, type LogRules, NEWEST_FORMAT, rulesOfFormat } from '../encoding/mod.ts';
import { copyState, storeOf, type Tables, tablesIn } from '../table/mod.ts';
import { ArrayNode } from './array-node.ts';
import { type CallNotes, mayChange, notesOf } from './call-notes.ts';
import { CopyNode } from './copy-node.ts';
import { MapNode } from './map-node.ts';
import { ObjectNode } from './object-node.ts';
import type { Reads } from './reads.ts';
import { SetNode } from './set-node.ts';
import { TableNode } from './table-node.ts';
import { type TrackedNode, Transaction } from './transaction.ts';
import { ViewMirror } from './view-mirror.ts';

/**
 * The transactional state of a service. Reading `writable` or `readable` starts a transaction, and `commit` or
 * `rollback` ends it. Views that a handler keeps are invalid afterwards.
 */
export class TrackedState<S> {
  /** The state as plain data, for snapshots. Do not modify it. Its content during a transaction is undefined. */
  readonly raw: S;
  /** Handlers cannot add or replace any. */
  readonly tables: Tables;
  /** A hash of all committed changes, and of the values that the service adds. Members compare it. */
  hash = 0;
  /** False in a copy that is compared with no member. It saves the time, and `hash` means nothing. */
  isHashed = true;
  /** Those of the log whose entries change the state. */
  rules: LogRules;
  /** Called before each commit, which may still fail. It must not throw. */
  beforeCommit: (() => void) | undefined;
  readonly #transaction: Transaction;
  #isOpen = false;
  #mirror: (() => () => void) | undefined;

  /**
   * @param isDecoded whether the state comes from `decode`, and nothing else refers to it. It then needs no copy, for which a large one has no memory.
   * @throws AeronError NOT_PLAIN_DATA
   */
  constructor(state: S, format: LogFormat = NEWEST_FORMAT, isDecoded = false) {
    this.rules = rulesOfFormat(format);
    this.#transaction = new Transaction(createNode, this.rules);
    this.raw = isDecoded ? state : (copyOf(state as object) as S);
    this.tables = tablesIn(this.raw);
  }

  /** Records all reads from now on; undefined stops that. */
  recordReads(reads: Reads | undefined): void {
    this.#transaction.reads = reads;
  }

  /** Reports all commits from now on to a `ReadIndex`; undefined stops that. */
  reportCommits(listener: Transaction['listener']): void {
    this.#transaction.listener = listener;
  }

  /** Reports each write to a table from now on, before it is committed. */
  reportRowChanges(listener: Transaction['onRowChange']): void {
    this.#transaction.onRowChange = listener;
  }

  get isInTransaction(): boolean {
    return this.#isOpen;
  }

  get tableLimits(): Transaction['tableLimits'] {
    return this.#transaction.tableLimits;
  }

  /** The state for a command, which can read and change it like ordinary objects. */
  get writable(): S {
    return this.#begin(true);
  }

  /** The state for a query. Writing throws READ_ONLY_STATE. */
  get readable(): S {
    return this.#begin(false);
  }

  /**
   * Runs a query, as with `readable`, but passes over many objects are faster: they get frozen copies in place of views.
   * Call `rollback` when the result has been used.
   */
  query<Result>(query: (state: S) => Result): Result {
    const state = this.readable;
    this.#transaction.showsCopies = true;
    try {
      return query(state);
    } catch (error) {
      if (!(error instanceof TypeError && this.#transaction.hasShownCopies)) {
        throw error;
      }
      // It may have written to a copy. A view refuses that with READ_ONLY_STATE, and names the place.
      this.rollback();
      return query(this.readable);
    }
  }

  /** Records the views of later calls for a debugger. Returns `ViewMirror.fill`. */
  mirror(): () => () => void {
    if (this.#mirror === undefined) {
      const mirror = new ViewMirror(this.#transaction);
      this.#mirror = () => mirror.fill();
    }
    return this.#mirror;
  }

  /** @throws AeronError READ_ONLY_STATE if the caller is a debugger */
  refuseDebugger(): void {
    this.#transaction.refuseDebugger();
  }

  /** Runs an action that reads views, without an effect on the transaction or on live queries. */
  peek<Result>(read: () => Result): Result {
    const transaction = this.#transaction;
    const { reads, isPeeking } = transaction;
    [transaction.reads, transaction.isPeeking] = [undefined, true];
    try {
      return read();
    } finally {
      [transaction.reads, transaction.isPeeking] = [reads, isPeeking];
    }
  }

  /**
   * Commits the changes, and returns the growth of the state in bytes, by the estimate of `roughLength`. Before the rule
   * `exactGrowth`, it may be too high if data was removed.
   *
   * @param room the number of bytes by which the state may grow
   * @throws AeronError NOT_PLAIN_DATA if a handler has written anything else, with its path in the message;
   *   STATE_TOO_LARGE. Call `rollback` after an error.
   */
  commit(room = Infinity): number {
    if (!this.#isOpen) {
      return 0;
    }
    this.beforeCommit?.();
    const { growth, hash } = this.#transaction.commit(room, this.hash, this.isHashed);
    this.hash = hash;
    this.#isOpen = false;
    return growth;
  }

  /**
   * Returns the changes of the current transaction: each path, such as `state.accounts.get('ada').balance`, with its
   * new value, or undefined if it was deleted. Read the values before the transaction ends. Insertions into arrays and
   * removals are represented by a call, such as `state.log.splice(0, 1)`, with the inserted elements.
   */
  changes(): Map<string, unknown> {
    return this.#transaction.changes();
  }

  /** Returns the notes of the current transaction; undefined if it has certainly not changed the value at a path of keys. */
  notesAbout(path: readonly unknown[]): CallNotes | undefined {
    return mayChange(this.#transaction, path) ? notesOf(this.#transaction) : undefined;
  }

  /** Restores the state of the last commit, including the order of keys. */
  rollback(): void {
    if (this.#isOpen) {
      this.#transaction.rollback();
      this.#isOpen = false;
    }
  }

  /** Frees the nodes that are cached in the stored objects, which may outlive this instance. Call it between transactions. */
  dropCache(): void {
    this.#transaction.kept.clear();
  }

  #begin(isWritable: boolean): S {
    if (!this.#isOpen || this.#transaction.isWritable !== isWritable) {
      this.rollback();
      this.#transaction.rules = this.rules;
      this.#transaction.isWritable = isWritable;
      this.#isOpen = true;
    }
    return this.#transaction.show(this.raw) as S;
  }
}

/** @throws AeronError NOT_PLAIN_DATA */
function copyOf(state: object): object {
  try {
    return copyState(state) as object;
  } catch (error) {
    throw explained(error, 'state');
  }
}

/**
 * Stored objects are copies, so they are direct instances of one of these classes. `kindOf` handles all objects of
 * a program, and is slower.
 */
function createNode(stored: object, transaction: Transaction, parent?: TrackedNode, key?: unknown): TrackedNode {
  if (stored instanceof Map) {
    return new MapNode(transaction, stored, parent, key);
  }
  if (Array.isArray(stored)) {
    return new ArrayNode(transaction, stored, parent, key);
  }
  if (stored instanceof Set) {
    return new SetNode(transaction, stored, parent, key);
  }
  if (stored instanceof Uint8Array || (Object.getPrototypeOf(stored) !== Object.prototype && isDate(stored))) {
    return new CopyNode(transaction, stored, parent, key);
  }
  if (parent?.parent === undefined && storeOf(stored) !== undefined) {
    return new TableNode(transaction, stored, parent, key);
  }
  return new ObjectNode(transaction, stored, parent, key);
}
