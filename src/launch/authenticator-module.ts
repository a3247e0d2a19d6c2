import type { AuthenticatorSupplier, AuthorisationServiceSupplier, CredentialsSupplier } from '../agrona/internal.ts';
import { loadSupplierModule } from './supplier-module.ts';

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
  return module === undefined ? {} : loadSupplierModule(module, 'the authenticator', 'an Authenticator');
}
