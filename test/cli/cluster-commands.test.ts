import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { AeronArchive, RecordingSignal } from '../../src/archive/client/mod.ts';
import { definedService } from '../../src/cli/components/defined-service.ts';
import {
  Archive,
  ArchivingMediaDriver,
  ClusteredMediaDriver,
  ClusteredServiceContainer,
  ConsensusModule,
  type LaunchSettings,
  MediaDriver,
} from '../../src/launch/internal.ts';
import { ClusterStandby } from '../../src/launch/mod.ts';
import { AeronError } from '../../src/platform/mod.ts';
import { listOf, MadeUpMembers } from './made-up-members.ts';
import { Shell } from './shell.ts';

const NEVER = new Promise(() => {});

function withMembers(context: TestContext) {
  const shell = new Shell(context);
  return { shell, members: new MadeUpMembers(shell) };
}

describe('aeron rollout --check', () => {
  it('finds all members from any address, ignores removed ones, and closes its connections', async (context) => {
    const { shell, members } = withMembers(context);
    members.clusterMembers = listOf(1, 5);
    members.leaderOf = () => 5;
    members.positionOf = (id) => (id === 0 ? undefined : 0);
    for (const list of ['h5:1,h1:1', 'h1:1', 'h5:1,h5:1', 'h0:1,h1:1', listOf(1, 5)]) {
      assert.deepEqual(await shell.lines(`rollout ${list} --check`), ['All members have the log, and member 5 leads.']);
    }
    assert.deepEqual([members.open, shell.handlesSignals], [0, false]);
  });

  const problems: ReadonlyArray<readonly [string, Partial<MadeUpMembers>, RegExp]> = [
    ['a member that does not record', { positionOf: (id) => (id === 1 ? -1 : 0) }, /no member answers at h1:2/],
    [
      'an unlisted member that is down',
      { positionOf: (id) => (id === 2 ? undefined : 0) },
      /no member answers at h2:2/,
    ],
    ['a follower that lags', { positionOf: (id) => (id === 1 ? 0 : 96) }, /member 1 has not caught up/],
    ['a follower whose service lags', { backlogMsOf: (id) => (id === 1 ? 5000 : 50) }, /member 1 has not caught up/],
    ['members without a leader', { leaderOf: () => -1 }, /electing a leader/],
    ['members with different leaders', { leaderOf: (id) => id }, /electing a leader/],
  ];
  for (const [what, behaviour, reason] of problems) {
    it(`does not accept ${what}`, async (context) => {
      const { shell, members } = withMembers(context);
      Object.assign(members, behaviour);
      await shell.refuses('rollout h0:1,h1:1 --check', reason);
      assert.equal(members.open, 0);
    });
  }
});

describe('aeron members steps', () => {
  it('names the next restart only if no member lags', async (context) => {
    const { shell, members } = withMembers(context);
    const stepWith = (lag: number) => {
      members.positionOf = (id) => (id === 3 ? undefined : 96 - Math.sign(id) * lag);
      return shell.run(`members ${listOf(0, 1, 2)} steps ${listOf(0, 1, 2, 3)}`);
    };
    assert.deepEqual(await stepWith(0), [0, 'Next: restart member 1, a follower, with the new list.\n', '']);
    assert.deepEqual(await stepWith(96), [1, 'Wait: member 1 has not caught up with the log of the leader.\n', '']);
  });
});

