import { AeronError, AeronEvent, AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { MemberDirectory, timestampMs } from '../../files/mod.ts';
import { ClusterRole } from '../../protocol/mod.ts';
import { hasUnseenResults } from '../comparison/result-dispute.ts';
import { EntryResults, mix, NO_RESULTS, UNKNOWN_RESULTS } from '../state/entry-results.ts';
import type { ResultComparison } from '../state/entry-sums.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';
import { DigestJournal } from './digest-journal.ts';
import { snapshotPositions } from './snapshot-positions.ts';

export const OVERRIDE_VARIABLE = 'AERON_ACCEPT_CHANGED_REPLAY';
const RECORDS_PER_SEGMENT = 64 * 1024;
/** Only the comparison of members includes errors: the journals of earlier versions lack them. */
const THROWN: number = 0x7468_726f;
/** The low half of a record whose high half covers only the reply to the sender. */
const PARTIAL: number = 0x7061;
/** Part of the hash by which members know that they run the same program. */
const COMPARISON_FORMAT: number = 2;

export interface ReplayCheckOptions {
  /** Identifies the code of the service. */
  readonly code: string;
  /** The code that may change results; by default `OVERRIDE_VARIABLE`. */
  readonly accepted?: string | undefined;
  /** A 32-bit hash of the code without its data files. */
  readonly program?: number;
  /** 'warn' by default. */
  readonly compareResults?: ResultComparison | undefined;
  /** What the guard has noticed while the service was constructed. */
  readonly warning?: Error | undefined;
}

/** The file `replay-results`. */
interface Note {
  /** The code that this member has last served with. */
  readonly code: string;
  /** Set while the journal may have records that are not on the disk. */
  readonly bootId?: string | undefined;
  /** Records before this position, or all without it, are of 0.6.0 or earlier, and may depend on the role. */
  readonly exactFrom?: number | undefined;
}

/**
 * Keeps changed code from giving a member another past. It records a hash of the results of each entry, and compares a replay with
 * those. Unchanged code only gets a warning, because its replies may contain the clock or the role, unless results are
 * enforced. For changed code:
 *
 *     an entry has other results than its record              ─▶ the member refuses to serve
 *     an entry has no record, and a power cut may have lost it ─▶ the same
 *     an entry has no record, and a snapshot follows it        ─▶ the member copies the leader's snapshot, which earlier code took
 *     an entry precedes a stop that deferred its snapshot      ─▶ the member has the leader take that snapshot, and copies it
 *
 * If that last copy finds no leader, the member verifies its replay, and tries the copy again where it would otherwise refuse.
 */
export class ReplayCheck {
  readonly results = new EntryResults();
  readonly #cluster: ServiceCluster;
  readonly #sums: ServiceCluster['sums'];
  readonly #code: string;
  readonly #accepted: string | undefined;
  /** Set if this start has not copied the snapshot that the last one asked for; 'alone' if there is no other member. */
  readonly #copyOutcome: string | undefined;
  /** Whether it has. The others may take a snapshot during every copy, so one copy has to be enough. */
  readonly #hasCopied: boolean;
  /** The position of the last stop, if it left the snapshot to a quorum of other members. */
  readonly #deferredAt: number | undefined;
  readonly #directory: MemberDirectory;
  readonly #journal: DigestJournal;
  readonly #bootId: string;
  readonly #startMs: number;
  #note: Note;
  #mayHaveLostRecords: boolean;
  /** Whether the journal has results that the other members have overruled, and no client has seen. */
  readonly #isOverruled: boolean;
  #acceptedAt: number | undefined;
  /** Whether the member has reached entries that are newer than its start. From there on, it only records. */
  #isLive = false;
  #isNoted = false;
  #isAtEnd = false;
  #hasUnverified = false;
  #hasWarned = false;
  /** Whether a stopping member has its last snapshot. */
  #isFinished = false;
  #time = 0n;
  #timeMs = 0;

  constructor(cluster: ServiceCluster, { code, accepted, program = 0 }: ReplayCheckOptions) {
    const { clock, environment, files, processes } = cluster.aeron.context.platform;
    const { clusterDir } = cluster.context;
    this.#cluster = cluster;
    this.#sums = cluster.compareResults === 'off' ? undefined : cluster.sums;
    if (this.#sums !== undefined) {
      this.#sums.program = mix(program, COMPARISON_FORMAT);
    }
    this.#code = code;
    this.#accepted = (accepted ?? environment.get(OVERRIDE_VARIABLE))?.trim();
    this.#directory = MemberDirectory.ofCluster(files, clusterDir);
    this.#isOverruled = hasUnseenResults(this.#directory);
    const outcome = this.#directory.read('needs-snapshot');
    this.#hasCopied = outcome === 'copied';
    this.#copyOutcome = this.#hasCopied ? undefined : outcome;
    this.#directory.replace('needs-snapshot', undefined);
    this.#deferredAt =
      this.#copyOutcome === 'alone' ? undefined : Number(this.#directory.read('deferred-snapshot')) || undefined;
    // `invalidate-latest-snapshot` makes a member start from the snapshot before the latest one.
    const neededFrom = (): number => snapshotPositions(cluster).at(-2) ?? 0;
    this.#journal = new DigestJournal(files, this.#directory.path('results'), neededFrom, RECORDS_PER_SEGMENT);
    this.#bootId = processes.bootId;
    this.#startMs = clock.epochTimeMs();
    this.#note = readNote(this.#directory) ?? { code, exactFrom: 0 };
    this.#mayHaveLostRecords = (this.#note.bootId ?? this.#bootId) !== this.#bootId;
    if (this.#mayHaveLostRecords && this.#note.code === code) {
      cluster.onCaughtUp = () => unguarded(() => this.#onRecordedAgain());
    }
  }

  /** @throws AgentTerminationError if the snapshot that changed code cannot load is older than the last stop */
  onStartFailure(error: unknown): void {
    if (this.#isDeferred && this.#copyOutcome === undefined) {
      throw this.#copy(
        `the code of the service has changed, and cannot start from before its last stop: ${messageOf(error)}`,
      );
    }
  }

  /** @throws AgentTerminationError if the member must not serve, or cannot write its journal */
  afterEntry(callback: string, hasThrown: boolean = false): void {
    const reply = this.results.senderReply();
    const hash = this.results.take();
    const { isSilenced, logPosition, role, time } = this.#cluster;
    this.#sums?.addResults(
      hash === UNKNOWN_RESULTS ? undefined : hasThrown ? mix(hash, THROWN) : hash,
      role === ClusterRole.LEADER && !isSilenced,
      reply === UNKNOWN_RESULTS ? undefined : reply,
    );
    if (time !== this.#time) {
      this.#time = time;
      this.#timeMs = timestampMs(time);
    }
    try {
      if (!this.#isLive) {
        unguarded(() => this.#catchUp(callback, hash, reply));
      } else if (!this.#isFinished || role === ClusterRole.LEADER) {
        this.#journal.write(logPosition, this.#timeMs, recordOf(hash, reply));
      }
    } catch (cause) {
      throw cause instanceof AgentTerminationError
        ? cause
        : new AgentTerminationError(`the results of the service cannot be recorded: ${messageOf(cause)}`, { cause });
    }
  }

  /** @throws AgentTerminationError if the other members may have another state at this snapshot */
  beforeSnapshot(): void {
    const { isClosing, logPosition, time } = this.#cluster;
    const timeMs = timestampMs(time);
    const isMissed = this.#hasUnverified && !this.#isLive && timeMs < this.#startMs && this.#copyOutcome !== 'alone';
    if (isMissed && !this.#hasCopied && typeof this.#recorded(timeMs) !== 'number') {
      const what = `it has missed entries before log position ${logPosition}, which other code has answered`;
      // No override helps here: this member alone would have another state.
      if (this.#copyOutcome !== undefined) {
        throw this.#refusal(
          `${what}, and it has found no leader to copy a snapshot from`,
          'Start it again when the other members serve. If they cannot without it, start all with the previous code',
        );
      }
      throw this.#copy(`the code of the service has changed, and ${what}`);
    }
    // A changed setting does not count as code, but must not give this member another state than those that have the snapshot.
    if (
      this.#hasWarned &&
      !this.#isLive &&
      logPosition > (this.#deferredAt ?? logPosition) &&
      this.#copyOutcome === undefined
    ) {
      throw this.#copy('this member has replayed its log to other results');
    }
    this.afterEntry('onTakeSnapshot');
    // What a stopping follower applies after this is no different from what it misses while it is down.
    this.#isFinished = isClosing;
  }

  close(): void {
    this.#journal.close();
    if (this.#isNoted) {
      this.#journal.syncAll();
      this.#write({ code: this.#code, exactFrom: this.#note.exactFrom });
    }
  }

  /** The times of entries may not show that: there may be no new one, or this member's clock may be ahead. */
  #onRecordedAgain(): void {
    if (!this.#isNoted) {
      this.#write({ ...this.#note, bootId: this.#bootId });
      this.#mayHaveLostRecords = false;
    }
  }

  #catchUp(callback: string, hash: number, reply: number): void {
    const { logPosition, role } = this.#cluster;
    const timeMs = this.#timeMs;
    const isChanged = this.#note.code !== this.#code;
    const entry = (): string => `${callback} at log position ${logPosition} (${new Date(timeMs).toISOString()})`;
    if (this.#isDeferred) {
      if (this.#copyOutcome === undefined) {
        throw this.#copy('the code of the service has changed since this member stopped');
      }
      this.#hasUnverified = true;
    }
    const recorded = this.#recorded(timeMs);
    if (typeof recorded === 'number') {
      if (contradicts(recorded, hash, reply)) {
        this.#onDifference(`${entry()} gives other replies, timers or service messages than before`, isChanged);
      }
      if (!this.#isAtEnd) {
        return;
      }
    }
    this.#isLive = timeMs >= this.#startMs || role === ClusterRole.LEADER;
    if (isChanged && !this.#isLive) {
      // Other code may have answered this entry, so these results are no evidence.
      this.#hasUnverified ||= hash !== NO_RESULTS || callback === 'onSessionMessage' || callback === 'onTimerEvent';
      if (this.#hasUnverified && this.#mayHaveLostRecords) {
        this.#refuseUnlessAccepted(`the machine went down before it had stored the results of ${entry()}`);
      }
      return;
    }
    if (this.#isLive && !this.#cluster.isClosing) {
      this.#directory.replace('deferred-snapshot', undefined);
    }
    if (!this.#isNoted && (this.#isLive || !this.#mayHaveLostRecords)) {
      if (this.#acceptedAt !== undefined) {
        this.#journal.truncate(this.#acceptedAt);
      }
      this.#write({ code: this.#code, bootId: this.#bootId, exactFrom: this.#note.exactFrom ?? logPosition });
      this.#isNoted = true;
    }
    this.#journal.write(logPosition, timeMs, recordOf(hash, reply));
  }

  #onDifference(what: string, isChanged: boolean): void {
    if (isChanged) {
      this.#refuseUnlessAccepted(what);
    } else if (this.#isOverruled) {
      this.#forgetFrom(this.#cluster.logPosition);
    } else if (
      this.#cluster.compareResults === 'enforce' &&
      this.#cluster.logPosition >= (this.#note.exactFrom ?? Infinity)
    ) {
      this.#refuseOtherSettings(what);
    } else if (!this.#hasWarned) {
      this.#hasWarned = true;
      const cause = 'Its replies depend on the clock or the role, or it reads settings or files that have changed';
      this.#cluster.errorHandler(new AeronEvent('ANSWERS_CHANGED', `with unchanged code, ${what}. ${cause}`));
    }
  }

  #refuseOtherSettings(what: string): void {
    const { errorHandler, logPosition, memberId } = this.#cluster;
    // It names the entry, so that a forgotten variable accepts no later change.
    const value = `${this.#code}-${logPosition}`;
    if (this.#accepted !== value) {
      const cause = new AeronError(
        'ANSWERS_CHANGED',
        `member ${memberId} refuses to serve: with unchanged code, ${what}. Start it with its previous settings and files. To change ` +
          'those, stop all members with SIGTERM first, which takes a snapshot. Or, to replace confirmed results, start it once with ' +
          `${OVERRIDE_VARIABLE}=${value}`,
      );
      throw new AgentTerminationError(`${cause.code}: ${cause.message}`, { cause });
    }
    errorHandler(
      new AeronEvent(
        'ANSWERS_CHANGED',
        `member ${memberId} rewrites its past, as ${OVERRIDE_VARIABLE} allows: ${what}`,
      ),
    );
    this.#forgetFrom(logPosition);
  }

  #forgetFrom(logPosition: number): void {
    this.#journal.truncate(logPosition);
    this.#isAtEnd = true;
  }

  #refuseUnlessAccepted(what: string): void {
    const { errorHandler, logPosition, memberId } = this.#cluster;
    const override = `${OVERRIDE_VARIABLE}=${this.#code}`;
    if (this.#accepted !== this.#code) {
      const mismatch = this.#accepted ? `The given value '${this.#accepted}' does not name this code. ` : '';
      throw this.#refusal(
        what,
        `${mismatch}To keep the past, start all members with the previous code, wait until they serve, stop them with SIGTERM, which ` +
          'takes a snapshot, and then start this code. If the other members already serve with this code, run `aeron repair` for this ' +
          `one. Or, to replace confirmed results with those of this code, start once with ${override}`,
      );
    }
    if (this.#acceptedAt === undefined) {
      this.#acceptedAt = logPosition;
      this.#hasUnverified = true;
      errorHandler(
        new AeronEvent('ANSWERS_CHANGED', `member ${memberId} rewrites its past, as ${override} allows: ${what}`),
      );
    }
  }

  /** Whether changed code is at a position that a snapshot at the last stop would have covered. */
  get #isDeferred(): boolean {
    return this.#note.code !== this.#code && this.#cluster.logPosition <= (this.#deferredAt ?? -1);
  }

  #copy(reason: string, advice: string = ''): AgentTerminationError {
    this.#directory.replace('needs-snapshot', `${Math.max(this.#cluster.logPosition, this.#deferredAt ?? 0)}`);
    return new AgentTerminationError(`${reason}; it copies the latest snapshot${advice}`, {
      cause: new AeronError('FALLEN_BEHIND', 'the missed entries need other code'),
    });
  }

  #refusal(what: string, advice: string): AgentTerminationError {
    if (this.#deferredAt !== undefined) {
      return this.#copy(
        `the code of the service has changed, and ${what}`,
        ' when the other members serve. Start them. If they cannot serve without this member, start all with the previous code',
      );
    }
    const cause = new AeronError(
      'ANSWERS_CHANGED',
      `member ${this.#cluster.memberId} refuses to serve: the code of the service has changed, and ${what}. The log and the ` +
        `snapshots are intact. ${advice}`,
    );
    return new AgentTerminationError(`${cause.code}: ${cause.message}`, { cause });
  }

  #recorded(timeMs: number): number | 'gap' | 'end' {
    const recorded = this.#isAtEnd ? 'end' : this.#journal.read(this.#cluster.logPosition, timeMs);
    this.#isAtEnd = recorded === 'end';
    return recorded;
  }

  #write(note: Note): void {
    this.#directory.replace('replay-results', JSON.stringify(note));
    this.#note = note;
  }
}

function recordOf(hash: number, reply: number): number {
  return hash !== UNKNOWN_RESULTS || reply === UNKNOWN_RESULTS ? hash : (reply & ~0xffff) | PARTIAL;
}

function contradicts(recorded: number, hash: number, reply: number): boolean {
  const own = (recorded & 0xffff) === PARTIAL ? recordOf(UNKNOWN_RESULTS, reply) : hash;
  return recorded !== hash && recorded !== own && recorded !== UNKNOWN_RESULTS && own !== UNKNOWN_RESULTS;
}

/** A damaged note counts as one of other code. */
function readNote(directory: MemberDirectory): Note | undefined {
  const text = directory.read('replay-results');
  try {
    return text === undefined ? undefined : { code: '', ...JSON.parse(text) };
  } catch {
    return { code: '' };
  }
}
