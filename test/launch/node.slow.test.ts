import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import type { IdleStrategy } from '../../src/agrona/mod.ts';
import { Aeron } from '../../src/client/mod.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { loadComponents } from '../../src/launch/components.ts';
import {
  ArchivingMediaDriver,
  ClusteredMediaDriver,
  ClusterNode,
  type LaunchedNode,
  type LaunchSettings,
  MediaDriver,
} from '../../src/launch/mod.ts';
import { NodeLoop } from '../../src/launch/node-loop.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';
import { SimulatedMediaDriver, SimulatedWorld } from '../../src/simulation/mod.ts';
import { Child } from '../interop/child.ts';
import { until } from '../robustness/place.ts';
import { MemberPlace } from './place.ts';

const SERVICE = new URL('../../../samples/own-pace/paced-service.ts', import.meta.url);
const THREADS = ['one', 'each'] as const;

describe('A launched node', () => {
  let place: MemberPlace;
  beforeEach(() => {
    place = new MemberPlace();
  });
  afterEach(() => place.remove());

  const launchMember = (settings: LaunchSettings, driver: GivenDriverOptions = {}, archive = {}) => {
    const { components } = place;
    const counts = new Int32Array(new SharedArrayBuffer(4));
    return ClusterNode.launch(
      {
        ...components,
        driver: { ...components.driver, ...driver },
        archive: { ...components.archive, ...archive },
        services: [{ serviceModule: SERVICE, serviceArguments: [counts, 0, 0] }],
      },
      settings,
    );
  };

  /** The ways to launch a media driver. */
  const WAYS: Readonly<Record<string, (driver: GivenDriverOptions) => Promise<LaunchedNode>>> = {
    'a thread': (driver) => MediaDriver.launch(driver),
    'the event loop': (driver) => MediaDriver.launch(driver, { inThisThread: true }),
    'the rounds of its caller': (driver) => MediaDriver.launch({ ...driver, threadingMode: 'INVOKER' }),
    'a thread with an archive': (driver) => ArchivingMediaDriver.launch(driver, place.components.archive),
    'a thread with archive and consensus module': (driver) =>
      ClusteredMediaDriver.launch(driver, place.components.archive, place.components.consensusModule),
    'a whole member': (driver) => launchMember({}, driver),
    'a member with a thread for each component': (driver) => launchMember({ threads: 'each' }, driver),
  };
  for (const [way, launch] of Object.entries(WAYS)) {
    it(`passes errors of the driver to its errorHandler, in ${way}`, async () => {
      const errors: unknown[] = [];
      const errorHandler = (error: unknown) => errors.push(error);
      await using node = await launch({ ...place.components.driver, errorHandler });
      const driverAgentInvoker = node instanceof MediaDriver ? node.sharedAgentInvoker : undefined;
      await using aeron = await Aeron.connect({
        aeronDirectoryName: place.aeronDirectoryName,
        ...(driverAgentInvoker && { driverAgentInvoker, useConductorAgentInvoker: true }),
      });
      await assert.rejects(aeron.addPublication('aeron:udp?endpoint=nonsense', 1001));
      const error = await until('the error comes', () => errors[0]);
      assert.match(String(error), /nonsense/);
    });
  }

  for (const threads of THREADS) {
    it(`ends without an error when the cluster terminates, in ${threads} thread`, async () => {
      const errors: string[] = [];
      const errorHandler = (component: string, text: string) => errors.push(`${component}: ${text}`);
      await using node = await launchMember({ threads, errorHandler });
      const tool = [join(ROOT, 'build', AERON_MAIN), 'cluster-tool', place.clusterDir, 'shutdown'];
      // It is refused until the member leads.
      for (let exitCode = 1; exitCode !== 0;) {
        exitCode = await new Child('cluster-tool', process.execPath, tool).exit();
      }
      await node.ended;
      assert.deepEqual(errors, []);
      assert(!existsSync(place.aeronDirectoryName), 'the directory of the driver goes with a whole node');
    });

    it(`ends when a client terminates its driver, in ${threads} thread`, async () => {
      await using node = await launchMember({ threads }, { terminationPolicy: 'allow' });
      assert(CommonContext.requestDriverTermination(nativePlatform(), place.aeronDirectoryName));
      await node.ended;
    });

    it(`leaves no Aeron directory when a component cannot start, in ${threads} thread`, async () => {
      await assert.rejects(launchMember({ threads }, {}, { segmentFileLength: 1000 }), { code: 'CONFIGURATION' });
      assert(!existsSync(place.aeronDirectoryName));
    });
  }

  it('refuses the option threads with unknown components', async () => {
    const threads = ['service'] as unknown as LaunchSettings['threads'];
    await assert.rejects(launchMember({ threads }), { message: /unknown part 'service'; use .* driver, archive, / });
  });

  it('refuses the option threads for components in the thread of the caller', async () => {
    const { driver, archive } = place.components;
    const refusal = { code: 'CONFIGURATION', message: /^option threads must not be set/ };
    const invoked = { ...driver, threadingMode: 'INVOKER' } as const;
    await assert.rejects(
      ArchivingMediaDriver.launch(driver, archive, { threads: 'each', inThisThread: true }),
      refusal,
    );
    await assert.rejects(ArchivingMediaDriver.launch(invoked, archive, { threads: 'each' }), refusal);
  });

  it('leaves nothing open when a component has an unknown idle strategy', async () => {
    const { driver, archive } = place.components;
    for (const inThisThread of [false, true]) {
      const launching = ArchivingMediaDriver.launch(driver, { ...archive, idleStrategyName: 'lazy' }, { inThisThread });
      await assert.rejects(launching, { code: 'CONFIGURATION', message: /^'lazy' is not an idle strategy/ });
      assert(!existsSync(place.aeronDirectoryName));
    }
  });

  it('uses the idle strategy of its only component', async () => {
    const host = new SimulatedWorld({ seed: 1 }).host('node', { addresses: ['10.0.0.1'] });
    const { aeronDirectoryName } = SimulatedMediaDriver.launch(host);
    const { platform } = host.process('archive');
    let idles = 0;
    const idleStrategy: IdleStrategy = {
      alias: 'of the test',
      idle: () => {
        idles++;
        platform.park(1_000_000);
      },
      reset: () => {},
    };
    const archive = {
      aeronDirectoryName,
      controlChannelEnabled: false,
      archiveClientContext: { controlResponseChannel: 'aeron:udp?endpoint=10.0.0.1:0' },
      replicationChannel: 'aeron:udp?endpoint=10.0.0.1:0',
      idleStrategy,
    };
    const components = await loadComponents({ archive }, platform);
    const reports = { logger: () => {}, errorHandler: assert.fail };
    let stopAt = Number.POSITIVE_INFINITY;
    const loop = new NodeLoop(components, platform, reports, () => idles >= stopAt);
    stopAt = idles + 100;
    loop.run();
    assert(idles >= stopAt);
  });

  it('warns that the idle strategy of a component in a shared thread has no effect', async () => {
    const warnings: string[] = [];
    const listener = ({ message }: Error) => warnings.push(message);
    process.on('warning', listener);
    const archive = { ...place.components.archive, idleStrategyName: 'yield' };
    for (const threads of THREADS) {
      await using _ = await ArchivingMediaDriver.launch(place.components.driver, archive, { threads });
      await _.close();
    }
    process.off('warning', listener);
    assert.deepEqual(
      warnings.map((text) => /^idleStrategy of archive/.exec(text)?.[0]),
      ['idleStrategy of archive'],
    );
  });
});

