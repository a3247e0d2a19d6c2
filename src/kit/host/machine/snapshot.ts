import { messageOf } from '../../../agrona/internal.ts';
import { scoped, type TimeZone, useTimeZone } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, rowStepOf } from '../../definition/mod.ts';
import {
  decode,
  encode,
  encodeState,
  hashOf,
  isSupportedFormat,
  type LogFormat,
  type LogRules,
  NEWEST_FORMAT,
  NEWEST_LOG_RULES,
  roughLength,
} from '../../encoding/mod.ts';
import { refuseSharedObjects } from '../../state/mod.ts';
import {
  copyState,
  describeTables,
  lengthOfTables,
  loadTables,
  mapTables,
  type Page,
  type StoredTable,
  tablesIn,
  viewOf,
  withOpenTables,
} from '../../table/mod.ts';
import type { Client } from './clients.ts';
import { type FollowedMark, markGaps } from './followed-tables.ts';
import { initialStateOf, partOf } from './handlers.ts';
import type { ImportMark } from './imports.ts';
import { KeptOutcomes } from './kept-outcomes.ts';
import type { Outage } from './outages.ts';
import type { OutboxSnapshot } from './outbox.ts';
import { PackedKeys, type PackedKeysSnapshot } from './packed-keys.ts';
import type { ReleaseTable } from './releases.ts';
import { ServiceCore } from './service-core.ts';
import { type Shape, shapeOf } from './shapes.ts';
import { type TableWork, tablesFor } from './table-changes.ts';
import { firstRowStep, hasStateStep, withConvertedRows } from './table-conversions.ts';
import type { Timer } from './timers.ts';
import { History, type TopicMark } from './topics.ts';

/** The header of a snapshot, before the encoded state. */
export interface SnapshotHeader {
  /** The log format at the position of the snapshot. */
  readonly format: number;
  readonly service: string;
  readonly serviceVersion: number;
}

/** The complete replicated state, as plain data. */
export interface Snapshot {
  /** Set since the first deploy. It comes first, so that tools can detect it without reading the state. */
  readonly releases?: ReleaseTable;
  /** It has null in place of each table. */
  readonly state: unknown;
  readonly tables?: readonly StoredTable[];
  /** The fields of the initial state in the version of the definition that took the snapshot; missing in older snapshots. */
  readonly initialFields?: readonly string[];
  readonly initialShape?: Shape;
  readonly clients: ReadonlyArray<Omit<Client, 'outcomes'> & { readonly outcomes: ReadonlyMap<number, Uint8Array> }>;
  /** Set only if the service remembers idempotency keys, oldest first. */
  readonly keys?: ReadonlyArray<readonly [key: string, callHash: number, timeMs: number, outcome: Uint8Array]>;
  readonly packedKeys?: PackedKeysSnapshot;
  readonly outages?: readonly Outage[];
  readonly timers: readonly Timer[];
  readonly lastTimerId: number;
  readonly followed?: readonly FollowedMark[];
  readonly imports?: readonly ImportMark[];
  readonly outbox?: OutboxSnapshot;
  readonly stateLength: number;
  readonly measuredMs: number;
  /** Set only if growth was limited when the snapshot was taken. */
  readonly isGrowthLimited?: true;
  readonly keyReserveEnd?: number;
  readonly topicMarks?: readonly TopicMark[];
  /** Set only if the snapshot was taken in the middle of a switch to another version. */
  readonly pausedAt?: number;
  readonly timeZone?: TimeZone;
  /** Set only if it is not that of the format. */
  readonly strictness?: number;
  /** The hash of everything since the members last compared their state. */
  readonly hash: number;
  readonly topics: ReadonlyArray<readonly [name: string, newest: number, messages: readonly Uint8Array[]]>;
}

/** Encodes everything but the pages of tables. The result is the same on all members. */
export function encodeSnapshot(core: ServiceCore): Uint8Array {
  return encodeState(snapshotOfCore(core));
}

