import type { ErrorHandler } from '../../../agrona/internal.ts';
import type { ClusterEventLog } from '../../../events/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { ChangeRequests } from './change-requests.ts';
import type { ControlRequests } from './control-requests.ts';
import type { MemberView } from './member-view.ts';
import type { ModuleState } from './module-state.ts';
import type { Roster } from './roster.ts';

/** The services that all components of a member share. */
export interface MemberBase {
  readonly changes: ChangeRequests;
  readonly controls: ControlRequests;
  readonly context: ConsensusModuleContext;
  /** undefined when events are not logged. */
  readonly events: ClusterEventLog | undefined;
  readonly report: ErrorHandler;
  readonly roster: Roster;
  readonly state: ModuleState;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly view: MemberView;
}
