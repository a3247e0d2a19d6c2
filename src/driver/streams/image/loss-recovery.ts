import type { AtomicCounter } from '../../../agrona/internal.ts';
import { SystemCounterDescriptor, TermGapFiller } from '../../../protocol/internal.ts';
import type { AdaptiveCongestionControl } from '../../congestion-control/adaptive-congestion-control.ts';
import type { DriverContext } from '../../driver-context.ts';
import { LossRecorder, type LossyStream } from '../../logs/loss-recorder.ts';
import type { Feedback } from '../../media/feedback.ts';
import type { ImageConnections } from '../../media/image-connection.ts';
import type { FeedbackDelayGenerator } from '../feedback-delay.ts';
import { GapTracker } from './gap-tracker.ts';
import type { ImageLog } from './image-log.ts';
import { LossDetector } from './loss-detector.ts';

/** Parameters for creating the loss recovery of an image. It takes ownership of the counter. */
export interface LossRecoveryOptions {
  readonly context: DriverContext;
  readonly stream: LossyStream;
  readonly log: ImageLog;
  readonly feedback: Feedback;
  readonly connections: ImageConnections;
  /** Whether lost data is requested again. The gaps of an unreliable stream are filled with padding instead. */
  readonly isReliable: boolean;
  readonly delayGenerator: FeedbackDelayGenerator;
  /** With it, all gaps are requested at once, and the round trip replaces `delayGenerator`. */
  readonly adaptive: AdaptiveCongestionControl | undefined;
  readonly receiverNaksSent: AtomicCounter;
}

/** Finds the gaps in the log of an image, records them in the loss report, and sends NAKs for them or fills them. */
export class LossRecovery {
  private readonly context: DriverContext;
  private readonly stream: LossyStream;
  private readonly log: ImageLog;
  private readonly feedback: Feedback;
  private readonly connections: ImageConnections;
  private readonly isReliable: boolean;
  private readonly detector: LossDetector;
  private readonly tracker: GapTracker | undefined;
  private readonly recorder: LossRecorder;
  private readonly nakMessagesSent: AtomicCounter;
  private readonly receiverNaksSent: AtomicCounter;
  private readonly lossGapFills: AtomicCounter;
  /** Whether there is a gap to recover, described by the following fields. */
  private hasGap = false;
  private termId = 0;
  private termOffset = 0;
  private length = 0;

  constructor(options: LossRecoveryOptions) {
    const { context, stream } = options;
    this.context = context;
    this.stream = stream;
    this.log = options.log;
    this.feedback = options.feedback;
    this.connections = options.connections;
    this.isReliable = options.isReliable;
    this.detector = new LossDetector(options.delayGenerator, (termId, termOffset, length) =>
      this.onGap(termId, termOffset, length),
    );
    this.tracker =
      options.adaptive &&
      new GapTracker(options.log, options.adaptive, (position, length, isFirst) =>
        this.onTrackedGap(position, length, isFirst),
      );
    this.recorder = new LossRecorder(context.lossReport, stream);
    this.nakMessagesSent = context.systemCounters.get(SystemCounterDescriptor.NAK_MESSAGES_SENT);
    this.receiverNaksSent = options.receiverNaksSent;
    this.lossGapFills = context.systemCounters.get(SystemCounterDescriptor.LOSS_GAP_FILLS);
  }

  /** Whether the last search found a new gap. */
  get lossFound(): boolean {
    return this.detector.lossFound;
  }

  /** Searches for a gap from `position` to the end of its term. Returns the position up to which there are none. */
  search(position: number, nowNs: number): number {
    if (this.tracker !== undefined) {
      return this.tracker.scan(position, nowNs);
    }
    const { log, detector } = this;
    const { termLength } = log;
    const termOffset = detector.scan(
      log.termBufferAt(position),
      position,
      log.hwm,
      nowNs,
      termLength,
      log.initialTermId,
    );
    return position - (position & (termLength - 1)) + termOffset;
  }

  /** Requests the data that the last search found missing, or fills the gap. Returns the number of gaps. */
  recover(nowNs: number, limit: number): number {
    if (this.tracker !== undefined) {
      return nowNs < this.tracker.deadlineNs || this.log.isRevoked ? 0 : this.tracker.request(nowNs, limit);
    }
    if (!this.hasGap || this.log.isRevoked) {
      return 0;
    }
    this.hasGap = false;
    if (this.isReliable) {
      this.sendNak();
    } else {
      this.fillGap();
    }
    return 1;
  }

  close(): void {
    this.receiverNaksSent.close();
  }

  private onGap(termId: number, termOffset: number, length: number): void {
    this.hasGap = true;
    this.termId = termId;
    this.termOffset = termOffset;
    this.length = length;
    this.recorder.onGap(termId, termOffset, length, this.context.platform.clock.epochTimeMs());
  }

  private onTrackedGap(position: number, length: number, isFirst: boolean): void {
    this.termId = this.log.termIdAt(position);
    this.termOffset = position & (this.log.termLength - 1);
    this.length = length;
    if (isFirst) {
      this.recorder.onGap(this.termId, this.termOffset, length, this.context.platform.clock.epochTimeMs());
    }
    this.sendNak();
  }

  private sendNak(): void {
    const { sessionId, streamId } = this.stream;
    this.feedback.sendNakMessage(this.connections, sessionId, streamId, this.termId, this.termOffset, this.length);
    this.nakMessagesSent.incrementRelease();
    this.receiverNaksSent.incrementRelease();
  }

  private fillGap(): void {
    const { log, termId, termOffset } = this;
    const termBuffer = log.termBufferAt(log.positionOf(termId, termOffset));
    if (TermGapFiller.tryFillGap(log.rawLog.metaData, termBuffer, termId, termOffset, this.length)) {
      this.lossGapFills.incrementRelease();
    }
  }
}
