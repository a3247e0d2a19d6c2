import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { describe, it } from 'node:test';
import { Publication } from '../../../src/client/mod.ts';
import { ClusterClient, type ClusterClientOptions } from '../../../src/cluster/client/cluster-client.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { MS, manualBell, outcomeOf, SECOND } from '../../client/manual-platform.ts';
import { FakeAeron, Sender } from './fake-aeron.ts';
import {
  EGRESS,
  ENDPOINTS,
  event,
  FOREIGN,
  keepAlive,
  message,
  newLeader,
  optionsOf,
  pause,
  REFUSAL,
  response,
} from './scripted-session.ts';

const { ADMIN_ACTION, BACK_PRESSURED } = Publication;

async function openClient(options: ClusterClientOptions = {}, aeron = new FakeAeron()) {
  const { time } = aeron;
  const connected = outcomeOf(ClusterClient.connect({ ...optionsOf(aeron), ...options }));
  const egress = new Sender(aeron.subscription(EGRESS));
  egress.send(event({ correlationId: 1001n }));
  for (let step = 0; step < 5; step++) {
    await time.turn();
  }
  const client = connected.value!;
  const ingress = aeron.publication('a:1');
  ingress.take();
  const receive = (...messages: Uint8Array[]) => {
    egress.send(...messages);
    return time.turn();
  };
  return {
    aeron,
    time,
    client,
    ingress,
    egress,
    receive,
    closed: outcomeOf(client.closed as Promise<Error & { code: string }>),
  };
}

