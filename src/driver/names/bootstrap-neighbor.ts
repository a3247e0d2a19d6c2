import { AeronEvent, type AtomicCounter, type Procedure } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import type { ChannelParser } from '../channel/channel-parser.ts';
import type { DriverContext } from '../driver-context.ts';
import type { NeighborTable } from './neighbor-table.ts';

/** One entry of `resolverBootstrapNeighbor`. Its name is resolved again for as long as it is silent. */
export class BootstrapNeighbor {
  address: SocketAddress | undefined = undefined;
  readonly #context: DriverContext;
  readonly #channels: ChannelParser;
  readonly #endpoint: string;
  /** 1 while it answers. */
  readonly #counter: AtomicCounter;
  #lookUp: Procedure<SocketAddress | undefined> | undefined;
  #nextLookUpNs = Number.NEGATIVE_INFINITY;

  constructor(context: DriverContext, channels: ChannelParser, endpoint: string, index: number) {
    this.#context = context;
    this.#channels = channels;
    this.#endpoint = endpoint;
    this.#counter = context.countersManager.newCounter(
      this.#label,
      AeronCounters.NAME_RESOLVER_BOOTSTRAP_NEIGHBOR_COUNTER_TYPE_ID,
      (key) => key.putInt32(0, index),
    );
  }

  /** Returns the address when a lookup has just found it. */
  poll(nowNs: number, { neighbors }: NeighborTable): SocketAddress | undefined {
    const isConnected = this.address !== undefined && neighbors.get(this.address.key)?.isDirect === true;
    this.#counter.setRelease(isConnected ? 1 : 0);
    if (!isConnected && nowNs >= this.#nextLookUpNs) {
      const isRepeated = Number.isFinite(this.#nextLookUpNs);
      this.#nextLookUpNs = nowNs + this.#context.resolverBootstrapNeighborResolutionIntervalNs;
      this.#lookUp ??= this.#channels.addressOf(this.#endpoint, 'endpoint', undefined, isRepeated);
    }
    const step = this.#lookUp?.next();
    if (step?.done !== true) {
      return undefined;
    }
    this.#lookUp = undefined;
    if (step.value === undefined) {
      const message = `resolverBootstrapNeighbor ${this.#endpoint} cannot be resolved, and will be tried again`;
      this.#context.errorHandler(new AeronEvent('UNKNOWN_HOST', message));
      return undefined;
    }
    this.address = step.value;
    this.#context.countersManager.setCounterLabel(this.#counter.id, this.#label);
    return this.address;
  }

  get #label(): string {
    return `Bootstrap neighbor: name=${this.#endpoint} resolved=${this.address ?? ''}`;
  }
}
