import { NULL_VALUE } from '../../agrona/internal.ts';
import { AeronError, type Platform } from '../../platform/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  compareEntries,
  type Entry,
  type EntryFields,
  EntryType,
  isAnySnapshot,
  isValidSnapshot,
  isValidTerm,
  MAX_ENDPOINT_LENGTH,
} from './recording-log-entry.ts';
import { RecordingLogFile, rewriteRecordingLog } from './recording-log-file.ts';
import {
  createRecoveryPlan,
  type RecordingLookUp,
  type RecoveryPlan,
  type Snapshot,
  toSnapshot,
} from './recovery-plan.ts';
import { REPLACEMENT_ADVICE } from './replacement-advice.ts';

/**
 * The history of a member's log: its leadership terms, with the positions at which they began and ended, and its
 * snapshots. The entries are sorted, so that the latest state is the last snapshot and the log after it.
 *
 *     term 0 --- term 1 -- snapshot --------- term 2 ---------- snapshot --- ...
 *
 * An entry is written at once, and is durable after `force`. One thread uses an instance; other processes may read the
 * file. It has the format of upstream's `RecordingLog`.
 */
export class RecordingLog {
  static readonly FILE_NAME = 'recording.log';

  private readonly platform: Platform;
  private readonly clusterDir: string;
  private file: RecordingLogFile;
  private sorted: Entry[] = [];
  private readonly termIndexes = new Map<number, number>();
  private termRecordingId = NULL_VALUE;

  /**
   * Opens the file in a cluster directory.
   * @param createNew whether to make the file if it does not exist
   * @throws AeronError INVALID_RECORDING_LOG when it is damaged; PlatformError ENOENT and others
   */
  constructor(platform: Platform, clusterDir: string, createNew: boolean) {
    this.platform = platform;
    this.clusterDir = clusterDir;
    this.file = new RecordingLogFile(platform, clusterDir, RecordingLog.FILE_NAME, createNew ? 'create' : 'r+');
    try {
      this.reload();
    } catch (error) {
      this.file.close();
      throw error;
    }
  }

  /**
   * Replaces the file by one with the given entries in the given order, or removes it when there are none. The file
   * must not be open elsewhere.
   */
  static rewrite(
    platform: Platform,
    clusterDir: string,
    entries: readonly Omit<Entry, 'filePosition' | 'entryIndex'>[],
  ): void {
    rewriteRecordingLog(platform, clusterDir, RecordingLog.FILE_NAME, entries);
  }

  /**
   * Reads the entries in the order of the log, for observers, who cannot write to the file.
   * @throws AeronError INVALID_RECORDING_LOG when it is damaged; PlatformError ENOENT and others
   */
  static read(platform: Platform, clusterDir: string): readonly Entry[] {
    const file = new RecordingLogFile(platform, clusterDir, RecordingLog.FILE_NAME, 'r');
    try {
      return file.readAll().sort(compareEntries);
    } finally {
      file.close();
    }
  }

  /** Checks that the snapshot of a standby is valid for an entry. @throws AeronError INVALID_STANDBY_SNAPSHOT */
  static checkStandbySnapshot({ recordingId, serviceId }: Snapshot, archiveEndpoint: string): void {
    if (recordingId < 0 || serviceId < CONSENSUS_MODULE_SERVICE_ID || !isEndpoint(archiveEndpoint)) {
      throw new AeronError(
        'INVALID_STANDBY_SNAPSHOT',
        'a standby snapshot needs a recordingId of 0 or more, ' +
          `a serviceId of ${CONSENSUS_MODULE_SERVICE_ID} or more, and an archiveEndpoint of 1 to ${MAX_ENDPOINT_LENGTH} ` +
          `printable characters, not recordingId=${recordingId} serviceId=${serviceId} ` +
          `archiveEndpoint=${archiveEndpoint.slice(0, 100)} (${archiveEndpoint.length})`,
      );
    }
  }

  /** All entries in the order of the log, including invalid ones. */
  get entries(): readonly Entry[] {
    return this.sorted;
  }

  /** The index that the next entry will have. */
  get nextEntryIndex(): number {
    return this.file.nextEntryIndex;
  }

  /** Reads the file again. @throws AeronError INVALID_RECORDING_LOG */
  reload(): void {
    const entries = this.file.readAll();
    for (const entry of entries) {
      if (entry.type === EntryType.TERM) {
        this.checkTermRecordingId(entry.recordingId);
      }
    }
    this.sorted = entries.sort(compareEntries);
    this.indexTerms();
  }

