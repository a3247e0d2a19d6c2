import { AeronError, type AtomicCounter } from '../../agrona/internal.ts';
import { AdaptiveCongestionControl } from './adaptive-congestion-control.ts';
import type { CongestionControl } from './congestion-control.ts';
import { CubicCongestionControl, type CubicOptions } from './cubic-congestion-control.ts';
import { StaticWindowCongestionControl } from './static-window-congestion-control.ts';

/** The values of the `cc` channel parameter. */
const NAMES: readonly string[] = ['static', 'cubic'];

/** Parameters for creating the congestion control of an image. Lengths are in bytes. */
export interface CongestionControlParams {
  /** The value of the channel's `cc` parameter. */
  readonly name: string | undefined;
  readonly defaults: CubicOptions & { readonly congestionControlSupplier: string };
  /** Whether the image adapts to its path, whatever `name` and `defaults` say. */
  readonly isAdaptive?: boolean;
  /** Whether an adaptive image leaves a bottleneck to other streams. */
  readonly yields?: boolean;
  readonly termLength: number;
  readonly mtuLength: number;
  /** The channel's `rcv-wnd`, or the driver's `aeron.rcv.initial.window.length`. */
  readonly windowLength: number;
  readonly nowNs: number;
  /** Allocates a counter for the image. The congestion control closes it. */
  readonly newCounter: (name: string) => AtomicCounter;
}

/**
 * Creates the congestion control that a channel selects with `cc=`; by default, the one selected by the driver's
 * option.
 *
 * Upstream: `io.aeron.driver.DefaultCongestionControlSupplier`.
 *
 * @throws AeronError INVALID_CHANNEL, COUNTERS_EXHAUSTED
 */
export function newCongestionControl(params: CongestionControlParams): CongestionControl {
  const { name, defaults, mtuLength, newCounter, nowNs } = params;
  checkCongestionControl(name);
  const maxWindowLength = maxWindowLengthOf(params);
  if (params.isAdaptive === true) {
    return new AdaptiveCongestionControl(maxWindowLength, params.termLength, mtuLength, params.yields);
  }
  if ((name ?? defaultName(defaults.congestionControlSupplier)) === 'static') {
    return new StaticWindowCongestionControl(maxWindowLength);
  }
  return new CubicCongestionControl({
    options: defaults,
    mtuLength,
    maxWindowLength,
    nowNs,
    rttCounter: newCounter('rcv-cc-cubic-rtt'),
    windowCounter: newCounter('rcv-cc-cubic-wnd'),
  });
}

/** With a window of at most half a term, the log can be cleaned in time. */
export function maxWindowLengthOf({ windowLength, termLength }: CongestionControlParams): number {
  return Math.min(windowLength, termLength >> 1);
}

/** @throws AeronError INVALID_CHANNEL when `name`, the value of a channel's `cc` parameter, is unknown */
export function checkCongestionControl(name: string | undefined): void {
  if (name !== undefined && !NAMES.includes(name)) {
    throw new AeronError('INVALID_CHANNEL', `unknown congestion control cc=${name}; use cc=static or cc=cubic`);
  }
}

/** Returns the congestion control for any of the supplier's names in Java, in C and here. */
function defaultName(supplier: string): string {
  return /cubic/i.test(supplier) ? 'cubic' : 'static';
}
