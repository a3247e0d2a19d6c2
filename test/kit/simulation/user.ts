import assert from 'node:assert/strict';
import { CallError, connect, Rejection, type ServiceClient } from '../../../src/kit/mod.ts';
import type { Draw, SimulatedMediaDriver } from '../../../src/simulation/internal.ts';
import type { Model } from './model.ts';
import { type defineNotebook, type Job, type Step, TOPICS, type TopicName, textOf } from './notebook.ts';

/** The lengths of texts. None is near a limit: the last but one is too long for some clients, the last for every result. */
const LENGTHS = [1, 1, 1, 1, 1, 200, 200, 3000, 3000, 10_000, 200_000];
const KEYS = ['1', '2', '3', '4', '5'];
const KINDS = [
  ...(['write', 'erase', 'price', 'push', 'splice', 'unmark', 'cancel', 'after', 'after', 'every', 'at'] as const),
  ...(['publish', 'publish', 'publish', 'reject', 'throw'] as const),
];

type Client = ServiceClient<ReturnType<typeof defineNotebook>>;

/** What all users of a run share. */
export interface Stage {
  readonly model: Model;
  readonly members: readonly string[];
  /** The shortest history of topics so far. */
  readonly history: number;
  /** Whether the service has had limits by which it forgets clients. */
  readonly isForgetful: boolean;
  /** The greatest version of the state that anybody has been told. */
  seenVersion: number;
  sleep(ms: number): Promise<void>;
  tell(text: string): void;
  visit(what: string): void;
  fail(error: unknown): void;
  /** Has a check run at the end, when the model knows the fate of every call. */
  checkLater(check: () => void): void;
}

/** A program that connects, calls in bursts, cancels, follows topics, falls silent, and closes. It checks all that it gets. */
export class User {
  readonly #name: string;
  readonly #stage: Stage;
  readonly #draw: Draw;
  readonly #driver: SimulatedMediaDriver;
  readonly #maxMessageLength: number;
  /** Each user has its own habits. */
  readonly #kinds: readonly Step['what'][];
  readonly #lengths: readonly number[];
  #client!: Client;
  #connection = '';
  #connections = 0;
  #number = 0;
  #timers = 0;
  /** A function for each topic that it follows, which returns whether it has read all that it has to. */
  #followers: Array<() => boolean> = [];

  constructor(name: string, stage: Stage, draw: Draw, driver: SimulatedMediaDriver) {
    this.#name = name;
    this.#stage = stage;
    this.#draw = draw;
    this.#driver = driver;
    this.#maxMessageLength = draw.pick([8192, 16_384]);
    this.#kinds = draw.some(KINDS, draw.between(2, KINDS.length));
    this.#lengths = LENGTHS.slice(0, draw.between(5, LENGTHS.length));
  }

  get hasReadAll(): boolean {
    return this.#followers.every((isDone) => isDone());
  }

