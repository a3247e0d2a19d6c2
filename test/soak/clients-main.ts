/** The clients, gateway, standby and operator of the soak test: `node clients-main.js <dir>`. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ClusterAdmin } from 'aeron-ts/admin';
import { connect, type ServiceClient, standby, watch } from 'aeron-ts/kit';
import { httpClient, socketClient } from 'aeron-ts/kit/browser';
import { acceptSockets, handler, nodeListener } from 'aeron-ts/kit/http';
import { footprint } from './footprint.ts';
import { answerRequests } from './requests.ts';
import { buildTill, PATIENCE_MS, siteIn } from './site.ts';
import { defineTill, type Till } from './till.ts';

const CALL_INTERVAL_MS = 100;
const RETRY_MS = 500;
/** Programs reload their key file every second, and nothing tells when all of them have. */
const KEY_RELOAD_MS = 3000;
const GATEWAY = 'http://127.0.0.1:8080';
const NOTE = 'note '.repeat(40);

const dir = process.argv[2]!;
const { members, keys, firstRelease } = siteIn(dir);
const patient = { giveUpAfter: PATIENCE_MS };
const asClient = { members, credentials: keys.pathOf('client'), ...patient };
const asOperator = { members, credentials: keys.pathOf('operator') };
const admin = new ClusterAdmin(asOperator);
const client = await connect<Till>(asClient);
const replica = await standby(defineTill(1), {
  ...asOperator,
  ...patient,
  dir: join(dir, 'standby'),
  module: firstRelease,
});
const handle = handler(client);
const server = createServer(nodeListener(handle));
acceptSockets(server, handle);
await once(server.listen(8080, '127.0.0.1'), 'listening');

const acknowledged = { count: 0, total: 0, highest: 0 };
const seen = { byTopic: 0, byLiveQuery: 0 };
let lastFee = 1;
let isLoading = true;
const load = keepPaying();
void followPayments();
void watchTotals();

await answerRequests({
  footprint,
  finish,
  async deploy() {
    const release = await buildTill(dir, ++lastFee);
    // The comparison runs at a low priority, and takes minutes on a busy machine. To members, it is only a backup.
    await retry(() => admin.deploy(release, { compare: false }));
    assert.equal(await pay(client), lastFee);
  },
  rollback: () => retry(() => admin.rollback()),
  snapshot: () => retry(() => admin.snapshot()),
  transfer: () => retry(() => admin.transferLeadership()),
  backup: () => retry(() => admin.backup({ to: join(dir, 'backups'), keep: { count: 2 } })),
  async rotation() {
    for (const step of ['rotate', 'retire'] as const) {
      keys[step]('member');
      keys[step]('client');
      await setTimeout(KEY_RELOAD_MS);
    }
  },
  async churn() {
    await Promise.all([1, 2, 3].map(async () => visit(await connect<Till>(asClient))));
  },
  async gateway() {
    await pay(httpClient<Till>(GATEWAY, patient));
    await visit(socketClient<Till>(GATEWAY, patient));
  },
  async standby() {
    const { highest } = acknowledged;
    assert((await replica.totals()).count >= highest, `the standby lacks payment ${highest}`);
  },
  async metrics() {
    const authorization = `Bearer ${readFileSync(join(dir, 'credentials', 'metrics.token'), 'utf8').trim()}`;
    for (const member of members) {
      await retry(async () => {
        const response = await fetch(`http://${member.replace('9000', '9100')}/metrics`, {
          headers: { authorization },
        });
        assert(response.ok, await response.text());
      });
    }
  },
  health: () => until(async () => assert.equal((await admin.health()).problem, undefined)),
});

/** Makes one payment and returns its fee. With a key, it sends the call twice. */
async function pay(payer: Pick<ServiceClient<Till>, 'pay'>, idempotencyKey?: string): Promise<number> {
  const { highest } = acknowledged;
  const receipt = await payer.pay(NOTE, idempotencyKey === undefined ? {} : { idempotencyKey });
  assert(receipt.number > highest, `payment ${receipt.number} was acknowledged after payment ${highest}`);
  acknowledged.count++;
  acknowledged.total += receipt.fee;
  acknowledged.highest = Math.max(acknowledged.highest, receipt.number);
  if (idempotencyKey !== undefined) {
    assert.deepEqual(await payer.pay(NOTE, { idempotencyKey }), receipt);
  }
  return receipt.fee;
}

async function keepPaying(): Promise<void> {
  for (let i = 0; isLoading; i++) {
    await pay(client, i % 4 === 0 ? randomUUID() : undefined);
    await setTimeout(CALL_INTERVAL_MS);
  }
}

async function followPayments(): Promise<void> {
  for await (const number of client.follow('payments', { after: 0 })) {
    assert.equal(number, ++seen.byTopic);
  }
}

async function watchTotals(): Promise<void> {
  for await (const { count } of watch(client).totals()) {
    assert(count >= seen.byLiveQuery, `the live query went back from ${seen.byLiveQuery} to ${count}`);
    seen.byLiveQuery = count;
  }
}

/** Closes a client with its subscriptions still open. */
async function visit(visitor: ServiceClient<Till> | ReturnType<typeof socketClient<Till>>): Promise<void> {
  await watch(visitor).totals()[Symbol.asyncIterator]().next();
  await visitor.follow('payments')[Symbol.asyncIterator]().next();
  await pay(visitor, randomUUID());
  await visitor.close();
}

/** Checks that every acknowledged payment was applied once, with its timer, effect and message. Returns their number. */
async function finish(): Promise<number> {
  isLoading = false;
  await load;
  const { count, total } = acknowledged;
  await until(async () => {
    for (const reader of [client, replica]) {
      assert.deepEqual(await reader.totals(), { count, total, reminded: count, notified: count });
    }
    assert.deepEqual(seen, { byTopic: count, byLiveQuery: count });
  });
  return count;
}

/** An election can interrupt any operation on a busy machine. The report lists each failed attempt. */
function retry(operation: () => Promise<unknown>): Promise<void> {
  return until(operation, (error) => console.log(`RETRY ${error}`));
}

async function until(attempt: () => Promise<unknown>, onError?: (error: unknown) => void): Promise<void> {
  for (const end = performance.now() + PATIENCE_MS; ; await setTimeout(RETRY_MS)) {
    try {
      await attempt();
      return;
    } catch (error) {
      if (performance.now() > end) {
        throw error;
      }
      onError?.(error);
    }
  }
}
