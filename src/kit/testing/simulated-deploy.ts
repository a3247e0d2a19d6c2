import { AeronError, encodePrincipal } from '../../agrona/internal.ts';
import type { ClientSession } from '../../cluster/service/mod.ts';
import type { ServiceCaller } from '../client/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import { RELEASE_CALL, type ReleaseRequest, type ReleaseSource, type ReleaseStatus } from '../host/mod.ts';

export const OPERATOR_STREAM_ID = 1102;
const HASH = '0'.repeat(64);

/** Gives every member a definition as the release that is deployed, so that a test needs no build. */
export function releaseOf(define: () => AnyService): ReleaseSource {
  return { trustsLog: () => true, keepProgram() {}, runWithin: (_limitMs, task) => task(), load: define };
}

/** A simulation has no keys, so the service recognizes the operator by its stream. */
export function withPrincipal(session: ClientSession | undefined): ClientSession | undefined {
  if (session?.responseStreamId !== OPERATOR_STREAM_ID) {
    return session;
  }
  return new Proxy(session, {
    get(target, key) {
      const value = key === 'encodedPrincipal' ? encodePrincipal('operator:simulate') : Reflect.get(target, key);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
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
