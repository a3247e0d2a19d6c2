import type { ErrorHandler } from '../../../agrona/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ReplicatedState } from './replicated-state.ts';

/** The kit's leader offers some messages alone, and repeats those that are dropped. */
const KIT_SCHEMA_ID = 211;

export type { MissingOffers };

/** Returns undefined for a member without services. */
export function watchOffers(
  replicated: ReplicatedState,
  serviceCount: number,
  pollServices: () => number,
  report: ErrorHandler,
): MissingOffers | undefined {
  return serviceCount === 0 ? undefined : new MissingOffers(replicated, serviceCount, pollServices, report);
}

/**
 * Reports, once, a service that offers fewer messages than the leader's. Messages are matched by their count, so this member
 * would drop as many when it leads.
 *
 * The leader's service has offered each message for an earlier entry. So once a service has applied the log up to a message, and
 * all that it has sent until then has been read, its offer is missing for good. No timeout is involved: a service may be slow.
 */
class MissingOffers {
  readonly #replicated: ReplicatedState;
  readonly #serviceCount: number;
  readonly #pollServices: () => number;
  readonly #report: ErrorHandler;
  #isOver = false;
  /** The end of the last message of a service in the log. */
  #logPosition = 0;
  /** The message that `poll` waits for. It stays the same while the log grows, so that a busy service gets there. */
  #awaitedPosition = 0;
  #awaitedId: bigint | undefined;

  constructor(replicated: ReplicatedState, serviceCount: number, pollServices: () => number, report: ErrorHandler) {
    this.#replicated = replicated;
    this.#serviceCount = serviceCount;
    this.#pollServices = pollServices;
    this.#report = report;
  }

  /** Called for each message of a service in the log. @param schemaId what its content has in the place of an SBE schema id */
  onLogged(logPosition: number, schemaId: number): void {
    this.#logPosition = logPosition;
    this.#isOver ||= schemaId === KIT_SCHEMA_ID;
  }

  /** An ack follows the service's offers on the same stream. There is one for each snapshot, and before a member leads. */
  onAck(serviceId: number, logPosition: number): void {
    if (logPosition >= this.#logPosition) {
      this.#check(serviceId, this.#replicated.pendingMessages(serviceId).logServiceSessionId, this.#logPosition);
    }
  }

  /** @param servicePosition how far the service has applied the live log; -1 if that is unknown */
  poll(servicePosition: number): void {
    // Several services share a stream, where one that stalls within an offer hides the offers of the others.
    if (this.#isOver || this.#serviceCount !== 1 || servicePosition < this.#awaitedPosition) {
      return;
    }
    const messages = this.#replicated.pendingMessages(0);
    if (this.#awaitedId !== undefined && messages.nextServiceSessionId <= this.#awaitedId) {
      // One poll may find only the padding at the end of a term.
      if (this.#pollServices() + this.#pollServices() > 0) {
        return;
      }
      this.#check(0, this.#awaitedId, this.#awaitedPosition);
    }
    this.#awaitedId = messages.logServiceSessionId;
    this.#awaitedPosition = this.#logPosition;
  }

  #check(serviceId: number, loggedId: bigint, logPosition: number): void {
    const count = loggedId + 1n - this.#replicated.pendingMessages(serviceId).nextServiceSessionId;
    if (count > 0n && !this.#isOver) {
      this.#isOver = true;
      this.#report(
        new ClusterError(
          'NOT_DETERMINISTIC',
          `service=${serviceId} has not offered ${count} of its messages in the log up to logPosition=${logPosition}, so this ` +
            'member will lose as many when it leads; call cluster.offer on every member, whatever its role',
        ),
      );
    }
  }
}
