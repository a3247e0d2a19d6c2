import { AtomicBuffer } from '../../src/agrona/internal.ts';
import * as Codecs from '../../src/cluster/codecs/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, HeaderFlyweight } from '../../src/protocol/internal.ts';
import type { Message } from '../report.ts';
import { CLIENT } from '../story.ts';

type Content = Pick<Message, 'kind' | 'name'>;

/** A frame of a datagram or of a log. */
export interface Frame {
  /** The id of the cluster's message that begins in this frame; undefined for all other frames. */
  readonly templateId: number | undefined;
  readonly offset: number;
  readonly endOffset: number;
}

const { HEADER_LENGTH } = DataHeaderFlyweight;
const ENTRY: Content = { kind: 'entry', name: 'log entry' };
const SESSION_MESSAGE = Codecs.SessionMessageHeaderDecoder.TEMPLATE_ID;

/** The messages that the page shows. It leaves out those of media drivers and archives, and those that keep sessions. */
const SHOWN = new Map<number | undefined, Content>([
  [SESSION_MESSAGE, ENTRY],
  [Codecs.TimerEventDecoder.TEMPLATE_ID, ENTRY],
  [Codecs.SessionOpenEventDecoder.TEMPLATE_ID, ENTRY],
  [Codecs.SessionCloseEventDecoder.TEMPLATE_ID, ENTRY],
  [Codecs.NewLeadershipTermEventDecoder.TEMPLATE_ID, ENTRY],
  [Codecs.SessionConnectRequestDecoder.TEMPLATE_ID, { kind: 'call', name: 'connect' }],
  [Codecs.SessionEventDecoder.TEMPLATE_ID, { kind: 'answer', name: 'session' }],
  [Codecs.NewLeaderEventDecoder.TEMPLATE_ID, { kind: 'election', name: 'new leader' }],
  [Codecs.CanvassPositionDecoder.TEMPLATE_ID, { kind: 'election', name: 'canvass' }],
  [Codecs.RequestVoteDecoder.TEMPLATE_ID, { kind: 'election', name: 'vote for me' }],
  [Codecs.VoteDecoder.TEMPLATE_ID, { kind: 'election', name: 'vote' }],
  [Codecs.NewLeadershipTermDecoder.TEMPLATE_ID, { kind: 'election', name: 'new term' }],
  [Codecs.AppendPositionDecoder.TEMPLATE_ID, { kind: 'position', name: 'appended' }],
  [Codecs.CommitPositionDecoder.TEMPLATE_ID, { kind: 'position', name: 'committed' }],
]);

/** Reads the whole frames at the beginning of a buffer. */
export function framesOf(buffer: AtomicBuffer, length: number): Frame[] {
  const frames: Frame[] = [];
  const header = new Codecs.MessageHeaderDecoder();
  for (let offset = 0; offset + HEADER_LENGTH <= length;) {
    const frameLength = HeaderFlyweight.frameLength(buffer, offset);
    const type = HeaderFlyweight.headerType(buffer, offset);
    const isData = type === HeaderFlyweight.HDR_TYPE_DATA;
    if (frameLength <= 0 || (isData ? offset + frameLength > length : type !== HeaderFlyweight.HDR_TYPE_PAD)) {
      break;
    }
    const isMessage =
      isData &&
      frameLength >= HEADER_LENGTH + Codecs.MessageHeaderDecoder.ENCODED_LENGTH &&
      (HeaderFlyweight.flags(buffer, offset) & DataHeaderFlyweight.BEGIN_FLAG) !== 0 &&
      header.wrap(buffer, offset + HEADER_LENGTH).schemaId() === Codecs.VoteDecoder.SCHEMA_ID;
    const endOffset =
      offset + Math.ceil(frameLength / FrameDescriptor.FRAME_ALIGNMENT) * FrameDescriptor.FRAME_ALIGNMENT;
    frames.push({ templateId: isMessage ? header.templateId() : undefined, offset, endOffset });
    offset = endOffset;
  }
  return frames;
}

/** What a datagram between two machines says; undefined if the page does not show it. */
export function contentOf(datagram: Uint8Array, from: number, to: number): Content | undefined {
  const buffer = new AtomicBuffer(datagram.buffer, datagram.byteOffset, datagram.length);
  const templateId = framesOf(buffer, datagram.length).find((frame) => SHOWN.has(frame.templateId))?.templateId;
  if (templateId === SESSION_MESSAGE && from === CLIENT) {
    return { kind: 'call', name: 'call' };
  }
  if (templateId === SESSION_MESSAGE && to === CLIENT) {
    return { kind: 'answer', name: 'answer' };
  }
  return SHOWN.get(templateId);
}
