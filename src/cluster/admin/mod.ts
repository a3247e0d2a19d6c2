/**
 * # cluster/admin
 *
 * Authenticated requests to the consensus channel of a member, for standbys, tools, and members that copy the log.
 * All of them go through `member-request.ts`.
 */
export { handOver } from './announce-snapshots.ts';
export { type Asking, askMember } from './ask-member.ts';
export { findSource, isOfType, keyAdvice } from './find-source.ts';
export { askLeaderHistory } from './leader-history.ts';
export { describeRecording, MemberArchive } from './member-archive.ts';
export { ADMIN_OPTIONS, type AdminContext, createAdminContext } from './options.ts';
export { type BackupOffer, positionOf, queryBackup, storeOffer } from './query-backup.ts';
export { Questions } from './questions.ts';
export { type ChangeRequest, requestChange } from './request-change.ts';
