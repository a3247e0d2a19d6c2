import { encodePrincipal } from '../../agrona/internal.ts';
import { ServiceLines } from '../../cluster/service/mod.ts';
import { guarded, installGuard, unguarded } from '../../platform/guard/mod.ts';
import { AeronError, type LogLine } from '../../platform/mod.ts';
import { TestLog } from '../../simulation/test-log/mod.ts';
import { type Outcome, settle } from '../client/mod.ts';
import {
  type AnyService,
  CallError,
  type CallOptions,
  type ClientMembers,
  checkCallOptions,
  checkNames,
  type Duration,
  durationMs,
  type EffectsOf,
  type MessageOf,
  type Method,
  type QueriesOf,
  type Service,
  type ServiceClient,
  type TopicName,
  WATCH,
  type WatchOptions,
  type WithQueries,
} from '../definition/mod.ts';
import { decode, EFFECTS, encodeCallFor, subscriptionName } from '../encoding/mod.ts';
import {
  type Answers,
  type Client,
  guardedPage,
  initialStateOf,
  type LogEntry,
  type Sender,
  ServiceCore,
  type Timer,
} from '../host/mod.ts';
import { type MockEffect, type MockEffects, pendingEffects, runFakes } from './mock-effects.ts';
import { MockWatches } from './mock-watches.ts';

/** The initial cluster time: 1 January 2026. */
const START_MS = Date.UTC(2026, 0, 1);

const OWN_OPTIONS: ReadonlySet<string> = new Set(['credential']);

/** The commands and queries of a service as synchronous methods, together with the members of `MockMembers`. */
export type MockCluster<Defined> = MockCalls<ServiceClient<Defined>> &
  MockMembers<StateOf<Defined>, TopicsOf<Defined>> &
  WithQueries<keyof QueriesOf<Defined>> &
  Omit<MockEffects & MockLogs, keyof ServiceClient<Defined>>;

interface MockLogs {
  /** The lines of `ctx.log` at all levels, oldest first. Those from 'info' on, or from AERON_LOG_LEVEL, are also printed. */
  readonly logs: readonly LogLine[];
}

export type StateOf<Defined> =
  Defined extends Service<infer State, infer _Commands, infer _Queries, infer _Timers, infer _Topics> ? State : never;

type TopicsOf<Defined> =
  Defined extends Service<infer _State, infer _Commands, infer _Queries, infer _Timers, infer Topics> ? Topics : never;

type MockCalls<Client> = {
  readonly [Name in Exclude<
    keyof Client,
    symbol | keyof ClientMembers<unknown> | keyof MockMembers<unknown>
  >]: MockCall<Client[Name]>;
};

type MockCall<Call> = Call extends (...parameters: infer Parameters) => Promise<infer Result>
  ? Parameters extends readonly [infer Input, ...unknown[]]
    ? (input: Input, options?: MockCallOptions<Parameters[1]>) => Result
    : Method<Parameters[0], MockCallOptions<Parameters[1]>, Result>
  : never;

/** The options of a real call, and the caller's credential, such as 'client:billing'. A number is ignored, so `inputs.map(mock.add)` works. */
type MockCallOptions<Options = CallOptions> =
  (Omit<NonNullable<Options>, 'signal'> & { readonly credential?: string }) | number;

/** Members of a mock cluster, besides the methods of its service. */
export interface MockMembers<State, Topics = unknown> {
  /** Cluster time in milliseconds since 1970. It changes only by `advance`. */
  readonly now: number;
  /** The state of the service. It is live: later calls change what you have read from it. Use commands to change it. */
  readonly state: State;
  /** The pending timers, ordered by deadline. */
  readonly timers: readonly MockTimer[];
  /** Advances cluster time, running the timers that become due, each at its deadline. */
  advance(duration: Duration): void;
  /**
   * The messages in the history of a topic, oldest first. With `options`, those that the access rule shows to this subscriber.
   * @throws AeronError UNKNOWN_TOPIC if the service declares topics, but not this one
   */
  published<Name extends TopicName<Topics>>(topic: Name, options?: MockCallOptions): MessageOf<Topics, Name>[];
  /** Calls a command or a query by name, for names that clash with the members of this interface. */
  call(name: string, input?: unknown, options?: MockCallOptions): unknown;
}

