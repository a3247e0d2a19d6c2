import { FollowedTopics, type FollowRequest, type TopicMessages, TopicReader } from '../client/mod.ts';
import type { FollowOptions } from '../definition/mod.ts';
import { parseSubscription } from '../encoding/mod.ts';

/** Follows the topics in a copy of a service, by asking it for one page after the other. */
export class CopyTopics {
  readonly #page: (request: FollowRequest) => Promise<TopicMessages>;
  readonly #topics = new FollowedTopics();
  readonly #readers = new Map<TopicReader, string>();
  #isReading = false;
  #hasGrown = false;

  constructor(page: (request: FollowRequest) => Promise<TopicMessages>) {
    this.#page = page;
  }

  follow(topic: string, options: FollowOptions = {}): TopicReader {
    const reader: TopicReader = new TopicReader(options, {
      wantMore: () => void this.#read(),
      end: () => this.#end(reader, undefined),
    });
    this.#readers.set(reader, topic);
    this.#topics.follow(topic, reader);
    void this.#read();
    return reader;
  }

  /** Called when the log has grown. */
  onLog(): void {
    this.#hasGrown = true;
    void this.#read();
  }

  /** Ends all iterations, after the messages that they have. */
  close(reason: unknown): void {
    for (const reader of this.#readers.keys()) {
      this.#end(reader, reason);
    }
  }

  async #read(): Promise<void> {
    if (this.#isReading) {
      return;
    }
    this.#isReading = true;
    for (let request = this.#next(); request !== undefined; request = this.#next()) {
      try {
        this.#topics.receive(await this.#page(request));
      } catch (error) {
        this.#fail(request, error);
      }
    }
    this.#isReading = false;
  }

  /** Starts another round only between pages: one that is on its way does not have the new entries, and would count as current. */
  #next(): FollowRequest | undefined {
    const request = this.#topics.takeFollow();
    if (request !== undefined || !this.#hasGrown) {
      return request;
    }
    this.#hasGrown = false;
    this.#topics.rewind();
    return this.#topics.takeFollow();
  }

  /** A request for new messages only fails the readers that have not begun. */
  #fail({ topic, number }: FollowRequest, error: unknown): void {
    for (const [reader, followed] of this.#readers) {
      if ([topic, parseSubscription(topic)?.topic].includes(followed) && (number >= 0 || reader.number === undefined)) {
        this.#end(reader, error);
      }
    }
    this.#topics.rewind();
  }

  #end(reader: TopicReader, reason: unknown): void {
    reader.finish(reason);
    this.#topics.unfollow(this.#readers.get(reader)!, reader);
    this.#topics.takeUnfollow();
    this.#readers.delete(reader);
  }
}
