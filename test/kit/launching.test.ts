import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { Aeron } from '../../src/client/mod.ts';
import { ConnectState, ConnectTimeoutError } from '../../src/cluster/client/mod.ts';
import { AuthenticationError, ClusterClient } from '../../src/cluster/mod.ts';
import { FALLEN_BEHIND, noteMembers } from '../../src/cluster/protocol/mod.ts';
import { ClientMembers } from '../../src/kit/client-members.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { clientNameIn } from '../../src/kit/encoding/mod.ts';
import { newRunningHandler, watched, watchHandlers } from '../../src/kit/handler-watch.ts';
import { KitService, readMemberCount, readServiceNote } from '../../src/kit/host/mod.ts';
import { clusterIdOf, launchMember, type ServeOptions } from '../../src/kit/launch-member.ts';
import { parseMembers } from '../../src/kit/members.ts';
import { defineService } from '../../src/kit/mod.ts';
import { type ConnectOptions, openClient } from '../../src/kit/open-client.ts';
import { ClusterNode, type ClusterNodeOptions, MediaDriver } from '../../src/launch/internal.ts';
import { setDefaultPlatform } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { SimulatedWorld } from '../../src/simulation/mod.ts';
import { ScriptedService } from './host/core-script.ts';
import { ledger } from './ledger.ts';

const MIB = 1024 * 1024;
const members = ['10.0.0.1:9000', '10.0.0.2:9010'];

/** A simulated machine with the address of member 1. */
function machine(variables = {}) {
  const world = new SimulatedWorld({ seed: 1 });
  const { platform } = world.host('web-1', { addresses: ['10.0.0.2'] }).process('shop', { variables });
  const settled = async <T>(promise: Promise<T>) => {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => (isSettled = true));
    assert(await world.settleUntil(() => isSettled, 10e9));
    return promise;
  };
  return { world, platform, settled };
}

