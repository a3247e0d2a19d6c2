import { connectCluster } from 'aeron-ts';
import { encode } from './generated/messages.ts';
import { Phase } from './generated/mod.ts';
import { members } from './members.ts';
import { decodeStatus } from './status.ts';

const bid = encode('Bid', { bidder: process.argv[2]!, price: Number(process.argv[3]) });
await using client = await connectCluster({ members });
// A send fails only if the session has closed, which the loop below reports.
client.on('newLeader', () => client.send(bid).catch(() => {}));
await client.send(bid);
for await (const { data } of client.messages()) {
  const { bidder, price, phase } = decodeStatus(data);
  console.log(`${bidder} ${phase === Phase.SOLD ? 'won' : 'is ahead'} with ${price}`);
  break;
}
