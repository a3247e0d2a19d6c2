import { AeronError, within } from '../../agrona/internal.ts';
import type { Wait } from '../../client/internal.ts';
import { complete } from '../../launch/internal.ts';
import type { Clock } from '../../platform/mod.ts';
import { type Outcome, settle, type TopicMessages } from '../client/mod.ts';
import { CallError, type Caller } from '../definition/mod.ts';
import { decode } from '../encoding/mod.ts';
import {
  type AnswerTo,
  type Copy,
  type CopyQuestion,
  type CopyRequest,
  inputKey,
  type PageQuestion,
  PROOF,
  RepeatedTimeouts,
  request,
  type TopicPage,
} from '../host/mod.ts';

/** The caller of a query that has not come through the cluster. */
const NO_CALLER: Caller = { clientId: 0, principal: new Uint8Array() };

/** Runs queries in a copy of a service, one at a time, and replaces a copy that has failed. */
export class CopyQueries {
  readonly #openCopy: () => Copy;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #timeouts: RepeatedTimeouts;
  #copy: Copy | undefined;
  /** Returns the timeline for the topic cursors that queries return. */
  timeline: () => string | undefined = () => undefined;

  /** @param timeoutMs the time that the handler of a query has */
  constructor(openCopy: () => Copy, clock: Clock, timeoutMs: number) {
    this.#openCopy = openCopy;
    this.#clock = clock;
    this.#timeouts = new RepeatedTimeouts(clock);
    this.#timeoutMs = timeoutMs;
  }

  /** Lets the copy apply the log up to this position, so that the next query need not wait for that. */
  follow(position: number): void {
    this.#copy ??= this.#openCopy();
    this.#copy.position = position;
  }

  /**
   * Runs a query on the state at a position of the log, or at a later one.
   * @throws Rejection, CallError; the error of a copy that cannot apply the log; the reason of the signal
   */
  async run(name: string, input: unknown, position: number, wait: Wait, caller = NO_CALLER): Promise<unknown> {
    const asked: CopyQuestion = {
      question: { name, input, caller, sequence: 0, timeline: this.timeline() },
      entry: { position, nowMs: 0, isLeader: true },
    };
    const key = inputKey(asked.question);
    const refusal = this.#timeouts.refusal(key, name);
    if (refusal !== undefined) {
      throw new CallError('QUERY_TIMEOUT', refusal, { outcome: 'not applied' });
    }
    const answer = await this.#answer(asked, position, wait, name).catch((error: unknown) => {
      if (AeronError.hasCode(error, 'QUERY_TIMEOUT')) {
        this.#timeouts.add(key, this.#timeoutMs);
      }
      throw error;
    });
    return new Promise((resolve, reject) => settle({ isQuery: true, resolve, reject }, decode(answer) as Outcome));
  }

  /** Reads a page of a topic, at a position of the log or at a later one. @throws as `run` */
  async page(asked: PageQuestion, position: number, wait: Wait): Promise<TopicMessages> {
    const page = decode(await this.#answer(asked, position, wait)) as TopicPage;
    return { ...page, messages: page.messages.map((message) => decode(message)) };
  }

  /** @throws AeronError COPY_DIFFERS; and as `run` */
  proof(position: number, wait: Wait) {
    return this.#answer(PROOF, position, wait);
  }

  close(): void {
    this.#copy?.close();
    this.#copy = undefined;
  }

  async #answer<Asked extends CopyRequest>(
    asked: Asked,
    position: number,
    wait: Wait,
    query?: string,
  ): Promise<AnswerTo<Asked>> {
    const ask = async () => {
      this.follow(position);
      const copy = this.#copy!;
      const limit = { ms: query === undefined ? Infinity : this.#timeoutMs, nowNs: () => this.#clock.nanoTime() };
      try {
        return await complete(
          within(request(copy, asked, position, limit), () => this.#copy !== copy, replaced),
          wait,
        );
      } catch (error) {
        this.close();
        throw error;
      }
    };
    // The first copy may have lost its log, when the standby began again with a snapshot.
    const reply = await ask().catch((error) => (AeronError.hasCode(error, 'CLOSED') ? Promise.reject(error) : ask()));
    if (reply === undefined) {
      this.close();
      throw new CallError(
        'QUERY_TIMEOUT',
        `query '${query}' had no result after ${this.#timeoutMs} ms, and was ended: ask for less, or raise ` +
          'limits.queryTimeoutMs of the service',
        { outcome: 'not applied' },
      );
    }
    return reply.answer;
  }
}

function replaced(): AeronError {
  return new AeronError('THREAD_ENDED', 'the copy of the service was replaced before it answered; ask again');
}
