import {
  AeronError,
  type Agent,
  type AgentInputs,
  AgentTerminationError,
  absolutePath,
  CountersReader,
  formatDuration,
  MILLISECOND_NS,
} from '../agrona/internal.ts';
import { type AnswersAgent, ClientCommands } from './client-commands.ts';
import { ClientHandlers } from './client-handlers.ts';
import { ClientLiveness } from './client-liveness.ts';
import { ClientResources } from './client-resources.ts';
import type { AeronContext } from './context.ts';
import type { DriverConnection } from './driver-connection.ts';
import { DriverEventsAdapter } from './driver-events-adapter.ts';
import { DriverEventsHandler } from './driver-events-handler.ts';
import { DriverProxy } from './driver-proxy.ts';
import { ClientTimeoutError, ConductorServiceTimeoutError } from './errors.ts';
import { PendingCommands } from './pending-commands.ts';

/** The maximum number of events in one duty cycle. Most of them are for other clients, and cost little. */
const EVENT_LIMIT = 256;

/**
 * The agent of the client. Its duty cycle receives the events of the driver, and checks all timeouts:
 *
 *     program ─▶ ClientCommands ─ DriverProxy ─▶ cnc.dat ─▶ DriverEventsAdapter ─▶ DriverEventsHandler ─▶ ClientHandlers ─▶ program
 *                      └──────────▶ PendingCommands, ClientResources ◀──────────────────────┘
 */
export class ClientConductor implements Agent, AnswersAgent {
  readonly roleName = 'aeron-client';
  readonly clientId: number;
  readonly pending = new PendingCommands();
  readonly handlers: ClientHandlers;
  readonly commands: ClientCommands;
  isTerminating = false;
  isClosed = false;
  readonly #context: AeronContext;
  readonly #connection: DriverConnection;
  readonly #driver: DriverProxy;
  readonly #events: DriverEventsAdapter;
  readonly #liveness: ClientLiveness;
  readonly #resources: ClientResources;
  #timeOfLastServiceNs: number;
  #isServicing = false;
  /** The error that terminated the client, for callers that still await a response. */
  #cause: unknown;

  constructor(context: AeronContext, connection: DriverConnection) {
    const { pending } = this;
    const { platform, aeronDirectoryName } = context;
    const countersReader = new CountersReader(connection.countersMetaData, connection.countersValues);
    const clientId = connection.toDriver.nextCorrelationId();
    const doorbell = platform.doorbell(absolutePath(platform, aeronDirectoryName));
    const driver = new DriverProxy(connection.toDriver, clientId, doorbell?.driver);
    const handlers = new ClientHandlers(context, countersReader, () => driver.nextCorrelationId());
    const resources = new ClientResources(context, clientId, handlers);
    const shared = { context, driver, pending, resources, handlers };
    this.commands = new ClientCommands({ ...shared, countersReader, doorbell, agent: this });
    this.#liveness = new ClientLiveness(context, connection, countersReader, clientId);
    const listener = new DriverEventsHandler({
      ...shared,
      liveness: this.#liveness,
      connection,
      client: this.commands,
      onClientTimeout: (id) => this.#onClientTimeout(id),
    });
    this.#events = new DriverEventsAdapter(connection.fromDriver, listener, (error) => handlers.onError(error));
    this.clientId = clientId;
    this.handlers = handlers;
    this.#context = context;
    this.#connection = connection;
    this.#driver = driver;
    this.#resources = resources;
    this.#timeOfLastServiceNs = platform.clock.nanoTime();
  }

  /** The longest time between two duty cycles while no command is awaited, in milliseconds. */
  get idleSleepMs(): number {
    return this.#context.idleSleepDurationNs / MILLISECOND_NS;
  }

  get inputs(): AgentInputs {
    return this.#resources.inputs;
  }

  doWork(): number {
    if (this.isTerminating) {
      throw new AgentTerminationError('the Aeron client terminates', { isExpected: true });
    }
    return this.service();
  }

