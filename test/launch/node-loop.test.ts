import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { AgentInvoker, AgentTerminationError, type IdleStrategy } from '../../src/agrona/mod.ts';
import { ArchiveEngine } from '../../src/archive/server/mod.ts';
import { Wait } from '../../src/client/internal.ts';
import { ConsensusModuleEngine } from '../../src/cluster/consensus/mod.ts';
import { ServiceContainerEngine } from '../../src/cluster/service/mod.ts';
import { StandbyEngine } from '../../src/cluster/standby/mod.ts';
import { DriverEngine } from '../../src/driver/internal.ts';
import { type ComponentWorld, loadComponents } from '../../src/launch/components.ts';
import {
  Archive,
  ArchivingMediaDriver,
  ClusteredMediaDriver,
  ClusteredServiceContainer,
  ClusterNode,
  ClusterStandby,
  ConsensusModule,
  complete,
  MediaDriver,
} from '../../src/launch/internal.ts';
import { NodeLoop } from '../../src/launch/node-loop.ts';
import { byThread, connected, type NodeParts } from '../../src/launch/node-parts.ts';
import { launchTogether } from '../../src/launch/thread/nodes-together.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { ManualPlatform, MS, outcomeOf, partOf, SECOND } from '../client/manual-platform.ts';

const SERVICE = { clusteredService: { onSessionMessage() {} } };
const MEMBER = { driver: { aeronDirectoryName: '/driver' }, archive: {}, consensusModule: {}, services: [SERVICE] };

type Given = ComponentWorld & { idleStrategy: IdleStrategy; terminationHook(): void } & Record<string, unknown>;

/** Replaces the engines of all components by agents that do what the test says. */
function stage(t: TestContext, variables: Record<string, string> = {}) {
  const time = new ManualPlatform(variables);
  const { platform } = time;
  const closed: string[] = [];
  const lines: string[] = [];
  const fake = (Engine: object, name: string) => {
    const component = {
      roleName: name,
      given: {} as Given,
      invoker: undefined as unknown as AgentInvoker,
      cycles: 0,
      work: (): number => 0,
      isPrepared: true,
      hasEndingStreams: false,
      onLaunch() {},
      onStart() {},
      doWork() {
        assert(++component.cycles < 10_000);
        return component.work();
      },
      prepareToClose: (): boolean => component.isPrepared,
      onClose: () => void closed.push(name),
      fail() {
        component.work = () => assert.fail(new AgentTerminationError(`${name} is broken`));
      },
      deferSender: () => () => 0,
      newSleeper: () => () => 0,
      newIdleStrategy: () => ({ alias: 'test', idle: () => platform.park(100 * MS), reset: () => lines.push('reset') }),
    };
    t.mock.method(Engine as { launch(given: Given): unknown }, 'launch', (given: Given) => {
      component.given = given;
      component.onLaunch();
      const invoker = new AgentInvoker(given.errorHandler, undefined, component);
      return Object.assign(component, {
        invoker,
        sharedAgentInvoker: invoker,
        aeronDirectoryName: '/driver',
        archiveDir: '/archive',
        archiveId: 5n,
      });
    });
    return component;
  };
  platform.files.makeDirectories('/driver');
  const settings = {
    platform,
    logger: (text: string) => lines.push(text),
    errorHandler: (name: string, text: string) => lines.push(`${name}: ${text.split('\n')[0]}`),
  };
  return {
    time,
    closed,
    lines,
    settings,
    driver: fake(DriverEngine, 'driver'),
    archive: fake(ArchiveEngine, 'archive'),
    module: fake(ConsensusModuleEngine, 'module'),
    standby: fake(StandbyEngine, 'standby'),
    service: fake(ServiceContainerEngine, 'service'),
    loopOf: async (parts: NodeParts, isToldToEnd?: () => boolean) =>
      new NodeLoop(await loadComponents(parts, platform), platform, settings, isToldToEnd),
  };
}

