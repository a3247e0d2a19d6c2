import { ArchiveError, REPLAY_ALL_AND_STOP, SourceLocation } from '../../../../src/archive/client/mod.ts';
import type { ExclusivePublication } from '../../../../src/client/internal.ts';
import type { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import type { Story } from '../../../../src/simulation/story.ts';
import type { SuiteOptions } from '../suite.ts';
import { ArchiveChores } from './archive-chores.ts';
import type { ArchiveRound, ArchiveScenario } from './archive-scenario.ts';
import { ArchiveSite, RECORDED_STREAM_ID } from './archive-site.ts';
import { checkSegments } from './check-segments.ts';
import { RecordedStream } from './recorded-stream.ts';
import { RecordedTruth } from './recorded-truth.ts';

const REPLAY_STREAM_ID = 34;

/**
 * Runs one scenario. Each round has three phases:
 *
 *     everything runs without faults | a stream is recorded, and the fault happens | without faults again:
 *     acknowledged data is complete, replays return what was sent, the catalog has every recording
 *
 * Some runs continue with administrative tasks: recordings are truncated, moved or copied while a fault happens. Each
 * is followed by another round.
 */
export class ArchiveRun {
  readonly world: SimulatedWorld;
  readonly story: Story;
  deliveredMessages = 0;
  readonly #scenario: ArchiveScenario;
  readonly #site: ArchiveSite;
  readonly #draw: Draw;
  /** Random numbers for bit flips. */
  readonly #flips: Draw;
  readonly #truths: RecordedTruth[] = [];
  /** The highest recording id so far. */
  #newestId = -1;
  /** The latest recording. */
  #recorded: RecordedTruth | undefined;
  #stream: RecordedStream | undefined;

  constructor(scenario: ArchiveScenario, options: SuiteOptions) {
    this.#scenario = scenario;
    this.#draw = Draw.seeded(scenario.seed, 'archive-run');
    this.#flips = Draw.seeded(scenario.seed, 'archive-flips');
    this.#site = new ArchiveSite(scenario, options);
    this.world = this.#site.world;
    this.story = this.#site.story;
  }

  /** @throws InvariantError; any error of the driver, archive or client while there are no faults */
  play(): void {
    const site = this.#site;
    for (const round of this.#scenario.rounds) {
      site.becomeSound();
      this.#playRound(round, round.extends ? this.#draw.pick([undefined, ...this.#truths]) : undefined);
      if (round.flipsBit) {
        this.#flipBitForAWhile();
      }
      site.becomeSound();
      this.#checkAll();
      if (round.purges) {
        this.#purge();
      }
    }
    const chores = new ArchiveChores(site, this.#scenario, this.#truths, {
      record: (round, position) => this.#record(round, undefined, position),
      check: (truth) => this.#check(truth),
    });
    for (const { chore, fault, round } of this.#scenario.chores) {
      site.becomeSound();
      const changed = chores.play(chore, fault);
      this.#noteIds();
      site.becomeSound();
      this.#checkAll();
      // Leftovers of an interrupted task could appear in the next recording.
      this.#playRound(round, changed);
      site.becomeSound();
      this.#checkAll();
    }
    site.end();
  }

  #playRound(round: ArchiveRound, extended: RecordedTruth | undefined): void {
    const { fault } = round;
    const site = this.#site;
    site.archiveHost.disk('/').set({ syncLatencyNs: this.#scenario.syncLatencyNs });
    try {
      this.#record(round, extended, extended?.stopPosition ?? 0);
    } catch (error) {
      if (!site.isExcused(error, fault)) {
        throw error;
      }
      this.story.tell(`the client has an error: ${(error as Error).message.split('\n')[0]}`);
    }
    this.#stream?.endRound();
    if (this.#recorded !== undefined) {
      // An archive stores the end of a recording before it removes the data after it, and checks that data only once.
      this.#recorded.hasLeftovers ||=
        fault.kind === 'full' || fault.kind === 'errors' || round.interruption !== undefined;
    }
    site.strikeAtLast(fault);
    if (fault.kind === 'none') {
      site.endArchive();
    }
    if (round.interruption !== undefined) {
      site.startInVain(round.interruption);
    }
  }

  /**
   * Flips a bit in acknowledged data while the archive is down. If the archive reads that part when it starts, it must
   * report the damage instead of truncating the recording. Otherwise, a replay must report it.
   */
  #flipBitForAWhile(): void {
    const truth = this.#recorded;
    const position = truth?.findAcknowledgedByte(this.#flips);
    if (truth === undefined || position === undefined) {
      return;
    }
    this.#flipBit(truth.recordingId, position);
    this.#site.becomeSound();
    let state = 'whole';
    try {
      truth.endAt(this.#site.archive.getStopPosition(truth.recordingId).block());
    } catch (error) {
      if (!(error instanceof ArchiveError && /is damaged at offset/.test(error.message))) {
        throw error;
      }
      state = 'refused';
    }
    this.story.tell(`with a flipped bit at ${position}, recording ${truth.recordingId} is ${state}`);
    if (state === 'whole') {
      this.#replayToDamage(truth);
    }
    this.#site.closeClient();
    this.#site.closeArchive();
    this.#flipBit(truth.recordingId, position);
  }

  #replayToDamage(truth: RecordedTruth): void {
    const site = this.#site;
    site.told = undefined;
    const subscription = site.subscribe(site.replayChannel, REPLAY_STREAM_ID);
    try {
      site.archive.startReplay(truth.recordingId, site.replayChannel, REPLAY_STREAM_ID, {}).block();
    } catch (error) {
      // If the first data of the replay is damaged, the error replaces the response.
      if (!(error instanceof ArchiveError && /checksum mismatch/.test(error.message))) {
        throw error;
      }
      site.told = error.message;
    }
    let next = 0;
    site.until('a replay reports the damage', () => {
      subscription.poll((buffer, offset, length, header) => {
        truth.check(next++, buffer, offset, length, header.position);
      }, 50);
      return site.told !== undefined;
    });
    subscription.close();
  }

  #flipBit(recordingId: number, position: number): void {
    const { segmentFileLength } = this.#scenario;
    const offset = position % segmentFileLength;
    const tool = this.#site.archiveHost.process('bit flipper');
    const file = tool.platform.files.open(`/archive/${recordingId}-${position - offset}.rec`, 'r+');
    const byte = new Uint8Array(1);
    file.read(byte, 0, 1, offset);
    byte[0]! ^= 1;
    file.write(byte, 0, 1, offset);
    file.sync(true);
    file.close();
    tool.kill();
  }

  /** Records a stream that begins at `position`, as a new recording or as the continuation of one that ends there. */
  #record(round: ArchiveRound, extended: RecordedTruth | undefined, position: number): RecordedTruth {
    const site = this.#site;
    const { archive } = site;
    site.told = undefined;
    const channel = site.recordedChannel;
    const source = this.#scenario.isRemote ? SourceLocation.REMOTE : SourceLocation.LOCAL;
    const publication = site.publish(site.recordedChannelFrom(position), RECORDED_STREAM_ID);
    if (extended === undefined) {
      archive.startRecording(channel, RECORDED_STREAM_ID, source).block();
    } else {
      archive.extendRecording(extended.recordingId, channel, RECORDED_STREAM_ID, source).block();
    }
    const recordingId = this.#awaitRecording(publication, extended?.recordingId);
    const truth = extended ?? new RecordedTruth(recordingId, position);
    if (extended === undefined) {
      if (recordingId <= this.#newestId) {
        truth.fail('has the id of an earlier recording');
      }
      this.#truths.push(truth);
    }
    this.#noteIds();
    this.#recorded = truth;
    truth.continue();
    const from = truth.stopPosition;
    this.story.tell(`recording ${recordingId} ${extended === undefined ? 'begins' : `continues from ${from}`}`);
    const stream = new RecordedStream({ site, scenario: this.#scenario, draw: this.#draw, round, truth, publication });
    this.#stream = stream;
    stream.sendUntilStruck();
    stream.send();
    stream.settle();
    publication.close();
    archive.tryStopRecording(channel, RECORDED_STREAM_ID).block();
    site.until('the recording has ended', () => archive.getStopPosition(recordingId).block() >= 0);
    if (site.told === undefined && archive.getStopPosition(recordingId).block() < truth.sentPosition) {
      truth.fail('ended before everything was recorded, and its client got no error');
    }
    if (site.told !== undefined && round.fault.kind === 'none') {
      truth.fail(`has ended, although nothing was wrong: ${site.told}`);
    }
    return truth;
  }

  /** Stores the ids of recordings that may be purged later. */
  #noteIds(): void {
    this.#newestId = Math.max(this.#newestId, ...this.#truths.map(({ recordingId }) => recordingId));
  }

  #awaitRecording(publication: ExclusivePublication, extendedId: number | undefined): number {
    const { archive } = this.#site;
    let recordingId = -1;
    this.#site.until('the recording begins', () => {
      if (publication.isConnected) {
        recordingId =
          extendedId ??
          archive.findLastMatchingRecording(0, 'aeron:', RECORDED_STREAM_ID, publication.sessionId).block();
        return recordingId >= 0 && archive.getStopPosition(recordingId).block() === -1;
      }
      return false;
    });
    return recordingId;
  }

  #checkAll(): void {
    for (const truth of this.#truths) {
      this.#check(truth);
    }
  }

  #check(truth: RecordedTruth): void {
    const { archive } = this.#site;
    const { recordingId } = truth;
    let startPosition = -1;
    let stopPosition = -1;
    let description = '';
    const count = archive
      .listRecording(recordingId, (descriptor) => {
        ({ startPosition, stopPosition } = descriptor);
        description = `${descriptor.originalChannel} from ${descriptor.sourceIdentity}`;
      })
      .block();
    if (count !== 1) {
      truth.fail('is missing from the catalog');
    }
    if (startPosition !== truth.startPosition) {
      truth.fail(`starts at ${startPosition} instead of ${truth.startPosition}`);
    }
    if (stopPosition < 0) {
      truth.fail('has no stop position, although it is not active');
    }
    truth.description ??= description;
    if (description !== truth.description) {
      truth.fail(`is of '${description}' instead of '${truth.description}'`);
    }
    truth.endAt(stopPosition);
    this.#replay(truth);
    if (!truth.hasLeftovers) {
      checkSegments(this.#site.archiveHost, truth, this.#scenario.segmentFileLength);
    }
    this.story.tell(`recording ${recordingId} is sound: ${truth.count} messages up to ${stopPosition}`);
  }

  #replay(truth: RecordedTruth): void {
    const { stopPosition, startPosition, recordingId } = truth;
    if (stopPosition === startPosition) {
      return;
    }
    const site = this.#site;
    const channel = site.replayChannel;
    const subscription = site.subscribe(channel, REPLAY_STREAM_ID);
    site.archive.startReplay(recordingId, channel, REPLAY_STREAM_ID, { length: REPLAY_ALL_AND_STOP }).block();
    let next = 0;
    let isDone = false;
    site.until(`recording ${recordingId} is replayed`, () => {
      subscription.poll((buffer, offset, length, header) => {
        truth.check(next++, buffer, offset, length, header.position);
        this.deliveredMessages++;
      }, 50);
      const image = subscription.imageAtIndex(0);
      isDone ||= image !== undefined && image.position === stopPosition;
      return isDone;
    });
    subscription.close();
    if (next !== truth.count) {
      truth.fail(`replays ${next} messages instead of ${truth.count}`);
    }
    site.idle();
  }

  /** Purges the first segments of a recording. */
  #purge(): void {
    const { segmentFileLength } = this.#scenario;
    const truth = this.#truths.find(
      ({ startPosition, stopPosition }) => stopPosition - startPosition > segmentFileLength,
    );
    if (truth === undefined) {
      return;
    }
    const position = truth.startPosition - (truth.startPosition % segmentFileLength) + segmentFileLength;
    this.#site.archive.purgeSegments(truth.recordingId, position).block();
    truth.startAt(position);
    this.story.tell(`recording ${truth.recordingId} starts at ${position} now`);
    this.#check(truth);
  }
}
