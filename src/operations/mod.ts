/**
 * # operations
 *
 * Administers a cluster from a program. The `aeron` commands for members, backups, recovery and rolling upgrades only
 * parse arguments and print what these functions return.
 *
 *     const admin = new ClusterAdmin({ members: ['a:9000', 'b:9000', 'c:9000'] });
 *     await admin.backup({ to: 'backups', keep: { age: '30d' } });
 *     await restore({ from: 'backups', to: 'data/ledger-0' });
 *
 * @module aeron-ts/admin
 */
export type { MigrationReport } from '../kit/host/mod.ts';
export type { BackupInfo } from './backup-folder.ts';
export { type BuildOptions, type BuiltRelease, buildRelease } from './build-release.ts';
export { type ChangeOptions, ClusterAdmin, type ClusterStatus } from './cluster-admin.ts';
export type { Health } from './cluster-health.ts';
export type { AdminOptions } from './connection.ts';
export type { ReleaseInfo, RollbackOptions, SwitchOptions, SwitchResult } from './deploy.ts';
export { type RecoverOptions, type RecoverResult, recover } from './recover.ts';
export { type RestoreOptions, type RestoreResult, restore } from './restore.ts';
export type { DeployOptions, DeployResult } from './reviewed-deploy.ts';
export type { RolloutOptions } from './rollout.ts';
export type { BackupOptions, BackupResult, TakenBackup } from './take-backup.ts';
