import type { AeronClient } from './aeron-client.ts';

/** The part of a publication that its publishers affect. */
export interface LinkedPublication {
  /** Adds a publisher. */
  incRef(): void;
  /** Removes a publisher. The stream ends with the last one. */
  decRef(): void;
  /** Revokes the stream, which ends it immediately. */
  revoke(): void;
}

/**
 * A client's registration of a publication, which other clients may share.
 *
 * Upstream: `io.aeron.driver.PublicationLink`.
 */
export class PublicationLink {
  readonly registrationId: number;
  readonly client: AeronClient;
  readonly #publication: LinkedPublication;

  constructor(registrationId: number, client: AeronClient, publication: LinkedPublication) {
    this.registrationId = registrationId;
    this.client = client;
    this.#publication = publication;
    publication.incRef();
  }

  isTo(publication: LinkedPublication): boolean {
    return this.#publication === publication;
  }

  revoke(): void {
    this.#publication.revoke();
  }

  close(): void {
    this.#publication.decRef();
  }
}
