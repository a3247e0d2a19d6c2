import {
  AgentTerminationError,
  type ErrorHandler,
  messageOf,
  NULL_VALUE,
  type Procedure,
  until,
  untilTrue,
} from '../../agrona/internal.ts';
import { Adding, type Image } from '../../client/internal.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import { type Asking, handOver, positionOf } from '../admin/mod.ts';
import { CloseReason } from '../codecs/mod.ts';
import {
  ConsensusModuleAdapter,
  LocalReplay,
  LogAdapter,
  type ProcedureQueue,
  type ServiceListener,
  ServiceProxy,
  Services,
  SnapshotRecording,
} from '../consensus/mod.ts';
import { CONSENSUS_MODULE_SERVICE_ID, type Snapshot } from '../files/mod.ts';
import {
  asyncAddRecoveryStateCounter,
  ClusterError,
  ClusterEvent,
  ClusterRole,
  LATER_ACK_ID,
  SNAPSHOT_FOLLOWS,
} from '../protocol/mod.ts';
import type { StandbyContext } from './context.ts';
import { ModuleReplica, type SnapshotRequest } from './module-replica.ts';
import type { StandbyCounters } from './standby-counters.ts';
import type { StandbyLog } from './standby-log.ts';
import { trim } from './trim.ts';

const FRAGMENT_LIMIT = 1000;

export interface ServiceFeedParts extends Asking<StandbyContext> {
  readonly log: StandbyLog;
  readonly counters: StandbyCounters;
  readonly report: ErrorHandler;
  /** Runs the procedures that hand snapshots to the members. */
  readonly background: ProcedureQueue;
}

/**
 * Plays the consensus module of a follower for the service containers of a standby. It starts them from the latest
 * snapshot, replays the standby's log to them, and completes their snapshots with that of the consensus module.
 */
export class ServiceFeed {
  readonly #p: ServiceFeedParts;
  readonly #replica: ModuleReplica;
  readonly #recording: SnapshotRecording;
  /** The recordings of snapshots that copies of the services have taken, by service id and position. */
  readonly #later = new Map<string, number>();

  constructor(parts: ServiceFeedParts) {
    this.#p = parts;
    this.#replica = new ModuleReplica(parts.context.serviceCount);
    this.#recording = new SnapshotRecording(parts.aeron, parts.log.archive, parts.context);
  }

  /** Never returns. @throws AgentTerminationError when the services have ended; ClusterError; ArchiveError */
  *run(): Procedure {
    const { aeron, context, report } = this.#p;
    const { controlChannel, platform, serviceCount } = context;
    const publication = yield* Adding.publication(aeron, controlChannel, context.serviceStreamId);
    const subscription = yield* Adding.subscription(aeron, controlChannel, context.consensusModuleStreamId);
    const services = new Services({
      serviceCount,
      proxy: new ServiceProxy(publication, true),
      clock: platform.clock,
      report,
      lateAfterNs: context.clusterBackupProgressTimeoutNs,
      onLateStart: (ids) =>
        report(new ClusterEvent(`the standby still waits for the start of the services ${ids.join(', ')}`)),
      onLateJoin: () => {},
    });
    const adapter = new ConsensusModuleAdapter(subscription, this.#newListener(services), report);
    const feeding = this.#feed(services);
    for (let hasServices = false; !hasServices || publication.isConnected; hasServices ||= publication.isConnected) {
      yield adapter.poll() + (feeding.next().value ?? 0);
    }
    throw new AgentTerminationError('the services of the standby have ended', { isExpected: true });
  }

  *#feed(services: Services): Procedure {
    const commitPosition = this.#p.counters.commitPosition!;
    const replica = this.#replica;
    const image = yield* this.#join(services, yield* this.#start(services));
    const adapter = new LogAdapter(replica, FRAGMENT_LIMIT);
    adapter.image = image;
    /** A snapshot that a service completes later. The log continues, because the service may need it to verify its state. */
    let later: Procedure | undefined;
    for (;;) {
      later = later?.next().done === false ? later : undefined;
      const fragments = adapter.poll(Number.MAX_SAFE_INTEGER);
      commitPosition.setRelease(adapter.position);
      if (replica.request !== undefined) {
        const { request } = replica;
        // The log waits, so the acks of the services follow their last timers and messages before the request.
        const ids = (yield* until(() => services.takeAcks(request.logPosition))).map(({ relevantId }) => relevantId);
        const completion = this.#completeSnapshot(request, replica.encode(request), ids);
        // A service that has begun this snapshot has finished its part of the last one.
        if (later !== undefined && !ids.includes(NULL_VALUE)) {
          yield* later;
        }
        if (ids.includes(SNAPSHOT_FOLLOWS) && !ids.includes(NULL_VALUE)) {
          later = completion;
        } else {
          yield* completion;
        }
        replica.request = undefined;
      } else if (fragments === 0 && image.isClosed) {
        throw new ClusterError(
          'REPLAY_FAILED',
          `the replay of the log to the services has ended at position ${adapter.position}`,
        );
      }
      yield fragments;
    }
  }