/** The result shares its objects with the core. */
export function snapshotOfCore(core: ServiceCore): Snapshot {
  const outbox = core.outbox.snapshot();
  const { raw, tables } = core.state;
  const followed = core.followed?.marks ?? [];
  const initial = initialOf(core.service);
  return {
    ...(core.releases.table.lastId > 0 && { releases: core.releases.table }),
    state: mapTables(raw, () => null, tables),
    ...(tables.size > 0 && { tables: describeTables(tables) }),
    initialFields: fieldsOf(initial),
    ...(core.rules.checkedStarts && { initialShape: shapeOf(initial) }),
    clients: [...core.clients].map((client) => ({ ...client, outcomes: new Map(client.outcomes) })),
    ...(core.keys.size > core.keys.packed.size && {
      keys: Array.from(core.keys, ({ key, callHash, timeMs, outcome }) => [key, callHash, timeMs, outcome] as const),
    }),
    ...(core.keys.packed.size > 0 && { packedKeys: core.keys.packed.snapshot() }),
    ...(core.keys.outages.length > 0 && { outages: core.keys.outages }),
    timers: [...core.timers],
    lastTimerId: core.lastTimerId,
    ...(followed.length > 0 && { followed }),
    ...(core.imports.marks.length > 0 && { imports: core.imports.marks }),
    ...(outbox && { outbox }),
    stateLength: core.stateLength,
    measuredMs: core.measuredMs,
    ...(core.isGrowthLimited && { isGrowthLimited: true }),
    ...(core.keyReserveEnd !== undefined && { keyReserveEnd: core.keyReserveEnd }),
    ...(core.topics.marks.length > 0 && { topicMarks: core.topics.marks }),
    ...(core.pausedAt !== 0 && { pausedAt: core.pausedAt }),
    ...(core.timeZone !== undefined && { timeZone: core.timeZone }),
    ...(core.keptStrictness !== undefined && { strictness: core.keptStrictness }),
    hash: core.state.hash,
    topics: [...core.topics].map(([name, { newest, messages }]) => [name, newest, messages]),
  };
}

/**
 * Restores a service from a snapshot. The state of an older version is migrated by the steps of `migrate`. Fields that
 * were added to the initial state since then get their initial value. No log entry records that, so the newest rules apply.
 * @param activeIn returns the code of the active release, which replaces `program`
 * @param pages those of its tables. The service takes over one hold of each.
 * @param work to treat the tables as a deploy does
 * @throws AeronError INVALID_SNAPSHOT, STATE_MISMATCH; NOT_PLAIN_DATA if a step has not returned plain data
 */
export function decodeSnapshot(
  program: AnyService,
  header: SnapshotHeader,
  bytes: Uint8Array,
  report: (error: AeronError) => void,
  activeIn?: (snapshot: Snapshot) => AnyService | undefined,
  pages: readonly Page[] = [],
  work?: TableWork,
): ServiceCore {
  checkFormat(header);
  const snapshot = decoded(bytes, pages);
  useTimeZone(snapshot.timeZone);
  const service = activeIn?.(snapshot) ?? program;
  checkHeader(service, header);
  const from = header.serviceVersion;
  const failure = (step: number, cause: unknown) =>
    new AeronError(
      'INVALID_SNAPSHOT',
      `migrate[${step}] of service '${service.name}' has failed for the state of a snapshot from version ${from}: ${messageOf(cause)}. ` +
        `Correct that step, or run version ${from} again`,
      { cause },
    );
  const initial = initialStateOf(service);
  const stored = migrated(service, from, snapshot.state, failure, NEWEST_LOG_RULES);
  const state = completed(stored, initial, snapshot.initialFields);
  const isOwned = from === service.version;
  const declared = tablesFor(
    service,
    { version: from, hidden: [] },
    { stored, state, initial, isOwned },
    NEWEST_LOG_RULES,
    work,
  );
  const length = isOwned ? snapshot.stateLength + growthOfTables(state, declared) : undefined;
  return filled(new ServiceCore(service, declared, report, header.format as LogFormat, length), snapshot);
}

/**
 * Creates a later version of a service, with a migrated copy of the state and nothing else: see `continueIn`. The given one is
 * unchanged, whatever the steps of `migrate` do.
 * @param rulesOfLog for a switch that it records
 * @throws AeronError UPGRADE_FAILED; NOT_PLAIN_DATA if a step has not returned plain data
 */
