import {
  type Authenticator,
  DEFAULT_AUTHENTICATOR,
  type ErrorHandler,
  isPrivileged,
  messageOf,
} from '../../../agrona/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ClusterSession } from './cluster-session.ts';
import type { EgressPublisher } from './egress-publisher.ts';
import { EgressSessionProxy } from './egress-session-proxy.ts';

/** Authenticates sessions, as soon as each of them has a publication for the answers. */
export class Authentication {
  readonly #authenticator: Authenticator;
  readonly #proxy: EgressSessionProxy;
  readonly #epochTimeMs: () => number;
  readonly #report: ErrorHandler;

  constructor(authenticator: Authenticator, egress: EgressPublisher, epochTimeMs: () => number, report: ErrorHandler) {
    this.#authenticator = authenticator;
    this.#proxy = new EgressSessionProxy(egress);
    this.#epochTimeMs = epochTimeMs;
    this.#report = report;
  }

  /** Called when a client has requested a session. */
  onConnect(session: ClusterSession, encodedCredentials: Uint8Array): void {
    this.#ask(session, (authenticator) =>
      authenticator.onConnectRequest(session.id, encodedCredentials, this.#epochTimeMs()),
    );
  }

  /** Called when the client of a session has answered a challenge. */
  onChallengeResponse(session: ClusterSession, encodedCredentials: Uint8Array): void {
    this.#ask(session, (authenticator) =>
      authenticator.onChallengeResponse(session.id, encodedCredentials, this.#epochTimeMs()),
    );
  }

  /** Continues the authentication of a session. */
  poll(session: ClusterSession, nowNs: number): void {
    const { state } = session;
    if (state === 'INIT' || state === 'CONNECTING' || state === 'CONNECTED') {
      if (session.isResponseConnected(nowNs)) {
        if (state !== 'CONNECTED') {
          session.become('CONNECTED', 'connected');
        }
        this.#ask(session, (authenticator) =>
          authenticator.onConnectedSession(this.#proxy.of(session), this.#epochTimeMs()),
        );
      }
    } else if (state === 'CHALLENGED' && session.isResponseConnected(nowNs)) {
      this.#ask(session, (authenticator) =>
        authenticator.onChallengedSession(this.#proxy.of(session), this.#epochTimeMs()),
      );
    }
  }

  /** Calls the authenticator, except for the credentials of members and operators. When it throws, the session is rejected. */
  #ask(session: ClusterSession, question: (authenticator: Authenticator) => void): void {
    try {
      question(isPrivileged(session.ingress.peer) ? DEFAULT_AUTHENTICATOR : this.#authenticator);
    } catch (cause) {
      const why = messageOf(cause);
      this.#report(
        new ClusterError(
          'AUTHENTICATOR_FAILED',
          `${session.name} was rejected, because the authenticator has failed: ${why}`,
          { cause },
        ),
      );
      session.reject('AUTHENTICATION_REJECTED', 'session failed authentication');
    }
  }
}
