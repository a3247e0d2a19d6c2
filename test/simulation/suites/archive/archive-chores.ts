import { SECOND_NS } from '../../../../src/agrona/internal.ts';
import { ArchiveError, type ReplayParams, SourceLocation } from '../../../../src/archive/client/mod.ts';
import type { Subscription } from '../../../../src/client/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import type { ArchiveChore, ArchiveFault, ArchiveRound, ArchiveScenario } from './archive-scenario.ts';
import { type ArchiveSite, CONTROL_CHANNEL, RECORDED_STREAM_ID, TERM_LENGTH } from './archive-site.ts';
import type { RecordedTruth } from './recorded-truth.ts';

const CONTROL_STREAM_ID = 10;
const REPLAY_STREAM_ID = 35;
/** How long to watch a replay that must not make progress. */
const WATCH_NS = SECOND_NS / 20;
/** The interval at which to check whether a copy is complete. */
const LOOK_INTERVAL_NS = SECOND_NS / 50;
/** The type id of a counter that nothing else uses. */
const LIMIT_TYPE_ID = 1001;
/** A short recording without faults. */
const QUIET_ROUND: ArchiveRound = {
  extends: false,
  messages: 20,
  maxLength: 1000,
  zeros: 0,
  fault: { kind: 'none' },
  faultNs: 1000,
  borderLength: undefined,
  purges: false,
  flipsBit: false,
  interruption: undefined,
};

/** The functions of the run that chores use. */
interface Recorder {
  /** Makes a new recording that begins at this position. */
  record(round: ArchiveRound, position: number): RecordedTruth;
  /** Checks a recording that is not active. */
  check(truth: RecordedTruth): void;
}

/**
 * Performs administrative tasks on recordings while a fault happens. Afterwards, each task must be either
 * complete, or have had no effect.
 */
export class ArchiveChores {
  readonly #site: ArchiveSite;
  readonly #scenario: ArchiveScenario;
  readonly #truths: RecordedTruth[];
  readonly #recorder: Recorder;
  readonly #draw: Draw;

  /** @param truths all recordings, to which chores add, and from which they remove */
  constructor(site: ArchiveSite, scenario: ArchiveScenario, truths: RecordedTruth[], recorder: Recorder) {
    this.#site = site;
    this.#scenario = scenario;
    this.#truths = truths;
    this.#recorder = recorder;
    this.#draw = Draw.seeded(scenario.seed, 'archive-chores');
  }

  /** Returns the recording that was changed; undefined when there was none for this chore. */
  play(chore: ArchiveChore, fault: ArchiveFault): RecordedTruth | undefined {
    const candidates = this.#truths.filter((truth) => this.#isFor(chore, truth));
    if (candidates.length === 0) {
      return undefined;
    }
    // Most failures need a recording with several files.
    const long = candidates.filter((candidate) => this.#bordersIn(candidate).length > 0);
    const truth = this.#draw.pick(long.length > 0 && this.#draw.chance(0.7) ? long : candidates);
    this.#site.story.visit(`chore: ${chore}`);
    switch (chore) {
      case 'truncate':
        return this.#truncate(truth, this.#draw.pick(this.#endsIn(truth)), fault);
      case 'purge segments':
      case 'delete segments':
        return this.#moveStart(truth, chore, fault);
      case 'attach segments':
        return this.#attach(truth, fault);
      case 'migrate':
        return this.#migrate(truth, fault);
      case 'purge':
        return this.#purge(truth, fault);
      case 'replicate':
        return this.#replicate(truth, fault);
      case 'replay a part':
        return this.#replayPart(truth);
      case 'replay to a limit':
        return this.#replayToLimit(truth);
      case 'purge under a replay':
        return this.#purgeUnderReplay(truth);
      case 'extend elsewhere':
        return this.#extendElsewhere(truth);
    }
  }

  #isFor(chore: ArchiveChore, truth: RecordedTruth): boolean {
    switch (chore) {
      case 'purge segments':
      case 'delete segments':
      case 'attach segments':
      case 'migrate':
        return this.#bordersIn(truth).length > 0;
      case 'purge under a replay':
        // A replay can send a whole term before anything is read, and no longer needs its segment then.
        return this.#scenario.segmentFileLength > TERM_LENGTH && this.#bordersIn(truth).length > 0;
      case 'replay to a limit':
        return truth.count > 0 && !this.#scenario.isRemote;
      default:
        return truth.count > 0;
    }
  }

