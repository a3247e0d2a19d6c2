import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { EventEmitter, getEventListeners } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import v8 from 'node:v8';
import workerThreads, { type WorkerOptions } from 'node:worker_threads';
import { AeronError } from '../../src/agrona/mod.ts';
import { CopyWord, POSITION_INDEX, type ToCopy } from '../../src/launch/copy/service-copy.ts';
import { ownDirectory, removeAbandoned } from '../../src/launch/directory-owner.ts';
import {
  ClusteredMediaDriver,
  ClusterStandby,
  ConsensusModule,
  launchStandbyIn,
  replayInThread,
  ServiceCopy,
  ShutdownSignalBarrier,
} from '../../src/launch/internal.ts';
import { ControlWord, runInThread, type ToThread } from '../../src/launch/thread/node-in-thread.ts';
import { nativePlatform, Thread } from '../../src/platform/native/internal.ts';
import { describeError, errorOf, heap, received, sendable, serveTasks, TaskProcess } from '../../src/threads/mod.ts';
import { ManualPlatform, outcomeOf, SECOND } from '../client/manual-platform.ts';
import { loadAgain, replace } from './replace.ts';

const FAILURE = describeError(new AeronError('CONFIGURATION', 'wrong'));

/** Makes workers that run nothing: the test speaks for them. */
function fakeWorkers(t: TestContext) {
  const time = new ManualPlatform();
  const workers: Worker[] = [];
  class Worker extends EventEmitter {
    readonly options: WorkerOptions;
    readonly calls: string[] = [];
    constructor(_file: URL, options: WorkerOptions) {
      super();
      this.options = options;
      workers.push(this);
    }
    say(message: object) {
      this.emit('message', message);
    }
    unref() {
      this.calls.push('unref');
    }
    terminate() {
      this.calls.push('terminate');
      this.emit('exit');
    }
  }
  replace(t, workerThreads, { Worker });
  const extend = (base: { prototype: object }) => {
    Object.setPrototypeOf(Thread, base);
    Object.setPrototypeOf(Thread.prototype, base.prototype);
  };
  const original = Object.getPrototypeOf(Thread);
  extend(Worker);
  t.after(() => extend(original));
  t.mock.method(nativePlatform().scheduler, 'after', time.platform.scheduler.after);
  return { time, workers };
}

