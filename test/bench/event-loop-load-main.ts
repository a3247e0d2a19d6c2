/**
 * A load generator with an event loop, as most programs have one, and a media driver in a thread of its own. With
 * `what=calls` it keeps `window` calls of the ledger unanswered, through `connect` of aeron-ts/kit; with `what=messages`
 * messages of 32 bytes to an echo service, through `ClusterClient`. Measures for `seconds` after a warm-up of the same
 * length. Prints BEGIN after the warm-up, and a RESULT line.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { ClusterClient, MediaDriver } from 'aeron-ts';
import { connect } from 'aeron-ts/kit';
import type { ledger } from './ledger.ts';
import { cpuTimeOfMessage, options, percentiles } from './program.ts';

const TERM_LENGTH = 'term-length=1m';

const window = Number(options['window']);
const durationMs = Number(options['seconds']) * 1000;
const ingressEndpoints = options['endpoints']!;
const aeronDirectoryName = options['dir']!;
await MediaDriver.launch({
  aeronDirectoryName,
  termBufferSparseFile: true,
  ...(options['credentials'] !== undefined && { credentials: options['credentials'] }),
});

let answers = 0;
/** In nanoseconds. With a larger window, they would say how large it is. */
let roundTrips: number[] = [];

function onAnswer(sentMs: number): void {
  answers++;
  if (window === 1) {
    roundTrips.push((performance.now() - sentMs) * 1e6);
  }
}

async function call(): Promise<void> {
  const members = ingressEndpoints.split(',').map((endpoint) => endpoint.slice(endpoint.indexOf('=') + 1));
  const bank = await connect<typeof ledger>({ members, aeronDirectoryName, timeouts: 'upstream' });
  const depositForEver = async (account: string) => {
    for (;;) {
      const sentMs = performance.now();
      await bank.deposit({ account, amount: 5n });
      onAnswer(sentMs);
    }
  };
  await Promise.all(Array.from({ length: window }, (_, number) => depositForEver(`account ${number}`)));
}

async function send(): Promise<void> {
  const client = await ClusterClient.connect({
    aeronDirectoryName,
    ingressEndpoints,
    ingressChannel: `aeron:udp?${TERM_LENGTH}`,
    egressChannel: `aeron:udp?endpoint=localhost:0|${TERM_LENGTH}`,
  });
  const message = new Uint8Array(32);
  let sentMs = performance.now();
  for (let sent = 0; sent < window; sent++) {
    await client.send(message);
  }
  for await (const _ of client.messages()) {
    onAnswer(sentMs);
    sentMs = performance.now();
    await client.send(message);
  }
}

// Neither ends by itself. An error ends this program.
void (options['what'] === 'calls' ? call() : send());
while (answers === 0) {
  await sleep(10);
}
await sleep(durationMs);
console.log('BEGIN');
const [before, fromMs, cpu] = [answers, performance.now(), process.cpuUsage()];
roundTrips = [];
await sleep(durationMs);
const messages = answers - before;
const rate = Math.round((messages * 1000) / (performance.now() - fromMs));
const figure = window === 1 ? percentiles(Float64Array.from(roundTrips)) : `rate=${rate}`;
console.log(`RESULT messages=${messages} ${figure} CPU-time-in-the-client=${cpuTimeOfMessage(cpu, messages)}`);
process.exit(0);
