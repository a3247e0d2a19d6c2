import { AeronError, type Authenticator, DEFAULT_AUTHENTICATOR } from '../../agrona/internal.ts';
import type { ServiceCaller } from '../client/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { RELEASE_CALL, type ReleaseRequest, type ReleaseSource, type ReleaseStatus } from '../host/mod.ts';

const HASH = '0'.repeat(64);

/** Gives every member a definition as the release that is deployed, so that a test needs no build. */
export function releaseOf(define: () => AnyService): ReleaseSource {
  return { trustsLog: () => true, keepProgram() {}, runWithin: (_limitMs, task) => task(), load: define };
}

/** Takes the credentials of a session as its principal. */
export function trustingAuthenticator(): Authenticator {
  const principals = new Map<number, Uint8Array>();
  return {
    ...DEFAULT_AUTHENTICATOR,
    onConnectRequest: (sessionId, credentials) => void principals.set(sessionId, credentials.slice()),
    onConnectedSession: (session) => void session.authenticate(principals.get(session.sessionId)!),
  };
}

/** Deploys that release, as often as faults interrupt it. @throws the refusal of the cluster */
export async function deployRelease(operator: ServiceCaller, pause: () => Promise<void>): Promise<void> {
  const send = (request: ReleaseRequest) => operator.call(RELEASE_CALL, request) as Promise<ReleaseStatus>;
  const plan = { hash: HASH, replaces: undefined, length: 0, dryRun: false, onCopy: false, dropUnusedFields: false };
  try {
    const { id } = await send({ kind: 'begin', ...plan });
    while ((await send({ kind: 'status', id: id! })).stage !== undefined) {
      await pause();
    }
  } catch (error) {
    if (!AeronError.hasCode(error, 'DEPLOY_INTERRUPTED')) {
      throw error;
    }
    await deployRelease(operator, pause);
  }
}
