/**
 * # operations/backup
 *
 * Copies a running cluster into a directory like that of a stopped member, and makes members from one. It uses only
 * `Platform`, so it also runs in the simulation.
 */
export { ArchiveCopy } from './archive-copy.ts';
export { type ClusterCopy, chooseStart, copyFromCluster } from './copy-from-cluster.ts';
export { readLog, readRecording } from './read-log.ts';
export { readState, type SavedState, serviceIn, withWholeLog, writeRecordingLog } from './saved-state.ts';
export { copyState, syncTree, writeMember } from './write-member.ts';
