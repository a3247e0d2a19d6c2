import { AeronError, MILLISECOND_NS, printable } from '../../agrona/internal.ts';
import { type ClusterClient, type ClusterClientOptions, SessionState } from '../../cluster/client/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import type { ClientEvents } from '../definition/mod.ts';
import { OutageTimer } from './outage-timer.ts';

/** The delay between two attempts to open a session, in milliseconds. */
const RETRY_MS = 100;
/** The same after a session with the wrong cluster, whose log grows with each attempt. */
const WRONG_PEER_RETRY_MS = 1000;
/** The time without a connection after which the program is notified, in milliseconds. */
const WARN_AFTER_MS = 5000;
const NO_LEADER: string =
  'the leader does not answer, and there is no other one: it may be busy with a snapshot or a slow command. Check that a majority of the members is running';

type Handlers = { [Name in keyof ClientEvents]: Set<(event: ClientEvents[Name]) => void> };

/** Errors for which retrying is pointless. */
const FATAL = new Set([
  'AUTHENTICATION_REJECTED',
  'CONFIGURATION',
  'CREDENTIALS_REFUSED',
  'INVALID_CHANNEL',
  'NO_NATIVE_PLATFORM',
  'NO_PLATFORM',
]);

export interface SessionsOptions {
  readonly platform: Platform;
  /**
   * Opens a session with the cluster, which passes its messages to `onMessage`.
   * @param memberId the only member to contact; by default, all members
   */
  readonly openSession: (signal: AbortSignal, onMessage: OnMessage, memberId?: number) => Promise<ClusterClient>;
  /** How long to keep trying when the cluster cannot be reached, before the client closes; Infinity for no limit. */
  readonly giveUpAfterMs: number;
}

type OnMessage = NonNullable<ClusterClientOptions['onMessage']>;

/** The user of the sessions, which exist one at a time. */
export interface SessionOwner {
  onSession(session: ClusterClient): void;
  /**
   * Returns whether it is a message of the kit.
   * @param data only valid during the call
   * @throws an error that ends the session
   */
  onMessage(data: Uint8Array): boolean;
  /** No calls can be made for now: the disks of the cluster are full, or it is the wrong one. */
  onRefused(code: string, reason: string): void;
  onSessionEnd(): void;
  /** Called repeatedly while an outage exceeds `giveUpAfterMs`. */
  onOverdue(reason: unknown): 'close' | 'keep trying';
  /**
   * No further session will be opened.
   * @param reason undefined after `close`
   */
  onEnd(reason: unknown): void;
}

interface Opened {
  readonly session: ClusterClient;
  /** Resolves with an error that ends the session, such as one that the owner has thrown while handling a message. */
  readonly failed: Promise<unknown>;
  readonly fail: (reason: unknown) => void;
}

/**
 * Maintains a session with the cluster: when one ends, it opens the next.
 *
 *     session ──leader lost──▶ waits for the next leader ──▶ the same session
 *                                 │
 *                                 └─ asks the lost one, then all ──▶ a new session, because this one may have missed messages
 */
export class Sessions {
  /** Resolves when no further session will be opened: with undefined after `close`, otherwise with the reason. */
  readonly ended: Promise<unknown>;
  readonly #options: SessionsOptions;
  readonly #owner: SessionOwner;
  readonly #handlers: Handlers = { connected: new Set(), disconnected: new Set(), waiting: new Set() };
  readonly #closing = new AbortController();
  /** The member id of the current leader; undefined if there is none. */
  #leaderMemberId: number | undefined;
  #lostNs: number;
  #hasWarned = false;
  /** What a leader has last said about why it cannot serve; undefined once the service has answered. */
  #unavailable: AeronError | undefined;
  /** The session to use next, if it is already open. */
  #next: Opened | undefined;
  readonly #outage: OutageTimer;
  /** Whether the service has answered in the current session. A session alone does not end an outage. */
  #hasAnswered = false;
  /** Why the last session or attempt of this outage has failed. */
  #lastFailure: unknown;
  /** Set if `#outage` has closed the client. */
  #closeReason: unknown;

  constructor(options: SessionsOptions, owner: SessionOwner) {
    this.#options = options;
    this.#owner = owner;
    this.#lostNs = options.platform.clock.nanoTime();
    this.#outage = new OutageTimer(options.platform, options.giveUpAfterMs, () => this.#onOverdue());
    this.#outage.start();
    this.ended = this.#run().finally(() => this.#outage.stop());
  }

  on<Name extends keyof ClientEvents>(name: Name, handler: (event: ClientEvents[Name]) => void): () => void {
    this.#handlers[name].add(handler);
    if (name === 'connected' && this.#leaderMemberId !== undefined) {
      this.#call(handler, { leaderMemberId: this.#leaderMemberId } as ClientEvents[Name]);
    }
    return () => {
      this.#handlers[name].delete(handler);
    };
  }

