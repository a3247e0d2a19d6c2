import { MILLISECOND_NS } from '../agrona/internal.ts';
import type { StandInNotes } from '../platform/mod.ts';
import type { SimulatedProcess } from '../platform/simulated/mod.ts';
import { StandIn } from '../protocol/internal.ts';

/** Runs the stand-in of a simulated process, which continues while the other code of the process is blocked. */
export function runStandIn(of: SimulatedProcess, notes: StandInNotes, aeronDirectoryName: string): void {
  const { clock } = of.platform;
  const standIn = new StandIn(of.platform, notes, aeronDirectoryName);
  let nextNs = clock.nanoTime() + standIn.restMs * MILLISECOND_NS;
  const dutyCycle = () => {
    const nowNs = clock.nanoTime();
    if (nowNs >= nextNs) {
      standIn.lookAfterRest();
      nextNs = nowNs + standIn.restMs * MILLISECOND_NS;
    }
    return 0;
  };
  of.run(dutyCycle, () => nextNs - clock.nanoTime());
}
