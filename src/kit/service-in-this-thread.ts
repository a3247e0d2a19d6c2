import { heap, watchdog } from '../launch/internal.ts';
import type { AnyService } from './definition/mod.ts';
import { KitService, RunningCall } from './host/mod.ts';
import { releaseStoreOf } from './member-releases.ts';
import type { MemberThread } from './service-in-thread.ts';

/** Hosts a service on the event loop. This is a separate file so that a member with a worker thread loads the host only there. */
export function serviceInThisThread(
  service: AnyService,
  ingressEndpoints: readonly string[],
  { options, policy }: MemberThread,
): KitService {
  return new KitService(service, ingressEndpoints, undefined, {
    ...options,
    heap,
    watchdog,
    observers: [new RunningCall(options.directory!)],
    releases: releaseStoreOf({ ...policy }),
  });
}
