import { type AgentInputs, AgentInvoker, type CountersReader, NULL_VALUE } from '../agrona/internal.ts';
import type { ClientCommands } from './client-commands.ts';
import { ClientConductor } from './client-conductor.ts';
import type { ConcurrentPublication } from './concurrent-publication.ts';
import { type AeronContext, type AeronOptions, createContext } from './context.ts';
import type { Counter } from './counter.ts';
import { DriverConnection } from './driver-connection.ts';
import { EventLoopRunner } from './event-loop-runner.ts';
import type { ExclusivePublication } from './exclusive-publication.ts';
import type {
  AvailableCounterHandler,
  AvailableImageHandler,
  UnavailableCounterHandler,
  UnavailableImageHandler,
} from './handlers.ts';
import type { Subscription } from './subscription.ts';

const NO_KEY = new Uint8Array(0);

/**
 * A client of one media driver. It belongs to the thread that connected it.
 *
 *     await using aeron = await Aeron.connect();
 *     const publication = await aeron.addPublication('aeron:udp?endpoint=localhost:20121', 10);
 *
 * There are two ways to add a publication, a subscription or a counter. Ordinary programs await the plain form, such as
 * `addPublication`. The promise rejects with a `RegistrationError` when the driver refuses, and with a
 * `DriverTimeoutError` when the driver does not answer within `driverTimeoutMs`. Agents, whose duty cycle must not
 * wait, call `asyncAddPublication` once, and then `getPublication` in each duty cycle until it returns the publication.
 *
 * When the driver dies, or considers this client dead, the client closes all its resources and calls the
 * `errorHandler`. Upstream: `io.aeron.Aeron`.
 */
export class Aeron {
  /** Stands for "none" where an id or a position is expected. */
  static readonly NULL_VALUE = NULL_VALUE;

  readonly context: AeronContext;
  /** The id by which the driver knows this client. */
  readonly clientId: number;
  /**
   * Runs the client's duty cycle. With `useConductorAgentInvoker`, the caller must invoke it; otherwise it is
   * undefined.
   */
  readonly conductorAgentInvoker: AgentInvoker | undefined;
  /** @internal */
  readonly inputs: AgentInputs;
  readonly #conductor: ClientConductor;
  readonly #commands: ClientCommands;
  readonly #invoker: AgentInvoker;
  readonly #runner: EventLoopRunner;

