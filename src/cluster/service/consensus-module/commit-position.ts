import { CountersDescriptor } from '../../../agrona/internal.ts';
import type { Aeron, Image } from '../../../client/internal.ts';
import { AeronCounters } from '../../../protocol/internal.ts';
import { clusterIdsOf, ElectionState, findClusterCounter } from '../../protocol/mod.ts';

/** The counter with the commit position of the log. It also shows that the consensus module is running. */
export class CommitPosition {
  private readonly aeron: Pick<Aeron, 'countersReader'>;
  private readonly clusterId: number;
  private readonly counterId: number;
  private readonly registrationId: number;

  private constructor(aeron: Pick<Aeron, 'countersReader'>, clusterId: number, counterId: number) {
    this.aeron = aeron;
    this.clusterId = clusterId;
    this.counterId = counterId;
    this.registrationId = aeron.countersReader.getCounterRegistrationId(counterId);
  }

  /** Finds the counter; undefined while the cluster has no consensus module on this driver. */
  static find(aeron: Pick<Aeron, 'countersReader'>, clusterId: number): CommitPosition | undefined {
    const id = findClusterCounter(aeron.countersReader, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID, clusterId);
    const found = id === undefined ? undefined : new CommitPosition(aeron, clusterId, id);
    // A driver sets the registration id after it has added the counter, so it may still be missing here.
    return found?.registrationId === CountersDescriptor.DEFAULT_REGISTRATION_ID ? undefined : found;
  }

  /** The ids of the clusters that have a consensus module on this driver. */
  static clusterIds(aeron: Aeron): readonly number[] {
    return clusterIdsOf(aeron.countersReader, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID);
  }

  /** The position up to which the log is committed. */
  get(): number {
    return this.aeron.countersReader.getCounterValue(this.counterId);
  }

  /**
   * Whether a follower that has read an image up to a position has all that the cluster has committed. During an election or a local
   * replay, the counter says less than that.
   */
  isReached(image: Image | undefined, position: number): boolean {
    const { countersReader } = this.aeron;
    if (position !== this.get() || !image?.subscription.channel.startsWith('aeron:udp')) {
      return false;
    }
    const id = findClusterCounter(countersReader, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, this.clusterId);
    return id !== undefined && countersReader.getCounterValue(id) === ElectionState.CLOSED && position === this.get();
  }

  /** Whether the consensus module is gone. Its counter may already have a new owner. */
  get isClosed(): boolean {
    const { countersReader } = this.aeron;
    return (
      countersReader.getCounterState(this.counterId) !== CountersDescriptor.RECORD_ALLOCATED ||
      countersReader.getCounterRegistrationId(this.counterId) !== this.registrationId
    );
  }
}
