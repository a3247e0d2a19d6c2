import { firstNewest } from '../kit/definition/mod.ts';
import { type Service, serviceModuleOf } from '../kit/mod.ts';
import { moduleUrl, type ServiceModule } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';

/** Loads the service that a module exports, which may be one of `defineService`. */
export async function serviceOf(path: string): Promise<ServiceModule> {
  const url = moduleUrl(path);
  const definition = await definitionIn(path);
  return definition === undefined ? { serviceModule: url } : serviceModuleOf(url, definition.name);
}

/** As `serviceOf`, but a kit service terminates if it contradicts the leader's digests in the log. */
export async function verifyingServiceOf(path: string): Promise<ServiceModule> {
  const service = await serviceOf(path);
  return service.serviceArguments === undefined
    ? service
    : { ...service, serviceArguments: [...service.serviceArguments, { options: { verifies: 'backup' } }] };
}

/** Returns the service of aeron-ts/kit that a module without a default export has; undefined if there is none. */
export async function definitionIn(path: string): Promise<Service | undefined> {
  const exports: Readonly<Record<string, Service | undefined>> = await import(moduleUrl(path)).catch((error: Error) => {
    throw new AeronError('CONFIGURATION', `--service ${path} cannot be loaded: ${error.message}`);
  });
  const defined = Object.values(exports).filter((each) => each?.commands !== undefined && each.name !== undefined);
  return exports['default'] === undefined ? firstNewest(defined as Service[]) : undefined;
}

/** As `definitionIn`, where only a service of the kit will do. */
export async function kitServiceIn(path: string): Promise<Service> {
  const definition = await definitionIn(path);
  if (definition === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `--service ${path} has no named export of defineService(); name the module of the definition`,
    );
  }
  return definition;
}
