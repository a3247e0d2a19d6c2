import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import { type AeronArchive, ArchiveError, ArchiveErrorCode } from '../../../../src/archive/client/mod.ts';
import type { ExclusivePublication } from '../../../../src/client/mod.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { CatchupReplays } from '../../../../src/cluster/consensus/peers/catchup-replays.ts';
import { MemberLinks } from '../../../../src/cluster/consensus/peers/member-links.ts';
import { contextOfThree } from '../fake-member.ts';

describe('the consensus publications to the other members', () => {
  it('report a message that cannot be sent instead of throwing, so that the others get theirs', () => {
    const closed = new Error('publication to another member is closed');
    const reports: unknown[] = [];
    const links = new MemberLinks(
      {
        asyncAddExclusivePublication: () => 1,
        getExclusivePublication: () => undefined,
        asyncRemovePublication: () => {},
      },
      {
        send: () => {
          throw closed;
        },
      },
      contextOfThree(),
      (error) => reports.push(error),
    );
    assert.equal(links.send(1, { type: 'stopCatchup', leadershipTermId: 1, followerMemberId: 1 }), false);
    assert.deepEqual(reports, [closed]);
  });
});

/** The links of member 0. The test says when the driver has added a publication; ids are counted from 1. */
function linksOfThree(enableControlOnConsensusChannel = false, consensusChannel = 'aeron:udp') {
  const calls: string[] = [];
  const reports: Error[] = [];
  const answers = new Map<number, { isConnected: boolean } | Error>();
  let lastId = 0;
  const links = new MemberLinks(
    {
      asyncAddExclusivePublication: (channel, streamId) => {
        calls.push(`add ${channel} ${streamId}`);
        return ++lastId;
      },
      getExclusivePublication: (id) => {
        const answer = answers.get(id);
        if (answer instanceof Error) {
          throw answer;
        }
        const methods = {
          close: () => calls.push(`close ${id}`),
          offer: (_: unknown, offset: number, length: number) => calls.push(`offer ${id} ${offset} ${length}`),
        };
        return answer && ({ ...answer, ...methods } as unknown as ExclusivePublication);
      },
      asyncRemovePublication: (id) => void calls.push(`remove ${id}`),
    },
    { send: () => true },
    contextOfThree({ consensusChannel, enableControlOnConsensusChannel }),
    (error) => reports.push(error as Error),
  );
  links.poll(0);
  return { links, calls, reports, answers, added: calls.splice(0) };
}

describe('the link to another member', () => {
  it('goes to its consensus endpoint, and comes from the host of this member if the options say so', () => {
    assert.deepEqual(linksOfThree().added, ['add aeron:udp?endpoint=b:2 108', 'add aeron:udp?endpoint=c:2 108']);
    assert.match(linksOfThree(true).added[0]!, /control=a:0/);
  });

  it('has short terms by default, because heartbeats eventually make every page of them resident', () => {
    const { added } = linksOfThree(false, contextOfThree().consensusChannel);
    assert.deepEqual(
      added,
      ['b', 'c'].map((host) => `add aeron:udp?term-length=256k|endpoint=${host}:2 108`),
    );
  });

  it('counts as listening until its publication says otherwise, and as connected only when that is', () => {
    const { links, answers, calls } = linksOfThree();
    const ids = [1, 2, 7];
    const states = () => [ids.filter((id) => links.isListening(id)), ids.filter((id) => links.isConnected(id))];
    assert.equal(links.poll(0), 0);
    assert.deepEqual(states(), [ids, []]);
    answers.set(1, { isConnected: true }).set(2, { isConnected: false });
    assert.deepEqual([links.poll(0), links.poll(0)], [2, 0]);
    assert.deepEqual(states(), [[1, 7], [1]]);
    links.offer(2, AtomicBuffer.allocate(32), 20);
    links.close();
    assert.deepEqual(calls, ['offer 2 0 20', 'close 1', 'close 2']);
  });

  it('is added again 100 ms after the driver has refused it', () => {
    const { links, answers, calls, reports } = linksOfThree();
    const cause = new Error('unknown host');
    answers.set(1, cause);
    assert.deepEqual([links.poll(5), links.poll(100_000_004), calls.length], [0, 0, 0]);
    links.poll(100_000_005);
    assert.deepEqual(calls, ['add aeron:udp?endpoint=b:2 108']);
    assert.deepEqual(
      reports.map((each) => [each.message, each.cause]),
      [['WARN - failed to add consensus publication for member: 1 - unknown host', cause]],
    );
  });

  it('stays while the member keeps its place, and is released when that moves or leaves', () => {
    const { links, answers, calls } = linksOfThree();
    const callsFor = (members: string) => {
      links.setMembers(parseClusterMembers(members));
      links.poll(0);
      return calls.splice(0);
    };
    answers.set(1, { isConnected: true });
    assert.deepEqual(callsFor('1,i,b:2,l,u,a'), ['remove 2']);
    assert.deepEqual(callsFor('1,i,d:2,l,u,a'), ['close 1', 'add aeron:udp?endpoint=d:2 108']);
  });
});

