import { AeronError, findOption } from '../../agrona/internal.ts';
import type { MemberDirectory } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import {
  findCredentials,
  isMarkedSecured,
  loadKeyring,
  missingCredentials,
  peerOf,
  UNSECURED_OPTIONS,
} from '../../protocol/internal.ts';
import type { ClusterNodeOptions } from '../cluster-node.ts';

/** What the kit has noted about an earlier start in a directory. */
export interface SecurityNote {
  readonly isUnsecured?: boolean;
}

interface SecurityOptions {
  readonly credentials?: string | undefined;
  readonly module?: unknown;
  readonly node?: Partial<ClusterNodeOptions>;
}

/**
 * Checks the security options of a member before it touches any file. Returns the member's credentials, if it has any.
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
      'with the service in a module, the member runs in a worker thread, which cannot receive the functions authenticatorSupplier and ' +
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

/**
 * Checks that a member or standby may start without credentials. The archive checks its marker too, but only after other ports
 * have opened, and directories of earlier releases have only the service note.
 * @throws AeronError INVALID_CREDENTIALS
 */
export function checkUnsecuredStart(
  directory: MemberDirectory,
  note: SecurityNote | undefined,
  platform: Platform,
  allowUnsecured?: boolean,
): void {
  if (findOption(UNSECURED_OPTIONS, 'allowUnsecured', { allowUnsecured }, platform)) {
    return;
  }
  if (note?.isUnsecured === false || isMarkedSecured(platform.files, directory.archiveDir)) {
    throw missingCredentials(directory.root);
  }
  if (platform.environment.get('AERON_CREDENTIALS') === undefined) {
    return;
  }
  if (note === undefined && directory.has('restored-term')) {
    throw missingCredentials(directory.root, 'may have been restored from a secured cluster');
  }
  platform.environment.warn('AERON_CREDENTIALS is empty, so nothing is encrypted. Set it to a key file, or unset it');
}
