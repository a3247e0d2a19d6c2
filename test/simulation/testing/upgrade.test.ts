import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SemanticVersion } from '../../../src/agrona/mod.ts';
import type { NewLeadershipTerm } from '../../../src/cluster/service/mod.ts';
import { AtomicBuffer, type ClientSession, ClusterRole, type ExclusivePublication } from '../../../src/mod.ts';
import { type TestCluster, testCluster } from '../../../src/simulation/mod.ts';
import { Tally } from './tally.ts';

const ALONE = { members: 1 };
const V1 = SemanticVersion.compose(1, 0, 0);
const V2 = SemanticVersion.compose(1, 1, 0);

class Doubles extends Tally {
  readonly factor = 2;

  protected override add(amount: number): string {
    return super.add(this.factor * amount);
  }
}

/** Writes 'total=5' instead of '5', and reads both. */
class NewFormat extends Tally {
  override onTakeSnapshot(publication: ExclusivePublication): void {
    publication.offer(AtomicBuffer.ofString(`total=${this.total}`));
  }

  protected override load(text: string): void {
    super.load(text.replace('total=', ''));
  }
}

class DoublesFromV2 extends Tally {
  #factor = 1;

  onNewLeadershipTermEvent({ appVersion }: NewLeadershipTerm): void {
    this.#factor = appVersion >= V2 ? 2 : 1;
  }

  override onTakeSnapshot(publication: ExclusivePublication): void {
    publication.offer(AtomicBuffer.ofString(`${this.total} ${this.#factor}`));
  }

  protected override load(text: string): void {
    const [total = '', factor = '1'] = text.split(' ');
    super.load(total);
    this.#factor = Number(factor);
  }

