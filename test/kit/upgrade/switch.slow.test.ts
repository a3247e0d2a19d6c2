import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { MessageHeaderEncoder, UseVersionEncoder } from '../../../src/kit/codecs/mod.ts';
import { type Context, defineService, type Service, topic } from '../../../src/kit/mod.ts';
import { UpgradedCluster } from './upgraded-cluster.ts';

interface State {
  /** The version that has applied each call. */
  calls: number[];
  migrations: number[];
  rings: number;
  origin: number;
}

/** Defines a version of a service whose state shows which versions have worked on it. */
function version(number: number, previous?: Service, step: (state: State) => unknown = () => {}) {
  return defineService({
    name: 'journal',
    version: number,
    previous,
    state: (): State => ({ calls: [], migrations: [], rings: 0, origin: number }),
    commands: {
      add: (state: State) => [number, state.calls.push(number)],
      remind(_state: State, ms: number, context: Context) {
        context.after(ms, 'ring');
        context.publish('news', number);
      },
      ...(number > 1 && { fresh: () => number }),
    },
    timers: { ring: (state: State) => void state.rings++ },
    topics: { news: topic<number>() },
    migrate:
      number === 1
        ? {}
        : {
            [number - 1]: (state: State) => {
              state.migrations.push(state.calls.length);
              return step(state);
            },
          },
  });
}

const first = version(1);
const second = version(2, first);
const third = version(3, second);
const failing = version(2, first, () => {
  throw new Error('no such field');
});

type Client = Awaited<ReturnType<typeof connectTo>>;
const connectTo = (cluster: UpgradedCluster, options = {}) => cluster.simulated.connect<typeof second>(options);
const add = (cluster: UpgradedCluster, client: Client) => cluster.simulated.settled(client.add());
const fresh = (cluster: UpgradedCluster, client: Client) =>
  cluster.simulated.settled((client as unknown as { fresh(): Promise<number> }).fresh());

/** A cluster that has answered one call. */
async function started(program: Service = first, options = {}) {
  const cluster = new UpgradedCluster(program, options);
  const client = await connectTo(cluster);
  await add(cluster, client);
  await cluster.untilActive();
  return { cluster, client };
}

/** Resolves when a member has applied an entry of the switch, before the world goes on. */
function untilEntry(cluster: UpgradedCluster, kind: string): Promise<void> {
  let isThere = false;
  cluster.onMessage = (_member, message) => {
    isThere ||= message.kind === kind;
  };
  return cluster.simulated.until(kind, () => isThere);
}

/** Replaces all members, and keeps the cluster between the two entries of the switch until the result is called. */
async function paused(cluster: UpgradedCluster, program: Service): Promise<() => void> {
  cluster.isLost = (message) => message?.kind === 'useVersion';
  await cluster.replace(program);
  await untilEntry(cluster, 'prepareVersion');
  await cluster.run(20);
  return () => {
    cluster.isLost = undefined;
  };
}