describe('The thread of a node', () => {
  function starting(t: TestContext) {
    const { time, workers } = fakeWorkers(t);
    const controller = new AbortController();
    const heard: unknown[] = [];
    const hear = (...given: unknown[]) => void heard.push(...given);
    const launch = runInThread(
      'shop',
      { parts: {}, reports: { logger() {} }, warn: hear },
      new Map(),
      undefined,
      controller.signal,
    );
    const worker = workers[0]!;
    const ready = () => {
      worker.say({ kind: 'ready', facts: { archiveId: 5n } });
      return launch;
    };
    return { time, worker, controller, heard, launch, ready, ...(worker.options.workerData as ToThread) };
  }

  it('has its callbacks run in the launching thread, which counts them down', (t) => {
    const { worker, node, control, heard } = starting(t);
    control[ControlWord.PENDING_CALLS] = 5;
    received(node, (callbackId, given) => worker.say({ kind: 'call', callbackId, given: [...given, FAILURE] })).warn(
      'text',
    );
    assert.deepEqual(
      [heard, [...control].filter(Boolean), worker.options.name],
      [['text', errorOf(FAILURE)], [4], 'shop'],
    );
  });

  for (const isStuck of [false, true]) {
    it(isStuck ? 'is terminated when it has not ended after 20 s' : 'is told to end, and awaited', async (t) => {
      const { time, worker, control, controller, ready } = starting(t);
      const node = await ready();
      assert.deepEqual([node.facts, getEventListeners(controller.signal, 'abort')], [{ archiveId: 5n }, []]);
      const [closing, ended] = [outcomeOf(node.close()), outcomeOf(node.ended)];
      await time.turn();
      assert.deepEqual([control[ControlWord.END], time.scheduled, closing], [1, ['20000 ms, alive'], {}]);
      if (!isStuck) {
        worker.say({ kind: 'ended' });
        worker.emit('exit');
      }
      await time.turn(isStuck ? 20 * SECOND : 0);
      assert.deepEqual([closing, time.scheduled], [{ value: undefined }, []]);
      assert.match(ended.error?.message ?? 'ended', isStuck ? /did not shut down within 20 s/ : /^ended$/);
    });
  }

  it('is prepared for its end when it says so, after two seconds, or when it has failed', async (t) => {
    const { time, worker, control, ready } = starting(t);
    const node = await ready();
    const ended = outcomeOf(node.ended);
    for (const happen of [
      () => worker.say({ kind: 'prepared' }),
      () => time.run(2 * SECOND),
      () => worker.emit('error', 'crash'),
    ]) {
      const prepared = outcomeOf(node.prepareToClose!());
      await time.turn();
      assert.deepEqual(
        [Atomics.exchange(control, ControlWord.PREPARE, 0), time.scheduled, prepared],
        [1, ['2000 ms, alive'], {}],
      );
      happen();
      await time.turn();
      assert.deepEqual([prepared, time.scheduled], [{ value: undefined }, []]);
    }
    assert.deepEqual(ended, { error: 'crash' });
  });

  for (const hasLoaded of [0, 1]) {
    it(
      hasLoaded
        ? 'closes its components itself when its start is cancelled'
        : 'is terminated when it is cancelled while it loads',
      async (t) => {
        const { worker, control, controller, launch } = starting(t);
        control[ControlWord.HAS_LOADED] = hasLoaded;
        controller.abort();
        worker.say({ kind: 'failed', error: FAILURE });
        await assert.rejects(launch, { code: 'NODE_ENDED' });
        assert.deepEqual(
          [control[ControlWord.END], control[ControlWord.PREPARE], worker.calls],
          [1, 0, hasLoaded ? [] : ['terminate']],
        );
      },
    );
  }

  it('gets a small stand-in after half a second, if it has a driver and a consensus module', async (t) => {
    const { time, workers } = fakeWorkers(t);
    const lines: string[] = [];
    t.mock.method(nativePlatform().environment, 'warn', (text: string) => lines.push(text));
    const driver = { aeronDirectoryName: '/no-driver' };
    const settings = { errorHandler: (name: string) => lines.push(name) };
    const launches = [
      ClusteredMediaDriver.launch(driver, {}, {}, settings),
      ClusteredMediaDriver.launch(driver, {}, {}, settings),
      ConsensusModule.launch({}),
    ];
    const sent = workers.map((worker): ToThread => {
      worker.say({ kind: 'ready', facts: driver });
      return worker.options.workerData;
    });
    await Promise.all(launches);
    assert.deepEqual(
      sent.map(({ node }) => Object.keys(node.reports).join()),
      ['logger,errorHandler', 'logger,errorHandler', 'logger'],
    );
    workers[1]!.emit('exit');
    await time.turn();
    assert.deepEqual([time.scheduled, lines.splice(0)], [['500 ms'], ['clustered-media-driver']]);
    time.run(SECOND);
    const { options, calls } = workers[3]!;
    assert.deepEqual(
      [options.workerData, options.execArgv, calls],
      [{ shared: sent[0]!.standIn, ...driver }, [], ['unref']],
    );
    assert(options.resourceLimits!.maxOldGenerationSizeMb! + options.resourceLimits!.maxYoungGenerationSizeMb! <= 34);
    workers[3]!.emit('error', new Error('no memory'));
    assert.match(lines.join(), /cannot send heartbeats .*: no memory$/);
    workers[0]!.emit('exit');
  });

  it('gets errors with up to eight causes, the arguments of services as they are, and no platform', () => {
    const error = new Error('again');
    error.cause = error;
    assert.equal(JSON.stringify(describeError(error)).match(/UNEXPECTED/g)!.length, 9);
    const options = { platform: undefined, serviceArguments: [{ callbackId: 1 }] };
    assert.deepEqual(
      received(sendable(options, []), () => {}),
      options,
    );
    for (const wrong of [{ platform: {} }, { serviceArguments: [() => {}] }]) {
      assert.throws(() => sendable(wrong, []), { code: 'CONFIGURATION' });
    }
  });
});