describe('the command of a component', () => {
  for (const [command, component] of [
    ['media-driver', MediaDriver],
    ['archive', Archive],
    ['archiving-media-driver', ArchivingMediaDriver],
    ['clustered-media-driver', ClusteredMediaDriver],
    ['consensus-module', ConsensusModule],
    ['clustered-service-container --service a.js', ClusteredServiceContainer],
  ] as const) {
    it(`'${command}' passes on its properties, closes it at Ctrl-C, and reports how that went`, async (context) => {
      const shell = new Shell(context);
      shell.write('a.properties', 'aeron.dir=/file\naeron.mtu.lenght=4k');
      let settings!: LaunchSettings;
      const node = {
        ended: NEVER,
        close: () => void Object.assign(node, { ended: Promise.reject(new AeronError('CONFIGURATION', 'failed')) }),
      };
      const launch = (...given: LaunchSettings[]) => {
        settings = given.at(-1)!;
        return node;
      };
      shell.replace(component, { launch });
      const stop = await shell.start(`${command} -Daeron.dir=/line ~/a.properties`);
      assert.match(
        shell.err.take(),
        /^WARNING: no component has the property aeron.mtu.lenght .* is it aeron.mtu.length\?\n$/,
      );
      assert.deepEqual(Object.fromEntries(settings.properties!), {
        'aeron.dir': { value: '/line', origin: '-Daeron.dir' },
        'aeron.mtu.lenght': { value: '4k', origin: `${shell.home}/a.properties` },
      });
      settings.logger!('logged');
      assert.match((await stop()).join(), /^1,Started .*\nShutting down .*\n,logged\naeron \S+: failed\n$/);
      assert(settings.signal?.aborted);
    });
  }

  it('guards a service of the kit, and gives it the members if their ids have no gap', () => {
    const given = (properties: Record<string, string>) => {
      const { determinismGuard, serviceArguments } = definedService(
        'a.js',
        new Map(Object.entries(properties).map(([name, value]) => [name, { value, origin: '' }])),
      );
      return [determinismGuard, serviceArguments?.[2]];
    };
    assert.deepEqual(given({}), [true, []]);
    assert.deepEqual(given({ 'aeron.cluster.members': listOf(1, 0) }), [true, ['h0:1', 'h1:1']]);
    assert.deepEqual(given({ 'aeron.cluster.members': listOf(0, 2) }), [true, []]);
  });

  it('starts a standby again when the log that it needs was purged, but not after other errors', async (context) => {
    const shell = new Shell(context);
    shell.write('shop.mjs', "export const shop = { name: 'shop', version: 2, commands: {} };");
    const errors = [
      new AeronError('CONFIGURATION', 'ended', { cause: new AeronError('STANDBY_BEHIND', '') }),
      new AeronError('CONFIGURATION', 'broken'),
    ];
    const launch = (...[{ standby, services }, settings]: Parameters<typeof ClusterStandby.launch>) => {
      assert.deepEqual(
        [
          standby?.clusterConsensusEndpoints,
          standby?.archiveEndpoint,
          settings?.properties?.get('aeron.dir')?.value,
          settings?.signal?.aborted,
        ],
        ['h0:2,h1:2', 'd:9', '/a', false],
      );
      assert.deepEqual(
        services?.map((each) => [each.determinismGuard, each.appVersion !== undefined]),
        [[true, true]],
      );
      standby!.logger!('follows');
      standby!.errorHandler!(new Error('late'));
      return { ended: Promise.reject(errors.shift()), [Symbol.asyncDispose]: () => settings!.logger!('closed') };
    };
    shell.replace(ClusterStandby, { launch });
    const result = await shell.run('standby h0:1,h1:1 --dir ~ --service ~/shop.mjs --address d:9 -Daeron.dir=/a');
    assert.match(
      result.join(),
      /^1,(\S+ follows\n\S+ Started a standby in ~\n){2},(\S+ late\nclosed\n){2}aeron standby: broken\n$/,
    );
    assert(!shell.handlesSignals);
  });
});

describe('aeron recording-replicator', () => {
  const OPTION = '-Daeron.sample.archive.replicate';
  const LINE = `recording-replicator ${OPTION}.source.recording.id=7 ${OPTION}.source.control.request.channel=aeron:ipc`;

  /** A shell with an archive that sends one signal per poll. The steps are its requests, and those signals. */
  function withArchive(context: TestContext) {
    const shell = new Shell(context);
    const steps: unknown[] = [];
    const due: Array<readonly [signal: keyof typeof RecordingSignal, recordingId: number, correlationId?: number]> = [];
    const connect = ({ recordingSignalConsumer }: { recordingSignalConsumer(event: object): void }) => ({
      getStartPosition: () => 64,
      getRecordingPosition: () => 96,
      replicate(...request: unknown[]) {
        steps.push(request);
        due.push(['SYNC', 8, 41], ['SYNC', 3, 42], ['REPLICATE_END', 3, 42]);
        return 42;
      },
      pollForRecordingSignals() {
        const [signal, recordingId, correlationId] = due.shift()!;
        steps.push(signal);
        recordingSignalConsumer({ signal: RecordingSignal[signal], recordingId, correlationId });
      },
      [Symbol.asyncDispose]() {},
    });
    shell.replace(AeronArchive, { connect });
    return { shell, steps };
  }

  it('makes a new recording by default, and waits until that is complete', async (context) => {
    const { shell, steps } = withArchive(context);
    assert.deepEqual(await shell.lines(LINE), ['Source recordingId=7 replicated to the destination recordingId=3.']);
    assert.deepEqual(steps, [[7, 10, 'aeron:ipc', { dstRecordingId: -1 }], 'SYNC', 'SYNC', 'REPLICATE_END']);
    await shell.refuses('recording-replicator', /source\.recording\.id/);
    await shell.refuses(`recording-replicator ${OPTION}.source.recording.id=7`, /request\.channel/);
  });
});