describe('A service whose members are replaced one by one', () => {
  it('answers with the old version until all have the new one, and then switches at one position', async () => {
    const { cluster, client } = await started(first, { hasCopies: true });
    const key = { idempotencyKey: 'once' };
    assert.deepEqual(await cluster.simulated.settled(client.add(undefined, key)), [1, 2]);
    const [last] = cluster.followers;
    await cluster.replace(second, [cluster.followers[1]!, cluster.leader]);
    while (cluster.leader === last) {
      await cluster.replace(first, [last]);
    }
    await cluster.run(600);
    assert.deepEqual(
      [await add(cluster, client), cluster.versions],
      [
        [1, 3],
        [1, 1, 1],
      ],
    );
    await assert.rejects(fresh(cluster, client), { code: 'NOT_ACTIVE_YET', outcome: 'not applied' });
    assert.equal('fresh' in client, false);

    await cluster.simulated.settled(client.remind(1500));
    await cluster.replace(second, [last!]);
    let longestNs = 0;
    let count = 3;
    for (let answered = 1; answered === 1;) {
      const startNs = cluster.simulated.world.now;
      const answer = await add(cluster, client);
      longestNs = Math.max(longestNs, cluster.simulated.world.now - startNs);
      assert.equal(answer[1], ++count);
      answered = answer[0]!;
      await cluster.run(20);
    }
    assert(longestNs < 900e6, `a call has waited ${longestNs} ns, until its client has sent it again`);
    assert.deepEqual(['fresh' in client, await fresh(cluster, client)], [true, 2]);
    assert.deepEqual(await cluster.simulated.settled(client.add(undefined, key)), [1, 2]);
    const news = client.follow('news', { after: 0 })[Symbol.asyncIterator]();
    assert.equal((await cluster.simulated.settled(news.next())).value, 1);
    await cluster.simulated.until('the timer', () => (cluster.stateOf(0) as State).rings === 1);
    await cluster.assertAlike();
    assert.deepEqual((cluster.stateOf(0) as State).migrations, [count - 1]);
    assert.deepEqual([cluster.snapshots, cluster.errors], [[[2], [2], [2]], []]);

    await cluster.replace(version(2), [cluster.leader]);
    assert.deepEqual([await add(cluster, client), cluster.errors], [[2, count + 1], []]);
  });

  it('switches without any calls, with one member, and over two versions', async () => {
    const { cluster } = await started(first, { memberCount: 1 });
    await cluster.replace(third);
    await cluster.untilVersion(3);
    const client = await connectTo(cluster);
    assert.deepEqual(
      [await add(cluster, client), (cluster.stateOf(0) as State).migrations],
      [
        [3, 2],
        [1, 1],
      ],
    );
  });

  it('gives the log the newest format first, at which earlier releases end', async () => {
    const cluster = new UpgradedCluster(first, { memberCount: 1 });
    cluster.isEarlierRelease = true;
    await add(cluster, await connectTo(cluster));
    const kinds: string[] = [];
    cluster.isEarlierRelease = false;
    cluster.onMessage = (_member, { kind }) => void kinds.push(kind);
    await cluster.replace(second);
    await cluster.untilVersion(2);
    assert.deepEqual(kinds, ['useFormat', 'prepareVersion', 'useVersion']);
  });

  it('ignores the repeated end of an earlier pause', async () => {
    const { cluster } = await started(first, { memberCount: 1 });
    await paused(cluster, second);
    const buffer = AtomicBuffer.allocate(32);
    const header = new MessageHeaderEncoder();
    const { limit } = new UseVersionEncoder().wrapAndApplyHeader(buffer, 0, header).preparedAt(96).serviceVersion(2);
    cluster.services[0]!.onSessionMessage(undefined, 0n, buffer, 0, limit);
    assert.deepEqual(cluster.versions, [1]);
  });

  it('announces a migration that may be long, and lets calls and timers wait for its end', async () => {
    const { cluster } = await started(first, { memberCount: 1 });
    cluster.isLost = (message) => message?.kind === 'useVersion';
    await cluster.replace(second);
    const client = await connectTo(cluster);
    const reasons: string[] = [];
    client.on('waiting', ({ reason }) => reasons.push(reason));
    await cluster.simulated.settled(client.remind(700));
    await untilEntry(cluster, 'prepareVersion');
    await cluster.run(20);
    assert.deepEqual(reasons, ['calls wait while the state is migrated to version 2']);
    const call = client.add();
    await cluster.run(700);
    assert.deepEqual(cluster.stateOf(0), { calls: [1], migrations: [], rings: 0, origin: 1 });
    cluster.isLost = undefined;
    await cluster.untilVersion(2);
    await cluster.run(20);
    assert.deepEqual(cluster.stateOf(0), { calls: [1, 2], migrations: [1], rings: 1, origin: 1 });
    assert.deepEqual(await call, [2, 2]);
  });

  it('tells a client of the new version that it is not active, also when no member has it', async () => {
    const { cluster } = await started(first, { memberCount: 1 });
    const client = await connectTo(cluster, { version: 2 });
    await assert.rejects(fresh(cluster, client), {
      code: 'NOT_ACTIVE_YET',
      message: /version 1 of service 'journal' has no 'fresh', and version 2 is not active yet/,
    });
    await assert.rejects(connectTo(cluster, { version: 0 }), /option version = 0 must be a whole number from 1/);
  });

  it('can go back before the switch', async () => {
    const { cluster, client } = await started();
    const [away, other] = cluster.followers as [number, number];
    const start = cluster.kill(away);
    for (const member of [other, cluster.leader]) {
      cluster.kill(member)(second);
      await add(cluster, client);
    }
    await cluster.run(600);
    start(first);
    await cluster.untilActive();
    await cluster.replace(first);
    assert.deepEqual([await add(cluster, client), cluster.errors], [[1, 4], []]);
  });

  it('begins a new cluster with the newest version and its own state', async () => {
    const { cluster, client } = await started(second);
    assert.equal(await fresh(cluster, client), 2);
    await cluster.replace(third, cluster.followers);
    await cluster.assertAlike();
    assert.deepEqual(cluster.stateOf(0), { calls: [2], migrations: [], rings: 0, origin: 2 });
  });

  it('replays an upgrade with a stop with the versions that have answered', async () => {
    const { cluster, client } = await started();
    const [away] = cluster.followers as [number];
    const startAway = cluster.kill(away);
    const others = [0, 1, 2].filter((id) => id !== away);
    await cluster.run(500);
    assert(cluster.simulated.cluster.leader!.takeSnapshot());
    await cluster.run(300);
    for (const start of others.map((id) => cluster.kill(id))) {
      start(version(2));
    }
    assert.deepEqual(await add(cluster, client), [2, 2]);
    startAway(second);
    await cluster.assertAlike();
    assert.deepEqual(cluster.errors, []);
  });

  it('replays an upgrade with a stop as advised, after its migration has failed on one member', async () => {
    const { cluster, client } = await started();
    const [away] = cluster.followers as [number];
    await cluster.run(500);
    const startAway = cluster.kill(away);
    assert(cluster.simulated.cluster.leader!.takeSnapshot());
    await cluster.run(300);
    for (const start of [0, 1, 2].filter((id) => id !== away).map((id) => cluster.kill(id))) {
      start(version(2));
    }
    assert.deepEqual(await add(cluster, client), [2, 2]);
    startAway(failing);
    await cluster.untilError(
      /continues with version 2, .*no such field.*Install the program that wrote that part of the log, with version 1 as 'previous'/s,
    );
    await cluster.replace(second, [away]);
    await cluster.assertAlike();
    assert.deepEqual((cluster.stateOf(away) as State).calls, [1, 2]);
  });

  it('replays an upgrade with a stop that was taken back before any call with the old version', async () => {
    const { cluster, client } = await started();
    await cluster.simulated.settled(client.close());
    await cluster.run(500);
    assert(cluster.simulated.cluster.leader!.takeSnapshot());
    await cluster.run(300);
    const restartAll = async (program: Service) => {
      for (const start of [0, 1, 2].map((id) => cluster.kill(id))) {
        start(program);
      }
      await cluster.run(10);
      await cluster.untilActive();
      return connectTo(cluster);
    };
    await cluster.simulated.settled((await restartAll(version(2))).close());
    const again = await restartAll(first);
    assert.deepEqual(await add(cluster, again), [1, 2]);
    await cluster.replace(second, [cluster.followers[0]!]);
    assert.deepEqual(await add(cluster, again), [1, 3]);
    await cluster.assertAlike();
    assert.deepEqual(cluster.versions, [1, 1, 1]);
  });
});

