import type { Asking } from '../../cluster/admin/mod.ts';
import type { Release } from '../../kit/code/release/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import type { Connection } from '../connection.ts';
import type { UploadKey } from '../store/mod.ts';
import type { BackupStore } from './backup-store.ts';
import type { BackupEvents } from './events.ts';
import type { LeaderLog } from './leader-log.ts';
import type { Retention } from './retention.ts';
import type { TimelineWriter } from './timeline-writer.ts';

export const POLL_MS = 250;

export type Cluster = Pick<Connection, 'aeron' | 'context' | 'run'>;

/** What the parts of an `Uploader` share. */
export interface UploadJob {
  readonly platform: Platform;
  readonly store: BackupStore<UploadKey>;
  readonly retention: Retention;
  /** Finds the release files of an unsecured cluster, by hash. */
  readonly releases: () => ReadonlyMap<string, () => Release>;
  readonly events: BackupEvents;
  readonly signal: AbortSignal;
  readonly maxBacklogGrowth?: number;
  readonly snapshotTakeoverMs?: number;
}

/** A leader, which may have failed since, and the timeline to which its log is added. */
export interface Session {
  readonly leader: LeaderLog;
  readonly writer: TimelineWriter;
}

/** Also asks the members that the last leader has named, since all of the given ones may have been replaced. */
export function askingOf(
  { aeron, context }: Cluster,
  session: Session | undefined,
  timeoutNs: number = context.clusterBackupResponseTimeoutNs,
): Asking {
  const known = session?.leader.offer.members.all.map(({ endpoints }) => endpoints.consensus) ?? [];
  const timeouts = { clusterBackupResponseTimeoutNs: timeoutNs, clusterBackupProgressTimeoutNs: timeoutNs };
  return { aeron, context: { ...context, ...timeouts, endpoints: [...new Set([...context.endpoints, ...known])] } };
}

export function pause({ platform }: UploadJob): Promise<void> {
  return new Promise((resolve) => platform.scheduler.after(POLL_MS, resolve, { keepAlive: true }));
}

export function monotonicMs({ platform }: UploadJob): number {
  return platform.clock.nanoTime() / 1e6;
}
