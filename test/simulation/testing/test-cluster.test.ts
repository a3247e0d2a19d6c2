import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CounterService } from '../../../samples/counter/counter-service.ts';
import { SESSION_HEADER_LENGTH } from '../../../src/cluster/service/mod.ts';
import { AtomicBuffer, BufferClaim, type ClientSession, ClusterRole } from '../../../src/mod.ts';
import { type TestClusterOptions, testCluster } from '../../../src/simulation/mod.ts';
import { ForgetsField, Tally } from './tally.ts';

const DAY_MS = 86_400_000;

async function addTwice(
  service: new () => Tally,
  options: TestClusterOptions<Tally> = { members: 1 },
): Promise<string> {
  await using cluster = await testCluster(service, options);
  await cluster.send('add 1');
  return (await cluster.request('add 2')).text;
}

const reports = (run: Promise<unknown>, message: RegExp): Promise<void> =>
  assert.rejects(run, { code: 'INVARIANT_BROKEN', message });

describe('testCluster', () => {
  it('keeps the state through a snapshot, failovers and restarts', async () => {
    await using cluster = await testCluster(CounterService);
    const word = 'x'.repeat(20_000);
    await cluster.send(word);
    await cluster.snapshot();
    const killed = await cluster.killLeader();
    assert.notEqual(cluster.leaderMemberId, killed);
    assert.equal((await cluster.request(word)).text, `${word}: 2`);
    await assert.rejects(cluster.killLeader(), new RegExp(`1 of 3 members.*call restart\\(${killed}\\) first`));
    await cluster.restart(killed);
    await cluster.killLeader();
    await cluster.restart();
    assert.equal((await cluster.request(word)).text, `${word}: 3`);
  });

  it('matches replies to requests, and fires timers at their deadlines', async () => {
    await using cluster = await testCluster(() => new Tally(), { members: 1 });
    const other = await cluster.connect();
    await cluster.send('add 1');
    const replies = await Promise.all([
      cluster.request(new TextEncoder().encode('add 2')),
      cluster.request(AtomicBuffer.ofString('add 3')),
    ]);
    assert.deepEqual(
      [...replies, await cluster.reply()].map(({ text }) => text),
      ['total 3', 'total 6', 'total 1'],
    );
    assert.equal(cluster.service.total, 6);

    const { timestamp: start } = await cluster.request(`every ${DAY_MS}`);
    await cluster.advance(2 * DAY_MS);
    assert.deepEqual(
      other.replies().map(({ timestamp }) => Number(timestamp - start)),
      [0, DAY_MS, 2 * DAY_MS],
    );

    await other.disconnect();
    await assert.rejects(other.reply(), { code: 'MESSAGE_LOST' });
    assert.equal((await other.request('add 1')).text, 'total 7');
    await assert.rejects(cluster.send(new Uint8Array(200_000)), { code: 'MESSAGE_TOO_LONG' });
    await assert.rejects(cluster.advance(-1), /ms must be an integer of at least 0, not the number -1/);
    await assert.rejects(cluster.restart(1), /memberId must be an integer from 0 to 0/);
    await cluster.close();
    await assert.rejects(cluster.send('add 1'), { code: 'CLOSED' });
  });

  it('reports a reply that the service never sends, and does not blame a failover', async () => {
    await using cluster = await testCluster(Tally);
    await cluster.send('hello');
    await Promise.all([
      assert.rejects(cluster.reply(), { code: 'NO_REPLY', message: /'hello' of session 1 at log position \d+/ }),
      cluster.killLeader(),
    ]);
  });

  it('explains a reply that sendReply drops for its length', async () => {
    await using cluster = await testCluster(CounterService, { members: 1 });
    await assert.rejects(cluster.request('a '.repeat(20_000)), {
      code: 'NO_REPLY',
      message: /An offer of the service failed: .*131072/,
    });
  });

  it('reports a private field that the snapshot omits', async () => {
    await reports(
      addTwice(ForgetsField),
      /missing from the snapshot, as seen at log position \d+, message 'add 2'.*\n.*receipt 2'\n.*restored.*receipt 1'/,
    );
    assert.equal(await addTwice(ForgetsField, { members: 1, checkSnapshots: false }), 'total 3, receipt 2');
  });

  it('reports a field that is written but not loaded', async () => {
    class LoadsNothing extends Tally {
      protected override load(): void {}
    }
    await reports(addTwice(LoadsNothing), /message 'add 1'.*\n.*snapshot '1'\n.*snapshot '0'/);
  });

  it('reports a wall-clock read, even if the service catches the error', async () => {
    class ReadsClock extends Tally {
      protected override add(): string {
        try {
          return Date.now() > 0 ? 'late' : 'early';
        } catch {
          return 'error';
        }
      }
    }
    const { now } = Date;
    await reports(
      addTwice(ReadsClock),
      /log position \d+, message 'add 1'.*Date.now\(\) was called.*test-cluster.test/,
    );
    assert.equal(await addTwice(ReadsClock, { members: 1, determinismGuard: false }), 'late');
    assert.equal(Date.now, now);
  });

  it('reports state that depends on the role', async () => {
    class AddsOnLeader extends Tally {
      protected override add(amount: number): string {
        super.add(this.cluster.role === ClusterRole.LEADER ? amount : 0);
        return 'ok';
      }
    }
    class CountsElections extends Tally {
      onRoleChange(): void {
        this.add(1);
      }
    }
    await reports(
      addTwice(AddsOnLeader, {}),
      /diverge at log position \d+, message 'add 1'.*\n.*\(leader\).*'1'\n.*\(follower\).*'0'/,
    );
    await reports(
      addTwice(CountsElections),
      /onRoleChange changes the state of member 0 \(leader\) at log position \d+/,
    );
  });

  it('accepts a service that claims its replies, and only on the leader', async () => {
    class Claims extends Tally {
      #isLeader = false;

      onRoleChange(role: ClusterRole): void {
        this.#isLeader = role === ClusterRole.LEADER;
      }

      protected override reply(session: ClientSession, text: string): void {
        const claim = new BufferClaim();
        if (this.#isLeader && session.tryClaim(text.length, claim) > 0) {
          claim.putBytes(SESSION_HEADER_LENGTH, AtomicBuffer.ofString(text), 0, text.length);
          claim.commit();
        }
      }
    }
    assert.equal(await addTwice(Claims, {}), 'total 3');
  });

  for (const callback of ['onStart', 'onSessionMessage', 'onTakeSnapshot', 'doBackgroundWork', 'onTerminate']) {
    it(`fails when ${callback} throws`, async () => {
      class Throws extends Tally {}
      Object.assign(Throws.prototype, { [callback]: () => assert.fail('planted') });
      await reports(addTwice(Throws), /log position \d+.*planted/);
    });
  }

  it('reports an async callback, an endless retry and a broken invariant', async () => {
    class Awaits extends Tally {
      override async onSessionMessage(): Promise<void> {}
    }
    class Spins extends Tally {
      onSessionClose(session: ClientSession): void {
        const goodbye = AtomicBuffer.ofString('bye');
        while (session.offer(goodbye) < 0) {}
      }
    }
    await reports(addTwice(Awaits), /cannot be async/);
    await reports(addTwice(Tally, { members: 1, invariant: ({ total }) => total < 3 }), /invariant fails.*'add 2'/);
    await using cluster = await testCluster(Spins, { members: 1 });
    await reports((await cluster.connect()).disconnect(), /closing of session 1: the callback is still waiting/);
  });

  it('refuses a shared instance and invalid options', async () => {
    const shared = new Tally();
    await assert.rejects(
      testCluster(() => shared),
      /each member needs a new object/,
    );
    await assert.rejects(testCluster(Tally, { members: 0 }), /members must be an integer from 1 to 9/);
    await assert.rejects(testCluster(Tally, JSON.parse('{"memberCount":1}')), /unknown option 'memberCount'/);
  });
});
