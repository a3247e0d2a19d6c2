import type { Service } from './definition/mod.ts';
import type { ServiceStandby, StandbyOptions } from './standby/open-standby.ts';

/**
 * Starts a standby of a service in this process, and answers queries from it. The members do no work for them, and
 * nobody else waits for a slow one.
 *
 *     await using reports = await standby(ledger, {
 *       members: ['a:9000', 'b:9000', 'c:9000'],
 *       dir: 'standby',
 *       module: new URL('./ledger.ts', import.meta.url),
 *     });
 *     const balance = await reports.balance('ada');
 *
 * Resolves when the standby has started, whether or not the members answer.
 *
 * @throws AeronError CONFIGURATION, INVALID_DURATION, ACTIVE_MARK_FILE when another process uses the directory
 */
export async function standby<Defined extends Service>(
  service: Defined,
  options: StandbyOptions,
): Promise<ServiceStandby<Defined>> {
  const { openStandby } = await import('./standby/open-standby.ts');
  return (await openStandby(service, options)) as ServiceStandby<Defined>;
}
