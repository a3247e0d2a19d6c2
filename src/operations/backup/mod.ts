/**
 * # operations/backup
 *
 * Copies a running cluster into a directory like that of a stopped member, and makes members from one. It uses only
 * `Platform`, so it also runs in the simulation.
 */
export { copyFromCluster } from './copy-from-cluster.ts';
export { readState, type SavedState, serviceIn } from './saved-state.ts';
export { writeMember } from './write-member.ts';
