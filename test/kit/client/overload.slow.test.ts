import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { WebSocket } from 'ws';
import type { ClusterClientOptions } from '../../../src/cluster/mod.ts';
import { handler } from '../../../src/kit/http/mod.ts';
import { type CallError, defineService } from '../../../src/kit/mod.ts';
import { httpClient, socketClient } from '../../../src/kit/remote/mod.ts';
import { SimulatedMediaDriver, type SimulatedWorld } from '../../../src/simulation/mod.ts';
import { ThreeMembers } from '../../cluster/consensus/three-members.ts';
import { SimulatedService } from '../simulated-service.ts';
import { keepRunning, listen } from '../sockets/gateways.ts';

const MS = 1e6;
const COST_MS = 10;

async function busyShop(memberCount = 1) {
  const shop = defineService({
    name: 'shop',
    state: () => ({ count: 0 }),
    commands: {
      order(state): number {
        service.world.compute(COST_MS * MS);
        return ++state.count;
      },
    },
    queries: {
      count(state): number {
        service.world.compute(COST_MS * MS);
        return state.count;
      },
    },
  });
  const service: SimulatedService = new SimulatedService(shop, { seed: 1, memberCount });
  service.world.setLinks({ loss: 0 });
  const client = await service.connect<typeof shop>();
  await service.settled(client.order());
  return { shop, service, client };
}

/** Each caller gives up after a second. */
function offeredLoad(world: SimulatedWorld, call: (signal: AbortSignal) => Promise<unknown>) {
  const { scheduler } = world.host('callers').process('callers').platform;
  const codes = new Set<string>();
  let [answered, failed] = [0, 0];
  const shareAnswered = async (times: number, durationMs: number): Promise<number> => {
    [answered, failed] = [0, 0];
    for (let ms = 0; ms < durationMs; ms += COST_MS / times) {
      const caller = new AbortController();
      scheduler.after(ms + 1000, () => caller.abort());
      scheduler.after(ms, () =>
        call(caller.signal).then(
          () => (caller.signal.aborted ? failed++ : answered++),
          ({ code }: CallError) => {
            failed++;
            codes.add(code);
          },
        ),
      );
    }
    await world.settleUntil(() => false, durationMs * MS);
    return (answered * COST_MS) / durationMs;
  };
  return { codes, shareAnswered, failed: () => failed };
}

/** Offers a multiple of the capacity, then half of it. */
async function checkOverload(
  world: SimulatedWorld,
  load: number,
  call: (signal: AbortSignal) => Promise<unknown>,
): Promise<void> {
  const { codes, shareAnswered, failed } = offeredLoad(world, call);
  await shareAnswered(load, 4000);
  const share = await shareAnswered(load, 2000);
  assert.ok(share >= 0.95, `${share} of the capacity was answered in time`);
  assert.ok(codes.has('OVERLOADED'));
  await shareAnswered(0.5, 2000);
  assert.ok((await shareAnswered(0.5, 500)) >= 0.45);
  assert.equal(failed(), 0);
}

function post(accept: string, signal: AbortSignal | null = null): Request {
  return new Request('http://localhost/order', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json', accept },
    signal,
  });
}

describe('an overloaded cluster answers in time, and recovers', () => {
  for (const name of ['order', 'count'] as const) {
    it(`for calls of '${name}' with signals`, async () => {
      const { service, client } = await busyShop(name === 'count' ? 3 : 1);
      await checkOverload(service.world, 2, (signal) => client[name](undefined, { signal }));
    });
  }

  it('for callers of a gateway who disconnect', async () => {
    const { service, client } = await busyShop();
    const handle = handler(client, { deadline: '1h' });
    await checkOverload(service.world, 2, async (signal) => {
      const response = await handle(post('*/*', signal));
      if (!response.ok) {
        assert.deepEqual([response.status, response.headers.get('Retry-After')], [503, '1']);
        throw await response.json();
      }
    });
    // The last call may still be in flight, and its real timer would keep the process alive.
    await service.world.settleUntil(() => false, 100 * MS);
    await handle.drain();
  });

  it('for a plain client', async () => {
    const { world, send } = await busyPlainClient();
    await checkOverload(world, 5, send);
  });
});

