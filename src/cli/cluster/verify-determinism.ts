import { MIB, printable } from '../../agrona/internal.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import { areEqual } from '../../kit/encoding/mod.ts';
import {
  checkMemberSnapshot,
  checkOwnSnapshots,
  type DetailedReport,
  type Difference,
  endOf,
  foreignSnapshots,
  MAX_RESTORED_LENGTH,
  ReplayComparison,
  type ReplayReport,
  type RestoreDifference,
  restorePositions,
} from '../../launch/internal.ts';
import { serviceOf } from '../../operations/internal.ts';
import type { Schema } from '../../sbe/mod.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { requiredService } from '../flags.ts';
import { announceStoredCode } from '../output/stored-code.ts';
import { readProperties } from '../read-properties.ts';
import { withSchema } from '../schema-file.ts';
import { stateDifference } from './describe-kit.ts';
import { messageText } from './message-text.ts';

type Names = readonly [string, string];
type Messages = readonly Uint8Array[];

/**
 * `aeron verify-determinism --service module.ts [-Dname=value ...] <member-dir> ...`: replays the log of a member to the service,
 * and compares it with itself, with other members, and with the recorded snapshots and replies. It also says what it could not compare.
 */
export async function verifyDeterminism(
  line: CommandLine<{ service: string; egress: string[]; schema: string }>,
): Promise<number> {
  const serviceModule = requiredService(line.flags);
  const [first, ...others] = line.words;
  if (first === undefined) {
    throw new UsageError('needs <member-dir>, the directory that has those of the archive and the cluster of a member');
  }
  const { egress, schema: schemaPath } = line.flags;
  const schema = schemaPath === undefined ? undefined : withSchema(schemaPath, (parsed) => parsed);
  const known = await readProperties('the service', { ...line, words: [] }, [SERVICE_OPTIONS]);
  line.words.forEach(announceStoredCode);
  const service = await serviceOf(serviceModule);
  const comparison = new ReplayComparison(service, known);
  const checks = new Checks(comparison, schema);
  const [report, again] = await Promise.all([comparison.run(first, { egress }), comparison.replay(first)]);
  describeReplay(first, report);
  const isRepeatable = await checks.replays(['first replay', 'second replay'], [first, first], [report, again]);
  const hasSameSnapshots = await checks.snapshots(first, report);
  // The kit writes the snapshots, and its members compare their results themselves.
  if (service.serviceArguments === undefined) {
    await checks.replies(first, report);
    checks.timers(report);
    await checks.restores(first, report, isRepeatable, hasSameSnapshots);
  }
  for (const other of others) {
    const replayed = await comparison.replay(other);
    describeReplay(other, replayed);
    await checks.snapshots(other, replayed);
    await checks.replays([first, other], [first, other], [report, replayed]);
  }
  if (checks.isSame && !checks.hasEvidence) {
    console.log(
      'WARNING: nothing was compared with what the member did, so a service with other results would pass too.',
    );
  }
  return checks.isSame ? 0 : 1;
}

function describeReplay(directory: string, report: ReplayReport): void {
  const { positions, startPosition, recordedStates } = report;
  console.log(
    `${directory}: ${positions.length} frames of the log, from position ${startPosition} to ${endOf(report)}, and ` +
      `${recordedStates.length} later snapshots`,
  );
}

/** Each check prints a line that begins with `same`, `DIFFERENT` or `not compared`. */
class Checks {
  isSame: boolean = true;
  /** Whether the service was compared with anything but itself. */
  hasEvidence: boolean = false;
  readonly #comparison: ReplayComparison;
  readonly #schema: Schema | undefined;

  constructor(comparison: ReplayComparison, schema: Schema | undefined) {
    this.#comparison = comparison;
    this.#schema = schema;
  }

