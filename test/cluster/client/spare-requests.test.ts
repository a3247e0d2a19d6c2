import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ChallengeEncoder, EventCode } from '../../../src/cluster/codecs/mod.ts';
import { encoded } from './fake-aeron.ts';
import { connecting, EGRESS, ENDPOINTS, ID, ingressTo } from './scripted-session.ts';

const DELAY_NS: number = 1000;
/** The correlation ids of the requests to the members a, b and c. */
const [A, B, C] = [1001n, 1002n, 1003n];
const REDIRECT = { code: EventCode.REDIRECT, leaderMemberId: 2, detail: ENDPOINTS };

function askedAll(): ReturnType<typeof connecting> & { sent(): number[] } {
  const script = connecting({}, undefined, DELAY_NS);
  const sent = (): number[] => ['a', 'b', 'c'].map((host) => script.aeron.publication(ingressTo(host)).take().length);
  script.poll();
  assert.deepEqual(script.aeron.open, [EGRESS, ingressTo('a')]);
  script.poll(DELAY_NS);
  assert.deepEqual(sent(), [1, 1, 1]);
  return { ...script, sent };
}

describe('A client that asks all members for a session', () => {
  for (const [when, answers] of [
    ['the others are silent', []],
    ['both others redirect', [B, A].map((correlationId) => ({ ...REDIRECT, correlationId }))],
    ['a redirect has other names', [{ ...REDIRECT, correlationId: A, detail: '0=x:1,1=y:1,2=z:1' }]],
    ['a redirect has other ids', [{ ...REDIRECT, correlationId: A, leaderMemberId: 0, detail: '0=c:1,1=b:1,2=a:1' }]],
    ['the first member has lost its leadership', [{ code: EventCode.CLOSED, correlationId: A }]],
  ] as const) {
    it(`asks the leader only once when ${when}`, () => {
      const { aeron, answer, sent } = askedAll();
      for (const each of answers) {
        assert.equal(answer(each), undefined);
      }
      assert.equal(answer({ correlationId: C }).clusterSessionId, ID);
      assert.deepEqual(sent(), [0, 0, 0]);
      assert.deepEqual(aeron.open, [EGRESS, ingressTo('c')]);
    });
  }

  it('asks a member again that has become the leader since its redirect', () => {
    const { answer, sent } = askedAll();
    answer({ ...REDIRECT, correlationId: C, leaderMemberId: 0 });
    answer({ ...REDIRECT, correlationId: A });
    assert.deepEqual(sent(), [0, 0, 1]);
    assert.equal(answer().clusterSessionId, ID);
  });

  it('answers a challenge to the member that sent it, and ignores late redirects', () => {
    const { answer, egress, poll, sent } = askedAll();
    egress().send(
      encoded(ChallengeEncoder, { correlationId: C, clusterSessionId: ID, putEncodedChallenge: Uint8Array.of(1) }),
    );
    poll();
    answer({ ...REDIRECT, correlationId: A });
    answer({ ...REDIRECT, correlationId: B });
    assert.deepEqual(sent(), [0, 0, 1]);
    assert.equal(answer().clusterSessionId, ID);
  });

  it('reports a rejection by any of them', () => {
    const rejection = { correlationId: C, code: EventCode.AUTHENTICATION_REJECTED };
    assert.throws(() => askedAll().answer(rejection), { code: 'AUTHENTICATION_REJECTED' });
  });

  it('asks only the likely leader, if it knows one', () => {
    const { aeron, poll } = connecting({}, 1, 0);
    poll();
    assert.deepEqual(aeron.open, [EGRESS, ingressTo('b')]);
  });
});