export function migratedCore(
  core: ServiceCore,
  next: AnyService,
  report: (error: AeronError) => void,
  afterSteps = (state: unknown) => state,
  work?: TableWork,
  rulesOfLog?: LogRules,
): ServiceCore {
  const rules = rulesOfLog ?? NEWEST_LOG_RULES;
  useTimeZone(core.timeZone);
  const copy = copyState(core.state.raw);
  const failure = (step: number, cause: unknown) =>
    new AeronError('UPGRADE_FAILED', `migrate[${step}] has failed: ${messageOf(cause)}`, { cause });
  const stored = afterSteps(migrated(next, core.service.version, copy, failure, rules));
  if (rulesOfLog?.singlePlaces && hasStateStep(core.service, next)) {
    refuseSharedObjects(stored);
  }
  const initial = initialStateOf(next);
  const state = completed(stored, initial, fieldsOf(initialOf(core.service)));
  return new ServiceCore(
    next,
    tablesFor(next, core.service, { stored, state, initial }, rules, work),
    report,
    core.format,
  );
}

/** Whether a step of `migrate` lies between two versions. */
export function hasMigration(old: AnyService, next: AnyService): boolean {
  return Object.keys(next.migrate).some((step) => Number(step) >= old.version && Number(step) < next.version);
}

/**
 * Like `migratedCore` without a function of the state, in a time that depends only on the rows that `work` has not prepared. Both
 * cores have the same objects, so only one of them may run commands afterwards. The hash covers the top-level fields that have changed.
 * @param kept the state, or a shallow copy with fewer fields
 */
export function sharingCore(
  core: ServiceCore,
  next: AnyService,
  report: (error: AeronError) => void,
  kept: unknown,
  work?: TableWork,
  rules: LogRules = NEWEST_LOG_RULES,
): ServiceCore {
  useTimeZone(core.timeZone);
  const stored = core.state.raw as Readonly<Record<string, unknown>>;
  const initial = initialStateOf(next);
  const state = completed(kept, initial, fieldsOf(initialOf(core.service))) as typeof stored;
  const added =
    state === stored ? [] : Object.entries(state).filter(([field, value]) => !Object.is(value, stored[field]));
  const length = core.stateLength + (added.length === 0 ? 0 : roughLength(added));
  const declared = tablesFor(next, core.service, { stored: kept, state, initial }, rules, work);
  const shared = new ServiceCore(next, declared, report, core.format, length + growthOfTables(state, declared));
  const before = tablesIn(state);
  const converted = [...shared.state.tables].filter(([field, { hash }]) => hash !== before.get(field)!.hash);
  shared.state.hash = hashOf([...added, ...converted.map(([field, { hash }]) => [field, hash])], next.version);
  return shared;
}

/** Returns the bytes of added fields and indexes, minus those of dropped ones. */
function growthOfTables(before: unknown, after: unknown): number {
  return before === after ? 0 : lengthOfTables(tablesIn(after)) - lengthOfTables(tablesIn(before));
}

/** Gives a new version of a service everything but the state of the old one: its clients, timers, topics and so on. */
export function continueIn(next: ServiceCore, old: ServiceCore): ServiceCore {
  next.resolveRules(old.format, old.keptStrictness);
  old.state.dropCache();
  return filled(next, { ...snapshotOfCore(old), packedKeys: old.keys.packed.copy().snapshot() });
}

function filled(core: ServiceCore, snapshot: Snapshot): ServiceCore {
  for (const client of snapshot.clients) {
    core.clients.add({ ...client, outcomes: new KeptOutcomes(client.outcomes) });
  }
  for (const [key, callHash, timeMs, outcome] of snapshot.keys ?? []) {
    core.keys.add({ key, callHash, timeMs, outcome });
  }
  core.keys.packed = new PackedKeys(snapshot.packedKeys);
  core.keys.outages = snapshot.outages ?? [];
  for (const timer of snapshot.timers) {
    core.timers.add(timer);
  }
  core.releases.table = snapshot.releases ?? core.releases.table;
  core.lastTimerId = snapshot.lastTimerId;
  if (snapshot.outbox !== undefined) {
    core.outbox.restore(snapshot.outbox);
  }
  core.imports.marks = snapshot.imports ?? [];
  core.measuredMs = snapshot.measuredMs;
  core.isGrowthLimited = snapshot.isGrowthLimited === true;
  core.keyReserveEnd = snapshot.keyReserveEnd;
  core.topics.marks = snapshot.topicMarks ?? [];
  core.pausedAt = snapshot.pausedAt ?? 0;
  core.timeZone = snapshot.timeZone;
  core.resolveRules(core.format, snapshot.strictness);
  core.state.hash = snapshot.hash;
  for (const [name, newest, messages] of snapshot.topics) {
    core.topics.restore(name, new History(newest, messages));
  }
  markGaps(core.topics, snapshot.followed, core.followed);
  return core;
}