  private constructor(context: AeronContext, connection: DriverConnection) {
    this.context = context;
    this.#conductor = new ClientConductor(context, connection);
    this.#commands = this.#conductor.commands;
    this.inputs = this.#conductor.inputs;
    this.clientId = this.#conductor.clientId;
    this.#invoker = new AgentInvoker(context.errorHandler, undefined, this.#conductor);
    this.conductorAgentInvoker = context.useConductorAgentInvoker ? this.#invoker : undefined;
    this.#runner = new EventLoopRunner(context.platform, this.#conductor, this.#invoker, {
      onlyWhileAwaited: context.useConductorAgentInvoker,
      driverInvoker: context.driverAgentInvoker,
    });
    this.#commands.onCommand = () => this.#runner.wake();
    this.#invoker.start();
    this.#runner.wake();
  }

  /**
   * Connects to the media driver in `aeronDirectoryName`, and waits for it if it is not running yet.
   * @throws DriverTimeoutError when no driver is running after `driverTimeoutMs`; AeronError CONFIGURATION, CNC_VERSION
   *   for a driver with an incompatible protocol, INVALID_CNC for a damaged file.
   */
  static async connect(options: AeronOptions = {}): Promise<Aeron> {
    const context = createContext(options);
    return new Aeron(context, await DriverConnection.connect(context));
  }

  /** Connects like `connect`, but blocks the thread: for agents in a thread of their own. @throws as `connect` */
  static connectBlocking(options: AeronOptions = {}): Aeron {
    const context = createContext(options);
    return new Aeron(context, DriverConnection.connectBlocking(context));
  }

  get isClosed(): boolean {
    return this.#conductor.isClosed;
  }

  /** The counters of the driver and of all its clients. @throws AeronError CLIENT_CLOSED */
  get countersReader(): CountersReader {
    this.#conductor.ensureActive();
    return this.#commands.countersReader;
  }

  /** Returns an id that is unique among all clients of the driver. @throws AeronError CLIENT_CLOSED */
  nextCorrelationId(): number {
    return this.#commands.nextCorrelationId();
  }

  /** Requests a session id that no publication of the stream uses. @throws RegistrationError */
  async nextSessionId(streamId: number): Promise<number> {
    const correlationId = this.asyncNextSessionId(streamId);
    await this.#commands.awaitCommand(correlationId);
    return this.getNextSessionId(correlationId)!;
  }

  /** Requests a session id without waiting. Returns the id to call `getNextSessionId` with. */
  asyncNextSessionId(streamId: number): number {
    return this.#commands.asyncNextSessionId(streamId);
  }

  /**
   * Returns the session id that `asyncNextSessionId` has requested, once; undefined until the driver has answered.
   * @throws RegistrationError
   */
  getNextSessionId(correlationId: number): number | undefined {
    return this.#commands.getNextSessionId(correlationId);
  }

  /** Adds a publication that shares its session and its log with others of the same channel and stream. */
  async addPublication(channel: string, streamId: number): Promise<ConcurrentPublication> {
    const registrationId = this.asyncAddPublication(channel, streamId);
    await this.#commands.awaitCommand(registrationId, () => this.asyncRemovePublication(registrationId));
    return this.getPublication(registrationId)!;
  }

  /** Starts to add a publication. Returns the id to call `getPublication` with. */
  asyncAddPublication(channel: string, streamId: number): number {
    return this.#commands.asyncAddPublication(channel, streamId);
  }

  /**
   * Returns the publication added with this id, or undefined until it is ready.
   * @throws RegistrationError when the driver refused
   */
  getPublication(registrationId: number): ConcurrentPublication | undefined {
    return this.#commands.getPublication(registrationId);
  }

  /** Adds a publication with a session and a log of its own, which is faster to write to. */
  async addExclusivePublication(channel: string, streamId: number): Promise<ExclusivePublication> {
    const registrationId = this.asyncAddExclusivePublication(channel, streamId);
    await this.#commands.awaitCommand(registrationId, () => this.asyncRemovePublication(registrationId));
    return this.getExclusivePublication(registrationId)!;
  }

  /** Starts to add an exclusive publication. Returns the id to call `getExclusivePublication` with. */
  asyncAddExclusivePublication(channel: string, streamId: number): number {
    return this.#commands.asyncAddExclusivePublication(channel, streamId);
  }

  /**
   * Returns the publication added with this id, or undefined until it is ready.
   * @throws RegistrationError when the driver refused
   */
  getExclusivePublication(registrationId: number): ExclusivePublication | undefined {
    return this.#commands.getExclusivePublication(registrationId);
  }

  /** Closes a publication of either kind, even if the driver has not added it yet. */
  asyncRemovePublication(registrationId: number): void {
    this.#commands.asyncRemovePublication(registrationId);
  }

  /** Adds a subscription. The handlers override those in the options of the client. */
  async addSubscription(
    channel: string,
    streamId: number,
    availableImageHandler?: AvailableImageHandler,
    unavailableImageHandler?: UnavailableImageHandler,
  ): Promise<Subscription> {
    const registrationId = this.asyncAddSubscription(channel, streamId, availableImageHandler, unavailableImageHandler);
    await this.#commands.awaitCommand(registrationId, () => this.asyncRemoveSubscription(registrationId));
    return this.getSubscription(registrationId)!;
  }

  /** Starts to add a subscription. Returns the id to call `getSubscription` with. */
  asyncAddSubscription(
    channel: string,
    streamId: number,
    availableImageHandler?: AvailableImageHandler,
    unavailableImageHandler?: UnavailableImageHandler,
  ): number {
    return this.#commands.asyncAddSubscription(channel, streamId, availableImageHandler, unavailableImageHandler);
  }

  /**
   * Returns the subscription added with this id, or undefined until it is ready.
   * @throws RegistrationError when the driver refused
   */
  getSubscription(registrationId: number): Subscription | undefined {
    return this.#commands.getSubscription(registrationId);
  }

  /** Closes a subscription, even if the driver has not added it yet. */
  asyncRemoveSubscription(registrationId: number): void {
    this.#commands.asyncRemoveSubscription(registrationId);
  }

  /**
   * Adds a counter, which every process on the machine can read.
   * @param typeId identifies the kind of counter; applications use 1000 and above
   * @param label at most 380 bytes
   * @param key at most 112 bytes
   */
  async addCounter(typeId: number, label: string, key: Uint8Array = NO_KEY): Promise<Counter> {
    const correlationId = this.asyncAddCounter(typeId, label, key);
    await this.#commands.awaitCommand(correlationId, () => this.asyncRemoveCounter(correlationId));
    return this.getCounter(correlationId)!;
  }

  /** Starts to add a counter. Returns the id to call `getCounter` with. */
  asyncAddCounter(typeId: number, label: string, key: Uint8Array = NO_KEY): number {
    return this.#commands.asyncAddCounter(typeId, key, label);
  }

  /**
   * Adds a counter that outlives this client. If one with this type and registration id exists, that one is returned.
   */
  async addStaticCounter(
    typeId: number,
    label: string,
    registrationId: bigint,
    key: Uint8Array = NO_KEY,
  ): Promise<Counter> {
    const correlationId = this.asyncAddStaticCounter(typeId, label, registrationId, key);
    await this.#commands.awaitCommand(correlationId);
    return this.getCounter(correlationId)!;
  }

  /** Starts to add a static counter. Returns the id to call `getCounter` with. */
  asyncAddStaticCounter(typeId: number, label: string, registrationId: bigint, key: Uint8Array = NO_KEY): number {
    return this.#commands.asyncAddStaticCounter(typeId, key, label, registrationId);
  }

  /**
   * Returns the counter that was added with this id, or undefined until it is ready.
   * @throws RegistrationError when the driver refused
   */
  getCounter(correlationId: number): Counter | undefined {
    return this.#commands.getCounter(correlationId);
  }

  /** Closes a counter, even if the driver has not added it yet. */
  asyncRemoveCounter(correlationId: number): void {
    this.#commands.asyncRemoveCounter(correlationId);
  }

  /** Whether the driver has not answered this command yet. */
  isCommandActive(correlationId: number): boolean {
    return this.#commands.isCommandActive(correlationId);
  }

  /** Whether there is a command that the driver has not answered yet. */
  get hasActiveCommands(): boolean {
    return this.#conductor.pending.hasActive;
  }

  /** Calls `handler` for each counter that is added from now on. Returns the id that removes the handler. */
  addAvailableCounterHandler(handler: AvailableCounterHandler): number {
    return this.#addHandler(this.#conductor.handlers.availableCounter, handler);
  }

  /** Returns false if there is no such handler. */
  removeAvailableCounterHandler(registrationId: number): boolean {
    return this.#conductor.handlers.availableCounter.delete(registrationId);
  }

  /** Calls `handler` for each counter that is freed from now on. Returns the id that removes the handler. */
  addUnavailableCounterHandler(handler: UnavailableCounterHandler): number {
    return this.#addHandler(this.#conductor.handlers.unavailableCounter, handler);
  }

  removeUnavailableCounterHandler(registrationId: number): boolean {
    return this.#conductor.handlers.unavailableCounter.delete(registrationId);
  }

  /** Calls `handler` once when the client closes, for whatever reason. By then its resources are closed. */
  addCloseHandler(handler: () => void): number {
    return this.#addHandler(this.#conductor.handlers.close, handler);
  }

  removeCloseHandler(registrationId: number): boolean {
    return this.#conductor.handlers.close.delete(registrationId);
  }

  /** Closes the client and all its resources. Calls on closed resources are safe and have no effect. */
  close(): void {
    this.#runner.stop();
    this.#invoker.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  #addHandler<H>(handlers: Map<number, H>, handler: H): number {
    const registrationId = this.nextCorrelationId();
    handlers.set(registrationId, handler);
    return registrationId;
  }
}
