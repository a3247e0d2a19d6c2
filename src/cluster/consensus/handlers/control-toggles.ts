import type { AtomicCounter, Procedure } from '../../../agrona/internal.ts';
import { ClusterAction } from '../../codecs/mod.ts';
import {
  ClusterActionFlags,
  ClusterControlToggle,
  ConsensusModuleState,
  NodeControlToggle,
} from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { MemberView } from '../member/member-view.ts';
import type { ModuleState } from '../member/module-state.ts';
import type { ProcedureQueue } from '../member/procedure-queue.ts';
import type { ReplicatedState } from '../replicated/replicated-state.ts';
import type { Services } from '../services/services.ts';
import type { SnapshotTaker } from '../snapshots/snapshot-taker.ts';

export interface ControlTogglesParts {
  readonly view: MemberView;
  readonly context: Pick<ConsensusModuleContext, 'snapshotsInBackground'>;
  readonly state: ModuleState;
  readonly controlToggle: AtomicCounter;
  readonly nodeControlToggle: AtomicCounter;
  readonly log: LogPublisher;
  readonly replicated: ReplicatedState;
  readonly sessions: ClientSessions;
  readonly services: Services;
  readonly snapshots: SnapshotTaker;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  /** Runs the procedures for requests to one member. */
  readonly background: ProcedureQueue;
  readonly replicateStandbySnapshots: () => Procedure<void>;
  readonly validateRecordingLog: () => Procedure<void>;
}

/**
 * Carries out the requests that operators make through the two toggle counters, that of the cluster and that of this
 * member. When a snapshot is due, the leader makes the request for it itself.
 */
export class ControlToggles {
  readonly #p: ControlTogglesParts;

  constructor(parts: ControlTogglesParts) {
    this.#p = parts;
  }

  /** Checks the toggle of the cluster, which is only for its leader. Returns 1 when there was a request. */
  checkCluster(): number {
    const { controlToggle, sessions, state } = this.#p;
    const request = controlToggle.get();
    if (state.is(ConsensusModuleState.SUSPENDED)) {
      if (request === ClusterControlToggle.RESUME && this.#append(ClusterAction.RESUME)) {
        // The keep-alives of clients were not read meanwhile.
        sessions.updateTimeOfLastActivity();
        state.set(ConsensusModuleState.ACTIVE, 'ClusterControl.RESUME');
        controlToggle.set(ClusterControlToggle.NEUTRAL);
        return 1;
      }
      return 0;
    }
    return state.is(ConsensusModuleState.ACTIVE) ? this.#onRequest(request) : 0;
  }

  /** Checks the toggle of this member. Returns 1 when there was a request. */
  checkNode(): number {
    const { background, nodeControlToggle } = this.#p;
    const request = nodeControlToggle.get();
    if (request === NodeControlToggle.REPLICATE_STANDBY_SNAPSHOT) {
      background.add(this.#p.replicateStandbySnapshots());
    } else if (request === NodeControlToggle.VALIDATE_RECORDING_LOG) {
      background.add(this.#p.validateRecordingLog());
    } else {
      return 0;
    }
    nodeControlToggle.set(NodeControlToggle.NEUTRAL);
    return 1;
  }

  #onRequest(request: number): number {
    const { context, controlToggle, log, services, snapshots, state, step, view } = this.#p;
    switch (request) {
      case ClusterControlToggle.NEUTRAL:
        return view.isSnapshotDue && controlToggle.compareAndSet(request, ClusterControlToggle.SNAPSHOT) ? 1 : 0;
      case ClusterControlToggle.SUSPEND:
        if (this.#append(ClusterAction.SUSPEND)) {
          state.set(ConsensusModuleState.SUSPENDED, 'ClusterControl.SUSPEND');
        }
        return 1;
      case ClusterControlToggle.SNAPSHOT: {
        if (snapshots.isUnfinished || view.defersSnapshots) {
          return 0;
        }
        const { DEFAULT, STANDBY_SNAPSHOT } = ClusterActionFlags;
        if (this.#append(ClusterAction.SNAPSHOT, context.snapshotsInBackground ? STANDBY_SNAPSHOT : DEFAULT)) {
          snapshots.begin('ClusterControl.SNAPSHOT', view.leadershipTermId);
        }
        return 1;
      }
      case ClusterControlToggle.STANDBY_SNAPSHOT:
        if (context.snapshotsInBackground) {
          return this.#onRequest(ClusterControlToggle.SNAPSHOT);
        }
        if (this.#append(ClusterAction.SNAPSHOT, ClusterActionFlags.STANDBY_SNAPSHOT)) {
          controlToggle.set(ClusterControlToggle.NEUTRAL);
        }
        return 1;
      case ClusterControlToggle.SHUTDOWN:
        if (this.#append(ClusterAction.SNAPSHOT)) {
          const logPosition = log.position;
          step({ type: 'terminateCluster', logPosition });
          snapshots.begin('ClusterControl.SHUTDOWN', view.leadershipTermId, logPosition);
        }
        return 1;
      case ClusterControlToggle.ABORT: {
        const logPosition = log.position;
        step({ type: 'terminateCluster', logPosition });
        services.terminate(logPosition);
        state.set(ConsensusModuleState.TERMINATING, 'ClusterControl.ABORT');
        return 1;
      }
      default:
        return 0;
    }
  }

  /** Appends an action to the log. If an election removes it from the log, the previous state is restored. */
  #append(action: ClusterAction, flags: number = ClusterActionFlags.DEFAULT): boolean {
    const { context, log, replicated, state, view } = this.#p;
    if (!log.appendClusterAction(view.leadershipTermId, view.time, action, flags)) {
      return false;
    }
    if (flags === ClusterActionFlags.DEFAULT || context.snapshotsInBackground) {
      replicated.onAction(log.position, state.value);
    }
    return true;
  }
}
