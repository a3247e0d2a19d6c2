import {
  AtomicBuffer,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type ExclusivePublication,
  type Image,
} from 'aeron-ts';
import { Auction } from './auction.ts';
import {
  BID_LENGTH,
  BID_RESULT_LENGTH,
  decodeBid,
  decodeSnapshot,
  encodeBidResult,
  encodeSnapshot,
  SNAPSHOT_LENGTH,
} from './auction-messages.ts';

/** Runs the auction on a cluster: every member reads the same bids from the log, and so has the same state. */
export class BasicAuctionClusteredService implements ClusteredService {
  readonly auction = new Auction();
  protected cluster!: Cluster;
  protected readonly print: (line: string) => void;
  readonly #egressMessage = AtomicBuffer.allocate(BID_RESULT_LENGTH);
  readonly #snapshot = AtomicBuffer.allocate(SNAPSHOT_LENGTH);

  constructor(print: (line: string) => void = () => {}) {
    this.print = print;
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.cluster = cluster;
    if (snapshotImage !== undefined) {
      this.#loadSnapshot(snapshotImage);
    }
  }

  onSessionOpen(session: ClientSession): void {
    this.print(`onSessionOpen(${describe(session)})`);
  }

  onSessionClose(session: ClientSession): void {
    this.print(`onSessionClose(${describe(session)})`);
  }

  onSessionMessage(
    session: ClientSession | undefined,
    _timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    if (length < BID_LENGTH) {
      this.print(`ignored(length=${length})`);
      return;
    }
    const { correlationId, customerId, price } = decodeBid(buffer, offset);
    this.print(`attemptBid(this=${this.auction}, price=${price},customerId=${customerId})`);
    const bidSucceeded = this.auction.attemptBid(price, customerId);
    if (session !== undefined) {
      this.answer(session, correlationId, bidSucceeded);
    }
  }

  onTakeSnapshot(snapshotPublication: ExclusivePublication): void {
    encodeSnapshot(this.#snapshot, this.auction.currentWinningCustomerId, this.auction.bestPrice);
    const { idleStrategy } = this.cluster;
    idleStrategy.reset();
    while (snapshotPublication.offer(this.#snapshot) < 0) {
      idleStrategy.idle(0);
    }
  }

  /** Answers a bid with the state of the auction. Gives up soon, as a client that has gone must not hold up the cluster. */
  protected answer(session: ClientSession, correlationId: bigint, bidSucceeded: boolean): void {
    const { bestPrice: price, currentWinningCustomerId: customerId } = this.auction;
    encodeBidResult(this.#egressMessage, { correlationId, customerId, price, bidSucceeded });
    const { idleStrategy } = this.cluster;
    idleStrategy.reset();
    for (let attempt = 0; session.offer(this.#egressMessage) < 0 && attempt < MAX_ATTEMPTS; attempt++) {
      idleStrategy.idle(0);
    }
  }

  #loadSnapshot(snapshotImage: Image): void {
    const { idleStrategy } = this.cluster;
    let isLoaded = false;
    while (!snapshotImage.isEndOfStream) {
      const fragments = snapshotImage.poll((buffer, offset, length) => {
        if (length < SNAPSHOT_LENGTH) {
          throw new Error(`a snapshot of the auction has ${SNAPSHOT_LENGTH} bytes, not ${length}`);
        }
        const { customerId, price } = decodeSnapshot(buffer, offset);
        this.auction.loadInitialState(price, customerId);
        isLoaded = true;
      }, 1);
      idleStrategy.idle(fragments);
    }
    if (!isLoaded) {
      throw new Error('the snapshot of the auction is empty');
    }
  }
}

const MAX_ATTEMPTS = 3;

function describe({ id, responseStreamId, responseChannel, encodedPrincipal, isClosing }: ClientSession): string {
  return (
    `ClientSession{id=${id}, responseStreamId=${responseStreamId}, responseChannel='${responseChannel}', ` +
    `encodedPrincipal=[${encodedPrincipal.join(', ')}], isClosing=${isClosing}}`
  );
}
