import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import { AeronError } from '../../../src/agrona/mod.ts';
import { openClient } from '../../../src/kit/connection/open-client.ts';
import { connect, defineService, Rejection } from '../../../src/kit/mod.ts';
import { ownPorts } from '../../ports.ts';
import { SimulatedService } from '../simulated-service.ts';

const counter = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: {
    add(state, number: number, ctx) {
      state.count += number;
      ctx.publish('counts', state.count);
      return state.count;
    },
    repeat: (_, length: number) => 'x'.repeat(length),
    refuse(_, length: number) {
      throw new Rejection('NO', 'x'.repeat(length));
    },
    fail(_, length: number) {
      throw new AeronError('OUT_OF_RANGE', 'x'.repeat(length));
    },
  },
  queries: { count: ({ count }) => count, list: (_, length: number) => 'x'.repeat(length) },
  limits: { maxClients: 1 },
});

const start = () => new SimulatedService(counter, { seed: 3, memberCount: 1 });

describe('A client of a service', () => {
  it('reports whether a cancelled call may have been applied', async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    const cancel = new AbortController();
    const unsent = client.add(1, { signal: cancel.signal });
    cancel.abort(new Error('too late'));
    await assert.rejects(unsent, { code: 'CANCELLED', outcome: 'not applied', cause: cancel.signal.reason });
    await assert.rejects(client.add(1, { signal: cancel.signal }), { outcome: 'not applied' });

    const cancelLater = new AbortController();
    const sent = client.add(10, { signal: cancelLater.signal });
    await service.world.settleUntil(() => false, 100_000);
    cancelLater.abort();
    await assert.rejects(sent, { code: 'CANCELLED', outcome: 'unknown' });
    assert.equal(await service.settled(client.add(100)), 110);
  });

  it('is served by a cluster at rest after a few exchanges of messages', async () => {
    const service = new SimulatedService(counter, { seed: 3, memberCount: 1, idleNs: 1_000_000 });
    await service.connect();
    // Each client meets the member's periodic work in another phase.
    for (let i = 0; i < 4; i++) {
      await service.world.settleUntil(() => false, 2e9 + i * 3e6);
      const beforeNs = service.world.now;
      await service.connect();
      const tookMs = (service.world.now - beforeNs) / 1e6;
      assert(tookMs < 12, `${tookMs} ms`);
    }
  });

  it('is told the limit, the option and what to do when the cluster has too many clients', async () => {
    const service = new SimulatedService(counter, {
      seed: 3,
      memberCount: 1,
      consensusModule: { maxConcurrentSessions: 1 },
    });
    await service.connect();
    await assert.rejects(service.connect({ giveUpAfter: '1s' }), {
      code: 'SESSION_REFUSED',
      message: /maxConcurrentSessions = 1 clients are connected; raise it on all members, or let many users share/,
    });
  });

  it("reports which member leads, and emits no 'disconnected' when it is closed", async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    const events: unknown[] = [];
    client.on('connected', ({ leaderMemberId }) => events.push(leaderMemberId));
    client.on('disconnected', () => events.push('lost'));
    await service.settled(client.close());
    assert.deepEqual(events, [0]);
  });

  it('reports which leader was lost, and which one follows', async () => {
    const service = new SimulatedService(counter, { seed: 3 });
    const client = await service.connect<typeof counter>();
    const events: string[] = [];
    client.on('connected', ({ leaderMemberId }) => events.push(`${leaderMemberId} leads`));
    client.on('disconnected', ({ leaderMemberId }) => events.push(`${leaderMemberId} is lost`));
    const first = service.cluster.leader!;
    first.kill();
    await service.settled(client.add(1));
    assert.deepEqual(events, [`${first.id} leads`, `${first.id} is lost`, `${service.cluster.leader!.id} leads`]);
  });

  for (const memberCount of [1, 3]) {
    it(`continues as soon as the leader of ${memberCount} is back, or another one leads, after a pause of more than a second`, async () => {
      const service = new SimulatedService(counter, { seed: 3, memberCount });
      const client = await service.connect<typeof counter>({}, { timeouts: 'local-network' });
      const leader = service.cluster.leader!;
      leader.pause();
      const call = client.add(1);
      const backNs = service.world.now + 1.2e9;
      await service.until('the pause is over', () => service.world.now >= backNs);
      leader.resume();
      assert.equal(await service.settled(call), 1);
      assert(service.world.now - backNs < 0.5e9, `${(service.world.now - backNs) / 1e9} s after the pause`);
    });
  }

  it('continues after the service has forgotten it, if it had been silent', async () => {
    const service = start();
    const first = await service.connect<typeof counter>();
    assert.equal(await service.settled(first.add(1)), 1);
    const second = await service.connect<typeof counter>();
    assert.equal(await service.settled(second.add(1)), 2);
    assert.equal(await service.settled(first.add(1)), 3);
    assert.equal(await service.settled(second.count()), 3);
  });

  it('receives the topic messages of all calls that it makes after follow()', async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    await service.settled(client.add(1));
    const counts = client.follow('counts');
    void client.add(1);
    void client.add(1);
    const heard: unknown[] = [];
    const reading = (async () => {
      for await (const count of counts) {
        heard.push(count);
        if (heard.length === 2) {
          break;
        }
      }
    })();
    await service.settled(reading);
    assert.deepEqual(heard, [2, 3]);
    assert.equal(counts.lastNumber, 3);
    const whole = client.follow('counts', { after: 0 })[Symbol.asyncIterator]();
    assert.deepEqual((await service.settled(whole.next())).value, 1);
  });

  it('rejects calls with an error that names the reason and the outcome', async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    await assert.rejects(client.add('x'.repeat(9000) as never), { code: 'MESSAGE_TOO_LONG', outcome: 'not applied' });
    await assert.rejects(client.add((() => 1) as never), { code: 'NOT_PLAIN_DATA' });
    await assert.rejects(service.settled(client.repeat(9000)), { code: 'RESULT_FORGOTTEN', outcome: 'unknown' });
    const unanswered = client.add(1);
    await service.settled(client.close());
    await assert.rejects(unanswered, { code: 'CLOSED' });
    await assert.rejects(client.add(1), { code: 'CLOSED', outcome: 'not applied' });
    assert.equal(await client.closed, undefined);
  });

  it('reports that nothing was applied when the reason is too long, and fetches such a result of a query', async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    const expected = { outcome: 'not applied', message: /9\d\d\d bytes/ };
    await assert.rejects(service.settled(client.refuse(9000)), { ...expected, code: 'NO' });
    await assert.rejects(service.settled(client.fail(9000)), { ...expected, code: 'OUT_OF_RANGE' });
    assert.equal(await service.settled(client.list(9000)), 'x'.repeat(9000));
  });

  it('is an ordinary object with only the names of its service', async () => {
    const service = start();
    const client = await service.connect<typeof counter>();
    for (const name of ['subtract', 'getter', 'onModuleInit', 'asymmetricMatch', 'length', '$$typeof', 'then']) {
      assert.equal((client as unknown as Record<string, unknown>)[name], undefined, name);
    }
    assert.equal(`${client}`, '[object Object]');
    assert.match(inspect(client), /add: .*Function/);
    assert.match(JSON.stringify({ client }), /client/);
    assert('add' in client && !('subtract' in client));
    assert.notDeepEqual(client, { ...client, add: undefined });
    assert.equal(await service.settled(client.add(1)), 1);
  });

  it('gets the commands of a new version as soon as that answers', async () => {
    const next = defineService({ ...counter, commands: { ...counter.commands, subtract: () => 'done' } });
    let version: unknown = counter;
    const service = new SimulatedService(() => version, { seed: 3, memberCount: 1 });
    const client = await service.connect<typeof next>();
    assert.equal('subtract' in client, false);
    version = next;
    service.cluster.members[0]!.kill();
    service.world.run(11e9);
    service.cluster.start(0);
    await service.settled(client.count());
    assert.equal(await service.settled(client.subtract()), 'done');
    assert.equal((client as unknown as Record<string, unknown>)['divide'], undefined);
  });

  it('stops connecting when it is cancelled while its media driver starts', async () => {
    const cancel = new AbortController();
    const connecting = openClient({ members: [`localhost:${ownPorts()}`], signal: cancel.signal });
    cancel.abort(new Error('too late'));
    await assert.rejects(connecting, { message: 'too late' });
  });

  it('rejects calls that are too long for the log of the cluster, and continues', async () => {
    const service = start();
    const client = await service.connect<typeof counter>({ maxMessageLength: 32 * 1024 });
    await assert.rejects(service.settled(client.add('x'.repeat(9000) as never)), { code: 'MESSAGE_TOO_LONG' });
    assert.equal(await service.settled(client.add(1)), 1);
  });

  it('does not connect to another service, and stops trying after the timeout', async () => {
    const service = start();
    await assert.rejects(service.connect({ service: 'ledger' }), {
      code: 'WRONG_SERVICE',
      message: /runs the service 'counter' instead of 'ledger'/,
    });
    service.cluster.members[0]!.kill();
    await assert.rejects(service.connect({ giveUpAfter: '10s' }), {
      code: 'CLUSTER_CONNECT_TIMEOUT',
      message: /no member answers at 10.0.0.1:9002/,
    });
    const cancel = new AbortController();
    const cancelled = service.connect({ signal: cancel.signal });
    cancel.abort(new Error('too late'));
    await assert.rejects(cancelled, { message: 'too late' });
    await assert.rejects(connect({ members: [] }), { code: 'CONFIGURATION' });
    await assert.rejects(connect({ members: ['a:9000'], maxInFlight: 5000 }), { code: 'CONFIGURATION' });
  });
});
