import { AeronError, AgentInputs, messageOf, SECOND_NS } from '../agrona/internal.ts';
import type { LogBuffers } from '../protocol/internal.ts';
import type { ClientHandlers } from './client-handlers.ts';
import type { ConcurrentPublication } from './concurrent-publication.ts';
import type { AeronContext } from './context.ts';
import { Counter } from './counter.ts';
import type { ExclusivePublication } from './exclusive-publication.ts';
import { LogRegistry } from './log-registry.ts';
import type { Publication } from './publication.ts';
import { Subscription } from './subscription.ts';

export type Resource = ConcurrentPublication | ExclusivePublication | Subscription | Counter;

/** The class of a resource. */
interface ClassOf<R> {
  readonly prototype: R;
  [Symbol.hasInstance](value: unknown): boolean;
}

/**
 * How long the log of a resource stays mapped after the user has closed it. Other logs stay for
 * `resourceLingerDurationNs`.
 */
const EXPLICIT_CLOSE_LINGER_NS = SECOND_NS;

/** The resources of this client, both registered and pending, by the correlation id of the command. */
export class ClientResources {
  readonly pendingSubscriptions = new Map<number, Subscription>();
  /** The channels of publications that the driver has not added yet. */
  readonly pendingChannels = new Map<number, string>();
  /** Session ids that the program has not fetched yet. */
  readonly sessionIds = new Map<number, number>();
  readonly inputs: AgentInputs = new AgentInputs();
  readonly #added = new Map<number, Resource>();
  readonly #context: AeronContext;
  readonly #clientId: number;
  readonly #handlers: ClientHandlers;
  readonly #logs: LogRegistry;

  constructor(context: AeronContext, clientId: number, handlers: ClientHandlers) {
    this.#context = context;
    this.#clientId = clientId;
    this.#handlers = handlers;
    this.#logs = new LogRegistry(context.platform, context.preTouchMappedMemory);
  }

  add(id: number, resource: Resource): void {
    this.#added.set(id, resource);
  }

  /** Returns the resource with this id, if it is of this class. */
  get<R extends Resource | Publication>(type: ClassOf<R>, id: number): R | undefined {
    const resource: unknown = this.#added.get(id);
    return resource instanceof type ? (resource as R) : undefined;
  }

  /** Returns the resource like `get`. @throws AeronError WRONG_RESOURCE when the resource is not a `kind` */
  expect<R extends Resource | Publication>(type: ClassOf<R>, id: number, kind: string): R | undefined {
    const resource = this.get(type, id);
    if (resource === undefined && this.#added.has(id)) {
      throw new AeronError('WRONG_RESOURCE', `registration id ${id} does not belong to a ${kind}`);
    }
    return resource;
  }

  all(): Iterable<Resource> {
    return this.#added.values();
  }

  /** Removes a resource that the driver has not added. */
  forget(id: number): void {
    this.pendingChannels.delete(id);
    this.pendingSubscriptions.delete(id);
  }

  /** Maps the log of a publication or image. @throws AeronError LOG_BUFFER_UNAVAILABLE */
  mapLog(registrationId: number, logFileName: string, channel: string): LogBuffers {
    try {
      return this.#logs.acquire(registrationId, logFileName);
    } catch (cause) {
      throw new AeronError(
        'LOG_BUFFER_UNAVAILABLE',
        `client ${this.#clientId} failed to map the log of registration ${registrationId} on ${channel}: ${messageOf(cause)}`,
        { cause },
      );
    }
  }

  /** Called when the log of an image has ended. */
  releaseLog(registrationId: number): void {
    this.#logs.release(registrationId, this.#context.resourceLingerDurationNs);
  }

  /** Closes a publication that the program no longer needs. */
  removePublication(publication: Publication): void {
    this.#added.delete(publication.registrationId);
    this.#closePublication(publication, EXPLICIT_CLOSE_LINGER_NS);
  }

  /** Closes a subscription that the program no longer needs. */
  removeSubscription(subscription: Subscription): void {
    this.#added.delete(subscription.registrationId);
    this.#closeSubscription(subscription, EXPLICIT_CLOSE_LINGER_NS);
  }

  /** Removes a counter. Returns whether it existed. */
  removeCounter(counter: Counter): boolean {
    return this.#added.delete(counter.correlationId);
  }

  closeAll(): void {
    const resources = [...this.#added.values()];
    this.#added.clear();
    this.pendingSubscriptions.clear();
    this.pendingChannels.clear();
    const lingerNs = this.#context.resourceLingerDurationNs;
    for (const resource of resources) {
      if (resource instanceof Subscription) {
        this.#closeSubscription(resource, lingerNs);
      } else if (resource instanceof Counter) {
        this.#closeCounter(resource);
      } else {
        this.#closePublication(resource, lingerNs);
      }
    }
  }

  /** Unmaps the logs of closed resources whose linger time has passed. Returns their number. */
  checkLingering(nowNs: number): number {
    return this.#logs.checkLingering(nowNs);
  }

  /** Unmaps all logs. */
  unmap(): void {
    this.#logs.close();
  }

  #closePublication(publication: Publication, lingerNs: number): void {
    publication.isClosed = true;
    this.#logs.release(publication.originalRegistrationId, lingerNs);
  }

  #closeSubscription(subscription: Subscription, lingerNs: number): void {
    const images = subscription.closeImages();
    for (const image of images) {
      this.inputs.remove(image);
      this.#logs.release(image.correlationId, lingerNs);
    }
    for (const image of images) {
      this.#handlers.call(() => subscription.unavailableImageHandler?.(image));
    }
  }

  #closeCounter(counter: Counter): void {
    if (counter.isClientOwned) {
      counter.internalClose();
      this.#handlers.onUnavailableCounter(counter.correlationId, counter.id);
    }
  }
}
