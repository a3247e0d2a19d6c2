import { AgentTerminationError, type AtomicBuffer } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type Header,
  type Image,
  ImageControlledFragmentAssembler,
} from '../../../client/internal.ts';
import { isMalformed, type SbeBuffer, sbeBuffer } from '../../../sbe/mod.ts';
import {
  type CloseReason,
  type ClusterAction,
  ClusterActionRequestDecoder,
  type ClusterTimeUnit,
  MemberListDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  SessionCloseEventDecoder,
  SessionMessageHeaderDecoder,
  SessionOpenEventDecoder,
  TimerEventDecoder,
} from '../../codecs/mod.ts';
import { ClusterActionFlags, ClusterError, RecentSenders, SESSION_HEADER_LENGTH } from '../../protocol/mod.ts';
import type { MemberList } from '../core/member-list.ts';
import { readMemberList } from './member-list-entry.ts';

const { BREAK, CONTINUE } = ControlledFragmentAction;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const SCHEMA_ID = SessionMessageHeaderDecoder.SCHEMA_ID;
const SCHEMA_ID_OFFSET = 4;
/** Block length and template id of a session message, read as one word. */
const SESSION_MESSAGE_WORD = SessionMessageHeaderDecoder.BLOCK_LENGTH | (SessionMessageHeaderDecoder.TEMPLATE_ID << 16);
/** The offset of the session id in the session header. */
const SESSION_ID_OFFSET = 8;
/** The offset of the timestamp. In all entries except `SessionOpenEvent`, it follows two ids or positions. */
const TIMESTAMP_OFFSET = 16;
const TIMESTAMP_OFFSET_OF_OPEN = 24;

/** Receives the entries of the log, in their order. */
export interface LogListener {
  /**
   * Called for a message of a service. Messages of clients are only for the services, and are not reported here.
   * @param schemaId that of the content, if it is SBE
   */
  onReplayServiceMessage(clusterSessionId: bigint, logPosition: number, schemaId: number): void;
  onReplayTimerEvent(correlationId: bigint, timestamp: bigint, logPosition: number): void;
  onReplaySessionOpen(event: {
    readonly logPosition: number;
    readonly correlationId: bigint;
    readonly clusterSessionId: number;
    readonly responseStreamId: number;
    readonly responseChannel: string;
  }): void;
  onReplaySessionClose(clusterSessionId: number, closeReason: CloseReason): void;
  onMemberList?(list: MemberList): void;
  onReplayClusterAction(
    leadershipTermId: number,
    logPosition: number,
    timestamp: bigint,
    action: ClusterAction,
    flags: number,
  ): void;
  onReplayNewLeadershipTermEvent(event: {
    readonly leadershipTermId: number;
    readonly logPosition: number;
    readonly timestamp: bigint;
    readonly termBaseLogPosition: number;
    readonly timeUnit: ClusterTimeUnit;
    readonly appVersion: number;
  }): void;
}

/**
 * Reads the log: a replay of this node's recording, or the live log of a leader. A poll reads nothing beyond the
 * position that it is given, and nothing after a cluster action.
 * Upstream: `io.aeron.cluster.LogAdapter`.
 */
export class LogAdapter {
  readonly senders: RecentSenders = new RecentSenders();
  readonly #listener: LogListener;
  readonly #fragmentLimit: number;
  readonly #hasExtension: boolean;
  readonly #header = new MessageHeaderDecoder();
  readonly #sessionOpen = new SessionOpenEventDecoder();
  readonly #sessionClose = new SessionCloseEventDecoder();
  readonly #timer = new TimerEventDecoder();
  readonly #action = new ClusterActionRequestDecoder();
  readonly #newTerm = new NewLeadershipTermEventDecoder();
  /** One assembler for all images, because a message may begin in a replay and end in the live log. */
  readonly #onFragment: ControlledFragmentHandler;
  #image: Image | undefined;
  #logPosition = 0;
  /**
   * The timestamp of the last entry as two halves, because a bigint for each message would cost more than all other
   * work on it.
   */
  #timeLow = 0;
  #timeHigh = 0;

