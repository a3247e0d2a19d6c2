import { AeronError, MIB, MILLISECOND_NS, rethrowingErrorHandler } from '../../agrona/internal.ts';
import { Aeron, Wait } from '../../client/internal.ts';
import { derivedPlatform, type Platform } from '../../platform/mod.ts';
import { withNetworkDefaults } from '../network-defaults.ts';
import { type ClientDriver, launchClientDriver } from './client-driver.ts';
import { Openings } from './openings.ts';

/** The length of the counters buffer, for a driver with 5 MB of memory. The driver's default needs 40 MB. */
const COUNTERS_LENGTH = MIB;
/**
 * The number of clients that share a driver; more of them get a further one. The counters are enough for 600. A driver
 * looks at all of its streams whenever a datagram arrives, so two drivers with half of the clients also cost less time.
 */
const MAX_CLIENTS = 250;
/**
 * The interval of status messages, which is the default of upstream. The one of members is shorter: their logs need it more
 * than the answers to a client, and a leader would receive twenty each second from each of a thousand clients.
 */
const STATUS_INTERVAL_NS = 200 * MILLISECOND_NS;

interface Place {
  readonly platform: Platform;
  /**
   * The members of the cluster. Each cluster has its own driver, so that clients of an unavailable cluster do not delay others.
   */
  readonly members: string;
  readonly timeouts: 'local-network' | 'upstream';
  /** The directory of a driver that is already running; undefined to launch one here. */
  readonly aeronDirectoryName: string | undefined;
  readonly credentials?: string | undefined;
  /**
   * Whether the driver may run on the event loop. While that is blocked, it accepts no stream from a new leader, so the clients
   * must be able to ask again for what they have missed.
   */
  readonly prefersEventLoop?: boolean;
}

/**
 * The shared drivers in use in this thread. Those of one place differ only in their clients. A simulated world can be
 * collected although its clients were not closed.
 */
const shared = new WeakMap<Platform, Set<SharedDriver>>();

/**
 * The media driver and the Aeron client that service clients in this thread share. With a separate Aeron client for
 * each, every one would receive the driver's responses to all others, which is quadratic in the number of clients.
 */
export class SharedDriver {
  /** The sessions that are being opened with this cluster, also those of other drivers. */
  readonly openings: Openings;
  readonly #place: Place;
  readonly #launched: Promise<ClientDriver | undefined>;
  #users = 0;
  #refusal: AeronError | undefined;
  #sendError: AeronError | undefined;
  #aeron: Aeron | undefined;
  #connecting: Promise<Aeron> | undefined;

  private constructor(place: Place, openings: Openings) {
    this.#place = place;
    this.openings = openings;
    const { aeronDirectoryName, timeouts, credentials } = place;
    const errorHandler = (error: unknown) => {
      if (AeronError.hasCode(error, 'CREDENTIALS_REFUSED')) {
        this.#refusal = error;
      } else if (AeronError.hasCode(error, 'SEND_FAILED')) {
        this.#sendError = error;
      }
    };
    this.#launched =
      aeronDirectoryName === undefined
        ? launchClientDriver(
            withNetworkDefaults(
              {
                counterValuesBufferLength: COUNTERS_LENGTH,
                statusMessageTimeoutNs: STATUS_INTERVAL_NS,
                credentials,
                errorHandler,
                timeouts,
              },
              place.platform,
            ),
            place.prefersEventLoop === true,
          )
        : Promise.resolve(undefined);
  }

  /**
   * Returns a shared driver for a place, and launches it if there is none with room. Call `leave` when done.
   * @throws as `MediaDriver.launchEmbedded`
   */
  static async enter(place: Place): Promise<SharedDriver> {
    const ofPlatform = shared.get(place.platform) ?? new Set();
    shared.set(place.platform, ofPlatform);
    const drivers = [...ofPlatform].filter((each) => each.#isAt(place));
    let driver = drivers.find((each) => each.#hasRoom);
    if (driver === undefined) {
      driver = new SharedDriver(place, drivers[0]?.openings ?? new Openings());
      ofPlatform.add(driver);
    }
    driver.#users++;
    try {
      await driver.#launched;
      return driver;
    } catch (error) {
      driver.#forgetUser();
      throw error;
    }
  }

  /**
   * Opens a session, after those requested earlier.
   * @throws as `open` and `Aeron.connect`; the reason of the signal
   */
  async open<Session>(signal: AbortSignal, open: (aeron: Aeron) => Promise<Session>): Promise<Session> {
    const wait = new Wait(this.#place.platform, signal);
    const session = await this.openings.add(wait, async () =>
      open(await wait.until(Promise.resolve(this.#connected()))),
    );
    this.#refusal = undefined;
    this.#sendError = undefined;
    return session;
  }

  /** Why a member has refused the credentials, if one has since the last session was opened. */
  get refusal(): AeronError | undefined {
    return this.#refusal;
  }

  /** The last send that the system has refused since the last session was opened. */
  get sendError(): AeronError | undefined {
    return this.#sendError;
  }

  /** Releases the driver. The last user closes whatever was launched here. */
  async leave(): Promise<void> {
    if (this.#forgetUser()) {
      this.#aeron?.close();
      await (await this.#launched)?.close();
    }
  }

  /** Whether another client may use this driver. One that the program has started has the counters that it was given. */
  get #hasRoom(): boolean {
    return this.#place.aeronDirectoryName !== undefined || this.#users < MAX_CLIENTS;
  }

  #isAt({ members, timeouts, aeronDirectoryName, credentials, prefersEventLoop }: Place): boolean {
    const own = this.#place;
    return (
      own.members === members &&
      own.timeouts === timeouts &&
      own.aeronDirectoryName === aeronDirectoryName &&
      own.credentials === credentials &&
      own.prefersEventLoop === prefersEventLoop
    );
  }

  /** Returns the Aeron client, or a new one if the last has closed, for instance after a pause of this thread. */
  #connected(): Promise<Aeron> | Aeron {
    if (this.#aeron?.isClosed === false) {
      return this.#aeron;
    }
    this.#connecting ??= this.#connect();
    return this.#connecting;
  }

  async #connect(): Promise<Aeron> {
    const { platform, timeouts, aeronDirectoryName } = this.#place;
    try {
      const driver = aeronDirectoryName === undefined ? await this.#launched : undefined;
      const workHints = driver?.workHints;
      const aeron = await Aeron.connect({
        platform: workHints === undefined ? platform : derivedPlatform(platform, { workHints }),
        timeouts,
        aeronDirectoryName: aeronDirectoryName ?? driver!.aeronDirectoryName,
        clientName: 'service-client',
        // Sessions notice that the client has closed, and the next attempt to connect reports the cause.
        errorHandler: () => {},
        subscriberErrorHandler: rethrowingErrorHandler,
      });
      // This client only publishes through `ClusterClient`, which rings.
      platform.doorbell(aeron.context.aeronDirectoryName)?.driver?.register(aeron.clientId);
      if (this.#users === 0) {
        aeron.close();
      }
      this.#aeron = aeron;
      return aeron;
    } finally {
      this.#connecting = undefined;
    }
  }

  /** Removes one user. Returns whether it was the last. */
  #forgetUser(): boolean {
    this.#users--;
    if (this.#users > 0) {
      return false;
    }
    shared.get(this.#place.platform)!.delete(this);
    return true;
  }
}
