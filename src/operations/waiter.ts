import { setTimeout } from 'node:timers/promises';
import { printable } from '../agrona/internal.ts';

const POLL_MS = 100;
/** The time after which a wait says what it waits for. */
const QUIET_MS = 2000;

export interface WaitClock {
  nowMs(): number;
  sleep(ms: number): Promise<void>;
}

export function systemClock(signal: AbortSignal | undefined): WaitClock {
  return {
    nowMs: () => performance.timeOrigin + performance.now(),
    sleep: (ms) => setTimeout(ms, undefined, { signal }),
  };
}

export interface Waiter {
  readonly clock: WaitClock;
  readonly timeoutMs: number;
  readonly report: (text: string) => void;
  /** Returns the error for a wait that has taken too long. */
  readonly timedOut: (reason: string) => Error;
}

/** Waits until there is no reason to, and reports each reason that lasts. */
export async function waitUntil(
  { clock, timeoutMs, report, timedOut }: Waiter,
  reasonToWait: () => Promise<string | undefined>,
  pollMs: number = POLL_MS,
): Promise<void> {
  const startMs = clock.nowMs();
  let told: string | undefined;
  for (let reason = await reasonToWait(); reason !== undefined; reason = await reasonToWait()) {
    const waitedMs = clock.nowMs() - startMs;
    if (waitedMs >= timeoutMs) {
      throw timedOut(reason);
    }
    if (reason !== told && waitedMs >= QUIET_MS) {
      told = reason;
      report(`Waiting: ${printable(reason)}.`);
    }
    await clock.sleep(pollMs);
  }
}
