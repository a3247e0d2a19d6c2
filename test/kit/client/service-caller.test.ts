import assert from 'node:assert/strict';
import { EventEmitter, getEventListeners } from 'node:events';
import { describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { AeronError, type AtomicBuffer } from '../../../src/agrona/mod.ts';
import { type ClusterClient, SessionState } from '../../../src/cluster/client/mod.ts';
import { type ClientSession, type Cluster, ClusterRole } from '../../../src/cluster/mod.ts';
import { Calls, settle, UNREADABLE_OUTCOME } from '../../../src/kit/client/calls.ts';
import { clientObject, ServiceCaller, type ServiceCallerOptions } from '../../../src/kit/client/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type CallBatch, encode, encodeCall } from '../../../src/kit/encoding/mod.ts';
import { Egress } from '../../../src/kit/host/leader/egress.ts';
import { failureOf } from '../../../src/kit/host/machine/outcome-encoding.ts';
import { OutcomeList } from '../../../src/kit/host/machine/outcome-list.ts';
import { decodeMessage, resultOf } from '../../../src/kit/host/mod.ts';
import type { CallError } from '../../../src/kit/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

const SERVICE = { name: 'notes', version: 1, commands: { add() {} }, queries: { read() {} } } as unknown as AnyService;
const CLIENT_ID = 7;
type OnMessage = Parameters<ServiceCallerOptions['openSession']>[1];

class Session {
  state: SessionState = SessionState.CONNECTED;
  leaderMemberId = 0;
  isClosed = false;
  readonly session = { isPaused: false, newLeaderTimeoutNs: 5e9, context: { loadShedding: true } };
  readonly events = new EventEmitter();
  #end!: (reason: unknown) => void;
  readonly closed = new Promise((resolve) => (this.#end = resolve));
  send: (message: Uint8Array) => unknown;
  readonly onMessage: OnMessage;

  constructor(send: (message: Uint8Array) => void, onMessage: OnMessage) {
    this.send = send;
    this.onMessage = onMessage;
  }

  on(name: string, handler: () => void): () => void {
    this.events.on(name, handler);
    return () => this.events.off(name, handler);
  }

  enter(state: SessionState): void {
    this.state = state;
    this.events.emit('stateChange', { state });
  }

  close(reason?: unknown): void {
    this.isClosed = true;
    this.enter(SessionState.CLOSED);
    this.#end(reason);
  }
}

/** A client under virtual time, whose sessions and service the test plays. */
class Stage {
  readonly warnings: string[] = [];
  readonly world = new SimulatedWorld({ seed: 1 });
  readonly process = this.world.host('client').process('client');
  readonly caller: ServiceCaller;
  readonly sessions: Session[] = [];
  /** The member that each attempt to open a session was for, and its time in milliseconds. */
  readonly attempts: string[] = [];
  /** The reason why no session can be opened. */
  failure: Error | undefined;
  /** What an attempt with all members waits for. */
  delay: Promise<void> | undefined;
  readonly egress = new Egress({ role: ClusterRole.LEADER, maxMessageLength: 6000 } as Cluster);
  readonly to = {
    offer: (buffer: AtomicBuffer, offset: number, length: number) => {
      this.session.onMessage(0, 0n, buffer, offset, length, undefined as never);
      return 1;
    },
  } as unknown as ClientSession;
  #sent: string[] = [];

  constructor(options: Partial<ServiceCallerOptions> = {}, failure?: Error) {
    const { clock, scheduler } = this.process.platform;
    this.failure = failure;
    this.caller = new ServiceCaller({
      platform: { clock, scheduler, environment: { warn: (text: string) => this.warnings.push(text) } } as never,
      maxInFlight: 100,
      maxMessageLength: 8192,
      giveUpAfterMs: Infinity,
      openSession: async (_signal, onMessage, memberId) => {
        this.attempts.push(`${memberId ?? 'any'} at ${this.nowMs}`);
        if (memberId === undefined && this.delay !== undefined) {
          await this.delay;
        }
        if (this.failure !== undefined) {
          throw this.failure;
        }
        this.sessions.push(new Session((message) => this.#sent.push(described(message)), onMessage));
        return this.session as unknown as ClusterClient;
      },
      ...options,
    });
  }

  /** A client that has its id. */
  static async opened(options?: Partial<ServiceCallerOptions>): Promise<Stage> {
    const stage = new Stage(options);
    assert.deepEqual(await stage.sent(), ['openClient 1']);
    stage.egress.sendOpened(1, CLIENT_ID, SERVICE, stage.to);
    assert.deepEqual(await stage.sent(), []);
    return stage;
  }

  get session(): Session {
    return this.sessions.at(-1)!;
  }

  get nowMs(): number {
    return Math.round(this.world.now / 1e7) * 10;
  }

  /** Lets time pass. Returns what the client has sent since the last call. */
  async sent(ms = 1): Promise<string[]> {
    await this.world.settleUntil(() => false, ms * 1e6);
    return this.#sent.splice(0);
  }

  /** The tenths of seconds until the client sends something. */
  async tenthsUntilSent(): Promise<number> {
    const { nowMs } = this;
    await this.world.settleUntil(() => this.#sent.length > 0, 1000e9);
    this.#sent = [];
    return Math.round((this.nowMs - nowMs) / 100);
  }

  /** Makes a call. Returns its result, or the code and the outcome of its error. */
  call(input: unknown = 1, signal?: AbortSignal, name = 'add'): Promise<unknown> {
    return this.caller
      .call(name, input, signal && { signal })
      .catch(({ code, outcome }: CallError) => `${code}, ${outcome}`);
  }

  /** Checks that a client in a new session sends nothing but its probe, and answers that. */
  async answerProbe(afterMs = 1, service = SERVICE): Promise<void> {
    assert.deepEqual(await this.sent(afterMs), ['0 from 1, has 0']);
    this.egress.sendOpened(0, 0, service, this.to);
  }

  answer(sequence: number, clientId = CLIENT_ID): void {
    this.egress.sendResults(clientId, sequence, OutcomeList.of(resultOf(`result ${sequence}`)), this.to);
  }

  publish(firstNumber: number, ...messages: string[]): void {
    const page = { topic: 'news', firstNumber, oldest: 1, newest: firstNumber + messages.length - 1 };
    this.egress.sendTopicMessages({ ...page, messages: messages.map((message) => encode(message)) }, [this.to]);
  }
}

function described(bytes: Uint8Array): string {
  const message = decodeMessage(sbeBuffer(bytes) as never, 0, bytes.length)!;
  return message.kind === 'calls'
    ? `${message.calls.length} from ${message.firstSequence}, has ${message.acknowledged}`
    : Object.values(message).join(' ');
}

const error = (code: string) => new AeronError(code, `it is ${code}`);

describe('a client whose service does not answer', () => {
  it('sends its calls again after a second, then less often, and after a second again once it has an answer', async () => {
    const stage = await Stage.opened();
    await stage.sent(3000);
    void stage.call();
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
    const waits: number[] = [];
    while (waits.length < 5) {
      waits.push(Math.round((await stage.tenthsUntilSent()) / 10));
    }
    assert.deepEqual(waits, [1, 2, 4, 8, 8]);
    void stage.call();
    await stage.sent(900);
    stage.answer(1);
    assert.deepEqual([await stage.sent(900), await stage.sent(300)], [[], ['1 from 2, has 1']]);
  });

  it('tells the program only if it has never answered, and takes no answer to an earlier request', async () => {
    const stage = new Stage();
    const reasons: string[] = [];
    stage.caller.on('waiting', ({ reason }) => reasons.push(reason));
    assert.deepEqual(await stage.sent(1500), ['openClient 1', 'openClient 2']);
    stage.egress.sendOpened(1, 5, SERVICE, stage.to);
    assert.equal(stage.caller.areNamesComplete, false);
    stage.egress.sendOpened(2, CLIENT_ID, SERVICE, stage.to);
    assert.deepEqual([stage.caller.clientId, stage.caller.names], [CLIENT_ID, ['add', 'read']]);
    void stage.call();
    assert.equal((await stage.sent(1500)).length, 2);
    assert.match(reasons.join('|'), /^there is a leader, but its service does not answer[^|]*$/);
  });
});

describe('a client', () => {
  it('without calls confirms its results after ten minutes, and sends nothing else', async () => {
    const stage = await Stage.opened();
    await stage.sent(5000);
    void stage.call();
    await stage.sent();
    stage.answer(1);
    assert.deepEqual([await stage.sent(599_000), await stage.sent(2000)], [[], ['0 from 2, has 1']]);
  });

  it('asks a new leader what it offers, and sends it all open calls and topics', async () => {
    const stage = await Stage.opened();
    stage.caller.follow('news', { after: 3 });
    void stage.call();
    await stage.sent();
    stage.failure = error('CLUSTER_CONNECT_TIMEOUT');
    stage.session.enter(SessionState.AWAIT_NEW_LEADER);
    void stage.call();
    assert.deepEqual(await stage.sent(), []);
    stage.session.enter(SessionState.CONNECTED);
    stage.session.events.emit('newLeader');
    assert.deepEqual(await stage.sent(), ['follow news 3', '0 from 2, has 0', '2 from 1, has 0']);
    assert.equal(stage.caller.areNamesComplete, false);
    stage.egress.sendOpened(0, CLIENT_ID, { ...SERVICE, queries: {} }, stage.to);
    assert.deepEqual([stage.caller.areNamesComplete, stage.caller.names], [true, ['add']]);
  });

  it('puts the calls of one turn into messages of up to 4 KiB, or of what it may send', async () => {
    for (const [maxMessageLength, expected] of [
      [8192, [4, 4, 1]],
      [2100, [1, 1, 1, 1, 1, 1, 1, 1, 1]],
      [2200, [2, 2, 2, 2, 1]],
    ] as const) {
      const stage = await Stage.opened({ maxMessageLength });
      Array.from({ length: 9 }, () => stage.call('x'.repeat(1000)));
      assert.deepEqual(
        (await stage.sent()).map((text) => Number.parseInt(text, 10)),
        expected,
      );
    }
  });

  it('sends a long call by itself, and refuses one that its own limit or that of the log excludes', async () => {
    const stage = await Stage.opened();
    const calls = [1, 5860, 1, 5900].map((length) => stage.call('x'.repeat(length)));
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0', '1 from 2, has 0', '1 from 3, has 0']);
    assert.equal(await calls[3], 'MESSAGE_TOO_LONG, not applied');
    assert.equal(
      await (await Stage.opened({ maxMessageLength: 1024 })).call('x'.repeat(900)),
      'MESSAGE_TOO_LONG, not applied',
    );
    assert.equal(await stage.call(() => {}), 'NOT_PLAIN_DATA, not applied');
  });

  it('refuses an input whose depth would make the other calls of its message unreadable', async () => {
    const stage = await Stage.opened();
    const nested = (depth: number): unknown => (depth === 0 ? 0 : [nested(depth - 1)]);
    const calls = [1, 254, 255, 256].map((depth) => stage.call(nested(depth)));
    assert.deepEqual(await stage.sent(), ['2 from 1, has 0']);
    assert.deepEqual(await Promise.all(calls.slice(2)), Array(2).fill('NOT_PLAIN_DATA, not applied'));
  });

  it('holds its calls while the leader hands over, and sends them once if that leader continues', async () => {
    const stage = await Stage.opened();
    stage.session.session.isPaused = true;
    void stage.call();
    assert.deepEqual(await stage.sent(300), []);
    stage.session.session.isPaused = false;
    assert.deepEqual(await stage.sent(600), ['1 from 1, has 0']);
  });

  it('sends any number of long messages unchanged', async () => {
    const stage = await Stage.opened();
    const messages: Uint8Array[] = [];
    stage.session.send = (message) => messages.push(message);
    Array.from({ length: 40 }, () => stage.call('x'.repeat(5000)));
    await stage.sent();
    assert.deepEqual(
      messages.map(described),
      Array.from({ length: 40 }, (_, i) => `1 from ${i + 1}, has 0`),
    );
  });

  it('leaves no listener on the signal of a call, and says whether a cancelled call was sent', async () => {
    const stage = await Stage.opened({ maxInFlight: 1 });
    const controller = new AbortController();
    const calls = [1, 2, 3].map((input) => stage.call(input, controller.signal));
    await stage.sent();
    stage.answer(1);
    await stage.sent();
    assert.equal(getEventListeners(controller.signal, 'abort').length, 2);
    controller.abort('enough');
    assert.deepEqual(await Promise.all(calls), ['result 1', 'CANCELLED, unknown', 'CANCELLED, not applied']);
    await assert.rejects(stage.caller.call('add', 1, { signal: controller.signal }), {
      outcome: 'not applied',
      cause: 'enough',
    });
    stage.answer(2);
    assert.deepEqual(await stage.sent(), []);
  });

  it('rejects the calls that the cluster has refused for lack of space', async () => {
    const stage = await Stage.opened();
    const messages: Uint8Array[] = [];
    stage.session.send = (message) => messages.push(message);
    const calls = [1, 2].map(() => stage.call('x'.repeat(3000)));
    await stage.sent();
    for (const head of [messages[0]!.subarray(0, 10), messages[1]!.subarray(0, 32)]) {
      stage.session.events.emit('refused', { reason: 'full', head });
    }
    stage.answer(1);
    assert.deepEqual(await Promise.all(calls), ['result 1', 'STORAGE_SPACE, not applied']);
    const unconnected = new Stage({}, error('STORAGE_SPACE'));
    assert.equal(await unconnected.call(), 'STORAGE_SPACE, not applied');
  });

  it('takes a new id when the service has asked three times in a row for calls that do not fit', async () => {
    const stage = await Stage.opened();
    const calls = [stage.call(), stage.call()];
    await stage.sent();
    const misfit = () => stage.egress.sendResumeFrom(CLIENT_ID, 9, stage.to);
    stage.egress.sendClientUnknown(CLIENT_ID + 1, 1, stage.to);
    stage.answer(2, CLIENT_ID + 1);
    [misfit, misfit, () => stage.answer(1), misfit, misfit].forEach((step) => void step());
    assert.deepEqual(await stage.sent(), []);
    misfit();
    assert.deepEqual(await stage.sent(), ['openClient 2']);
    assert.deepEqual(await Promise.all(calls), ['result 1', 'CLIENT_FORGOTTEN, unknown']);
    stage.egress.sendOpened(2, 8, SERVICE, stage.to);
    void stage.call();
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
  });

  it('that is closed rejects all calls, ends its topics, and closes its session', async () => {
    const stage = await Stage.opened({ maxInFlight: 1 });
    const { caller } = stage;
    const client = clientObject(caller, () => caller.close(), caller.closed) as Pick<
      ServiceCaller,
      'closed' | 'follow' | 'on'
    > &
      AsyncDisposable;
    const next = client.follow('news', { after: 0 })[Symbol.asyncIterator]().next();
    const calls = [stage.call(), stage.call()];
    await stage.sent();
    await client[Symbol.asyncDispose]();
    assert.deepEqual(await Promise.all([...calls, stage.call()]), [
      'CLOSED, unknown',
      'CLOSED, not applied',
      'CLOSED, not applied',
    ]);
    assert.equal(client.closed, caller.closed);
    assert.deepEqual([await client.closed, (await next).done, stage.session.isClosed], [undefined, true, true]);
    await assert.rejects(caller.follow('news')[Symbol.asyncIterator]().next(), { code: 'CLOSED' });
    assert.deepEqual(await stage.sent(700_000), []);
  });
});

describe('a client that follows a topic', () => {
  it('holds its calls back until it knows where the topic is, asks again when that is quiet, and says when it leaves', async () => {
    const stage = await Stage.opened();
    const reader = stage.caller.follow('news')[Symbol.asyncIterator]();
    void stage.call();
    assert.deepEqual(await stage.sent(), ['follow news -1']);
    stage.publish(4);
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
    stage.answer(1);
    for (const number of [4, 5, 6]) {
      assert.deepEqual(await stage.sent(4000), []);
      stage.publish(number, `message ${number}`);
      assert.equal((await reader.next()).value, `message ${number}`);
    }
    assert.deepEqual(await stage.sent(14_000), ['follow news 6', 'follow news 6']);
    await reader.return();
    assert.deepEqual(await stage.sent(20_000), ['unfollow news']);
  });

  it('asks only once for what it has missed, while newer messages keep coming', async () => {
    const stage = await Stage.opened();
    stage.caller.follow('news', { after: 1 });
    assert.deepEqual(await stage.sent(), ['follow news 1']);
    stage.publish(5, 'e');
    assert.deepEqual(await stage.sent(), []);
    stage.publish(2, 'b');
    stage.publish(6, 'f');
    assert.deepEqual(await stage.sent(), ['follow news 2']);
  });

  it('misses no message of the history because a later one is too long for it', async () => {
    const stage = await Stage.opened();
    const gaps: string[] = [];
    const reader = stage.caller.follow('news', { after: 1, onGap: ({ from, to }) => gaps.push(`${from} to ${to}`) });
    await stage.sent();
    const messages = ['c', 'x'.repeat(9000), 'e'].map((message) => encode(message));
    const offer = (buffer: AtomicBuffer, offset: number, length: number) => {
      if (length > 8192) {
        throw error('MESSAGE_TOO_LONG');
      }
      return stage.to.offer(buffer, offset, length);
    };
    for (const firstNumber of [4, 3]) {
      const page = { topic: 'news', firstNumber, oldest: 3, newest: 5, messages: messages.slice(firstNumber - 3) };
      stage.egress.sendTopicMessages(page, [{ offer } as ClientSession]);
    }
    const iterator = reader[Symbol.asyncIterator]();
    assert.deepEqual(
      [(await iterator.next()).value, (await iterator.next()).value, gaps],
      ['c', 'e', ['2 to 2', '4 to 4']],
    );
  });

  it('asks for the rest when its program has read half of a full queue, and stops at its signal', async () => {
    const stage = await Stage.opened();
    const controller = new AbortController();
    const reader = stage.caller
      .follow('news', { after: 0, maxQueued: 4, signal: controller.signal })
      [Symbol.asyncIterator]();
    await stage.sent();
    stage.publish(1, ...'abcdef');
    const read = async () => [(await reader.next()).value, ...(await stage.sent())].join();
    assert.deepEqual([await read(), await read(), await read(), await read()], ['a', 'b,follow news 4', 'c', 'd']);
    const waiting = reader.next();
    await stage.sent();
    controller.abort(error('ENOUGH'));
    await assert.rejects(waiting, { code: 'ENOUGH' });
    assert.deepEqual([await stage.sent(), getEventListeners(controller.signal, 'abort')], [['unfollow news'], []]);
  });
});

describe('a client without a session', () => {
  it('tries every 100 ms, and tells the program why and for how long', async () => {
    const stage = new Stage({}, error('CLUSTER_CONNECT_TIMEOUT'));
    const events: string[] = [];
    const stop = stage.caller.on('waiting', ({ forMs, reason }) =>
      events.push(`${Math.round(forMs / 10) * 10} ${reason}`),
    );
    await stage.sent(150);
    stage.failure = error('NEW_LEADER_TIMEOUT');
    await stage.sent(100);
    stop();
    await stage.sent(100);
    assert.deepEqual(stage.attempts, ['any at 0', 'any at 100', 'any at 200', 'any at 300']);
    assert.match(
      events.join(),
      /^0 it is CLUSTER_CONNECT_TIMEOUT,100 it is \w+,200 the leader does not answer[^|]*running$/,
    );
  });

  it('warns once in each outage of five seconds, unless the program listens', async () => {
    const stage = new Stage({}, error('CLUSTER_CONNECT_TIMEOUT'));
    const warningsAfter = async (ms: number) => stage.sent(ms).then(() => stage.warnings.length);
    assert.deepEqual([await warningsAfter(4950), await warningsAfter(100), await warningsAfter(9000)], [0, 1, 1]);
    assert.match(stage.warnings[0]!, /no service for 5 s/);
    for (const expected of [2, 2]) {
      stage.failure = undefined;
      await stage.sent(200);
      stage.failure = error('CLUSTER_CONNECT_TIMEOUT');
      stage.session.close();
      assert.equal(await warningsAfter(5200), expected);
      stage.caller.on('waiting', () => {});
    }
  });

  it('gives up at once when trying again cannot help, and else after giveUpAfter from the loss', async () => {
    for (const code of ['AUTHENTICATION_REJECTED', 'CONFIGURATION', 'INVALID_CHANNEL']) {
      const stage = new Stage({}, error(code));
      await assert.rejects(stage.caller.call('add', 1), {
        code: 'CLOSED',
        cause: stage.failure,
        message: new RegExp(code),
      });
      assert.equal(await stage.caller.closed, stage.failure);
    }
    const stage = await Stage.opened({ giveUpAfterMs: 1000 });
    const next = assert.rejects(stage.caller.follow('news')[Symbol.asyncIterator]().next(), { code: 'NO_WAY' });
    await stage.sent(5000);
    stage.failure = error('NO_WAY');
    stage.session.close();
    await stage.sent(3000);
    assert.equal(stage.attempts.at(-1), 'any at 6000');
    await next;
  });

  it('gives up while an attempt hangs, the service is silent, or the session waits for a leader', async () => {
    const giveUpAfterMs = 1000;
    const hanging = new Stage({
      giveUpAfterMs,
      openSession: (signal) => new Promise((_, reject) => signal.addEventListener('abort', reject)),
    });
    const leaderless = await Stage.opened({ giveUpAfterMs });
    leaderless.failure = error('NO_WAY');
    leaderless.session.enter(SessionState.AWAIT_NEW_LEADER);
    for (const stage of [hanging, new Stage({ giveUpAfterMs }), leaderless]) {
      const call = stage.call();
      await stage.sent(2300);
      assert.equal(await Promise.race([call, 'waits']), 'CLOSED, not applied');
      assert(AeronError.hasCode(await stage.caller.closed, 'CLUSTER_CONNECT_TIMEOUT'));
    }
  });

  it('opens the next one after a malformed message, or when one closes while it sends', async () => {
    const stage = await Stage.opened();
    const { session } = stage;
    session.send = () => {
      session.close();
      throw error('CLOSED');
    };
    void stage.call();
    await stage.answerProbe(200);
    assert.deepEqual(await stage.sent(), ['0 from 2, has 0', '1 from 1, has 0']);
    const cutShort = { offer: (buffer: AtomicBuffer) => stage.to.offer(buffer, 0, 12) } as ClientSession;
    stage.egress.sendResumeFrom(CLIENT_ID, 1, cutShort);
    stage.to.offer(sbeBuffer(new Uint8Array(64)) as never, 0, 64);
    await stage.sent(200);
    assert.deepEqual(
      stage.sessions.map(({ isClosed }) => isClosed),
      [true, true, false],
    );
  });

  it('asks only the lost leader while its session waits, until that answers or another one leads', async () => {
    const stage = await Stage.opened();
    const events: string[] = [];
    for (const name of ['connected', 'disconnected'] as const) {
      stage.caller.on(name, ({ leaderMemberId }) => events.push(`${name} ${leaderMemberId}`));
    }
    const { session } = stage;
    stage.failure = error('CLUSTER_CONNECT_TIMEOUT');
    session.enter(SessionState.AWAIT_NEW_LEADER);
    await stage.sent(150);
    session.leaderMemberId = 2;
    session.enter(SessionState.CONNECTED);
    await stage.sent(850);
    stage.failure = undefined;
    session.enter(SessionState.AWAIT_NEW_LEADER);
    await stage.sent();
    assert.deepEqual(stage.attempts, ['any at 0', '0 at 0', '0 at 100', '2 at 1000']);
    assert.deepEqual(
      stage.sessions.map(({ isClosed }) => isClosed),
      [true, false],
    );
    assert.deepEqual(events, ['connected 0', 'disconnected 0', 'connected 2', 'disconnected 2', 'connected 0']);
  });

  for (const [ending, isKept] of [
    ['a new leader reaches it', true],
    ['the attempt fails', false],
  ] as const) {
    it(`keeps its session beyond the timeout while it asks all members, until ${ending}`, async () => {
      const stage = await Stage.opened();
      const { session } = stage;
      const reasons: string[] = [];
      stage.caller.on('waiting', ({ reason }) => reasons.push(reason.slice(0, 26)));
      stage.failure = error('CLUSTER_CONNECT_TIMEOUT');
      session.enter(SessionState.AWAIT_NEW_LEADER);
      await stage.sent(4950);
      let resolve!: () => void;
      stage.delay = new Promise((done) => (resolve = done));
      await stage.sent(3000);
      assert.deepEqual([stage.attempts.at(-1), session.isClosed], ['any at 5000', false]);
      if (isKept) {
        session.enter(SessionState.CONNECTED);
      }
      resolve();
      await stage.sent();
      assert.equal(session.isClosed, !isKept);
      assert.deepEqual(reasons, ['the leader does not answer', ...(isKept ? [] : ['it is CLUSTER_CONNECT_TIME'])]);
    });
  }

  it('closes a session with the lost leader that opens too late', async () => {
    const stage = await Stage.opened();
    stage.session.enter(SessionState.AWAIT_NEW_LEADER);
    stage.sessions[0]!.enter(SessionState.CONNECTED);
    await stage.sent();
    assert.deepEqual(
      stage.sessions.map(({ isClosed }) => isClosed),
      [false, true],
    );
  });

  it('is not harmed by a listener that throws, whose error is an uncaught exception', async () => {
    const stage = new Stage();
    stage.caller.on('connected', () => {
      throw 'a slip';
    });
    await assert.rejects(stage.sent(), (thrown) => thrown === 'a slip');
    assert.deepEqual(await stage.sent(), ['openClient 1']);
  });
});

/** Makes a call that the service fails with a code. Returns the code and the outcome of its error, and the code of the cause. */
async function failing(stage: Stage, sequence: number, code: string, name: string, idempotencyKey?: string) {
  const call = stage.caller.call(name, 1, { idempotencyKey }).catch((failure) => failure);
  await stage.sent();
  stage.egress.sendResults(CLIENT_ID, sequence, OutcomeList.of(failureOf(code, '')), stage.to);
  const failure = (await call) as CallError;
  return [failure.code, failure.outcome, (failure.cause as CallError | undefined)?.code];
}

describe('a client that expects the next version', () => {
  it('says that a new call is not active yet, and asks every five seconds until it is', async () => {
    const stage = await Stage.opened({ version: 2 });
    assert.deepEqual(await failing(stage, 1, 'UNKNOWN_CALL', 'new'), ['NOT_ACTIVE_YET', 'not applied', 'UNKNOWN_CALL']);
    assert.deepEqual(await failing(stage, 2, 'UNKNOWN_CALL', 'add'), ['UNKNOWN_CALL', 'not applied', undefined]);
    assert.deepEqual(await failing(stage, 3, 'OTHER', 'new'), ['OTHER', 'not applied', undefined]);
    assert.deepEqual(
      [await stage.sent(11_000), stage.caller.areNamesComplete],
      [['0 from 4, has 3', '0 from 4, has 3'], false],
    );
    stage.egress.sendOpened(0, CLIENT_ID, { ...SERVICE, version: 2 }, stage.to);
    assert.deepEqual(
      [
        await stage.sent(6000),
        stage.caller.areNamesComplete,
        (await stage.caller.facts).version,
        stage.caller.latestFacts!.version,
      ],
      [[], true, 1, 2],
    );
  });

  it('learns that from the leader unless the upgrade is stuck, and tells its program about the pause', async () => {
    const { caller, egress, to } = await Stage.opened();
    const client = clientObject(caller, () => caller.close(), caller.closed) as Pick<ServiceCaller, 'on'>;
    const events: unknown[] = [];
    client.on('waiting', (event) => events.push(event));
    const hasAnyName = (['waiting', 'pausing', 'stuck'] as const).map((stage) => {
      egress.sendOpened(0, CLIENT_ID, SERVICE, to, { version: 2, stage, reason: stage });
      return Reflect.get(client, 'new') !== undefined;
    });
    assert.deepEqual([hasAnyName, events], [[true, true, false], [{ forMs: 0, reason: 'pausing' }]]);
    assert.deepEqual(
      ['add', 'close', 'new', Symbol.iterator].map((name) => name in client),
      [true, true, false, false],
    );
  });
});

describe('the messages of a client', () => {
  it('have an idempotency key only for a command', async () => {
    const stage = await Stage.opened();
    const sent: unknown[] = [];
    stage.session.send = (bytes) => sent.push(...(decodeMessage(sbeBuffer(bytes), 0, bytes.length) as CallBatch).calls);
    await failing(stage, 1, 'OTHER', 'add', 'k');
    await failing(stage, 2, 'OTHER', 'read', 'k');
    assert.deepEqual(sent.slice(0, 2), [
      [['add', 'k'], 1],
      ['read', 1, true],
    ]);
    await assert.rejects(stage.caller.call('add', 1, { idempotencyKey: '' }), /key has 0 characters/);
  });

  it('may be 128 bytes shorter than its limit, even before the service has answered', async () => {
    const stage = new Stage({ maxMessageLength: encodeCall('add', 'abc').length + 128 });
    const calls = [stage.call('abc'), stage.call('abcd')];
    assert.deepEqual([stage.caller.names, stage.caller.areNamesComplete], [[], false]);
    await stage.caller.close();
    assert.deepEqual(await Promise.all(calls), ['CLOSED, not applied', 'MESSAGE_TOO_LONG, not applied']);
  });

  it('wait for the one before them, and continue in the next session when that has ended', async () => {
    const stage = await Stage.opened();
    const pending: Array<(value?: unknown) => void> = [];
    stage.session.send = () => new Promise((resolve) => pending.push(resolve));
    for (const input of [1, 2]) {
      void stage.call(input);
      await stage.sent();
    }
    stage.session.close();
    assert.deepEqual([await stage.sent(150), pending.length], [[], 1]);
    pending[0]!();
    await stage.answerProbe();
    assert.deepEqual(await stage.sent(), ['0 from 2, has 0', '2 from 1, has 0']);
  });

  it('continue at once when the same leader is back, and under a new id when the service does not know it', async () => {
    const stage = await Stage.opened();
    stage.failure = error('CLUSTER_CONNECT_TIMEOUT');
    stage.session.enter(SessionState.AWAIT_NEW_LEADER);
    void stage.call();
    await stage.sent();
    stage.session.enter(SessionState.CONNECTED);
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
    stage.egress.sendClientUnknown(CLIENT_ID, 1, stage.to);
    assert.deepEqual(await stage.sent(800), ['openClient 2']);
    stage.egress.sendOpened(2, 8, SERVICE, stage.to);
    assert.deepEqual(await stage.sent(800), ['1 from 1, has 0']);
  });

  it('tell a reader of new messages where it starts, and keep 1024 of them for it', async () => {
    const stage = await Stage.opened();
    const starts: number[] = [];
    const reader = stage.caller.follow('news', { onStart: (after) => starts.push(after) });
    await stage.sent();
    stage.publish(4);
    const next = reader[Symbol.asyncIterator]().next();
    stage.publish(4, ...'x'.repeat(1100));
    assert.deepEqual([(await next).value, starts, reader.lastNumber, reader.number], ['x', [3], 4, 1027]);
  });
});

describe('the end of a client', () => {
  it('leaves no timer, and closes a session that was still opening', async (test) => {
    const stage = await Stage.opened();
    await stage.caller.close();
    const after = test.mock.method(stage.process.platform.scheduler, 'after');
    await stage.sent(500);
    assert.equal(after.mock.callCount(), 0);

    const session = new Session(
      () => {},
      () => {},
    );
    let open!: (session: never) => void;
    const opening = new Stage({ openSession: () => new Promise((resolve) => (open = resolve)) });
    await opening.sent();
    const closing = opening.caller.close();
    open(session as never);
    await closing;
    assert(session.isClosed);
  });
});

describe('the sequence numbers of a client', () => {
  /** Calls of one byte each, which is their name. */
  function numbered(...names: number[]) {
    const calls = new Calls(8);
    const failed: number[] = [];
    const add = (name: number) => {
      const call = { bytes: Uint8Array.of(name), resolve() {}, reject: () => failed.push(name) };
      calls.add(call);
      return call;
    };
    calls.onOpened(1);
    const take = (maxLength = 99) => calls.take(maxLength)?.calls.join();
    return { calls, failed, add, take, added: names.map(add) };
  }

  it('go to the calls that were not cancelled, as many as fit into a message', () => {
    const { calls, added, take } = numbered(1, 2, 3, 4);
    calls.remove(added[1]!);
    assert.deepEqual([take(2), take(2), take(2)], ['1,3', '4', undefined]);
  });

  it('are sent again once for each gap, and not for a repeated result or a message to another client', () => {
    const { calls, take } = numbered(1, 2, 3);
    take();
    assert.deepEqual(
      [2, 1, 1].map((clientId) => calls.onResults(clientId, 1, [[0]])),
      [false, true, false],
    );
    const resent = (clientId: number, sequence: number) => {
      calls.onResumeFrom(clientId, sequence);
      return take();
    };
    assert.deepEqual(
      [resent(2, 2), resent(1, 1), resent(1, 4), resent(1, 4), resent(1, 2), resent(1, 2)],
      [undefined, undefined, undefined, undefined, '2,3', undefined],
    );
    calls.rewind();
    assert.deepEqual([take(), resent(1, 2)], ['2,3', '2,3']);
  });

  it('begin again with each id, for the calls that were sent only once', () => {
    const { calls, failed, add, take } = numbered(1);
    take();
    calls.onResumeFrom(1, 1);
    add(2);
    take();
    for (const id of [1, 2]) {
      calls.onResumeFrom(id, 99);
      calls.onResumeFrom(id, 99);
      calls.onClientUnknown(id, 1);
      calls.onOpened(id + 1);
      assert.deepEqual([take(), failed], ['2', [1]]);
    }
    calls.onResumeFrom(3, 1);
    assert.equal(take(), '2');
    add(3);
    calls.rejectAll(() => undefined);
    assert.deepEqual([failed, take(), calls.hasOpen], [[1, 2, 3], undefined, false]);
  });

  it('end with an error that says whether the call was applied, when there is no result', () => {
    const ending = (isQuery: boolean, kind: number, value?: unknown) => () =>
      settle({ isQuery, resolve() {}, reject: assert.fail as () => never }, [kind, value]);
    assert.throws(ending(true, 3, 9000), { code: 'RESULT_TOO_LONG', outcome: 'not applied', message: /of 9000 bytes/ });
    assert.throws(ending(false, 3, 9000), {
      code: 'RESULT_FORGOTTEN',
      outcome: 'unknown',
      message: /was applied, but its result of 9000/,
    });
    assert.throws(ending(false, 3), /or may have been/);
    assert.throws(ending(false, UNREADABLE_OUTCOME, 'why'), {
      code: 'MALFORMED_DATA',
      outcome: 'unknown',
      cause: 'why',
    });
  });
});

describe('A command after an open query', () => {
  it('is sent when the query is cancelled, and not at all when it is cancelled itself', async () => {
    const stage = await Stage.opened();
    const [query, command] = [new AbortController(), new AbortController()];
    void stage.call(1, query.signal, 'read');
    const cancelled = stage.call(1, command.signal);
    void stage.call();
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
    command.abort();
    assert.equal(await cancelled, 'CANCELLED, not applied');
    query.abort();
    assert.deepEqual(await stage.sent(), ['1 from 2, has 0']);
  });

  it('neither waits nor fails the query if either is unordered', async () => {
    for (const isUnordered of [true, false]) {
      const stage = await Stage.opened();
      const read = stage.caller.call('read', 1, { isUnordered });
      void stage.caller.call('add', 1, { isUnordered: !isUnordered });
      assert.equal((await stage.sent()).join(), isUnordered ? '1 from 1, has 0,1 from 2, has 0' : '2 from 1, has 0');
      stage.caller.onResults(CLIENT_ID, 1, [[0, 'later', 2]]);
      assert.equal(await read, 'later');
    }
  });

  it('waits only briefly, and then keeps the query from restarting under a new client id', async () => {
    const stage = await Stage.opened();
    const read = stage.call(1, undefined, 'read');
    void stage.call();
    assert.deepEqual(await stage.sent(210), ['1 from 1, has 0', '1 from 2, has 0']);
    stage.answer(2);
    stage.caller.onClientUnknown(CLIENT_ID, 1);
    assert.equal(await read, 'CLIENT_FORGOTTEN, unknown');
  });
});

describe('the client of a gateway', () => {
  /** Makes a call in a callback of its own, as a server does, without ending the turn. */
  async function request(stage: Stage, name = 'add', signal?: AbortSignal): Promise<{ result: Promise<unknown> }> {
    const options = { isUnordered: true, isIndependent: true, ...(signal && { signal }) };
    const result = stage.caller.call(name, 1, options).catch(({ code, outcome }: CallError) => `${code}, ${outcome}`);
    await setImmediate();
    return { result };
  }

  it('sends a single request at once, also right after a burst', async () => {
    const stage = await Stage.opened();
    let count = 0;
    stage.session.send = () => count++;
    await request(stage);
    assert.equal(count, 1);
    await request(stage);
    assert.equal(count, 1);
    await stage.sent();
    stage.answer(1);
    stage.answer(2);
    await setImmediate();
    await request(stage);
    assert.equal(count, 3);
  });

  it('sends the other requests of a turn in one message of commands, and one of queries', async () => {
    const stage = new Stage();
    await stage.sent();
    stage.egress.sendOpened(1, CLIENT_ID, SERVICE, stage.to);
    for (const name of ['add', 'read', 'add', 'read', 'add', 'read']) {
      await request(stage, name);
    }
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0', '2 from 2, has 0', '3 from 4, has 0']);
  });

  it('lets the leader begin with the queries of a long turn', async () => {
    const stage = await Stage.opened();
    let count = 0;
    stage.session.send = () => count++;
    await request(stage);
    for (let i = 0; i < 16; i++) {
      assert.equal(count, 1);
      await request(stage, 'read');
    }
    assert(count > 1);
  });

  it('does not send a request that is cancelled or closed during the turn', async () => {
    const stage = await Stage.opened();
    const ending = new AbortController();
    await request(stage);
    const cancelled = await request(stage, 'add', ending.signal);
    ending.abort();
    assert.equal(await cancelled.result, 'CANCELLED, not applied');
    await setImmediate();
    const closed = await request(stage);
    await stage.caller.close();
    assert.equal(await closed.result, 'CLOSED, not applied');
    assert.deepEqual(await stage.sent(), ['1 from 1, has 0']);
  });
});
