import { AeronError } from '../agrona/internal.ts';
import type { ClusterNodeOptions } from '../launch/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { findCredentials, loadKeyring, peerOf } from '../protocol/internal.ts';

interface SecurityOptions {
  readonly credentials?: string | undefined;
  readonly module?: unknown;
  readonly node?: Partial<ClusterNodeOptions>;
}

/**
 * Checks the security options of `serve` before it touches any file. Returns the member's credentials, if it has any.
 * @throws AeronError CONFIGURATION, INVALID_CREDENTIALS
 */
export function checkSecurity(
  { credentials, module, node = {} }: SecurityOptions,
  platform: Platform,
): string | undefined {
  const hasFunction = [node.consensusModule, node.archive].some(
    (part) => part?.authenticatorSupplier ?? part?.authorisationServiceSupplier,
  );
  if (module !== undefined && hasFunction) {
    throw new AeronError(
      'CONFIGURATION',
      'with the option module, the member runs in a worker thread, which cannot receive the functions authenticatorSupplier and ' +
        'authorisationServiceSupplier. Export them from a module, and name it in the option authenticator: see docs/operate/security.md',
    );
  }
  const source = findCredentials(credentials ?? node.driver?.credentials, platform);
  const keyring = source === undefined ? undefined : loadKeyring(source, platform);
  if (keyring?.canRespond === false) {
    throw new AeronError(
      'INVALID_CREDENTIALS',
      `option credentials (AERON_CREDENTIALS) is that of ${peerOf(keyring.id)}, but a member needs member.key`,
    );
  }
  return source;
}