export interface MockTimer {
  readonly timer: string;
  readonly payload: unknown;
  readonly key: string | undefined;
  /** The deadline, in milliseconds since 1970. */
  readonly at: number;
  /** The interval of a repeating timer in milliseconds; undefined if it runs once. */
  readonly every: number | undefined;
}

/**
 * Creates a mock cluster for unit tests of handlers. Calls return synchronously, and time advances only when the test says so:
 *
 *     const bank = mockCluster(ledger);
 *     assert.deepEqual(bank.deposit({ account: 'ada', amount: 5n }), { balance: 5n });
 *     bank.transfer({ from: 'ada', to: 'bob', amount: 2n });
 *     assert.deepEqual(bank.published('transfers'), [{ from: 'ada', to: 'bob', amount: 2n }]);
 *     bank.advance('1d'); // runs the reminder
 *
 * A call throws whatever its handler throws: a `Rejection`, or an error that a real client would not see. Inputs and
 * results are encoded as in a real cluster, and handlers cannot use `Date.now()` and the like. Use `simulate` to test
 * the service under faults.
 *
 * @param options `effects` has the fakes that `runEffects()` calls
 * @throws AeronError NOT_PLAIN_DATA if the state of the service is not plain data
 */
export function mockCluster<Defined>(
  service: Defined,
  options: { readonly effects?: NoInfer<Partial<EffectsOf<Defined>>> } = {},
): MockCluster<Defined> {
  checkNames('mockCluster()', options, { effects: true });
  const { commands, queries } = service as AnyService;
  const mock = new Mock(service as AnyService, options.effects);
  for (const name of [...Object.keys(commands), ...Object.keys(queries)]) {
    if (!(name in mock) || ['effects', 'runEffects', 'logs'].includes(name)) {
      const value = (input?: unknown, options?: MockCallOptions) => mock.call(name, input, options);
      Object.defineProperty(mock, name, { value, configurable: true, writable: true });
    }
  }
  return mock as unknown as MockCluster<Defined>;
}

/**
 * Runs an action under the determinism guard, as a member does. The guard stays installed until the test awaits something,
 * because installing it takes longer than most actions. It does not affect other tests and tools in this thread.
 */
function asMember<Result>(action: () => Result): Result {
  if (!isGuardInstalled) {
    isGuardInstalled = true;
    const endGuard = installGuard();
    const end = () => {
      isGuardInstalled = false;
      endGuard();
    };
    // Unlike timers, promises are never replaced by fake timers.
    unguarded(() => void Promise.resolve().then(end));
  }
  return guarded('mockCluster', action)();
}

let isGuardInstalled = false;

class Mock implements Omit<MockMembers<unknown>, 'published'>, MockEffects, MockLogs {
  now = START_MS;
  readonly #core: ServiceCore;
  readonly #watches: MockWatches;
  readonly #fakes: unknown;
  readonly #log = new TestLog();
  #position = 0;
  /** By principal. */
  readonly #clientIds = new Map<string, number>();
  #failure: unknown;

