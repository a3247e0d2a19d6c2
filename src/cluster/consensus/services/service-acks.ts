import { NULL_VALUE } from '../../../agrona/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';

/** The acknowledgement of a service that it has carried out a request, at a position of the log. */
export interface ServiceAck {
  /** The number of the ack. Each service counts its own acks, starting at 0. */
  readonly ackId: number;
  readonly logPosition: number;
  /**
   * The recording of a snapshot, or the Aeron client id of a service that has started; -1 when the service has failed.
   */
  readonly relevantId: number;
}

/**
 * The received acks that were not processed yet, in one queue for each service. A request is complete when every
 * service has acked its position. Upstream: `io.aeron.cluster.ServiceAck`.
 */
export class ServiceAcks {
  readonly #queues: ServiceAck[][];
  /** The number that the next ack of each service must have. */
  readonly #nextIds: number[];
  #supersededPosition = NULL_VALUE;
  /** For each service, the positions whose ack is to be ignored when it arrives. */
  readonly #unwanted: Map<number, (ack: ServiceAck) => void>[];
  /** These stay in their queues, to keep the order. */
  readonly #ignored: WeakSet<ServiceAck> = new WeakSet();

  constructor(serviceCount: number) {
    this.#queues = Array.from({ length: serviceCount }, () => []);
    this.#nextIds = new Array<number>(serviceCount).fill(0);
    this.#unwanted = this.#queues.map(() => new Map());
  }

  /** Adds the ack of a service. Returns false if it is ignored. @throws ClusterError UNKNOWN_SERVICE */
  add(serviceId: number, ack: ServiceAck): boolean {
    const queue = this.#queues[serviceId];
    if (queue === undefined) {
      throw new ClusterError(
        'UNKNOWN_SERVICE',
        `ack of unknown serviceId=${serviceId}: service ids must be from 0 and below serviceCount=${this.#queues.length}`,
      );
    }
    queue.push(ack);
    return this.#isWanted(serviceId, ack);
  }

  /** Passes the first ack of each service for a position to `onAck` instead of a request, whether it has arrived or not. */
  ignore(logPosition: number, onAck: (ack: ServiceAck) => void): void {
    this.#queues.forEach((queue, serviceId) => {
      this.#unwanted[serviceId]!.set(logPosition, onAck);
      for (const ack of [...queue]) {
        this.#isWanted(serviceId, ack);
      }
    });
  }

  #isWanted(serviceId: number, ack: ServiceAck): boolean {
    const unwanted = this.#unwanted[serviceId]!;
    const onAck = unwanted.get(ack.logPosition);
    if (onAck !== undefined) {
      unwanted.delete(ack.logPosition);
      this.#ignored.add(ack);
      onAck(ack);
    }
    this.#dropIgnored(serviceId);
    return onAck === undefined;
  }

  #dropIgnored(serviceId: number): void {
    const queue = this.#queues[serviceId]!;
    while (queue.length > 0 && this.#ignored.has(queue[0]!)) {
      this.#nextIds[serviceId]!++;
      queue.shift();
    }
  }

  /**
   * Called when a request at a position is replaced by another one. Drops the acks that have arrived for it. The other
   * services may still ack it, or may ack only the next request, like a service that receives both at once.
   */
  supersede(logPosition: number): void {
    this.#supersededPosition = logPosition;
    this.#queues.forEach((queue, serviceId) => {
      if (queue[0]?.logPosition === logPosition) {
        this.#takeFirst(serviceId);
      }
    });
  }

  /**
   * Whether every service has acked the position.
   * @throws ClusterError ACK_OUT_OF_SEQUENCE when a service has acked another position
   */
  hasReached(logPosition: number): boolean {
    for (const [serviceId, queue] of this.#queues.entries()) {
      this.#dropSuperseded(serviceId, logPosition);
      const [ack] = queue;
      if (ack === undefined) {
        return false;
      }
      const ackId = this.#nextIds[serviceId];
      if (ack.ackId !== ackId || ack.logPosition !== logPosition) {
        throw new ClusterError(
          'ACK_OUT_OF_SEQUENCE',
          `ack out of sequence: expected [ackId=${ackId}, logPosition=${logPosition}] vs received [ackId=${ack.ackId}, ` +
            `logPosition=${ack.logPosition}, relevantId=${ack.relevantId}, serviceId=${serviceId}]`,
        );
      }
    }
    return true;
  }

  /** The ids of the services whose ack has not arrived yet. */
  get missing(): readonly number[] {
    return this.#queues.flatMap((queue, serviceId) => (queue.length === 0 ? [serviceId] : []));
  }

  /** Removes and returns the first ack of each service, in the order of the service ids. Each service must have one. */
  take(): ServiceAck[] {
    return this.#queues.map((_, serviceId) => this.#takeFirst(serviceId));
  }

  #dropSuperseded(serviceId: number, logPosition: number): void {
    const queue = this.#queues[serviceId]!;
    while (
      queue.length > 0 &&
      queue[0]!.logPosition !== logPosition &&
      queue[0]!.logPosition <= this.#supersededPosition
    ) {
      this.#takeFirst(serviceId);
    }
  }

  #takeFirst(serviceId: number): ServiceAck {
    this.#nextIds[serviceId]!++;
    const ack = this.#queues[serviceId]!.shift()!;
    this.#dropIgnored(serviceId);
    return ack;
  }
}
