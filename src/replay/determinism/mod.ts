/** Replays logs in processes of their own, and finds the first entry at which two replays differ. */

export {
  checkMemberSnapshot,
  checkOwnSnapshots,
  MAX_RESTORED_LENGTH,
  type RestoreDifference,
  restorePositions,
} from './check-restores.ts';
export { type Difference, endOf, foreignSnapshots, ReplayComparison, replayInProcess } from './find-difference.ts';
export type { DetailedReport, ReplayReport } from './replay-member.ts';