describe('The thread of a replay or a copy', () => {
  const service = { serviceModule: '/service.js' };
  const located = { serviceModule: 'file:///service.js' };

  it('is terminated however the replay ends', async (t) => {
    const { workers } = fakeWorkers(t);
    for (const [event, value, expected] of [
      ['message', { report: 'report' }, 'report'],
      ['message', { error: FAILURE }, 'CONFIGURATION'],
      ['error', { code: 'CRASH' }, 'CRASH'],
      ['exit', 0, 'THREAD_ENDED'],
    ] as const) {
      const outcome = outcomeOf(replayInThread({ service, directory: '/member' }, new Map()));
      const worker = workers.pop()!;
      worker.emit(event, value);
      await setImmediate();
      assert.deepEqual(
        [outcome.value ?? outcome.error?.code, worker.calls, worker.options.workerData.request.service],
        [expected, ['terminate'], located],
      );
    }
  });

  it('gets questions and the commit position, and its last messages come before its end', (t) => {
    const { workers } = fakeWorkers(t);
    const copy = new ServiceCopy({ service, archiveDir: '/a', clusterDir: '/c' });
    const { port, control, member, ...flags } = workers[0]!.options.workerData as ToCopy;
    const words = new Int32Array(control);
    copy.position = 2 ** 40 + 32;
    copy.ask({ position: 64, question: 'sum' });
    assert.deepEqual(
      [member.service, flags, copy.take()],
      [located, { isWatched: false, isBackground: false }, undefined],
    );
    assert.deepEqual(
      [workerThreads.receiveMessageOnPort(port)?.message, words[CopyWord.QUESTIONS]],
      [{ position: 64, question: 'sum' }, 1],
    );
    port.postMessage({ kind: 'begins' });
    port.postMessage({ kind: 'answer', errors: [FAILURE] });
    words[CopyWord.MESSAGES] = 2;
    words[CopyWord.HAS_ENDED] = 1;
    assert.deepEqual(
      [copy.take(), copy.take(), copy.take()?.kind],
      [{ kind: 'begins' }, { kind: 'answer', errors: [errorOf(FAILURE)] }, 'failed'],
    );
    copy.close();
    assert.deepEqual(
      [workers[0]!.calls, new Float64Array(control)[POSITION_INDEX]],
      [['unref', 'terminate'], 2 ** 40 + 32],
    );
  });
});