  /** Positions at which a recording can be cut: ends of messages, and of terms. */
  #endsIn(truth: RecordedTruth): readonly number[] {
    const borders = this.#bordersIn(truth);
    return this.#draw.chance(0.3) && borders.length > 0 ? borders : [truth.startPosition, ...truth.endPositions];
  }

  /** Positions of segment boundaries after the first segment. */
  #bordersIn({ startPosition, stopPosition }: RecordedTruth): number[] {
    const { segmentFileLength } = this.#scenario;
    const first = Math.floor(startPosition / segmentFileLength) + 1;
    const count = Math.floor(stopPosition / segmentFileLength) - first + 1;
    return Array.from({ length: Math.max(0, count) }, (_, i) => (first + i) * segmentFileLength);
  }

  /** Sends requests while a fault happens, and then repairs everything. Returns whether all requests were answered. */
  #under(fault: ArchiveFault, what: string, requests: () => void): boolean {
    const site = this.#site;
    site.story.tell(what);
    let isStruck = fault.kind === 'kill' || (fault.kind === 'crash' && fault.at !== undefined);
    if (isStruck) {
      site.strike(fault);
    } else {
      site.world.after(this.#draw.magnitude(10_000, 5_000_000), () => {
        isStruck = true;
        site.strike(fault);
      });
    }
    let isAnswered = true;
    try {
      requests();
    } catch (error) {
      if (!site.isExcused(error, fault)) {
        throw error;
      }
      isAnswered = false;
      site.story.tell(`the client has an error: ${(error as Error).message.split('\n')[0]}`);
    }
    // An operation that was answered must be durable, even if the power fails at that moment.
    site.world.runUntil(() => isStruck, SECOND_NS);
    site.strikeAtLast(fault);
    site.becomeSound();
    return isAnswered;
  }

  #truncate(truth: RecordedTruth, position: number, fault: ArchiveFault): RecordedTruth {
    const { recordingId, stopPosition } = truth;
    const isDone = this.#under(fault, `recording ${recordingId} is truncated at ${position}`, () =>
      this.#site.archive.truncateRecording(recordingId, position).block(),
    );
    const actual = this.#site.archive.getStopPosition(recordingId).block();
    if (actual !== position && (isDone || actual !== stopPosition)) {
      truth.fail(`ends at ${actual} after it was truncated from ${stopPosition} to ${position}`);
    }
    truth.truncateAt(actual);
    truth.hasLeftovers ||= fault.kind !== 'none';
    return truth;
  }

  /** Purges the first segments, at once or in two steps. */
  #moveStart(truth: RecordedTruth, chore: 'purge segments' | 'delete segments', fault: ArchiveFault): RecordedTruth {
    const { recordingId, startPosition } = truth;
    const position = this.#draw.pick(this.#bordersIn(truth));
    const isDone = this.#under(fault, `recording ${recordingId} loses its segments before ${position}`, () => {
      const { archive } = this.#site;
      if (chore === 'purge segments') {
        archive.purgeSegments(recordingId, position).block();
      } else {
        archive.detachSegments(recordingId, position).block();
        archive.deleteDetachedSegments(recordingId).block();
      }
    });
    const actual = this.#site.archive.getStartPosition(recordingId).block();
    if (actual !== position && (isDone || actual !== startPosition)) {
      truth.fail(`starts at ${actual} after its segments from ${startPosition} to ${position} were purged`);
    }
    truth.startAt(actual);
    return truth;
  }

  /** Detaches the first segments, and attaches them again. Nothing may be missing afterwards. */
  #attach(truth: RecordedTruth, fault: ArchiveFault): RecordedTruth {
    const { recordingId } = truth;
    const position = this.#draw.pick(this.#bordersIn(truth));
    this.#under(fault, `the segments of recording ${recordingId} before ${position} are detached and attached`, () => {
      this.#site.archive.detachSegments(recordingId, position).block();
      this.#site.archive.attachSegments(recordingId).block();
    });
    this.#site.archive.attachSegments(recordingId).block();
    return truth;
  }

  /** Truncates a recording at a segment boundary, creates another one from there, and joins them. */
  #migrate(first: RecordedTruth, fault: ArchiveFault): RecordedTruth {
    const border = this.#draw.pick(this.#bordersIn(first));
    this.#truncate(first, border, { kind: 'none' });
    this.#recorder.check(first);
    const second = this.#recorder.record(QUIET_ROUND, border);
    this.#site.becomeSound();
    this.#recorder.check(second);
    const [source, target] = this.#draw.chance(0.5) ? [first, second] : [second, first];
    const isDone = this.#under(fault, `recording ${source.recordingId} migrates to ${target.recordingId}`, () =>
      this.#site.archive.migrateSegments(source.recordingId, target.recordingId).block(),
    );
    if (!isDone && this.#site.archive.getStopPosition(source.recordingId).block() !== source.startPosition) {
      // The interrupted migration can be completed.
      this.#site.archive.migrateSegments(source.recordingId, target.recordingId).block();
    }
    target.takeOver(source);
    target.hasLeftovers ||= source.hasLeftovers || fault.kind !== 'none';
    return target;
  }

  #purge(truth: RecordedTruth, fault: ArchiveFault): undefined {
    const { recordingId } = truth;
    const isDone = this.#under(fault, `recording ${recordingId} is purged`, () =>
      this.#site.archive.purgeRecording(recordingId).block(),
    );
    const count = this.#site.archive.listRecording(recordingId, () => undefined).block();
    if (count === 0) {
      this.#truths.splice(this.#truths.indexOf(truth), 1);
    } else if (isDone) {
      truth.fail('is still there after it was purged');
    }
  }

  /** Copies a recording within the archive. An interrupted copy is continued. */
  #replicate(truth: RecordedTruth, fault: ArchiveFault): RecordedTruth {
    const { recordingId, stopPosition } = truth;
    const known = this.#recordingIds();
    const replicate = (dstRecordingId: number | undefined) => {
      const { archive } = this.#site;
      const params = dstRecordingId === undefined ? {} : { dstRecordingId };
      this.#site.told = undefined;
      const replicationId = archive.replicate(recordingId, CONTROL_STREAM_ID, CONTROL_CHANNEL, params).block();
      let nextLookNs = 0;
      this.#site.until(`recording ${recordingId} is copied`, () => {
        if (this.#site.world.now < nextLookNs || this.#site.told !== undefined) {
          return this.#site.told !== undefined;
        }
        nextLookNs = this.#site.world.now + LOOK_INTERVAL_NS;
        const copyId = dstRecordingId ?? this.#recordingIds().find((id) => !known.includes(id));
        const isComplete = copyId !== undefined && archive.getStopPosition(copyId).block() === stopPosition;
        return isComplete || this.#site.endedReplicationId === replicationId;
      });
    };
    this.#under(fault, `recording ${recordingId} is copied`, () => replicate(undefined));
    const copyId = this.#recordingIds().find((id) => !known.includes(id));
    if (copyId === undefined || this.#site.archive.getStopPosition(copyId).block() !== stopPosition) {
      replicate(copyId);
    }
    const copy = truth.copyOf(copyId ?? this.#recordingIds().find((id) => !known.includes(id))!);
    this.#truths.push(copy);
    return copy;
  }

  /** Replays a part that begins and ends at random message boundaries. */
  #replayPart(truth: RecordedTruth): RecordedTruth {
    const ends = [truth.startPosition, ...truth.endPositions];
    const from = this.#draw.between(0, ends.length - 2);
    const to = this.#draw.between(from + 1, ends.length - 1);
    const position = ends[from]!;
    this.#replay(truth, from, { position, length: ends[to]! - position }, (read, subscription) => {
      this.#site.until(`recording ${truth.recordingId} is replayed up to ${ends[to]}`, () => read() >= ends[to]!);
      this.#awaitEnd(truth, ends[to]!, read, subscription);
    });
    return truth;
  }

  /** Waits until a replay has ended, and checks that it ended at this position. */
  #awaitEnd(truth: RecordedTruth, position: number, read: () => number, subscription: Subscription): void {
    this.#site.until(`the replay ends at ${position}`, () => read() > position || !subscription.isConnected);
    if (read() > position) {
      truth.fail(`is replayed up to ${read()}, beyond ${position}`);
    }
  }

  /** Replays up to the value of a counter, and then the rest, unless the counter has been removed. */
  #replayToLimit(truth: RecordedTruth): RecordedTruth {
    const { endPositions, startPosition, stopPosition, recordingId } = truth;
    const limit = this.#draw.pick(endPositions);
    const { aeron, world } = this.#site;
    const registrationId = aeron.asyncAddCounter(LIMIT_TYPE_ID, 'limit of a replay');
    this.#site.until('there is a counter', () => aeron.getCounter(registrationId) !== undefined);
    const counter = aeron.getCounter(registrationId)!;
    counter.set(limit);
    const params = { length: stopPosition - startPosition, boundingLimitCounterId: counter.id };
    this.#replay(truth, 0, params, (read, subscription) => {
      this.#site.until(`recording ${recordingId} is replayed up to its limit ${limit}`, () => read() >= limit);
      const endNs = world.now + WATCH_NS;
      this.#site.until('it has gone on, or not', () => read() > limit || world.now > endNs);
      if (read() > limit) {
        truth.fail(`is replayed up to ${read()}, beyond the limit ${limit}`);
      }
      if (this.#draw.chance(0.5)) {
        counter.close();
        this.#awaitEnd(truth, limit, read, subscription);
      } else {
        counter.set(stopPosition);
        this.#site.until(`recording ${recordingId} is replayed`, () => read() >= stopPosition);
        counter.close();
      }
    });
    return truth;
  }

  /** Requests a purge of segments that a replay is still reading, because its subscription is not polled. */
  #purgeUnderReplay(truth: RecordedTruth): RecordedTruth {
    const { recordingId, stopPosition } = truth;
    const [border] = this.#bordersIn(truth);
    this.#replay(truth, 0, {}, (read, subscription) => {
      this.#site.until('the replay begins', () => subscription.isConnected);
      const refusal = this.#refusalOf(() => this.#site.archive.purgeSegments(recordingId, border!).block());
      if (!refusal.includes('replay in progress')) {
        truth.fail(`is purged up to ${border} while a replay reads it: ${refusal}`);
      }
      this.#site.until(`recording ${recordingId} is replayed`, () => read() >= stopPosition);
    });
    return truth;
  }

  #refusalOf(request: () => void): string {
    try {
      request();
    } catch (error) {
      if (error instanceof ArchiveError) {
        return error.message;
      }
      throw error;
    }
    return 'not refused';
  }

  /** Requests the extension of a recording with a stream that begins before its end, which the archive must refuse. */
  #extendElsewhere(truth: RecordedTruth): RecordedTruth {
    const site = this.#site;
    const { isRemote } = this.#scenario;
    site.told = undefined;
    const publication = site.publish(site.recordedChannelFrom(truth.startPosition), RECORDED_STREAM_ID);
    const source = isRemote ? SourceLocation.REMOTE : SourceLocation.LOCAL;
    const { recordingId } = truth;
    // The refusal may arrive together with the response.
    const refusal = this.#refusalOf(() =>
      site.archive.extendRecording(recordingId, site.recordedChannel, RECORDED_STREAM_ID, source).block(),
    );
    const isRefused = refusal.includes('joinPosition');
    site.until(`the archive refuses to extend recording ${recordingId}`, () => isRefused || site.told !== undefined);
    publication.close();
    site.archive.tryStopRecording(site.recordedChannel, RECORDED_STREAM_ID).block();
    return truth;
  }

  /**
   * Replays a recording, starting with message number `first`.
   * @param watch receives a function that reads and checks messages, and returns the position of the replay
   */
  #replay(
    truth: RecordedTruth,
    first: number,
    params: ReplayParams,
    watch: (read: () => number, subscription: Subscription) => void,
  ): void {
    const site = this.#site;
    const subscription = site.subscribe(site.replayChannel, REPLAY_STREAM_ID);
    site.archive.startReplay(truth.recordingId, site.replayChannel, REPLAY_STREAM_ID, params).block();
    let next = first;
    let position = -1;
    watch(() => {
      subscription.poll((buffer, offset, length, header) => {
        truth.check(next++, buffer, offset, length, header.position);
      }, 50);
      position = Math.max(position, subscription.imageAtIndex(0)?.position ?? -1);
      return position;
    }, subscription);
    subscription.close();
    site.idle();
  }

  #recordingIds(): number[] {
    const ids: number[] = [];
    this.#site.archive.listRecordings(0, 1000, ({ recordingId }) => ids.push(recordingId)).block();
    return ids;
  }
}