  onClose(): void {
    if (this.isClosed) {
      return;
    }
    this.isTerminating = true;
    this.#resources.closeAll();
    this.pending.failAll(this.#cause ?? new AeronError('CLIENT_CLOSED', 'the Aeron client was closed'));
    this.handlers.onClose();
    this.isClosed = true;
    this.#driver.clientClose();
    const unmap = () => {
      this.#resources.unmap();
      this.#connection.close();
    };
    const { closeLingerDurationNs, platform } = this.#context;
    if (closeLingerDurationNs > 0) {
      platform.scheduler.after(closeLingerDurationNs / MILLISECOND_NS, unmap);
    } else {
      unmap();
    }
  }

  /** Checks that the client is neither closed nor closing. @throws AeronError CLIENT_CLOSED */
  ensureActive(): void {
    if (this.isTerminating) {
      throw new AeronError('CLIENT_CLOSED', `the Aeron client is ${this.isClosed ? 'closed' : 'closing'}`, {
        cause: this.#cause,
      });
    }
  }

  service(): number {
    if (this.#isServicing) {
      return 0;
    }
    this.#isServicing = true;
    try {
      return this.#checkTimeouts(this.#context.platform.clock.nanoTime()) + this.#receive();
    } finally {
      this.#isServicing = false;
    }
  }

  /**
   * Reads the driver's events. It stops after an answer that the program must see before the next event: the handler
   * of an image, for example, may use the variable to which its subscription is assigned.
   */
  #receive(): number {
    const awaitedCount = this.#awaitedCount;
    let count = 0;
    try {
      while (
        count < EVENT_LIMIT &&
        !this.isTerminating &&
        this.#awaitedCount === awaitedCount &&
        this.#events.receive() > 0
      ) {
        count++;
      }
    } catch (error) {
      this.#terminate(error);
    }
    return count;
  }

  get #awaitedCount(): number {
    return this.pending.waiterCount + this.#resources.pendingSubscriptions.size;
  }

  #checkTimeouts(nowNs: number): number {
    if (nowNs - this.#timeOfLastServiceNs <= this.#context.idleSleepDurationNs) {
      return 0;
    }
    const { interServiceTimeoutNs } = this.#connection;
    const intervalNs = nowNs - this.#timeOfLastServiceNs;
    if (intervalNs > interServiceTimeoutNs) {
      this.#terminate(
        new ConductorServiceTimeoutError(
          `service interval exceeded: timeout=${formatDuration(interServiceTimeoutNs)}, interval=${intervalNs}ns; ` +
            'do not block its thread for so long, or raise aeron.client.liveness.timeout of the driver',
        ),
      );
      return 1;
    }
    this.#timeOfLastServiceNs = nowNs;
    this.pending.checkDeadlines(
      nowNs,
      () =>
        `no response from the media driver within ${formatDuration(this.#context.driverTimeoutMs * MILLISECOND_NS)}`,
    );
    return this.#checkLiveness(nowNs) + this.#resources.checkLingering(nowNs);
  }

  #checkLiveness(nowNs: number): number {
    try {
      return this.#liveness.check(nowNs);
    } catch (error) {
      this.#terminate(error);
      return 1;
    }
  }

  /** Closes all resources after an error. The next duty cycle ends the agent. */
  #terminate(cause: unknown): void {
    this.isTerminating = true;
    this.#cause = cause;
    this.#resources.closeAll();
    this.pending.failAll(cause);
    this.#context.errorHandler(cause);
  }

  #onClientTimeout(clientId: number): void {
    if (clientId === this.clientId && !this.isTerminating) {
      this.#terminate(
        new ClientTimeoutError(
          'the driver has closed this client, which had sent no heartbeat for aeron.client.liveness.timeout: keep its thread free, or raise that timeout of the driver',
        ),
      );
    }
  }
}