  /** @param extension receives each fragment after the listener, and handles the messages of other schemas */
  constructor(listener: LogListener, fragmentLimit: number, extension?: ControlledFragmentHandler) {
    this.#listener = listener;
    this.#fragmentLimit = fragmentLimit;
    this.#hasExtension = extension !== undefined;
    const { onFragment } = new ImageControlledFragmentAssembler((buffer, offset, length, header) =>
      this.#onMessage(buffer, offset, length, header),
    );
    this.#onFragment =
      extension === undefined
        ? onFragment
        : (buffer, offset, length, header) => {
            const action = onFragment(buffer, offset, length, header);
            extension(buffer, offset, length, header);
            return action;
          };
  }

  get image(): Image | undefined {
    return this.#image;
  }

  set image(image: Image | undefined) {
    if (this.#image !== undefined) {
      this.#logPosition = this.#image.position;
    }
    this.#image = image;
  }

  /** The position up to which the log was read. It remains valid when the image has gone. */
  get position(): number {
    return this.#image?.position ?? this.#logPosition;
  }

  get isImageClosed(): boolean {
    return this.#image?.isClosed ?? true;
  }

  get isEndOfStream(): boolean {
    return this.#image?.isEndOfStream ?? false;
  }

  isEndOfStreamAt(position: number): boolean {
    return this.#image?.endOfStreamPosition === position;
  }

