import { type Procedure, rethrowingErrorHandler } from '../../src/agrona/internal.ts';
import { Aeron } from '../../src/client/internal.ts';
import { createAdminContext } from '../../src/cluster/admin/mod.ts';
import { SimulatedMediaDriver, type SimulatedWorld } from '../../src/simulation/mod.ts';
import { SECOND } from '../client/manual-platform.ts';

export const ENDPOINTS = ['10.0.0.1:9003'];

/** The machine of an operator. */
export function operatorIn(
  world: SimulatedWorld,
  machine = world.host('operator', { addresses: ['10.0.0.9'] }),
  driverOptions = {},
) {
  const { host, aeronDirectoryName } = SimulatedMediaDriver.launch(machine, {
    aeronDirectoryName: '/dev/shm/embedded',
    ...driverOptions,
  });
  const { platform } = host.process('command');
  const aeron = Aeron.connectBlocking({
    platform,
    aeronDirectoryName,
    useConductorAgentInvoker: true,
    subscriberErrorHandler: rethrowingErrorHandler,
  });
  const run = <T>(procedure: Procedure<T>): T => {
    for (;;) {
      aeron.conductorAgentInvoker!.invoke();
      const step = procedure.next();
      if (step.done) {
        return step.value;
      }
      platform.park(SECOND / 1000);
    }
  };
  return { platform, run, asking: { aeron, context: createAdminContext(platform, ENDPOINTS) } };
}
