/**
 * A client of the numbers service: `numbers-client-main.js <aeron directory> <ingress endpoints> <name> <host>`. It prints
 * `ANSWERED <count> after <pause> ms` while answers come. `state <name>` on its standard input goes on to the service. In the end, which is that of its
 * session or of its standard input, it prints `RANGES <the numbers that were answered>`.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient } from 'aeron-ts/cluster';
import { MediaDriver } from 'aeron-ts/launch';
import { NumbersClient } from '../cluster/numbers-client.ts';

const REPORT_MS = 50;
/** The log of an hour has to fit into memory. */
const REST_MS = 100;

const [aeronDirectoryName, ingressEndpoints, name, host] = process.argv.slice(2) as [string, string, string, string];
const settings = { timeouts: 'local-network' } as const;
await using driver = await MediaDriver.launch({ aeronDirectoryName, termBufferSparseFile: true }, settings);
await using client = await ClusterClient.connect({
  ...settings,
  aeronDirectoryName: driver.aeronDirectoryName,
  ingressChannel: 'aeron:udp?term-length=1m',
  ingressEndpoints,
  egressChannel: `aeron:udp?endpoint=${host}:0`,
  messageTimeoutNs: '120s',
});
const say = (what: string) => console.log(`${new Date().toISOString()} ${what}`);
say('the session is open');
client.on('stateChange', ({ state }) => say(`the session is ${state}`));
client.on('newLeader', ({ leaderMemberId }) => say(`member ${leaderMemberId} leads`));
client.on('sessionEvent', ({ code, detail }) => say(`event ${code} of the session: ${detail}`));
let isOver = false;
createInterface(process.stdin)
  .on('line', (line) => void client.send(line).catch(() => {}))
  .on('close', () => {
    isOver = true;
  });
const numbers = new NumbersClient(client, name, REST_MS);
const count = () => numbers.answered.reduce((sum, [first, last]) => sum + last - first + 1, 0);
let latestMs = performance.now();
for (let before = 0; !isOver && !client.isClosed; await sleep(REPORT_MS)) {
  if (count() > before) {
    before = count();
    const nowMs = performance.now();
    console.log(`ANSWERED ${before} after ${Math.round(nowMs - latestMs)} ms`);
    latestMs = nowMs;
  }
}
console.log(`RANGES ${JSON.stringify(numbers.answered)}`);
