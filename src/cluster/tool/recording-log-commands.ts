import { NULL_VALUE } from '../../agrona/internal.ts';
import type { AeronArchive } from '../../archive/client/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import {
  beginTimeline,
  CONSENSUS_MODULE_SERVICE_ID,
  type Entry,
  formatEntry,
  isValidSnapshot,
  isValidTerm,
  MemberDirectory,
  type RecordingExtent,
  RecordingLog,
  type RecoveryLog,
  type RecoveryPlan,
  readIdentityRecord,
  type Snapshot,
} from '../files/mod.ts';
import { javaLongMapOrder } from './java-long-map-order.ts';
import { FAILURE, readRecordingLog, SUCCESS, type ToolContext, withArchive, withRecordingLog } from './tool-context.ts';

/** Prints the entries of the recording log, and the index of the entry of each term. */
export function recordingLog(context: ToolContext): number {
  const entries = readRecordingLog(context);
  const terms = new Map<number, number>();
  entries.forEach((entry, index) => {
    if (isValidTerm(entry)) {
      terms.set(entry.leadershipTermId, index);
    }
  });
  const index = javaLongMapOrder([...terms.keys()]).map((term) => `${term}=${terms.get(term)}`);
  context.out(`RecordingLog{entries=[${entries.map(formatEntry).join(', ')}], cacheIndex={${index.join(', ')}}}`);
  return SUCCESS;
}

/** Writes the entries to the file in the order of the log. Fails when they are in this order already. */
export function sortRecordingLog(context: ToolContext): number {
  const { platform, clusterDir } = context;
  const entries = withRecordingLog(context, (log) => [...log.entries]);
  if (entries.every(({ entryIndex }, index) => entryIndex === index)) {
    context.err(`${RecordingLog.FILE_NAME} is in order already.`);
    return FAILURE;
  }
  RecordingLog.rewrite(platform, clusterDir, entries);
  return SUCCESS;
}

/**
 * Replaces the recording log by one that has only the latest snapshots, at position 0. The member then starts a new log
 * from them. The old file is kept as `recording.log.bak`.
 */
export function seedRecordingLog(context: ToolContext): number {
  const { platform, clusterDir } = context;
  const seeds = withRecordingLog(context, ({ entries }) => {
    const mainIndex = entries.findLastIndex(
      (entry) => isValidSnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID,
    );
    const found: Entry[] = [];
    for (let i = mainIndex, serviceId = CONSENSUS_MODULE_SERVICE_ID; i >= 0; i--, serviceId++) {
      const entry = entries[i]!;
      if (!isValidSnapshot(entry) || entry.serviceId !== serviceId) {
        break;
      }
      found.unshift({ ...entry, termBaseLogPosition: 0, logPosition: 0 });
    }
    return found;
  });
  const path = `${clusterDir}/${RecordingLog.FILE_NAME}`;
  platform.files.writeWhole(`${path}.bak`, platform.files.readWhole(path));
  const directory = MemberDirectory.ofCluster(platform.files, clusterDir);
  if (readIdentityRecord(directory).cluster !== undefined) {
    beginTimeline(directory, directory, 0);
  }
  RecordingLog.rewrite(platform, clusterDir, seeds);
  return SUCCESS;
}

/** Marks the latest snapshot as invalid, so that the next start loads the one before it. */
export function invalidateLatestSnapshot(context: ToolContext): number {
  return withRecordingLog(context, (log) => {
    const isDone = log.invalidateLatestSnapshot();
    context.out(` invalidate latest snapshot: ${isDone}`);
    return isDone ? SUCCESS : FAILURE;
  });
}

/** Prints the snapshots that the member would load, and the part of the log that it would replay. */
export function recoveryPlan(context: ToolContext): number | undefined {
  const [word] = context.words;
  if (word === undefined) {
    return undefined;
  }
  const serviceCount = Number(word);
  if (!Number.isInteger(serviceCount) || serviceCount < 0) {
    throw new AeronError('CONFIGURATION', `the number of services must be a whole number, not '${word}'`);
  }
  return withRecordingLog(context, (log) =>
    withArchive(context, (archive) => {
      const lookUp = (recordingId: number) => extentOf(archive, recordingId);
      context.out(formatPlan(log.createRecoveryPlan(lookUp, serviceCount, NULL_VALUE)));
      return SUCCESS;
    }),
  );
}

function extentOf(archive: AeronArchive, recordingId: number): RecordingExtent | undefined {
  let extent: RecordingExtent | undefined;
  archive
    .listRecording(recordingId, (descriptor) => {
      extent = descriptor;
    })
    .block();
  return extent;
}

function formatPlan(plan: RecoveryPlan): string {
  const { snapshots, log, ...positions } = plan;
  const logText = log === undefined ? 'null' : formatLog(log);
  return `RecoveryPlan[${fieldsOf(positions)}, snapshots=[${snapshots.map(formatSnapshot).join(', ')}], log=${logText}]`;
}

function formatSnapshot(snapshot: Snapshot): string {
  return `Snapshot[${fieldsOf(snapshot)}]`;
}

function formatLog(log: RecoveryLog): string {
  const { recordingId, leadershipTermId, termBaseLogPosition, logPosition, startPosition, stopPosition } = log;
  const { initialTermId, termBufferLength, mtuLength, sessionId } = log;
  const positions = { recordingId, leadershipTermId, termBaseLogPosition, logPosition, startPosition, stopPosition };
  return `Log[${fieldsOf({ ...positions, initialTermId, termBufferLength, mtuLength, sessionId })}]`;
}

function fieldsOf(fields: object): string {
  return Object.entries(fields)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
}