describe('An embedded media driver', () => {
  it('has a directory of its own, which is deleted when it closes', async () => {
    const options = { termBufferSparseFile: true };
    const drivers = [await MediaDriver.launchEmbedded(options), await MediaDriver.launchEmbedded(options)];
    const directories = drivers.map(({ aeronDirectoryName }) => aeronDirectoryName);
    assert.equal(new Set(directories).size, 2);
    assert(directories.every((path) => existsSync(path)));
    const stat = new Child('stat', process.execPath, [join(ROOT, 'build', AERON_MAIN), 'stat'], {
      AERON_DIR: '/none',
    });
    assert.equal(await stat.exit(), 1);
    assert(
      directories.every((path) => stat.output.includes(`-Daeron.dir=${path}`)),
      stat.output,
    );
    await Promise.all(drivers.map((driver) => driver.close()));
    assert(!directories.some((path) => existsSync(path)));
  });
});

describe('The directory of an embedded media driver', () => {
  it('is deleted by the next one when its process was killed', async () => {
    const parent = mkdtempSync(
      join(CommonContext.defaultAeronDirectoryName(nativePlatform().environment), '..', 'embedded-'),
    );
    const environment = { AERON_DIR: join(parent, 'aeron') };
    const program = (end: string) => `
      import { MediaDriver } from '${new URL('../../src/mod.js', import.meta.url)}';
      const driver = await MediaDriver.launchEmbedded({ termBufferSparseFile: true });
      console.log('runs');
      ${end}`;
    const start = async (end: string) => {
      const child = new Child('program', process.execPath, ['--input-type=module', '-e', program(end)], environment);
      await child.line(/^runs/);
      return child;
    };
    try {
      const killed = await start('');
      const running = await start('');
      await killed.kill('SIGKILL');
      assert.equal(readdirSync(parent).length, 2);
      assert.equal(await (await start('await driver.close();')).exit(), 0);
      assert.equal(readdirSync(parent).length, 1);
      await running.kill('SIGKILL');
    } finally {
      rmSync(parent, { recursive: true, force: true });
    }
  });
});

describe('A shutdown signal barrier', () => {
  it('keeps a process running until a signal arrives', async () => {
    const program = `
      import { ShutdownSignalBarrier } from '${new URL('../../src/mod.js', import.meta.url)}';
      const barrier = new ShutdownSignalBarrier();
      setTimeout(() => console.log('waits'), 1);
      await barrier.await();
      console.log('ends');`;
    for (const signal of ['SIGINT', 'SIGTERM'] as const) {
      const child = new Child('program', process.execPath, ['--input-type=module', '-e', program]);
      await child.line(/^waits/);
      assert.equal(await child.kill(signal), 0, child.output);
      assert.match(child.output, /^ends$/m);
    }
  });

  it('restores the effect of signals, also of the one that has arrived', async () => {
    const program = `
      import { ShutdownSignalBarrier } from '${new URL('../../src/mod.js', import.meta.url)}';
      const barrier = new ShutdownSignalBarrier();
      setInterval(() => {}, 1000);
      setTimeout(() => console.log('waits'), 1);
      await barrier.await();
      barrier.release();
      console.log('continues');`;
    const child = new Child('program', process.execPath, ['--input-type=module', '-e', program]);
    await child.line(/^waits/);
    assert.notEqual(await child.kill('SIGTERM'), 0);
    assert.match(child.output, /^continues$/m);
  });
});
