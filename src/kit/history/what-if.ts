import { messageOf } from '../../agrona/internal.ts';
import type { Report } from '../../threads/mod.ts';
import { isReleaseFile, ownWordsOf, parseRelease, readRelease } from '../code/release/mod.ts';
import { hashOf } from '../encoding/mod.ts';
import { hasStateStep, type MigrationReport, migratedCore, migrationReportOf } from '../host/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { BRIEF, changeOf, type EncodedOutput } from './applied-call.ts';
import { type Done, detailsOf, differOnlyInOrder, MAX_WRITES } from './call-details.ts';
import type { Code } from './code.ts';
import { compare } from './differences.ts';
import type { MemberLog } from './member-log.ts';
import { Replay } from './replay.ts';
import type { CallDifference, Change, WhatIf, WhatIfOptions, WhatIfProgress } from './results.ts';
import { RowChecks } from './row-checks.ts';
import { SHORT } from './show-value.ts';
import { Hidden } from './values.ts';
import { WatchedService } from './watched-service.ts';

/** What a version has done in a call. */
interface Effect extends Done {
  /** A hash of the answer, the outputs and the values that the call leaves. The order of its writes does not count. */
  readonly hash: number;
}

export interface WhatIfWithMigration extends WhatIf {
  /** What the migrations of a later version do to the state at the end. The review of a deploy gets that from the leader. */
  readonly migration?: MigrationReport;
}

const OUT_OF_TIME = Symbol('out of time');
/** The shares of the log after which a review tries again to start. */
const LATER_STARTS: readonly number[] = [0.5, 0.9, 1];

/**
 * Applies a part of a log to two versions of a service side by side. The other one starts from the state that the original
 * has at the beginning of that part.
 * @throws as `MemberLog.resolve` and `Replay`
 */
export function compareVersions(
  log: MemberLog,
  [original, other]: readonly [Code, Code],
  options: WhatIfOptions,
  report: Report<WhatIfProgress>,
): WhatIfWithMigration {
  const { limit = 100, answersOnly = false, reviewMs } = options;
  const { from: earliest, to, warnings } = log.resolve(options);
  let from = earliest;
  const { values } = original;
  values.add(other.values);
  using replay = new Replay(log, original, from.position);
  const start = replay.position;
  const calls: CallDifference[] = [];
  let reported = 0;
  const onStep = () =>
    report(() => {
      const fresh = calls.slice(reported);
      reported = calls.length;
      return { done: replay.position - start, total: to.position - start, calls: fresh };
    });
  replay.advance(from.position, onStep);

  const second = new WatchedService({ ...other, service: { ...other.service, previous: undefined }, values });
  // The cluster's trial has accepted the present state. A recent call may have fixed it for a migration or a unique index.
  const laterStarts = reviewMs === undefined ? [] : [...LATER_STARTS];
  while (!takesOver(second, replay.service, laterStarts.length > 0)) {
    from = log.momentAt({
      position: Math.round(earliest.position + laterStarts.shift()! * (to.position - earliest.position)),
    });
    replay.advance(from.position, onStep);
  }
  if (from !== earliest) {
    warnings.push(
      `Calls up to position ${from.position} are not compared, because the release does not accept the earlier state.`,
    );
  }
  const { migrate } = replay.service.kit.core.service;
  const step = Object.keys(migrate).find((version) => Number(version) >= other.service.version);
  if (step !== undefined) {
    warnings.push(
      `The other code has version ${other.service.version}, but was given a state that migrate[${step}] has converted, so its results may be meaningless.`,
    );
  }
  const isReview = reviewMs !== undefined;
  const isMigrated =
    second.hasFilledRows ||
    Object.keys(other.service.migrate).some((version) => Number(version) >= replay.service.kit.version);
  if (isReview && isMigrated) {
    warnings.push(
      'The changes of these calls to the state are not compared, because the release changes the stored data. `aeron what-if` shows them.',
    );
  }
  const scope = {
    original: answersOnly || isReview ? replay.service : undefined,
    hasChanges: !answersOnly && !(isReview && isMigrated),
    hasOutputs: !answersOnly,
  };
  const [was, wouldBe] = [effectsOf(replay.service, scope), effectsOf(second, scope)];
  const rows =
    isReview && isReleaseFile(other.module) ? rowChecksOf(replay.service, second, other.module, log) : undefined;
  let callCount = 0;
  let differentCallCount = 0;
  replay.second = second;
  replay.afterEntry = () => {
    for (let index = 0; index < Math.max(was.length, wouldBe.length); index++) {
      const [a, b] = [was[index], wouldBe[index]];
      callCount++;
      const isSame = a?.hash === b?.hash || (isReview && isMigrated && a && b && differOnlyInOrder(a, b));
      if (!isSame && differentCallCount++ < limit) {
        const details = a && b ? detailsOf(values, a, b) : [];
        calls.push({
          ...(a && { was: a.call.describe() }),
          ...(b && { wouldBe: b.call.describe() }),
          ...(details.length > 0 && { details }),
        });
      }
    }
    was.length = 0;
    wouldBe.length = 0;
  };
  const { clock } = log.platform;
  const deadlineNs = clock.nanoTime() + (reviewMs ?? Infinity) * 1e6;
  try {
    replay.advance(to.position, () => {
      onStep();
      if (clock.nanoTime() >= deadlineNs && callCount > 0 && replay.position < to.position) {
        throw OUT_OF_TIME;
      }
    });
  } catch (error) {
    if (error !== OUT_OF_TIME) {
      throw error;
    }
    const percent = Math.floor((100 * (replay.position - from.position)) / (to.position - from.position));
    warnings.push(
      `The comparison stopped after ${reviewMs! / 1000} s, at ${percent}% of the recent log. \`aeron what-if\` has no time limit.`,
    );
  }

  const changes: Change[] = [];
  let differentValueCount = 0;
  if (!answersOnly && !isReview) {
    compare(values, '', replay.service.state, second.state, (path, before, after) => {
      if (differentValueCount++ < limit) {
        changes.push(changeOf(values, path, before, after, SHORT));
      }
    });
  }
  const stored = replay.service.state;
  // Converting the rows a second time would double the time, and show nothing that the replay does not.
  const isWhole = hasStateStep(replay.service.kit, other.service);
  const inherited = !rows || !isMigrated ? stored : isWhole ? inheritedState(replay.service, other) : second.state;
  const rowProblems = rows?.findProblems(stored, inherited, second.state, other.service.stateSchema !== undefined);
  const migration = answersOnly || isReview ? undefined : migrationOf(replay.service, other, warnings);
  return {
    from,
    to: replay.position < to.position ? log.momentAt({ position: replay.position }) : to,
    callCount,
    differentCallCount,
    calls,
    differentValueCount,
    values: changes,
    ...(rowProblems && { rowProblems }),
    ...(migration && { migration }),
    warnings: [...original.warnings, ...warnings],
  };
}