  async connect(): Promise<void> {
    this.#connection = `${this.#name}.${++this.#connections}`;
    this.#followers = [];
    this.#client = await connect({
      platform: this.#driver.host.process(this.#name).platform,
      aeronDirectoryName: this.#driver.aeronDirectoryName,
      members: this.#stage.members,
      maxMessageLength: this.#maxMessageLength,
      maxInFlight: this.#draw.pick([1, 7, 1024]),
    });
  }

  async act(): Promise<void> {
    const draw = this.#draw;
    await this.#stage.sleep(draw.magnitude(1, draw.chance(0.1) ? 3000 : 200));
    if (draw.chance(0.2) && this.#followers.length < 3) {
      this.#follow(draw.pick(TOPICS));
    }
    const calls = Array.from({ length: draw.magnitude(1, 40) }, () =>
      draw.chance(0.25) ? this.read() : this.work(this.#drawSteps(2), draw.pick(this.#lengths), draw.chance(0.05)),
    );
    if (draw.chance(0.04)) {
      await this.#stage.sleep(draw.magnitude(1, 100) - 1);
      this.#stage.tell(`${this.#connection} closes`);
      await this.#client.close();
      await Promise.all(calls);
      await this.connect();
    }
    await Promise.all(calls);
  }

  /** Calls the command. Returns whether it has succeeded. */
  async work(steps: readonly Step[], length = 1, isCancelled = false): Promise<boolean> {
    const stage = this.#stage;
    const { seenVersion, model } = stage;
    const id = `${this.#connection}#${++this.#number}`;
    const controller = new AbortController();
    if (isCancelled) {
      void stage.sleep(this.#draw.magnitude(1, 20) - 1).then(() => controller.abort());
    }
    try {
      const result = await this.#client.work({ id, steps, length }, { signal: controller.signal });
      stage.seenVersion = Math.max(stage.seenVersion, result.version);
      stage.checkLater(() => {
        assert.deepEqual({ id, result }, { id, ...model.outcomes.get(id) });
        assert(result.version > seenVersion, `${id} is applied before a call that was answered before it was made`);
      });
      return true;
    } catch (error) {
      stage.tell(`${id} fails: ${(error as CallError).code}`);
      stage.checkLater(() => this.#checkFailure(id, length, error));
      return false;
    }
  }

  /** Connects, and has a command with an idempotency key applied. Returns a function that retries it as a new client. */
  async workWithKey(): Promise<() => Promise<void>> {
    const attempt = async (job: Job) => {
      await this.#stage.sleep(100);
      return this.#client.work(job, { idempotencyKey: job.id }).catch((error: CallError) => {
        this.#stage.tell(`${job.id} fails: ${error.code}`);
        assert(this.#mayBreakOff(error.code) || ['MEMORY_FULL', 'STATE_TOO_LARGE'].includes(error.code), error);
      });
    };
    await this.connect();
    // A state that is full may stay so, and then accepts only a command that adds nothing.
    for (let steps: Step[] = [{ what: 'price', key: '1' }]; ; steps = []) {
      const job: Job = { id: `${this.#connection}#${++this.#number}`, steps, length: 1 };
      const result = await attempt(job);
      if (result !== undefined) {
        await this.#client.close();
        return async () => {
          await this.connect();
          let again = await attempt(job);
          while (again === undefined) {
            again = await attempt(job);
          }
          assert.deepEqual(again, result, `the retry of ${job.id}`);
          await this.#client.close();
        };
      }
    }
  }

  async read(): Promise<void> {
    const stage = this.#stage;
    const { seenVersion, model } = stage;
    const length = this.#draw.pick(this.#lengths);
    const commandsBefore = this.#number;
    try {
      const { version, summary, text } = await this.#client.read(length);
      stage.seenVersion = Math.max(stage.seenVersion, version);
      stage.checkLater(() => {
        assert(version >= seenVersion, `${this.#name} reads version ${version}, after ${seenVersion} was answered`);
        assert(model.summaries.has(summary), `${this.#name} reads a state that never was: ${summary}`);
        assert.equal(text, textOf(length));
      });
    } catch (error) {
      const { code, message } = error as CallError;
      // A query whose reply was lost cannot run again after a later command of its client.
      const isOvertaken = code === 'QUERY_FAILED' && /reply .* was lost/.test(message) && this.#number > commandsBefore;
      const isExpected = code === 'RESULT_TOO_LONG' ? length > 3000 : isOvertaken || this.#mayBreakOff(code);
      assert(isExpected, error as Error);
    }
  }

  #checkFailure(id: string, length: number, error: unknown): void {
    const outcome = this.#stage.model.outcomes.get(id);
    const expected = outcome !== undefined && 'code' in outcome ? outcome : undefined;
    if (Rejection.is(error)) {
      const isCut = JSON.stringify(expected?.details ?? '').length > this.#maxMessageLength;
      const details = isCut ? expected?.details : error.details;
      assert.deepEqual({ id, code: error.code, details }, { id, ...outcome });
      return;
    }
    assert(error instanceof CallError, error as Error);
    const text = `${id} fails as ${error.code}, '${error.outcome}', and the model has ${JSON.stringify(outcome)?.slice(0, 99)}`;
    this.#stage.visit(`call: ${error.code} ${error.outcome}`);
    if (this.#mayBreakOff(error.code)) {
      assert(error.outcome === 'unknown' || outcome === undefined, text);
    } else if (error.code === 'RESULT_FORGOTTEN') {
      assert(length > this.#maxMessageLength && outcome !== undefined && 'result' in outcome, text);
    } else {
      assert(error.outcome === 'not applied' && error.code === expected?.code, text);
    }
  }

  #mayBreakOff(code: string): boolean {
    return code === 'CANCELLED' || code === 'CLOSED' || (code === 'CLIENT_FORGOTTEN' && this.#stage.isForgetful);
  }

  #follow(topic: TopicName): void {
    const stage = this.#stage;
    const draw = this.#draw.fork(`follower ${this.#number}`);
    const all = () => stage.model.data.topics[topic];
    const after = draw.chance(0.5) ? undefined : 0;
    const [connection, number] = [this.#connection, this.#number];
    const name = `${connection}, which follows ${topic},`;
    /** The number of messages before the first one that a later call of this client has published; -1 if none has. */
    const beforeOwn = () =>
      all().findIndex(({ id }) => id.startsWith(`${connection}#`) && Number(id.split('#')[1]) > number);
    let last: number | undefined = after;
    const advance = (from: number, to: number) => {
      if (last === undefined) {
        stage.checkLater(() => assert(beforeOwn() < 0 || from <= beforeOwn() + 1, `${name} begins late, at ${from}`));
      }
      assert.equal(from, (last ?? from - 1) + 1, `the next message of ${name.slice(0, -1)}`);
      last = to;
    };
    const following = this.#client.follow(topic, {
      ...(after !== undefined && { after }),
      maxQueued: draw.pick([1, 4, 1024]),
      onGap: ({ from, to }) => {
        stage.visit('topic: gap');
        advance(from, to);
        const kept = all().slice(Math.max(from - 1, all().length - 1 - stage.history + 1), to);
        const isKept = kept.some(({ text }) => text.length < this.#maxMessageLength);
        assert(!isKept, `${name} misses ${from} to ${to} of ${all().length}, which the history has`);
      },
    });
    this.#followers.push(() => (last === undefined ? beforeOwn() < 0 : last === all().length));
    const pauseMs = draw.pick([0, 0, 30]);
    const readAll = async () => {
      for await (const message of following) {
        const { lastNumber } = following;
        advance(lastNumber!, lastNumber!);
        assert.deepEqual(message, all()[lastNumber! - 1], `message ${lastNumber} of ${name.slice(0, -1)}`);
        stage.visit('topic: message');
        await (pauseMs > 0 && stage.sleep(pauseMs));
      }
    };
    readAll().catch((error) => stage.fail(error));
  }

  /** @param depth how often timers may still set other timers */
  #drawSteps(depth: number): Step[] {
    const draw = this.#draw;
    return Array.from({ length: draw.magnitude(1, 4) }, (): Step => {
      const what = draw.pick(this.#kinds);
      const key = draw.pick(KEYS);
      const length = Math.min(draw.pick(this.#lengths), 10_000);
      switch (what) {
        case 'after':
        case 'every':
        case 'at': {
          if (depth === 0) {
            return { what: 'cancel', key };
          }
          const steps = this.#drawSteps(what === 'every' ? 0 : depth - 1);
          const job: Job = { id: `timer ${++this.#timers} of ${this.#name}`, steps, length: 1 };
          const ms = what === 'every' ? draw.between(50, 500) : draw.magnitude(1, 500) - (what === 'at' ? 20 : 1);
          return { what, ms, job, ...((what === 'every' || draw.chance(0.7)) && { key }) };
        }
        case 'publish':
          return { what, topic: draw.pick(TOPICS), length };
        default:
          return { what, key, length };
      }
    });
  }
}

/** Steps that remove all notes, and all timers that repeat. */
export const CLEAR: readonly Step[] = KEYS.flatMap((key) => [
  { what: 'erase', key },
  { what: 'cancel', key },
]);
