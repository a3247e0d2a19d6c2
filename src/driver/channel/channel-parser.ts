import { AeronError, type Procedure } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import type { DriverContext } from '../driver-context.ts';
import { parseHostAndPort } from '../media/socket-address-parser.ts';
import { type ChannelHost, UdpChannel } from '../media/udp-channel.ts';
import type { HostNames } from './host-names.ts';

/**
 * Parses the channels of clients, and resolves the names in them. The system may take many seconds to respond. The
 * driver continues its other work meanwhile, and tracks the time of each lookup.
 *
 * Upstream: `io.aeron.driver.NativeResourceAgent`, `TimeTrackingNameResolver`.
 */
export class ChannelParser {
  readonly #ctx: DriverContext;
  readonly #names: HostNames;

  constructor(ctx: DriverContext, names?: HostNames) {
    this.#ctx = ctx;
    this.#names = names ?? { translate: (value) => value, lookUp: (host) => ctx.platform.network.lookUp(host) };
  }

  /** @throws AeronError INVALID_CHANNEL, UNKNOWN_HOST */
  *parse(channel: string, isDestination = false): Procedure<UdpChannel> {
    const translated = ChannelUri.parse(channel);
    for (const name of ['endpoint', 'control']) {
      const value = translated.get(name);
      if (value !== undefined) {
        translated.put(name, this.#names.translate(value, name, false));
      }
    }
    const hosts = UdpChannel.hostsOf(translated);
    const addresses = yield* this.#resolve(hosts);
    const { network } = this.#ctx.platform;
    const addressOf = (host: string, uriParamName: string) =>
      addresses[hosts.findIndex((each) => each.host === host && each.uriParamName === uriParamName)];
    return UdpChannel.parse(channel, { network, addressOf, translated }, isDestination);
  }

  /**
   * Returns the address of an endpoint or a control value; undefined when its name is unknown.
   * @param preferred the address to return if it is among those of the name
   * @param isReResolution whether the name was looked up before
   * @throws AeronError INVALID_CHANNEL
   */
  *addressOf(
    value: string,
    uriParamName: string,
    preferred?: SocketAddress,
    isReResolution = false,
  ): Procedure<SocketAddress | undefined> {
    try {
      const { host, port } = parseHostAndPort(this.#names.translate(value, uriParamName, isReResolution), uriParamName);
      const [address] = yield* this.#resolve([{ host, uriParamName }], preferred, isReResolution);
      return address?.withPort(port);
    } catch (error) {
      if (!AeronError.hasCode(error, 'UNKNOWN_HOST')) {
        throw error;
      }
      this.#ctx.errorHandler(error);
      return undefined;
    }
  }

  /** Returns an address for each host; like Java, an IPv4 address where it has both kinds. */
  *#resolve(
    hosts: readonly ChannelHost[],
    preferred?: SocketAddress,
    isReResolution = false,
  ): Procedure<(SocketAddress | undefined)[]> {
    const { platform, nameResolverTimeTracker, eventLog } = this.#ctx;
    const beginNs = platform.clock.nanoTime();
    const questions = hosts.map(({ host, uriParamName }) => this.#names.lookUp(host, uriParamName, isReResolution));
    while (questions.some((question) => question.addresses() === undefined)) {
      yield;
    }
    const durationNs = platform.clock.nanoTime() - beginNs;
    nameResolverTimeTracker.reportMeasurement(durationNs);
    return questions.map((question, i) => {
      const addresses = question.addresses()!;
      const address =
        addresses.find(({ host }) => host === preferred?.host) ??
        addresses.find(({ family }) => family === 4) ??
        addresses[0];
      const { resolverName = 'system' } = question;
      const event = { resolverName, durationNs, name: hosts[i]!.host, isReResolution, address: address?.host };
      eventLog?.log('NAME_RESOLUTION_RESOLVE', event);
      return address;
    });
  }
}
