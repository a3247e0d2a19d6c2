import { AeronError, createIdleStrategy } from '../agrona/internal.ts';
import type { Platform } from '../platform/mod.ts';
import { DataHeaderFlyweight, FrameDescriptor, SetupFlyweight } from '../protocol/internal.ts';
import type { DriverOptions } from './driver-options.ts';
import { DRIVER_MODULES } from './module-options.ts';

const { MAX_UDP_PAYLOAD_LENGTH } = SetupFlyweight;

/** @throws AeronError CONFIGURATION unless the MTU is a multiple of 32, longer than a header, and fits a datagram */
export function validateMtuLength(mtuLength: number): void {
  if (mtuLength <= DataHeaderFlyweight.HEADER_LENGTH || mtuLength > MAX_UDP_PAYLOAD_LENGTH) {
    throw configurationError(
      `mtuLength=${mtuLength} must be above ${DataHeaderFlyweight.HEADER_LENGTH} and at most ${MAX_UDP_PAYLOAD_LENGTH}`,
    );
  }
  if (!FrameDescriptor.isFrameAligned(mtuLength)) {
    throw configurationError(
      `mtuLength=${mtuLength} is not a multiple of FRAME_ALIGNMENT=${FrameDescriptor.FRAME_ALIGNMENT}`,
    );
  }
}

/** @throws AeronError CONFIGURATION */
export function validateInitialWindowLength(initialWindowLength: number, mtuLength: number): void {
  if (mtuLength > initialWindowLength) {
    throw configurationError(
      `mtuLength=${mtuLength} > initialWindowLength=${initialWindowLength}; lower the first or raise the second`,
    );
  }
}

function configurationError(message: string): AeronError {
  return new AeronError('CONFIGURATION', message);
}

/**
 * Checks options that depend on each other. Each option was already validated separately.
 * @throws AeronError CONFIGURATION
 */
export function validateOptions(options: DriverOptions, platform: Platform): void {
  for (const [module, supplier] of DRIVER_MODULES) {
    if (options[module] !== undefined && options[supplier] === undefined) {
      throw configurationError(
        `option ${module} = '${options[module]}' is only loaded by 'aeron-ts/launch'; give an engine its ${supplier}`,
      );
    }
  }
  validateIdleStrategy(options, platform);
  validateMtuLength(options.mtuLength);
  validateMtuLength(options.ipcMtuLength);
  validateInitialWindowLength(options.initialWindowLength, options.mtuLength);
  requireAbove(options, 'publicationUnblockTimeoutNs', 'clientLivenessTimeoutNs');
  requireAbove(options, 'clientLivenessTimeoutNs', 'timerIntervalNs');
  requireAbove(options, 'untetheredWindowLimitTimeoutNs', 'timerIntervalNs');
  requireAbove(options, 'untetheredRestingTimeoutNs', 'timerIntervalNs');
  if (options.untetheredLingerTimeoutNs >= 0) {
    requireAbove(options, 'untetheredLingerTimeoutNs', 'timerIntervalNs');
  }
  const { publicationReservedSessionIdLow: low, publicationReservedSessionIdHigh: high } = options;
  if (low > high) {
    throw configurationError(`low session id value ${low} must be <= high value ${high}`);
  }
  if (high - low > 2 ** 31 - 1) {
    throw configurationError(`reserved session range ${low} to ${high} is too large: it can have 2^31 ids`);
  }
}

/** Checks that an idle strategy exists for this name and these arguments, before a thread that needs it is started. */
function validateIdleStrategy(options: DriverOptions, platform: Platform): void {
  const { sharedIdleStrategy, sharedIdleStrategyInitArgs: initArgs } = options;
  try {
    createIdleStrategy(sharedIdleStrategy, platform, initArgs === undefined ? {} : { initArgs });
  } catch (error) {
    throw configurationError(`option sharedIdleStrategy: ${(error as Error).message}`);
  }
}

/** The default and maximum lengths of the system's socket buffers, in bytes. */
export interface SystemSocketBuffers {
  readonly osDefaultSocketSndbufLength: number;
  readonly osMaxSocketSndbufLength: number;
  readonly osDefaultSocketRcvbufLength: number;
  readonly osMaxSocketRcvbufLength: number;
}

/** @throws AeronError CONFIGURATION when a datagram or a window would not fit into the socket buffer */
export function validateSocketBufferLengths(
  options: DriverOptions,
  system: SystemSocketBuffers,
  logger: (text: string) => void,
): void {
  const { socketSndbufLength, socketRcvbufLength, mtuLength, initialWindowLength } = options;
  if (system.osMaxSocketSndbufLength < socketSndbufLength) {
    logger(couldNotSet('SO_SNDBUF', 'aeron.socket.so_sndbuf', socketSndbufLength, system.osMaxSocketSndbufLength));
  }
  if (system.osMaxSocketRcvbufLength < socketRcvbufLength) {
    logger(couldNotSet('SO_RCVBUF', 'aeron.socket.so_rcvbuf', socketRcvbufLength, system.osMaxSocketRcvbufLength));
  }
  const soSndbuf = socketSndbufLength || system.osDefaultSocketSndbufLength;
  if (mtuLength > soSndbuf) {
    throw configurationError(
      `mtuLength=${mtuLength} > SO_SNDBUF=${soSndbuf}, increase aeron.socket.so_sndbuf to match MTU`,
    );
  }
  const soRcvbuf = socketRcvbufLength || system.osDefaultSocketRcvbufLength;
  if (initialWindowLength > soRcvbuf) {
    throw configurationError(
      `initialWindowLength=${initialWindowLength} > SO_RCVBUF=${soRcvbuf}, increase aeron.socket.so_rcvbuf limits` +
        ' to match initialWindowLength',
    );
  }
}

function couldNotSet(name: string, property: string, attempted: number, actual: number): string {
  return `WARNING: Could not set desired ${name}, adjust OS to allow ${property} attempted=${attempted}, actual=${actual}`;
}

type Duration = {
  [Name in keyof DriverOptions]: DriverOptions[Name] extends number ? Name : never;
}[keyof DriverOptions];

function requireAbove(options: DriverOptions, greater: Duration, lesser: Duration): void {
  if (options[greater] <= options[lesser]) {
    throw configurationError(`${greater}=${options[greater]} must be above ${lesser}=${options[lesser]}`);
  }
}
