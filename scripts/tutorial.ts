import { setTimeout as sleep } from 'node:timers/promises';
import { ingressEndpoints } from '../samples/basic-auction/members.ts';
import { ClusterClient } from '../src/cluster/client/mod.ts';
import { MediaDriver } from '../src/launch/mod.ts';
import { readAuctionSnapshot } from './tutorial/auction-snapshot.ts';
import { Customer } from './tutorial/customer.ts';
import { TutorialNodes } from './tutorial/nodes.ts';

/*
 * `node build/scripts/tutorial.js`: runs the tutorial's auction on three nodes with two customers. The leader is killed and replaced,
 * a snapshot is taken, and the killed node returns. In the end, all nodes must have the same auction. Exits with 1 if
 * anything is not as expected, and leaves no processes or files.
 */

const HOSTS = ['localhost', 'localhost', 'localhost'];
/** How long the driver's files make a killed node look alive. */
const LIVENESS_MS = 10_500;
const startedMs = Date.now();

function tell(text = ''): void {
  const seconds = ((Date.now() - startedMs) / 1000).toFixed(1).padStart(5);
  console.log(text === '' ? '' : `${seconds} s  ${text}`);
}

function expect(condition: boolean, what: string): asserts condition {
  if (!condition) {
    throw new Error(`unexpected result: ${what}`);
  }
}

/**
 * Polls `ask` until it returns a value.
 * @throws Error after `withinMs`
 */
async function until<T>(what: string, withinMs: number, ask: () => Promise<T | undefined> | T | undefined): Promise<T> {
  const deadline = Date.now() + withinMs;
  for (;;) {
    const answer = await ask();
    if (answer !== undefined) {
      return answer;
    }
    expect(Date.now() < deadline, `${what}, within ${withinMs / 1000} s`);
    await sleep(200);
  }
}

/** The id of the first candidate that says it is the leader. */
function findLeader(nodes: TutorialNodes, candidates: readonly number[]): Promise<number> {
  return until('a node leads', 60_000, async () => {
    for (const nodeId of candidates) {
      if ((await nodes.tool(nodeId, 'is-leader')).exitCode === 0) {
        return nodeId;
      }
    }
    return undefined;
  });
}

/** Prints the entries of a recording log, one per line, without their timestamps. */
async function showRecordingLog(nodes: TutorialNodes, nodeId: number): Promise<readonly string[]> {
  const { output } = await nodes.tool(nodeId, 'recording-log');
  const entries = [...output.matchAll(/Entry\{[^}]*\}/g)].map(([entry]) => entry);
  for (const entry of entries) {
    tell(`  ${entry.replace(/, timestamp=\d+/, '')}`);
  }
  return entries;
}

