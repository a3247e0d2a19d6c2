import { SECOND_NS } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { StopPhase, type StopSignal } from '../host/mod.ts';

/** The time limit for a snapshot to begin. There may be no leader, or a handler may be stuck. */
const BEGIN_NS = 3 * SECOND_NS;
/** The time limit for the whole snapshot: less than the 30 s after which Kubernetes kills a pod by default. */
const COMPLETE_NS = 25 * SECOND_NS;
const POLL_MS = 10;
/**
 * How long a member keeps running after its snapshot. If the whole cluster is shutting down, it ends by itself sooner, and
 * acknowledges that. The leader would wait ten seconds for a member that was closed first.
 */
const ACKNOWLEDGE_MS = 300;

/** Tells the service of a member that it is being stopped, and waits for its last snapshot; see `GracefulStop`. */
export async function awaitStopSnapshot(
  signal: StopSignal,
  ended: Promise<void>,
  { clock, scheduler }: Platform,
): Promise<void> {
  const startNs = clock.nanoTime();
  const finish = () => Atomics.store(signal, 0, StopPhase.READY);
  Atomics.store(signal, 0, StopPhase.REQUESTED);
  ended.then(finish, finish);
  let hasBegun = false;
  for (let phase = Atomics.load(signal, 0); phase !== StopPhase.READY; phase = Atomics.load(signal, 0)) {
    if (clock.nanoTime() - startNs >= (phase === StopPhase.REQUESTED ? BEGIN_NS : COMPLETE_NS)) {
      finish();
      return;
    }
    hasBegun ||= phase === StopPhase.SNAPSHOT_BEGUN;
    await new Promise<void>((resolve) => scheduler.after(POLL_MS, resolve, { keepAlive: true }));
  }
  if (hasBegun) {
    await new Promise<void>((resolve) => {
      const timer = scheduler.after(ACKNOWLEDGE_MS, resolve, { keepAlive: true });
      const onEnd = () => {
        timer.cancel();
        resolve();
      };
      ended.then(onEnd, onEnd);
    });
  }
}
