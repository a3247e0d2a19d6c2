import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { ledger } from '../ledger.ts';
import { RawClient } from './raw-client.ts';

const SECOND_NS = 1_000_000_000;

/** Counts how often its bell has rung. */
const bell = defineService({
  name: 'bell',
  state: () => ({ rings: 0 }),
  commands: {
    ring(_state, seconds: number, context) {
      context.after(`${seconds}s`, 'ring');
    },
    ringAt(_state, time: Date, context) {
      context.at(time, 'ring');
    },
  },
  queries: { rings: ({ rings }) => rings },
  timers: {
    ring(state) {
      state.rings++;
    },
  },
});

function launch(
  memberCount: number,
  service: AnyService = ledger,
  clusterClock?: string,
  change?: (service: KitService) => void,
) {
  const world = new SimulatedWorld({ seed: 11, idleNs: IDLE_NS });
  const errors: string[] = [];
  const events = { timers: 0 };
  const cluster = SimulatedCluster.launch(world, {
    memberCount,
    newService: () => {
      const kitService = new KitService(service);
      change?.(kitService);
      const onTimerEvent = kitService.onTimerEvent.bind(kitService);
      kitService.onTimerEvent = (...given) => {
        events.timers++;
        onTimerEvent(...given);
      };
      return kitService;
    },
    consensusModule: {
      leaderHeartbeatTimeoutNs: 2 * SECOND_NS,
      startupCanvassTimeoutNs: 4 * SECOND_NS,
      ...(clusterClock !== undefined && { clusterClock }),
    },
    onError: (member, component, error) => errors.push(`${member} ${component}: ${error}`),
  });
  return { world, cluster, errors, events, client: new RawClient(world, cluster) };
}

const deposit = ['deposit', { account: 'ada', amount: 5n }];
const transfer = ['transfer', { from: 'ada', to: 'bob', amount: 1n }];

