import {
  AgentTerminationError,
  AtomicBuffer,
  crc32c,
  findOption,
  type IdleStrategy,
  NULL_POSITION,
  NULL_VALUE,
} from '../../agrona/internal.ts';
import { type Image, ImageFragmentAssembler } from '../../client/internal.ts';
import type { Entry } from '../../cluster/files/mod.ts';
import {
  type GivenServiceOptions,
  loadContainerState,
  SERVICE_OPTIONS,
  ServiceReplay,
} from '../../cluster/service/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { MemberFiles, MemoryStream, RecordedStream } from '../../replay/mod.ts';
import { loadService, type ServiceModule } from '../service-module.ts';

/**
 * The stream that receives the messages of the service, with the default term length of IPC. Its memory
 * is allocated on first use.
 */
const OUTBOX = { termLength: 64 * 1024 * 1024, initialTermId: 0, streamId: 1, position: 0 };
const FRAGMENT_LIMIT = 100;
const MAX_KEPT_LENGTH = 64 * 1024;

export interface ReplayRequest {
  readonly service: ServiceModule;
  /** The directory that contains those of the archive and the consensus module. */
  readonly directory: string;
  /** The log position of the snapshot to begin with, or 0; by default the earliest one that is possible. */
  readonly startPosition?: number;
  /** The log position at which to stop; by default the end of the log. */
  readonly endPosition?: number;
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
  /** The final snapshot, up to 64 KB. */
  readonly lastState: readonly Uint8Array[];
}

/**
 * Replays the log of a member to a service, from the beginning, or from the oldest snapshot if the archive no
 * longer has the beginning.
 * @throws AeronError when the files are damaged, or the service does not start
 */
export async function replayMember(platform: Platform, request: ReplayRequest): Promise<ReplayReport> {
  const service = await loadService(request.service);
  const member = new MemberFiles(platform, request.directory);
  try {
    const { clusterDir } = member;
    return new MemberReplay(member, { clusterDir, ...service }, platform).run(request);
  } finally {
    member.close();
  }
}

/** The checksum of the messages of a stream, with copies of the first ones. */
class Digest {
  checksum = 0;
  kept: Uint8Array[] = [];
  #room = MAX_KEPT_LENGTH;

