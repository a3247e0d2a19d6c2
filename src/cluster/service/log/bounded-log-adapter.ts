import { AeronError, type AtomicBuffer } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  type Header,
  type Image,
  ImageControlledFragmentAssembler,
} from '../../../client/internal.ts';
import { FrameDescriptor } from '../../../protocol/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import {
  ClusterActionRequestDecoder,
  MemberListDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  SessionCloseEventDecoder,
  SessionMessageHeaderDecoder,
  SessionOpenEventDecoder,
  TimerEventDecoder,
} from '../../codecs/mod.ts';
import { SESSION_HEADER_LENGTH, SESSION_ID_OFFSET } from '../../protocol/mod.ts';
import { checkSchema } from '../consensus-module/service-adapter.ts';
import { hashOf } from '../state/entry-results.ts';
import type { EntrySums } from '../state/entry-sums.ts';
import type { PendingReads } from '../state/pending-reads.ts';
import type { ServiceLogHandler } from './service-log-handler.ts';

const { ABORT, CONTINUE } = ControlledFragmentAction;
/** The flags of a message that is not fragmented. */
const UNFRAGMENTED = FrameDescriptor.UNFRAGMENTED;
/** Template id and schema id of a session message, which nearly all messages of a log are, read as one word. */
const SESSION_MESSAGE_KIND = SessionMessageHeaderDecoder.TEMPLATE_ID | (SessionMessageHeaderDecoder.SCHEMA_ID << 16);
const SESSION_OPEN_KIND = SessionOpenEventDecoder.TEMPLATE_ID | (SessionOpenEventDecoder.SCHEMA_ID << 16);
const KIND_OFFSET = 2;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const TIMESTAMP_OFFSET = SESSION_ID_OFFSET + 8;
const TWO_32 = 2 ** 32;

/**
 * Reads the log up to the commit position, or up to the end of the current part of the log, which the consensus module
 * has given. The log may be live or replayed.
 *
 * Upstream: `io.aeron.cluster.service.BoundedLogAdapter`.
 */