describe('the node that serve launches', () => {
  /** Serves on a simulated machine, with nodes that only record their options. */
  function serving(test: TestContext, variables = {}) {
    const { platform, settled } = machine(variables);
    const dir = mkdtempSync(join(tmpdir(), 'aeron-serve-'));
    const directory = `${dir}/ledger-1`;
    platform.files.makeDirectories(`${directory}/cluster`);
    setDefaultPlatform(platform);
    const nodes: Array<{ options: ClusterNodeOptions; how: unknown; isClosed: boolean; fail(error: Error): void }> = [];
    test.mock.method(ClusterNode, 'launch', async (options: ClusterNodeOptions, how: unknown) => {
      const ended = new Promise((_, fail) => nodes.push({ options, how, fail, isClosed: false }));
      const node = nodes.at(-1)!;
      return { ended, aeronDirectoryName: options.driver!.aeronDirectoryName, close: () => (node.isClosed = true) };
    });
    test.after(() => {
      for (const node of nodes) node.fail(new Error('the test has ended'));
      setDefaultPlatform(nativePlatform);
      rmSync(dir, { recursive: true });
    });
    const start = (options: Partial<ServeOptions> = {}) =>
      settled(launchMember(ledger, { member: 1, members, dir, ...options }));
    const launched = async (options?: Partial<ServeOptions>) => {
      await (await start(options))[Symbol.asyncDispose]();
      return nodes.at(-1)!;
    };
    return { platform, directory, nodes, start, launched, isOwned: () => existsSync(`${directory}/owner.json`) };
  }

  it('has the ports, directories and defaults that the documentation names', async (test) => {
    const { platform, directory, launched } = serving(test);
    const {
      options: { driver, archive, consensusModule, services },
      how,
    } = await launched();
    const { aeronDirectoryName, ...ofDriver } = driver!;
    assert.match(aeronDirectoryName!, /aeron.*-ledger-1-9010$/);
    assert.deepEqual(
      [ofDriver, how],
      [{ ipcTermBufferLength: 4 * MIB, lowStorageWarningThreshold: 0 }, { timeouts: 'local-network' }],
    );
    const common = { replicationChannel: 'aeron:udp?endpoint=10.0.0.2:0', fileSyncLevel: 1 };
    assert.deepEqual(archive, {
      ...common,
      archiveDir: `${directory}/archive`,
      controlChannel: 'aeron:udp?endpoint=10.0.0.2:9014',
      recordingEventsEnabled: false,
      catalogFileSyncLevel: 1,
    });
    const ids = { clusterId: clusterIdOf('ledger'), appVersion: 0x8001 };
    assert.deepEqual(consensusModule, {
      ...common,
      ...ids,
      clusterDir: `${directory}/cluster`,
      clusterMemberId: 1,
      clusterMembers:
        '0,10.0.0.1:9000,10.0.0.1:9001,10.0.0.1:9002,10.0.0.1:9003,10.0.0.1:9004|' +
        '1,10.0.0.2:9010,10.0.0.2:9011,10.0.0.2:9012,10.0.0.2:9013,10.0.0.2:9014',
      ingressChannel: 'aeron:udp',
      logChannel: 'aeron:udp?term-length=4194304',
      maxConcurrentSessions: 4000,
      agreedClusterTime: true,
      snapshotsInBackground: true,
      snapshotLogLength: 256 * MIB,
      snapshotIntervalNs: 86_400e9,
      purgeLog: true,
      purgeUnlistedRecordings: true,
    });
    const { clusteredService, ...container } = services[0] as { clusteredService?: unknown };
    assert(clusteredService instanceof KitService);
    assert.deepEqual(container, { ...ids, determinismGuard: true, handlerBudgetNs: 100e6 });
    assert.deepEqual(
      [readMemberCount(directory, platform), readServiceNote(directory, platform)?.determinismGuard],
      [{ members: 2, format: 1 }, true],
    );
  });

  it('has a cluster id that all releases derive from the name in the same way', () => {
    assert.deepEqual(['', 'a', 'abc'].map(clusterIdOf), [1, 98, 6598]);
  });

  it('takes the given options, passes them to the thread of the service, and leaves the id to AERON_CLUSTER_ID', async (test) => {
    const { platform, directory, launched } = serving(test, { AERON_CLUSTER_ID: '5' });
    const module = 'file:///ledger.js';
    const node = { archive: { archiveDir: '/a' }, consensusModule: { clusterDir: '/c' } };
    const { options, how } = await launched({
      module,
      node,
      join: true,
      fileSyncLevel: 0,
      determinismGuard: false,
      handlerBudgetMs: 7,
      timeouts: 'upstream',
    });
    const { joinsCluster, clusterId, fileSyncLevel } = options.consensusModule!;
    assert.deepEqual([joinsCluster, clusterId, fileSyncLevel, how], [true, undefined, 0, { timeouts: 'upstream' }]);
    const containerOptions = { determinismGuard: false, appVersion: 0x8001, handlerBudgetNs: 7e6 };
    const { serviceModule, ...container } = options.services[0] as { serviceModule?: unknown };
    assert.match(`${serviceModule}`, /service-in-thread\.js$/);
    assert.deepEqual(container, {
      ...containerOptions,
      serviceArguments: [
        module,
        'ledger',
        members,
        { running: newRunningHandler(), archiveDir: '/a', clusterDir: '/c', containerOptions },
      ],
    });
    assert.deepEqual(readServiceNote(directory, platform), {
      name: 'ledger',
      module,
      determinismGuard: false,
      moduleHash: undefined,
    });
  });

  it('is replaced when it has to copy a snapshot, and releases its directory and the signals at its end', async (test) => {
    const { nodes, start, isOwned } = serving(test);
    const listeners = process.listenerCount('SIGTERM');
    const member = await start();
    nodes[0]!.fail(new Error(FALLEN_BEHIND));
    await setImmediate();
    assert.deepEqual(
      [nodes.map(({ isClosed }) => isClosed), isOwned(), member.aeronDirectoryName],
      [[true, false], true, nodes[1]!.options.driver!.aeronDirectoryName],
    );
    await member.close();
    assert.deepEqual([nodes[1]!.isClosed, isOwned(), process.listenerCount('SIGTERM')], [true, false, listeners]);
    const failing = await start();
    nodes[2]!.fail(new Error('a fault'));
    await assert.rejects(failing.closed, /a fault/);
    assert.deepEqual([nodes.length, isOwned()], [3, false]);
  });

  it('needs 40 MiB for its driver, whose old directory is removed', async (test) => {
    const {
      platform: { files },
      launched,
      isOwned,
    } = serving(test);
    const node = { driver: { aeronDirectoryName: '/memory/aeron' } };
    files.makeDirectories('/memory/aeron');
    let free = 40 * MIB - 1;
    test.mock.method(files, 'usableSpace', (path: string) => (path === '/memory' ? free++ : 0));
    await assert.rejects(launched({ node }), { code: 'STORAGE_SPACE' });
    assert.deepEqual([files.exists('/memory/aeron'), isOwned()], [false, false]);
    await launched({ node });
  });

  it('needs as many members as its data has had, unless the log has changed them', async (test) => {
    const {
      platform: { files },
      directory,
      launched,
    } = serving(test);
    await launched();
    const three = { members: [...members, '10.0.0.3:9000'] };
    await assert.rejects(launched(three), /cluster of 2 members, but the option members lists 3/);
    noteMembers(files, `${directory}/cluster`, '1,10.0.0.2:9010');
    await launched(three);
    files.remove(`${directory}/member-count`);
    files.makeDirectories(`${directory}/archive`);
    files.writeWhole(`${directory}/archive/archive.catalog`, Uint8Array.of(1));
    await assert.rejects(launched(), /member-count is missing or empty/);
  });

  it('needs valid options, an address of its machine, and exactly five free ports', async (test) => {
    const {
      platform: { network },
      launched,
    } = serving(test);
    const bind = (port: number) =>
      network.openUdp({ bind: network.lookUp('10.0.0.2').addresses()![0]!.withPort(port) });
    const hasCause = (pattern: RegExp) => (error: Error) => pattern.test(error.message) && error.cause instanceof Error;
    for (const port of [9010, 9014]) {
      const socket = bind(port);
      await assert.rejects(launched(), hasCause(new RegExp(`needs the UDP port ${port},`)));
      socket.close();
    }
    bind(9015);
    await launched();
    await assert.rejects(launched({ member: 0 }), hasCause(/has an address of another machine/));
    await assert.rejects(launched({ members: ['a:1', 'b:1'] }), { code: 'UNKNOWN_HOST' });
    for (const options of [{ member: 2 }, { dir: undefined }, { directory: 'data' }]) {
      await assert.rejects(launched(options), { code: 'CONFIGURATION' });
    }
  });
});