  /** Replaces all entries. After a crash, the file has either the old ones or the new ones. @throws PlatformError */
  replaceAll(entries: readonly EntryFields[]): void {
    this.replaceFile(entries.map((fields) => ({ ...fields, isValid: true })));
  }

  /** Removes entries. After a crash, the file has either all of them or none. @throws PlatformError */
  remove(isRemoved: (entry: Entry) => boolean): void {
    if (this.sorted.some(isRemoved)) {
      this.replaceFile(this.sorted.filter((entry) => !isRemoved(entry)));
    }
  }

  /** Syncs the file to the device. Level 0 does nothing, 1 syncs the data, 2 also the metadata of the file. */
  force(fileSyncLevel: number): void {
    if (fileSyncLevel > 0) {
      this.file.sync(fileSyncLevel > 1);
    }
  }

  close(): void {
    this.file.close();
  }

  /** The id of the recording that has the log; -1 when there is no term yet. */
  findLastTermRecordingId(): number {
    return this.findLastTerm()?.recordingId ?? NULL_VALUE;
  }

  findLastTerm(): Entry | undefined {
    return this.sorted.findLast(isValidTerm);
  }

  findTermEntry(leadershipTermId: number): Entry | undefined {
    const index = this.termIndexes.get(leadershipTermId);
    return index === undefined ? undefined : this.sorted[index];
  }

  /** @throws AeronError UNKNOWN_TERM */
  getTermEntry(leadershipTermId: number): Entry {
    const entry = this.findTermEntry(leadershipTermId);
    if (entry === undefined) {
      throw new AeronError('UNKNOWN_TERM', `unknown leadershipTermId=${leadershipTermId}`);
    }
    return entry;
  }

  isUnknown(leadershipTermId: number): boolean {
    return !this.termIndexes.has(leadershipTermId);
  }

  /** The timestamp of the entry of a term; -1 when the term is unknown. */
  getTermTimestamp(leadershipTermId: number): bigint {
    return this.findTermEntry(leadershipTermId)?.timestamp ?? BigInt(NULL_VALUE);
  }

  /** The latest snapshot of a service, or of the consensus module (-1), that belongs to a complete set. */
  getLatestSnapshot(serviceId: number): Entry | undefined {
    for (let i = this.sorted.length - 1; i >= 0; i--) {
      const entry = this.sorted[i]!;
      if (isValidSnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID) {
        const snapshot = this.sorted[i - (serviceId + 1)];
        if (snapshot !== undefined && isValidSnapshot(snapshot) && snapshot.serviceId === serviceId) {
          return snapshot;
        }
      }
    }
    return undefined;
  }

  /**
   * The latest snapshots at or before a position, or the earliest ones when there are none; undefined when there are no
   * snapshots at all. They are in descending order of the service ids, that of the consensus module last.
   */
  findSnapshotAtOrBeforeOrLowest(logPosition: number, serviceCount: number): Snapshot[] | undefined {
    const isWhole = (entry: Entry, index: number): boolean =>
      isValidSnapshot(entry) &&
      entry.serviceId === CONSENSUS_MODULE_SERVICE_ID &&
      this.areServicesBefore(index, serviceCount);
    let index = this.sorted.findLastIndex((entry, i) => entry.logPosition <= logPosition && isWhole(entry, i));
    if (index === -1) {
      index = this.sorted.findIndex(isWhole);
    }
    return index === -1 ? undefined : this.sorted.slice(index - serviceCount, index + 1).map(toSnapshot);
  }

  /** The latest complete standby snapshot of each archive, by its endpoint. That of the consensus module comes first. */
  latestStandbySnapshots(serviceCount: number): Map<string, Entry[]> {
    const byArchive = new Map<string, Map<number, Entry[]>>();
    for (const entry of this.sorted.toReversed()) {
      if (entry.isValid && entry.type === EntryType.STANDBY_SNAPSHOT) {
        const byPosition = getOrPut(byArchive, entry.archiveEndpoint!, () => new Map<number, Entry[]>());
        getOrPut(byPosition, entry.logPosition, () => []).push(entry);
      }
    }
    const latest = new Map<string, Entry[]>();
    for (const [endpoint, byPosition] of byArchive) {
      const whole = [...byPosition].filter(([, entries]) => entries.length === serviceCount + 1);
      if (whole.length > 0) {
        latest.set(endpoint, whole.reduce((a, b) => (b[0] > a[0] ? b : a))[1]);
      }
    }
    return latest;
  }