describe('A ClusterClient', () => {
  it('sends a keep-alive a second after whatever it has sent last', async () => {
    const { time, client, ingress } = await openClient();
    for (const send of [() => {}, () => {}, () => client.send('a'), () => outcomeOf(client.takeSnapshot())]) {
      time.run(MS);
      const hasSent = send() !== undefined;
      ingress.take();
      time.run(SECOND - 1 - (hasSent ? 0 : MS));
      assert.deepEqual(ingress.take(), []);
      time.run(1);
      assert.deepEqual(ingress.take(), [keepAlive()]);
    }
  });

  it('numbers messages of any length, and lets none overtake one that waits', async () => {
    const { time, client, ingress } = await openClient();
    const texts = [0, 1344, 1345, 3000, 2000].map((length) => 'abc'.repeat(1000).slice(0, length));
    ingress.refusals = [ADMIN_ACTION];
    const first = outcomeOf(client.send(Buffer.from('first')));
    assert.deepEqual(ingress.take(), [message('first')]);
    ingress.refusals = [BACK_PRESSURED, BACK_PRESSURED];
    const numbers = outcomeOf(Promise.all(texts.map((text) => client.send(text))));
    await time.turn();
    await time.turn();
    assert.deepEqual(
      [first.value, numbers.value, ingress.take()],
      [1, [2, 3, 4, 5, 6], texts.map((text) => message(text))],
    );
  });

  it('reports each lost leader once, and greets the next one at once', async () => {
    const { aeron, time, client, ingress, receive, closed } = await openClient();
    const events: object[] = [];
    const removers = (['stateChange', 'leaderLost', 'newLeader', 'sessionEvent'] as const).map((name) =>
      client.on(name, (heard) => events.push(heard)),
    );
    await client.send('a');
    ingress.isConnected = false;
    await time.turn();
    assert.deepEqual(events.splice(0), [
      { state: 'AWAIT_NEW_LEADER', previous: 'CONNECTED' },
      { leaderMemberId: 0, lastSent: 1 },
    ]);
    await receive(newLeader());
    assert.deepEqual(aeron.publication('b:1').take(), [keepAlive(5)]);
    removers[2]!();
    await receive(newLeader({ leadershipTermId: 6, leaderMemberId: 2 }));
    const closing = { leadershipTermId: 6, leaderMemberId: 2, code: C.EventCode.CLOSED, detail: 'TIMEOUT' };
    await receive(event({ ...closing, correlationId: 3n }));
    assert.deepEqual(events, [
      { leadershipTermId: 5, leaderMemberId: 1, ingressEndpoints: ENDPOINTS },
      { state: 'CONNECTED', previous: 'AWAIT_NEW_LEADER' },
      { leaderMemberId: 1, lastSent: 1 },
      { ...closing, correlationId: 3 },
      { state: 'CLOSED', previous: 'CONNECTED' },
    ]);
    assert.deepEqual([closed.value?.code, time.scheduled], ['SESSION_CLOSED', []]);
    await assert.rejects(client.takeSnapshot(), closed.value!);
  });

  it('resolves a transfer of the leadership only when the wanted member leads', async () => {
    for (const [wanted, leaderMemberId, expected] of [
      [1, 1, 1],
      [0, 0, 0],
      [undefined, 2, 2],
      [2, 1, 'LEADER_CHANGED'],
      [undefined, 0, 'LEADER_CHANGED'],
    ] as const) {
      const { time, client, receive } = await openClient();
      const outcome = outcomeOf(client.transferLeadership(wanted));
      await receive(newLeader({ leaderMemberId }));
      assert.deepEqual([outcome.value ?? outcome.error?.code, time.scheduled], [expected, ['soon']]);
    }
  });

  it('rejects a request that is refused, and a transfer that is not answered in time', async () => {
    const { time, client, receive } = await openClient();
    const [failed, forbidden, ignored] = [0, 1, 2].map((memberId) => outcomeOf(client.transferLeadership(memberId)));
    const snapshot = outcomeOf(client.takeSnapshot());
    await receive(
      response({ correlationId: 1002n, responseCode: C.AdminResponseCode.ERROR, message: 'busy' }),
      response({ correlationId: 1003n, responseCode: C.AdminResponseCode.UNAUTHORISED_ACCESS, message: 'no' }),
    );
    assert.match(failed!.error!.message, /busy$/);
    assert.match(forbidden!.error!.message, /no: by default no client may/);
    await time.turn(6 * SECOND - 1);
    assert.equal(Object.keys(ignored!).length, 0);
    await time.turn(1);
    assert.deepEqual([ignored!.error?.code, snapshot], ['ADMIN_REQUEST_FAILED', {}]);
  });

  it('sends nothing for invalid arguments and aborted signals', async () => {
    const { aeron, time, client, ingress } = await openClient({ keepAliveIntervalNs: 1 });
    const signal = AbortSignal.abort({ code: 'ABORTED' });
    const outcomes = [
      client.transferLeadership(-1),
      client.transferLeadership(0.5),
      ClusterClient.connect({ ...optionsOf(aeron), keepAliveIntervalNs: 0 }),
      ClusterClient.connect({ ...optionsOf(aeron), maxQueuedMessages: -1 }),
      client.send('a', { signal }),
      client.takeSnapshot({ signal }),
      client.messages({ signal }).next(),
      ClusterClient.connect(optionsOf(aeron), { signal }),
    ].map(outcomeOf<unknown>);
    await time.turn();
    assert.deepEqual(
      outcomes.map(({ error }) => error?.code),
      [...new Array(4).fill('CONFIGURATION'), ...new Array(4).fill('ABORTED')],
    );
    assert.deepEqual(ingress.take(), []);
  });

  it('queues 1024 messages by default, and leaves no listener on the signal of its reader', async () => {
    const { time, client, egress } = await openClient();
    egress.send(...new Array(1024).fill(message('')));
    time.runUntilAsleep();
    assert.equal(time.warnings.length, 0);
    egress.send(message(''));
    time.run(MS);
    assert.equal(time.warnings.length, 1);
    await client.close();

    const other = await openClient();
    const { signal } = new AbortController();
    const read = outcomeOf(other.client.messages({ signal }).next());
    await other.receive(message('a', { timestamp: 9n }));
    assert.deepEqual(
      [read.value?.value, getEventListeners(signal, 'abort')],
      [{ data: Uint8Array.of(97), timestamp: 9n }, []],
    );
  });

  it('releases its streams when it is aborted while it connects', async () => {
    const aeron = new FakeAeron();
    const controller = new AbortController();
    const connected = ClusterClient.connect(optionsOf(aeron), { signal: controller.signal });
    controller.abort();
    await assert.rejects(connected, { name: 'AbortError' });
    assert.deepEqual([aeron.open, aeron.time.scheduled], [[], []]);
  });

  it('warns once of refused messages unless a handler gets them, and ignores other schemas', async () => {
    const { time, client, receive } = await openClient();
    const refused = response({
      requestType: C.AdminRequestType.NULL_VAL,
      message: 'full',
      putPayload: Uint8Array.of(1),
    });
    const events: object[] = [];
    const remove = client.on('refused', (heard) => events.push(heard));
    await receive(FOREIGN, refused);
    assert.deepEqual([events, time.warnings], [[{ reason: 'full', head: Uint8Array.of(1) }], []]);
    remove();
    await receive(refused, refused);
    assert.deepEqual(time.warnings, ['the cluster refuses messages of this client: full']);
  });

  it('ends all waits when it is closed, and leaves no call on the event loop', async () => {
    const { time, client, receive } = await openClient();
    const states: string[] = [];
    client.on('stateChange', ({ state }) => states.push(state));
    await receive(pause(100));
    const [request, read] = [outcomeOf(client.takeSnapshot()), outcomeOf(client.messages().next())];
    await client[Symbol.asyncDispose]();
    assert.deepEqual([states, time.scheduled], [['CLOSED'], ['soon']]);
    await time.turn();
    assert.deepEqual([request.error?.code, read.value?.done, time.scheduled], ['CLOSED', true, []]);
  });

  it('passes errors of its Aeron client on, and gives the last one as the cause of a timeout', async () => {
    const errors: unknown[] = [];
    const { time, client, ingress, closed } = await openClient({ errorHandler: (error) => errors.push(error) });
    client.session.context.errorHandler!(REFUSAL);
    ingress.close();
    await time.turn();
    await time.turn(6 * SECOND);
    assert.deepEqual([errors, closed.value?.code, closed.value?.cause], [[REFUSAL], 'NEW_LEADER_TIMEOUT', REFUSAL]);
  });

  it('polls eagerly after a message, and ends a long sleep when it sends', async () => {
    const aeron = new FakeAeron();
    const { bell, ring } = manualBell();
    aeron.time.doorbell = bell;
    const { time, client, egress } = await openClient({}, aeron);
    Object.assign(egress.image, { sourceIdentity: 'a:1' });
    time.runUntilAsleep();
    egress.send(message('a'));
    ring();
    assert.equal(time.runUntilAsleep(), 51);
    for (let rings = 0; rings < 9; rings++) {
      time.run(MS);
      time.runUntilAsleep();
      ring();
    }
    assert.deepEqual(time.scheduled, ['2 ms, alive']);
    await client.send('a');
    assert.deepEqual(time.scheduled, ['soon']);
  });
});