describe('the session that connect opens', () => {
  /** Returns a function that connects to a cluster that refuses each session, and returns the options of the request. */
  function connecting(test: TestContext) {
    const { platform, settled } = machine();
    const closed: string[] = [];
    const aeron = { isClosed: false, close: () => closed.push('client') };
    const driver = test.mock.method(MediaDriver, 'launchEmbedded', async () => ({
      aeronDirectoryName: '/embedded',
      close: () => closed.push('driver'),
    }));
    const client = test.mock.method(Aeron, 'connect', async () => aeron);
    const session = test.mock.method(ClusterClient, 'connect', () => Promise.reject(new AuthenticationError('who?')));
    const open = (options: Partial<ConnectOptions>) => settled(openClient({ platform, members, ...options }));
    const requested = async (options: Partial<ConnectOptions> = {}) => {
      await assert.rejects(open(options), /who\?/);
      return session.mock.calls.at(-1)!.arguments[0]!;
    };
    return { platform, aeron, closed, driver, client, session, open, requested };
  }

  it('has terms of 1 MiB and a small driver by default, which is closed after a failure', async (test) => {
    const { platform, aeron, closed, driver, client, requested } = connecting(test);
    const credentialsSupplier = {} as ConnectOptions['credentialsSupplier'];
    const timeouts = 'local-network';
    const { onMessage: _, egressChannel, ...options } = await requested({ credentialsSupplier });
    assert.deepEqual(options, {
      platform,
      aeron,
      timeouts,
      credentialsSupplier,
      ingressChannel: 'aeron:udp?term-length=1048576',
      ingressEndpoints: '0=10.0.0.1:9000,1=10.0.0.2:9010',
    });
    assert.match(egressChannel!, /^aeron:udp\?endpoint=10\.0\.0\.2:0\|term-length=1048576\|/);
    assert.equal(clientNameIn(egressChannel!), 'node on web-1');
    assert.deepEqual(driver.mock.calls[0]!.arguments, [
      { counterValuesBufferLength: MIB, statusMessageTimeoutNs: 200e6 },
      { timeouts },
    ]);
    const ofClient = client.mock.calls[0]!.arguments[0]!;
    assert.deepEqual(
      [ofClient.aeronDirectoryName, ofClient.clientName, ofClient.timeouts, closed],
      ['/embedded', 'service-client', timeouts, ['client', 'driver']],
    );
  });

  it('has terms for eight of its longest messages, and waits no longer than giveUpAfter', async (test) => {
    const { requested } = connecting(test);
    const table = [
      [1024, 65_536, 0, 1e6],
      [8193, 131_072, 4999, 4999e6],
      [16 * MIB, 128 * MIB, 5000, undefined],
    ] as const;
    for (const [maxMessageLength, termLength, giveUpAfter, timeoutNs] of table) {
      const { ingressChannel, messageTimeoutNs } = await requested({ maxMessageLength, giveUpAfter, address: 'web-1' });
      assert.deepEqual([ingressChannel, messageTimeoutNs], [`aeron:udp?term-length=${termLength}`, timeoutNs]);
    }
  });

  it('fails with advice that depends on whether a member has got the request, and leaves no listener', async (test) => {
    const { open, session } = connecting(test);
    const { signal } = new AbortController();
    for (const [state, message] of [
      [ConnectState.POLL_RESPONSE, /no leader has answered.* at 10\.0\.0\.2,/],
      [ConnectState.AWAIT_PUBLICATION_CONNECTED, /^no member answers/],
    ] as const) {
      const cause = Object.assign(Object.create(ConnectTimeoutError.prototype), { state });
      session.mock.mockImplementation(() => Promise.reject(cause));
      await assert.rejects(open({ giveUpAfter: 0, signal }), { code: 'CLUSTER_CONNECT_TIMEOUT', message, cause });
    }
    assert.deepEqual(getEventListeners(signal, 'abort'), []);
  });

  it('is cancelled by the signal, and gets a new driver after one has failed to start', async (test) => {
    const { open, session, driver, closed } = connecting(test);
    driver.mock.mockImplementationOnce(() => Promise.reject(new Error('no space')));
    await assert.rejects(open({}), /no space/);
    const ending = new AbortController();
    session.mock.mockImplementation(() => {
      ending.abort('enough');
      return Promise.reject(new Error('cancelled'));
    });
    await assert.rejects(open({ signal: ending.signal }), /^enough$/);
    assert.deepEqual([session.mock.calls[0]!.arguments[1]?.signal?.aborted, closed], [true, ['client', 'driver']]);
  });

  it('is not asked for with numbers out of range, or an aborted signal', async (test) => {
    const { open, requested, driver } = connecting(test);
    await assert.rejects(open({ signal: AbortSignal.abort('enough') }), /enough/);
    assert.equal(driver.mock.callCount(), 0);
    for (const [name, min, max] of [
      ['maxInFlight', 1, 4096],
      ['maxMessageLength', 1024, 16 * MIB],
      ['version', 1, 2 ** 31 - 1],
    ] as const) {
      await requested({ [name]: min });
      await requested({ [name]: max });
      for (const value of [min - 1, min + 0.5, max + 1]) {
        await assert.rejects(open({ [name]: value }), { code: 'CONFIGURATION' });
      }
    }
  });

  it('leaves no driver running when giveUpAfter is not a duration', async (test) => {
    const { open, driver } = connecting(test);
    await assert.rejects(open({ giveUpAfter: '1 minute' as never }), { code: 'INVALID_DURATION' });
    assert.equal(driver.mock.callCount(), 0);
  });

  it('goes to the members that the cluster has named, and also to those of the options', () => {
    const known = new ClientMembers(parseMembers(['a:1', '[::1]:1', 'c:1']));
    const onSession = (asked: string, ingressEndpoints = asked) =>
      known.onSession({ session: { ingressEndpoints } } as ClusterClient, asked);
    assert.deepEqual(
      [known.hosts, known.ingressEndpoints(1), known.ingressEndpoints(7)],
      [['a', '::1', 'c'], '1=[::1]:1', '0=a:1,1=[::1]:1,2=c:1'],
    );
    onSession('2=c:1', '0=d:1, 2=c:1, 4=e:1');
    onSession('2=c:1');
    assert.equal(known.ingressEndpoints(), '0=d:1,2=c:1,4=e:1,5=a:1,1=[::1]:1');
    onSession('2=c:1', '9=f:1');
    assert.equal(known.ingressEndpoints(9), '9=f:1');
  });

  it('goes to members whose five ports exist, and do not overlap', () => {
    assert.equal(parseMembers(['a:1', 'a:6', 'a:65531']).length, 3);
    for (const list of [['a:0'], ['a:65532'], ['a:5', 'a:1'], []]) {
      assert.throws(() => parseMembers(list), { code: 'CONFIGURATION' });
    }
  });
});

describe('the watch over the handlers of a member', () => {
  it('names one that it has seen running for five seconds, once, and with its place in the log', (test) => {
    const { world, platform } = machine();
    const warn = test.mock.method(platform.environment, 'warn', () => {});
    const commands = { other() {}, work: (_state: object, seconds: number) => void world.run(seconds * 1e9) };
    const service = defineService({ name: 'busy', state: () => ({}), commands }) as unknown as AnyService;
    const running = newRunningHandler();
    const end = watchHandlers(service, running, platform, '/data');
    const script = new ScriptedService(watched(service, running));
    const client = script.open();
    script.call(client, 1, [
      ['work', 5.5],
      ['work', 5],
    ]);
    world.run(10e9);
    assert.equal(warn.mock.callCount(), 0);
    script.call(client, 3, [['other'], ['work', 20]]);
    end();
    script.call(client, 5, [['work', 20]]);
    assert.equal(warn.mock.callCount(), 1);
    assert.match(
      `${warn.mock.calls[0]!.arguments}`,
      /^command 'work' of service 'busy' has not returned for 5 s.* write 192\.1 into .* \/data\/skipped-calls$/,
    );
  });
});