async function play(nodes: TutorialNodes): Promise<void> {
  tell('Three nodes start, each a media driver, an archive, a consensus module and the auction in one process.');
  nodes.startAll();
  const firstLeader = await findLeader(nodes, [0, 1, 2]);
  tell(`They have elected a leader: node ${firstLeader}.`);
  tell();

  await using driver = await MediaDriver.launch({
    aeronDirectoryName: `${nodes.aeronDirectory}-customers`,
    dirDeleteOnShutdown: true,
    termBufferSparseFile: true,
  });
  const connect = () =>
    ClusterClient.connect({
      aeronDirectoryName: driver.aeronDirectoryName,
      ingressChannel: 'aeron:udp',
      ingressEndpoints: ingressEndpoints(HOSTS, nodes.portBase),
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '60s',
      newLeaderTimeoutNs: '60s',
    });
  await using anna = await connect();
  await using bert = await connect();
  const customers = [new Customer(11n, anna), new Customer(12n, bert)] as const;
  tell('Two customers bid, each a little more than the other.');
  let price = 100n;
  for (let round = 0; round < 3; round++) {
    for (const customer of customers) {
      price += 5n;
      const { customerId, price: best, bidSucceeded } = await customer.bidAndWait(price);
      tell(
        `  customer ${customer.id} bids ${price}: ${bidSucceeded ? 'the highest' : 'too low'}; best is ${best} of ${customerId}`,
      );
      expect(bidSucceeded && best === price && customerId === customer.id, 'a higher bid is the highest');
    }
  }
  const tooLow = await customers[0].bidAndWait(100n);
  tell(`  customer 11 bids 100: too low; best is ${tooLow.price} of ${tooLow.customerId}`);
  expect(!tooLow.bidSucceeded && tooLow.price === price, 'a lower bid changes nothing');
  tell();

  const { output: pid } = await nodes.tool(firstLeader, 'pid');
  tell(
    `The leader, node ${firstLeader} (process ${pid}), is killed. Customer 11 does not know it yet, and continues to bid.`,
  );
  const [customer] = customers;
  const newLeader = new Promise<number>((resolve) => {
    customer.cluster.on('newLeader', ({ leaderMemberId }) => resolve(leaderMemberId));
  });
  customer.cluster.on('stateChange', ({ state }) => tell(`  the client's session is ${state}`));
  await nodes.kill(firstLeader);
  const killedMs = Date.now();
  let hasLeader = false;
  const takingOver = newLeader.then((leader) => {
    hasLeader = true;
    return leader;
  });
  const sentBefore = customer.sent;
  while (!hasLeader) {
    expect(Date.now() - killedMs < 50_000, 'another node takes over');
    price += 1n;
    await Promise.race([customer.bid(price), takingOver]);
    await Promise.race([sleep(700), takingOver]);
  }
  const secondLeader = await takingOver;
  tell(`Node ${secondLeader} has taken over, ${((Date.now() - killedMs) / 1000).toFixed(1)} s after the kill.`);
  expect(secondLeader !== firstLeader, 'the leader is another node');
  price += 10n;
  const again = await customer.bidAndWait(price);
  expect(again.bidSucceeded && again.price === price, 'bids are accepted again');
  tell(`  customer 11 bids ${price}: the highest again`);
  const lost = customer.unanswered;
  tell(
    `  of ${customer.sent - sentBefore} bids since the kill ${lost.length} were lost with the old leader, and never answered`,
  );
  tell();

  tell(`The recording log of node ${secondLeader} before a snapshot:`);
  const before = await showRecordingLog(nodes, secondLeader);
  expect(!before.some((entry) => entry.includes('type=SNAPSHOT')), 'there is no snapshot yet');
  const snapshot = await nodes.tool(secondLeader, 'snapshot');
  expect(snapshot.exitCode === 0, `the snapshot is taken: ${snapshot.output}`);
  tell('and after it: of the service and of the consensus module, at the same position:');
  const after = await showRecordingLog(nodes, secondLeader);
  const snapshots = after.filter((entry) => entry.includes('type=SNAPSHOT'));
  expect(snapshots.length === 2, 'service and consensus module have a snapshot each');
  tell();

  await sleep(Math.max(0, killedMs + LIVENESS_MS - Date.now()));
  tell(`Node ${firstLeader} comes back, replays its log, and catches up with the others.`);
  const replayedFrom = nodes.log(firstLeader).length;
  nodes.start(firstLeader);
  await until('the node has caught up', 60_000, () =>
    nodes.log(firstLeader).slice(replayedFrom).includes(`price=${price},`) ? true : undefined,
  );
  price += 5n;
  const last = await customers[1].bidAndWait(price);
  expect(last.bidSucceeded, 'bids are still accepted');
  tell(`  customer 12 bids ${price}: the highest`);
  await until('the node follows', 30_000, () =>
    nodes.log(firstLeader).slice(replayedFrom).includes(`price=${price},`) ? true : undefined,
  );
  tell();

  tell('The customers leave, and the cluster is told to take a last snapshot and end.');
  await anna.close();
  await bert.close();
  const shutdown = await nodes.tool(secondLeader, 'shutdown');
  expect(shutdown.exitCode === 0, `the cluster ends: ${shutdown.output}`);
  const exitCodes = await Promise.all([0, 1, 2].map((nodeId) => nodes.ended(nodeId)));
  expect(
    exitCodes.every((code) => code === 0),
    `all nodes exit with 0, not with ${exitCodes}`,
  );
  const states = [0, 1, 2].map((nodeId) => readAuctionSnapshot(nodes.home(nodeId)));
  states.forEach(({ price: best, customerId, logPosition }, nodeId) => {
    tell(`  node ${nodeId} at log position ${logPosition}: best price ${best} of customer ${customerId}`);
  });
  expect(
    states.every((s) => s.price === price && s.customerId === 12n && s.logPosition === states[0]!.logPosition),
    'all three have the same auction, and it matches the responses to the customers',
  );
  tell('All three agree.');
}

const nodes = new TutorialNodes();
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    void nodes.remove().then(() => process.exit(1));
  });
}
try {
  await play(nodes);
} catch (error) {
  console.error(error instanceof Error ? error.stack : error);
  for (const nodeId of [0, 1, 2]) {
    console.error(`\n--- node ${nodeId}, last lines of its log:\n${nodes.log(nodeId).slice(-3000)}`);
  }
  process.exitCode = 1;
} finally {
  await nodes.remove();
}
