/**
 * # cluster/purge
 *
 * Deletes the snapshots and the log that a member no longer needs. The consensus module and the cluster tool share it.
 *
 *     recording log, recordings ──▶ planPurge ── PurgePlan ──▶ purge ── requests ──▶ archive
 *
 * In use, as steps of a procedure:
 *
 *     const plan = planPurge(recordingLog.entries, yield* listRecordings(archive), KEPT_SNAPSHOTS);
 *     const { startPosition, heldRecordingId } = yield* purge(archive, plan);
 */
export { listRecordings, type Purged, purge, purgeUnlessReplayed } from './purge.ts';
export {
  erasedStartFor,
  isOfLog,
  isQuiet,
  KEPT_SNAPSHOTS,
  lengthOf,
  type PurgePlan,
  planPurge,
  SERVICE_SNAPSHOT_STREAM_ID,
  startFor,
} from './purge-plan.ts';
