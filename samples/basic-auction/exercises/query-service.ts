import type { AtomicBuffer, ClientSession } from 'aeron-ts';
import { BasicAuctionClusteredService } from '../service.ts';

/** Length of a query: a correlation id, and nothing else. Bids are longer. */
export const QUERY_LENGTH = 8;

/**
 * The third exercise: a second kind of message, by which a customer asks how the auction stands. It is shorter than a
 * bid, so customers who only bid need no change. The answer looks like that to a bid that did not succeed. Queries go
 * through the log as bids do, so an answer is never older than an earlier answer, whichever customer got that one.
 */
class QueryingAuctionService extends BasicAuctionClusteredService {
  override onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    if (length !== QUERY_LENGTH) {
      super.onSessionMessage(session, timestamp, buffer, offset, length);
    } else if (session !== undefined) {
      this.print(`query(this=${this.auction})`);
      this.answer(session, buffer.getBigInt64(offset), false);
    }
  }
}

/** `cluster-main.ts --service samples/basic-auction/exercises/query-service.ts` */
export default () => new QueryingAuctionService((line) => console.log(line));
