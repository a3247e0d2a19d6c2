import type { MetricGroup } from './metric-group.ts';
import { renderGroups } from './open-metrics.ts';

interface BackupStatus {
  readonly lagMs: number;
  readonly snapshotLagMs: number;
  readonly failureCount: number;
}

/** Served by the process of the backup, and not by `aeron metrics`. */
export const BACKUP_METRICS: Omit<MetricGroup, 'read'> = {
  title: 'Continuous backup (`aeron backup --follow`)',
  labels: ['store'],
  metrics: [
    {
      name: 'aeron_backup_lag_seconds',
      type: 'gauge',
      help: 'Calls acknowledged longer ago than this can be restored. +Inf until the process has first caught up.',
    },
    {
      name: 'aeron_backup_failures',
      type: 'counter',
      help: 'Failed attempts to read the cluster or to use the store.',
    },
    {
      name: 'aeron_backup_snapshot_lag_seconds',
      type: 'gauge',
      help: 'How long a snapshot has waited for its upload; 0 if the latest one is stored.',
    },
  ],
};

export function renderBackupMetrics(
  store: string,
  status: BackupStatus,
  accept: string | undefined,
): ReturnType<typeof renderGroups> {
  const values = [Math.round(status.lagMs) / 1000, status.failureCount, Math.round(status.snapshotLagMs) / 1000];
  return renderGroups([[BACKUP_METRICS.metrics, values.map((value) => [{ labels: { store }, value }])]], accept);
}
