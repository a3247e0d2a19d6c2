import { Rejection, type ServiceClient } from 'aeron-ts/kit';
import type { Run, scheduler } from './scheduler.js';

/** Performs the jobs that are due, one at a time. After the signal, it finishes the current one, and returns. */
export async function work(
  jobs: ServiceClient<typeof scheduler>,
  perform: (run: Run) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  try {
    // `after: 0` begins with the last message, so jobs that became due before this worker started are found too.
    for await (const _ of jobs.follow('ready', { after: 0, maxQueued: 1, onGap() {}, signal })) {
      while (!signal.aborted) {
        const run = await jobs.claim();
        if (run === undefined) break;
        let error: string | undefined;
        try {
          await perform(run);
        } catch (cause) {
          error = String(cause).slice(0, 500);
        }
        await jobs.report({ id: run.id, lease: run.lease, error }).catch((refusal) => {
          if (!Rejection.is(refusal, 'LEASE_LOST')) throw refusal;
        });
      }
    }
  } catch (error) {
    if (error !== signal.reason) throw error;
  }
}
