import type { AnyService, Service } from './service.ts';

/** Returns a definition and all that it has as `previous`, the newest first. */
export function versionsOf(service: Service): readonly AnyService[] {
  return [service as AnyService, ...(service.previous === undefined ? [] : versionsOf(service.previous))];
}

/** Returns the first of some definitions that no other one has as an earlier version. */
export function firstNewest<S extends Service>(services: readonly S[]): S | undefined {
  const earlier = new Set<Service>(services.flatMap((service) => versionsOf(service).slice(1)));
  return services.find((service) => !earlier.has(service));
}