describe('A member that is away in a switch', () => {
  it('comes back right after two of them, with a program that has all three versions', async () => {
    const { cluster, client } = await started();
    await cluster.replace(third, cluster.followers);
    const entry = untilEntry(cluster, 'prepareVersion');
    await cluster.replace(third, [cluster.leader]);
    await entry;
    const away = cluster.followers[0]!;
    const start = cluster.kill(away);
    await cluster.simulated.until('version 2', () => cluster.versions[cluster.leader] === 2);
    assert.deepEqual(await add(cluster, client), [2, 2]);
    await cluster.run(600);
    assert.equal(cluster.versions[cluster.leader], 2, 'the next switch waits for the member');
    start();
    await cluster.untilVersion(3);
    await add(cluster, client);
    await cluster.assertAlike();
    assert.deepEqual([(cluster.stateOf(away) as State).calls, cluster.errors], [[1, 2, 3], []]);
  });

  it('ends in words without the new version, and the others continue', async () => {
    const { cluster, client } = await started();
    await cluster.replace(second);
    await untilEntry(cluster, 'useVersion');
    const [old] = cluster.followers as [number];
    cluster.kill(old)(first);
    await cluster.untilError(
      /service 'journal' has switched to version 2 at position \d+ of the log, and this member has applied the log with version 1\. Install/,
    );
    assert.deepEqual(await add(cluster, client), [2, 2]);
    await cluster.replace(second, [old]);
    await cluster.untilVersion(2);
  });

  it('ends in words without the old version', async () => {
    const { cluster } = await started();
    const [early] = cluster.followers as [number];
    cluster.kill(early)(version(2));
    await cluster.untilError(
      /calls that were answered by version 1 .* this is version 2.*with 'previous' in the definition/,
    );
    await cluster.replace(second, [early]);
    await cluster.replace(second);
    await cluster.untilVersion(2);
  });

  for (const way of ["with 'previous' in the definition", 'run `aeron repair` for this member']) {
    it(`catches up as advised if it starts in the pause without the old version: ${way}`, async () => {
      const { cluster, client } = await started();
      const goOn = await paused(cluster, second);
      // The client reconnects. After the snapshot, its messages would stop the member earlier, with another error.
      await cluster.run(500);
      assert(cluster.simulated.cluster.leader!.takeSnapshot());
      await cluster.run(300);
      const [away] = cluster.followers as [number];
      const startAway = cluster.kill(away);
      goOn();
      await untilEntry(cluster, 'useVersion');
      assert.deepEqual(await add(cluster, client), [2, 2]);
      await cluster.run(1000);
      startAway(version(2));
      await cluster.untilError(new RegExp(`has applied the log with version 2.*${way}`));
      const start = cluster.kill(away);
      if (way.startsWith('empty')) {
        cluster.simulated.cluster.members[away]!.wipe();
        start();
      } else {
        start(second);
      }
      await cluster.assertAlike();
      assert.deepEqual((cluster.stateOf(away) as State).calls, [1, 2]);
    });
  }

  it('runs a timer that has expired in the pause, after a start from a snapshot of that time', async () => {
    const { cluster, client } = await started(first, { memberCount: 1 });
    await cluster.simulated.settled(client.remind(900));
    const goOn = await paused(cluster, second);
    await cluster.run(500);
    assert(cluster.simulated.cluster.leader!.takeSnapshot());
    await cluster.run(100);
    assert.deepEqual([cluster.snapshots, (cluster.stateOf(0) as State).rings], [[[1]], 0]);
    goOn();
    await cluster.replace(second);
    await cluster.untilVersion(2);
    assert.equal((cluster.stateOf(0) as State).rings, 1);
  });

  it('starts from a snapshot that was taken in the middle of it', async () => {
    const { cluster, client } = await started();
    const goOn = await paused(cluster, second);
    assert(cluster.simulated.cluster.leader!.takeSnapshot());
    await cluster.run(300);
    await cluster.replace(second, [cluster.followers[0]!]);
    const call = client.add();
    await cluster.run(100);
    goOn();
    assert.deepEqual(await cluster.simulated.settled(call), [2, 2]);
    await cluster.assertAlike();
    assert.deepEqual(cluster.errors, []);
  });
});

