import { findOption } from '../../agrona/internal.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../../cluster/consensus/mod.ts';
import { Members } from '../../cluster/protocol/mod.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import { serviceModuleOf } from '../../kit/mod.ts';
import { moduleUrl, type Properties, type ServiceModule, withProperties } from '../../launch/internal.ts';
import { defaultPlatform } from '../../platform/mod.ts';

const { clusterMembers } = CONSENSUS_MODULE_OPTIONS;
/** Options of other components that an aeron-ts/kit service uses. */
export const OWN_OPTIONS = [{ clusterMembers }];

/**
 * Wraps an aeron-ts/kit service for a container of any consensus module. As with `serve`, the determinism guard is
 * enabled, unless the properties disable it. If the properties list the members, these compare their state.
 */
export function definedService(path: string, properties: Properties): ServiceModule {
  const platform = withProperties(defaultPlatform(), properties);
  const members = findOption({ clusterMembers }, 'clusterMembers', {}, platform);
  return {
    ...serviceModuleOf(moduleUrl(path), undefined, members === undefined ? [] : ingressEndpointsOf(members)),
    determinismGuard: findOption(SERVICE_OPTIONS, 'determinismGuard', {}, platform) ?? true,
  };
}

/** Returns the first endpoint of each member in '0,a:9000,...|1,b:9000,...'; none if the ids are not 0, 1, 2, ... */
function ingressEndpointsOf(members: string): string[] {
  const all = Members.parse(members).all.toSorted((a, b) => a.id - b.id);
  return all.every(({ id }, index) => id === index) ? all.map(({ endpoints }) => endpoints.ingress) : [];
}
