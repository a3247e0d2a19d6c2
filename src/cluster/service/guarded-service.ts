import { guarded } from '../../platform/guard/mod.ts';
import type { ClusteredService } from './api/clustered-service.ts';
import { libraryOutputRule } from './replay/library-output.ts';

/**
 * Wraps a service so that a callback which does something non-deterministic throws an AeronError NOT_DETERMINISTIC.
 * `onRoleChange`, `onTerminate` and `doBackgroundWork` are not restricted: members call them at different positions of
 * the log, and they must not change the state.
 * @param replayedDir for a tool or a copy: the cluster directory whose log it replays
 */
export function guardedService(service: ClusteredService, replayedDir?: string): ClusteredService {
  const { doBackgroundWork } = service;
  let allowsOutput = (): boolean => true;
  const guard = <Given extends unknown[], Result>(name: string, callback: (...given: Given) => Result) =>
    guarded(name, callback, () => allowsOutput());
  return {
    onStart: guard('onStart', (cluster, image) => {
      allowsOutput = libraryOutputRule(cluster, replayedDir);
      return service.onStart?.(cluster, image);
    }),
    onSessionOpen: guard('onSessionOpen', (...given) => service.onSessionOpen?.(...given)),
    onSessionClose: guard('onSessionClose', (...given) => service.onSessionClose?.(...given)),
    onSessionMessage: guard('onSessionMessage', (...given) => service.onSessionMessage(...given)),
    onTimerEvent: guard('onTimerEvent', (...given) => service.onTimerEvent?.(...given)),
    onTakeSnapshot: guard('onTakeSnapshot', (...given) => service.onTakeSnapshot?.(...given)),
    onNewLeadershipTermEvent: guard('onNewLeadershipTermEvent', (...given) =>
      service.onNewLeadershipTermEvent?.(...given),
    ),
    onRoleChange: (newRole) => service.onRoleChange?.(newRole),
    onTerminate: (cluster) => service.onTerminate?.(cluster),
    ...(doBackgroundWork && { doBackgroundWork: (nowNs) => doBackgroundWork.call(service, nowNs) }),
  };
}
