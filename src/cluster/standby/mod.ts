/**
 * # cluster/standby
 *
 * A copy beside the log. It follows what a cluster has committed, from the archive of one member after the other, and
 * has no vote. It uses only upstream's protocol, so the members may be of any implementation.
 *
 *     member ── BackupResponse ──▶ LogFollower ──▶ StandbyLog ──▶ archive of the standby, recording.log
 *     its archive ── replays ────▶                                   │ replay
 *                                                                    ▼
 *     members ◀── StandbySnapshot ── handOver ◀── ServiceFeed ◀──▶ service containers, if there are any
 *
 * Without services, it is upstream's `ClusterBackup`. With them, it takes the snapshots that the log requests, using the
 * parts with which a consensus module does so. docs/operate/standbys.md is the guide.
 */
export { CommitBound } from './commit-bound.ts';
export { createStandbyContext, type StandbyContext } from './context.ts';
export { shareMember } from './followed-members.ts';
export { type ClusterBackupEventsListener, STANDBY_OPTIONS, type StandbyOptions } from './options.ts';
export { StandbyEngine } from './standby-engine.ts';
