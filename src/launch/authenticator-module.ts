import {
  AeronError,
  type AuthenticatorSupplier,
  type AuthorisationServiceSupplier,
  type CredentialsSupplier,
  messageOf,
} from '../agrona/internal.ts';
import { moduleUrl } from '../threads/mod.ts';

interface AuthenticatorExports {
  readonly default?: AuthenticatorSupplier;
  readonly authorisationServiceSupplier?: AuthorisationServiceSupplier;
  /** What the components of a member present to each other. */
  readonly credentialsSupplier?: CredentialsSupplier;
}

/**
 * Loads the option `authenticatorModule` into this thread. Without one, there are no exports.
 * @throws AeronError CONFIGURATION
 */
export async function loadAuthenticator(module: string | undefined): Promise<AuthenticatorExports> {
  if (module === undefined) {
    return {};
  }
  try {
    const exports: AuthenticatorExports = await import(moduleUrl(module));
    if (typeof exports.default !== 'function') {
      throw new Error('its default export must be a function that returns an Authenticator');
    }
    return exports;
  } catch (cause) {
    throw new AeronError('CONFIGURATION', `the authenticator ${module} cannot be loaded: ${messageOf(cause)}`, {
      cause,
    });
  }
}