describe('A process for tasks', () => {
  function forked(t: TestContext) {
    const calls: unknown[] = [];
    const sent: { id: number }[] = [];
    const handle = (name: string) => ({
      ref: () => calls.push(`ref ${name}`),
      unref: () => calls.push(`unref ${name}`),
    });
    const child = Object.assign(new EventEmitter(), handle('process'), {
      channel: handle('channel'),
      send: (message: { id: number }) => sent.push(message),
      kill: (signal: string) => calls.push(signal),
    });
    const fork = t.mock.fn((..._: unknown[]) => child);
    replace(t, childProcess, { fork });
    replace(t, process, { execArgv: ['--inspect=9229', '--max-old-space-size=99'] });
    const tasks = new TaskProcess<{ add(request: number): number }>('thread-protocol.test.js', import.meta.url);
    return { child, calls, sent, tasks, options: fork.mock.calls[0]!.arguments[2] };
  }

  it('inherits all options but those of a debugger, and prints nothing', (t) => {
    assert.deepEqual(forked(t).options, {
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      execArgv: ['--max-old-space-size=99'],
    });
  });

  it('runs one task after the other, and reports progress after a tenth of its time, at least every 100 ms', async (t) => {
    const said: unknown[] = [];
    const parentPort = Object.assign(new EventEmitter(), { postMessage: (reply: unknown) => said.push(reply) });
    let nowMs = 500;
    replace(t, workerThreads, { parentPort });
    replace(t, os, { setPriority() {} });
    replace(t, globalThis, { console: { log: () => said.push('printed') } });
    replace(t, performance, { now: () => nowMs });
    serveTasks({
      async count(times: number[], report) {
        await Promise.resolve();
        console.log('discarded');
        for (const ms of times) {
          nowMs = 500 + ms;
          report(() => ms);
        }
        return 'done';
      },
      fail: () => assert.fail(errorOf(FAILURE)),
    });
    parentPort.emit('message', { id: 1, name: 'count', request: [0, 200, 219, 220, 5000, 5099, 5100] });
    parentPort.emit('message', { id: 2, name: 'fail' });
    await setImmediate();
    assert.deepEqual(said, [
      ...[0, 200, 220, 5000, 5100].map((progress) => ({ id: 1, progress })),
      { id: 1, result: 'done' },
      { id: 2, error: FAILURE },
    ]);
  });

  it('answers each task, and keeps the program alive only while it has one or is closing', async (t) => {
    const { child, calls, sent, tasks } = forked(t);
    const outcomes = [7, 8].map((request) => outcomeOf(tasks.run('add', request, (progress) => calls.push(progress))));
    assert.deepEqual(
      [sent, calls.splice(0).length],
      [
        [
          { id: 1, name: 'add', request: 7 },
          { id: 2, name: 'add', request: 8 },
        ],
        4,
      ],
    );
    for (const reply of [
      { id: 2, error: FAILURE },
      { id: 2, progress: 'late' },
      { id: 1, progress: 'half' },
      { id: 1, result: 9 },
    ]) {
      child.emit('message', reply);
    }
    const closing = outcomeOf(tasks.close('closed'));
    await setImmediate();
    assert.deepEqual([outcomes, closing], [[{ value: 9 }, { error: errorOf(FAILURE) }], {}]);
    assert.deepEqual(calls, ['half', 'unref process', 'unref channel', 'ref process', 'ref channel', 'SIGKILL']);
    child.emit('close', null, 'SIGKILL');
    const late = outcomeOf(tasks.run('add', 1));
    await setImmediate();
    assert.deepEqual([closing, late], [{ value: undefined }, { error: 'closed' }]);
  });

  for (const [when, code, event, ...given] of [
    ['it cannot start', 'THREAD_ENDED', 'error', new Error('no process')],
    ['it exits', 'THREAD_ENDED', 'close', 1, null],
    ['the system kills it', 'MEMORY_FULL', 'close', null, 'SIGKILL'],
    ['its thread fails', 'THREAD_ENDED', 'message', { failure: 'broken' }],
    ['its heap is full', 'MEMORY_FULL', 'message', { failure: 'full', code: 'ERR_WORKER_OUT_OF_MEMORY' }],
  ] as const) {
    it(`rejects its tasks with ${code} when ${when}`, async (t) => {
      const { child, tasks } = forked(t);
      const outcome = outcomeOf(tasks.run('add', 1));
      child.emit(event, ...given);
      const closing = outcomeOf(tasks.close('closed'));
      await setImmediate();
      assert.deepEqual([outcome.error?.code, 'value' in closing], [code, event !== 'message']);
    });
  }
});