/** Replays to members 1 and 2. Their requests have the correlation ids 1 and 2, and the sessions are 101 and 102. */
function twoReplays() {
  const started: unknown[][] = [];
  const stopped: unknown[][] = [];
  const reports: Error[] = [];
  const failed: number[] = [];
  const archive = {
    answer: (): boolean => true,
    takesRequests: true,
    lastCorrelationId: 0,
    controlSessionId: 9,
    context: { aeron: { nextCorrelationId: () => 50 } },
    archiveProxy: {
      stopReplay: (...request: unknown[]): boolean => archive.takesRequests && stopped.push(request) > 0,
    },
    startReplay(...request: unknown[]) {
      this.lastCorrelationId = started.push(request);
      return { poll: () => this.answer(), result: BigInt(100 + started.length) };
    },
  };
  const context = contextOfThree({ followerCatchupChannel: 'aeron:udp' });
  const replays = new CatchupReplays(
    archive as unknown as AeronArchive,
    context,
    (error) => reports.push(error as Error),
    (id) => failed.push(id),
  );
  for (const id of [1, 2]) {
    replays.start(id, { recordingId: 7, position: 640, endpoint: `m${id}:4`, logSessionId: 5 });
  }
  return { replays, archive, started, stopped, reports, failed };
}

describe('the replay of the log to a member that catches up', () => {
  it('has the session of the live log, and does not end that when it stops', () => {
    const [recordingId, channel, ...rest] = twoReplays().started[0]!;
    assert.deepEqual([recordingId, ...rest], [7, 100, { position: 640 }]);
    assert.deepEqual(String(channel).split(/[?|]/).sort(), [
      'aeron:udp',
      'alias=catchup-followerId-1',
      'endpoint=m1:4',
      'eos=false',
      'linger=0',
      'session-id=5',
    ]);
  });

  it('is stopped at once, and leaves those to other members running', () => {
    const { replays, archive, stopped } = twoReplays();
    assert.equal(replays.poll(), 0);
    archive.answer = () => assert.fail('has answered already');
    replays.stop(2);
    assert.deepEqual(stopped, [[102n, 50, 9]]);
    replays.stopAll();
    assert.deepEqual([replays.poll(), replays.poll(), stopped[1]], [1, 0, [101n, 50, 9]]);
  });

  it('is stopped later when the archive has not started it yet, or takes no request', () => {
    const { replays, archive, stopped } = twoReplays();
    archive.answer = () => false;
    replays.stopAll();
    assert.equal(replays.poll(), 0);
    archive.answer = () => true;
    archive.takesRequests = false;
    assert.equal(replays.poll(), 0);
    archive.takesRequests = true;
    assert.deepEqual([replays.poll(), stopped.length], [2, 2]);
  });

  it('reports that it could not start, and tells the core unless that has stopped it', () => {
    const { replays, archive, reports, failed } = twoReplays();
    const cause = new Error('too many replays');
    archive.answer = () => {
      throw cause;
    };
    replays.stop(1);
    replays.poll();
    assert.deepEqual(failed, [2]);
    assert.deepEqual(
      reports.map((each) => [each.message, each.cause]),
      Array(2).fill(['WARN - catchup replay failed - too many replays', cause]),
    );
  });

  it('ends by a later error of the archive, and leaves errors of other requests to the caller', () => {
    const { replays, reports, failed, stopped } = twoReplays();
    const broken = new ArchiveError('broken', ArchiveErrorCode.GENERIC, 2);
    const errors = [broken, broken, new ArchiveError('gone', ArchiveErrorCode.UNKNOWN_REPLAY, 50)];
    assert.deepEqual(
      errors.map((error) => replays.onError(error)),
      [true, false, true],
    );
    assert.deepEqual(
      reports.map(({ message }) => message),
      ['WARN - catchup replay failed - broken', 'WARN - replay no longer relevant - gone'],
    );
    replays.stopAll();
    replays.poll();
    assert.deepEqual([failed, stopped], [[2], [[101n, 50, 9]]]);
  });
});