describe('An upgrade that cannot succeed', () => {
  it('is found on a copy, and calls never wait', async () => {
    const { cluster } = await started(first, { memberCount: 1, hasCopies: true });
    const kinds = new Set<string>();
    cluster.onMessage = (_member, { kind }) => void kinds.add(kind);
    await cluster.replace(failing);
    await cluster.untilError(/stays at version 1: on a copy of the state, migrate\[1\] has failed: no such field/);
    await cluster.run(600);
    assert.deepEqual([await add(cluster, await connectTo(cluster)), kinds.has('prepareVersion')], [[1, 2], false]);
    assert.equal(cluster.errors.length, 1);
  });

  it('leaves all members at the old version if it fails at the switch, also in a replay by a corrected program', async () => {
    const { cluster, client } = await started();
    await cluster.replace(failing);
    await cluster.untilError(/stays at version 1: migrate\[1\] has failed: no such field/);
    assert.deepEqual(await add(cluster, client), [1, 2]);
    await cluster.run(600);
    await cluster.assertAlike();
    assert.deepEqual([(cluster.stateOf(0) as State).migrations, cluster.errors.length], [[], 3]);

    const [corrected, other] = cluster.followers as [number, number];
    await cluster.replace(second, [corrected]);
    await cluster.assertAlike();
    await cluster.replace(second, [other, cluster.leader]);
    await cluster.untilVersion(2);
    assert.deepEqual(cluster.stateOf(0), { calls: [1, 1], migrations: [2], rings: 0, origin: 1 });
  });

  it('names members that have another definition of the version', async () => {
    const { cluster, client } = await started();
    const [odd, other] = cluster.followers as [number, number];
    await cluster.replace({ ...second, commands: { ...second.commands, fresh: () => 7 } }, [odd]);
    await cluster.replace(second, [other, cluster.leader]);
    await cluster.untilError(
      /stays at version 1: members that have another definition of version 2 than the leader: \d/,
    );
    await cluster.run(600);
    assert.deepEqual(await add(cluster, client), [1, 2]);
    await cluster.replace(second, [odd]);
    await cluster.untilVersion(2);
  });

  for (const [what, step, error] of [
    [
      'fails',
      () => assert.fail('only here'),
      /has switched to version 2 .*, but on this member migrate\[1\] has failed: only here.*Install the program that the other members have/s,
    ],
    ['has another result', (state: State) => void state.rings++, /this member, \d, is wrong/],
  ] as const) {
    it(`names a follower on which the migration ${what}`, async () => {
      const { cluster, client } = await started();
      let odd = -1;
      const programOf = (id: number) =>
        version(2, first, (state) => {
          if (id === cluster.followers[0]) {
            odd = id;
            step(state);
          }
        });
      for (const id of [...cluster.followers, cluster.leader]) {
        await cluster.replace(programOf(id), [id]);
      }
      await cluster.untilError(error);
      assert.deepEqual(await add(cluster, client), [2, 2]);
      if (what === 'fails') {
        const working = version(2, first, () => undefined);
        await cluster.replace(working, [odd]);
        assert.deepEqual(await add(cluster, client), [2, 3]);
        await cluster.assertAlike();
        assert.deepEqual((cluster.stateOf(odd) as State).calls, [1, 2, 2]);
      }
    });
  }
});

describe('The option previous of a definition', () => {
  it('is an earlier version of the same service', () => {
    const refused = (previous: unknown, message: RegExp) =>
      assert.throws(() => version(2, previous as Service), { code: 'INVALID_DEFINITION', message });
    refused(null, /previous of service 'journal' is not a service/);
    refused({ name: 'journal', version: 1 }, /is not a service/);
    refused({ ...first, name: 'diary' }, /is the service 'diary'/);
    refused(second, /has version 2, and this is version 2; give this one version: 3/);
  });
});
