import { AeronError, type Procedure } from '../../agrona/internal.ts';
import { type LogHistory, liveHistory } from '../files/mod.ts';
import type { Asking } from './ask-member.ts';
import { findSource } from './find-source.ts';
import { MemberArchive } from './member-archive.ts';

/** Returns undefined if no leader answers. @throws AeronError BACKUP_FAILED if the members refuse the credentials */
export function* askLeaderHistory(asking: Asking): Procedure<LogHistory | undefined> {
  try {
    const { offer: any } = yield* findSource(asking, undefined, 0);
    const endpoints = any.members.all.filter(({ id }) => id === any.leaderMemberId).map((it) => it.endpoints.consensus);
    const direct = { ...asking, context: { ...asking.context, endpoints } };
    using leader = yield* MemberArchive.connect(direct, yield* findSource(direct));
    const { archive, offer } = leader;
    return liveHistory(offer, offer.termBaseLogPosition, yield* archive.getMaxRecordedPosition(offer.logRecordingId));
  } catch (error) {
    if (!AeronError.is(error) || AeronError.hasCode(error.cause, 'BACKUP_REFUSED')) {
      throw error;
    }
    return undefined;
  }
}
