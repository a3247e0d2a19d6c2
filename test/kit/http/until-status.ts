import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';

/** Repeats a request until it is answered with this status, and returns the body. */
export async function untilStatus(status: number, send: () => Promise<Response>): Promise<string> {
  for (const endMs = Date.now() + 120_000; ; await setTimeout(20)) {
    const response = await send().catch(() => undefined);
    const text = await response?.text();
    if (response?.status === status) {
      return text!;
    }
    assert(Date.now() < endMs, `expected status ${status}, but got ${response?.status} ${text}`);
  }
}
