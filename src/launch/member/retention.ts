import { AeronError, type Platform } from '../../platform/mod.ts';
import { type Duration, durationMs } from '../../platform/options/mod.ts';

/** Gives a snapshot every second. */
const MIN_RETENTION_MS = 8000;
const MAX_RETENTION_MS = durationMs('36500d');

/**
 * Divides the option `retention` of `serve` between the service and the consensus module. The latter gets half, because expired
 * topic messages and results are still in the snapshots.
 * @throws AeronError INVALID_DURATION
 */
export function retentionOf(given: Duration | undefined, { environment }: Pick<Platform, 'environment'>) {
  const retention = given ?? ((environment.get('AERON_RETENTION') || undefined) as Duration | undefined);
  if (retention === undefined) {
    return undefined;
  }
  const retentionMs = durationMs(retention);
  if (retentionMs < MIN_RETENTION_MS || retentionMs > MAX_RETENTION_MS) {
    throw new AeronError(
      'INVALID_DURATION',
      `option retention (AERON_RETENTION) = ${retention} must be from 8 seconds to 100 years; write it with a unit, such as '30d'`,
    );
  }
  return { host: { retentionMs }, consensusModule: { retentionSeconds: Math.floor(retentionMs / 2000) } };
}
