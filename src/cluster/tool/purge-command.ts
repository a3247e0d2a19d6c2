import { AeronError, type Procedure } from '../../agrona/internal.ts';
import { type AeronArchive, eraseBefore } from '../../archive/client/mod.ts';
import {
  erasedStartFor,
  KEPT_SNAPSHOTS,
  listRecordings,
  type Purged,
  type PurgePlan,
  planPurge,
  purge,
} from '../purge/mod.ts';
import { validateRecordingLog } from './toggles.ts';
import { poll, SUCCESS, type ToolContext, withArchive, withRecordingLog } from './tool-context.ts';

export const DRY_RUN = '--dry-run';

/** Deletes the old snapshots and the old log of a running member, or only says what would go. */
export function purgeCommand(context: ToolContext): number {
  const isDry = context.words.includes(DRY_RUN);
  const entries = withRecordingLog(context, (log) => log.entries);
  if (context.words.some((word) => word !== DRY_RUN)) {
    throw new AeronError('CONFIGURATION', `purge takes only ${DRY_RUN}, not '${context.words.join(' ')}'`);
  }
  return withArchive(context, (archive, aeron) => {
    const run = <T>(steps: Procedure<T>): T =>
      poll(context, aeron, Number.POSITIVE_INFINITY, () => {
        const step = steps.next();
        return step.done === true ? step : undefined;
      })!.value;
    const plan = planPurge(entries, run(listRecordings(archive)), KEPT_SNAPSHOTS);
    const purged = isDry ? withoutReplays(plan) : run(purge(archive, plan, true));
    if (purged.erasure === 'running') {
      run(awaitErased(archive, plan.log!.recordingId, purged.startPosition));
    }
    const gone = describeGone(plan, purged);
    for (const line of gone.length === 0 ? ['Nothing to delete.'] : gone) {
      context.out(gone.length === 0 ? line : `${isDry ? 'Would delete' : 'Deleted'} ${line}.`);
    }
    context.out(describeKept(plan, purged));
    if (isDry && gone.length > 0) {
      context.out('A replay that runs during the purge keeps what it still has to read.');
    }
    // The member has to learn what its archive no longer has.
    return isDry || gone.length === 0 ? SUCCESS : validateRecordingLog(context);
  });
}

function* awaitErased(archive: AeronArchive, recordingId: number, position: number): Procedure {
  while ((yield* eraseBefore(archive, recordingId, position)) > 0) {
    yield;
  }
}

function withoutReplays({ log, neededPosition, snapshots }: PurgePlan): Purged {
  return {
    snapshots,
    startPosition: log === undefined ? 0 : erasedStartFor(log, neededPosition),
    heldRecordingId: undefined,
  };
}

function describeGone({ log }: PurgePlan, { snapshots, startPosition }: Purged): string[] {
  const lengths = new Map<number, number>();
  for (const { logPosition, length } of snapshots) {
    lengths.set(logPosition, (lengths.get(logPosition) ?? 0) + length);
  }
  const from = log?.startPosition ?? 0;
  return [
    ...[...lengths].map(([position, length]) => `the snapshot at position ${position}: ${length} bytes`),
    ...(startPosition > from
      ? [`the log from position ${from} to ${startPosition}: ${startPosition - from} bytes`]
      : []),
  ];
}

function describeKept(
  { keptPositions, log, neededPosition }: PurgePlan,
  { erasure, heldRecordingId, startPosition }: Purged,
): string {
  const kept = `The log from position ${startPosition} is kept`;
  if (heldRecordingId !== undefined) {
    return `${kept} for a running replay of recording ${heldRecordingId}: a member that catches up, a backup or a standby.`;
  }
  const files =
    erasure === 'unsupported'
      ? `, in whole files of ${log?.segmentFileLength} bytes: this archive cannot erase a part of one`
      : '';
  return neededPosition === 0 || log === undefined
    ? `${kept} until there are ${KEPT_SNAPSHOTS} snapshots after its start.`
    : `${kept} for the snapshots at ${keptPositions.join(' and ')}${files}.`;
}
