import { setTimeout } from 'node:timers/promises';
import { AeronError } from '../agrona/internal.ts';
import { parseRelease, type Release, readRelease } from '../kit/code/release/mod.ts';
import { checkNames } from '../kit/definition/mod.ts';
import type { WhatIf } from '../kit/history/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { connectUnlessUnavailable } from './connect-unless-unavailable.ts';
import { type AdminOptions, parseAddresses } from './connection.ts';
import {
  cancelWith,
  deployWith,
  hasBegunDeploy,
  releasesWith,
  type SwitchOptions,
  type SwitchResult,
} from './deploy.ts';
import { RecentCalls } from './recent-calls.ts';
import { withTemporaryDirectory } from './temporary/mod.ts';

/** How long an aborted deploy waits for the cluster to cancel it. */
const CANCEL_MS = 2000;

export const SWITCH_OPTIONS = {
  dryRun: true,
  onCopy: true,
  dropUnusedFields: true,
  confirmMigration: true,
  onProgress: true,
} as const;

export interface DeployOptions extends SwitchOptions {
  /**
   * Whether to find the recent calls whose answers, state changes, effects or topic messages would differ; true by default.
   * That copies the state and the log to this machine, and runs the cluster's code here.
   */
  readonly compare?: boolean | undefined;
  /** For that comparison in a cluster that has no release yet: the module that its members run. */
  readonly service?: string | undefined;
  /** Called with the comparison, before the switch and in a dry run. Return false to cancel the deploy. */
  readonly confirm?: ((comparison: WhatIf) => boolean | Promise<boolean>) | undefined;
}

export interface DeployResult extends SwitchResult {
  readonly comparison: WhatIf | undefined;
}

export async function deploy(
  admin: AdminOptions,
  file: string | URL | Uint8Array,
  options: DeployOptions,
): Promise<DeployResult> {
  checkNames('deploy', options, { ...SWITCH_OPTIONS, compare: true, service: true, confirm: true });
  const release =
    file instanceof Uint8Array ? parseRelease(new Uint8Array(file)) : readRelease(String(file), nativePlatform().files);
  const { compare = true, confirm, dryRun, service, onProgress = () => {} } = options;
  const { signal } = admin;
  return withClient(admin, async (client) => {
    if (!compare) {
      return { ...(await deployWith(client, release, { ...options, signal })), comparison: undefined };
    }
    const [active] = await releasesWith(client);
    return withTemporaryDirectory(async (directory) => {
      let calls: RecentCalls | undefined;
      let comparison: WhatIf | undefined;
      const canCompare = active?.stored === true || service !== undefined;
      const begin = (): RecentCalls => (calls ??= new RecentCalls(admin, directory, onProgress));
      // A migration may ask a question first, during which no data should lie on this machine.
      const onTrial = (): unknown => canCompare && release.version === active?.version && begin();
      const review = async (deployed: Release): Promise<void> => {
        if (!canCompare) {
          onProgress(
            'No calls are compared, because the cluster does not store its current code. --service names that code.',
          );
          return;
        }
        onProgress("Replaying recent calls on this machine, with the cluster's code and with the new release.");
        comparison = await begin().compare(deployed, active?.position ?? 0, active?.stored ? undefined : service);
        if (confirm !== undefined && !(await confirm(comparison)) && !dryRun) {
          throw new AeronError('DEPLOY_REFUSED', 'the deploy was not confirmed, and the previous code keeps serving');
        }
      };
      try {
        return { ...(await deployWith(client, release, { ...options, signal, onTrial, review })), comparison };
      } finally {
        await calls?.[Symbol.asyncDispose]();
      }
    });
  });
}

/** Connects to the kit service of a cluster for one operation. The signal also cancels a deploy that the operation has begun. */
export async function withClient<T>(
  { members, credentials, credentialsSupplier, signal }: AdminOptions,
  operate: (client: object) => Promise<T>,
): Promise<T> {
  await using client = await connectUnlessUnavailable({
    members: parseAddresses(members).map(({ ingress }) => ingress),
    name: 'aeron deploy',
    giveUpAfter: '30s',
    credentials,
    ...(signal && { signal }),
    ...(credentialsSupplier && { credentialsSupplier }),
  });
  const abort = async (): Promise<void> => {
    if (hasBegunDeploy(client)) {
      await Promise.race([cancelWith(client).catch(() => {}), setTimeout(CANCEL_MS, undefined, { ref: false })]);
    }
    await client.close();
  };
  signal?.addEventListener('abort', abort);
  try {
    return await operate(client);
  } catch (error) {
    throw signal?.aborted ? signal.reason : error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}
