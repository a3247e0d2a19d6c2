import { AeronError, AgentTerminationError, AtomicBuffer, crc32c, findOption } from '../../agrona/internal.ts';
import { ClusterMarkFile } from '../../cluster/files/mod.ts';
import { type GivenServiceOptions, SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import { MessageHeaderDecoder, SnapshotPageDecoder } from '../../kit/codecs/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { loadService, type ServiceModule } from '../../threads/mod.ts';
import { LogCopy, MemberFiles, type SavedService } from '../mod.ts';
import { ReplyComparison, type ReplyReport } from './recorded-replies.ts';
import { TimerCheck, type TimerReport } from './timer-check.ts';

const MAX_KEPT_LENGTH = 64 * 1024;
const MAX_KEPT_PAGES_LENGTH = 32 * 1024 * 1024;

export interface ReplayRequest {
  readonly service: ServiceModule;
  /** The directory that contains those of the archive and the consensus module. */
  readonly directory: string;
  /** The log position of the snapshot to begin with, or 0; by default the earliest one that is possible. */
  readonly startPosition?: number;
  /** The log position at which to stop; by default the end of the log. */
  readonly endPosition?: number;
  /** Begins with the `saved` of another replay instead. */
  readonly from?: SavedState;
  readonly savesState?: boolean;
  /** Archives with recordings of the egress, for `DetailedReport.replies`. */
  readonly egress?: readonly string[] | undefined;
}

interface SavedState extends SavedService {
  /** See `DetailedReport.stateSum`. */
  readonly sum: number;
}

/** The state of the service at a log position, as a checksum of its snapshot. */
export interface StateAt {
  readonly logPosition: number;
  readonly checksum: number;
}

/** The behaviour of a service during a replay. The same service and log always give the same report. */
export interface ReplayReport {
  /** The log position at which the replay started: 0, or that of a snapshot. */
  readonly startPosition: number;
  /** The log position after each frame. */
  readonly positions: readonly number[];
  /** The checksum of each frame. */
  readonly inputs: readonly number[];
  /** A checksum of the messages sent and the errors thrown by the service after each frame. */
  readonly outputs: readonly number[];
  /** The states at the positions of snapshots, followed by the final state. */
  readonly states: readonly StateAt[];
  /** The states in the snapshots that the member itself took. */
  readonly recordedStates: readonly StateAt[];
  /** The last frame, and the messages and errors of the service after it. */
  readonly lastInput: Uint8Array;
  readonly lastOutputs: readonly Uint8Array[];
  /** The final snapshot, up to 64 KB, and up to 32 MB of the pages of tables. */
  readonly lastState: readonly Uint8Array[];
}

/** Also has what is needed to compare a service with the member, and with one that has loaded a snapshot. */
export interface DetailedReport extends ReplayReport {
  /** The positions at which an entry for the service ends. */
  readonly applied: readonly number[];
  /** Like `lastState`, for the member's last snapshot in the replayed log. */
  readonly lastRecordedState: readonly Uint8Array[];
  readonly takesSnapshots: boolean;
  /** The length of the final snapshot, in bytes. */
  readonly stateLength: number;
  /** A checksum of it that ignores the order of the messages, because loading a collection may change that. */
  readonly stateSum: number;
  /** With `from`: the same for a snapshot right after the start. */
  readonly loadedSum: number | undefined;
  readonly saved: SavedState | undefined;
  readonly replies: ReplyReport | undefined;
  /** Undefined for a member with several services, each of which gets the timers of all. */
  readonly timers: TimerReport | undefined;
}

/**
 * Replays the log of a member to a service, from the beginning, or from the oldest snapshot if the archive no
 * longer has the beginning.
 * @throws AeronError when the files are damaged, or the service does not start
 */
export async function replayMember(platform: Platform, request: ReplayRequest): Promise<DetailedReport> {
  const service = await loadService(request.service);
  using member = new MemberFiles(platform, request.directory);
  try {
    const serviceId = findOption(SERVICE_OPTIONS, 'serviceId', service, platform) ?? 0;
    return replay(platform, member, { clusterDir: member.clusterDir, ...service, serviceId }, request);
  } catch (error) {
    throw error instanceof AgentTerminationError && AeronError.hasCode(error.cause, 'ANSWERS_CHANGED')
      ? error.cause
      : error;
  }
}

/** The checksum of the messages of a stream, with copies of the first ones. */
class Digest {
  checksum = 0;
  kept: Uint8Array[] = [];
  #room = MAX_KEPT_LENGTH;

  readonly add = (buffer: AtomicBuffer, offset: number, length: number): void => {
    this.checksum = crc32c().compute(buffer, offset, length, (this.checksum + length) | 0);
    if (this.#room > 0) {
      this.kept.push(buffer.copyBytes(offset, Math.min(length, this.#room)));
      this.#room -= length;
    }
  };
}

/**
 * The digest of a snapshot. Its checksum ends at the pages of the kit's tables, whose layout depends on when a member has
 * restarted. What precedes them has a hash of their rows.
 */
class StateDigest extends Digest {
  readonly #header = new MessageHeaderDecoder();
  readonly #page = new SnapshotPageDecoder();
  #pagesLength = 0;
  length: number = 0;
  sum: number = 0;
  /** If set, it gets all messages. */
  all: Uint8Array[] | undefined = undefined;

  readonly onMessage = (buffer: AtomicBuffer, offset: number, length: number): void => {
    this.length += length;
    this.sum = (this.sum + crc32c().compute(buffer, offset, length, length)) | 0;
    this.all?.push(buffer.copyBytes(offset, length));
    const isPage =
      length >= MessageHeaderDecoder.ENCODED_LENGTH && this.#page.wrapAndApplyHeader(buffer, offset, this.#header);
    if (!isPage && this.#pagesLength === 0) {
      this.add(buffer, offset, length);
      return;
    }
    this.#pagesLength += length;
    if (this.#pagesLength <= MAX_KEPT_PAGES_LENGTH) {
      this.kept.push(buffer.copyBytes(offset, length));
    }
  };
}

function replay(
  platform: Platform,
  member: MemberFiles,
  service: GivenServiceOptions & { readonly serviceId: number },
  request: ReplayRequest,
): DetailedReport {
  const snapshots = member.snapshotsOf(service.serviceId);
  const earliest = member.catalog.startPosition(member.logRecordingId) === 0 ? 0 : snapshots[0]?.logPosition;
  const { from, egress, endPosition = Infinity } = request;
  const startPosition = from?.container.logPosition ?? request.startPosition ?? earliest ?? 0;
  const [positions, applied, inputs, outputs]: [number[], number[], number[], number[]] = [[], [], [], []];
  const states: StateAt[] = [];
  const replies = egress && new ReplyComparison();
  const timers = new TimerCheck(startPosition === 0);
  const isAlone =
    ClusterMarkFile.findServiceMarkFiles(platform, member.clusterDir).length <= 1 &&
    member.entries.every(({ serviceId }) => serviceId < 1);
  let output = new Digest();
  let input: AtomicBuffer | undefined;
  let lastInput: Uint8Array = new Uint8Array();
  // Errors thrown by the service are part of its behaviour, and are compared as well. The advice comes once per process.
  const onError = (error: unknown) => {
    if (!AeronError.hasCode(error, 'SERVICE_SILENT')) {
      const text = AtomicBuffer.ofString(String(error));
      output.add(text, 0, text.capacity);
    }
  };
  const takeState = (all?: Uint8Array[]): StateDigest => {
    const digest = Object.assign(new StateDigest(), { all });
    copy.writeState(digest.onMessage);
    return digest;
  };
  const copy: LogCopy = new LogCopy(platform, member, service, onError, from ?? startPosition, {
    onFrame(content) {
      input = content && AtomicBuffer.copyOf(content);
      input && timers.onEntry(input);
      lastInput = content ?? lastInput;
      output = new Digest();
    },
    onOutput(buffer, offset, length) {
      output.add(buffer, offset, length);
      timers.onOutput(buffer, offset);
    },
    onReply(buffer, offset, length) {
      output.add(buffer, offset, length);
      replies?.add(copy.cluster.logPosition, buffer, offset, length);
    },
    onSnapshot: (logPosition) => void states.push({ logPosition, checksum: takeState().checksum }),
  });
  try {
    const { cluster } = copy;
    const startTime = cluster.time;
    const loadedSum = from && takeState().sum;
    while (copy.position < endPosition && copy.step()) {
      positions.push(copy.position);
      inputs.push(input === undefined ? 0 : crc32c().compute(input, 0, input.capacity));
      outputs.push(output.checksum);
      if (cluster.logPosition === copy.position) {
        applied.push(copy.position);
      }
      replies?.noteStreams(cluster.clientSessions);
    }
    const state = takeState(request.savesState ? [] : undefined);
    states.push({ logPosition: copy.position, checksum: state.checksum });
    let lastRecordedState: readonly Uint8Array[] = [];
    const recordedStates = snapshots
      .filter(({ logPosition }) => logPosition > startPosition && logPosition <= copy.position)
      .map(({ recordingId, logPosition }) => {
        const digest = new StateDigest();
        copy.readState(member, recordingId, digest.onMessage);
        lastRecordedState = digest.kept;
        return { logPosition, checksum: digest.checksum };
      });
    return {
      startPosition,
      positions,
      applied,
      inputs,
      outputs,
      states,
      recordedStates,
      lastInput,
      lastOutputs: output.kept,
      lastState: state.kept,
      lastRecordedState,
      takesSnapshots: service.clusteredService?.onTakeSnapshot !== undefined,
      stateLength: state.length,
      stateSum: state.sum,
      loadedSum,
      timers: isAlone ? timers.report : undefined,
      saved: state.all && { container: copy.containerState, messages: state.all, sum: state.sum },
      replies: replies?.compare(platform, egress!, [startTime, cluster.time]),
    };
  } finally {
    copy.close();
  }
}
