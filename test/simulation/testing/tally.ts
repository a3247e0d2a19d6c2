import {
  AtomicBuffer,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type ExclusivePublication,
  type Image,
} from '../../../src/mod.ts';

/** A correct service, in which tests plant bugs: 'add 5' replies with the total, and 'every 1000' repeats it by a timer. */
export class Tally implements ClusteredService {
  protected cluster!: Cluster;
  #total = 0;

  get total(): number {
    return this.#total;
  }

  onStart(cluster: Cluster, image: Image | undefined): void {
    this.cluster = cluster;
    while (image?.isEndOfStream === false) {
      cluster.idleStrategy.idle(
        image.poll((buffer, offset, length) => this.load(buffer.getStringWithoutLength(offset, length)), 1),
      );
    }
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const [verb, amount = ''] = buffer.getStringWithoutLength(offset, length).split(' ');
    if (verb === 'every') {
      this.onTimerEvent(BigInt(amount), timestamp);
    } else if (verb === 'add') {
      this.reply(session!, this.add(Number(amount)));
    }
  }

  onTimerEvent(intervalMs: bigint, timestamp: bigint): void {
    this.cluster.forEachClientSession((session) => this.reply(session, `tick ${this.#total}`));
    this.cluster.scheduleTimer(intervalMs, timestamp + intervalMs);
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    publication.offer(AtomicBuffer.ofString(String(this.#total)));
  }

  protected load(text: string): void {
    this.#total = Number(text);
  }

  protected add(amount: number): string {
    this.#total += amount;
    return `total ${this.#total}`;
  }

  protected reply(session: ClientSession, text: string): void {
    session.offer(AtomicBuffer.ofString(text));
  }
}

export class ForgetsField extends Tally {
  #receipts = 0;

  protected override add(amount: number): string {
    return `${super.add(amount)}, receipt ${++this.#receipts}`;
  }
}
