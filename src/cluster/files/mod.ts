/**
 * # cluster/files
 *
 * The files in the cluster directory of a member, in the formats of upstream:
 *
 *     recording.log                RecordingLog      the leadership terms, the snapshots, and their recordings
 *     node-state.dat               NodeStateFile     the last term in which the member voted
 *     cluster-mark.dat             ClusterMarkFile   whether the consensus module runs, its configuration, its errors
 *     cluster-mark-service-0.dat   ClusterMarkFile   the same of a service container
 *     cluster-mark.lnk, ...        where the mark files are, if they have a directory of their own
 *
 * `MemberDirectory` names them and the files that this project adds. `replace-log.ts` sets a log aside, and deletes it.
 *
 * In use:
 *
 *     const log = new RecordingLog(platform, clusterDir, true);
 *     log.appendTerm(recordingId, 0, 0, timestamp);
 *     log.force(fileSyncLevel);
 *     const plan = log.createRecoveryPlan(lookUp, serviceCount, NULL_VALUE);
 *
 * One thread uses an instance. Only opening the mark file of another component blocks.
 */
export { ClusterComponentType } from '../mark-codecs/mod.ts';
export { readClockJump } from './clock-jump.ts';
export {
  ClusterMarkFile,
  type ClusterMarkFileDetails,
  type ClusterMarkFileHeader,
  type ClusterMarkFileOptions,
  readFilledHeader,
} from './cluster-mark-file.ts';
export { type LagNote, readLagNote, writeLagNote } from './lag-note.ts';
export {
  committedLog,
  isForeign,
  type LogHistory,
  liveHistory,
  type Proof,
  prove,
  storedHistory,
} from './log-history.ts';
export {
  beginTimeline,
  describeIdentity,
  type IdentityRecord,
  identityIn,
  identityMismatch,
  type LogIdentity,
  mayShareTimeline,
  mirrorIdentity,
  parseIdentity,
  readIdentity,
  readIdentityRecord,
  writeIdentity,
} from './log-identity.ts';
export { BACKUP_FILES, MemberDirectory } from './member-directory.ts';
export { NodeStateFile } from './node-state-file.ts';
export { RecordingLog } from './recording-log.ts';
export {
  CONSENSUS_MODULE_SERVICE_ID,
  decodeEntry,
  type Entry,
  type EntryFields,
  EntryType,
  formatEntry,
  isValidSnapshot,
  isValidTerm,
  timestampMs,
} from './recording-log-entry.ts';
export type { RecordingExtent, RecordingLookUp, RecoveryLog, RecoveryPlan, Snapshot } from './recovery-plan.ts';
export { type RepairNote, readRepairNote, writeRepairNote } from './repair-note.ts';
export {
  type Aside,
  deleteAsides,
  listAsides,
  moveRecordings,
  recordingsAside,
  recordingsOf,
  setAside,
  writeNote,
} from './replace-log.ts';
export { REPLACEMENT_ADVICE } from './replacement-advice.ts';
export { sealed, unsealed } from './sealed-json.ts';
export { addSkippedCalls } from './skipped-calls.ts';
export {
  areTermMarks,
  findFork,
  formatTermMarks,
  MAX_KEPT_MARKS,
  MAX_SENT_MARKS,
  readTermMarks,
  type TermMark,
  termMark,
} from './term-mark.ts';
export {
  addUndoPoint,
  formatUndoPoints,
  keptUndoPoints,
  parseUndoPoints,
  readUndoPoints,
  type UndoPoint,
  undoWindowMs,
} from './undo-points.ts';