  /**
   * Creates the plan for restoring the latest state: the snapshots to load, and the part of the log to replay.
   * @param lookUp looks up a recording in the archive of this member
   * @param replicatedRecordingId for a member without entries: the log that it has copied from another member; -1 for
   *   none
   * @throws AeronError UNKNOWN_RECORDING when the archive does not have the log, INVALID_RECORDING_LOG
   */
  createRecoveryPlan(lookUp: RecordingLookUp, serviceCount: number, replicatedRecordingId: number): RecoveryPlan {
    return createRecoveryPlan(this.sorted, lookUp, serviceCount, replicatedRecordingId);
  }

  /**
   * Appends a leadership term. The previous one ends where this one begins.
   * @throws AeronError DUPLICATE_TERM, RECORDING_MISMATCH when the log is another recording; PlatformError
   */
  appendTerm(recordingId: number, leadershipTermId: number, termBaseLogPosition: number, timestamp: bigint): void {
    checkRecordingId(recordingId);
    this.checkTermRecordingId(recordingId);
    if (!this.isUnknown(leadershipTermId)) {
      throw new AeronError('DUPLICATE_TERM', `duplicate TERM entry for leadershipTermId=${leadershipTermId}`);
    }
    if (!this.isUnknown(leadershipTermId - 1)) {
      this.commitLogPosition(leadershipTermId - 1, termBaseLogPosition);
    }
    this.append({
      type: EntryType.TERM,
      recordingId,
      leadershipTermId,
      termBaseLogPosition,
      logPosition: this.findTermEntry(leadershipTermId + 1)?.termBaseLogPosition ?? NULL_VALUE,
      timestamp,
      serviceId: NULL_VALUE,
      archiveEndpoint: undefined,
    });
  }

  /** Appends a snapshot, or replaces an invalid one of the same state. */
  appendSnapshot(snapshot: Snapshot): void {
    this.appendOrRestore({ ...snapshot, type: EntryType.SNAPSHOT, archiveEndpoint: undefined });
  }

  /** Appends the snapshot of a standby. @throws AeronError INVALID_STANDBY_SNAPSHOT */
  appendStandbySnapshot(snapshot: Snapshot, archiveEndpoint: string): void {
    RecordingLog.checkStandbySnapshot(snapshot, archiveEndpoint);
    this.appendOrRestore({ ...snapshot, type: EntryType.STANDBY_SNAPSHOT, archiveEndpoint });
  }

  /** Writes the position at which a term ended. @throws AeronError UNKNOWN_TERM */
  commitLogPosition(leadershipTermId: number, logPosition: number): void {
    const entry = this.getTermEntry(leadershipTermId);
    if (entry.logPosition !== logPosition) {
      this.file.writeLogPosition(entry, logPosition);
      this.sorted[this.termIndexes.get(leadershipTermId)!] = { ...entry, logPosition };
    }
  }

  /**
   * Invalidates the latest snapshot, and those of standby nodes at the same position, so that the next start loads an
   * earlier one.
   * @returns false when there was none
   * @throws AeronError UNKNOWN_TERM when the term of the snapshot is not in the log
   */
  invalidateLatestSnapshot(): boolean {
    const isMain = (entry: Entry) =>
      entry.isValid && isAnySnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID;
    const mains = this.sorted.filter(isMain);
    const logPosition = mains.reduce((highest, entry) => Math.max(highest, entry.logPosition), NULL_VALUE);
    const latest = mains.filter((entry) => entry.logPosition === logPosition);
    for (const { leadershipTermId } of latest) {
      if (this.isUnknown(leadershipTermId)) {
        throw new AeronError('UNKNOWN_TERM', `no matching term for snapshot: leadershipTermId=${leadershipTermId}`);
      }
    }
    for (const entry of latest) {
      this.invalidateSnapshot(this.sorted.indexOf(entry));
    }
    return latest.length > 0;
  }

  /** Invalidates the entry of a term, which can then be appended again. @throws AeronError UNKNOWN_TERM */
  invalidateTerm(leadershipTermId: number): void {
    this.invalidateEntry(this.sorted.indexOf(this.getTermEntry(leadershipTermId)));
  }

