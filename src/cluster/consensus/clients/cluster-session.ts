import { encodePrincipal, enumName, identityOf, NULL_POSITION } from '../../../agrona/internal.ts';
import { CloseReason, type EventCode } from '../../codecs/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import { SessionTurn } from './ingress-admission.ts';
import { SessionIngress } from './session-ingress.ts';
import type { SessionResponse } from './session-response.ts';

/**
 * The states of a session:
 *
 *     INIT ─▶ CONNECTING ─▶ CONNECTED ─▶ [CHALLENGED ─▶] AUTHENTICATED ─▶ OPEN ─▶ CLOSING ─▶ CLOSED
 *                                             └───────▶ REJECTED
 *
 * A session is INVALID when its client cannot be answered.
 */
export type SessionState =
  | 'INIT'
  | 'CONNECTING'
  | 'CONNECTED'
  | 'CHALLENGED'
  | 'AUTHENTICATED'
  | 'REJECTED'
  | 'OPEN'
  | 'CLOSING'
  | 'INVALID'
  | 'CLOSED';

/** The name of an `EventCode`. */
export type EventName = Exclude<keyof typeof EventCode, 'NULL_VAL'>;

const NO_PRINCIPAL = new Uint8Array(0);
const MAX_ENCODED_PRINCIPAL_LENGTH = 4 * 1024;

export interface SessionParameters {
  /** The name of the session in reports; by default it contains the id. */
  readonly name?: string;
  /** The id; -1 for a session that never opens: that of a redirected client, or of a backup's request. */
  readonly id: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly response: SessionResponse;
  /** Called for each change of the state, and for the first state, where `from` is undefined. */
  readonly onStateChange?: SessionStateListener | undefined;
}

export type SessionStateListener = (from: SessionState | undefined, to: SessionState, reason: string) => void;

/** A client's session on this member. Upstream: `io.aeron.cluster.ClusterSession`. */
export class ClusterSession {
  readonly id: number;
  readonly name: string;
  /** The id as a bigint, for the messages of the log. */
  readonly wireId: bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  readonly response: SessionResponse;
  readonly ingress: SessionIngress;
  readonly turn: SessionTurn = new SessionTurn();
  /** The correlation id of the client's last request. */
  correlationId = -1n;
  /** The position of the log after the entry that opens the session; -1 before it is open. */
  openedLogPosition = NULL_POSITION;
  closedLogPosition = NULL_POSITION;
  /** The time of the client's last message, on the monotonic clock. */
  timeOfLastActivityNs = 0;
  closeReason: CloseReason = CloseReason.NULL_VAL;
  encodedPrincipal: Uint8Array = NO_PRINCIPAL;
  /** The event that the client receives before its session is dropped. */
  eventCode: EventName = 'ERROR';
  responseDetail = '';
  hasOpenEventPending = true;
  hasNewLeaderEventPending = false;
  /** The ingress endpoints that this leader has sent to the client last. */
  toldEndpoints: string | undefined = undefined;
  #state: SessionState = 'INIT';
  readonly #onStateChange: SessionStateListener | undefined;

  constructor(parameters: SessionParameters) {
    this.id = parameters.id;
    this.name = parameters.name ?? `session ${parameters.id}`;
    this.wireId = BigInt(parameters.id);
    this.responseStreamId = parameters.responseStreamId;
    this.responseChannel = parameters.responseChannel;
    this.response = parameters.response;
    this.ingress = new SessionIngress(parameters.responseChannel);
    this.#onStateChange = parameters.onStateChange;
    this.#onStateChange?.(undefined, 'INIT', '');
  }

  get state(): SessionState {
    return this.#state;
  }

  /** Changes the state. @param reason the reason, for the event log */
  become(state: SessionState, reason: string): void {
    this.#onStateChange?.(this.#state, state, reason);
    this.#state = state;
  }

  get isOpen(): boolean {
    return this.state === 'OPEN';
  }

  /** Called when the client has sent a request. */
  onRequest(correlationId: bigint, nowNs: number): void {
    this.correlationId = correlationId;
    this.timeOfLastActivityNs = nowNs;
  }

  /** Called when the authenticator has accepted the client. @throws ClusterError AUTHENTICATOR_FAILED, PRINCIPAL_TOO_LONG */
  authenticate(custom: Uint8Array): void {
    const { peer } = this.ingress;
    if (peer === undefined && identityOf(custom) !== undefined) {
      throw new ClusterError(
        'AUTHENTICATOR_FAILED',
        "principals like 'aeron:<role>:<name>' are reserved for credentials",
      );
    }
    const encodedPrincipal = peer === undefined ? custom : encodePrincipal(peer, custom);
    if (encodedPrincipal.length > MAX_ENCODED_PRINCIPAL_LENGTH) {
      throw new ClusterError(
        'PRINCIPAL_TOO_LONG',
        `the authenticator has returned a principal of ${encodedPrincipal.length} bytes; it can have at most ${MAX_ENCODED_PRINCIPAL_LENGTH}`,
      );
    }
    this.encodedPrincipal = encodedPrincipal;
    this.become('AUTHENTICATED', 'authenticated');
  }

  reject(code: EventName, detail: string): void {
    this.eventCode = code;
    this.responseDetail = detail;
    this.become('REJECTED', detail === '' ? code : `${code}: ${detail}`);
  }

  /** Redirects the client to the leader, with these endpoints. */
  redirect(ingressEndpoints: string): void {
    this.eventCode = 'REDIRECT';
    this.responseDetail = ingressEndpoints;
  }

  open(openedLogPosition: number): void {
    this.openedLogPosition = openedLogPosition;
    this.become('OPEN', `openedLogPosition=${openedLogPosition}`);
  }

  /**
   * Marks the session for closing. It counts as timed out from now on, so the next check closes it, or a later one if
   * the log is back-pressured then.
   */
  closing(reason: CloseReason): void {
    this.closeReason = reason;
    this.hasOpenEventPending = false;
    this.hasNewLeaderEventPending = false;
    this.timeOfLastActivityNs = Number.NEGATIVE_INFINITY;
    this.become('CLOSING', enumName(CloseReason, reason));
  }

  loadSnapshotState(correlationId: bigint, openedLogPosition: number, closeReason: CloseReason): void {
    this.correlationId = correlationId;
    this.openedLogPosition = openedLogPosition;
    this.closeReason = closeReason;
    if (closeReason === CloseReason.NULL_VAL) {
      this.become('OPEN', `openedLogPosition=${openedLogPosition}`);
    } else {
      this.become('CLOSING', enumName(CloseReason, closeReason));
    }
  }

  hasTimedOut(nowNs: number, sessionTimeoutNs: number): boolean {
    return nowNs - this.timeOfLastActivityNs > sessionTimeoutNs;
  }

  /** Returns whether the client can be answered. When it cannot, the session becomes INVALID. */
  canBeAnswered(): boolean {
    if (this.state !== 'INVALID' && this.response.poll() === 'failed') {
      this.become('INVALID', 'cannot be answered');
    }
    return this.state !== 'INVALID';
  }

  /**
   * Returns whether the client has subscribed to its answers. The session becomes CONNECTING as soon as there is a
   * publication for them.
   */
  isResponseConnected(nowNs: number): boolean {
    if (!this.canBeAnswered()) {
      return false;
    }
    if (this.state === 'INIT' && this.response.poll() === 'ready') {
      this.timeOfLastActivityNs = nowNs;
      this.become('CONNECTING', 'connecting');
    }
    return this.response.isConnected;
  }

  close(): void {
    this.response.close();
    this.become('CLOSED', '');
  }
}
