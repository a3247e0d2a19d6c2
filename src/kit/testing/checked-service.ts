import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  type CopiedState,
  continueDuringSnapshots,
  guardedService,
} from '../../cluster/service/mod.ts';
import { type Draw, InvariantError } from '../../simulation/internal.ts';
import type { AnyService } from '../definition/mod.ts';
import { areEqual } from '../encoding/mod.ts';
import { CHECK_TIMER_ID, decodeMessage, KitService, type ReleaseSource, WHOLE_STATE } from '../host/mod.ts';
import { holdPages, snapshotDifference } from '../table/mod.ts';
import type { Entry, Reference } from './reference.ts';
import { withPrincipal } from './simulated-deploy.ts';
import { SimulatedThread } from './simulated-thread.ts';

/** Connects the services of a simulation with its checks. */
export interface Inspection {
  readonly reference: Reference;
  /** The client endpoints of the members, through which those with two versions agree on the switch. */
  readonly ingressEndpoints: readonly string[];
  readonly releases?: ReleaseSource | undefined;
  /** Called when a check has failed. */
  fail(error: unknown): void;
  onSnapshot(member: number, position: number): void;
}

/**
 * Creates a member's service whose state is compared with the reference after each log entry.
 * @param slowQueries decides which queries take long; undefined if none do
 */
export function checkedService(
  service: AnyService,
  member: number,
  inspection: Inspection,
  slowQueries?: Draw,
): ClusteredService {
  const { reference, ingressEndpoints } = inspection;
  let cluster: Cluster;
  const answer: KitService['answer'] = (asked) => {
    if (asked === WHOLE_STATE) {
      inspection.onSnapshot(member, cluster.logPosition);
    } else if (typeof asked === 'object' && 'question' in asked) {
      const nowMs = Math.max(asked.entry.nowMs, Number(cluster.time));
      reference.answerLater(cluster.logPosition, asked.question, { ...asked.entry, nowMs });
    }
    return kit.answer(asked);
  };
  const nowNs = () => cluster.aeron.context.platform.clock.nanoTime();
  const thread = slowQueries && new SimulatedThread(slowQueries, nowNs, () => ({ answer }));
  const kit = new KitService(service, service.previous === undefined ? [] : ingressEndpoints, thread, {
    hasPlainCursors: true,
    releases: inspection.releases,
    observers: [
      {
        onRead: (...read) => {
          try {
            reference.read(...read);
          } catch (error) {
            inspection.fail(error);
          }
        },
      },
    ],
  });
  const compare = (timestamp: bigint, message: Entry, session?: ClientSession) => {
    try {
      const expected = reference.after(cluster.logPosition, Number(timestamp), message, session);
      const { replicated } = kit;
      if (!areEqual(replicated, expected.bytes)) {
        const pages = holdPages(kit.core.state.tables.values());
        const where = snapshotDifference({ bytes: replicated, pages }, expected);
        throw new InvariantError(
          `member ${member} has a different state than its log entries produce: ${where}. Handlers may depend only on ` +
            'state, input and context: any other data is lost when a member restarts, and differs between members',
        );
      }
    } catch (error) {
      inspection.fail(error);
    }
  };
  return guardedService({
    ...guardedService(kit),
    onStart(started, snapshotImage) {
      cluster = started;
      kit.onStart(cluster, snapshotImage);
      // With tables, a member may write its snapshot in the background without asking a copy.
      const { copyState } = cluster as Cluster & { readonly copyState?: () => CopiedState | undefined };
      if (copyState !== undefined) {
        continueDuringSnapshots(cluster, () => {
          if (kit.core.state.tables.size > 0) {
            inspection.onSnapshot(member, cluster.logPosition);
          }
          return copyState();
        });
      }
    },
    onSessionMessage(given, timestamp, buffer, offset, length) {
      const session = withPrincipal(given);
      const message = decodeMessage(buffer, offset, length, kit.core.rules);
      kit.onSessionMessage(session, timestamp, buffer, offset, length);
      if (message !== undefined && message.kind !== 'digest') {
        compare(timestamp, message, session);
      }
    },
    onTimerEvent(correlationId, timestamp) {
      kit.onTimerEvent(correlationId, timestamp);
      compare(timestamp, { kind: correlationId === CHECK_TIMER_ID ? 'check' : 'timers' });
    },
    onNewLeadershipTermEvent(term) {
      kit.onNewLeadershipTermEvent(term);
      if (inspection.releases === undefined) {
        // The member may not have settled its version yet.
        reference.after(cluster.logPosition, Number(term.timestamp), { kind: 'term' });
      } else {
        compare(term.timestamp, { kind: 'term' });
      }
    },
    onTakeSnapshot(publication) {
      inspection.onSnapshot(member, cluster.logPosition);
      kit.onTakeSnapshot(publication);
    },
  });
}
