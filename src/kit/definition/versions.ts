import type { AnyService, Service } from './service.ts';

/** Returns a definition and all that it has as `previous`, the newest first. */
export function versionsOf(service: Service): readonly AnyService[] {
  return [service as AnyService, ...(service.previous === undefined ? [] : versionsOf(service.previous))];
}

/** Returns a definition in which each version is replaced, the newest first. */
export function mapVersions(service: Service, replace: (version: AnyService) => AnyService): AnyService {
  return { ...replace(service as AnyService), previous: service.previous && mapVersions(service.previous, replace) };
}

/** Returns the first of some definitions that no other one has as an earlier version. */
export function firstNewest<S extends Service>(services: readonly S[]): S | undefined {
  const earlier = new Set<Service>(services.flatMap((service) => versionsOf(service).slice(1)));
  return services.find((service) => !earlier.has(service));
}
