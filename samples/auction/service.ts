import type { AtomicBuffer, ClientSession, Cluster, ClusteredService, ExclusivePublication, Image } from 'aeron-ts';
import { ClusterRole, readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';
import { dispatch, encode } from './generated/messages.ts';
import { Phase } from './generated/mod.ts';
import { decodeStatus, type Status } from './status.ts';

const CLOSING_TIMER = 1n;
const ONE_HOUR_MS = 3_600_000n;

export default class Auction implements ClusteredService {
  #status: Status = { bidder: '', price: 0, phase: Phase.OPEN };
  #cluster!: Cluster;

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    dispatch(buffer, offset, length, {
      Bid: ({ bidder, price }) => {
        if (this.#status.phase === Phase.OPEN && price > this.#status.price) {
          this.#status = { bidder, price, phase: Phase.OPEN };
          this.#closeAt(timestamp + ONE_HOUR_MS);
        }
        sendReply(this.#cluster, session, encode('Status', this.#status));
      },
      otherwise: () => session?.close(),
    });
  }

  #closeAt(deadline: bigint): void {
    while (!this.#cluster.scheduleTimer(CLOSING_TIMER, deadline)) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  onTimerEvent(): void {
    this.#status = { ...this.#status, phase: Phase.SOLD };
    for (const session of this.#cluster.clientSessions) {
      sendReply(this.#cluster, session, encode('Status', this.#status));
    }
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    writeSnapshot(this.#cluster, publication, [encode('Status', this.#status)]);
  }

  onStart(cluster: Cluster, snapshot: Image | undefined): void {
    this.#cluster = cluster;
    readSnapshot(cluster, snapshot, (buffer, offset, length) => {
      this.#status = decodeStatus(buffer.copyBytes(offset, length));
    });
  }

  onRoleChange(role: ClusterRole): void {
    if (role === ClusterRole.LEADER) {
      console.log(`member ${this.#cluster.memberId} leads`);
    }
  }
}
