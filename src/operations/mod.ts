/**
 * # operations
 *
 * What the commands of operators do with a cluster and with the files of its members. It needs parts of the archive and of the
 * consensus module. So it is not a part of `launch`, which every program loads.
 *
 *     cluster-operator   asks running members who they are, and for changes
 *     backup/            copies a running cluster into a directory like that of a stopped member, and makes members out of one
 */
export { copyFromCluster } from './backup/copy-from-cluster.ts';
export { readRecording } from './backup/read-log.ts';
export { readState, type SavedState } from './backup/saved-state.ts';
export { writeMember } from './backup/write-member.ts';
export { ClusterOperator, type ListedMembers } from './cluster-operator.ts';