  add(buffer: AtomicBuffer, offset: number, length: number): void {
    this.checksum = crc32c().compute(buffer, offset, length, (this.checksum + length) | 0);
    if (this.#room > 0) {
      this.kept.push(buffer.copyBytes(offset, Math.min(length, this.#room)));
      this.#room -= length;
    }
  }
}

class MemberReplay {
  readonly #member: MemberFiles;
  readonly #serviceId: number;
  readonly #replay: ServiceReplay;
  readonly #outbox: MemoryStream;
  readonly #states: StateAt[] = [];
  #outputs = new Digest();
  readonly #outputAssembler = new ImageFragmentAssembler((buffer, offset, length) =>
    this.#outputs.add(buffer, offset, length),
  );
  /** Work to do while the service waits, besides consuming its messages. */
  #whileWaiting = () => {};
  readonly #idleStrategy: IdleStrategy = {
    alias: 'replay',
    reset: () => {},
    idle: () => {
      this.#takeOutputs();
      this.#whileWaiting();
    },
  };

  constructor(member: MemberFiles, service: GivenServiceOptions, platform: Platform) {
    const sources = { environment: platform.environment };
    this.#member = member;
    this.#serviceId = findOption(SERVICE_OPTIONS, 'serviceId', service, sources) ?? 0;
    this.#outbox = new MemoryStream(OUTBOX, rethrow);
    this.#replay = new ServiceReplay(service, sources, {
      outbox: this.#outbox.publication,
      platform,
      idleStrategy: this.#idleStrategy,
      errorHandler: (error) => this.#onError(error),
      onSnapshot: (logPosition) => void this.#writeState(logPosition),
    });
  }

  run({ startPosition: from, endPosition = Number.MAX_SAFE_INTEGER }: ReplayRequest): ReplayReport {
    const member = this.#member;
    const { logRecordingId } = member;
    const snapshots = member.snapshotsOf(this.#serviceId);
    const earliest = member.catalog.startPosition(logRecordingId) === 0 ? undefined : snapshots[0];
    const first = from === undefined ? earliest : snapshots.find(({ logPosition }) => logPosition === from);
    const startPosition = first?.logPosition ?? 0;
    this.#start(first);
    const log = new RecordedStream(member, logRecordingId, startPosition, (error) => this.#onError(error));
    this.#replay.join(log.image);
    const positions: number[] = [];
    const inputs: number[] = [];
    const outputs: number[] = [];
    let lastInput: Uint8Array = new Uint8Array();
    const onContent = (content: Uint8Array) => {
      lastInput = content;
    };
    while (log.image.position < endPosition && log.feed(1, onContent) > 0) {
      this.#outputs = new Digest();
      this.#replay.poll();
      this.#takeOutputs();
      positions.push(log.image.position);
      inputs.push(checksumOf(lastInput));
      outputs.push(this.#outputs.checksum);
    }
    const lastOutputs = this.#outputs.kept;
    const end = log.image.position;
    const lastState = this.#writeState(end);
    log.close();
    this.#replay.close();
    const recordedStates = snapshots
      .filter(({ logPosition }) => logPosition > startPosition && logPosition <= end)
      .map(({ recordingId, logPosition }) => ({ logPosition, checksum: this.#recordedState(recordingId) }));
    return {
      startPosition,
      positions,
      inputs,
      outputs,
      states: this.#states,
      recordedStates,
      lastInput,
      lastOutputs,
      lastState,
    };
  }

  #start(snapshot: Entry | undefined): void {
    if (snapshot === undefined) {
      this.#replay.start(undefined, { logPosition: 0, leadershipTermId: NULL_VALUE, timestamp: 0n });
      return;
    }
    this.#reading(snapshot.recordingId, (image) => this.#replay.start(image, snapshot));
  }

  /** Streams a recording to `read`, which must wait with the idle strategy. */
  #reading(recordingId: number, read: (image: Image) => void): void {
    const recorded = new RecordedStream(this.#member, recordingId, NULL_POSITION, rethrow);
    const feed = () => void recorded.feed(FRAGMENT_LIMIT);
    feed();
    this.#whileWaiting = feed;
    read(recorded.image);
    this.#whileWaiting = () => {};
    recorded.close();
  }

  /** Returns the state in a snapshot that the member took. */
  #recordedState(recordingId: number): number {
    const digest = new Digest();
    const assembler = new ImageFragmentAssembler((buffer, offset, length) => digest.add(buffer, offset, length));
    this.#reading(recordingId, (image) => {
      loadContainerState(image, this.#idleStrategy);
      while (!image.isEndOfStream) {
        this.#idleStrategy.idle(image.poll(assembler.onFragment, FRAGMENT_LIMIT));
      }
    });
    return digest.checksum;
  }

  /** Makes the service take a snapshot. Returns its first 64 KB. */
  #writeState(logPosition: number): Uint8Array[] {
    const digest = new Digest();
    const stream = new MemoryStream(OUTBOX, rethrow);
    const assembler = new ImageFragmentAssembler((buffer, offset, length) => digest.add(buffer, offset, length));
    const take = () => takeAll(stream, assembler);
    this.#whileWaiting = take;
    this.#replay.writeState(stream.publication);
    this.#whileWaiting = () => {};
    take();
    this.#states.push({ logPosition, checksum: digest.checksum });
    return digest.kept;
  }

  #takeOutputs(): void {
    takeAll(this.#outbox, this.#outputAssembler);
  }

  /** Errors thrown by the service are part of its behaviour, and are compared as well. */
  #onError(error: unknown): void {
    if (error instanceof AgentTerminationError) {
      throw error;
    }
    const text = AtomicBuffer.ofString(String(error));
    this.#outputs.add(text, 0, text.capacity);
  }
}

function takeAll(stream: MemoryStream, assembler: ImageFragmentAssembler): void {
  while (stream.image.poll(assembler.onFragment, FRAGMENT_LIMIT) > 0) {
    stream.release();
  }
}

function checksumOf(bytes: Uint8Array): number {
  return crc32c().compute(AtomicBuffer.copyOf(bytes), 0, bytes.length);
}

function rethrow(error: unknown): never {
  throw error;
}
