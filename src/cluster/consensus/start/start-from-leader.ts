import { AeronError, type ErrorHandler, messageOf, type Procedure, SECOND_NS } from '../../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../../archive/client/mod.ts';
import { ClusterError, ClusterEvent } from '../../protocol/mod.ts';
import type { SelfRepair } from '../member/self-repair.ts';
import type { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import { awaitInvitation } from './await-invitation.ts';
import { type CopyParts, copyFromLeader } from './copy-from-leader.ts';
import { type ReadFacts, readFacts } from './facts.ts';
import type { DamageParts } from './find-damage.ts';
import { type FoundLeader, findLeader, watchLeader } from './find-leader.ts';
import { planStart, type StartPlan } from './plan.ts';

const FIRST_PAUSE_NS: number = SECOND_NS / 4;
const MAX_PAUSE_NS: number = 8 * SECOND_NS;
/** How long a member tries to copy before it follows the leader with its damaged files. */
const PERSISTENCE_NS: number = 60 * SECOND_NS;
/** A shorter lack of space is no reason to delete the old data before the copy. */
const LACK_OF_ROOM_NS: number = 10 * SECOND_NS;

interface StartParts extends CopyParts, DamageParts {
  readonly consensus: ConsensusAdapter;
  readonly repair: SelfRepair;
  readonly report: ErrorHandler;
}

/** 'failed' means that there is a leader, and that copying from it does not work. */
type Outcome = 'copied' | 'no leader' | 'failed';

/**
 * Gives a member the files that it starts with: its own, or a copy of the leader's.
 *
 *     readFacts ─▶ planStart ─▶ found | resume | copy | wait | refuse
 *
 * A member without a log that starts without a copy catches up in the election, without a vote: see `VotingRight`.
 *
 * @throws ClusterError MEMBERS_DIFFER; INVALID_SNAPSHOT when its snapshots are damaged and there is no leader to copy from;
 *   DAMAGED_LOG when the only member of a cluster cannot read its log
 */
export function* startFromLeader(parts: StartParts): Procedure<void> {
  const { admission, context, oldLogs, repair, report } = parts;
  const { directory } = context;
  admission.onFilesOpened();
  yield* oldLogs.settle();
  const facts = yield* readFacts(parts);
  const plan = planStart(facts);
  if (plan.action === 'refuse') {
    const advice =
      'Keep its data, because it may have the only copy of calls that were answered, and see "A member cannot follow" in ' +
      'docs/operate/troubleshooting.md';
    throw facts.repairNote === 'diverged' || facts.damageError === undefined
      ? new ClusterError('MEMBERS_DIFFER', `this member refuses to start, because ${plan.reason}. ${advice}`)
      : facts.damageError;
  }
  const isRepair = plan.action !== 'resume' && (!facts.isEmpty || facts.repairNote === 'emptied');
  if (isRepair) {
    const what = plan.action === 'wait' ? 'waits for' : 'looks for';
    const damage = facts.damageError?.message;
    const details = damage === undefined ? '' : `: no action is needed if it finds one. Only if it does not: ${damage}`;
    report(new ClusterEvent(`this member ${what} a leader to copy from, because ${plan.reason}${details}`));
  }
  const outcome = plan.action === 'resume' ? undefined : yield* copyWithRetries(parts, plan, facts);
  directory.replace('copy-from-leader.json', undefined);
  if (outcome === 'copied' || plan.isDamaged !== true) {
    directory.replace('needs-repair', undefined);
  } else {
    repair.onStartedDamaged(outcome === 'failed');
  }
  if (outcome === 'copied') {
    // If the position remains in this file, the service learns that there was no copy.
    directory.replace('needs-snapshot', facts.needsSnapshot ? 'copied' : undefined);
    yield* oldLogs.settle();
    if (isRepair) {
      const what = facts.isBehind ? 'the latest snapshot' : 'log and snapshots';
      report(new ClusterEvent(`this member has copied ${what} from the leader, because ${plan.reason}`));
    }
  } else if (plan.otherwise === 'refuse') {
    throw facts.damageError;
  } else if (facts.isAlone && facts.needsSnapshot) {
    directory.replace('needs-snapshot', 'alone');
  }
}

/**
 * Tries to copy, each time from the member that leads then. A member that cannot follow never gives up while there is a leader.
 * Without one, the others may need its vote.
 */
function* copyWithRetries(parts: StartParts, plan: StartPlan, facts: ReadFacts): Procedure<Outcome> {
  const { context, core, oldLogs, report } = parts;
  const searchEndNs = core.nowNs + (plan.awaitsOthers ? context.startupCanvassTimeoutNs + context.joinTimeoutNs : 0);
  const giveUpNs = plan.isDamaged ? core.nowNs + PERSISTENCE_NS : searchEndNs;
  let source = yield* notedLeader(parts, facts);
  let fullSinceNs = Number.POSITIVE_INFINITY;
  for (let pauseNs = FIRST_PAUSE_NS; ; pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS)) {
    const isJoining = plan.action === 'wait' && facts.isEmpty;
    source ??= isJoining ? yield* awaitInvitation(parts, facts.repairNote === 'emptied') : undefined;
    const leader = source ?? (yield* findLeader(parts));
    source = undefined;
    if (leader === undefined) {
      // One of two members is never invited, because the other cannot lead without it.
      if (isJoining || (plan.action !== 'wait' && core.nowNs >= searchEndNs)) {
        return 'no leader';
      }
      continue;
    }
    let isHopeless = false;
    try {
      const lacksRoom = core.nowNs - fullSinceNs >= LACK_OF_ROOM_NS;
      yield* oldLogs.settle();
      yield* copyFromLeader(parts, leader, {
        reason: plan.reason,
        snapshotPosition: facts.snapshotPosition,
        lacksRoom,
      });
      return 'copied';
    } catch (cause) {
      isHopeless = AeronError.hasCode(cause, 'MEMBERS_DIFFER');
      fullSinceNs = isLackOfRoom(parts, cause) ? Math.min(fullSinceNs, core.nowNs) : Number.POSITIVE_INFINITY;
      // A leader that is short of space deletes a snapshot as soon as it has the next one, also while it is being copied.
      const isOutdated = cause instanceof ArchiveError && cause.errorCode === ArchiveErrorCode.UNKNOWN_RECORDING;
      if (!isOutdated || pauseNs === MAX_PAUSE_NS) {
        const why = messageOf(cause);
        report(new ClusterEvent(`this member could not copy log and snapshots from the leader: ${why}`, { cause }));
        const isOver = core.nowNs >= giveUpNs || AeronError.hasCode(cause, 'BACKUP_REFUSED');
        if (plan.canFollow && isOver && !isHopeless) {
          return 'failed';
        }
      }
    }
    yield* removeFailedCopies(parts);
    // Each request keeps the leader from purging, and only another leader can have what this one lacks.
    yield* watchLeader(parts, leader, isHopeless ? Number.POSITIVE_INFINITY : pauseNs);
  }
}

/**
 * Returns the member that has told this one to copy. It need not lead any more: without this one, it may have no quorum. Its snapshot
 * is committed, so it is as good as that of a leader.
 */
function* notedLeader(parts: StartParts, { lagNote }: ReadFacts): Procedure<FoundLeader | undefined> {
  const isKnown = (): boolean => lagNote !== undefined && parts.roster.find(lagNote.leaderMemberId) !== undefined;
  // A member that was added while this one was away introduces itself.
  const leader = lagNote === undefined || isKnown() ? undefined : yield* findLeader(parts);
  return leader ?? (isKnown() ? lagNote : undefined);
}

function isLackOfRoom({ context }: StartParts, error: unknown): boolean {
  return (
    (error instanceof ArchiveError && error.errorCode === ArchiveErrorCode.STORAGE_SPACE) ||
    /\b(ENOSPC|EDQUOT)\b/.test(messageOf(error)) ||
    context.platform.files.usableSpace(context.clusterDir) <= context.lowStorageSpaceThreshold
  );
}

/** The next attempt needs their space. */
function* removeFailedCopies({ background, report }: StartParts): Procedure<void> {
  while (!background.isEmpty) {
    try {
      background.step();
    } catch (error) {
      report(error);
    }
    yield;
  }
}
