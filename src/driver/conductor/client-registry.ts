import { AeronClient } from '../clients/aeron-client.ts';
import { allocateClientHeartbeat } from '../counters/channel-counters.ts';
import type { ConductorContext } from './conductor-context.ts';
import type { DriverResources } from './driver-resources.ts';

/** Adds clients at their first command, and handles their keepalive and close commands. */
export class ClientRegistry {
  readonly #ctx: ConductorContext;
  readonly #resources: DriverResources;

  constructor(ctx: ConductorContext, resources: DriverResources) {
    this.#ctx = ctx;
    this.#resources = resources;
  }

  /** @throws AeronError COUNTERS_EXHAUSTED when no counter is free for the heartbeat of a new client */
  getOrAdd(clientId: number): AeronClient {
    return this.#resources.findClient(clientId) ?? this.#add(clientId);
  }

  onKeepalive(clientId: number): void {
    this.#resources.findClient(clientId)?.onKeepalive(this.#nowMs);
  }

  onClose(clientId: number): void {
    this.#resources.findClient(clientId)?.onClose();
  }

  /** Not the cached time: if the process was paused during this duty cycle, the client would time out in the next one. */
  get #nowMs(): number {
    return this.#ctx.platform.clock.epochTimeMs();
  }

  #add(clientId: number): AeronClient {
    const ctx = this.#ctx;
    const heartbeat = allocateClientHeartbeat(ctx.countersManager, clientId);
    heartbeat.setRelease(this.#nowMs);
    const client = new AeronClient(clientId, ctx.clientLivenessTimeoutNs, heartbeat);
    this.#resources.clients.push(client);
    ctx.clientProxy.onCounterReady(clientId, heartbeat.id);
    return client;
  }
}
