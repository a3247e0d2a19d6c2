import { AeronError, AtomicCounter, block, MIB, SECOND_NS } from '../../agrona/internal.ts';
import type { ExclusivePublication } from '../../client/internal.ts';
import { ClusterControlToggle, findClusterCounter } from '../../cluster/protocol/mod.ts';
import { ClusterRole, type CopiedState, continueDuringSnapshots } from '../../cluster/service/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import { hashOf } from '../encoding/mod.ts';
import { describeTables, lengthOfTables, type Page } from '../table/mod.ts';
import { type CapturedState, captureState, type EncodedState, isCheapToCapture } from './captured-state.ts';
import { copiedState } from './copied-state.ts';
import type { Checks } from './divergence/checks.ts';
import { writeSnapshot } from './machine/snapshot-stream.ts';
import type { HeldPages } from './page-holds.ts';
import type { HostParts } from './parts.ts';
import type { Copy } from './service-thread.ts';
import type { Statistics } from './statistics/statistics.ts';

/** A copy and a restarted member run all handlers since the last snapshot again. On a busy day, that can take hours. */
const LONG_REPLAY_NS = 3 * SECOND_NS;
/** After a switch, members move and collect pages. A snapshot waits a second for this many bytes of tables, or calls would queue. */
const SETTLED_PER_SECOND = 100 * MIB;

/** Takes the snapshots of a member, or lets a copy take them. */
export class Snapshots {
  /** Whether a start from the last snapshot would still need older code. */
  isDue = false;
  /** The position of the last snapshot that was begun, and is not known to have failed. */
  begunAt = 0;
  /** Whether the member waits for the snapshot in order to stop. It is faster than a copy. */
  isUrgent = false;
  onBegin: (() => void) | undefined;
  readonly #p: HostParts;
  readonly #checks: Checks;
  readonly #encode: () => EncodedState;
  readonly #statistics: Statistics | undefined;
  /** `Statistics.replayableNs` when the last snapshot was begun. */
  #coveredNs = 0;
  /** The time of the cluster from which a snapshot that is due may be requested. */
  #settledMs: number = 0;
  /** False while a copy is at work, and after one has failed. */
  #canCopy = true;
  /** Whether the snapshot of a copy that differed still has to be replaced. */
  #mustRepeat = false;
  /** The pages of the snapshot that is being taken in the background. */
  #held: HeldPages | undefined;

  constructor(parts: HostParts, checks: Checks, encode: () => EncodedState, statistics: Statistics | undefined) {
    this.#p = parts;
    this.#statistics = statistics;
    this.#checks = checks;
    this.#encode = encode;
    continueDuringSnapshots(
      parts.cluster,
      () => this.#copy(),
      () => this.#releasePages(),
    );
  }

  /** Whether a snapshot would save a long replay, and this member can take it without a noticeable pause. */
  get isCheaperThanReplay(): boolean {
    return (
      (this.#statistics?.replayableNs ?? 0) - this.#coveredNs >= LONG_REPLAY_NS &&
      isCheapToCapture(this.#p.upgrade.core)
    );
  }

  /** Asks the consensus module of this member for a snapshot, as `cluster-tool` does. Returns false unless it leads and is free. */
  request(toggle: number = ClusterControlToggle.SNAPSHOT): boolean {
    const { aeron, context } = this.#p.cluster;
    const { countersReader } = aeron;
    const id = findClusterCounter(countersReader, AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID, context.clusterId);
    const { NEUTRAL } = ClusterControlToggle;
    return id !== undefined && new AtomicCounter(countersReader.valuesBuffer, id).compareAndSet(NEUTRAL, toggle);
  }

  onSwitch(nowMs: number): void {
    this.#settledMs = nowMs + 1000 * Math.floor(lengthOfTables(this.#p.upgrade.core.state.tables) / SETTLED_PER_SECOND);
  }

  /** Must be called only on the leader. */
  requestIfDue(nowMs: number): void {
    this.isDue &&= nowMs < this.#settledMs || this.#checks.isInDoubt || !this.request();
  }

  poll(): void {
    this.#mustRepeat &&= this.#p.cluster.role === ClusterRole.LEADER && !this.request();
  }

  take(publication: ExclusivePublication): void {
    const { logPosition, idleStrategy } = this.#p.cluster;
    this.#begin();
    const state = this.#encode();
    this.#onTaken(logPosition, state);
    const held = this.#p.holds.hold(this.#p.upgrade.core);
    try {
      block(writeSnapshot(state.header, state.bytes, publication, held.pages), idleStrategy);
    } finally {
      held.release();
    }
  }

  /** Returns undefined if the member has to take the snapshot itself. */
  #copy(): CopiedState | undefined {
    const { cluster, thread, upgrade } = this.#p;
    const { changedAt, provenAt } = this.#checks.proof;
    if (provenAt < changedAt) {
      this.#begin();
      return this.#whenProven(cluster.logPosition, changedAt, this.#encode(), this.#holdPages());
    }
    upgrade.follow();
    // A copy could not prove that its migration had the same result.
    const isFreshlyMigrated = upgrade.isOrigin && upgrade.phase !== 'new';
    const { state } = upgrade.core;
    const hasCopy =
      this.#canCopy &&
      !this.isUrgent &&
      !isFreshlyMigrated &&
      thread !== undefined &&
      thread.lackOfMemory() === undefined;
    if (this.isCheaperThanReplay || (state.tables.size > 0 && (isCheapToCapture(upgrade.core) || !hasCopy))) {
      this.#begin();
      return this.#byItself(cluster.logPosition, captureState(upgrade.core), this.#holdPages());
    }
    if (!hasCopy) {
      return undefined;
    }
    this.#begin();
    return this.#byCopy(
      thread.openCopy(true),
      cluster.logPosition,
      hashOf(describeTables(state.tables), 0),
      this.#holdPages(),
    );
  }

