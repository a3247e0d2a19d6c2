import type { AtomicBuffer } from '../../agrona/internal.ts';
import { ControlledFragmentAction, type Header } from '../../client/internal.ts';
import { isMalformed, type SbeBuffer, sbeBuffer } from '../../sbe/mod.ts';
import {
  AdminResponseDecoder,
  type EventCode,
  LimitIngressDecoder,
  MembersEventDecoder,
  MessageHeaderDecoder,
  NewLeaderEventDecoder,
  PauseIngressDecoder,
  SessionEventDecoder,
  SessionMessageHeaderDecoder,
  UnavailableEventDecoder,
} from '../codecs/mod.ts';
import { ClusterError, SESSION_HEADER_LENGTH, SESSION_ID_OFFSET } from '../protocol/mod.ts';
import type {
  ControlledEgressListener,
  ControlledEgressListenerExtension,
  EgressListener,
  EgressListenerExtension,
} from './egress-listener.ts';
import { parseIngressEndpoints } from './ingress-endpoints.ts';
import type { AnnouncedLimit } from './ingress-limit.ts';

const { CONTINUE } = ControlledFragmentAction;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const { SCHEMA_ID } = SessionMessageHeaderDecoder;
/** Length in bytes of the length field in front of variable data. */
const LENGTH_FIELD = 4;
const TWO_32 = 2 ** 32;

/** Called for events that concern the session itself, before its listener. */
export interface SessionHooks {
  /** Whether another member has led since this term. The messages of its leader about the session are then ignored. */
  isPast(leadershipTermId: number): boolean;
  onSessionEvent(code: EventCode): void;
  /** Called when the leader hands over, and with a duration of 0 when it continues after all. */
  onPause(durationMs: number): void;
  onLimit(limit: AnnouncedLimit): void;
  /** Called when the members of the cluster have changed. */
  onMembers(ingressEndpoints: string): void;
  /** Called repeatedly while the leader cannot serve. */
  onUnavailable(reason: string): void;
  onNewLeader(leadershipTermId: number, leaderMemberId: number, ingressEndpoints: string, header: Header): void;
}

/** Decodes complete messages of the egress stream, and passes those of one session to a listener of either type. */
export class EgressDecoder {
  /** The number of messages that were skipped because they could not be decoded. */
  malformedCount = 0;
  extension: EgressListenerExtension | ControlledEgressListenerExtension | undefined;
  private readonly clusterSessionId: number;
  private readonly sessionIdLow: number;
  private readonly sessionIdHigh: number;
  private readonly listener: EgressListener | ControlledEgressListener;
  private readonly hooks: SessionHooks | undefined;
  private readonly messageHeader = new MessageHeaderDecoder();
  private readonly sessionMessage = new SessionMessageHeaderDecoder();
  private readonly sessionEvent = new SessionEventDecoder();
  private readonly newLeaderEvent = new NewLeaderEventDecoder();
  private readonly adminResponse = new AdminResponseDecoder();

  constructor(clusterSessionId: number, listener: EgressListener | ControlledEgressListener, hooks?: SessionHooks) {
    this.clusterSessionId = clusterSessionId;
    this.sessionIdLow = clusterSessionId | 0;
    this.sessionIdHigh = Math.floor(clusterSessionId / TWO_32);
    this.listener = listener;
    this.hooks = hooks;
  }

