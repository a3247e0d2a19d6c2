import { SECOND_NS } from '../../agrona/internal.ts';
import { type Aeron, type Publication, RegistrationError, type Subscription } from '../../client/internal.ts';
import { ChannelUri, ErrorCode } from '../../protocol/internal.ts';

const NOT_REGISTERED = -1;
const UNKNOWN_HOST_RETRY_NS = SECOND_NS;

/** The egress of a client with `control-mode=response`. */
interface Responses {
  readonly egressChannel: string;
  readonly egressStreamId: number;
}

/**
 * A publication to the ingress of one member, or of all of them. The driver may not have added it yet. The request is
 * repeated when the driver was short of a resource, or could not resolve the host name of the member.
 */
export class IngressPublication {
  readonly channel: string;
  publication: Publication | undefined;
  /** With a response channel: the subscription for this member's answers to one connect request. */
  egress: Subscription | undefined;
  /**
   * The error with which the driver refused the publication. The request is repeated only if the host name was unknown.
   */
  error: RegistrationError | undefined;
  readonly #aeron: Aeron;
  readonly #streamId: number;
  readonly #isExclusive: boolean;
  readonly #responses: Responses | undefined;
  #egressId = NOT_REGISTERED;
  #registrationId = NOT_REGISTERED;
  #retryDeadlineNs = 0;

  constructor(aeron: Aeron, channel: string, streamId: number, isExclusive: boolean, responses?: Responses) {
    this.#responses = responses;
    this.#aeron = aeron;
    this.channel = channel;
    this.#streamId = streamId;
    this.#isExclusive = isExclusive;
  }

  /** Takes the next step. Returns the publication as soon as the driver has added it. */
  poll(): Publication | undefined {
    if (this.publication !== undefined || (this.error !== undefined && !this.#isWorthAnotherTry)) {
      return this.publication;
    }
    try {
      const channel = this.#responses === undefined ? this.channel : this.#pollEgress(this.#responses);
      if (channel === undefined) {
        return undefined;
      }
      if (this.#registrationId === NOT_REGISTERED) {
        this.#registrationId = this.#isExclusive
          ? this.#aeron.asyncAddExclusivePublication(channel, this.#streamId)
          : this.#aeron.asyncAddPublication(channel, this.#streamId);
      }
      this.publication = this.#isExclusive
        ? this.#aeron.getExclusivePublication(this.#registrationId)
        : this.#aeron.getPublication(this.#registrationId);
      if (this.publication !== undefined) {
        this.#registrationId = NOT_REGISTERED;
        this.error = undefined;
      }
    } catch (error) {
      this.#egressId = NOT_REGISTERED;
      this.#registrationId = NOT_REGISTERED;
      if (!(error instanceof RegistrationError)) {
        throw error;
      }
      if (!error.isTemporary) {
        this.error = error;
        this.#retryDeadlineNs = this.#nowNs + UNKNOWN_HOST_RETRY_NS;
      }
    }
    return this.publication;
  }

  /** Adds the subscription for the responses. Once it exists, returns the ingress channel that refers to it. */
  #pollEgress({ egressChannel, egressStreamId }: Responses): string | undefined {
    const ingress = ChannelUri.parse(this.channel);
    if (this.egress === undefined && this.#egressId === NOT_REGISTERED) {
      const egress = ChannelUri.parse(egressChannel);
      const endpoint = ingress.get('endpoint');
      if (endpoint !== undefined) {
        egress.put('control', endpoint);
      }
      this.#egressId = this.#aeron.asyncAddSubscription(egress.toString(), egressStreamId);
    }
    this.egress ??= this.#aeron.getSubscription(this.#egressId);
    if (this.egress === undefined) {
      return undefined;
    }
    ingress.put('response-correlation-id', String(this.egress.registrationId));
    return ingress.toString();
  }

  get #isWorthAnotherTry(): boolean {
    return this.error?.errorCode === ErrorCode.UNKNOWN_HOST && this.#nowNs >= this.#retryDeadlineNs;
  }

  get #nowNs(): number {
    return this.#aeron.context.platform.clock.nanoTime();
  }

  /** Closes the publication, or cancels the request for it. */
  close(): void {
    if (this.publication !== undefined) {
      this.publication.close();
    } else if (this.#registrationId !== NOT_REGISTERED && !this.#aeron.isClosed) {
      this.#aeron.asyncRemovePublication(this.#registrationId);
    }
    if (this.egress !== undefined) {
      this.egress.close();
    } else if (this.#egressId !== NOT_REGISTERED && !this.#aeron.isClosed) {
      this.#aeron.asyncRemoveSubscription(this.#egressId);
    }
    this.#registrationId = NOT_REGISTERED;
    this.#egressId = NOT_REGISTERED;
  }
}
