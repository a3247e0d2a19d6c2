import type { DriverContext } from '../driver-context.ts';
import type { UdpChannel } from './udp-channel.ts';

/** A channel with one of these is tuned by its user. */
const TUNING_PARAMS = ['cc', 'rcv-wnd', 'nak-delay', 'max-resend'] as const;

/** Whether the streams of a channel adapt to the path, unless their peer has a loopback address. */
export function isAdaptiveChannel({ adaptiveCongestionControl }: DriverContext, udpChannel: UdpChannel): boolean {
  return (
    adaptiveCongestionControl &&
    !udpChannel.isMulticast &&
    udpChannel.channelUri.get('fc')?.startsWith('max') !== true &&
    TUNING_PARAMS.every((name) => udpChannel.channelUri.get(name) === undefined)
  );
}

/** Whether a subscription receives a copy of stored data. Its alias says so, because Java's drivers accept any alias. */
export function isCopyChannel(channel: string): boolean {
  return /[?|]alias=(backup|copy)(\||$)/.test(channel);
}