  /** @throws ClusterError UNKNOWN_SCHEMA for a message of another schema, unless there is an extension. */
  readonly onFragment = (
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction => {
    if (length < HEADER_LENGTH) {
      return this.refuse();
    }
    const { messageHeader } = this;
    messageHeader.wrap(buffer, offset);
    if (messageHeader.schemaId() !== SCHEMA_ID) {
      return this.onOtherSchema(buffer, offset, length);
    }
    const blockLength = messageHeader.blockLength();
    const version = messageHeader.version();
    if (messageHeader.templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID) {
      this.sessionMessage.wrap(buffer, offset + HEADER_LENGTH, blockLength, version);
      return this.onSessionMessage(buffer, offset, length, header);
    }
    // The lengths in the message may be wrong: reading beyond its end must throw.
    const message = sbeBuffer(buffer.u8.subarray(offset, offset + length));
    switch (messageHeader.templateId()) {
      case SessionEventDecoder.TEMPLATE_ID:
        return this.onSessionEvent(this.sessionEvent.wrap(message, HEADER_LENGTH, blockLength, version));
      case NewLeaderEventDecoder.TEMPLATE_ID:
        return this.onNewLeader(this.newLeaderEvent.wrap(message, HEADER_LENGTH, blockLength, version), header);
      case MembersEventDecoder.TEMPLATE_ID:
        return this.onMembers(new MembersEventDecoder().wrap(message, HEADER_LENGTH, blockLength, version));
      case UnavailableEventDecoder.TEMPLATE_ID:
        return this.onUnavailable(new UnavailableEventDecoder().wrap(message, HEADER_LENGTH, blockLength, version));
      case LimitIngressDecoder.TEMPLATE_ID:
        return this.onLimit(new LimitIngressDecoder().wrap(message, HEADER_LENGTH, blockLength, version));
      case PauseIngressDecoder.TEMPLATE_ID:
        return this.onPause(new PauseIngressDecoder().wrap(message, HEADER_LENGTH, blockLength, version));
      case AdminResponseDecoder.TEMPLATE_ID:
        return this.onAdminResponse(
          this.adminResponse.wrap(message, HEADER_LENGTH, blockLength, version),
          buffer,
          offset,
        );
      default:
        return CONTINUE;
    }
  };

  private onOtherSchema(buffer: AtomicBuffer, offset: number, length: number): ControlledFragmentAction {
    const { messageHeader, extension } = this;
    if (extension === undefined) {
      throw new ClusterError(
        'UNKNOWN_SCHEMA',
        `the egress stream has messages of schema ${messageHeader.schemaId()} instead of ${SCHEMA_ID}; set an ` +
          'egressListenerExtension to receive them',
      );
    }
    const action = extension(
      messageHeader.blockLength(),
      messageHeader.templateId(),
      messageHeader.schemaId(),
      messageHeader.version(),
      buffer,
      offset + HEADER_LENGTH,
      length - HEADER_LENGTH,
    );
    return action ?? CONTINUE;
  }

  private onSessionMessage(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): ControlledFragmentAction {
    // Compared as two words: the field may contain any 64 bits, and a bigint for each message is expensive.
    const view = buffer.view;
    const idOffset = offset + SESSION_ID_OFFSET;
    if (length < SESSION_HEADER_LENGTH) {
      return this.refuse();
    }
    if (
      view.getInt32(idOffset, true) !== this.sessionIdLow ||
      view.getInt32(idOffset + 4, true) !== this.sessionIdHigh
    ) {
      return CONTINUE;
    }
    const action = this.listener.onMessage(
      this.clusterSessionId,
      this.sessionMessage.timestamp(),
      buffer,
      offset + SESSION_HEADER_LENGTH,
      length - SESSION_HEADER_LENGTH,
      header,
    );
    return action ?? CONTINUE;
  }

  private onSessionEvent(decoder: SessionEventDecoder): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      correlationId: decoder.correlationId(),
      leadershipTermId: decoder.leadershipTermId(),
      leaderMemberId: decoder.leaderMemberId(),
      code: decoder.code(),
      detail: decoder.detail(),
    }));
    if (event === undefined) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      const { correlationId, leadershipTermId, leaderMemberId, code, detail } = event;
      this.hooks?.onSessionEvent(code);
      this.listener.onSessionEvent?.(
        Number(correlationId),
        this.clusterSessionId,
        leadershipTermId,
        leaderMemberId,
        code,
        detail,
      );
    }
    return CONTINUE;
  }

  private onNewLeader(decoder: NewLeaderEventDecoder, header: Header): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      leadershipTermId: decoder.leadershipTermId(),
      leaderMemberId: decoder.leaderMemberId(),
      ingressEndpoints: decoder.ingressEndpoints(),
    }));
    if (event === undefined) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      const { leadershipTermId, leaderMemberId, ingressEndpoints } = event;
      this.hooks?.onNewLeader(leadershipTermId, leaderMemberId, ingressEndpoints, header);
      this.listener.onNewLeader?.(this.clusterSessionId, leadershipTermId, leaderMemberId, ingressEndpoints);
    }
    return CONTINUE;
  }

  private onPause(decoder: PauseIngressDecoder): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      leadershipTermId: decoder.leadershipTermId(),
      durationMs: decoder.durationMs(),
    }));
    if (event === undefined) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      this.hooks?.onPause(event.durationMs);
    }
    return CONTINUE;
  }

  private onLimit(decoder: LimitIngressDecoder): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      leadershipTermId: decoder.leadershipTermId(),
      position: decoder.position(),
      publicationSessionId: decoder.publicationSessionId(),
      durationMs: decoder.durationMs(),
    }));
    if (event === undefined) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      this.hooks?.onLimit(event);
    }
    return CONTINUE;
  }

  private onMembers(decoder: MembersEventDecoder): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      leadershipTermId: decoder.leadershipTermId(),
      ingressEndpoints: decoder.ingressEndpoints(),
    }));
    if (event === undefined || !areIngressEndpoints(event.ingressEndpoints)) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      this.hooks?.onMembers(event.ingressEndpoints);
    }
    return CONTINUE;
  }

  private onUnavailable(decoder: UnavailableEventDecoder): ControlledFragmentAction {
    const event = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      leadershipTermId: decoder.leadershipTermId(),
      reason: decoder.reason(),
    }));
    if (event === undefined) {
      return this.refuse();
    }
    if (this.isForSession(event)) {
      this.hooks?.onUnavailable(event.reason);
    }
    return CONTINUE;
  }

  private isForSession(event: { readonly clusterSessionId: number; readonly leadershipTermId: number }): boolean {
    return event.clusterSessionId === this.clusterSessionId && this.hooks?.isPast(event.leadershipTermId) !== true;
  }

  private onAdminResponse(
    decoder: AdminResponseDecoder,
    buffer: AtomicBuffer,
    offset: number,
  ): ControlledFragmentAction {
    const response = whole(decoder, () => ({
      clusterSessionId: decoder.clusterSessionId(),
      correlationId: decoder.correlationId(),
      requestType: decoder.requestType(),
      responseCode: decoder.responseCode(),
      message: decoder.message(),
      payloadOffset: offset + decoder.limit + LENGTH_FIELD,
      payloadLength: decoder.skipPayload(),
    }));
    if (response === undefined) {
      return this.refuse();
    }
    if (response.clusterSessionId === this.clusterSessionId) {
      const { correlationId, requestType, responseCode, message, payloadOffset, payloadLength } = response;
      this.listener.onAdminResponse?.(
        this.clusterSessionId,
        correlationId,
        requestType,
        responseCode,
        message,
        buffer,
        payloadOffset,
        payloadLength,
      );
    }
    return CONTINUE;
  }

  private refuse(): ControlledFragmentAction {
    this.malformedCount++;
    return CONTINUE;
  }
}

/**
 * Returns the result of `read`; undefined when the message is malformed: shorter than its length fields require, or
 * with a value out of range. The buffer of the decoder must end where the message ends.
 */
export function whole<T>(
  decoder: { readonly limit: number; readonly buffer: SbeBuffer },
  read: () => T,
): T | undefined {
  try {
    const value = read();
    return decoder.limit <= decoder.buffer.u8.length ? value : undefined;
  } catch (error) {
    if (isMalformed(error)) {
      return undefined;
    }
    throw error;
  }
}

function areIngressEndpoints(text: string): boolean {
  try {
    parseIngressEndpoints(text);
    return true;
  } catch {
    return false;
  }
}
