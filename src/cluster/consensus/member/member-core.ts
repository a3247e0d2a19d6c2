import { machineClock, NULL_VALUE } from '../../../agrona/internal.ts';
import type { Clock } from '../../../platform/mod.ts';
import type { ConsensusModuleState, Limit } from '../../protocol/mod.ts';
import { ClusterRole } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ActionExecutor } from '../core/action-queue.ts';
import type { ClusterMember } from '../core/cluster-member.ts';
import type { ConsensusCore, Intake, LeaderContact, LogReport } from '../core/consensus-core.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { Health } from '../core/health.ts';
import type { MemberView } from './member-view.ts';
import type { ModuleState } from './module-state.ts';
import type { Roster } from './roster.ts';

/**
 * Connects the pure consensus core to this member: passes events to it with the current time, and performs its actions.
 * The core starts as soon as the member has recovered.
 */
export class MemberCore implements MemberView {
  readonly memberId: number;

  /** Receives the events that arrive before the core has started. */
  onEarlyEvent: ((event: ConsensusEvent) => void) | undefined;
  /** Whether this leader takes no new work, because too many members are stopping. */
  isHeld = false;
  /** Whether the last event was a tick. */
  hasTicked: boolean = false;
  readonly #context: ConsensusModuleContext;
  /** The core leaves out pauses by itself, and needs to know how long a sync has really taken. */
  readonly #clockOfCore: Clock;
  readonly #state: ModuleState;
  readonly #roster: Roster;
  #core: ConsensusCore | undefined;
  #executor: ActionExecutor | undefined;

  constructor(context: ConsensusModuleContext, state: ModuleState, roster: Roster) {
    this.memberId = context.thisMember.id;
    this.#roster = roster;
    this.#context = context;
    this.#clockOfCore = machineClock(context.platform.clock);
    this.#state = state;
  }

  /** @param executor performs the actions of the core */
  begin(core: ConsensusCore, executor: ActionExecutor): void {
    this.#core = core;
    this.#executor = executor;
  }

  /** Passes an event to the core, and performs the resulting actions. */
  readonly step = (event: ConsensusEvent): void => {
    if (this.#core === undefined) {
      this.onEarlyEvent?.(event);
      return;
    }
    this.hasTicked = event.type === 'tick';
    this.#core.step(this.#clockOfCore.nanoTime(), event);
    this.#core.perform(this.#executor!);
    this.#roster.follow(this.#core.membership, this.#core.leaderMemberId);
  };

  /**
   * The position up to which the log may be applied.
   * @param appendPosition the recorded position; -1 when nothing is recorded
   */
  logLimit(appendPosition: number): number {
    return this.#core!.logLimit(appendPosition);
  }

  /** See `AppendLimit.update`. */
  updateAppendLimit(termBufferLength: number): number {
    return this.#core!.updateAppendLimit(termBufferLength);
  }

  get rateShare(): number {
    return this.#core?.rateShare ?? 1;
  }

  /** See `Commit.provenPosition`. */
  get provenPosition(): number {
    return this.#core?.provenPosition ?? 0;
  }

  reportOf(member: ClusterMember): LogReport {
    return this.#core?.reportOf(member) ?? member;
  }

  /** See `ConsensusCore.nextDeadlineNs`. */
  get nextDeadlineNs(): number {
    return this.#core!.nextDeadlineNs - this.#clockOfCore.nanoTime() + this.nowNs;
  }

  /** Available once the core has started. */
  get health(): Health {
    return this.#core!.health;
  }

  get ingressEndpoints(): string {
    return this.#roster.ingressEndpoints;
  }

  get changeProgress(): string {
    return this.#core?.changeProgress ?? '';
  }

  get unterminatedIds(): readonly number[] {
    return this.#core?.unterminatedIds ?? [];
  }

  get role(): ClusterRole {
    return this.#core?.role ?? ClusterRole.FOLLOWER;
  }

  get isLeader(): boolean {
    return this.role === ClusterRole.LEADER;
  }

  get isInElection(): boolean {
    return this.#core?.isInElection ?? true;
  }

  get leaderContact(): LeaderContact {
    return this.#core?.leaderContact ?? 'other';
  }

  /** See `ConsensusCore.isAwaitingRoom`. */
  get isAwaitingRoom(): boolean {
    return this.#core?.isAwaitingRoom === true;
  }

  get leadershipTermId(): number {
    return this.#core?.leadershipTermId ?? NULL_VALUE;
  }

  get leaderMemberId(): number {
    const id = this.#core?.leaderMemberId ?? NULL_VALUE;
    return id === NULL_VALUE ? this.memberId : id;
  }

  /** See `ConsensusCore.followedMemberId`. */
  get followedMemberId(): number {
    return this.#core?.followedMemberId ?? NULL_VALUE;
  }

  get intake(): Intake {
    return this.isHeld ? 'hold' : (this.#core?.intake ?? 'take');
  }

  /** Why the `intake` is not to take new work. */
  get intakeLimit(): Limit {
    const { intake } = this;
    if (intake === 'take') {
      return 'none';
    }
    return intake === 'hold' && (this.isHeld || this.isHandingOver) ? 'handover' : 'full_disk';
  }

  /** See `ConsensusCore.isHandingOver`. */
  get isHandingOver(): boolean {
    return this.#core?.isHandingOver === true;
  }

  get isSnapshotDue(): boolean {
    return this.#core?.isSnapshotDue === true;
  }

  get defersSnapshots(): boolean {
    return this.#core?.defersSnapshots === true;
  }

  /** See `Leadership.keepsLog`. */
  get keepsLog(): boolean {
    return this.#core?.keepsLog === true;
  }

  get offersCopies(): boolean {
    return this.#core?.offersCopies === true;
  }

  get state(): ConsensusModuleState {
    return this.#state.value;
  }

  get nowNs(): number {
    return this.#context.platform.clock.nanoTime();
  }

  get time(): bigint {
    return this.#context.clock.time();
  }
}
