import type { Aeron, ExclusivePublication } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';

type ProbingAeron = Pick<Aeron, 'asyncAddExclusivePublication' | 'getExclusivePublication' | 'asyncRemovePublication'>;

/** Finds out whether the ingress of another member answers, with a publication that sends no message. */
export class IngressProbe {
  readonly #aeron: ProbingAeron;
  readonly #streamId: number;
  #endpoint: string | undefined;
  #registrationId: number | undefined;
  #publication: ExclusivePublication | undefined;

  constructor(aeron: ProbingAeron, streamId: number) {
    this.#aeron = aeron;
    this.#streamId = streamId;
  }

  /**
   * Returns whether the endpoint is being tried, and has not answered.
   * @param endpoint undefined ends the probe
   */
  poll(endpoint: string | undefined): boolean {
    try {
      if (endpoint !== this.#endpoint) {
        this.#aimAt(endpoint);
      }
      if (this.#registrationId !== undefined) {
        this.#publication ??= this.#aeron.getExclusivePublication(this.#registrationId);
      }
    } catch {
      // A name that only clients can resolve, or a lack of memory here, says nothing about the other member.
      this.#registrationId = undefined;
    }
    return this.#publication?.isConnected === false;
  }

  #aimAt(endpoint: string | undefined): void {
    if (this.#publication !== undefined) {
      this.#publication.close();
    } else if (this.#registrationId !== undefined) {
      this.#aeron.asyncRemovePublication(this.#registrationId);
    }
    this.#publication = undefined;
    this.#registrationId = undefined;
    this.#endpoint = endpoint;
    if (endpoint !== undefined) {
      const uri = ChannelUri.parse('aeron:udp?alias=ingress-probe|term-length=64k');
      uri.put('endpoint', endpoint);
      this.#registrationId = this.#aeron.asyncAddExclusivePublication(uri.toString(), this.#streamId);
    }
  }
}