describe('The heap', () => {
  const MB = 2 ** 20;

  it('is measured against its limit without the young generation at its largest', (t) => {
    let newSpace = 0;
    replace(t, v8, {
      getHeapStatistics: () => ({ used_heap_size: 100 * MB, heap_size_limit: 1048 * MB }),
      getHeapSpaceStatistics: () => [
        { space_name: 'old_space', space_size: 500 * MB },
        { space_name: 'new_space', space_size: newSpace * MB },
      ],
    });
    for (const [size, limit] of [
      [1, 1000],
      [128, 856],
      [1, 856],
    ] as const) {
      newSpace = size;
      assert.equal(heap.share, 100 / limit);
    }
  });

  for (const [available, container, room] of [
    [5000, 0, 900],
    [200, 0, 200],
    [201, 8000, 201],
    [50, 450, 300],
    [120, 200, 120],
  ] as const) {
    it(`may grow by ${room} MB with ${available} MB available and a limit of ${container} MB`, (t) => {
      replace(t, v8, { getHeapStatistics: () => ({ used_heap_size: 100 * MB, heap_size_limit: 1000 * MB }) });
      replace(t, os, { totalmem: () => 8000 * MB });
      replace(t, process, {
        availableMemory: () => available * MB,
        constrainedMemory: () => container * MB,
        memoryUsage: Object.assign(() => ({ heapUsed: 100 * MB }), { rss: () => 150 * MB }),
      });
      assert.deepEqual([heap.room / MB, heap.hasRoomForCopy], [room, room > 200]);
    });
  }
});

describe('A standby in a directory', () => {
  it('has defaults that variables and properties override, and owns the directory until it has ended', async (t) => {
    const directory = fs.mkdtempSync(`${os.tmpdir()}/standby-`);
    t.after(() => fs.rmSync(directory, { recursive: true }));
    let variables: Record<string, string> = {};
    t.mock.method(nativePlatform().environment, 'get', (name: string) => variables[name]);
    const ending = new EventEmitter();
    const { mock } = t.mock.method(ClusterStandby, 'launch', async () => ({ ended: EventEmitter.once(ending, 'end') }));
    const propertiesOf = (call: number) =>
      Object.fromEntries([...mock.calls[call]!.arguments[1]!.properties!].map(([name, { value }]) => [name, value]));
    await launchStandbyIn(directory, { standby: { clusterId: 2 } }, {});
    assert.deepEqual(mock.calls[0]!.arguments[0], {
      archive: { archiveDir: `${directory}/archive` },
      standby: { clusterId: 2, clusterDir: `${directory}/cluster` },
    });
    const { 'aeron.dir': aeronDir, ...defaults } = propertiesOf(0);
    assert.match(aeronDir!, /-standby-[0-9a-f]{12}$/);
    assert.deepEqual(defaults, {
      'aeron.cluster.backup.interval': '10s',
      'aeron.cluster.backup.progress.timeout': '2s',
      'aeron.cluster.backup.cool.down.interval': '1s',
      'aeron.cluster.backup.snapshots.kept': '2',
      'cluster.backup.initial.replay.start': 'LATEST_SNAPSHOT',
      'aeron.archive.file.sync.level': '1',
      'aeron.archive.catalog.file.sync.level': '1',
      'aeron.low.file.store.warning.threshold': '0',
    });
    assert.deepEqual(fs.readdirSync(directory), ['owner.json']);
    ending.emit('end');
    await setImmediate();
    assert.deepEqual(fs.readdirSync(directory), []);

    variables = { AERON_DIR: '/own' };
    mock.mockImplementation(() => Promise.reject(new Error('refused')));
    const properties = new Map([['aeron.cluster.backup.interval', { value: '1s', origin: 'a file' }]]);
    await assert.rejects(launchStandbyIn(directory, { standby: {} }, { properties }), /refused/);
    assert.deepEqual(
      [propertiesOf(1), fs.readdirSync(directory)],
      [{ ...defaults, 'aeron.cluster.backup.interval': '1s' }, []],
    );
  });
});

