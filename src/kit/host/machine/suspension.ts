import { AeronError } from '../../../platform/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';
import { nameOfRelease, type Releases } from './releases.ts';
import { SKIPPED_CALLS_FILE } from './skipped-calls.ts';
import type { Timers } from './timers.ts';

/*
 * A release can only be replaced through the log, so the next run of a handler that hangs would block its own fix. A skip
 * therefore suspends the handler: its calls fail, and its timers are parked when they are due.
 *
 *     running ── a run is skipped ─▶ suspended ── any release is deployed, even the active one ─▶ running
 *
 * This follows from the log and the skipped calls alone, and is part of snapshots.
 */

interface Parts {
  readonly rules: LogRules;
  readonly releases: Releases;
  readonly service: AnyService;
  readonly timers: Timers;
}

/** Suspends the handler of a run that is not applied, if it belongs to a release. Returns the error for its caller. */
export function skipRun({ rules, releases }: Parts, title: string): AeronError {
  if (!rules.suspension || releases.active === undefined) {
    return new AeronError('CALL_SKIPPED', `the members do not apply it, as ${SKIPPED_CALLS_FILE} says`);
  }
  releases.suspend(title);
  return new AeronError(
    'CALL_SKIPPED',
    'it is suspended, because an operator has skipped a run that hung or crashed. Roll back or deploy a fix; to resume it ' +
      `unchanged, deploy ${nameOfRelease(releases.active.hash)} again`,
  );
}

export function isTimerSuspended({ releases }: Parts, name: string): boolean {
  return releases.isSuspended(`timer '${name}'`);
}

/** Ends the wait of suspended timers. Drops those that the code lacks, and the skipped one unless the code has changed. */
export function resumeTimers(parts: Parts, isNewCode: boolean): void {
  parts.timers.unpark(
    ({ name, parked }) =>
      isTimerSuspended(parts, name) &&
      (!Object.hasOwn(parts.service.timers, name) || (parked?.isSkipped === true && !isNewCode)),
  );
}
