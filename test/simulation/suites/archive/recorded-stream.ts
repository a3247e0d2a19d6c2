import { AtomicBuffer } from '../../../../src/agrona/internal.ts';
import { RecordingPos } from '../../../../src/archive/client/mod.ts';
import type { ExclusivePublication } from '../../../../src/client/internal.ts';
import { DataHeaderFlyweight } from '../../../../src/protocol/internal.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';
import { type ArchiveRound, type ArchiveScenario, LONGEST, LONGEST_LOCAL } from './archive-scenario.ts';
import { type ArchiveSite, RECOVERY_NS } from './archive-site.ts';
import type { RecordedTruth } from './recorded-truth.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

interface RecordedStreamParts {
  readonly site: ArchiveSite;
  readonly scenario: ArchiveScenario;
  readonly draw: Draw;
  readonly round: ArchiveRound;
  readonly truth: RecordedTruth;
  readonly publication: ExclusivePublication;
}

/** The stream of one round: sends messages while the fault happens, and tracks which of them were sent and acknowledged. */
export class RecordedStream {
  readonly #parts: RecordedStreamParts;
  readonly #message = AtomicBuffer.allocate(LONGEST_LOCAL);
  #isOver = false;

  constructor(parts: RecordedStreamParts) {
    this.#parts = parts;
  }

  /** Sends messages until the fault of the round happens, or starts to wait for an operation of the archive. */
  sendUntilStruck(): void {
    const { round, site } = this.#parts;
    if (round.borderLength === undefined) {
      this.#sendUntilItIsTime();
    } else {
      this.#fillSegment(round.borderLength);
      site.world.after(0, () => site.strike(round.fault));
      site.idle();
    }
  }

  /** Sends all messages of the round, as long as there is a subscriber. */
  send(): void {
    const { draw, round } = this.#parts;
    this.#send(round.messages, () => draw.between(1, round.maxLength));
  }

  /** Waits until everything was recorded, or the recording has ended. The client must be notified of the latter. */
  settle(): void {
    const { publication, site, truth } = this.#parts;
    site.until('all is recorded', () => {
      const position = site.archive.getRecordingPosition(truth.recordingId).block();
      truth.acknowledge(Math.max(0, position));
      return position === publication.position || site.told !== undefined || !publication.isConnected;
    });
  }

  /** Cancels the fault if it has not happened yet. */
  endRound(): void {
    this.#isOver = true;
  }

  #sendUntilItIsTime(): void {
    const { draw, publication, round, site } = this.#parts;
    let isStruck = false;
    site.world.after(round.faultNs, () => {
      if (!this.#isOver) {
        isStruck = true;
        site.strike(round.fault);
      }
    });
    this.send();
    site.until('something happens', () => {
      // The fault should happen while the archive is working.
      if (!isStruck && publication.isConnected && draw.chance(0.2)) {
        this.#send(1, () => draw.between(1, round.maxLength));
      } else {
        this.#look(1);
      }
      return isStruck || site.told !== undefined;
    });
  }

  /** Sends messages until a segment has only this many bytes left. */
  #fillSegment(borderLength: number): void {
    const { publication, scenario, site } = this.#parts;
    const { isRemote, segmentFileLength } = scenario;
    const room = () => segmentFileLength - (publication.position % segmentFileLength) - borderLength - HEADER_LENGTH;
    while (room() > 0 && publication.isConnected && site.told === undefined) {
      this.#send(1, () => Math.min(room(), isRemote ? LONGEST : LONGEST_LOCAL));
    }
  }

  #send(count: number, nextLength: () => number): void {
    const { draw, publication, round, site, truth } = this.#parts;
    const deadlineNs = site.world.now + RECOVERY_NS;
    for (let sent = 0; sent < count && site.told === undefined;) {
      if (site.world.now > deadlineNs) {
        throw new InvariantError('sending everything takes too long');
      }
      const length = nextLength();
      const isZeros = draw.chance(round.zeros);
      truth.fill(this.#message, length, isZeros);
      const position = publication.offer(this.#message, 0, length);
      if (position > 0) {
        truth.add(position, length, isZeros);
        sent++;
        if (draw.chance(0.1)) {
          site.idle();
        }
      } else if (!publication.isConnected) {
        site.story.tell(`the subscriber is gone after ${sent} messages`);
        return;
      } else {
        truth.padTo(publication.position);
        site.idle();
      }
      this.#look(sent);
    }
  }

  /** Updates the acknowledged position: everything that the archive shows or reports counts as acknowledged. */
  #look(sent: number): void {
    const { scenario, site, truth } = this.#parts;
    if (!scenario.isRemote) {
      const counters = site.aeron.countersReader;
      const counterId = RecordingPos.findCounterIdByRecording(counters, truth.recordingId);
      if (counterId >= 0) {
        truth.acknowledge(counters.getCounterValue(counterId));
      }
    } else if (sent % 40 === 0) {
      truth.acknowledge(site.archive.getRecordingPosition(truth.recordingId).block());
    }
  }
}