describe('The directories of embedded drivers', () => {
  it('are removed only when their process ran here, and has ended', (t) => {
    const parent = fs.mkdtempSync(`${os.tmpdir()}/embedded-`);
    t.after(() => fs.rmSync(parent, { recursive: true }));
    const uuid = (digit: number) => `${digit}0000000-0000-0000-0000-000000000000`;
    const ended = { startedAt: 'earlier' };
    const kept = {
      [`aeron-${uuid(1)}`]: {},
      [`aeron-${uuid(2)}`]: { ...ended, place: 'elsewhere' },
      'aeron-mine': ended,
      [`other-${uuid(3)}`]: ended,
    };
    const leavers = Object.entries({ ...kept, [`aeron-${uuid(4)}`]: ended }).map(([name, changes]) => {
      const leave = ownDirectory(`${parent}/${name}`, []);
      const file = `${parent}/${name}/owner.json`;
      fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(fs.readFileSync(file, 'utf8')), ...changes }));
      return leave;
    });
    removeAbandoned(`${parent}/missing/aeron`);
    removeAbandoned(`${parent}/aeron`);
    assert.deepEqual(fs.readdirSync(parent).sort(), Object.keys(kept));
    assert.doesNotThrow(leavers.at(-1)!);
    assert.doesNotThrow(() => ownDirectory(`${parent}/aeron-mine`, ['missing.dat']));
  });
});

describe('A barrier for signals', () => {
  it('repeats the first signal a second after its release, unless the program handles it', async (t) => {
    const signals = new EventEmitter();
    const calls: unknown[] = [];
    const timers: (() => void)[] = [];
    replace(t, process, {
      on: signals.on.bind(signals),
      off: signals.off.bind(signals),
      listenerCount: signals.listenerCount.bind(signals),
      kill: (...given: unknown[]) => calls.push(given),
    });
    replace(t, globalThis, {
      setTimeout: (end: () => void, ms: number) => timers.push(end) && { unref: () => calls.push(ms) },
      setInterval: (_: unknown, ms: number) => calls.push(ms < 2 ** 31 && 'alive'),
      clearInterval: () => calls.push('free'),
    });
    new ShutdownSignalBarrier().release();
    const barrier = new ShutdownSignalBarrier();
    const waiting = outcomeOf(barrier.await());
    await setImmediate();
    assert.deepEqual(waiting, {});
    signals.emit('SIGTERM', 'SIGTERM');
    signals.emit('SIGINT', 'SIGINT');
    await setImmediate();
    barrier.release();
    timers[0]!();
    assert.deepEqual(calls.splice(0), ['alive', 'free', 1000, [process.pid, 'SIGTERM']]);
    signals.on('SIGTERM', () => {});
    timers[0]!();
    assert.deepEqual(calls, []);
  });
});

describe('The output of a thread', () => {
  it('waits 100 ms for a full pipe once, and counts exactly the bytes that it drops', async (t) => {
    const pipe = { room: 5, text: '', nowMs: 0, code: 'EAGAIN' };
    const writeSync = (_descriptor: number, bytes: Buffer, offset: number) => {
      assert(pipe.room > 0, Object.assign(new Error('full'), { code: pipe.code }));
      pipe.room--;
      pipe.text += String.fromCharCode(bytes[offset]!);
      return 1;
    };
    const original = fs.writeSync;
    replace(t, fs, {
      writeSync: (...given: Parameters<typeof writeSync>) =>
        given[0] === -1 ? writeSync(...given) : original(...given),
    });
    replace(t, performance, { now: () => pipe.nowMs });
    const { DirectOutput } = await loadAgain('thread/direct-output');
    replace(t, Atomics, {
      wait: (words: Int32Array, index: number, value: number, ms: number) =>
        (pipe.nowMs += words[index] === value ? ms : 1000),
    });
    const output = new DirectOutput(-1);
    const write = (...texts: string[]) => texts.map((text) => output.write(text));
    write('abc', 'defg', 'hij');
    pipe.room = 100;
    write('k', 'l');
    Object.assign(pipe, { room: 0, code: 'EPIPE' });
    write('m');
    assert.deepEqual([pipe.text, pipe.nowMs], ['abcde\n... 5 bytes of output were dropped\nkl', 100]);
  });
});