describe('with loadShedding off, an overloaded client waits for its signals', () => {
  it('in the kit', async () => {
    const { shop, service } = await busyShop();
    const { host, aeronDirectoryName } = SimulatedMediaDriver.launch(
      service.world.host('patient', { addresses: ['10.0.2.1'] }),
    );
    const { platform } = host.process('client', { variables: { AERON_CLUSTER_CLIENT_LOAD_SHEDDING: 'false' } });
    const client = await service.connect<typeof shop>({ platform, aeronDirectoryName });
    const load = offeredLoad(service.world, (signal) => client.order(undefined, { signal }));
    await load.shareAnswered(2, 6000);
    assert.deepEqual([...load.codes], ['CANCELLED']);
  });

  it('as a plain client', async () => {
    const { world, send } = await busyPlainClient({ loadShedding: false });
    const load = offeredLoad(world, send);
    await load.shareAnswered(5, 6000);
    assert.deepEqual([...load.codes], [DOMException.ABORT_ERR]);
  });
});

async function busyPlainClient(options: ClusterClientOptions = {}) {
  const answers: Array<(value?: unknown) => void> = [];
  const members: ThreeMembers = new ThreeMembers({
    newService: () => ({
      onSessionMessage(_session, _time, buffer, offset) {
        members.world.compute(COST_MS * MS);
        answers[buffer.getInt32(offset)]!();
      },
    }),
  });
  await members.until(() => members.cluster.leader !== undefined);
  await members.connect('', undefined, { ingressChannel: 'aeron:udp?term-length=1m', ...options });
  const send = (signal: AbortSignal) =>
    new Promise((resolve, reject) => {
      const id = Int32Array.of(answers.push(resolve) - 1);
      members.client.send(new Uint8Array(id.buffer), { signal }).catch(reject);
    });
  return { world: members.world, send };
}

describe('a call with a deadline', () => {
  const OVERLOADED = { code: 'OVERLOADED', outcome: 'not applied' };

  it('fails at once behind a long queue, through every client, and succeeds with a longer deadline', async (test) => {
    const { shop, service, client } = await busyShop();
    const { url, handle } = await listen(test, client, { service: shop });
    const job = new AbortController();
    for (let i = 0; i < 5000; i++) {
      client.order(undefined, { signal: AbortSignal.any([job.signal]) }).catch(() => {});
    }
    await service.world.settleUntil(() => false, 1500 * MS);
    const socket = socketClient<typeof shop>(url, {
      webSocket: (address, protocol) => new WebSocket(address, protocol),
    });
    const clients = [client, httpClient<typeof shop>(url), socket];
    const stop = keepRunning(service);
    try {
      await assert.rejects(client.order(undefined, { deadline: '10s' }), OVERLOADED);
      await assert.rejects(socket.order(undefined, { deadline: '10s' }), OVERLOADED);
      const fetch = async (address: string, init: RequestInit): Promise<Response> => {
        const { body, status } = await handle(new Request(address, init));
        return new Response(body, { status, headers: { 'Retry-After': '10' } });
      };
      await assert.rejects(httpClient<typeof shop>(url, { fetch }).order(undefined, { deadline: '10s' }), OVERLOADED);
      assert.match(await (await handler(client)(post('*/*'))).text(), /OVERLOADED/);
      assert.equal((await handle(post('application/json; deadline=soon'))).status, 400);
      for (const each of clients) {
        await assert.rejects(each.order(undefined, { deadline: Date.now() + 500 }), /looks like a timestamp/);
      }
      const patient = clients.map((each) => each.order(undefined, { deadline: '1h' }));
      job.abort();
      await Promise.all(patient);
    } finally {
      await socket.close();
      await stop();
    }
  });

  it('times out while the cluster is unreachable, and says whether it was sent', async () => {
    const { service, client } = await busyShop();
    await assert.rejects(client.order(undefined, { deadline: -1 }), { code: 'INVALID_DURATION' });
    service.world.setLinks({ loss: 1 });
    const calls = Array.from({ length: 100 }, () =>
      client.order(undefined, { deadline: '1s' }).catch(({ code, outcome }: CallError) => `${code}, ${outcome}`),
    );
    assert.deepEqual(
      new Set(await service.settled(Promise.all(calls))),
      new Set(['CALL_TIMEOUT, unknown', 'CALL_TIMEOUT, not applied']),
    );
  });
});

it('A call with a controller in place of its signal is not applied, through any client', async (test) => {
  const { shop, service, client } = await busyShop();
  const { url } = await listen(test, client, { service: shop });
  const socket = socketClient<typeof shop>(url, { webSocket: (address, protocol) => new WebSocket(address, protocol) });
  const stop = keepRunning(service);
  try {
    for (const each of [client, httpClient<typeof shop>(url), socket]) {
      await assert.rejects(each.order(undefined, { signal: new AbortController() as never, deadline: 5 }), TypeError);
      assert.equal(await each.count(), 1);
    }
  } finally {
    await socket.close();
    await stop();
  }
});
