import type { RepairNote } from '../../files/mod.ts';

/** All that decides how a member starts. */
export interface StartFacts {
  readonly voterCount: number;
  readonly isAlone: boolean;
  readonly isEmpty: boolean;
  /** Whether it must not found a cluster. */
  readonly joinsCluster: boolean;
  /** Whether a copy was interrupted, so that it has no vote. */
  readonly isCopying: boolean;
  readonly repairNote: RepairNote | undefined;
  /** What it cannot read of the data that a start needs. */
  readonly damage: 'log' | 'snapshot' | undefined;
  /** Whether its code has changed, and must not apply the log that it has missed. */
  readonly needsSnapshot: boolean;
  /** Whether a leader has purged the entries that follow its log. */
  readonly isBehind: boolean;
}

/**
 *     found     it copies from a leader if there is one, and otherwise takes part in the first election of a new cluster
 *     resume    it starts with its own files
 *     copy      it copies from a leader; without one, it does what `otherwise` says
 *     wait      it does not start before it has a copy
 *     refuse    it exits, and keeps its files
 */
export interface StartPlan {
  readonly action: 'found' | 'resume' | 'copy' | 'wait' | 'refuse';
  /** Completes "because". */
  readonly reason: string;
  readonly otherwise?: 'resume' | 'refuse';
  /** Whether it could follow a leader without a copy. */
  readonly canFollow?: boolean;
  /** Whether it gives the other members the time to start and to elect a leader. */
  readonly awaitsOthers?: boolean;
  /** Whether it needs a repair later, if it starts without a copy. */
  readonly isDamaged?: boolean;
}

export function planStart(facts: StartFacts): StartPlan {
  const { damage, isAlone, repairNote } = facts;
  if (facts.isEmpty) {
    return planWithoutLog(facts);
  }
  if (repairNote === 'diverged') {
    return { action: 'refuse', reason: 'it has committed another log than a majority of the members' };
  }
  // With fewer than three members, the others never commit without this one.
  const isDamaged = damage !== undefined || (repairNote === 'damaged' && facts.voterCount >= 3);
  const harm = `its ${damage ?? 'log or its latest snapshot'} is damaged`;
  const outvoted = 'a majority of the members has other content in one entry of its log';
  if (isAlone) {
    return damage !== undefined || repairNote === 'misread'
      ? { action: 'refuse', reason: damage === undefined ? outvoted : harm }
      : { action: 'resume', reason: 'it is the only member' };
  }
  if (repairNote === 'misread') {
    return { action: 'wait', reason: outvoted };
  }
  const otherwise = damage === 'snapshot' ? 'refuse' : 'resume';
  if (facts.isBehind && damage === undefined) {
    const reason = 'it has fallen behind the purged log of the leader';
    return { action: 'copy', reason, otherwise, awaitsOthers: facts.needsSnapshot, isDamaged };
  }
  if (isDamaged || facts.needsSnapshot) {
    const reason = isDamaged ? harm : 'its code has changed, and must not apply the entries that it has missed';
    return { action: 'copy', reason, otherwise, canFollow: damage === undefined, awaitsOthers: true, isDamaged };
  }
  return { action: 'resume', reason: 'its files are intact' };
}

function planWithoutLog({ isAlone, isBehind, isCopying, joinsCluster, repairNote }: StartFacts): StartPlan {
  if (joinsCluster || repairNote === 'emptied') {
    const reason = repairNote === 'emptied' ? 'its data was set aside' : 'it has no data, and joins a running cluster';
    return { action: 'wait', reason };
  }
  if (isAlone) {
    return { action: 'resume', reason: 'it is the only member' };
  }
  return isBehind || isCopying
    ? { action: 'copy', reason: 'it has not finished its first copy', otherwise: 'resume', canFollow: !isBehind }
    : { action: 'found', reason: 'it has no data', canFollow: true };
}
