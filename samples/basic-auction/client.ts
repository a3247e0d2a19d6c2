import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { AtomicBuffer, type ClusterClient } from 'aeron-ts';
import { EventCode } from 'aeron-ts/cluster';
import { BID_LENGTH, decodeBidResult, encodeBid } from './auction-messages.ts';

/** A bid is higher than the best price by less than this, in cents. */
const MAX_RAISE = 10;
/** The longest pause before the first bid, so that customers begin at different times. */
const FIRST_BID_MS = 1_000;
/** How long the client waits for the answer to its last bid, which may have been lost with a leader. */
const LAST_ANSWER_MS = 10_000;
const POLL_MS = 10;

export interface BidderOptions {
  readonly customerId: bigint;
  readonly numOfBids: number;
  /** The longest pause between two bids. */
  readonly bidIntervalMs: number;
  readonly print: (line: string) => void;
}

/** Bids a little more than the best price that it knows, again and again, and prints the answers. */
export async function bidInAuction(cluster: ClusterClient, options: BidderOptions): Promise<void> {
  const { customerId, numOfBids, bidIntervalMs, print } = options;
  let lastBidSeen = 100n;
  let lastAnswered = -1n;
  let isOver = false;
  cluster.on('sessionEvent', ({ correlationId, leadershipTermId, leaderMemberId, code, detail }) =>
    print(`SessionEvent(${correlationId}, ${leadershipTermId}, ${leaderMemberId}, ${nameOf(code)}, ${detail})`),
  );
  cluster.on('newLeader', ({ leadershipTermId, leaderMemberId }) =>
    print(`NewLeader(${cluster.clusterSessionId}, ${leadershipTermId}, ${leaderMemberId})`),
  );
  // When the session ends, `send` throws the reason, which also ends the bids.
  const listening = listen(cluster, (result) => {
    lastBidSeen = result.price;
    lastAnswered = result.correlationId;
    print(
      `SessionMessage(${cluster.clusterSessionId}, ${result.correlationId},${result.customerId}, ` +
        `${result.price}, ${result.bidSucceeded})`,
    );
  });
  const end = () => {
    isOver = true;
  };
  listening.then(end, end);

  const bid = AtomicBuffer.allocate(BID_LENGTH);
  await sleep(randomInt(FIRST_BID_MS));
  for (let sent = 0; sent < numOfBids; sent++) {
    const price = lastBidSeen + BigInt(randomInt(MAX_RAISE));
    const correlationId = BigInt(sent);
    encodeBid(bid, { correlationId, customerId, price });
    await cluster.send(bid.copyBytes(0, BID_LENGTH));
    print(`Sent(${correlationId}, ${customerId}, ${price}) bidsRemaining=${numOfBids - sent - 1}`);
    if (sent < numOfBids - 1) {
      await sleep(randomInt(Math.max(1, bidIntervalMs)));
    }
  }
  for (let waitedMs = 0; lastAnswered < numOfBids - 1 && !isOver && waitedMs < LAST_ANSWER_MS; waitedMs += POLL_MS) {
    await sleep(POLL_MS);
  }
  await cluster.close();
  await listening;
}

async function listen(
  cluster: ClusterClient,
  onResult: (result: ReturnType<typeof decodeBidResult>) => void,
): Promise<void> {
  for await (const { data } of cluster.messages()) {
    onResult(decodeBidResult(AtomicBuffer.copyOf(data), 0));
  }
}

function nameOf(code: EventCode): string {
  return Object.entries(EventCode).find(([, value]) => value === code)?.[0] ?? String(code);
}