describe('The loop of a node', () => {
  it('gives the others ten seconds after the end of a consensus module, a standby or a service', async (t) => {
    const s = stage(t);
    for (const first of [s.module, s.standby, s.service]) {
      const loop = await s.loopOf({ archive: {}, consensusModule: {}, standby: {}, services: [SERVICE] });
      const isRunningAfter = (durationNs: number) => {
        s.time.run(durationNs);
        return loop.isRunning;
      };
      assert.deepEqual([0, 20 * SECOND].map(isRunningAfter), [true, true]);
      first.invoker.close();
      assert.deepEqual([[0, 10 * SECOND - 1, 1].map(isRunningAfter), loop.failure], [[true, true, false], undefined]);
    }
  });

  it('ends at once with its driver, with its archive, or with the last of the others', async (t) => {
    const s = stage(t);
    for (const [ending, failure] of [
      [[s.driver], 'media driver has ended, and the node with it'],
      [[s.archive], 'archive has ended, and the node with it'],
      [[s.module, s.service], undefined],
    ] as const) {
      const loop = await s.loopOf(MEMBER);
      s.module.isPrepared = false;
      for (const { invoker } of ending) {
        assert(loop.isRunning);
        invoker.close();
      }
      assert.deepEqual([loop.isRunning, loop.failure?.message, loop.prepareToClose()], [false, failure, true]);
    }
    const loop = await s.loopOf(MEMBER);
    s.module.fail();
    loop.doWork();
    s.driver.given.terminationHook();
    assert.deepEqual([loop.isRunning, loop.failure], [false, undefined], 'a client may terminate the driver');
  });

  it('throws the first failure, after it has closed the others', async (t) => {
    const s = stage(t);
    const loop = await s.loopOf({ consensusModule: {}, services: [SERVICE] });
    s.module.fail();
    s.service.fail();
    assert.throws(() => loop.run(), {
      code: 'COMPONENT_FAILED',
      message: 'consensus module has ended, and the node with it: module is broken',
    });
    assert.equal(loop.failure!.cause, s.module.invoker.failure);
    assert.deepEqual(
      s.lines.map((line) => line.split(':')[0]),
      ['consensus module', 'service 0'],
    );
  });

  it('closes in reverse order when its leader has handed over, and gives ending streams half a second', async (t) => {
    const s = stage(t);
    for (const hasEndingStreams of [false, true]) {
      s.module.cycles = s.driver.cycles = 0;
      s.driver.hasEndingStreams = hasEndingStreams;
      s.module.prepareToClose = () => s.module.cycles >= 3;
      (await s.loopOf(MEMBER, () => s.module.cycles > 0)).run();
      assert.deepEqual(
        [s.closed.splice(0), s.module.cycles, s.driver.cycles],
        [['service', 'module', 'archive', 'driver'], 3, hasEndingStreams ? 8 : 3],
      );
    }
    (await s.loopOf({ driver: {} })).close();
    assert.equal(s.driver.cycles, 8, 'a driver alone closes at once');
    (await s.loopOf({ driver: {}, archive: {} })).close();
    assert.equal(s.driver.cycles, 13);
  });

  it('leaves nothing when a component does not start', async (t) => {
    const s = stage(t);
    const cause = new Error('no disk');
    s.module.onStart = () => assert.fail(cause);
    await assert.rejects(s.loopOf(MEMBER), {
      code: 'START_FAILED',
      message: 'consensus module did not start: no disk',
      cause,
    });
    assert.deepEqual([s.closed, s.time.platform.files.exists('/driver')], [['module', 'archive', 'driver'], false]);
  });

  it('ends the first wait of a launch after it was told to end', async (t) => {
    const s = stage(t);
    const endNs = s.time.nowNs + MS;
    const parked: number[] = [];
    s.module.onLaunch = () => {
      for (const { given } of [s.module, s.archive, s.module, s.module]) {
        try {
          given.platform.park(MS);
          parked.push(s.time.nowNs - endNs);
        } catch (error) {
          assert(error instanceof AgentTerminationError);
        }
      }
      assert.fail('it gives up');
    };
    await assert.rejects(
      s.loopOf({ archive: {}, consensusModule: {} }, () => s.time.nowNs >= endNs),
      { code: 'NODE_ENDED' },
    );
    assert.deepEqual(parked, [0, MS, 2 * MS]);
  });

  it('lets a component that is ending by itself finish its wait when it is told to end', async (t) => {
    const s = stage(t);
    let isTold = false;
    const loop = await s.loopOf({ consensusModule: { idleStrategy: s.driver.newIdleStrategy() } }, () => isTold);
    s.module.work = () => assert.fail(new AgentTerminationError('shut down', { isExpected: true }));
    s.module.onClose = () => {
      isTold = true;
      s.module.given.idleStrategy.idle(0);
      s.lines.push('the recording has stopped');
    };
    loop.run();
    assert.deepEqual(s.lines, ['the recording has stopped']);
  });

  it('ends a wait at once when it is told to end, and the waits of a shutdown after ten seconds', async (t) => {
    const s = stage(t);
    let isTold = false;
    const loop = await s.loopOf(
      { consensusModule: { idleStrategy: s.driver.newIdleStrategy() }, services: [SERVICE] },
      () => isTold,
    );
    const idlesOf = ({ given }: typeof s.module) => {
      let idles = 0;
      assert.throws(() => {
        for (; idles < 200; idles++) {
          given.idleStrategy.idle(0);
        }
      }, /told to end/);
      return idles;
    };
    s.service.given.idleStrategy.idle(0);
    s.service.given.idleStrategy.reset();
    isTold = true;
    assert.deepEqual([s.module.cycles, idlesOf(s.service), idlesOf(s.service)], [1, 0, 100]);
    s.module.onClose = () => void s.lines.push(`${idlesOf(s.module)} idles`);
    s.service.given.errorHandler(new AgentTerminationError('expected now'));
    s.service.given.errorHandler(new Error('other'));
    loop.run();
    assert.deepEqual([s.lines, s.time.warnings], [['reset', 'service 0: Error: other', '100 idles'], []]);
  });
});