  protected override add(amount: number): string {
    return super.add(this.#factor * amount);
  }
}

const reports = (run: Promise<unknown>, message: RegExp): Promise<void> =>
  assert.rejects(run, { code: 'INVARIANT_BROKEN', message });

const add = async (cluster: TestCluster<unknown>, amount: number): Promise<string> =>
  (await cluster.request(`add ${amount}`)).text;

const followerOf = ({ leaderMemberId }: TestCluster<unknown>, index = 1): number => (leaderMemberId + index) % 3;

describe('testCluster, restarted on other code', () => {
  it('reports the first reply that a replay changes', async () => {
    await using cluster = await testCluster(Tally, ALONE);
    await add(cluster, 0);
    await add(cluster, 1);
    await add(cluster, 2);
    await reports(
      cluster.restart({ service: Doubles }),
      /^Doubles replays .* position \d+, message 'add 1'.*\n.* on Tally .*'total 1'\n.* on Doubles .*'total 2'\n.*\nTake a snapshot.*appVersion/,
    );
  });

  it('reports a reply, a timer or a message to the cluster that only one of them has', async () => {
    class Silent extends Tally {
      protected override reply(): void {}
    }
    class Schedules extends Tally {
      onSessionOpen(): void {
        this.cluster.scheduleTimer(7n, 2n ** 60n);
      }
    }
    class Offers extends Tally {
      onSessionOpen(): void {
        this.cluster.offer(AtomicBuffer.ofString('hello'));
      }
    }
    for (const [service, difference] of [
      [Silent, /Silent sends no such reply/],
      [Schedules, /Schedules schedules timer 7/],
      [Offers, /Offers offers to the cluster 'hello'/],
    ] as const) {
      await using cluster = await testCluster(Tally, ALONE);
      await add(cluster, 1);
      await reports(cluster.restart<Tally>({ service }), difference);
    }
  });

  it('accepts code that replies only on the leader, and announces its own version', async () => {
    const announcing = (version: string) =>
      class extends Tally {
        onNewLeadershipTermEvent(): void {
          this.cluster.offer(AtomicBuffer.ofString(version));
        }

        protected override reply(session: ClientSession, text: string): void {
          if (this.cluster.role === ClusterRole.LEADER) {
            super.reply(session, text);
          }
        }
      };
    await using cluster = await testCluster(announcing('one'), ALONE);
    await add(cluster, 1);
    await cluster.restart({ service: announcing('two') });
    assert.equal(await add(cluster, 1), 'total 2');
  });

  it('keeps the past after a snapshot, and the new code through failovers and restarts', async () => {
    await using cluster = await testCluster(Tally);
    await add(cluster, 1);
    await cluster.snapshot();
    const upgraded = await cluster.restart({ service: Doubles });
    assert.equal(upgraded.service.factor, 2);
    assert.equal(await add(cluster, 1), 'total 3');
    await cluster.restart(await cluster.killLeader());
    await cluster.restart();
    assert.equal(await add(cluster, 1), 'total 5');

    await cluster.snapshot();
    await cluster.restart({ service: Tally });
    assert.equal(await add(cluster, 1), 'total 6');
    await reports(cluster.restart({ service: Doubles }), /Doubles replays.*\n.*'total 6'\n.*'total 7'/);
  });

  it('reports members on different code that answer a new message differently', async () => {
    await using cluster = await testCluster(Tally);
    await add(cluster, 1);
    await cluster.snapshot();
    await cluster.restart(followerOf(cluster), { service: Doubles });
    await reports(add(cluster, 1), /members diverge.*'add 1'.*\n.*'total 2'\n.*Doubles.*'total 3'\n.*\n.*all at once/);
  });

  it('upgrades one member at a time, with a new snapshot format, and switches by appVersion', async () => {
    await using cluster = await testCluster(Tally, { appVersion: V1 });
    const code = { service: DoublesFromV2, appVersion: V2 };
    await add(cluster, 1);
    await cluster.restart(followerOf(cluster), code);
    await cluster.snapshot();
    assert.equal(await add(cluster, 1), 'total 2');
    await cluster.restart(followerOf(cluster, 2), code);
    assert.equal(await add(cluster, 1), 'total 3');
    await cluster.restart(cluster.leaderMemberId, code);
    assert.equal(await add(cluster, 1), 'total 5');
    await cluster.restart();
    assert.equal(await add(cluster, 1), 'total 7');
  });

  it('switches by appVersion in two rounds, with a failover in each', async () => {
    await using cluster = await testCluster(Tally, { appVersion: V1 });
    for (const code of [{ service: DoublesFromV2 }, { appVersion: V2 }]) {
      for (const memberId of [0, 1, 2]) {
        await cluster.restart(memberId, code);
        await cluster.restart(await cluster.killLeader());
        await add(cluster, 'service' in code ? 1 : 0);
      }
    }
    assert.equal(await add(cluster, 1), 'total 5');
  });

  it('still compares the snapshots of members on the same code', async () => {
    class SavesMemberId extends Tally {
      #lastId = -1;

      protected override add(amount: number): string {
        this.#lastId = this.cluster.memberId;
        return super.add(amount);
      }

      override onTakeSnapshot(publication: ExclusivePublication): void {
        publication.offer(AtomicBuffer.ofString(`${this.total} ${this.#lastId}`));
      }

      protected override load(text: string): void {
        const [total = '', lastId] = text.split(' ');
        super.load(total);
        this.#lastId = Number(lastId);
      }
    }
    await using cluster = await testCluster(Tally);
    await add(cluster, 1);
    await cluster.restart(followerOf(cluster), { service: SavesMemberId });
    await reports(cluster.restart(followerOf(cluster, 2), { service: SavesMemberId }), /diverge.*\n.*in its snapshot/);
  });

  it('reports old code that cannot load the new snapshot, and accepts code that reads both formats', async () => {
    class ReadsBoth extends Tally {
      protected override load(text: string): void {
        super.load(text.replace('total=', ''));
      }
    }
    class Strict extends Tally {
      protected override load(text: string): void {
        super.load(String(BigInt(text)));
      }
    }
    await using cluster = await testCluster(ReadsBoth, ALONE);
    await add(cluster, 1);
    for (const service of [NewFormat, ReadsBoth, NewFormat]) {
      await cluster.snapshot();
      await cluster.restart<Tally>({ service });
    }
    assert.equal(await add(cluster, 1), 'total 2');
    await cluster.snapshot();
    await reports(
      cluster.restart({ service: Strict }),
      /^Strict cannot load the snapshot of NewFormat: .*onStart.*total=2.*\nMake onStart read both formats/,
    );
  });

  it('reports state that is lost from the old snapshot, unless snapshots are not checked', async () => {
    class IgnoresOldFormat extends NewFormat {
      protected override load(text: string): void {
        super.load(text.startsWith('total=') ? text : '0');
      }
    }
    const upgrade = async (checkSnapshots: boolean): Promise<string> => {
      await using cluster = await testCluster(Tally, { members: 1, checkSnapshots });
      await add(cluster, 5);
      await cluster.snapshot();
      return await add(await cluster.restart({ service: IgnoresOldFormat }), 1);
    };
    await reports(upgrade(true), /^IgnoresOldFormat loses state .* of Tally.*'add 5'.*\n.*'0'\n.*'5'/);
    assert.equal(await upgrade(false), 'total 1');
  });

  it('reports another major appVersion', async () => {
    const appVersion = SemanticVersion.compose(2, 0, 0);
    for (const [members, takesSnapshot] of [
      [1, false],
      [1, true],
      [3, false],
    ] as const) {
      await using cluster = await testCluster(Tally, { members, appVersion: V1 });
      if (takesSnapshot) {
        await cluster.snapshot();
      }
      await reports(cluster.restart(0, { appVersion }), /incompatible.* 2\.0\.0.*=1\.0\.0.*\nKeep the major version/);
    }
  });

  it('refuses invalid code, and keeps running', async () => {
    await using cluster = await testCluster(Tally, ALONE);
    const refuses = (code: unknown, message: RegExp): Promise<void> =>
      assert.rejects(Reflect.apply(cluster.restart, cluster, [code]), { code: 'CONFIGURATION', message });
    await refuses(Doubles, /as an object, such as \{ service: MyService \}, not a function/);
    await refuses({ servce: Doubles }, /unknown option 'servce'/);
    await refuses({ service: new Doubles() }, /pass the class/);
    await refuses({ service: undefined }, /pass the class/);
    await refuses({ service: Doubles, appVersion: '1.1.0' }, /appVersion must be an integer/);
    await cluster.restart();
    assert.equal(await add(cluster, 1), 'total 1');
  });
});
