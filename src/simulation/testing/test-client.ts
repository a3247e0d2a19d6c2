import { AeronError, AtomicBuffer, messageOf } from '../../agrona/internal.ts';
import { bytesOf, type MessageBytes } from '../../client/internal.ts';
import { ClusterClient, type ClusterMessage, SessionState } from '../../cluster/client/mod.ts';
import type { AppliedEntry } from './applied-log.ts';
import { CHANNEL, type CheckedCluster, CLIENTS_ADDRESS } from './checked-cluster.ts';
import { mismatch } from './show-bytes.ts';

/** A string is sent as UTF-8, and a buffer as a whole. */
type TestMessage = string | MessageBytes;

/** A message from the service to a client. It is a buffer, which decoders accept. */
export interface TestReply extends AtomicBuffer, ClusterMessage {
  /** The bytes as UTF-8. */
  readonly text: string;
}

/** A client of a simulated cluster. It opens a session whenever it has a message to send and no session. */
export interface TestClient {
  /**
   * Sends a message, and resolves when the service has handled it. Its replies wait for `reply` or `replies`.
   * @throws AeronError MESSAGE_LOST if the leader or the session is lost first
   */
  send(message: TestMessage): Promise<void>;
  /**
   * Sends a message, and returns the first reply to it. Other replies stay unread.
   * @throws AeronError NO_REPLY after 5 s of virtual time; MESSAGE_LOST
   */
  request(message: TestMessage): Promise<TestReply>;
  /**
   * Returns the oldest unread reply, or waits for one.
   * @throws AeronError NO_REPLY after 5 s of virtual time; MESSAGE_LOST
   */
  reply(): Promise<TestReply>;
  /** Takes all unread replies, without waiting. */
  replies(): TestReply[];
  /** Closes the session. */
  disconnect(): Promise<void>;
}

/** A message that the leader has applied. */
interface Delivery {
  readonly entry: AppliedEntry;
  readonly session: ClusterClient;
  readonly termId: number;
}

const REPLY_TIMEOUT_MS = 5000;

/** A real `ClusterClient`, which learns from the applied log what became of its messages. */
export class SessionClient implements TestClient {
  readonly name: string;
  readonly #checked: CheckedCluster;
  readonly #number: number;
  readonly #settle: () => Promise<void>;
  readonly #unread: TestReply[] = [];
  #session: ClusterClient | undefined;
  #last: Delivery | undefined;
  /** Keeps concurrent messages in the order of the calls. */
  #queue: Promise<unknown> = Promise.resolve();

  /** @param settle runs after each change that the client causes */
  constructor(checked: CheckedCluster, number: number, settle: () => Promise<void>) {
    this.name = `client-${number}`;
    this.#checked = checked;
    this.#number = number;
    this.#settle = settle;
  }

  async send(message: TestMessage): Promise<void> {
    await this.#enqueue(message);
  }

