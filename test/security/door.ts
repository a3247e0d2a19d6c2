import type { Authenticator, CredentialsSupplier } from '../../src/agrona/mod.ts';

const PASSWORD = 7;

export const credentialsSupplier: CredentialsSupplier = {
  encodedCredentials: () => Uint8Array.of(PASSWORD),
  onChallenge: () => Uint8Array.of(PASSWORD),
};

export default function door(): Authenticator {
  const admitted = new Set<number>();
  return {
    onConnectRequest: (id, credentials) => void (credentials[0] === PASSWORD && admitted.add(id)),
    onConnectedSession: (session) =>
      void (admitted.has(session.sessionId) ? session.authenticate(Uint8Array.of(1)) : session.reject()),
    onChallengeResponse() {},
    onChallengedSession() {},
  };
}
