import type { Agent } from 'node:https';
import { AeronError, messageOf } from '../../agrona/internal.ts';
import type { Credentials } from './s3-settings.ts';

/** An optional peer. It is imported through a variable, so that programs compile and bundle without it. */
const PROVIDERS: string = '@aws-sdk/credential-provider-node';
const STS_TIMEOUT_MS = 5000;
const KEY_ADVICE =
  'set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and AWS_ENDPOINT_URL unless the store is Amazon S3';

/** Always worth a retry, because the AWS SDK reports an outage of a credential service in the same way as a missing role. */
export class RoleError extends AeronError {}

/** Returns cached credentials, and renews them before they expire. @throws RoleError STORE_REFUSED */
export type CredentialProvider = () => Promise<Credentials>;

/**
 * Loads the default chain of the AWS SDK: profiles, web identity, container credentials and the instance role.
 * @param httpsAgent for STS and SSO. The endpoints of the machine and the container are asked directly.
 * @throws AeronError CONFIGURATION if the package is missing
 */
export async function loadRoleProvider(region: string, httpsAgent: Agent | undefined): Promise<CredentialProvider> {
  const { defaultProvider } = await import(PROVIDERS).catch((cause: NodeJS.ErrnoException) => {
    const problem = cause.code === 'ERR_MODULE_NOT_FOUND' ? '' : ` (it cannot be loaded: ${cause.message})`;
    throw new AeronError(
      'CONFIGURATION',
      `AWS_ACCESS_KEY_ID is not set. To use a role or a profile, run \`npm install ${PROVIDERS}\` in the project${problem}. Otherwise ${KEY_ADVICE}`,
      { cause },
    );
  });
  const requestHandler = { httpsAgent, connectionTimeout: STS_TIMEOUT_MS, socketTimeout: STS_TIMEOUT_MS };
  // A region in `clientConfig` would also replace that of an SSO profile.
  const provide: CredentialProvider = defaultProvider({
    clientConfig: { requestHandler },
    parentClientConfig: { region },
  });
  return async () => {
    try {
      const { accessKeyId, secretAccessKey, sessionToken } = await provide();
      return { accessKeyId, secretAccessKey, sessionToken };
    } catch (cause) {
      throw new RoleError(
        'STORE_REFUSED',
        `AWS_ACCESS_KEY_ID is not set, and no role or profile supplies credentials (${messageOf(cause)}). Check the role of this machine or container, or ${KEY_ADVICE}`,
        { cause },
      );
    }
  };
}