export class BoundedLogAdapter {
  /** The image of the current part of the log; undefined between two parts. */
  image: Image | undefined;
  maxLogPosition = 0;
  /** The position up to which the opening sessions were connected in advance. */
  private lookedAheadPosition = 0;
  /** The timestamp of the last session message, and its two halves. */
  private timestamp = 0n;
  private timestampLow = 0;
  private timestampHigh = 0;
  private readonly handler: ServiceLogHandler;
  private readonly reads: PendingReads | undefined;
  private readonly sums: EntrySums | undefined;
  private readonly fragmentLimit: number;
  private readonly messageHeader = new MessageHeaderDecoder();
  private readonly timerEvent = new TimerEventDecoder();
  private readonly openEvent = new SessionOpenEventDecoder();
  private readonly closeEvent = new SessionCloseEventDecoder();
  private readonly actionRequest = new ClusterActionRequestDecoder();
  private readonly newLeadershipTermEvent = new NewLeadershipTermEventDecoder();
  /** Shared by all parts of the log, because a message may begin in a replay and end in the live log. */
  private readonly assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) =>
    this.onEntry(buffer, offset, length, header),
  );

  constructor(handler: ServiceLogHandler, fragmentLimit: number, reads?: PendingReads, sums?: EntrySums) {
    this.sums = sums;
    this.reads = reads;
    this.handler = handler;
    this.fragmentLimit = fragmentLimit;
  }

  /** Continues with an image that begins where the last one ended. */
  join(image: Image, maxLogPosition: number): void {
    this.image = image;
    this.maxLogPosition = maxLogPosition;
    this.lookedAheadPosition = 0;
  }

  /** Reads fragments that begin before `limit`. Returns their number. */
  poll(limit: number, fragmentLimit: number = this.fragmentLimit): number {
    const polled = this.image!.boundedControlledPoll(this.assembler.onFragment, limit, fragmentLimit);
    if (this.handler.isAwaitingSession) {
      this.lookAhead(limit);
    }
    return polled;
  }

  /**
   * Connects further sessions that are about to be opened, while the log waits for the first one. If they were
   * connected one after the other, hundreds of clients that connect at the same time would delay the service for
   * seconds.
   */
  private lookAhead(limit: number): void {
    const image = this.image!;
    const { position, termBufferLength } = image;
    const termEnd = position - (position % termBufferLength) + termBufferLength;
    const from = Math.max(position, this.lookedAheadPosition);
    if (from < Math.min(limit, termEnd)) {
      this.lookedAheadPosition = image.controlledPeek(from, this.onAhead, limit);
    }
  }

  private readonly onAhead = (
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction => {
    const isOpenEvent = buffer.getInt32(offset + KIND_OFFSET) === SESSION_OPEN_KIND;
    if (isOpenEvent && (header.flags & UNFRAGMENTED) === UNFRAGMENTED) {
      const { messageHeader } = this;
      messageHeader.wrap(buffer, offset);
      const event = sbeBuffer(buffer.u8.subarray(offset, offset + length));
      this.handler.connectSession(
        this.openEvent.wrap(event, HEADER_LENGTH, messageHeader.blockLength(), messageHeader.version()),
      );
    }
    return CONTINUE;
  };

  get isDone(): boolean {
    const image = this.image!;
    return image.position >= this.maxLogPosition || image.isEndOfStream || image.isClosed;
  }

  close(): void {
    this.image?.subscription.close();
    this.image = undefined;
  }

  /** An entry counts as applied also when the service throws. */
  private onEntry(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledFragmentAction {
    const { sums } = this;
    const { position } = header;
    const hash = sums === undefined ? 0 : hashOf(0, buffer, offset, length);
    let action: ControlledFragmentAction = CONTINUE;
    try {
      action = this.onMessage(buffer, offset, length, header);
      return action;
    } finally {
      if (action !== ABORT) {
        sums?.add(position, hash);
      }
    }
  }

  private onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledFragmentAction {
    if (this.reads?.isEmpty === false) {
      this.reads.runBeforeEntry(header.position);
    }
    const { view } = buffer;
    if (view.getInt32(offset + KIND_OFFSET, true) === SESSION_MESSAGE_KIND && length >= SESSION_HEADER_LENGTH) {
      // Read as two words, which costs less than a bigint.
      const idOffset = offset + SESSION_ID_OFFSET;
      return this.handler.onSessionMessage(
        header.position,
        view.getInt32(idOffset + 4, true) * TWO_32 + view.getUint32(idOffset, true),
        this.timestampAt(view, offset + TIMESTAMP_OFFSET),
        buffer,
        offset + SESSION_HEADER_LENGTH,
        length - SESSION_HEADER_LENGTH,
        header,
      );
    }
    return this.onOtherMessage(buffer, offset, length, header);
  }

  /** Reads a timestamp. Under load, hundreds of consecutive messages have the same, and share one bigint. */
  private timestampAt(view: DataView, offset: number): bigint {
    const low = view.getInt32(offset, true);
    const high = view.getInt32(offset + 4, true);
    if (low !== this.timestampLow || high !== this.timestampHigh) {
      this.timestampLow = low;
      this.timestampHigh = high;
      this.timestamp = view.getBigInt64(offset, true);
    }
    return this.timestamp;
  }

  private onOtherMessage(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction {
    const messageHeader = this.messageHeader.wrap(buffer, offset);
    checkSchema(messageHeader.schemaId());
    const blockLength = messageHeader.blockLength();
    if (length < HEADER_LENGTH + blockLength) {
      throw new AeronError(
        'MALFORMED_MESSAGE',
        `the message at position ${header.position} of the log is damaged: it has ${length} bytes, but blockLength=${blockLength}`,
      );
    }
    const version = messageHeader.version();
    const { handler } = this;
    switch (messageHeader.templateId()) {
      case TimerEventDecoder.TEMPLATE_ID: {
        const event = this.timerEvent.wrap(buffer, offset + HEADER_LENGTH, blockLength, version);
        handler.onTimerEvent(header.position, event.correlationId(), event.timestamp());
        return CONTINUE;
      }
      default:
        return this.onRareEvent(sbeBuffer(buffer.u8.subarray(offset, offset + length)), header);
    }
  }

  /** @param event a buffer that ends where the message ends, so that reading beyond it throws */
  private onRareEvent(event: SbeBuffer, header: Header): ControlledFragmentAction {
    const { handler, messageHeader } = this;
    const blockLength = messageHeader.blockLength();
    const version = messageHeader.version();
    switch (messageHeader.templateId()) {
      case SessionOpenEventDecoder.TEMPLATE_ID:
        return handler.onSessionOpen(header.position, this.openEvent.wrap(event, HEADER_LENGTH, blockLength, version));
      case SessionCloseEventDecoder.TEMPLATE_ID:
        handler.onSessionClose(header.position, this.closeEvent.wrap(event, HEADER_LENGTH, blockLength, version));
        return CONTINUE;
      case MemberListDecoder.TEMPLATE_ID:
        handler.onMemberList(header.position);
        return CONTINUE;
      case ClusterActionRequestDecoder.TEMPLATE_ID:
        handler.onServiceAction(this.actionRequest.wrap(event, HEADER_LENGTH, blockLength, version));
        return CONTINUE;
      case NewLeadershipTermEventDecoder.TEMPLATE_ID:
        handler.onNewLeadershipTermEvent(this.newLeadershipTermEvent.wrap(event, HEADER_LENGTH, blockLength, version));
        return CONTINUE;
      default:
        return CONTINUE;
    }
  }
}
