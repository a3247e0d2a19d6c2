import { AeronEvent, type ErrorHandler, type Procedure } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { ChannelEndpointStatus } from '../../protocol/internal.ts';
import type { ChannelParser } from '../channel/channel-parser.ts';
import type { UdpChannel } from '../media/udp-channel.ts';

/** The channel endpoint whose names are resolved again. */
interface ChannelEndpoint {
  /** One of `ChannelEndpointStatus`. */
  readonly status: number;
}

/** The previous address of a name. */
interface Before {
  readonly address: SocketAddress | undefined;
  /**
   * Whether a receiver responds from this address: then it is kept as long as the name still resolves to it, among
   * others.
   */
  readonly isInUse: boolean;
}

interface ReResolution {
  readonly udpChannel: UdpChannel;
  readonly name: string;
  readonly procedure: Procedure;
}

/** Resolves names again whose addresses have been silent. */
export class ReResolutions {
  readonly #channels: ChannelParser;
  readonly #errorHandler: ErrorHandler;
  #underWay: ReResolution[] = [];

  constructor(channels: ChannelParser, errorHandler: ErrorHandler) {
    this.#channels = channels;
    this.#errorHandler = errorHandler;
  }

  /**
   * Resolves a name, unless a lookup is already in progress, and calls `onChange` when it has a new address.
   * @param udpChannel the channel of the endpoint, or of its destination: several of them may have the same name
   */
  begin(
    channelEndpoint: ChannelEndpoint,
    udpChannel: UdpChannel,
    name: string,
    uriParamName: string,
    before: Before,
    onChange: (address: SocketAddress) => void,
  ): void {
    if (this.#underWay.some((other) => other.udpChannel === udpChannel && other.name === name)) {
      return;
    }
    const procedure = this.#resolve(channelEndpoint, name, uriParamName, before, onChange);
    // There may be thousands of destinations, most of them with numeric addresses, which are resolved at once.
    if (!this.#isDone(procedure)) {
      this.#underWay.push({ udpChannel, name, procedure });
    }
  }

  /** Checks for completed lookups; called in each duty cycle. Returns their number. */
  poll(): number {
    const before = this.#underWay;
    if (before.length > 0) {
      this.#underWay = before.filter(({ procedure }) => !this.#isDone(procedure));
    }
    return before.length - this.#underWay.length;
  }

  #isDone(procedure: Procedure): boolean {
    try {
      return procedure.next().done === true;
    } catch (error) {
      this.#errorHandler(error);
      return true;
    }
  }

  *#resolve(
    channelEndpoint: ChannelEndpoint,
    name: string,
    uriParamName: string,
    before: Before,
    onChange: (address: SocketAddress) => void,
  ): Procedure {
    const preferred = before.isInUse ? before.address : undefined;
    const address = yield* this.#channels.addressOf(name, uriParamName, preferred, true);
    if (channelEndpoint.status !== ChannelEndpointStatus.ACTIVE || (address === undefined && before.isInUse)) {
      return;
    }
    if (address === undefined) {
      throw new AeronEvent('UNKNOWN_HOST', `could not re-resolve: ${uriParamName}=${name}, unknown host`);
    }
    if (before.address === undefined || !address.equals(before.address)) {
      onChange(address);
    }
  }
}
