import { AeronError, type ErrorHandler } from '../../../agrona/internal.ts';
import type { Image, Subscription } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { ClusterRole } from '../../protocol/mod.ts';
import type { ActiveLog } from '../consensus-module/service-adapter.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';

/**
 * Joins the log that the consensus module has announced. It takes one step at a time, because a duty cycle must not
 * wait:
 *
 *     subscribe ─▶ image ─▶ ack ─▶ (leader: connect the sessions) ─▶ done
 *
 * Upstream: `ClusteredServiceAgent.joinActiveLog`.
 */
export class LogJoin {
  readonly log: ActiveLog;
  private readonly cluster: ServiceCluster;
  private readonly errorHandler: ErrorHandler;
  private readonly sendAck: (logPosition: number) => boolean;
  private readonly registrationId: number;
  private image: Image | undefined;
  /** Whether the consensus module knows that the service has joined, and can continue with the log. */
  isAcknowledged = false;
  private isConnecting = false;
  private isDone = false;

  constructor(
    log: ActiveLog,
    cluster: ServiceCluster,
    errorHandler: ErrorHandler,
    sendAck: (logPosition: number) => boolean,
  ) {
    this.log = log;
    this.cluster = cluster;
    this.errorHandler = errorHandler;
    this.sendAck = sendAck;
    if (log.role !== ClusterRole.LEADER) {
      cluster.sessions.disconnect(cluster.aeron);
    }
    const uri = ChannelUri.parse(log.channel);
    uri.put('alias', `log-sc-${cluster.context.serviceId}`);
    this.registrationId = cluster.aeron.asyncAddSubscription(uri.toString(), log.streamId);
  }

  /**
   * Takes the next step. Returns the image of the log as soon as everything is ready.
   * @throws AeronError CLUSTER_LOG_NOT_CONTIGUOUS; RegistrationError
   */
  poll(): Image | undefined {
    this.image ??= this.findImage();
    if (this.image === undefined) {
      return undefined;
    }
    this.isAcknowledged ||= this.sendAck(this.log.logPosition);
    if (!this.isAcknowledged || !this.areSessionsReady()) {
      return undefined;
    }
    this.isDone = true;
    return this.image;
  }

  /** Stops joining. Does nothing when the service has already joined the log. */
  cancel(): void {
    if (!this.isDone && !this.cluster.aeron.isClosed) {
      this.cluster.aeron.asyncRemoveSubscription(this.registrationId);
    }
  }

  private findImage(): Image | undefined {
    const subscription: Subscription | undefined = this.cluster.aeron.getSubscription(this.registrationId);
    const image = subscription?.imageBySessionId(this.log.sessionId);
    if (image !== undefined) {
      this.checkContiguous('joining image', 'joinPosition', image.joinPosition);
      this.checkContiguous('active log event', 'eventPosition', this.log.logPosition);
    }
    return image;
  }

  private checkContiguous(what: string, name: string, position: number): void {
    const { logPosition } = this.cluster;
    if (position !== logPosition) {
      throw new AeronError(
        'CLUSTER_LOG_NOT_CONTIGUOUS',
        `Cluster log must be contiguous for ${what}: expectedPosition=${logPosition} ${name}=${position}`,
      );
    }
  }

  /**
   * Whether the first sessions are connected; the others follow while the service runs. A leader that has just started
   * does not connect them, because its consensus module closes all sessions that are left from before.
   */
  private areSessionsReady(): boolean {
    const { cluster, log, errorHandler } = this;
    if (log.role !== ClusterRole.LEADER || log.isStartup || !cluster.context.isRespondingService) {
      return true;
    }
    if (!this.isConnecting) {
      this.isConnecting = true;
      cluster.sessions.connect(cluster.aeron, errorHandler);
    }
    cluster.sessions.connects?.poll();
    return cluster.sessions.connects?.isUnderWay ?? true;
  }
}