  /** Invalidates one entry of `entries`. */
  invalidateEntry(index: number): void {
    const entry = this.sorted[index]!;
    this.file.writeInvalid(entry);
    this.sorted[index] = { ...entry, isValid: false };
    this.indexTerms();
  }

  private replaceFile(entries: readonly Omit<Entry, 'filePosition' | 'entryIndex'>[]): void {
    const { clusterDir, platform } = this;
    this.file.close();
    try {
      RecordingLog.rewrite(platform, clusterDir, entries);
    } finally {
      // Also after a failure: a file that was not read would be appended to at its beginning.
      this.file = new RecordingLogFile(platform, clusterDir, RecordingLog.FILE_NAME, 'create');
      this.termRecordingId = NULL_VALUE;
      this.reload();
    }
  }

  /** Invalidates the snapshot of the consensus module at the index, and those of the services before it. */
  private invalidateSnapshot(mainIndex: number): void {
    let serviceId = CONSENSUS_MODULE_SERVICE_ID;
    for (let i = mainIndex; i >= 0; i--, serviceId++) {
      const entry = this.sorted[i]!;
      if (!entry.isValid || !isAnySnapshot(entry) || entry.serviceId !== serviceId) {
        return;
      }
      this.invalidateEntry(i);
    }
  }

  private areServicesBefore(mainIndex: number, serviceCount: number): boolean {
    const main = this.sorted[mainIndex]!;
    const services = this.sorted.slice(Math.max(0, mainIndex - serviceCount), mainIndex);
    return (
      services.length === serviceCount &&
      services.every(
        ({ type, leadershipTermId, logPosition }) =>
          type === EntryType.SNAPSHOT && leadershipTermId === main.leadershipTermId && logPosition === main.logPosition,
      )
    );
  }

  private appendOrRestore(fields: EntryFields): void {
    checkRecordingId(fields.recordingId);
    const index = this.sorted.findLastIndex(
      (entry) =>
        !entry.isValid &&
        entry.type === fields.type &&
        entry.archiveEndpoint === fields.archiveEndpoint &&
        entry.leadershipTermId === fields.leadershipTermId &&
        entry.termBaseLogPosition === fields.termBaseLogPosition &&
        entry.logPosition === fields.logPosition &&
        entry.serviceId === fields.serviceId,
    );
    if (index === -1) {
      this.append(fields);
    } else {
      const { entryIndex, filePosition } = this.sorted[index]!;
      const entry: Entry = { ...fields, isValid: true, entryIndex, filePosition };
      this.file.overwrite(entry);
      this.sorted[index] = entry;
    }
  }

  private append(fields: EntryFields): void {
    const entry = this.file.append({ ...fields, isValid: true });
    const before = this.sorted.findLastIndex((other) => compareEntries(entry, other) >= 0);
    this.sorted.splice(before + 1, 0, entry);
    this.indexTerms();
  }

  private indexTerms(): void {
    this.termIndexes.clear();
    this.sorted.forEach((entry, index) => {
      if (isValidTerm(entry)) {
        this.termIndexes.set(entry.leadershipTermId, index);
      }
    });
  }

  private checkTermRecordingId(recordingId: number): void {
    if (recordingId === NULL_VALUE) {
      throw new AeronError(
        'RECORDING_MISMATCH',
        `${this.clusterDir}/${RecordingLog.FILE_NAME}: invalid recordingId=${recordingId} in a term; the file is damaged. ${REPLACEMENT_ADVICE}`,
      );
    }
    if (this.termRecordingId === NULL_VALUE) {
      this.termRecordingId = recordingId;
    } else if (recordingId !== this.termRecordingId) {
      throw new AeronError(
        'RECORDING_MISMATCH',
        `${this.clusterDir}/${RecordingLog.FILE_NAME}: invalid TERM recordingId=${recordingId}, ` +
          `expected recordingId=${this.termRecordingId}; the file is damaged, or belongs to another archive. ${REPLACEMENT_ADVICE}`,
      );
    }
  }
}

/** Whether the text is printable ASCII, which has as many bytes as characters, and not too long. */
function isEndpoint(text: string): boolean {
  return text.length <= MAX_ENDPOINT_LENGTH && /^[!-~]+$/.test(text);
}

function checkRecordingId(recordingId: number): void {
  if (recordingId === NULL_VALUE) {
    throw new AeronError('RECORDING_MISMATCH', `invalid recordingId=${recordingId}`);
  }
}

function getOrPut<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  const value = map.get(key) ?? make();
  map.set(key, value);
  return value;
}
