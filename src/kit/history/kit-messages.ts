import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../cluster/codecs/mod.ts';
import { type MemberFiles, readEntries } from '../../replay/mod.ts';
import { type ClientMessage, decodeMessage } from '../host/mod.ts';

const SESSION_ID_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH + 8;
const MESSAGE_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH;

/** Reads the messages of clients and of the leader's service from a log, without running any code. */
export function readKitMessages(
  member: MemberFiles,
  start: number,
  end: number,
  onMessage: (position: number, isOfLeader: boolean, decoded: () => ClientMessage | undefined) => void,
): void {
  const header = new MessageHeaderDecoder();
  readEntries(member, start, ({ position }, buffer, offset, length) => {
    if (header.wrap(buffer, offset).templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID) {
      const isOfLeader = buffer.view.getBigInt64(offset + SESSION_ID_OFFSET, true) < 0n;
      onMessage(position, isOfLeader, () => decodeMessage(buffer, offset + MESSAGE_OFFSET, length - MESSAGE_OFFSET));
    }
    return position < end;
  });
}

/** Counts the logged calls between two entries, without repetitions and built-in calls. */
export function countCalls(member: MemberFiles, start: number, end: number): number {
  const nextSequences = new Map<number, number>();
  let count = 0;
  readKitMessages(member, start, end, (_position, _isOfLeader, decoded) => {
    const batch = decoded();
    if (batch?.kind === 'calls' && !batch.isRead) {
      const { clientId, firstSequence, calls } = batch;
      const next = Math.max(firstSequence, nextSequences.get(clientId) ?? 0);
      count += calls.slice(next - firstSequence).filter((call) => !isBuiltIn(call)).length;
      nextSequences.set(clientId, Math.max(next, firstSequence + calls.length));
    }
  });
  return count;
}

function isBuiltIn(call: unknown): boolean {
  return Array.isArray(call) && typeof call[0] === 'string' && call[0].startsWith('aeron:');
}
