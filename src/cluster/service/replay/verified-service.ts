import { AgentTerminationError } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { ClusteredService } from '../api/clustered-service.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';
import { ReplayCheck, type ReplayCheckOptions } from './replay-check.ts';

/** Wraps the only service of a member, so that changed code cannot replay the log to other results: see `ReplayCheck`. */
export function verifiedService(service: ClusteredService, options: ReplayCheckOptions): ClusteredService {
  let check: ReplayCheck;
  /** An entry at which the member terminates was not applied, so other code may handle it. */
  const afterError = (name: string, error: unknown): unknown => {
    if (!(error instanceof AgentTerminationError)) {
      check.afterEntry(name, true);
    }
    return error;
  };
  const apply = <Result>(name: string, callback: () => Result): Result => {
    let result: Result;
    try {
      result = callback();
    } catch (error) {
      throw afterError(name, error);
    }
    check.afterEntry(name);
    return result;
  };
  const { doBackgroundWork } = service;
  return {
    onStart(cluster, snapshotImage) {
      const container = cluster as ServiceCluster;
      container.compareResults = options.compareResults ?? 'warn';
      if (options.warning !== undefined) {
        unguarded(() => container.errorHandler(options.warning));
      }
      check = unguarded(() => new ReplayCheck(container, options));
      container.results = check.results;
      try {
        return service.onStart?.(cluster, snapshotImage);
      } catch (error) {
        unguarded(() => check.onStartFailure(error));
        throw error;
      }
    },
    // Does what `apply` does, without allocating a closure.
    onSessionMessage(session, timestamp, buffer, offset, length, header) {
      let result: ReturnType<ClusteredService['onSessionMessage']>;
      check.results.senderId = session && session.id | 0;
      try {
        result = service.onSessionMessage(session, timestamp, buffer, offset, length, header);
      } catch (error) {
        throw afterError('onSessionMessage', error);
      }
      check.afterEntry('onSessionMessage');
      return result;
    },
    onSessionOpen: (...given) => apply('onSessionOpen', () => service.onSessionOpen?.(...given)),
    onSessionClose(session, ...given) {
      try {
        return apply('onSessionClose', () => service.onSessionClose?.(session, ...given));
      } finally {
        check.results.onClosed(session.id | 0);
      }
    },
    onTimerEvent: (...given) => apply('onTimerEvent', () => service.onTimerEvent?.(...given)),
    onNewLeadershipTermEvent(term) {
      check.results.ignoresLogBytes = true;
      return apply('onNewLeadershipTermEvent', () => service.onNewLeadershipTermEvent?.(term));
    },
    onTakeSnapshot(publication) {
      unguarded(() => check.beforeSnapshot());
      const result = service.onTakeSnapshot?.(publication);
      check.results.take(); // A start from this snapshot does not repeat what the callback has sent.
      return result;
    },
    onRoleChange: (role) => service.onRoleChange?.(role),
    onTerminate(cluster) {
      try {
        return service.onTerminate?.(cluster);
      } finally {
        check.close();
      }
    },
    ...(doBackgroundWork && { doBackgroundWork: (nowNs) => doBackgroundWork.call(service, nowNs) }),
  };
}
