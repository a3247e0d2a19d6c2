import type { DriverContext } from '../driver-context.ts';
import type { ControlledStream, CongestionControl as Strategy } from '../driver-modules.ts';
import { ModuleGuard, splitStrategy, supply } from '../module-guard.ts';
import { type CongestionControl, packOutcome } from './congestion-control.ts';
import {
  type CongestionControlParams,
  checkCongestionControl,
  maxWindowLengthOf,
  newCongestionControl,
} from './congestion-control-supplier.ts';

/**
 * Creates the congestion control of the option `customCongestionControl`, or else a built-in one. No client waits for
 * an image, so a failing supplier or an unknown name is logged, and the driver's default is used.
 * @throws AeronError COUNTERS_EXHAUSTED
 */
export function selectCongestionControl(
  { customCongestionControl, errorHandler }: DriverContext,
  { channel, streamId, sessionId }: Pick<ControlledStream, 'channel' | 'streamId' | 'sessionId'>,
  params: CongestionControlParams,
): CongestionControl {
  const { name, termLength, mtuLength } = params;
  const maxWindowLength = maxWindowLengthOf(params);
  const stream = { ...splitStrategy(name), channel, streamId, sessionId, termLength, mtuLength, maxWindowLength };
  const subject = `the custom congestion control of stream ${streamId} on ${channel}`;
  try {
    const strategy = supply<Strategy>(subject, ['onTrackRebuild'], () => customCongestionControl?.(stream));
    if (strategy !== undefined) {
      const guard = new ModuleGuard(subject, strategy, errorHandler);
      return new CustomCongestionControl(strategy, guard, mtuLength, maxWindowLength);
    }
    checkCongestionControl(name);
  } catch (error) {
    errorHandler(error);
    return newCongestionControl({ ...params, name: undefined });
  }
  return newCongestionControl(params);
}

/** Adapts a user's strategy. While it fails, the window stays. */
class CustomCongestionControl implements CongestionControl {
  readonly #strategy: Strategy;
  readonly #guard: ModuleGuard;
  readonly #minLength: number;
  readonly #maxLength: number;
  readonly #progress = {
    windowLength: 0,
    consumptionPosition: 0,
    rebuildPosition: 0,
    hwmPosition: 0,
    lossOccurred: false,
  };
  #windowLength: number;

  constructor(strategy: Strategy, guard: ModuleGuard, minLength: number, maxLength: number) {
    this.#strategy = strategy;
    this.#guard = guard;
    this.#minLength = minLength;
    this.#maxLength = maxLength;
    this.#windowLength = maxLength;
  }

  initialWindowLength(): number {
    return this.#resize(this.#guard.ask('number', this.#strategy.initialWindowLength));
  }

  maxWindowLength(): number {
    return this.#maxLength;
  }

  shouldMeasureRtt(nowNs: number): boolean {
    return this.#guard.ask('boolean', this.#strategy.shouldMeasureRtt, nowNs) === true;
  }

  onRttMeasurementSent(): void {}

  onRttMeasurement(nowNs: number, rttNs: number): void {
    this.#guard.tell(this.#strategy.onRttMeasurement, nowNs, rttNs);
  }

  onTrackRebuild(
    nowNs: number,
    newConsumptionPosition: number,
    _lastSmPosition: number,
    hwmPosition: number,
    _startingRebuildPosition: number,
    endingRebuildPosition: number,
    lossOccurred: boolean,
  ): number {
    const progress = this.#progress;
    progress.windowLength = this.#windowLength;
    progress.consumptionPosition = newConsumptionPosition;
    progress.rebuildPosition = endingRebuildPosition;
    progress.hwmPosition = hwmPosition;
    progress.lossOccurred = lossOccurred;
    return packOutcome(this.#resize(this.#guard.ask('number', this.#strategy.onTrackRebuild, progress, nowNs)), false);
  }

  close(): void {
    this.#guard.tell(this.#strategy.close);
  }

  #resize(length = this.#windowLength): number {
    this.#windowLength = Math.min(Math.max(this.#minLength, Math.floor(length)), this.#maxLength);
    return this.#windowLength;
  }
}