  /** Reports to the program why the client is waiting. Without a listener, a warning is logged. */
  report(reason: string): void {
    const forMs = Math.round(this.#lostForMs);
    this.#emit('waiting', { forMs, reason });
    if (forMs >= WARN_AFTER_MS && !this.#hasWarned && this.#handlers.waiting.size === 0) {
      this.#hasWarned = true;
      this.#options.platform.environment.warn(
        `no service for ${Math.round(forMs / 1000)} s; the client keeps trying: ${reason}`,
      );
    }
  }

  /** Reports to the program that its calls are about to wait, although the client is connected. */
  announce(reason: string): void {
    this.#emit('waiting', { forMs: 0, reason });
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await this.ended;
  }

  /** Resolves with the reason if the client closes by itself. */
  async #run(): Promise<unknown> {
    const { signal } = this.#closing;
    // Let the owner's constructor finish first.
    await Promise.resolve();
    while (!signal.aborted) {
      const [lostNs, hasWarned] = [this.#lostNs, this.#hasWarned];
      const reason = await this.#useSession().catch((error: unknown) => this.#withClusterReason(error));
      const { code, message } = (reason ?? {}) as AeronError;
      const isWrongPeer = code === 'WRONG_SERVICE' || code === 'WRONG_CLUSTER';
      if (isWrongPeer) {
        // That session did not end the outage.
        [this.#lostNs, this.#hasWarned] = [lostNs, hasWarned];
      }
      if (signal.aborted) {
        break;
      }
      if (this.#next !== undefined) {
        continue;
      }
      this.#lastFailure = reason;
      if (FATAL.has(code) || this.#givesUp(reason)) {
        this.#owner.onEnd(reason);
        return reason;
      }
      if (code === 'STORAGE_SPACE' || isWrongPeer) {
        this.#owner.onRefused(code, message);
      }
      this.report(code === 'NEW_LEADER_TIMEOUT' ? NO_LEADER : message);
      await this.#pause(isWrongPeer ? WRONG_PEER_RETRY_MS : RETRY_MS);
    }
    await this.#next?.session.close();
    this.#owner.onEnd(this.#closeReason);
    return this.#closeReason;
  }

  #givesUp(reason: unknown): boolean {
    return this.#lostForMs >= this.#options.giveUpAfterMs && this.#owner.onOverdue(reason) === 'close';
  }

