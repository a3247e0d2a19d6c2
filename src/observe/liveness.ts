import { unlessRefused } from '../agrona/internal.ts';
import { BUSY_SERVICE_TYPE_ID, busyForMs, SLOW_HANDLER_TYPE_ID, slowHandlerIn } from '../cluster/protocol/mod.ts';
import type { Platform } from '../platform/mod.ts';
import type { DriverCounters } from './driver-counters.ts';

/** Components write a heartbeat at least once per second. After this time, two are missing. */
const SILENCE_MS = 2_100;
/** The time without a heartbeat after which all components consider another one dead. */
const TIMEOUT_MS = 10_000;

/**
 * Returns the time of the last heartbeat in a file; undefined if the process has shut down gracefully, or if another
 * one is taking over the file.
 */
export function lastHeartbeat(timestampMs: number): number | undefined {
  return timestampMs > 0 && Number.isSafeInteger(timestampMs) ? timestampMs : undefined;
}

/** Whether a process appears to be alive. A process in another container may not be visible, so only its heartbeats count. */
export function isAlive({ clock, processes }: Platform, pid: number, heartbeatMs: number | undefined): boolean {
  // If the clock was set back, old heartbeats appear to be in the future.
  const ageMs = Math.abs(clock.epochTimeMs() - (heartbeatMs ?? 0));
  return ageMs <= SILENCE_MS || (ageMs <= TIMEOUT_MS && processes.isAlive(pid));
}

/**
 * Whether a process exists but sends no heartbeats, because it was suspended or is blocked.
 * @param path the file with the heartbeats, which the process has mapped
 */
export function standsStill(platform: Platform, pid: number, heartbeatMs: number | undefined, path: string): boolean {
  const isSilent = heartbeatMs !== undefined && platform.clock.epochTimeMs() - heartbeatMs > SILENCE_MS;
  return isSilent && platform.processes.isAlive(pid) && maps(platform, pid, path);
}

/**
 * Whether a process exists with a service that is busy, or was until a moment ago. The components in the thread of that
 * service could not send heartbeats in the meantime, but are not suspended.
 * @param path as for `standsStill`
 */
export function isBusy(platform: Platform, pid: number, counters: DriverCounters | undefined, path: string): boolean {
  const nowMs = platform.clock.epochTimeMs();
  const busy =
    counters?.ofType(BUSY_SERVICE_TYPE_ID).some(({ value }) => busyForMs(value, nowMs) !== undefined) ||
    counters
      ?.ofType(SLOW_HANDLER_TYPE_ID)
      .some(({ label, value }) => nowMs - (slowHandlerIn(label, value)?.lastMs ?? 0) <= SILENCE_MS);
  return busy === true && platform.processes.isAlive(pid) && maps(platform, pid, path);
}

/** Whether a process has mapped a file, as far as the system reveals it. The id of a dead process may have been reused. */
function maps({ files }: Platform, pid: number, path: string): boolean {
  const mapped = unlessRefused(() => files.readWhole(`/proc/${pid}/maps`));
  return mapped === undefined || new TextDecoder().decode(mapped).includes(path.slice(path.lastIndexOf('/')));
}
