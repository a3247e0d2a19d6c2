import { livedTime } from '../../agrona/internal.ts';
import type { GivenDriverOptions } from '../../driver/internal.ts';
import { derivedPlatform, type Platform, StandInNotes } from '../../platform/mod.ts';
import { nativePlatform, placeLocalDoorbell } from '../../platform/native/internal.ts';
import { loadComponents } from '../components.ts';
import { ownDirectory } from '../directory-owner.ts';
import { DriverOnEventLoop } from '../loop/driver-on-event-loop.ts';
import { MediaDriver, newEmbeddedDirectory } from '../media-driver.ts';
import { startClientStandIn } from '../thread/start-stand-in.ts';

/** A program that configures the thread of its driver gets one. */
const THREAD_VARIABLES: readonly string[] = ['AERON_THREADING_MODE', 'AERON_SHARED_IDLE_STRATEGY'];

/** The last load of the driver's code. Jest's module loader fails when two concurrent imports share modules. */
let lastLoad: Promise<unknown> = Promise.resolve();

/** The embedded media driver of cluster clients. */
export interface ClientDriver {
  readonly aeronDirectoryName: string;
  /** For the platform of the Aeron client, if the driver runs in this thread. */
  readonly workHints?: Platform['workHints'];
  close(): Promise<void>;
}

/**
 * Launches a driver on the event loop if that is preferred and possible, and otherwise in a worker thread.
 * @throws as `MediaDriver.launchEmbedded`
 */
export async function launchClientDriver(
  options: GivenDriverOptions,
  prefersEventLoop: boolean,
): Promise<ClientDriver> {
  const platform = nativePlatform();
  return prefersEventLoop && canUseEventLoop(platform)
    ? launchOnEventLoop(options, platform)
    : MediaDriver.launchEmbedded(options);
}

function canUseEventLoop({ environment, network }: Platform): boolean {
  const poller = network.createPoller();
  try {
    return !THREAD_VARIABLES.some((name) => environment.get(name)) && poller.notifiesDirectly === true;
  } finally {
    poller.close();
  }
}

async function launchOnEventLoop(options: GivenDriverOptions, native: Platform): Promise<ClientDriver> {
  const aeronDirectoryName = newEmbeddedDirectory(options, native);
  const notes = new StandInNotes();
  const platform = derivedPlatform(livedTime(native), { standIn: notes, workHints: new Map() });
  const standIn = startClientStandIn(notes, aeronDirectoryName);
  const loop = new DriverOnEventLoop(native);
  const removeDoorbell = placeLocalDoorbell(aeronDirectoryName, loop.doorbell);
  let isStarted = false;
  const close = async (): Promise<void> => {
    try {
      if (isStarted) {
        loop.close();
      }
    } finally {
      removeDoorbell();
      await standIn.close();
    }
  };
  try {
    const parts = { driver: { ...options, aeronDirectoryName, dirDeleteOnShutdown: true } };
    const load = lastLoad.then(() => loadComponents(parts, platform));
    lastLoad = load.catch(() => {});
    // The program may block its thread as soon as it is connected.
    const [{ driver }] = await Promise.all([load, standIn.ready]);
    const world = { platform, logger: () => {}, errorHandler: options.errorHandler ?? (() => {}) };
    const engine = driver!.launch(world, () => engine.close());
    loop.start(engine);
    isStarted = true;
    ownDirectory(aeronDirectoryName, []);
    return { aeronDirectoryName, workHints: platform.workHints, close };
  } catch (error) {
    await close();
    throw error;
  }
}
