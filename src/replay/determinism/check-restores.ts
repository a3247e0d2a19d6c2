import { MIB, messageOf } from '../../agrona/internal.ts';
import { endOf, firstDifference } from './find-difference.ts';
import type { DetailedReport, ReplayRequest } from './replay-member.ts';

/** Each takes a new process, because the service may have state in its modules. */
const MAX_RESTORES = 16;
/** For all restores together. */
export const MAX_RESTORED_LENGTH: number = 256 * MIB;

type Part = Omit<ReplayRequest, 'service' | 'directory'>;
type Replay = (part: Part) => Promise<DetailedReport>;

/** How a service that has loaded a snapshot differs from one that has kept running. */
export interface RestoreDifference {
  /** The position of the last snapshot that it has loaded. */
  readonly restoredAt: number;
  readonly logPosition: number;
  readonly what: 'answers' | 'state';
  /** The running service and the restored one, up to `logPosition`; or why the snapshot cannot be loaded. */
  readonly replays: readonly [DetailedReport, DetailedReport] | string;
}

/** The positions at which `checkOwnSnapshots` restores. There are none if the state is too large. */
export function restorePositions({ applied, stateLength }: DetailedReport): number[] {
  const count = Math.min(applied.length, MAX_RESTORES, Math.floor(MAX_RESTORED_LENGTH / Math.max(1, stateLength)));
  return Array.from({ length: count }, (_, i) => applied[Math.floor(((i + 0.5) * applied.length) / count)]!);
}

/**
 * Replays the log again, and replaces the service at several positions by one that has loaded its snapshot. What a snapshot omits
 * stays lost, so any later entry can show it.
 */
export async function checkOwnSnapshots(replay: Replay, whole: DetailedReport): Promise<RestoreDifference | undefined> {
  const [first, ...later] = restorePositions(whole);
  let before = await replay({ endPosition: first!, savesState: true });
  for (const endPosition of [...later, endOf(whole)]) {
    const result = await checkPart(
      replay,
      whole,
      { from: before.saved!, endPosition, savesState: true },
      endOf(before),
    );
    if ('what' in result) {
      return result;
    }
    before = result;
  }
  return undefined;
}

/** Checks that the service continues alike from a snapshot of the member. */
export async function checkMemberSnapshot(
  replay: Replay,
  whole: DetailedReport,
  startPosition: number,
): Promise<RestoreDifference | undefined> {
  const result = await checkPart(replay, whole, { startPosition, endPosition: endOf(whole) }, startPosition);
  return 'what' in result ? result : undefined;
}

async function checkPart(
  replay: Replay,
  whole: DetailedReport,
  part: Part,
  restoredAt: number,
): Promise<DetailedReport | RestoreDifference> {
  const upTo = async (logPosition: number, what: RestoreDifference['what']): Promise<RestoreDifference> => ({
    restoredAt,
    logPosition,
    what,
    replays: await Promise.all([replay({ endPosition: logPosition }), replay({ ...part, endPosition: logPosition })]),
  });
  let report: DetailedReport;
  try {
    report = await replay(part);
  } catch (error) {
    return { restoredAt, logPosition: restoredAt, what: 'state', replays: messageOf(error) };
  }
  if (part.from !== undefined && report.loadedSum !== part.from.sum) {
    return upTo(restoredAt, 'state');
  }
  const difference = firstDifference(whole, report);
  if (difference !== undefined) {
    return upTo(difference.logPosition, 'answers');
  }
  return endOf(report) === endOf(whole) && report.stateSum !== whole.stateSum ? upTo(endOf(whole), 'state') : report;
}