  #holdPages(): Page[] {
    this.#held = this.#p.holds.hold(this.#p.upgrade.core);
    return this.#held.pages;
  }

  #releasePages(): void {
    this.#held?.release();
    this.#held = undefined;
  }

  *#byItself(position: number, state: CapturedState, pages: Page[]): CopiedState {
    this.#onTaken(position, state);
    yield;
    const bytes = yield* state.bytes;
    return (publication, check) => writeSnapshot(state.header, bytes, publication, pages, check);
  }

  *#byCopy(copy: Copy, position: number, tablesHash: number, pages: Page[]): CopiedState {
    this.#canCopy = false;
    const onState = (state: EncodedState): void => {
      if (state.tablesHash !== tablesHash) {
        throw new AeronError('COPY_DIFFERS', 'its tables differ from those of the member');
      }
      this.#canCopy = true;
      this.#checkDoubt();
      this.#onTaken(position, state);
    };
    try {
      return yield* copiedState(copy, position, onState, pages);
    } catch (error) {
      this.begunAt = this.begunAt === position ? 0 : this.begunAt;
      this.#mustRepeat = AeronError.is(error) && AeronError.hasCode(error.cause, 'COPY_DIFFERS');
      throw error;
    }
  }

  /** On a standby: holds a snapshot back until a digest of the leader has confirmed its last change. */
  *#whenProven(position: number, changedAt: number, { header, bytes, hash }: EncodedState, pages: Page[]): CopiedState {
    while (this.#checks.proof.provenAt < changedAt) {
      yield;
    }
    this.#checks.onSnapshot(position, hash);
    return (publication, check) => writeSnapshot(header, bytes, publication, pages, check);
  }

  #onTaken(position: number, { header, hash }: Pick<EncodedState, 'header' | 'hash'>): void {
    const { service, releases } = this.#p.upgrade.core;
    this.isDue &&= header.serviceVersion !== service.version || position < (releases.active?.position ?? 0);
    this.#checks.onSnapshot(position, hash);
  }

  /** @throws AeronError MEMBERS_DIFFER, OTHER_VERSION when the state of this member may be wrong */
  #begin(): void {
    const other = this.#p.upgrade.follow();
    const { name, version } = this.#p.upgrade.core.service;
    if (other !== undefined) {
      throw new AeronError(
        'OTHER_VERSION',
        `service '${name}' takes no snapshot, because this member has version ${version}, and the log version ${other}`,
      );
    }
    this.#checkDoubt();
    this.begunAt = this.#p.cluster.logPosition;
    this.#coveredNs = this.#statistics?.replayableNs ?? 0;
    this.#p.copies?.retire(); // The log before the snapshot may be purged.
    this.onBegin?.();
  }

  #checkDoubt(): void {
    if (this.#checks.isInDoubt) {
      throw new AeronError(
        'MEMBERS_DIFFER',
        `service '${this.#p.program.name}' takes no snapshot, because its state differs from that of other members: see the error log`,
      );
    }
  }
}
