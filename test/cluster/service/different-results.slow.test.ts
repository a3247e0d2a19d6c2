import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { BufferClaim } from '../../../src/client/mod.ts';
import { type ClientSession, type Cluster, SESSION_HEADER_LENGTH, sendReply } from '../../../src/cluster/mod.ts';
import { verifiedService } from '../../../src/cluster/service/mod.ts';
import { ThreeMembers } from '../consensus/three-members.ts';

const SECOND_NS = 1_000_000_000;

/** Three members of a verified service, which calls `handle` and then counts the message. */
async function launch(handle: (text: string, session: ClientSession, memberId: number, cluster: Cluster) => void) {
  const positions = new Map<string, number>();
  const counts = [0, 0, 0];
  const three = new ThreeMembers({
    newService: (id) => {
      let cluster: Cluster;
      return verifiedService(
        {
          onStart(started) {
            cluster = started;
          },
          onSessionMessage(session, _time, buffer, offset, length) {
            const text = buffer.getStringWithoutLength(offset, length);
            positions.set(text, cluster.logPosition);
            handle(text, session!, id, cluster);
            counts[id]!++;
          },
        },
        { code: 'a' },
      );
    },
  });
  await three.connect('|term-length=64k');
  const play = async (...texts: string[]) => {
    texts.forEach((text) => void three.send(text));
    await three.settle(3 * SECOND_NS);
  };
  const warnings = () => three.componentErrors.filter((text) => text.includes('this member differs')).sort();
  return { three, counts, positions, play, warnings };
}

const NUMBERS = Array.from({ length: 300 }, (_, i) => `${i}`);

describe('members of a plain service', () => {
  it('name the first entry for which one of them has another reply, once, and keep serving', async () => {
    const { three, positions, play, warnings } = await launch((text, session, id) => {
      session.offer(AtomicBuffer.ofString(id === 1 && Number(text) >= 137 ? 'other' : text));
    });
    await play(...NUMBERS);
    await play('1000');
    const where = `first at the entry that ends at log position ${positions.get('137')}`;
    assert.deepEqual(
      warnings().map((text) => /differs from (.*) in its replies.*, (first .*); (.*?)\. Give all/.exec(text)?.slice(1)),
      [
        ['member 1', where, 'a majority agrees with this member'],
        ['member 1', where, 'a majority agrees with this member'],
        ['members 0, 2', where, 'a majority agrees, and this member does not'],
      ],
    );
    assert.equal(three.messages.length, NUMBERS.length + 1);
  });

  it('notice a callback that throws on one of them, although it has no results', async () => {
    const { positions, play, warnings } = await launch((text, _, id) => assert(text !== 'odd' || id !== 2));
    await play('even', 'odd', 'even again');
    assert.equal(warnings().filter((text) => text.includes(`log position ${positions.get('odd')};`)).length, 3);
  });

  it('see no difference when all throw, or when the leader leaves out replies after one was refused', async () => {
    let refusals = 0;
    const { play, warnings } = await launch((text, session) => {
      assert(text !== 'throw');
      for (let i = 0; i < 100; i++) {
        if (session.offer(new Uint8Array(4000).fill(i)) < 0) {
          refusals++;
          return;
        }
      }
    });
    await play('throw', 'flood', 'throw');
    assert.deepEqual([refusals, warnings()], [1, []]);
  });

  it('deliver claims above the MTU in order, also under back pressure, unless they are aborted', async () => {
    const claim = new BufferClaim();
    const replies = NUMBERS.slice(0, 60).map((text, i) => text.padEnd([10, 1344, 1345, 8000][i % 4]!, '.'));
    const { three, play, warnings } = await launch((_text, session, _id, cluster) => {
      for (const reply of ['aborted'.padEnd(2000), ...replies]) {
        while (session.tryClaim(reply.length, claim) < 0) {
          cluster.idleStrategy.idle(0);
        }
        claim.putBytes(SESSION_HEADER_LENGTH, AtomicBuffer.ofString(reply), 0, reply.length);
        reply.startsWith('aborted') ? claim.abort() : claim.commit();
      }
    });
    await play('list');
    assert.deepEqual([three.messages, warnings()], [replies, []]);
  });

  it('all finish a callback whose reply is too long for its client, or outside its buffer, and tell the client', async () => {
    const long = AtomicBuffer.allocate(20_000);
    const claim = new BufferClaim();
    const ways: Record<string, (session: ClientSession, cluster: Cluster) => void> = {
      helper: (session, cluster) => sendReply(cluster, session, long),
      offer: (session) => session.offer(long),
      vector: (session) => session.offerVector([{ buffer: long }]),
      claim: (session) => session.tryClaim(long.capacity, claim) > 0 && claim.commit(),
      range: (session) => session.offer(AtomicBuffer.allocate(8), 4, 100),
    };
    const { three, counts, play, warnings } = await launch((text, session, _, cluster) =>
      ways[text]!(session, cluster),
    );
    const events: string[] = [];
    three.client.on('sessionEvent', ({ detail }) => events.push(/is (too long|invalid).* dropped/.exec(detail)![1]!));
    for (const way of Object.keys(ways)) {
      await play(way);
    }
    assert.deepEqual([counts, warnings()], [[5, 5, 5], []]);
    assert.deepEqual(events, ['too long', 'too long', 'too long', 'too long', 'invalid']);
    assert.equal(three.componentErrors.filter((text) => /a reply is .*, and was dropped/.test(text)).length, 5);
  });
});
