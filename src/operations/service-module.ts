import { isReleaseFile, loadRelease, readRelease } from '../kit/code/release/mod.ts';
import { firstNewest } from '../kit/definition/mod.ts';
import { type Service, serviceModuleOf } from '../kit/mod.ts';
import { moduleUrl, type ServiceModule } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';

/**
 * Loads the service that a module or a release exports, which may be one of `defineService`.
 * @param standby set if the log comes from the network. Its code then runs only if there are credentials.
 */
export function serviceOf(
  path: string,
  standby?: { readonly credentials: string | undefined },
): Promise<ServiceModule> {
  return serviceWith(path, { policy: standby ? { ...standby, isStandby: true } : { isTool: true } });
}

async function serviceWith(path: string, thread: object): Promise<ServiceModule> {
  const url = moduleUrl(path);
  const definition = await definitionIn(path);
  return definition === undefined
    ? { serviceModule: url }
    : { ...serviceModuleOf(url, definition.name), serviceArguments: [url, definition.name, [], thread] };
}

/** As `serviceOf`, but a kit service terminates if it contradicts the leader's digests in the log. */
export function verifyingServiceOf(path: string, runningCallDirectory: string): Promise<ServiceModule> {
  return serviceWith(path, { policy: { isTool: true }, options: { role: 'restore check' }, runningCallDirectory });
}

/** Returns the service of aeron-ts/kit that a module exports; undefined if there is none, or its default export is anything else. */
export async function definitionIn(path: string): Promise<Service | undefined> {
  if (isReleaseFile(path)) {
    return loadRelease(readRelease(path, nativePlatform().files));
  }
  const exports: Readonly<Record<string, Service | undefined>> = await import(moduleUrl(path)).catch((error: Error) => {
    throw new AeronError('CONFIGURATION', `--service ${path} cannot be loaded: ${error.message}`);
  });
  const defined = Object.values(exports).filter((each) => each?.commands !== undefined && each.name !== undefined);
  const main = exports['default'];
  const isOfKit =
    main === undefined || (typeof main === 'object' && defined.includes(main) && !('onSessionMessage' in main));
  return isOfKit ? firstNewest(defined as Service[]) : undefined;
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
