import { Option } from '../agrona/internal.ts';
import type { GivenDriverOptions } from '../driver/internal.ts';
import type { Platform } from '../platform/mod.ts';

/** The options that adaptive congestion control would override. The table of all options would load the driver into this thread. */
const TUNING: ReadonlyArray<readonly [name: keyof GivenDriverOptions, property: string]> = [
  ['adaptiveCongestionControl', 'aeron.adaptive.congestion.control'],
  ['congestionControlSupplier', 'aeron.CongestionControl.supplier'],
  ['initialWindowLength', 'aeron.rcv.initial.window.length'],
  ['nakUnicastDelayNs', 'aeron.nak.unicast.delay'],
  ['nakUnicastRetryDelayRatio', 'aeron.nak.unicast.retry.delay.ratio'],
  ['nakMulticastMaxBackoffNs', 'aeron.nak.multicast.max.backoff'],
  ['nakMulticastGroupSize', 'aeron.nak.multicast.group.size'],
  ['retransmitUnicastDelayNs', 'aeron.retransmit.unicast.delay'],
  ['retransmitUnicastLingerNs', 'aeron.retransmit.unicast.linger'],
  ['maxResend', 'aeron.max.resend'],
];

/** Adds adaptive congestion control to the options of a driver, unless they or the environment tune the transport. */
export function withNetworkDefaults(options: GivenDriverOptions, { environment }: Platform): GivenDriverOptions {
  const isTuned = TUNING.some(
    ([name, property]) => options[name] !== undefined || environment.get(Option.variableOf(property)),
  );
  return isTuned ? options : { ...options, adaptiveCongestionControl: true };
}

/** Returns the `catchupChannel` for a driver, or undefined to leave it alone. Upstream's default selects `cc=cubic`. */
export function catchupChannelFor(driver: GivenDriverOptions, { environment }: Platform): string | undefined {
  const read = (property: string): string | undefined => environment.get(Option.variableOf(property));
  const isAdaptive = driver.adaptiveCongestionControl ?? read('aeron.adaptive.congestion.control') === 'true';
  return isAdaptive && !read('aeron.cluster.backup.catchup.channel') ? 'aeron:udp?alias=backup' : undefined;
}
