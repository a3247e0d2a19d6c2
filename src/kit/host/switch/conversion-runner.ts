import { MIB, MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { hasBacklog } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { Deploy, DeployFailure, TablePlan } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import type { Conversions } from './conversions.ts';
import { ConversionState } from './member-progress.ts';
import { switchFailure } from './state-check.ts';

/** A slice is as long as the time since the last one, within these limits. So calls get half of the thread. */
const MIN_SLICE_NS = 2 * MILLISECOND_NS;
const MAX_SLICE_NS = 10 * MILLISECOND_NS;
/** While calls are waiting, only one short slice runs in this time. */
const BUSY_INTERVAL_NS = 20 * MILLISECOND_NS;
/** With more written rows than this to follow, slices have their maximum length, or the conversion might never catch up. */
const MAX_STALE_ROWS = 4096;
/** Ends a slice where time stands still, as in a simulation. */
const MAX_STEPS = 128;
const MEMORY_CHECK_NS = SECOND_NS / 4;
/** What the calls and the garbage of a conversion may need between two checks. */
const MEMORY_MARGIN = 32 * MIB;
/** The pages that a switch has replaced are freed within this time. */
const SWEPT_NS = 2 * SECOND_NS;
const LOOP_MS = 8000;
const LOOPING: DeployFailure = {
  code: 'UPGRADE_FAILED',
  message: `converting a few rows took more than ${LOOP_MS / 1000} s; look for an endless loop in the step and the schema`,
};

/** Advances the `Conversions` of a member between calls, within its memory. */
export class ConversionRunner {
  /** Why the last ones have ended. */
  failure: DeployFailure | undefined;
  /** The time that they have taken. */
  workMs: number = 0;
  readonly #p: HostParts;
  #endNs: number = -Infinity;
  #checkedNs: number = -Infinity;

  constructor(parts: HostParts) {
    this.#p = parts;
  }

  get conversions(): Conversions | undefined {
    return this.#p.upgrade.conversions;
  }

  /** For the digest of this member. */
  get state(): number {
    const { conversions } = this;
    if (this.failure !== undefined) {
      return ConversionState.FAILED;
    }
    return conversions?.isReady ? ConversionState.READY : ConversionState.BEGUN + (conversions?.percent ?? 0);
  }

  /** Keeps the conversions of a dry run if they fit. */
  start(deploy: Deploy, plan: TablePlan, isCompared: boolean): void {
    const { upgrade } = this.#p;
    if (this.conversions?.isFor(upgrade.core, deploy.hash, plan)) {
      return;
    }
    this.stop();
    this.#attempt(() => {
      upgrade.conversions = upgrade.newConversions(deploy, plan, isCompared);
    });
  }

  stop(): void {
    this.conversions?.close();
    this.#p.upgrade.conversions = undefined;
    if (this.#p.heap?.endConversion !== undefined) {
      this.#p.heap.endConversion = undefined;
    }
    this.failure = undefined;
    this.workMs = 0;
    this.#checkedNs = -Infinity;
  }

  /** Works for a slice, if one is due. Returns 1 if it has converted rows. */
  poll(): number {
    const { conversions } = this;
    const { cluster, heap, upgrade } = this.#p;
    if (conversions === undefined) {
      if (heap?.convertedLength && this.#nowNs() - this.#endNs > SWEPT_NS) {
        heap.convertedLength = 0;
      }
      return 0;
    }
    const startNs = this.#nowNs();
    const isBusy = hasBacklog(cluster);
    const restedNs = startNs - this.#endNs;
    if (restedNs < (isBusy ? BUSY_INTERVAL_NS : MIN_SLICE_NS) || upgrade.core.state.isInTransaction) {
      return 0;
    }
    const isBehind = conversions.staleCount > MAX_STALE_ROWS;
    const sliceNs = isBusy ? MIN_SLICE_NS : isBehind ? MAX_SLICE_NS : Math.min(restedNs, MAX_SLICE_NS);
    let stepCount = 0;
    this.#attempt(() => {
      if (startNs - this.#checkedNs >= MEMORY_CHECK_NS) {
        this.#checkedNs = startNs;
        this.#checkMemory(conversions);
      }
      const slice = (): true => {
        const endNs = this.#nowNs() + sliceNs;
        while (conversions.step() && ++stepCount < MAX_STEPS && this.#nowNs() < endNs) {}
        return true;
      };
      if (conversions.hasWork && this.failure === undefined && !upgrade.runWithin(LOOP_MS, slice)) {
        this.failure = LOOPING;
      }
    });
    this.#endNs = this.#nowNs();
    this.workMs += (this.#endNs - startNs) / MILLISECOND_NS;
    return Math.min(stepCount, 1);
  }

  #attempt(work: () => void): void {
    let failure: DeployFailure | undefined;
    try {
      work();
      failure = this.failure;
    } catch (error) {
      failure = switchFailure(error);
    }
    if (failure !== undefined) {
      this.stop();
      this.failure = failure;
    }
  }

  #checkMemory({ length, neededLength }: Conversions): void {
    const { heap, thread } = this.#p;
    const findLack = (): string | undefined =>
      unguarded(() => (thread ?? heap)?.lackOfMemory?.(neededLength + MEMORY_MARGIN));
    if (heap !== undefined) {
      heap.convertedLength = length;
      heap.endConversion = this.#makeRoom;
    }
    if (findLack() === undefined) {
      return;
    }
    // An earlier attempt may have left its pages.
    unguarded(() => {
      heap?.collect();
      heap?.trim?.();
    });
    const lack = findLack();
    if (lack !== undefined) {
      this.failure = this.#lackOf(lack);
    }
  }

  readonly #makeRoom = (): void => {
    const { conversions } = this;
    // In the pause, the switch has taken them over.
    if (conversions !== undefined) {
      const taken = Math.ceil(conversions.length / MIB);
      this.stop();
      this.failure = this.#lackOf(`with their ${taken} MiB, calls that add data would be refused`);
      this.#p.heap!.convertedLength = 0;
    }
  };

  #lackOf(numbers: string): DeployFailure {
    const message = `member ${this.#p.cluster.memberId} has no memory for the converted tables beside the present ones: ${numbers}. Give it more, or change one table or index at a time`;
    return { code: 'UPGRADE_FAILED', message };
  }

  #nowNs(): number {
    return unguarded(() => this.#p.cluster.aeron.context.platform.clock.nanoTime());
  }
}
