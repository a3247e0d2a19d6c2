import type { AtomicCounter } from '../../../agrona/internal.ts';
import { ErrorCode, StatusMessageFlyweight, SystemCounterDescriptor } from '../../../protocol/internal.ts';
import type { DriverContext } from '../../driver-context.ts';
import type { Feedback } from '../../media/feedback.ts';
import type { ImageConnections } from '../../media/image-connection.ts';
import type { ImageLog } from './image-log.ts';

/** Parameters for creating the status messages of an image. */
export interface StatusMessagesOptions {
  readonly context: DriverContext;
  readonly sessionId: number;
  readonly streamId: number;
  readonly log: ImageLog;
  readonly feedback: Feedback;
  readonly connections: ImageConnections;
  /** The position at which the image starts. */
  readonly position: number;
  readonly windowLength: number;
}

/**
 * Sends the consumed position and the receiver window of an image to its senders: whenever the subscribers have
 * consumed enough, and at regular intervals. When the image was rejected, it sends error frames instead.
 */
export class StatusMessages {
  /** The consumption position of the next message. */
  position: number;
  /** The receiver window of the next message, in bytes. */
  windowLength: number;
  /** The consumption position of the last message. */
  sentPosition: number;
  /** The session id of the responses, if this is a response channel; otherwise undefined. */
  responseSessionId: number | undefined;
  /** The time after which the next periodic message is due. */
  deadlineNs: number = 0;
  /** The time after which a scheduled message is repeated once, if that is sooner than the interval. */
  repeatDelayNs: number = Number.POSITIVE_INFINITY;
  private readonly sessionId: number;
  private readonly streamId: number;
  private readonly log: ImageLog;
  private readonly feedback: Feedback;
  private readonly connections: ImageConnections;
  private readonly statusMessagesSent: AtomicCounter;
  private rejectionReason: string | undefined;
  private isScheduled = false;
  private isStopped = false;
  private flags = 0;

  constructor(options: StatusMessagesOptions) {
    const { context, position } = options;
    this.position = position;
    this.windowLength = options.windowLength;
    this.sentPosition = position;
    this.sessionId = options.sessionId;
    this.streamId = options.streamId;
    this.log = options.log;
    this.feedback = options.feedback;
    this.connections = options.connections;
    this.statusMessagesSent = context.systemCounters.get(SystemCounterDescriptor.STATUS_MESSAGES_SENT);
  }

  get isRejected(): boolean {
    return this.rejectionReason !== undefined;
  }

  /** Schedules a message with a new position and window. */
  schedule(position: number, windowLength: number): void {
    this.position = position;
    this.windowLength = windowLength;
    this.isScheduled = true;
  }

  /** Sends all periodic messages at the next opportunity, without waiting for the interval. */
  sendSoon(): void {
    this.deadlineNs = 0;
  }

  /** Notifies the senders from now on that the image has ended. */
  endStream(): void {
    this.flags = StatusMessageFlyweight.END_OF_STREAM_FLAG;
    this.sendSoon();
  }

  reject(reason: string): void {
    this.rejectionReason = reason;
  }

  /** Stops the periodic messages. */
  stop(): void {
    this.isStopped = true;
  }

  /**
   * Sends the messages that are due; called in each duty cycle of the receiver. Returns whether there were any.
   * @param intervalNs the time after which a message without news follows
   */
  sendIfDue(nowNs: number, intervalNs: number): boolean {
    const isIntervalOver = !this.isStopped && nowNs > this.deadlineNs;
    if (this.rejectionReason !== undefined) {
      if (isIntervalOver) {
        this.sendRejection(this.rejectionReason);
        this.deadlineNs = nowNs + intervalNs;
      }
      return isIntervalOver;
    }
    if (!isIntervalOver && !this.isScheduled) {
      return false;
    }
    if (isIntervalOver && this.responseSessionId !== undefined) {
      this.feedback.sendResponseSetup(this.connections, this.sessionId, this.streamId, this.responseSessionId);
    }
    this.deadlineNs = nowNs + (this.isScheduled ? Math.min(intervalNs, this.repeatDelayNs) : intervalNs);
    this.sendStatusMessage();
    return true;
  }

  /** Repeats the last message. */
  repeat(): void {
    if (!this.isStopped && !this.isRejected) {
      this.send(this.sentPosition);
    }
  }

  private sendStatusMessage(): void {
    const { position } = this;
    this.send(position);
    this.statusMessagesSent.incrementRelease();
    this.sentPosition = position;
    this.isScheduled = false;
  }

  private send(position: number): void {
    const { log } = this;
    this.feedback.sendStatusMessage(
      this.connections,
      this.sessionId,
      this.streamId,
      log.termIdAt(position),
      position & (log.termLength - 1),
      this.windowLength,
      this.flags,
    );
  }

  private sendRejection(reason: string): void {
    this.feedback.sendErrorFrame(this.connections, this.sessionId, this.streamId, ErrorCode.IMAGE_REJECTED, reason);
  }
}
