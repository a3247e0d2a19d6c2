import type { ServiceModule } from '../launch/internal.ts';

/**
 * Describes a service for a worker thread, which imports `module` and selects the definition by its name. Without a
 * name, it uses the first definition.
 * @param ingressEndpoints the client endpoints of the members, in the order of their ids; used to compare the state of
 *   the members: ['a:9000', 'b:9000', 'c:9000']
 */
export function serviceModuleOf(
  module: string,
  name: string | undefined,
  ingressEndpoints: readonly string[] = [],
): ServiceModule {
  return {
    serviceModule: new URL('./service-in-thread.js', import.meta.url),
    serviceArguments: [module, name, ingressEndpoints],
  };
}
