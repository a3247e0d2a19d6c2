import { type Procedure, unlessRefused } from '../../agrona/internal.ts';
import { CATALOG_FILE_NAME, CATALOG_JOURNAL_NAME, Catalog, type RecordingSummary } from '../../archive/server/mod.ts';
import { type Asking, askLeaderHistory } from '../../cluster/admin/mod.ts';
import {
  type Entry,
  isForeign,
  isValidTerm,
  type LogHistory,
  liveHistory,
  type MemberDirectory,
  moveRecordings,
  type Proof,
  prove,
  RecordingLog,
  recordingsAside,
  recordingsOf,
  setAside,
  storedHistory,
} from '../../cluster/files/mod.ts';
import { isOfLog } from '../../cluster/purge/mod.ts';
import type { Platform } from '../../platform/mod.ts';

/** The log of a stopped member, whose files may be damaged. `aeron repair` and the automatic repair set it aside. */
export class StoppedLog {
  readonly #platform: Platform;
  readonly #directory: MemberDirectory;
  /** These two are undefined if their file is unreadable. */
  readonly #entries: readonly Entry[] | undefined;
  readonly #recordings: readonly RecordingSummary[] | undefined;
  readonly #history: LogHistory;

  constructor(platform: Platform, directory: MemberDirectory) {
    this.#platform = platform;
    this.#directory = directory;
    const entries = unlessRefused(() => RecordingLog.read(platform, directory.clusterDir));
    const terms = entries?.filter(isValidTerm) ?? [];
    this.#entries = new Set(terms.map(({ recordingId }) => recordingId)).size === 1 ? entries : undefined;
    this.#recordings = unlessRefused(() => readCatalog(platform, directory.archiveDir));
    const log = this.#entries && this.#recordings?.find(({ recordingId }) => recordingId === terms[0]!.recordingId);
    this.#history = storedHistory(platform, directory, this.#entries, log?.stopPosition);
  }

  /** Returns what is proved of the leader's log, and a sentence if this member may have the only copy of calls. */
  compareWith(leader: LogHistory | undefined): { readonly proof: Proof; readonly doubt?: string } {
    const proof = leader === undefined ? 'unknown' : prove(this.#history, leader);
    if (leader === undefined) {
      const doubt =
        'No leader answers, so this member may have the only copy of the data. Check the addresses and the credentials, and start ' +
        'the other members. If they are lost, use `aeron recover`. One of two members cannot lead alone: make sure that it is intact';
      return { proof, doubt };
    }
    const doubt = isForeign(this.#history, leader)
      ? 'This member has the data of another cluster, or from before a restore. The leader may lack its calls'
      : `The log of the leader lacks entries that this member has committed, up to position ${this.#history.minEnd}. Clients may have ` +
        'got answers to them. If the others were started with wrong directories, stop them, and start them with the right ones';
    return proof === 'lacks' ? { proof, doubt } : { proof };
  }

  /**
   * Returns the folder of the old log. The member copies the leader's at its next start.
   * @param isKept whether the old log stays even if a later proof would release it
   * @throws PlatformError
   */
  setAside(reason: string, isKept: boolean): string {
    const { clock, files } = this.#platform;
    const { archiveDir } = this.#directory;
    const catalog = `${archiveDir}/${CATALOG_FILE_NAME}`;
    const streamOf = (id: number) => this.#recordings?.find(({ recordingId }) => recordingId === id);
    const claimed = recordingsAside(this.#directory);
    const recordingIds = this.#entries
      ? recordingsOf(this.#entries)
      : (this.#recordings ?? []).flatMap((each) =>
          isOfLog(each) && !claimed.includes(each.recordingId) ? each.recordingId : [],
        );
    // An interrupted repair may have taken the log already.
    const hasNone = recordingIds.length === 0 && this.#recordings !== undefined;
    const history = hasNone ? liveHistory({}, 0, 0) : isKept ? undefined : this.#history;
    const { path } = setAside(this.#directory, { reason, timeMs: clock.epochTimeMs(), history, recordingIds });
    if (files.exists(catalog)) {
      // The member moves the rest, because only it knows its stream ids.
      const certain = recordingIds.filter((id) => streamOf(id) === undefined || isOfLog(streamOf(id)!));
      moveRecordings(files, path, archiveDir, certain);
    }
    if (files.exists(catalog) && this.#recordings === undefined) {
      // It is the only index of the application's recordings.
      files.rename(catalog, `${catalog}.damaged-${clock.epochTimeMs()}`);
      files.remove(`${archiveDir}/${CATALOG_JOURNAL_NAME}`);
      files.syncDirectory(archiveDir);
    }
    return path;
  }
}

/**
 * Sets aside the log of a member that has failed to read its files, unless the leader may lack something of it. Returns whether the
 * member can be launched again.
 */
export function* repairFiles(asking: Asking, platform: Platform, directory: MemberDirectory): Procedure<boolean> {
  const leader = yield* askLeaderHistory(asking);
  const log = new StoppedLog(platform, directory);
  const { doubt } = log.compareWith(leader);
  if (doubt !== undefined) {
    platform.environment.warn(`this member keeps its files. ${doubt}`);
    return false;
  }
  const path = log.setAside('its files were unreadable', false);
  platform.environment.warn(`this member copies the data of the leader. Its old log is in ${path}`);
  return true;
}

function readCatalog(platform: Platform, archiveDir: string): RecordingSummary[] {
  const catalog = Catalog.openForTool({ platform, archiveDir });
  try {
    const recordings: RecordingSummary[] = [];
    catalog.forEach((entry) => void (entry.isValid && recordings.push(entry.summary())));
    return recordings;
  } finally {
    catalog.close();
  }
}
