import { ShutdownSignalBarrier } from '../shutdown-signal-barrier.ts';
import type { ServedMember } from './served-member.ts';

/** A start may never finish, as on a full disk. After this time, the signal has its default effect. */
const PATIENCE_MS = 10_000;

/** Closes a member that got SIGINT or SIGTERM while it started. Exiting at once would leave its shared memory behind. */
export async function deferSignals(start: () => Promise<ServedMember>): Promise<ServedMember> {
  const barrier = new ShutdownSignalBarrier();
  let timer: NodeJS.Timeout | undefined;
  barrier.abortSignal.addEventListener('abort', () => {
    timer = setTimeout(() => barrier.release(), PATIENCE_MS);
  });
  try {
    const member = await start();
    if (barrier.abortSignal.aborted) {
      await member.close();
    }
    return member;
  } finally {
    clearTimeout(timer);
    barrier.release();
  }
}
