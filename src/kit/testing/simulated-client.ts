import { ClusterClient } from '../../cluster/client/mod.ts';
import type { SimulatedCluster, SimulatedMediaDriver, SimulatedWorld } from '../../simulation/internal.ts';
import { EffectRunner, ServiceCaller } from '../client/mod.ts';
import {
  type AnyEffects,
  type AnyService,
  CallError,
  type CallOptions,
  type FollowOptions,
  Rejection,
  WATCH,
  type WatchOptions,
} from '../definition/mod.ts';
import { acceptingPieces, show } from '../encoding/mod.ts';
import { rejectionOf, resultOf } from '../host/mod.ts';
import type { Operation, SentCalls } from './history.ts';

/** The maximum length of a message: an eighth of a term, and simulated machines use short terms. */
const MAX_MESSAGE_LENGTH = 8192;
/** The address of the machine on which all clients run. Each additional machine would slow the simulation down. */
export const CLIENTS_ADDRESS = '10.0.1.1';
const MAX_IN_FLIGHT = 1024;

/** A client of the service that records its calls and their results. */
export class SimulatedClient {
  readonly name: string;
  readonly sent: SentCalls[] = [];
  /** Whether a call has had a result or a rejection, or the workload has followed a topic or a live query. */
  hasReachedService = false;
  isDenied = false;
  readonly #world: SimulatedWorld;
  readonly #cluster: SimulatedCluster;
  readonly #tell: (text: string) => void;
  readonly #driver: SimulatedMediaDriver;
  #caller: ServiceCaller | undefined;
  /** Live queries have their own session, because the history identifies calls by their sequence numbers. */
  #watcher: ServiceCaller | undefined;

  /** @param driver the media driver of the client's machine, at `CLIENTS_ADDRESS` */
  constructor(
    world: SimulatedWorld,
    cluster: SimulatedCluster,
    driver: SimulatedMediaDriver,
    number: number,
    tell: (text: string) => void,
  ) {
    this.name = `client-${number}`;
    this.#world = world;
    this.#cluster = cluster;
    this.#tell = tell;
    this.#driver = driver;
  }

  /** Closes the session. Calls in flight have an unknown outcome. */
  async close(): Promise<void> {
    const [caller, watcher] = [this.#caller, this.#watcher];
    this.#caller = undefined;
    this.#watcher = undefined;
    void watcher?.close();
    await caller?.close();
  }

  /** Opens the client for the workload. After `close`, it gets a new client id. */
  open(service: AnyService): object {
    if (this.#caller === undefined) {
      this.#caller = this.#connect();
      this.sent.push({ clientId: undefined, operations: [] });
    }
    const caller = this.#caller;
    const sent = this.sent.at(-1)!;
    const members: Record<string | symbol, unknown> = {
      follow: (topic: string, options?: FollowOptions) => {
        this.hasReachedService = true;
        return caller.follow(topic, options);
      },
      [WATCH]: (name: string, input: unknown, options?: WatchOptions) => {
        this.hasReachedService = true;
        this.#watcher ??= this.#connect(this.#driver.host.process(`${this.name}-watches`).platform);
        return this.#watcher.watch(name, input, options);
      },
      on: caller.on.bind(caller),
      close: () => this.close(),
      closed: caller.closed,
      [Symbol.asyncDispose]: () => this.close(),
    };
    for (const name of [...Object.keys(service.commands), ...Object.keys(service.queries)]) {
      const isQuery = Object.hasOwn(service.queries, name);
      members[name] = (input?: unknown, options?: CallOptions) => {
        const text = `${this.name} calls ${name}(${input === undefined ? '' : show(input)})${options?.user ? ` as ${options.user.id}` : ''}`;
        const operation: Operation = { name, text, isQuery, invokedNs: this.#world.now, returnedNs: Infinity };
        sent.operations.push(operation);
        this.#tell(text);
        return this.#answered(caller.call(name, input, options), operation, sent, caller);
      };
    }
    return members;
  }

  /** Opens a session whose calls are not recorded. The caller closes it. */
  connectOn(egressStreamId: number): ServiceCaller {
    return this.#connect(undefined, egressStreamId);
  }

  /** Runs effects until `close`, which is like the crash of a worker. */
  work(effects: AnyEffects): Promise<void> {
    const { platform } = this.#driver.host.process(this.name);
    this.#caller = this.#connect(platform);
    return new EffectRunner(this.#caller, effects, platform, () => {}).ended;
  }

  /** Records the result of a call, and returns it. */
  async #answered(
    call: Promise<unknown>,
    operation: Operation,
    sent: SentCalls,
    caller: ServiceCaller,
  ): Promise<unknown> {
    const note = (outcome: Uint8Array, text: string) => {
      this.hasReachedService = true;
      sent.clientId ??= caller.clientId;
      // If the service has forgotten the client in the meantime, the sequence numbers have started again.
      if (sent.clientId === caller.clientId) {
        operation.outcome = outcome;
        operation.returnedNs = this.#world.now;
      }
      this.#tell(`${this.name} gets ${text} from ${operation.name}`);
    };
    try {
      const result = await call;
      note(resultOf(result), show(result));
      return result;
    } catch (error) {
      if (Rejection.is(error)) {
        note(rejectionOf(error.code, error.details), `the rejection ${error.code} ${show(error.details)}`);
      } else {
        this.#tell(`${this.name} gets an error from ${operation.name}: ${(error as Error).message}`);
        this.isDenied ||= isDenial(error);
        if (!hasNumber(error)) {
          sent.operations.splice(sent.operations.indexOf(operation), 1);
        }
      }
      throw error;
    }
  }

  /** Returns the endpoints of one member, or of all. */
  #endpointsOf(memberId: number | undefined): string {
    const { ingressEndpoints } = this.#cluster;
    return memberId === undefined ? ingressEndpoints : ingressEndpoints.split(',')[memberId]!;
  }

  #connect(platform = this.#driver.host.process(this.name).platform, egressStreamId?: number): ServiceCaller {
    return new ServiceCaller({
      platform,
      maxInFlight: MAX_IN_FLIGHT,
      maxMessageLength: MAX_MESSAGE_LENGTH,
      giveUpAfterMs: Infinity,
      openSession: (signal, onMessage, memberId) =>
        ClusterClient.connect(
          {
            platform,
            timeouts: 'local-network',
            aeronDirectoryName: this.#driver.aeronDirectoryName,
            ingressChannel: 'aeron:udp?term-length=64k',
            ingressEndpoints: this.#endpointsOf(memberId),
            egressChannel: acceptingPieces(`aeron:udp?endpoint=${CLIENTS_ADDRESS}:0|term-length=64k`),
            onMessage,
            ...(egressStreamId !== undefined && { egressStreamId }),
          },
          { signal },
        ),
    });
  }
}

/** Whether a failed call may have been sent, and therefore has a sequence number. */
function hasNumber(error: unknown): boolean {
  return (
    error instanceof CallError &&
    (error.outcome === 'unknown' ||
      !['CANCELLED', 'MESSAGE_TOO_LONG', 'OVERLOADED', 'CALL_TIMEOUT'].includes(error.code))
  );
}

export function isDenial(error: unknown): boolean {
  return error instanceof CallError && ['FORBIDDEN_CALL', 'UNAUTHENTICATED'].includes(error.code);
}
