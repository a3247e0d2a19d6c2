export { backupsIn } from './backup-folder.ts';
export { packageRootOf } from './build-release.ts';
export { isCaught, isNamed, propertyOf, walk } from './bundle-syntax.ts';
export { ClusterHealth, type Survey } from './cluster-health.ts';
export { completeBackup } from './complete-backup.ts';
export { parseAddresses } from './connection.ts';
export { type BackupEvents, BackupStore } from './continuous/mod.ts';
export { CredentialFolder } from './credential-folder.ts';
export { cancelWith, deployWith, pendingDeployWith, releasesWith } from './deploy.ts';
export { manageEffects } from './manage-effects.ts';
export * from './mod.ts';
export { copyForReading, followForReading } from './reading-copy.ts';
export { repair } from './repair.ts';
export { type LockRequest, type LockResult, setRestartLock } from './restart-lock.ts';
export { RestartSteps } from './restart-steps.ts';
export { restoreMembers } from './restore.ts';
export { withClient } from './reviewed-deploy.ts';
export { COMPARISON_MS, type RestartedCluster, restartInTurn, untilHealthy } from './rolling-restart.ts';
export { runEsbuild } from './run-esbuild.ts';
export { definitionIn, kitServiceIn, serviceOf } from './service-module.ts';
export { setAside } from './set-aside.ts';
export { skipCall } from './skip-call.ts';
export {
  createBackupKeys,
  describeBackupKeys,
  isStoreUrl,
  openStore,
  parseStoreUrl,
  readRestoreKey,
  readUploadKey,
} from './store/mod.ts';
export { backUpToStore, type ContinuousBackup, prepareContinuousBackup } from './store-backup.ts';
export { hasWrongClock } from './take-backup.ts';
export { type TarEntry, tarOf } from './tar.ts';
export { systemClock, type WaitClock, type Waiter, waitUntil } from './waiter.ts';
