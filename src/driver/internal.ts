/** Exports for other modules of this package. `mod.ts` has the exports for programs, and is the manual. */

export { type SystemSocketBuffers, validateOptions, validateSocketBufferLengths } from './configuration-checks.ts';
export { DriverEngine } from './driver-engine.ts';
export {
  DRIVER_OPTIONS,
  type DriverOptions,
  type GivenDriverOptions,
  type TerminationValidator,
} from './driver-options.ts';
export { driverFilesLength } from './logs/driver-memory.ts';
export { describeShortage } from './logs/log-space.ts';
export { probeSocketBuffers } from './media/system-socket-buffers.ts';
export { DRIVER_MODULES } from './module-options.ts';