  /** Starts the services from the latest snapshot. Returns its position. */
  *#start(services: Services): Procedure<number> {
    const { aeron, context, counters, log } = this.#p;
    const snapshots = log.snapshots.reverse();
    const [main] = snapshots;
    if (main !== undefined) {
      if (snapshots.length !== context.serviceCount + 1) {
        throw new ClusterError(
          'INVALID_SNAPSHOT',
          `the members have ${snapshots.length - 1} services, and the standby has serviceCount=${context.serviceCount}: run all or none`,
        );
      }
      yield* this.#recording.load(main.recordingId, this.#replica);
      this.#replica.state.verifyLoaded();
    }
    const position = positionOf(snapshots);
    counters.commitPosition!.setRelease(position);
    const counterId = asyncAddRecoveryStateCounter(aeron, context.clusterId, snapshots);
    yield* until(() => aeron.getCounter(counterId));
    yield* services.awaitStart(position);
    aeron.asyncRemoveCounter(counterId);
    return position;
  }

  /** Replays the log to the services. Returns another image of that replay. */
  *#join(services: Services, position: number): Procedure<Image> {
    const { aeron, context, log } = this.#p;
    const { replayChannel: channel, replayStreamId: streamId } = context;
    yield* untilTrue(() => log.position > position);
    const { recordingId } = log.copy!;
    const image = yield* new LocalReplay(log.archive).start(aeron, { recordingId, position, channel, streamId });
    const join = {
      logPosition: position,
      maxLogPosition: Number.POSITIVE_INFINITY,
      memberId: NULL_VALUE,
      logSessionId: image.sessionId,
      logStreamId: streamId,
      isStartup: false,
      role: ClusterRole.FOLLOWER,
      logChannel: ChannelUri.addSessionId(channel, image.sessionId),
    };
    yield* services.join(join, () => image.isClosed);
    return image;
  }

  /** @param ids the recordings of the services */
  *#completeSnapshot(request: SnapshotRequest, open: ReturnType<ModuleReplica['encode']>, ids: number[]): Procedure {
    const { background, context, log, report } = this.#p;
    const { logPosition } = request;
    try {
      const checksums = [];
      for (const serviceId of ids.keys()) {
        if (ids[serviceId] === SNAPSHOT_FOLLOWS && !ids.includes(NULL_VALUE)) {
          const key = `${serviceId} ${logPosition}`;
          ids[serviceId] = yield* until(() => this.#later.get(key));
          this.#later.delete(key);
        }
        if (ids.includes(NULL_VALUE)) {
          throw new ClusterError(
            'SNAPSHOT_FAILED',
            `service ${ids.indexOf(NULL_VALUE)} has failed: its error log has the reason`,
          );
        }
        checksums.push(yield* this.#recording.checksum(serviceId, ids[serviceId]!));
      }
      const mainId = yield* this.#recording.take(open.end(checksums), () => {});
      const { termBaseLogPosition } = log.recordingLog.getTermEntry(request.leadershipTermId);
      const snapshots: Snapshot[] = [
        ...ids.map((recordingId, serviceId) => ({ recordingId, serviceId })).reverse(),
        { recordingId: mainId, serviceId: CONSENSUS_MODULE_SERVICE_ID },
      ].map((each) => ({ ...request, ...each, termBaseLogPosition }));
      log.enter(snapshots);
      context.logger(`The standby has taken a snapshot at position ${logPosition}`);
      context.eventsListener?.onUpdatedRecordingLog?.(snapshots);
      if (request.isForStandbys && context.archiveEndpoint !== undefined) {
        background.clear();
        background.add(handOver(this.#p, snapshots, context.archiveEndpoint));
      }
      yield* trim(log, context.snapshotsKept);
    } catch (cause) {
      const why = messageOf(cause);
      report(
        new ClusterError('SNAPSHOT_FAILED', `the snapshot of the standby at position ${logPosition}: ${why}`, {
          cause,
        }),
      );
    }
  }

  #newListener(services: Services): ServiceListener {
    const { state } = this.#replica;
    return {
      onServiceMessage: (...message) => state.enqueueMessage(...message),
      onServiceCloseSession: (sessionId) => state.sessions.get(sessionId)?.closing(CloseReason.SERVICE_ACTION),
      onScheduleTimer: (...timer) => state.timers.schedule(...timer),
      onCancelTimer: (correlationId) => state.timers.cancel(correlationId),
      onServiceAck: (ack) =>
        ack.ackId === LATER_ACK_ID
          ? this.#later.set(`${ack.serviceId} ${ack.logPosition}`, ack.relevantId)
          : services.onAck(ack.serviceId, ack),
      onClusterMembersQuery: () => {},
      onChangeRequest: () => {},
    };
  }
}
