import {
  AtomicBuffer,
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type ExclusivePublication,
  FragmentAssembler,
  type Image,
} from 'aeron-ts';

const ANSWER_ATTEMPTS = 100;

export class CounterService implements ClusteredService {
  #counts = new Map<string, number>();
  #cluster!: Cluster;

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    if (snapshotImage !== undefined) {
      this.#load(snapshotImage);
    }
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
    if (session !== undefined) {
      this.#answer(session, answer);
    }
  }

  /** Writes one message for each word, because a snapshot may be of any length, and a message may not. */
  onTakeSnapshot(snapshotPublication: ExclusivePublication): void {
    for (const [word, count] of this.#counts) {
      const entry = AtomicBuffer.ofString(JSON.stringify([word, count]));
      while (snapshotPublication.offer(entry) < 0) {
        this.#cluster.idleStrategy.idle(0);
      }
    }
  }

  /** Tries for a while: a new leader needs a moment to connect to its clients, and some clients have gone. */
  #answer(session: ClientSession, text: string): void {
    const message = AtomicBuffer.ofString(text);
    for (let attempts = 0; session.offer(message) < 0 && attempts < ANSWER_ATTEMPTS; attempts++) {
      this.#cluster.idleStrategy.idle(0);
    }
  }

  /** Loads a snapshot. The assembler joins messages that were too long for one datagram. */
  #load(snapshotImage: Image): void {
    const assembler = new FragmentAssembler((buffer, offset, length) => {
      const [word, count] = JSON.parse(buffer.getStringWithoutLength(offset, length)) as [string, number];
      this.#counts.set(word, count);
    });
    while (!snapshotImage.isEndOfStream) {
      this.#cluster.idleStrategy.idle(snapshotImage.poll(assembler.onFragment, 10));
    }
  }
}