  constructor(service: AnyService, fakes: unknown) {
    this.#fakes = fakes;
    this.#core = new ServiceCore(
      service,
      asMember(() => initialStateOf(service)),
      (error) => {
        this.#failure ??= error.cause ?? error;
      },
    );
    // Its clock advances by a second for each line, so that none is dropped.
    let nowNs = 0;
    this.#core.callLog.lines = new ServiceLines(this.#log, { nanoTime: () => (nowNs += 1e9) });
    this.#watches = new MockWatches(this.#core, (call, credential) => this.#apply(call, credential));
  }

  get state(): unknown {
    return this.#core.state.raw;
  }

  get logs(): readonly LogLine[] {
    return this.#log.lines;
  }

  get timers(): readonly MockTimer[] {
    return [...this.#core.timers].sort((a, b) => a.deadlineMs - b.deadlineMs || a.id - b.id).map(shown);
  }

  call(name: string, input?: unknown, options?: MockCallOptions): unknown {
    checkCallOptions(name, input, options, OWN_OPTIONS);
    const { user, idempotencyKey, credential } = typeof options === 'object' ? options : {};
    const outcome = this.#apply(encodeCallFor(user, name, input, idempotencyKey), credential);
    this.#watches.update();
    let result: unknown;
    settle(
      {
        resolve: (value) => {
          result = value;
        },
        reject: (error) => {
          throw error;
        },
      },
      outcome,
    );
    return result;
  }

  get effects(): readonly MockEffect[] {
    return pendingEffects(this.#core);
  }

  runEffects(): Promise<void> {
    return runFakes(this.#fakes, this.#core.service, (request) =>
      this.call(EFFECTS, request(this.#client(this.#nextEntry(), senderOf(undefined)).id)),
    );
  }

  advance(duration: Duration): void {
    const endMs = this.now + durationMs(duration);
    for (;;) {
      const { nextDeadlineMs } = this.#core.timers;
      if (nextDeadlineMs === undefined || nextDeadlineMs > endMs) {
        break;
      }
      this.now = Math.max(this.now, nextDeadlineMs);
      asMember(() => this.#core.expireTimers(this.#nextEntry()));
      this.#throwFailure();
    }
    this.now = endMs;
    this.#watches.update(true);
  }

  published(topic: string, options?: MockCallOptions): unknown[] {
    const { name, topics } = this.#core.service;
    const declared = Object.keys(topics);
    if (declared.length > 0 && !declared.includes(topic)) {
      throw new AeronError(
        'UNKNOWN_TOPIC',
        `service '${name}' declares no topic '${topic}', but: ${declared.join(', ')}`,
      );
    }
    checkCallOptions('published', undefined, options, OWN_OPTIONS);
    if (typeof options === 'object') {
      const principal = senderOf(options.credential).encodedPrincipal;
      const asked = { topic: subscriptionName(topic, options.user), number: 0, principal };
      const { messages, refusal } = asMember(() => guardedPage(this.#core, asked, this.#nextEntry(), Infinity));
      if (typeof refusal === 'object') {
        throw new CallError(...refusal, { outcome: 'not applied' });
      }
      return messages.flatMap((message) => decode(message));
    }
    return this.#core.topics.page(topic, 0, Infinity).messages.map((message) => decode(message));
  }

  [WATCH](name: string, input: unknown, options?: WatchOptions): AsyncIterableIterator<unknown> {
    checkCallOptions(name, input, options, OWN_OPTIONS);
    return this.#watches.watch(name, input, options);
  }

  #apply(call: Uint8Array, credential: string | undefined): Outcome {
    const sender = senderOf(credential);
    const entry = this.#nextEntry();
    const client = this.#client(entry, sender);
    const firstSequence = client.applied + 1;
    const calls = [decode(call, true)];
    let outcome: Outcome | undefined;
    const batch = { clientId: client.id, firstSequence, acknowledged: client.applied, calls };
    const answers: Answers = {
      sendResults: (_clientId, _firstSequence, [encoded]) => {
        outcome = decode(encoded!) as Outcome;
      },
      sendResumeFrom() {},
      sendClientUnknown() {},
      watch: this.#watches.answer,
    };
    asMember(() => this.#core.call(batch, sender, entry, answers));
    this.#throwFailure();
    return outcome!;
  }

  /** Returns the client that makes the calls. If the service has forgotten it after a long silence, a new one is opened. */
  #client({ position }: LogEntry, { id, encodedPrincipal }: Sender): Client {
    const { clients } = this.#core;
    const known = clients.hear(this.#clientIds.get(encodedPrincipal.join()) ?? 0, encodedPrincipal, this.now);
    if (known !== undefined) {
      return known;
    }
    this.#clientIds.set(encodedPrincipal.join(), position);
    clients.open(position, id, encodedPrincipal, this.now);
    return clients.hear(position, encodedPrincipal, this.now)!;
  }

  #nextEntry(): LogEntry {
    this.#position++;
    return { position: this.#position, nowMs: this.now, isLeader: true };
  }

  #throwFailure(): void {
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) {
      throw failure;
    }
  }
}

function senderOf(credential: string | undefined): Sender {
  return { id: 1, encodedPrincipal: credential === undefined ? new Uint8Array(0) : encodePrincipal(credential) };
}

function shown({ name, payload, key, deadlineMs, intervalMs }: Timer): MockTimer {
  return { timer: name, payload: decode(payload), key, at: deadlineMs, every: intervalMs };
}