  async request(message: TestMessage): Promise<TestReply> {
    const delivery = await this.#enqueue(message);
    const { entry, session, termId } = delivery;
    const expected = entry.ofLeader!.replies.find(
      ({ sessionId, bytes }) => bytes && sessionId === session.clusterSessionId,
    )?.bytes;
    return this.#take(
      delivery,
      termId,
      ({ timestamp, data }) => timestamp >= entry.timestamp && (expected === undefined || mismatch(data, expected) < 0),
    );
  }

  async reply(): Promise<TestReply> {
    await this.#queue;
    return this.#take(this.#last, this.#checked.log.termId, () => true);
  }

  replies(): TestReply[] {
    return this.#unread.splice(0);
  }

  async disconnect(): Promise<void> {
    await this.dropSession();
    await this.#settle();
  }

  /** Closes the session without running the cluster. */
  async dropSession(): Promise<void> {
    await this.#session?.close();
  }

  /** Waits until an open session has found the current leader. */
  async followLeader(): Promise<void> {
    const session = this.#session;
    if (session === undefined) {
      return;
    }
    // A leader that has just started closes all sessions, which their clients would learn only from a timeout.
    const isEnded = (): boolean => session.isClosed || this.#checked.log.closedSessions.has(session.clusterSessionId);
    await this.#checked.expect(
      `${this.name} to find the leader`,
      () =>
        isEnded() ||
        (session.state === SessionState.CONNECTED && session.leadershipTermId === this.#checked.log.termId),
    );
    if (isEnded()) {
      await session.close();
    }
  }

  /** Returns the session, or opens one. */
  async open(): Promise<ClusterClient> {
    await this.followLeader();
    if (this.#session === undefined || this.#session.isClosed) {
      const { clientDriver, cluster } = this.#checked;
      const connecting = ClusterClient.connect({
        platform: clientDriver.host.process(this.name).platform,
        ingressChannel: CHANNEL,
        ingressEndpoints: cluster.ingressEndpoints,
        egressChannel: `${CHANNEL}|endpoint=${CLIENTS_ADDRESS}:${20_000 + this.#number}`,
        onMessage: (_sessionId, timestamp, buffer, offset, length) =>
          this.#receive(buffer.copyBytes(offset, length), timestamp),
      }).catch((cause) => {
        throw new AeronError('MESSAGE_LOST', `${this.name} cannot connect: ${messageOf(cause)}`, { cause });
      });
      this.#session = await this.#checked.complete(`${this.name} to connect`, connecting);
      await this.#settle();
    }
    return this.#session;
  }

  #receive(data: Uint8Array, timestamp: bigint): void {
    this.#checked.story.tell(`${this.name} receives ${this.#checked.show(data)}`);
    this.#unread.push(
      Object.assign(AtomicBuffer.copyOf(data), { data, timestamp, text: new TextDecoder().decode(data) }),
    );
  }

  #enqueue(message: TestMessage): Promise<Delivery> {
    const bytes = copyOf(message);
    const delivery = this.#queue.then(() => this.#deliver(bytes));
    this.#queue = delivery.catch(() => {});
    return delivery;
  }

  async #deliver(bytes: Uint8Array): Promise<Delivery> {
    const { log, story } = this.#checked;
    const session = await this.open();
    const what = `message ${this.#checked.show(bytes)}`;
    story.tell(`${this.name} sends ${this.#checked.show(bytes)}`);
    let next = log.entries.length;
    const sending = session.send(bytes).then(
      () => session.leadershipTermId,
      (error) => Promise.reject(session.isClosed ? this.#lost(what, session) : error),
    );
    const termId = await this.#checked.complete(`the leader to accept ${what}`, sending);
    const find = (): AppliedEntry | undefined => {
      while (next < log.entries.length && log.entries[next]!.message?.sessionId !== session.clusterSessionId) {
        next++;
      }
      return log.entries[next];
    };
    await this.#checked.expect(
      `the service to handle ${what}`,
      () => find()?.ofLeader !== undefined || session.isClosed || log.termId > termId,
    );
    const entry = find();
    if (entry?.ofLeader === undefined) {
      throw this.#lost(what, session);
    }
    this.#last = { entry, session, termId };
    await this.#settle();
    return this.#last;
  }

  async #take(after: Delivery | undefined, termId: number, matches: (reply: TestReply) => boolean): Promise<TestReply> {
    const { runner, log } = this.#checked;
    const session = after?.session ?? this.#session;
    const id = session?.clusterSessionId ?? -1;
    const later = (): AppliedEntry[] =>
      log.entries.slice(after === undefined ? 0 : log.entries.lastIndexOf(after.entry));
    // A failover explains only the loss of a reply that the service has sent.
    const isAnswered = (): boolean =>
      later().some(({ first, ofLeader = first.behavior }) =>
        ofLeader.replies.some(({ sessionId }) => sessionId === id),
      );
    const isCutOff = (): boolean =>
      session?.isClosed === true || (log.termId > termId && (log.closedSessions.has(id) || isAnswered()));
    let reply: TestReply | undefined;
    await runner.until(() => {
      const index = reply === undefined ? this.#unread.findIndex(matches) : -1;
      reply = index < 0 ? reply : this.#unread.splice(index, 1)[0];
      return reply !== undefined || isCutOff();
    }, REPLY_TIMEOUT_MS);
    if (reply !== undefined) {
      return reply;
    }
    const since = after === undefined ? '' : ` after ${after.entry.text} at log position ${after.entry.position}`;
    const mayBeAnswered = isAnswered() || later().some(({ ofLeader }) => ofLeader === undefined);
    if (isCutOff() || (log.termId > (after?.termId ?? termId) && mayBeAnswered)) {
      throw this.#lost(`a reply${since}`, session);
    }
    if (later().some(({ ofLeader }) => ofLeader?.unreached.has(id))) {
      throw new AeronError('MESSAGE_LOST', `the service dropped a reply${since}, because session.offer failed`);
    }
    const cause = after?.entry.ofLeader?.offerError;
    throw new AeronError(
      'NO_REPLY',
      `${this.name} has no reply within ${REPLY_TIMEOUT_MS} ms of virtual time${since}. ` +
        (cause === undefined
          ? 'Use send() for a message without a reply, and advance() to reach a later timer'
          : `An offer of the service failed: ${messageOf(cause)}`),
    );
  }

  #lost(what: string, session: ClusterClient | undefined): AeronError {
    const reason = session?.isClosed ? 'its session is closed' : 'the leader has changed';
    return new AeronError('MESSAGE_LOST', `${this.name} may have lost ${what}, because ${reason}`);
  }
}

function copyOf(message: TestMessage): Uint8Array {
  const bytes = bytesOf(message ?? {});
  if (!ArrayBuffer.isView(bytes)) {
    throw new AeronError(
      'CONFIGURATION',
      `a message must be a string, a Uint8Array or a buffer, not ${String(message)}; encode it first`,
    );
  }
  return Uint8Array.from(bytes);
}
