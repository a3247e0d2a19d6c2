import type { SbeBuffer } from '../../../sbe/mod.ts';
import { type MemberListDecoder, MemberListEncoder, MessageHeaderEncoder } from '../../codecs/mod.ts';
import { expandMembers, type MemberList, shortenMembers } from '../core/member-list.ts';

/** The length of the message with a list of members, including its header. */
export function memberListLength(members: string): number {
  const textLength = new TextEncoder().encode(shortenMembers(members)).length;
  return MessageHeaderEncoder.ENCODED_LENGTH + MemberListEncoder.BLOCK_LENGTH + 4 + textLength;
}

/** Encodes a list of members for the log or for a snapshot. */
export function encodeMemberList(
  buffer: SbeBuffer,
  offset: number,
  list: MemberList,
  timestamp: bigint,
): MemberListEncoder {
  return new MemberListEncoder()
    .wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder())
    .leadershipTermId(list.leadershipTermId)
    .logPosition(list.logPosition)
    .timestamp(timestamp)
    .origin(list.origin)
    .members(shortenMembers(list.members));
}

export function readMemberList(entry: MemberListDecoder): MemberList {
  return {
    leadershipTermId: entry.leadershipTermId(),
    logPosition: entry.logPosition(),
    origin: entry.origin(),
    members: expandMembers(entry.members()),
  };
}
