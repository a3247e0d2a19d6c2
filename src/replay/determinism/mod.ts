/** Replays logs in processes of their own, and finds the first entry at which two replays differ. */
export { type Difference, endOf, foreignSnapshots, ReplayComparison, replayInProcess } from './find-difference.ts';
export type { ReplayReport } from './replay-member.ts';