  /** The cluster time in the last entry that was read. */
  get time(): bigint {
    return (BigInt(this.#timeHigh) << 32n) | BigInt(this.#timeLow >>> 0);
  }

  /** Reads up to a position. Returns the number of fragments that were read. */
  poll(boundPosition: number): number {
    return this.#image?.boundedControlledPoll(this.#onFragment, boundPosition, this.#fragmentLimit) ?? 0;
  }

  /** Closes the subscription of the image. Returns its registration id; undefined when there was no image. */
  disconnect(maxLogPosition = Number.POSITIVE_INFINITY): number | undefined {
    const subscription = this.#image?.subscription;
    if (this.#image !== undefined) {
      this.#logPosition = this.#image.position;
      this.#image = undefined;
    }
    this.#logPosition = Math.min(this.#logPosition, maxLogPosition);
    subscription?.close();
    return subscription?.registrationId;
  }

  /** Handles the messages of clients, which nearly all entries are. */
  #onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledFragmentAction {
    const { view } = buffer;
    const bodyOffset = offset + HEADER_LENGTH;
    const isOfClient =
      length >= SESSION_HEADER_LENGTH &&
      view.getInt32(offset, true) === SESSION_MESSAGE_WORD &&
      view.getUint16(offset + SCHEMA_ID_OFFSET, true) === SCHEMA_ID &&
      view.getInt32(bodyOffset + SESSION_ID_OFFSET + 4, true) >= 0;
    if (!isOfClient) {
      return this.#onOtherMessage(buffer, offset, length, header);
    }
    this.senders.add(view.getInt32(bodyOffset + SESSION_ID_OFFSET, true));
    this.#timeLow = view.getInt32(bodyOffset + TIMESTAMP_OFFSET, true);
    this.#timeHigh = view.getInt32(bodyOffset + TIMESTAMP_OFFSET + 4, true);
    return CONTINUE;
  }

  #onOtherMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): ControlledFragmentAction {
    const messageHeader = this.#header.wrap(buffer, offset);
    const schemaId = messageHeader.schemaId();
    const blockLength = messageHeader.blockLength();
    const version = messageHeader.version();
    if (schemaId !== SCHEMA_ID) {
      if (this.#hasExtension) {
        return CONTINUE;
      }
      const cause = new ClusterError(
        'UNKNOWN_SCHEMA',
        `the message at position ${header.position} of the log has schemaId=${schemaId}, expected ${SCHEMA_ID}: only a member with the cluster's consensusModuleExtension can apply it`,
      );
      // If the member continued, its next snapshot would lose the message for good.
      throw new AgentTerminationError(cause.message, { cause });
    }
    if (length < HEADER_LENGTH + blockLength) {
      throw malformed(header, `it has ${length} bytes, but blockLength=${blockLength}`);
    }
    const bodyOffset = offset + HEADER_LENGTH;
    const templateId = messageHeader.templateId();
    const timestampOffset =
      templateId === SessionOpenEventDecoder.TEMPLATE_ID ? TIMESTAMP_OFFSET_OF_OPEN : TIMESTAMP_OFFSET;
    if (blockLength >= timestampOffset + 8) {
      this.#timeLow = buffer.getInt32(bodyOffset + timestampOffset);
      this.#timeHigh = buffer.getInt32(bodyOffset + timestampOffset + 4);
    }
    switch (templateId) {
      case SessionMessageHeaderDecoder.TEMPLATE_ID: {
        const isOfService = buffer.getInt32(bodyOffset + SESSION_ID_OFFSET + 4) < 0;
        if (isOfService) {
          const hasHeader = length >= 2 * HEADER_LENGTH + blockLength;
          this.#listener.onReplayServiceMessage(
            buffer.getBigInt64(bodyOffset + SESSION_ID_OFFSET),
            header.position,
            hasHeader ? buffer.getUint16(bodyOffset + blockLength + SCHEMA_ID_OFFSET) : 0,
          );
        }
        return CONTINUE;
      }
      case TimerEventDecoder.TEMPLATE_ID: {
        const event = this.#timer.wrap(buffer, bodyOffset, blockLength, version);
        this.#listener.onReplayTimerEvent(event.correlationId(), event.timestamp(), header.position);
        return CONTINUE;
      }
      default:
        try {
          return this.#onRareEvent(sbeBuffer(buffer.u8.subarray(offset, offset + length)), header);
        } catch (error) {
          throw isMalformed(error) ? malformed(header, error.message, error) : error;
        }
    }
  }

  /**
   * Decodes messages that are too rare for being read in place.
   * @param event a buffer that ends where the message ends, so that reading beyond it throws
   */
  #onRareEvent(event: SbeBuffer, header: Header): ControlledFragmentAction {
    const messageHeader = this.#header;
    const blockLength = messageHeader.blockLength();
    const version = messageHeader.version();
    switch (messageHeader.templateId()) {
      case SessionOpenEventDecoder.TEMPLATE_ID: {
        const decoder = this.#sessionOpen.wrap(event, HEADER_LENGTH, blockLength, version);
        this.#listener.onReplaySessionOpen({
          logPosition: header.position,
          correlationId: decoder.correlationId(),
          clusterSessionId: decoder.clusterSessionId(),
          responseStreamId: decoder.responseStreamId(),
          responseChannel: decoder.responseChannel(),
        });
        return CONTINUE;
      }
      case SessionCloseEventDecoder.TEMPLATE_ID: {
        const decoder = this.#sessionClose.wrap(event, HEADER_LENGTH, blockLength, version);
        this.#listener.onReplaySessionClose(decoder.clusterSessionId(), decoder.closeReason());
        return CONTINUE;
      }
      case MemberListDecoder.TEMPLATE_ID:
        this.#listener.onMemberList?.(
          readMemberList(new MemberListDecoder().wrap(event, HEADER_LENGTH, blockLength, version)),
        );
        return CONTINUE;
      case ClusterActionRequestDecoder.TEMPLATE_ID: {
        const decoder = this.#action.wrap(event, HEADER_LENGTH, blockLength, version);
        const flags = decoder.flags();
        this.#listener.onReplayClusterAction(
          decoder.leadershipTermId(),
          decoder.logPosition(),
          decoder.timestamp(),
          decoder.action(),
          flags === ClusterActionRequestDecoder.FLAGS_NULL ? ClusterActionFlags.DEFAULT : flags,
        );
        return BREAK;
      }
      case NewLeadershipTermEventDecoder.TEMPLATE_ID: {
        const decoder = this.#newTerm.wrap(event, HEADER_LENGTH, blockLength, version);
        this.#listener.onReplayNewLeadershipTermEvent({
          leadershipTermId: decoder.leadershipTermId(),
          logPosition: decoder.logPosition(),
          timestamp: decoder.timestamp(),
          termBaseLogPosition: decoder.termBaseLogPosition(),
          timeUnit: decoder.timeUnit(),
          appVersion: decoder.appVersion(),
        });
        return CONTINUE;
      }
      default:
        return CONTINUE;
    }
  }
}

function malformed({ position }: Header, why: string, cause?: unknown): ClusterError {
  return new ClusterError('MALFORMED_MESSAGE', `the message at position ${position} of the log is damaged: ${why}`, {
    cause,
  });
}
