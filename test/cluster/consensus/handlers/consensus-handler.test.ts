import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import {
  ConsensusHandler,
  type ConsensusHandlerParts,
} from '../../../../src/cluster/consensus/handlers/consensus-handler.ts';
import { headerOf } from '../clients/session-fakes.ts';

it("the consensus module ignores messages with the id of a member from an address that is not that member's", () => {
  const senders: (number | undefined)[] = [];
  // There is nothing else that the handler could use.
  const parts = {
    roster: {},
    addresses: {
      isHeard: (memberId: number | undefined) => {
        senders.push(memberId);
        return false;
      },
    },
  };
  const handler = new ConsensusHandler(parts as unknown as ConsensusHandlerParts);
  const forged = [
    { type: 'canvassPosition', followerMemberId: 1 },
    { type: 'requestVote', candidateMemberId: 2 },
    { type: 'vote', candidateMemberId: 0, followerMemberId: 3 },
    { type: 'newLeadershipTerm', leaderMemberId: 4 },
    { type: 'appendPosition', followerMemberId: 5 },
    { type: 'commitPosition', leaderMemberId: 6 },
    { type: 'catchupPosition', followerMemberId: 7 },
    { type: 'terminationAck', memberId: 8 },
    { type: 'stopCatchup', followerMemberId: 0 },
    { type: 'terminationPosition' },
  ];
  for (const message of forged) {
    handler.onConsensusMessage(message as unknown as ConsensusMessage, 0, headerOf('10.0.0.9:1', 1));
  }
  // The last two do not say who has sent them.
  assert.deepEqual(senders, [1, 2, 3, 4, 5, 6, 7, 8, undefined, undefined]);
});