function checkHeader({ name, version }: AnyService, header: SnapshotHeader): void {
  if (header.service !== name) {
    throw new AeronError(
      'INVALID_SNAPSHOT',
      `the snapshot is from service '${header.service}', and this is '${name}'; use the directory of this service`,
    );
  }
  if (header.serviceVersion > version) {
    throw new AeronError(
      'INVALID_SNAPSHOT',
      `the snapshot is from version ${header.serviceVersion} of service '${name}', and this is version ${version}; run version ` +
        `${header.serviceVersion} or later, or go back to an older snapshot with 'aeron cluster-tool'`,
    );
  }
}

function checkFormat(header: SnapshotHeader): void {
  if (!isSupportedFormat(header.format)) {
    throw new AeronError(
      'INVALID_SNAPSHOT',
      `the snapshot of service '${header.service}' was written by a later version of aeron-ts (format ${header.format}, supported up to ` +
        `${NEWEST_FORMAT}); update aeron-ts on this member`,
    );
  }
}

export function damaged(what: string, cause?: unknown): AeronError {
  return new AeronError(
    'INVALID_SNAPSHOT',
    `the snapshot of the service is damaged: ${what}. If other members are running, run \`aeron repair\` for this one: it then copies ` +
      'theirs. Otherwise, `aeron cluster-tool <cluster dir> invalidate-latest-snapshot` returns to an earlier one',
    { cause },
  );
}

function decoded(bytes: Uint8Array, pages: readonly Page[]): Snapshot {
  try {
    const snapshot = decode(bytes) as Snapshot;
    return { ...snapshot, state: loadTables(snapshot.state, snapshot.tables ?? [], pages) };
  } catch (cause) {
    throw damaged('it does not decode', cause);
  }
}

/** Runs the steps up to the last function of the state. `tablesFor` runs the others. */
function migrated(
  service: AnyService,
  from: number,
  state: unknown,
  failure: (step: number, cause: unknown) => AeronError,
  rules: LogRules,
): unknown {
  const { migrate } = service;
  let result = state;
  for (let step = from, end = firstRowStep(service, from); step < end; step++) {
    const rows = rowStepOf(migrate[step]);
    const run = (): unknown =>
      rows ? withConvertedRows(result, rows, tablesIn(service.state()), rules) : migrate[step]?.(result as never);
    try {
      result = migrate[step] === undefined ? result : withOpenTables(result);
      result = partOf(service, `migrate[${step}]`, run)() ?? result;
    } catch (cause) {
      throw failure(step, cause);
    }
  }
  return result;
}

/** Adds fields that are new in the definition since the snapshot was taken. Other missing fields were deleted by a handler. */
function completed(state: unknown, initial: unknown, known: readonly string[] = []): unknown {
  const added = fieldsOf(initial).filter((field) => !known.includes(field) && !fieldsOf(state).includes(field));
  const fields = Object.fromEntries(added.map((field) => [field, (initial as Record<string, unknown>)[field]]));
  // The definition may share its initial values with others, so the state gets copies.
  const tables = tablesIn(fields);
  const plain = decode(
    encode(
      mapTables(fields, () => null, tables),
      'state',
    ),
  );
  const copies = mapTables(plain, (store, field) => viewOf(store.copyAs(field, undefined)), tables);
  return added.length === 0 ? state : { ...(state as object), ...(copies as object) };
}

function initialOf(service: AnyService): unknown {
  return scoped(service, () => service.state())();
}

function fieldsOf(state: unknown): string[] {
  return Object.prototype.toString.call(state) === '[object Object]' ? Object.keys(state as object) : [];
}