describe('a service of the kit in a cluster', () => {
  it('answers calls once, although its leader is killed between a call and its repetition', async () => {
    const { world, cluster, client } = launch(3);
    await client.open();
    assert.match(
      client.received[0]!,
      /^opened: \{"service":"ledger","version":1,"commands":\["deposit","transfer"\],"queries":\["balance"\],"maxMessageLength":8160,"acceptsReads":true,"stampsQueries":true,"identity":\{"clusterId":"\w{16}","timeline":"\w{16}"\}\}$/,
    );
    const answer = await client.call(1, [deposit, ['balance', 'ada']]);
    assert.equal(answer, 'results 1: [[0,{"balance":"5n"}],[0,"5n"]]');
    const first = cluster.leader!;
    first.kill();
    world.run(5 * SECOND_NS);
    assert.equal(await client.call(1, [deposit, ['balance', 'ada']]), answer);
    assert.notEqual(cluster.leader, first);
    assert.equal(await client.call(4, [deposit]), 'resume from 3');
  });

  it('continues from its snapshot after all members were killed', async () => {
    const { world, cluster, client } = launch(1);
    await client.open();
    await client.call(1, [deposit, transfer]);
    const member = cluster.leader!;
    assert.equal(member.takeSnapshot(), true);
    world.run(2 * SECOND_NS);
    member.kill();
    world.run(11 * SECOND_NS);
    cluster.start(member.id);
    const other = new RawClient(world, cluster, '10.0.1.2');
    await other.open();
    assert.equal(await other.call(1, [['balance', 'ada']]), 'results 1: [[0,"4n"]]');
    assert.match(await other.follow('transfers', 0), /^topic from 1 of 1\.\.1: \["transfers",\[\{"from":"ada"/);
  });

  it('takes no snapshot that it could not read again, and continues from the one before', async () => {
    const { world, cluster, client, errors } = launch(1, ledger, undefined, (service) => {
      const replicated = Object.getOwnPropertyDescriptor(KitService.prototype, 'replicated')!.get!;
      let snapshots = 0;
      Object.defineProperty(service, 'replicated', {
        get: () => (replicated.call(service) as Uint8Array).subarray(snapshots++ === 0 ? 0 : 1),
      });
    });
    await client.open();
    for (const sequence of [1, 2, 3]) {
      await client.call(sequence, [deposit]);
      cluster.leader!.takeSnapshot();
      world.run(2 * SECOND_NS);
    }
    assert.match(errors.join(), /takes no snapshot, because it could not be loaded again/);
    cluster.members[0]!.kill();
    world.run(11 * SECOND_NS);
    cluster.start(0);
    const other = new RawClient(world, cluster, '10.0.1.2');
    await other.open();
    assert.equal(await other.call(1, [['balance', 'ada']]), 'results 1: [[0,"15n"]]');
  });

  it('runs each timer once, although its leader is killed and members start from snapshots', async () => {
    const { world, cluster, client } = launch(3, bell);
    await client.open();
    await client.call(1, [
      ['ring', 3],
      ['ring', 30],
    ]);
    world.run(5 * SECOND_NS);
    assert.equal(await client.call(3, [['rings']]), 'results 3: [[0,1]]');
    const first = cluster.leader!;
    assert.equal(first.takeSnapshot(), true);
    world.run(2 * SECOND_NS);
    first.kill();
    world.run(11 * SECOND_NS);
    cluster.start(first.id);
    await client.until(() => cluster.leader !== undefined && first.isRunning);
    world.run(2 * SECOND_NS);
    cluster.leader!.kill();
    world.run(20 * SECOND_NS);
    await client.until(() => cluster.leader !== undefined);
    const other = new RawClient(world, cluster, '10.0.1.2');
    await other.open();
    assert.equal(await other.call(1, [['rings']]), 'results 1: [[0,2]]');
  });

  it('runs timers in the far future at their time, in every time unit of the cluster', async () => {
    const { world, events, client } = launch(1, bell, 'io.aeron.cluster.NanosecondClusterClock');
    await client.open();
    await client.call(1, [
      ['ringAt', new Date('9999-12-31')],
      ['ring', 1],
    ]);
    world.run(2 * SECOND_NS);
    assert.equal(await client.call(3, [['rings']]), 'results 3: [[0,1]]');
    assert.equal(events.timers, 1);
  });

  it('sends topic messages to followers, and the history in pages', async () => {
    const { client, world } = launch(1);
    await client.open();
    assert.match(
      await client.follow('transfers', -1),
      /^topic from 1 of 1\.\.0: \["transfers",\[\],null,"\w{16}\.\w{16}"\]$/,
    );
    const before = client.received.length;
    await client.call(1, [deposit, transfer, transfer]);
    await client.until(() => client.received.length === before + 2);
    assert.match(client.received.at(-1)!, /^topic from 1 of 1\.\.2: \["transfers",\[\{.*\},\{.*\}\],null,"[\w.]+"\]$/);
    assert.match(
      await client.follow('transfers', 1),
      /^topic from 2 of 1\.\.2: \["transfers",\[\{[^{]*\}\],null,"[\w.]+"\]$/,
    );
    world.run(SECOND_NS);
  });

  it('answers a query in a copy with a time that is not before its state', async () => {
    const watch = defineService({
      name: 'watch',
      state: () => ({ lookedMs: 0 }),
      commands: {
        look(state, _input: undefined, { now }) {
          state.lookedMs = now;
        },
      },
      queries: { sinceMs: ({ lookedMs }, _input: undefined, { now }) => now - lookedMs },
    });
    let copy!: KitService;
    const { client } = launch(1, watch, 'io.aeron.cluster.NanosecondClusterClock', (service) => {
      copy = service;
    });
    await client.open();
    await client.call(1, [['look']]);
    const caller = { clientId: client.clientId, principal: new Uint8Array() };
    const question = { name: 'sinceMs', input: undefined, caller, sequence: 2 };
    const sinceMs = (nowMs: number) => decode(copy.answer({ question, entry: { position: 0, nowMs, isLeader: true } }));
    assert.deepEqual(sinceMs(0), [0, 0]);
    assert((sinceMs(2 ** 50) as [number, number])[1] > 0);
  });

  it('reports messages that are not from a client of the kit, and continues', async () => {
    const { client, errors } = launch(1);
    await client.open();
    client.ask(new TextEncoder().encode('hello')).catch(() => {});
    await client.until(() => errors.length > 0);
    assert.match(errors[0]!, /message of 5 bytes that is not from a client of aeron-ts\/kit/);
    assert.equal(await client.call(1, [['balance', 'ada']]), 'results 1: [[0,"0n"]]');
  });
});