describe('A node in the thread that launches it', () => {
  it('runs 50 duty cycles per turn while it has work, and sleeps after 50 turns without', async (t) => {
    const { time, driver, closed, settings } = stage(t);
    const node = await MediaDriver.launch({}, settings);
    assert.deepEqual(
      [time.runUntilAsleep(), driver.cycles, time.scheduled, node.sharedAgentInvoker],
      [50, 50, ['1 ms, alive'], undefined],
    );
    driver.work = () => (driver.cycles <= 101 ? 1 : 0);
    time.run(MS);
    assert.deepEqual([driver.cycles, time.runUntilAsleep()], [100, 51]);
    const closing = node[Symbol.asyncDispose]();
    assert.deepEqual([closed, time.scheduled], [['driver'], []]);
    await closing;
  });

  it('continues after close until its leader has handed over', async (t) => {
    const { time, module, closed, settings } = stage(t);
    const node = await ClusteredMediaDriver.launch({}, {}, {}, settings);
    module.isPrepared = false;
    const closing = outcomeOf(node.close());
    await time.turn();
    assert.deepEqual([closing, closed], [{}, []]);
    module.isPrepared = true;
    await time.turn();
    assert.deepEqual([closing, closed, time.scheduled], [{ value: undefined }, ['module', 'archive', 'driver'], []]);
  });

  it('is run by its caller in the threading mode INVOKER, which only code may set', async (t) => {
    const { time, driver, archive, settings } = stage(t, {
      AERON_THREADING_MODE: ' invoker ',
      AERON_ARCHIVE_THREADING_MODE: 'INVOKER',
    });
    const invoked = { threadingMode: 'INVOKER' } as const;
    const facts = { archiveDir: '/archive', archiveId: 5n };
    assert.deepEqual(
      ...partOf(await Archive.launch(invoked, settings), {
        ...facts,
        invoker: archive.invoker,
        aeronDirectoryName: undefined,
      }),
    );
    assert.equal(
      (await MediaDriver.launchEmbedded({ ...invoked, aeronDirectoryName: '/driver' }, settings)).sharedAgentInvoker,
      driver.invoker,
    );
    assert.equal(driver.given['dirDeleteOnShutdown'], true);
    const both = await ArchivingMediaDriver.launch(invoked, {}, settings);
    assert.deepEqual(...partOf(both, { ...facts, aeronDirectoryName: '/driver' }));
    assert.deepEqual([both.doWork!(), driver.cycles, archive.cycles, time.scheduled], [0, 1, 1, []]);
    await assert.rejects(MediaDriver.launch({}, settings), /'invoker' \(from AERON_THREADING_MODE\)/);
    await assert.rejects(Archive.launch({}, settings), /from AERON_ARCHIVE_THREADING_MODE/);
    await assert.rejects(ArchivingMediaDriver.launch({}, {}, { ...settings, threads: 'each' }), {
      code: 'CONFIGURATION',
    });
    await MediaDriver.launch({ threadingMode: 'SHARED' }, settings);
    await ArchivingMediaDriver.launch({}, {}, settings);
    await ConsensusModule.launch({}, settings);
    await ClusteredServiceContainer.launch(SERVICE, settings);
    await ClusterNode.launch({ ...MEMBER, driver: invoked }, settings);
    assert.equal(time.scheduled.length, 5);
  });

  it('reports its failure once to the handler of its settings, or else to that of its component', async (t) => {
    const { time, archive, driver, lines, settings } = stage(t);
    const own = { errorHandler: (error: unknown) => lines.push((error as Error).message) };
    archive.fail();
    driver.fail();
    const ended = outcomeOf((await Archive.launch({}, settings)).ended);
    await time.turn();
    assert.deepEqual([ended.error?.code, lines.splice(0).length], ['COMPONENT_FAILED', 1]);
    await Archive.launch(own, { platform: time.platform });
    await MediaDriver.launch(own, { platform: time.platform });
    await time.turn();
    assert.deepEqual(lines, [
      'archive is broken',
      'driver is broken',
      'archive has ended: archive is broken',
      'media driver has ended: driver is broken',
    ]);
  });

  it('passes properties, timeouts and loggers to its components, and warns of unused idle strategies', async (t) => {
    const { time, driver, archive, lines, settings } = stage(t, { AERON_DIR: '/variable', OTHER: 'kept' });
    const properties = new Map([['aeron.dir', { value: '/property', origin: 'a file' }]]);
    const logger = () => {};
    const idle = { idleStrategyName: 'noop' };
    await ClusterNode.launch(
      { driver: { logger }, archive: idle, consensusModule: idle, services: [{ ...SERVICE, ...idle, serviceId: 3 }] },
      { ...settings, properties, timeouts: 'local-network' },
    );
    const { environment } = archive.given.platform;
    assert.deepEqual(
      ['AERON_DIR', 'AERON_TIMEOUTS', 'OTHER'].map(
        (name) => `${environment.get(name)} from ${environment.originOf(name)}`,
      ),
      ['/property from a file', 'local-network from option timeouts', 'kept from OTHER'],
    );
    archive.given.logger('started');
    driver.given.errorHandler(new Error('of a client'));
    assert.deepEqual(
      [lines, driver.given.logger, archive.given['aeronDirectoryName']],
      [['started'], logger, '/property'],
    );
    assert.match(time.warnings.join(), /^idleStrategy of archive, consensus module, service 3 has no effect/);
  });

  it('gives the archive of a standby its channels, and the standby the number of its services', async (t) => {
    const { archive, standby, service, lines, settings } = stage(t);
    await ClusterStandby.launch(
      { archive: {}, standby: { archiveEndpoint: 'b:1', clusterDir: '/standby' }, services: [SERVICE] },
      settings,
    );
    assert.deepEqual(
      ...partOf(archive.given, {
        controlChannel: 'aeron:udp?endpoint=b:1',
        replicationChannel: 'aeron:udp?endpoint=localhost:0',
        recordingEventsEnabled: false,
        recordHashes: true,
        aeronDirectoryName: '/dev/shm/aeron-sim',
      }),
    );
    standby.given.errorHandler(new Error('late'));
    assert.deepEqual(
      [standby.given['serviceCount'], service.given['clusterDir'], lines],
      [1, '/standby', ['standby: Error: late']],
    );
    await assert.rejects(ClusterStandby.launch({ standby: {} } as never, settings), { code: 'CONFIGURATION' });
  });
});

