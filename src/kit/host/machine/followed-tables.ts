import { AeronError } from '../../../platform/mod.ts';
import {
  type AnyService,
  cursorOf,
  isTableTopic,
  parseCursor,
  type RowChange,
  type RowsAnswer,
  type RowsQuestion,
} from '../../definition/mod.ts';
import { decode, encode } from '../../encoding/mod.ts';
import type { TrackedState } from '../../state/mod.ts';
import type { Change, Row, TableStore } from '../../table/mod.ts';
import type { Topics } from './topics.ts';

/** A call whose changes of a table are longer, in bytes, leaves a gap in the topic instead. */
const MAX_CALL_LENGTH = 16 * 1024 ** 2;
/** The history of a table has at most this many bytes, and those of all tables at most this share of `maxStateLength`. */
const MAX_HISTORY_LENGTH = 32 * 1024 ** 2;
const MAX_HISTORY_SHARE = 1 / 4;
/** The changes that one query searches, in bytes. */
const MAX_SEARCHED_LENGTH = 512 * 1024;
/** The room in a result for all but its changes. */
const RESULT_RESERVE = 4096;

/** Identifies the content and the key of a table whose topic has all its changes. */
export type FollowedMark = readonly [table: string, content: string];

/** The changes of one table in the running call. */
interface Pending {
  /** Undefined if there are too many. */
  messages: Uint8Array[] | undefined;
  length: number;
}

/** Returns undefined if the service has no `tableTopic`. @throws AeronError INVALID_DEFINITION */
export function followTables(
  service: AnyService,
  state: TrackedState<unknown>,
  topics: Topics,
): FollowedTables | undefined {
  const names = Object.keys(service.topics).filter((name) => isTableTopic(service.topics[name]));
  const stray = names.find((name) => !state.tables.has(name));
  if (stray !== undefined) {
    throw new AeronError(
      'INVALID_DEFINITION',
      `topic '${stray}' of service '${service.name}' is a tableTopic, so it needs the name of a table of the state: ${[...state.tables.keys()].join(', ') || 'there is none'}`,
    );
  }
  return names.length === 0 ? undefined : new FollowedTables(service, state, topics, names);
}

/** After other code or another log format: subscribers get a gap if the rows or the kind of their topic have changed. */
export function markGaps(
  topics: Topics,
  earlier: readonly FollowedMark[] | undefined,
  followed: FollowedTables | undefined,
): void {
  const [before, now] = [new Map(earlier), new Map(followed?.marks)];
  for (const name of new Set([...before.keys(), ...now.keys()])) {
    if (before.get(name) !== now.get(name) && (before.has(name) || topics.has(name))) {
      topics.skip(name);
    }
  }
}

/** Publishes the writes to each table that has a `tableTopic`. What it cannot publish row by row becomes a gap. */
export class FollowedTables {
  readonly #service: AnyService;
  readonly #state: TrackedState<unknown>;
  readonly #topics: Topics;
  readonly #names: readonly string[];
  readonly #pending: Map<string, Pending> = new Map();

  constructor(service: AnyService, state: TrackedState<unknown>, topics: Topics, names: readonly string[]) {
    this.#service = service;
    this.#state = state;
    this.#topics = topics;
    this.#names = names;
    state.reportRowChanges((store, change) => this.#note(store, change));
  }

  get marks(): FollowedMark[] {
    return (this.#isActive ? this.#names : []).map((name) => {
      const { size, hash, primary } = this.#state.tables.get(name)!;
      return [name, [size, hash, ...primary.fields].join()];
    });
  }

  /**
   * Called after each call that may have written.
   * @param room the bytes by which the state may still grow. Beyond it, old changes give way, so that no write is refused for them.
   */
  end(isCommitted: boolean, room: number = 0): void {
    if (this.#pending.size === 0) {
      return;
    }
    const maxTotal = this.#topics.length + Math.max(0, room);
    const share = (MAX_HISTORY_SHARE * this.#service.limits.maxStateLength) / this.#names.length;
    for (const [name, { messages }] of isCommitted ? this.#pending : []) {
      if (messages === undefined) {
        this.#topics.skip(name);
      }
      for (const message of messages ?? []) {
        this.#topics.publish(name, message);
      }
      if (this.#state.rules.boundedTableTopics) {
        this.#topics.shorten(name, Math.min(MAX_HISTORY_LENGTH, share), maxTotal);
      }
    }
    this.#pending.clear();
  }

  /**
   * Brings a partial copy up to date, and then adds the next rows. So it always equals the first rows of the table at one
   * cursor, and the history of the topic has to cover only the time between two questions.
   * @param newest the present cursor of the topic
   * @throws AeronError NOT_ACTIVE_YET
   */
  rows(name: string, newest: string, question: Partial<RowsQuestion> | undefined): RowsAnswer<Row> {
    if (!this.#isActive) {
      throw new AeronError('NOT_ACTIVE_YET', `table '${name}' can be followed when all members have this aeron-ts`);
    }
    const store = this.#state.tables.get(name)!;
    const { timeline } = parseCursor(newest)!;
    const since = parseCursor(question?.cursor ?? newest);
    const page = this.#topics.page(name, since?.number ?? 0, MAX_SEARCHED_LENGTH);
    if (page.firstNumber - 1 !== since?.number || (since.timeline ?? timeline) !== timeline) {
      return null;
    }
    const changes: RowChange<Row>[] = [];
    let room = this.#service.limits.maxResultLength - RESULT_RESERVE;
    const add = (change: RowChange<Row>, length: number): boolean => {
      room -= length;
      return (room >= 0 || changes.length === 0) && changes.push(change) > 0;
    };
    let { number } = since;
    let after = String(question?.after ?? '');
    const answer = (isComplete: boolean) => ({ changes, cursor: cursorOf(number, timeline), after, isComplete });
    for (const message of page.messages) {
      const change = decode(message) as RowChange<Row>;
      if (store.fieldsOf(store.primary, change.row) <= after && !add(change, message.length)) {
        break;
      }
      number++;
    }
    if (number < page.newest) {
      return answer(false);
    }
    for (const row of store.rows(store.primary.tree.rankOf(`${after}\0`))) {
      const change = { kind: 'insert', row } as const;
      if (!add(change, encode(change).length)) {
        return answer(false);
      }
      after = store.fieldsOf(store.primary, row);
    }
    return answer(true);
  }

  get #isActive(): boolean {
    return this.#state.rules.followedTables;
  }

  #note({ field }: TableStore, { before, after }: Change): void {
    if (!this.#names.includes(field!) || !this.#isActive) {
      return;
    }
    const pending = this.#pending.get(field!) ?? { messages: [], length: 0 };
    this.#pending.set(field!, pending);
    if (pending.messages === undefined) {
      return;
    }
    const kind = after === undefined ? 'delete' : before === undefined ? 'insert' : 'update';
    const message = encode({ kind, row: (after ?? before)!.row });
    pending.length += message.length;
    if (pending.messages.push(message) > this.#service.topics[field!]!.history || pending.length > MAX_CALL_LENGTH) {
      pending.messages = undefined;
    }
  }
}
