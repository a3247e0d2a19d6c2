import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Aeron, AtomicBuffer, ClusterClient, FragmentAssembler, MediaDriver } from 'aeron-ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from 'aeron-ts/cluster/codecs';
import { BID_LENGTH, type BidResult, decodeBidResult, encodeBid } from '../auction-messages.ts';
import { DEFAULT_HOSTNAMES, ingressEndpoints } from '../members.ts';

/*
 * The second exercise: all customers share one egress, on a multicast address, so that each sees the answers to the
 * others. A session reads its own messages and ignores the rest. A second subscription reads all of them.
 *
 *     node samples/basic-auction/exercises/shared-prices.ts 10      in several terminals, with other numbers
 */
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: {
    hostnames: { type: 'string', default: DEFAULT_HOSTNAMES.join(',') },
    'port-base': { type: 'string', default: '9000' },
    egress: { type: 'string', default: 'aeron:udp?endpoint=224.20.30.39:24326|interface=localhost' },
    bids: { type: 'string', default: '10' },
    'interval-ms': { type: 'string', default: '1000' },
  },
});
const customerId = BigInt(positionals[0] ?? 10);
const EGRESS_STREAM_ID = 102;
const MESSAGE_OFFSET = MessageHeaderDecoder.ENCODED_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH;

await using driver = await MediaDriver.launchEmbedded();
using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
await using cluster = await ClusterClient.connect({
  aeron,
  messageTimeoutNs: '20s',
  ingressChannel: 'aeron:udp',
  ingressEndpoints: ingressEndpoints(values.hostnames.split(','), Number(values['port-base'])),
  egressChannel: values.egress,
  egressStreamId: EGRESS_STREAM_ID,
});

/** Yields every answer of the auction, for any customer. */
const answers = await aeron.addSubscription(cluster.session.context.egressChannel, EGRESS_STREAM_ID);
const header = new MessageHeaderDecoder();
const session = new SessionMessageHeaderDecoder();
let best: BidResult | undefined;
const assembler = new FragmentAssembler((buffer, offset) => {
  header.wrap(buffer, offset);
  if (header.templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID) {
    session.wrap(buffer, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
    best = decodeBidResult(buffer, offset + MESSAGE_OFFSET);
    const whose = session.clusterSessionId() === BigInt(cluster.clusterSessionId) ? 'mine' : 'of another';
    console.log(`${whose}: best price ${best.price} of customer ${best.customerId}`);
  }
});
const polling = setInterval(() => {
  while (answers.poll(assembler.onFragment, 10) > 0);
}, 5);
/** Reads the session's own messages, which the shared subscription has as well. */
const taking = (async () => {
  for await (const _ of cluster.messages());
})();

const bid = AtomicBuffer.allocate(BID_LENGTH);
for (let i = 0; i < Number(values.bids); i++) {
  // The winning customer does not bid.
  if (best?.customerId !== customerId) {
    const price = (best?.price ?? 100n) + 1n;
    encodeBid(bid, { correlationId: BigInt(i), customerId, price });
    await cluster.send(bid.copyBytes(0, BID_LENGTH));
    console.log(`bid ${price}`);
  }
  await sleep(Math.random() * Number(values['interval-ms']));
}
await sleep(500);
clearInterval(polling);
await cluster.close();
await taking;