describe('The parts of a node', () => {
  it('learn where the driver, the archive and the files of the member are', () => {
    const { platform } = new ManualPlatform();
    const archive = { localControlChannel: 'aeron:ipc?alias=a', localControlStreamId: 7 };
    const archiveContext = {
      controlRequestChannel: 'aeron:ipc?alias=a',
      controlResponseChannel: 'aeron:ipc?alias=a',
      controlRequestStreamId: 7,
    };
    const shared = { ...MEMBER.driver, archiveContext };
    assert.deepEqual(
      connected(
        {
          ...MEMBER,
          archive,
          consensusModule: { clusterDir: '/c' },
          standby: {},
          services: [{ serviceModule: '/s.js' }],
        },
        platform,
      ),
      {
        driver: { ...MEMBER.driver, dirDeleteOnShutdown: true },
        archive: { ...MEMBER.driver, ...archive, recordHashes: true },
        consensusModule: { ...shared, clusterDir: '/c' },
        standby: shared,
        services: [{ ...shared, clusterDir: '/c', serviceModule: 'file:///s.js' }],
      },
    );
    assert.deepEqual(connected({ driver: MEMBER.driver }, platform), { driver: MEMBER.driver });
    assert.deepEqual(
      connected(MEMBER, new ManualPlatform({ AERON_DIR_DELETE_ON_SHUTDOWN: 'false' }).platform).driver,
      MEMBER.driver,
    );
  });

  it('are grouped by thread in the order of their start', () => {
    const { driver, archive, consensusModule, services } = MEMBER;
    assert.deepEqual(byThread(MEMBER, 'one'), [MEMBER]);
    assert.deepEqual(byThread(MEMBER, ['archive']), [{ driver, consensusModule, services }, { archive }]);
    assert.deepEqual(byThread({ driver, services: [SERVICE, {}] }, 'each'), [
      { driver },
      { services },
      { services: [{}] },
    ]);
  });
});

