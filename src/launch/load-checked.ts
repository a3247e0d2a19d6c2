import { AeronEvent } from '../agrona/internal.ts';
import type { GivenServiceOptions, ResultComparison } from '../cluster/service/mod.ts';
import { installGuard, watchedConstruction } from '../platform/guard/mod.ts';
import { loadService, type ServiceModule } from '../threads/mod.ts';

/** Only the service of `serveMember` has these. */
interface Checks {
  readonly accepted: string | undefined;
  readonly compareResults: ResultComparison;
}

/**
 * Loads a service from its module. The guard is installed meanwhile, so that it also covers functions that the modules store, as in
 * `const { now } = Date`.
 * @throws AeronError NOT_DETERMINISTIC; as `loadService`
 */
export async function loadChecked(
  { replayCheck, ...module }: ServiceModule & { readonly replayCheck?: Checks },
  isGuarded: boolean,
  check: (loaded: GivenServiceOptions) => GivenServiceOptions = (loaded) => loaded,
): Promise<GivenServiceOptions> {
  const load = async (construct?: Parameters<typeof loadService>[1]): Promise<GivenServiceOptions> => {
    const endGuard = isGuarded ? installGuard() : undefined;
    try {
      return check(await loadService(module, construct));
    } finally {
      endGuard?.();
    }
  };
  if (replayCheck === undefined) {
    return load();
  }
  const { verifiedService } = await import('../cluster/service/mod.ts');
  const { identifyCode } = await import('./member/service-code.ts');
  const refusals: Error[] = [];
  const isWatched = isGuarded && replayCheck.compareResults !== 'off';
  const { service, ...identity } = await identifyCode(String(module.serviceModule), () =>
    load(isWatched ? (make) => watchedConstruction(make, (error) => refusals.push(error)) : undefined),
  );
  const [refusal] = refusals;
  if (refusal !== undefined && replayCheck.compareResults === 'enforce') {
    throw refusal;
  }
  const warning = refusal && new AeronEvent('NOT_DETERMINISTIC', refusal.message);
  return {
    ...service,
    clusteredService: verifiedService(service.clusteredService!, { ...replayCheck, ...identity, warning }),
  };
}
