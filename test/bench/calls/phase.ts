import { setTimeout as sleep } from 'node:timers/promises';
import type { Measure } from '../measurement.ts';

/** A run of calls, one at a time. It ends after `count` calls or after `seconds`. */
export type Phase = {
  readonly kind: 'command' | 'query';
  /** Calls per second, each timed from when it was due. By default, a call follows the reply to the last one. */
  readonly rate?: number;
} & ({ readonly count: number } | { readonly seconds: number });

export type Calls = Readonly<Record<Phase['kind'], () => Promise<unknown>>>;

/** Returns `calls`, `p50` and `p99`. */
export async function runPhase(calls: Calls, phase: Phase): Promise<Measure> {
  const timesMs: number[] = [];
  const startMs = performance.now();
  do {
    const dueMs = phase.rate === undefined ? performance.now() : startMs + (timesMs.length * 1000) / phase.rate;
    while (performance.now() < dueMs) {
      await sleep(dueMs - performance.now());
    }
    await calls[phase.kind]();
    timesMs.push(performance.now() - dueMs);
  } while ('count' in phase ? timesMs.length < phase.count : performance.now() - startMs < phase.seconds * 1000);
  const sorted = Float64Array.from(timesMs).sort();
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)]! * 1e6;
  return { calls: sorted.length, p50: at(0.5), p99: at(0.99) };
}
