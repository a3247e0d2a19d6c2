import { type Procedure, rethrowingErrorHandler, SECOND_NS } from '../agrona/internal.ts';
import { Aeron, Wait } from '../client/internal.ts';
import { type Change, type ChangeAnswer, parseClusterMembers } from '../cluster/consensus/mod.ts';
import { type Asking, createStandbyContext, findSource, requestChange } from '../cluster/standby/mod.ts';
import { complete, MediaDriver } from '../launch/internal.ts';
import type { Platform } from '../platform/mod.ts';

/** Longer than an election with upstream's timeouts. */
const PATIENCE_NS = 20 * SECOND_NS;

/** The members of a cluster, as one of them knows them. */
export interface ListedMembers {
  readonly leaderMemberId: number;
  readonly members: ReturnType<typeof parseClusterMembers>;
}

/** Asks the members of a running cluster who they are, and for changes. */
export class ClusterOperator implements AsyncDisposable {
  readonly #driver: MediaDriver;
  readonly #asking: Asking;
  readonly #signal: AbortSignal;

  private constructor(driver: MediaDriver, asking: Asking, signal: AbortSignal) {
    this.#driver = driver;
    this.#asking = asking;
    this.#signal = signal;
  }

  /** @param endpoints the consensus endpoints of some of the members */
  static async connect(
    platform: Platform,
    endpoints: readonly string[],
    signal: AbortSignal,
  ): Promise<ClusterOperator> {
    const context = createStandbyContext({
      platform,
      clusterConsensusEndpoints: endpoints.join(),
      clusterBackupResponseTimeoutNs: PATIENCE_NS,
    });
    const driver = await MediaDriver.launchEmbedded({}, { platform });
    try {
      const { aeronDirectoryName } = driver;
      const aeron = await Aeron.connect({
        platform,
        aeronDirectoryName,
        subscriberErrorHandler: rethrowingErrorHandler,
      });
      return new ClusterOperator(driver, { aeron, context }, signal);
    } catch (error) {
      await driver.close();
      throw error;
    }
  }

  /** @throws AeronError BACKUP_FAILED when no member answers */
  async list(): Promise<ListedMembers> {
    const { offer } = await this.#complete(findSource(this.#asking, new Map(), 0));
    return { leaderMemberId: offer.leaderMemberId, members: parseClusterMembers(offer.clusterMembers) };
  }

  /** Resolves when the change is complete or refused. @param onProgress called with what it waits for */
  change({ members }: ListedMembers, change: Change, onProgress: (text: string) => void): Promise<ChangeAnswer> {
    const endpoints = members.map((member) => member.endpoints.consensus);
    // The new member may lead before the change is confirmed.
    const added = change.type === 'addMember' ? change.endpoints.split(',').slice(1, 2) : [];
    return this.#complete(requestChange(this.#asking, [...new Set([...endpoints, ...added])], change, onProgress));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#asking.aeron.close();
    await this.#driver.close();
  }

  #complete<T>(procedure: Procedure<T>): Promise<T> {
    return complete(procedure, new Wait(this.#asking.context.platform, this.#signal));
  }
}
