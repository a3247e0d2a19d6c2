import { join } from 'node:path';
import { AeronError } from '../agrona/internal.ts';
import { checkRules, keepRelease, parseRelease, type Release, readRelease } from '../kit/code/release/mod.ts';
import { checkNames } from '../kit/definition/mod.ts';
import { type WhatIf, whatIf } from '../kit/history/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { withTemporaryDirectory } from './backup-folder.ts';
import { connectUnlessUnavailable } from './connect-unless-unavailable.ts';
import { type AdminOptions, parseAddresses } from './connection.ts';
import { deployWith, releasesWith, type SwitchOptions, type SwitchResult } from './deploy.ts';
import { backUp } from './take-backup.ts';

/** The length of the log that counts as recent: some 100,000 calls. */
const RECENT_LENGTH = 16 * 1024 ** 2;
const MAX_LISTED_CALLS = 10;
const REVIEW_MS = 20_000;
const PROGRESS_INTERVAL_MS = 3000;
/** Ends a handler that never returns. */
const COMPARE_TIMEOUT_MS = 300_000;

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
  /** The rules that the cluster adopts, from 1 to 3: see docs/reference/compatibility.md. By default, it keeps its own. */
  readonly rules?: number | undefined;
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
  checkNames('deploy', options, { ...SWITCH_OPTIONS, compare: true, rules: true, service: true, confirm: true });
  const rules = checkRules(options.rules);
  const release =
    file instanceof Uint8Array ? parseRelease(new Uint8Array(file)) : readRelease(String(file), nativePlatform().files);
  const { compare = true, confirm, dryRun, service, onProgress } = options;
  return withClient(admin, async (client) => {
    let comparison: WhatIf | undefined;
    const review = async (deployed: Release): Promise<void> => {
      const [active] = await releasesWith(client);
      if (!active?.stored && service === undefined) {
        onProgress?.(
          'No calls are compared, because the cluster does not store its current code. --service names that code.',
        );
        return;
      }
      onProgress?.("Replaying recent calls on this machine, with the cluster's code and with the new release.");
      comparison = await compareCalls(
        admin,
        deployed,
        active?.position ?? 0,
        active?.stored ? undefined : service,
        onProgress,
      );
      if (confirm !== undefined && !(await confirm(comparison)) && !dryRun) {
        throw new AeronError('DEPLOY_REFUSED', 'the deploy was not confirmed, and the previous code keeps serving');
      }
    };
    const result = await deployWith(client, release, { ...options, rules, review: compare ? review : undefined });
    return { ...result, comparison };
  });
}

/** Connects to the kit service of a cluster for one operation. */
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
  const abort = () => void client.close();
  signal?.addEventListener('abort', abort);
  try {
    return await operate(client);
  } catch (error) {
    throw signal?.aborted ? signal.reason : error;
  } finally {
    signal?.removeEventListener('abort', abort);
  }
}

/** @param activeSince calls before this position are left out, because the active code may answer them differently too */
function compareCalls(
  admin: AdminOptions,
  release: Release,
  activeSince: number,
  module: string | undefined,
  report: DeployOptions['onProgress'],
): Promise<WhatIf> {
  return withTemporaryDirectory(async (temporary) => {
    const { directory, position, startPosition } = await backUp(admin, { to: join(temporary, 'backups') }, false);
    const other = keepRelease(release, temporary, nativePlatform().files);
    const from = { position: 1 + Math.max(activeSince, startPosition, position - RECENT_LENGTH) };
    const timeout = AbortSignal.timeout(COMPARE_TIMEOUT_MS);
    const signal = admin.signal ? AbortSignal.any([admin.signal, timeout]) : timeout;
    let reportedMs = performance.now();
    const onProgress = ({ done, total }: { readonly done: number; readonly total: number }) => {
      if (done < total && performance.now() - reportedMs >= PROGRESS_INTERVAL_MS) {
        reportedMs = performance.now();
        report?.(`Replayed ${Math.floor((100 * done) / total)}%.`);
      }
    };
    return whatIf(
      { directory, module },
      { other, from, reviewMs: REVIEW_MS, onProgress, limit: MAX_LISTED_CALLS, signal },
    ).catch((error) => {
      const message = `replaying recent calls took more than ${COMPARE_TIMEOUT_MS / 1000} s; look for an endless loop, or use --no-compare`;
      throw timeout.aborted ? new AeronError('DEPLOY_REFUSED', message) : error;
    });
  });
}
