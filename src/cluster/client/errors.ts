import { ClusterError } from '../protocol/mod.ts';

/** The cluster has refused the credentials of the client. Upstream: `io.aeron.security.AuthenticationException`. */
export class AuthenticationError extends ClusterError {
  constructor(message: string) {
    super('AUTHENTICATION_REJECTED', message);
  }
}

/** No session was opened within `messageTimeoutNs`. `cause` has the errors of members that could not be reached. */
export class ConnectTimeoutError extends ClusterError {
  /** The step that was not completed, a `ConnectState`. */
  readonly state: string;

  constructor(state: string, message: string, options?: { cause?: unknown }) {
    super('CLUSTER_CONNECT_TIMEOUT', message, options);
    this.state = state;
  }
}
