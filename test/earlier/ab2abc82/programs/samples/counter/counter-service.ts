import {
  AtomicBuffer,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type ExclusivePublication,
  type Image,
  readSnapshot,
  sendReply,
  writeSnapshot,
} from 'aeron-ts';

/** Counts the words of all messages, and answers each message with the counts of its words. */
export class CounterService implements ClusteredService {
  #counts = new Map<string, number>();
  #cluster!: Cluster;

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    readSnapshot(cluster, snapshotImage, (buffer, offset, length) => {
      const [word, count] = JSON.parse(buffer.getStringWithoutLength(offset, length)) as [string, number];
      this.#counts.set(word, count);
    });
  }

  onSessionMessage(
    session: ClientSession | undefined,
    _timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const words = buffer.getStringWithoutLength(offset, length).split(/\s+/);
    for (const word of words) {
      this.#counts.set(word, (this.#counts.get(word) ?? 0) + 1);
    }
    const answer = words.map((word) => `${word}: ${this.#counts.get(word)}`).join(', ');
    sendReply(this.#cluster, session, AtomicBuffer.ofString(answer));
  }

  /** Writes one message for each word, because a snapshot may be of any length, and a message may not. */
  onTakeSnapshot(snapshotPublication: ExclusivePublication): void {
    const entries = Array.from(this.#counts, (entry) => AtomicBuffer.ofString(JSON.stringify(entry)));
    writeSnapshot(this.#cluster, snapshotPublication, entries);
  }
}
