/** Trades for some seconds, or until Ctrl-C, and counts the result: `node src/client.ts 20`. */
import { ShutdownSignalBarrier } from 'aeron-ts';
import { Side } from './generated/messages.ts';
import { PositionsClient } from './positions-client.ts';
import { flags, keyOf, members, positionals } from './settings.ts';
import { stopWithNpm } from './stop-with-npm.ts';

stopWithNpm();

const seconds = Number(positionals[0] ?? 20);
const timeouts = flags.java ? 'upstream' : 'local-network';
const stop = new ShutdownSignalBarrier().abortSignal;
await using client = new PositionsClient({ members, credentials: keyOf('client'), timeouts, signal: stop });

const before = await client.position('ACME');
let position = before;
let trades = 0;
let leader: number | undefined;
for (const end = Date.now() + 1000 * seconds; Date.now() < end && !stop.aborted; trades++) {
  position = await client.trade({ symbol: 'ACME', side: Side.BUY, quantity: 1n });
  if (client.leaderMemberId !== leader) {
    leader = client.leaderMemberId;
    console.log(`member ${leader} leads`);
  }
}
console.log(`${trades} trades of 1, and the position has grown by ${position - before} to ${position}`);
