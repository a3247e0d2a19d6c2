import { AeronError } from '../../platform/mod.ts';
import * as Option from '../options/option.ts';
import { type Authenticator, type AuthenticatorSupplier, DEFAULT_AUTHENTICATOR } from './authenticator.ts';

interface AuthenticatorOptions {
  readonly authenticatorSupplier?: AuthenticatorSupplier | undefined;
  readonly authenticatorModule?: string | undefined;
}

/** Declares the option `authenticatorModule`. */
export function authenticatorModuleOption(property: string) {
  return Option.string({
    property,
    description:
      'Path or URL of a module whose default export is an `authenticatorSupplier`. It may also export ' +
      '`authorisationServiceSupplier`, and the `credentialsSupplier` with which members connect to each other.',
  });
}

/** @throws AeronError CONFIGURATION if the module was not loaded, because every client would be accepted */
export function authenticatorOf({ authenticatorSupplier, authenticatorModule }: AuthenticatorOptions): Authenticator {
  if (authenticatorSupplier === undefined && authenticatorModule !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option authenticatorModule = '${authenticatorModule}' is only loaded by 'aeron-ts/launch'; give an engine its authenticatorSupplier`,
    );
  }
  return authenticatorSupplier?.() ?? DEFAULT_AUTHENTICATOR;
}