describe('A node with several threads', () => {
  async function together(t: TestContext, parts: NodeParts = MEMBER, failing?: string) {
    const time = new ManualPlatform();
    t.mock.method(nativePlatform().scheduler, 'after', time.platform.scheduler.after);
    const calls: string[] = [];
    const end: Record<string, (error?: string) => void> = {};
    const launch = async (group: NodeParts) => {
      const name = Object.keys(group).join();
      assert.notEqual(name, failing);
      const ended = new Promise<void>((resolve, reject) => {
        end[name] = (error) => (error === undefined ? resolve() : reject(error));
      });
      const close = async () => {
        calls.push(name);
        end[name]!();
      };
      return { facts: { [name]: true }, ended, close, prepareToClose: async () => void calls.push(`prepare ${name}`) };
    };
    const files = { removeTree: (path: string) => calls.push(`remove ${path}`) };
    const node = await launchTogether(byThread(parts, 'each'), launch, files as never).catch(() => undefined);
    return { time, calls, end, node: node!, ended: node && outcomeOf(node.ended) };
  }

  it('lets its leader hand over, and closes the threads in reverse order', async (t) => {
    const { node, calls, ended } = await together(t);
    assert.deepEqual(Object.keys(node.facts), Object.keys(MEMBER));
    await node.close();
    assert.deepEqual(
      [[...new Set(calls)], ended],
      [['prepare consensusModule', 'services', 'consensusModule', 'archive', 'driver'], { value: undefined }],
    );
  });

  for (const [failing, expected] of [
    ['driver', []],
    ['archive', ['driver', 'remove /driver']],
  ] as const) {
    it(`removes only what it has made when the ${failing} does not start`, async (t) => {
      assert.deepEqual((await together(t, MEMBER, failing)).calls, expected);
    });
  }

  for (const [names, error, sleeps] of [
    [['driver'], 'broken', []],
    [['archive'], undefined, []],
    [['archive'], 'broken', ['2000 ms, alive']],
    [['services'], undefined, ['10000 ms']],
    [['services'], 'broken', ['2000 ms, alive', '10000 ms']],
    [['services', 'consensusModule'], undefined, []],
  ] as const) {
    it(`ends ${sleeps.length === 0 ? 'at' : 'a while after'} the ${error ? 'failure' : 'end'} of ${names.join(' and ')}`, async (t) => {
      const { time, end, ended, calls } = await together(t);
      names.map((name) => end[name]!(error));
      await time.turn();
      for (const sleep of sleeps) {
        assert.deepEqual([time.scheduled, ended], [[sleep], {}]);
        await time.turn(10 * SECOND);
      }
      assert.deepEqual([ended, calls.length], [error ? { error } : { value: undefined }, 4]);
    });
  }

  it('continues with only a driver and an archive', async (t) => {
    const { time, ended } = await together(t, { driver: {}, archive: {} });
    await time.turn();
    assert.deepEqual(ended, {});
  });
});

describe('A procedure on the event loop', () => {
  it('continues at once after progress, waits a turn without, and is ended by an abort', async () => {
    const time = new ManualPlatform();
    const controller = new AbortController();
    let steps = 0;
    function* procedure() {
      try {
        for (const work of [1, 1, undefined, 0, 0]) {
          steps++;
          yield work;
        }
      } finally {
        steps = -1;
      }
    }
    const outcome = outcomeOf(complete(procedure(), new Wait(time.platform, controller.signal)));
    for (const expected of [3, 4]) {
      await time.turn();
      assert.equal(steps, expected);
    }
    controller.abort('stop');
    await time.turn();
    assert.deepEqual([steps, outcome], [-1, { error: 'stop' }]);
  });
});
