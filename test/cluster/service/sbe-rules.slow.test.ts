import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { rethrowingErrorHandler, SECOND_NS } from '../../../src/agrona/internal.ts';
import { beginTimeline, MemberDirectory, readIdentityRecord, writeIdentity } from '../../../src/cluster/files/mod.ts';
import { type Cluster, ClusterClient } from '../../../src/cluster/mod.ts';
import { readSnapshot, verifiedService, writeSnapshot } from '../../../src/cluster/service/mod.ts';
import { recordEarlierRules } from '../../../src/launch/member/earlier-rules.ts';
import { LogCopy } from '../../../src/replay/log-copy.ts';
import type { SbeRules } from '../../../src/sbe/rules/mod.ts';
import { restart } from '../../../src/simulation/disturb.ts';
import { CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { load } from '../../sbe/load.ts';
import { schemaText } from '../../sbe/refused-schemas.ts';
import { SimulatedStandby } from '../../simulation/suites/standby/simulated-standby.ts';

const SCHEMA = schemaText(
  '<type name="Note" primitiveType="char" length="8" presence="optional"/>',
  '<message name="Deposit" id="1"><field name="amount" id="1" type="int32" maxValue="50"/><field name="note" id="2" type="Note"/></message>',
);
/** 1 is always valid, 10 gets an empty note, and 100 exceeds the limit. */
const AMOUNTS = [1, 10, 100];
const ROUND = { '0.4': 111, '0.5': 1, '0.6': 11 };

/** Code with stated rules stands in for an earlier version. `test/earlier/comparison` shows that they are equal. */
class TestCluster {
  readonly world = new SimulatedWorld({ seed: 1, idleNs: IDLE_NS, startEpochMs: Date.UTC(2026, 0) });
  readonly driver = SimulatedMediaDriver.launch(this.world.host('client', { addresses: ['10.0.1.1'] }));
  readonly balances: number[] = [];
  cluster!: SimulatedCluster;
  errors = '';
  #code!: { name: string; codec: Awaited<ReturnType<typeof load>>; isVerified: boolean };
  #clients = 0;

  /** Starts the members that do not run. */
  async start(rules?: SbeRules, isVerified = true, memberCount = 1, absentId?: number) {
    this.#code = { name: `${rules}`, codec: await load(SCHEMA, 'messages', { rules }), isVerified };
    this.errors = '';
    for (const member of this.cluster?.members.filter(({ id, isRunning }) => !isRunning && id !== absentId) ?? []) {
      member.kill();
      restart(this.cluster, member);
    }
    this.cluster ??= SimulatedCluster.launch(this.world, {
      memberCount,
      variables: { AERON_TIMEOUTS: 'local-network' },
      newService: (id) => this.#newService(id),
      onError: (_id, _component, error) => (this.errors += `${error}\n`),
    });
    const isSettled = () =>
      this.cluster.members.every(({ id, electionState }) => id === absentId || electionState === 17);
    assert(await this.world.settleUntil(() => /refuses to serve/.test(this.errors) || isSettled(), 60 * SECOND_NS));
    await this.world.settleUntil(() => false, SECOND_NS / 4);
  }

  async stop(members = this.cluster.members) {
    for (const member of members) {
      member.kill();
    }
    await this.world.settleUntil(() => false, SECOND_NS / 4);
  }

  async depositRound() {
    const { encode } = await load(SCHEMA, 'messages', { rules: '0.4' });
    void ClusterClient.connect({
      platform: this.driver.host.process(`client-${++this.#clients}`).platform,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: this.cluster.ingressEndpoints,
      egressChannel: `aeron:udp?term-length=64k|endpoint=10.0.1.1:${20_000 + this.#clients}`,
    }).then(async (client) => {
      await Promise.all(AMOUNTS.map((amount) => client.send(encode('Deposit', { amount }))));
      await client.close();
    });
    await this.world.settleUntil(() => false, SECOND_NS);
  }

  files(id: number) {
    const { platform } = this.cluster.members[id]!.host.process('operator');
    return { platform, directory: MemberDirectory.ofCluster(platform.files, CLUSTER_DIRECTORY) };
  }

  /** Does what `serveMember` does before a start. */
  upgrade() {
    for (const { id } of this.cluster.members) {
      recordEarlierRules(this.files(id).directory, this.files(id).platform);
    }
  }

  /** Replays the files of member 0 as `verify-determinism` does, from its latest snapshot up to a position. */
  replayedBalance(from: number): number {
    const { platform, directory } = this.files(0);
    const clusteredService = this.#newService(this.cluster.members.length, false);
    const copy = new LogCopy(platform, directory, { clusteredService }, rethrowingErrorHandler, from);
    copy.follow(this.cluster.members[0]!.commitPosition!);
    copy.close();
    return this.balances.pop()!;
  }

  /** Returns the balance of a standby of the only member, after it has run for a while. */
  async followWith(standby: SimulatedStandby): Promise<number> {
    this.#code = { ...this.#code, codec: await load(SCHEMA, 'messages') };
    standby.start(['10.0.0.1'], [this.#newService(1, false)]);
    await this.world.settleUntil(() => false, 2 * SECOND_NS);
    standby.kill();
    return this.balances.pop()!;
  }

  #newService(id: number, isMember = true) {
    const { name, codec, isVerified } = this.#code;
    this.balances[id] = 0;
    let container: Cluster;
    const service: Parameters<typeof verifiedService>[0] = {
      onStart: (cluster, image) => {
        container = cluster;
        const Deposit = ({ amount }: { amount: number }) => (this.balances[id] = amount);
        readSnapshot(cluster, image, (...bytes) => codec['dispatch'](...bytes, { Deposit, otherwise() {} }));
      },
      onTakeSnapshot: (publication) =>
        writeSnapshot(container, publication, [codec['encode']('Deposit', { amount: this.balances[id] })]),
      onSessionMessage: (session, _time, buffer, offset, length) => {
        const Deposit = ({ amount }: { amount: number }) => {
          codec['encode']('Deposit', { amount, note: amount === 10 ? '' : 'booked' });
          this.balances[id]! += amount;
          session!.offer(buffer, offset, length);
        };
        try {
          codec['dispatch'](buffer, offset, length, { Deposit, otherwise() {} });
        } catch {
          // A service that catches everything must not hide a refusal.
        }
      },
    };
    return isVerified && isMember ? verifiedService(service, { code: name }) : service;
  }
}

/** Returns stopped members with the data of an earlier version, after one round of deposits. */
async function storedBy(rules: SbeRules, { memberCount = 1, isVerified = rules === '0.5', hasCalls = true } = {}) {
  const site = new TestCluster();
  await site.start(rules, isVerified, memberCount);
  if (hasCalls) {
    await site.depositRound();
    assert.equal(site.balances[0], ROUND[rules]);
  }
  await site.stop();
  for (const { id } of site.cluster.members) {
    const { directory } = site.files(id);
    writeIdentity(directory, { ...readIdentityRecord(directory), sbe: undefined });
  }
  return site;
}

describe('the SBE rules of a cluster', () => {
  it('are the newest in a new cluster, also in a replay', async () => {
    const site = new TestCluster();
    await site.start(undefined, true, 3);
    await site.depositRound();
    await site.stop();
    await site.start();
    assert.deepEqual(site.balances, [11, 11, 11]);
    assert.doesNotMatch(site.errors, /rules/);
  });

  for (const rules of ['0.4', '0.5'] as const) {
    it(`are ${rules} for stored entries and the newest for new ones, also on a member that lost its disk`, async () => {
      const site = await storedBy(rules, { memberCount: 3 });
      site.upgrade();
      await site.start();
      await site.depositRound();
      const follower = site.cluster.members.find(({ isLeader }) => !isLeader)!;
      await site.stop([follower]);
      const { platform, directory } = site.files(follower.id);
      platform.files.removeTree(directory.clusterDir);
      platform.files.removeTree(directory.archiveDir);
      await site.start();
      await site.depositRound();
      assert.deepEqual(site.balances, Array(3).fill(ROUND[rules] + 2 * ROUND['0.6']));
      assert.equal(/Deposit.amount is outside a limit.*correct the schema/.test(site.errors), rules === '0.4');
    });

    it(`are asked for if a backup of ${rules} does not have them, and the advice restores the balance`, async () => {
      const site = await storedBy(rules, { isVerified: false });
      beginTimeline(site.files(0).directory, site.files(0).directory, 0);
      for (let attempt = 0; attempt < 2; attempt++) {
        site.upgrade();
        await site.start();
        assert.match(site.errors, new RegExp(`ANSWERS_CHANGED.*Deposit.note has its null value.*--rules ${rules}`));
        await site.stop();
      }
      await site.start(rules);
      await site.depositRound();
      assert.deepEqual(site.balances, [2 * ROUND[rules]]);
    });
  }

  it('do not change a replay when one member has others, and the advice ends the difference', async () => {
    const site = await storedBy('0.4', { memberCount: 3 });
    site.upgrade();
    const { platform, directory } = site.files(2);
    writeIdentity(directory, { ...readIdentityRecord(directory), sbe: { rules: '0.5', sinceMs: 0 } });
    await site.start();
    assert.deepEqual(site.balances, [111, 111, 1]);
    assert.match(site.errors, /member 2 has SBE rules 0.5, and this one has 0.4.*minority.*`aeron repair`/);
    await site.stop([site.cluster.members[2]!]);
    platform.files.removeTree(directory.clusterDir);
    platform.files.removeTree(directory.archiveDir);
    await site.start();
    await site.depositRound();
    assert.deepEqual(site.balances, [122, 122, 122]);
  });

  it('survive a restore', async () => {
    const site = await storedBy('0.4');
    site.upgrade();
    beginTimeline(site.files(0).directory, site.files(0).directory, 0);
    await site.start();
    await site.depositRound();
    assert.deepEqual(site.balances, [122]);
  });

  it('end also for codecs that state them', async () => {
    const site = await storedBy('0.4');
    site.upgrade();
    await site.start('0.4');
    await site.depositRound();
    assert.deepEqual(site.balances, [111 + 11]);
  });

  it('stay the newest after a snapshot, which keeps a value that only the earlier ones accept', async () => {
    const site = await storedBy('0.4');
    site.upgrade();
    await site.start();
    await site.depositRound();
    site.cluster.leader!.takeSnapshot();
    await site.world.settleUntil(() => false, SECOND_NS);
    await site.depositRound();
    assert.deepEqual([site.replayedBalance(0), site.replayedBalance(Infinity)], [133, 133]);
    await site.stop();
    await site.start();
    assert.deepEqual(site.balances, [133]);
    assert.equal(site.errors, '', 'no entry of the earlier rules is replayed');
  });

  it('stay while a member is missing, and then end at one entry on all', async () => {
    const site = await storedBy('0.5', { memberCount: 3 });
    site.upgrade();
    await site.start(undefined, true, 3, 2);
    await site.depositRound();
    await site.start();
    await site.depositRound();
    assert.deepEqual(site.balances, Array(3).fill(1 + 1 + 11));
  });

  it('stop a standby that does not know them, which follows their end once the members run this version', async () => {
    const site = await storedBy('0.4');
    const standby = new SimulatedStandby(site.world);
    await site.start('0.4', false);
    assert.equal(await site.followWith(standby), 1);
    assert.match(standby.errors.join(), /this standby stops at log position.*Start it again when the members/);
    await site.stop();
    site.upgrade();
    await site.start();
    await site.depositRound();
    assert.deepEqual([await site.followWith(standby), site.balances], [122, [122]]);
  });

  it('are guessed for a new message, which must not stop a cluster, until the guess proves wrong', async () => {
    const site = await storedBy('0.4', { hasCalls: false });
    await site.start();
    await site.depositRound();
    assert.match(site.errors, /WARN - Deposit.note .* refuses the value, like 0.5.0/);
    await site.stop();
    await site.start();
    await site.depositRound();
    assert.deepEqual(site.balances, [2]);
    const { directory } = site.files(0);
    writeIdentity(directory, { ...readIdentityRecord(directory), sbe: { rules: '0.4', sinceMs: 0 } });
    await site.depositRound();
    assert.match(site.errors, /ANSWERS_CHANGED.*Run `aeron repair`/);
  });
});
