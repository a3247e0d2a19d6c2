import { AeronError, MILLISECOND_NS } from '../agrona/internal.ts';
import type { Wait } from '../client/internal.ts';
import type { Clock } from '../platform/mod.ts';
import { type Outcome, settle, type TopicMessages } from './client/mod.ts';
import { CallError } from './definition/mod.ts';
import { decode } from './encoding/mod.ts';
import {
  type AnswerTo,
  type Copy,
  type CopyQuestion,
  type CopyRequest,
  type PageQuestion,
  PROOF,
  type TopicPage,
} from './host/mod.ts';

/** The caller of a query that has not come through the cluster. */
const NO_CALLER = { clientId: 0, principal: new Uint8Array() };

/** Runs queries in a copy of a service, one at a time, and replaces a copy that has failed. */
export class CopyQueries {
  readonly #openCopy: () => Copy;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  #copy: Copy | undefined;

  /** @param timeoutMs the time that the handler of a query has */
  constructor(openCopy: () => Copy, clock: Clock, timeoutMs: number) {
    this.#openCopy = openCopy;
    this.#clock = clock;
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
  async run(name: string, input: unknown, position: number, wait: Wait): Promise<unknown> {
    const asked: CopyQuestion = {
      question: { name, input, caller: NO_CALLER, sequence: 0 },
      entry: { position, nowMs: 0, isLeader: true },
    };
    const answer = await this.#answer(asked, position, wait);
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

  async #answer<Asked extends CopyRequest>(asked: Asked, position: number, wait: Wait): Promise<AnswerTo<Asked>> {
    // The first copy may have lost its log, when the standby began again with a snapshot.
    const first = await this.#ask(asked, position, wait);
    const answer = !AeronError.is(first) ? first : await this.#ask(asked, position, wait);
    if (AeronError.is(answer)) {
      throw answer;
    }
    return answer as AnswerTo<Asked>;
  }

  /** Returns the encoded answer, or the error with which the copy has ended. */
  async #ask(question: CopyRequest, position: number, wait: Wait): Promise<unknown> {
    this.follow(position);
    const copy = this.#copy!;
    copy.ask({ position, question });
    for (let deadlineNs = Number.POSITIVE_INFINITY; ; ) {
      const message = copy.take();
      if (message?.kind === 'answer') {
        return message.answer;
      }
      if (message?.kind === 'failed') {
        this.close();
        return message.errors[0]!;
      }
      if (message?.kind === 'begins') {
        deadlineNs = this.#clock.nanoTime() + this.#timeoutMs * MILLISECOND_NS;
      } else if (typeof question === 'object' && 'question' in question && this.#clock.nanoTime() >= deadlineNs) {
        this.close();
        throw new CallError(
          'QUERY_TIMEOUT',
          `query '${question.question.name}' had no result after ${this.#timeoutMs} ms, and was ended: ask for less, or raise ` +
            'limits.queryTimeoutMs of the service',
          { outcome: 'not applied' },
        );
      } else {
        await wait.next();
      }
    }
  }
}