function migrationOf({ kit }: WatchedService, { service }: Code, warnings: string[]): MigrationReport | undefined {
  if (service.version <= kit.version) {
    return undefined;
  }
  try {
    return migrationReportOf(
      kit.core,
      migratedCore(kit.core, service, () => {}),
    );
  } catch (error) {
    warnings.push(`The other code does not accept the state at the end: ${messageOf(error)}`);
    return undefined;
  }
}

function takesOver(second: WatchedService, original: WatchedService, mayFail: boolean): boolean {
  try {
    second.takeOver(original);
    return true;
  } catch (error) {
    if (mayFail) {
      return false;
    }
    throw error;
  }
}

function rowChecksOf(original: WatchedService, second: WatchedService, file: string, log: MemberLog): RowChecks {
  const { releases, state } = original.kit.core;
  const bytes = releases.table.files.get(releases.active?.hash ?? '');
  const rows = new RowChecks(
    bytes ? ownWordsOf(parseRelease(bytes)) : new Set(),
    ownWordsOf(readRelease(file, log.platform.files)),
  );
  state.recordReads(rows.oldReads);
  second.kit.core.state.recordReads(rows.newReads);
  return rows;
}

function inheritedState({ kit }: WatchedService, { service }: Code): unknown {
  return migratedCore(kit.core, service, () => {}).state.raw;
}

interface Scope {
  /** If it is given, only timers and the commands that it has count. */
  readonly original: WatchedService | undefined;
  readonly hasChanges: boolean;
  readonly hasOutputs: boolean;
}

/** Returns a list to which a service adds the effects of its calls. */
function effectsOf(service: WatchedService, { original, hasChanges, hasOutputs }: Scope): Effect[] {
  const effects: Effect[] = [];
  let changesHash = 0;
  let outputs: EncodedOutput[] | undefined;
  let writes: Array<readonly [string, unknown]> = [];
  service.watcher = {
    path: undefined,
    detail: BRIEF,
    onChange(path, _before, after) {
      if (hasChanges && writes.length < MAX_WRITES) {
        writes.push([path, after]);
      }
      const value = after instanceof Hidden ? after.value : after;
      changesHash = (changesHash + (value === NO_VALUE ? hashOf(path, 1) : hashOf(value, hashOf(path, 0)))) | 0;
    },
    onOutput(output) {
      if (hasOutputs) {
        (outputs ??= []).push(output);
      }
    },
    onCall(call) {
      const { name, caller, outcome } = call.facts;
      if (original === undefined || caller === undefined || original.hasCommand(name)) {
        // Only the order within one effect or topic can be observed.
        call.outputs = outputs?.sort(([kindA, a], [kindB, b]) =>
          kindA + a < kindB + b ? -1 : kindA + a > kindB + b ? 1 : 0,
        );
        effects.push({ call, writes, hash: hashOf(outputs, hashOf(outcome, hasChanges ? changesHash : 0)) });
      }
      outputs = undefined;
      writes = [];
      changesHash = 0;
    },
  };
  return effects;
}
