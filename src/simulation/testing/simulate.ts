import { AeronError, messageOf } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { Draw } from '../draw.ts';
import type { RunOutcome, RunSize } from '../shrink.ts';
import { CheckedCluster } from './checked-cluster.ts';
import { type RunOptions, runSeeds } from './runner.ts';
import { AFTERWARDS_MS, COMMON_FAULTS, causeFaults, runSteps } from './schedule.ts';
import { SessionClient, type TestClient } from './test-client.ts';
import { CHECK_OPTIONS, type CheckOptions, type ServiceSource } from './test-options.ts';

const FAULTS = [...COMMON_FAULTS, 'clock jump'] as const;
type Fault = (typeof FAULTS)[number];

export interface SimulateOptions<Service = ClusteredService> extends CheckOptions<Service>, RunOptions {
  /**
   * One step of a client. An AeronError MESSAGE_LOST ends the step; any other error fails the test, so the workload can contain
   * assertions. Await only the client, and take random values from `draw`, so that a seed always produces the same run.
   */
  readonly workload: (client: TestClient, draw: Draw) => unknown;
  /**
   * The faults that may occur; all by default. The leader is killed, paused, cut off from everything, or separated from the
   * other members; a member restarts from a new snapshot; a client loses its session; the clock jumps to the next timer.
   */
  readonly faults?: readonly Fault[];
}

const LOSS = 0.01;
/** A year. A later deadline probably means never. */
const MAX_JUMP_MS = 31_622_400_000n;

/**
 * Runs a workload against a service while members and clients fail, with the checks of `testCluster`:
 *
 *     await simulate(CounterService, { workload: (client, draw) => client.request(draw.pick(['to', 'be'])) });
 *
 * @throws AeronError INVARIANT_BROKEN with the shortest failing run, and the options that repeat it; CONFIGURATION
 */
export async function simulate<Service extends ClusteredService>(
  service: ServiceSource<Service>,
  options: SimulateOptions<Service>,
): Promise<void> {
  await runSeeds(options, CHECK_OPTIONS, FAULTS, async (size): Promise<RunOutcome> => {
    const checked = new CheckedCluster(service, options, size.seed, LOSS);
    const failure = await play(checked, size, options.workload)
      .finally(() => checked.close())
      .catch((error) => error ?? 'the run threw nothing');
    const hasReachedService = checked.log.entries.some(({ message }) => message?.sessionId !== undefined);
    return { failure, story: checked.story.lines, hasReachedService };
  });
}

async function play(
  checked: CheckedCluster,
  size: RunSize<Fault>,
  workload: SimulateOptions['workload'],
): Promise<void> {
  const clients = Array.from({ length: size.clients }, (_, id) => new SessionClient(checked, id + 1, async () => {}));
  const isLost = (error: unknown): boolean => {
    if (!AeronError.hasCode(error, 'MESSAGE_LOST')) {
      return false;
    }
    checked.story.tell(messageOf(error));
    return true;
  };
  await checked.catchUp();
  let isOver = false;
  const steps = clients.map((client) => runSteps(checked, size, client.name, (draw) => workload(client, draw), isLost));
  const work = Promise.all(steps).then(() => {
    isOver = true;
    return checked.sleep(AFTERWARDS_MS);
  });
  const faults = causeFaults(checked, size.faults, clients, Draw.seeded(size.seed, 'faults'), () => isOver, {
    async 'clock jump'() {
      const { nextDeadline } = checked.log;
      if (nextDeadline !== undefined && nextDeadline - checked.time <= MAX_JUMP_MS) {
        checked.story.tell(`the clock jumps to the next timer, at ${nextDeadline}`);
        await checked.advanceTo(nextDeadline);
      }
    },
  });
  await Promise.all([work, faults]);
  await checked.settle();
}