  #onOverdue(): void {
    const reason = this.#outageReason();
    if (!this.#closing.signal.aborted && this.#owner.onOverdue(reason) === 'close') {
      this.#closeReason = reason;
      this.#closing.abort();
    }
  }

  #outageReason(): unknown {
    const timeout = (who: string, advice: string) =>
      new AeronError(
        'CLUSTER_CONNECT_TIMEOUT',
        `${who} within giveUpAfter = ${this.#options.giveUpAfterMs} ms; check that ${advice}`,
      );
    if (this.#leaderMemberId !== undefined) {
      const advice = 'it is a service of aeron-ts/kit, and that no handler blocks it';
      return this.#unavailable ?? timeout('there is a leader, but its service has not answered', advice);
    }
    const advice = 'a majority of the members is running, and that this machine can resolve their names and reach them';
    return this.#lastFailure ?? this.#withClusterReason(timeout('no leader has answered', advice));
  }

  /**
   * Opens and uses one session. Resolves with the reason why it ended.
   * @throws the reason why it could not be opened
   */
  async #useSession(): Promise<unknown> {
    const { signal } = this.#closing;
    const opened = this.#next ?? (await this.#open(signal));
    const { session, failed } = opened;
    this.#next = undefined;
    this.#hasAnswered = false;
    const end = () => void session.close();
    signal.addEventListener('abort', end);
    if (signal.aborted) {
      end();
    }
    try {
      // Not earlier: a session that has lost its leader before this listener exists must close by itself.
      session.session.closesWithoutLeader = false;
      session.on('stateChange', ({ state }) => {
        this.#noticeState(session, state);
        if (state === SessionState.AWAIT_NEW_LEADER) {
          void this.#seekLeader(opened);
        }
      });
      this.#noticeState(session, session.state);
      this.#owner.onSession(session);
      return (await Promise.race([session.closed, failed])) ?? new AeronError('CLOSED', 'the session was closed');
    } finally {
      signal.removeEventListener('abort', end);
      this.#owner.onSessionEnd();
      await session.close();
    }
  }

  async #open(signal: AbortSignal, memberId?: number): Promise<Opened> {
    const { promise: failed, resolve: fail } = Promise.withResolvers<unknown>();
    const onMessage: OnMessage = (_sessionId, _timestamp, buffer, offset, length) => {
      this.#unavailable = undefined;
      try {
        const isAnswer = this.#owner.onMessage(buffer.u8.subarray(offset, offset + length));
        if (isAnswer && this.#leaderMemberId !== undefined) {
          this.#hasAnswered = true;
          this.#lastFailure = undefined;
          this.#outage.stop();
        }
      } catch (error) {
        fail(error);
      }
    };
    const client = await this.#options.openSession(signal, onMessage, memberId);
    client.session.onUnavailable = (reason) => this.#onUnavailable(reason, fail);
    return { session: client, failed, fail };
  }

  #onUnavailable(reason: string, endSession: (reason: unknown) => void): void {
    if (this.#unavailable === undefined) {
      this.#lostNs = this.#options.platform.clock.nanoTime();
    }
    this.#unavailable = new AeronError('CLUSTER_UNAVAILABLE', printable(reason));
    if (this.#givesUp(this.#unavailable)) {
      endSession(this.#unavailable);
    } else {
      this.report(this.#unavailable.message);
    }
  }

  /** Members that fall silent after they have named a problem are probably being restarted because of it. */
  #withClusterReason(error: unknown): unknown {
    if (this.#unavailable === undefined || !AeronError.hasCode(error, 'CLUSTER_CONNECT_TIMEOUT')) {
      return error;
    }
    const message = `no leader answers. The last report of the cluster was: ${this.#unavailable.message}`;
    return new AeronError('CLUSTER_CONNECT_TIMEOUT', message, { cause: error });
  }

  /**
   * Tries to open a new session, until the current one has a new leader or has ended. At first it contacts only the lost
   * leader, which may only have paused, so that the others do not get an extra session per client in each election.
   * After `newLeaderTimeoutNs`, it makes one attempt with all members, and only that ends the current session: a leader with
   * many clients needs longer to reach them, and still longer if they all start again.
   */
  async #seekLeader({ session, fail }: Opened): Promise<void> {
    const { leaderMemberId } = session;
    const found = new AbortController();
    const early = new AbortController();
    const timeoutMs = session.session.newLeaderTimeoutNs / MILLISECOND_NS;
    const timer = this.#options.platform.scheduler.after(timeoutMs, () => early.abort());
    const forget = session.on('stateChange', ({ state }) => {
      if (state !== SessionState.AWAIT_NEW_LEADER) {
        found.abort();
        early.abort();
      }
    });
    let next: Opened | undefined;
    while (!early.signal.aborted && next === undefined) {
      next = await this.#open(early.signal, leaderMemberId).catch(() => this.#pause().then(() => undefined));
    }
    timer.cancel();
    if (next === undefined && !found.signal.aborted) {
      this.#lastFailure = new AeronError('NEW_LEADER_TIMEOUT', NO_LEADER);
      this.report(NO_LEADER);
      next = await this.#open(found.signal).catch((error: unknown) => {
        if (!found.signal.aborted) {
          fail(this.#withClusterReason(error));
        }
        return undefined;
      });
    }
    forget();
    if (next !== undefined && !found.signal.aborted) {
      this.#next = next;
      await session.close();
    } else {
      await next?.session.close();
    }
  }

  #pause(delayMs = RETRY_MS): Promise<void> {
    return new Promise((resolve) => {
      this.#options.platform.scheduler.after(delayMs, resolve, { keepAlive: true });
    });
  }

  get #lostForMs(): number {
    return (this.#options.platform.clock.nanoTime() - this.#lostNs) / MILLISECOND_NS;
  }

  #noticeState(session: ClusterClient, state: SessionState): void {
    const lost = this.#leaderMemberId;
    const isConnected = state === SessionState.CONNECTED;
    if (isConnected === (lost !== undefined)) {
      return;
    }
    this.#leaderMemberId = isConnected ? session.leaderMemberId : undefined;
    if (this.#closing.signal.aborted) {
      return;
    }
    if (lost === undefined) {
      this.#hasWarned = false;
      if (this.#hasAnswered) {
        this.#outage.stop();
      }
      this.#emit('connected', { leaderMemberId: session.leaderMemberId });
    } else {
      if (this.#unavailable === undefined) {
        this.#lostNs = this.#options.platform.clock.nanoTime();
      }
      this.#outage.start();
      // `session.leaderMemberId` may already be the next leader.
      this.#emit('disconnected', { leaderMemberId: lost });
    }
  }

  #emit<Name extends keyof ClientEvents>(name: Name, event: ClientEvents[Name]): void {
    for (const handler of this.#handlers[name]) {
      this.#call(handler, event);
    }
  }

  #call<Event>(handler: (event: Event) => void, event: Event): void {
    try {
      handler(event);
    } catch (error) {
      // Errors of the program's listener must not affect the client. Rethrown here, it is an uncaught
      // exception, as in any other callback.
      this.#options.platform.scheduler.soon(() => {
        throw error;
      });
    }
  }
}
