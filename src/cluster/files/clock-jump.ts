import type { MemberDirectory } from './member-directory.ts';

/** Reads the jump of the clocks that waits for confirmation: their time after it, and its length. */
export function readClockJump(directory: MemberDirectory): { clocksMs: number; lengthMs: number } | undefined {
  const [, clocksMs, lengthMs] = /^(\d+) (\d+)$/.exec(directory.read('clock-jump') ?? '') ?? [];
  return lengthMs === undefined ? undefined : { clocksMs: Number(clocksMs), lengthMs: Number(lengthMs) };
}