  async replays(names: Names, directories: Names, reports: readonly [ReplayReport, ReplayReport]): Promise<boolean> {
    const difference = await this.#comparison.difference(directories, reports);
    if (difference === undefined) {
      console.log(`same: ${names.join(' and ')}`);
    } else if (difference.what === 'log') {
      this.#differs(
        `the logs themselves, up to position ${difference.logPosition}. The end of a log that no quorum had may differ; the ` +
          'member replaces it when it starts.',
      );
    } else {
      this.#differs(`${difference.what} after the message that ends at position ${difference.logPosition} of the log`);
      this.#describe(difference.replays, names);
    }
    return difference === undefined;
  }

  async snapshots(directory: string, report: ReplayReport): Promise<boolean> {
    const foreign = foreignSnapshots(report);
    for (const { logPosition } of foreign) {
      this.#differs(
        `the snapshot that this member took at position ${logPosition} is not what the service writes there in ` +
          'a replay. The member had another state, or another version of the service.',
      );
      if (logPosition === foreign[0]!.logPosition) {
        const { lastRecordedState, lastState } = await this.#comparison.run(directory, { endPosition: logPosition });
        this.#describeStates(['the member', 'the service'], lastRecordedState, lastState);
      }
    }
    const last = report.recordedStates.at(-1)?.logPosition;
    this.hasEvidence ||= last !== undefined;
    if (last === undefined) {
      console.log(
        "not compared: the state with the member's, because it has no later snapshot. Take one with `aeron cluster-tool " +
          '<cluster dir> snapshot`, and run this again',
      );
    } else if (foreign.length === 0) {
      const rest = last < endOf(report) ? ', but not after it' : '';
      console.log(`same: the state and the member's snapshots, up to position ${last}${rest}`);
    }
    return foreign.length === 0;
  }

  async replies(directory: string, { replies }: DetailedReport): Promise<void> {
    if (replies === undefined) {
      console.log("not compared: the replies with the member's. Record its egress, and add --egress <archive dir>");
      return;
    }
    const { sameCount, unrecordedCount, outsideCount, difference } = replies;
    this.hasEvidence = true;
    if (difference !== undefined) {
      const { recorded, replayed } = difference;
      const place = replayed === undefined ? '' : `, after the message that ends at position ${replayed.logPosition}`;
      this.#differs(`a reply to session ${recorded.sessionId} at cluster time ${recorded.timestamp}${place}`);
      if (replayed !== undefined) {
        console.log(
          `  message: ${this.#text((await this.#comparison.replay(directory, replayed.logPosition)).lastInput)}`,
        );
      }
      this.#describeMessages('sent', ['the member', 'the service'], [recorded.bytes], replayed ? [replayed.bytes] : []);
    } else if (sameCount === 0) {
      this.isSame = false;
      console.log(
        `not compared: the replies, because --egress has none to the sessions of this log, and ${outsideCount} from another time. ` +
          'Record the egress channel and stream of a client while it is served, and use a log that includes that time',
      );
    } else {
      console.log(`same: ${sameCount} replies and those in the recorded egress`);
      if (unrecordedCount + outsideCount > 0) {
        console.log(
          `not compared: ${unrecordedCount} replies that were not recorded, and ${outsideCount} outside this log`,
        );
      }
    }
  }

  timers({ timers }: DetailedReport): void {
    if (timers === undefined) {
      console.log('not compared: the timers, because the member has several services');
      return;
    }
    const { checkedCount, uncheckedCount, offerCount, difference } = timers;
    if (difference !== undefined) {
      const { id, time, deadline } = difference;
      const own = deadline === undefined ? 'has not scheduled it' : `has scheduled it for ${deadline}`;
      this.#differs(`timer ${id} has expired in the log at cluster time ${time}, but the service ${own}`);
    } else if (checkedCount > 0) {
      console.log(
        `same: ${checkedCount} expired timers, which the service has scheduled for that time or an earlier one`,
      );
    }
    if (uncheckedCount + offerCount > 0) {
      console.log(
        `not compared: ${uncheckedCount} timers from before the replay, and ${offerCount} messages to the cluster`,
      );
    }
  }

  async restores(
    directory: string,
    report: DetailedReport,
    isRepeatable: boolean,
    hasSameSnapshots: boolean,
  ): Promise<void> {
    const { length } = restorePositions(report);
    const obstacle = !isRepeatable
      ? 'two replays differ'
      : !report.takesSnapshots
        ? 'it has no onTakeSnapshot'
        : length === 0 && `the log is empty, or the snapshot has more than ${MAX_RESTORED_LENGTH / MIB} MiB`;
    if (obstacle) {
      console.log(`not compared: the service after it has loaded a snapshot, because ${obstacle}`);
      return;
    }
    const replay = this.#comparison.run.bind(this.#comparison, directory);
    this.#describeRestore('its own snapshot', `${length} positions`, await checkOwnSnapshots(replay, report));
    const last = report.recordedStates.at(-1)?.logPosition;
    if (last !== undefined && hasSameSnapshots) {
      this.#describeRestore(
        "the member's snapshot",
        `position ${last}`,
        await checkMemberSnapshot(replay, report, last),
      );
    }
  }

  #describeRestore(snapshot: string, places: string, difference: RestoreDifference | undefined): void {
    if (difference === undefined) {
      console.log(`same: the service, and one that has loaded ${snapshot} at ${places}`);
      return;
    }
    const { restoredAt, logPosition, what, replays } = difference;
    if (typeof replays === 'string') {
      this.#differs(`the service fails with ${snapshot} of position ${restoredAt}: ${printable(replays)}`);
      return;
    }
    this.#differs(
      `${what} at position ${logPosition}, after the service has loaded ${snapshot}, last at position ${restoredAt}. Write every ` +
        'field in onTakeSnapshot, and read it in onStart.',
    );
    const names = ['running', 'restored'] as const;
    if (what === 'answers') {
      this.#describe(replays, names);
    } else {
      this.#describeStates(names, replays[0].lastState, replays[1].lastState);
    }
  }

  #differs(text: string): void {
    this.isSame = false;
    console.log(`DIFFERENT: ${text}`);
  }

  #describe([a, b]: Difference['replays'], names: Names): void {
    console.log(`  message: ${this.#text(a.lastInput)}`);
    this.#describeMessages('sent', names, a.lastOutputs, b.lastOutputs);
    this.#describeStates(names, a.lastState, b.lastState);
  }

  #describeStates(names: Names, a: Messages, b: Messages): void {
    const ofKit = stateDifference(a, b);
    if (ofKit === undefined) {
      this.#describeMessages('state', names, a, b);
    } else {
      console.log(`  state, ${names[0]}: ${ofKit}`);
      console.log(`  state, ${names[1]}: ${stateDifference(b, a)}`);
    }
  }

  /** Prints the first messages that differ. */
  #describeMessages(title: string, names: Names, a: Messages, b: Messages): void {
    const index = (a.length > b.length ? a : b).findIndex((_, i) => !(a[i] && b[i] && areEqual(a[i], b[i])));
    if (index < 0) {
      return;
    }
    const [ours, theirs] = [a[index], b[index]];
    console.log(`  ${title}, ${names[0]}: ${this.#text(ours)}`);
    console.log(`  ${title}, ${names[1]}: ${this.#text(theirs)}`);
    if (ours && theirs && this.#text(ours) === this.#text(theirs)) {
      const offset = (ours.length > theirs.length ? ours : theirs).findIndex((_, i) => ours[i] !== theirs[i]);
      console.log(`  The first difference is at byte ${offset}, which may be stale or beyond what is shown.`);
    }
  }

  #text(message: Uint8Array | undefined): string {
    return messageText(message, this.#schema);
  }
}
