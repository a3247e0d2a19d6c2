import { MIB, MILLISECOND_NS } from '../../agrona/internal.ts';
import { ClusterControlToggle } from '../../cluster/protocol/mod.ts';
import { ClusterRole, snapshotPositions } from '../../cluster/service/mod.ts';
import type { Checks } from './divergence/checks.ts';
import type { HostParts } from './parts.ts';
import type { Snapshots } from './snapshots.ts';
import { StopPhase, type StopSignal } from './stop-signal.ts';

/** Clients do not notice when a leader encodes a state of this length itself. */
const SMALL_STATE_LENGTH = MIB;
const POLL_INTERVAL_NS = 20 * MILLISECOND_NS;
/** Members whose announcements are this close in the log are stopping together. No member restarts that fast. */
const TOGETHER_MS = 200;
/** How long the leader waits for the other members to stop too. */
const GRACE_NS = 400 * MILLISECOND_NS;
/** The time after which a member stops without a snapshot if commands keep arriving. */
const BUSY_NS = 1000 * MILLISECOND_NS;
/** The same while it expects a snapshot that shortens its replay. */
const AWAITED_NS = 10 * BUSY_NS;

/**
 * Gets a snapshot taken before a member stops, so that its next start replays no call, and can have other code.
 *
 *     all members are stopping             ─▶ the leader shuts the cluster down with a snapshot
 *     some are, and no commands arrive     ─▶ the leader requests a snapshot: the others may be stopped next
 *     some are, and commands keep arriving ─▶ a snapshot only if it saves a long replay, because it is out of date at once
 */
export class GracefulStop {
  readonly #p: HostParts;
  readonly #checks: Checks;
  readonly #snapshots: Snapshots;
  readonly #signal: StopSignal;
  /** The cluster time of the last announcement, by member id. */
  readonly #announcedMs = new Map<number, number>();
  #isAnnounced = false;
  #nextNs = -Infinity;
  #stoppingNs = Infinity;
  /** The position of the log when this member began to stop. */
  #stoppingAt = Infinity;
  /** The first and the last time at which some member was stopping, in the latest series of announcements. */
  #firstStopNs = 0;
  #lastStopNs = -Infinity;
  /** The last change that this has seen, and when. */
  #changedAt = 0;
  #changedNs = 0;

  constructor(parts: HostParts, checks: Checks, snapshots: Snapshots, signal: StopSignal) {
    this.#p = parts;
    this.#checks = checks;
    this.#snapshots = snapshots;
    this.#signal = signal;
    snapshots.onBegin = () => Atomics.compareExchange(signal, 0, StopPhase.REQUESTED, StopPhase.SNAPSHOT_BEGUN);
  }

  /** Called when the log has the announcement of a member that is stopping. */
  onAnnouncement(memberId: number, nowMs: number): void {
    if (this.#p.cluster.role === ClusterRole.LEADER) {
      this.#announcedMs.set(memberId, nowMs);
      this.#isAnnounced = true;
      this.#shutDownIfAllStop((id) => nowMs - (this.#announcedMs.get(id) ?? -Infinity) <= TOGETHER_MS);
    }
  }

  poll(nowNs: number): void {
    if (nowNs < this.#nextNs) {
      return;
    }
    this.#nextNs = nowNs + POLL_INTERVAL_NS;
    const isStopping = this.#isStopping;
    if (!isStopping && !this.#isAnnounced) {
      return;
    }
    this.#isAnnounced = false;
    const { cluster } = this.#p;
    const { isInDoubt, watch } = this.#checks;
    const changedAt = Math.max(this.#checks.changedAt, this.#checks.migratedAt);
    if (changedAt !== this.#changedAt) {
      this.#changedAt = changedAt;
      this.#changedNs = nowNs;
    }
    this.#firstStopNs = nowNs - this.#lastStopNs > BUSY_NS ? nowNs : this.#firstStopNs;
    this.#lastStopNs = nowNs;
    const { begunAt, isCheaperThanReplay } = this.#snapshots;
    const hasBegun = begunAt >= changedAt;
    if (isStopping) {
      this.#stoppingNs = Math.min(this.#stoppingNs, nowNs);
      this.#snapshots.isUrgent =
        cluster.role !== ClusterRole.LEADER || this.#p.upgrade.core.stateLength < SMALL_STATE_LENGTH;
      this.#stoppingAt = Math.min(this.#stoppingAt, cluster.logPosition);
      const takenAt = snapshotPositions(cluster).at(-1) ?? 0;
      const isWriting = begunAt > Math.max(takenAt, this.#stoppingAt);
      const isAwaited = isWriting || (isCheaperThanReplay && nowNs - this.#changedNs < BUSY_NS);
      const isBusy = !hasBegun && this.#changedNs - this.#stoppingNs >= (isAwaited ? AWAITED_NS : BUSY_NS);
      if (isBusy || isInDoubt || takenAt >= changedAt) {
        Atomics.store(this.#signal, 0, StopPhase.READY);
        return;
      }
      Atomics.store(this.#signal, 0, hasBegun || isAwaited ? StopPhase.SNAPSHOT_BEGUN : StopPhase.REQUESTED);
    }
    if (isStopping && !hasBegun) {
      watch?.announceStop();
      this.#shutDownIfAllStop((id) => id === cluster.memberId);
    }
    const sinceNs = isCheaperThanReplay ? Math.min(this.#firstStopNs, this.#changedNs) : this.#changedNs;
    if (!hasBegun && cluster.role === ClusterRole.LEADER && nowNs - sinceNs >= GRACE_NS) {
      this.#snapshots.request();
    }
  }

  get #isStopping(): boolean {
    const phase = Atomics.load(this.#signal, 0);
    return phase === StopPhase.REQUESTED || phase === StopPhase.SNAPSHOT_BEGUN;
  }

  #shutDownIfAllStop(isStopping: (memberId: number) => boolean): void {
    const { cluster, members } = this.#p;
    if (this.#isStopping && cluster.role === ClusterRole.LEADER) {
      members.read(cluster);
      if (members.ids.every(isStopping)) {
        this.#snapshots.request(ClusterControlToggle.SHUTDOWN);
      }
    }
  }
}
