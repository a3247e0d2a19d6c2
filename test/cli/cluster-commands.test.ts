import assert from 'node:assert/strict';
import childProcess from 'node:child_process';
import { EventEmitter } from 'node:events';
import fs from 'node:fs';
import os from 'node:os';
import { describe, it, type TestContext } from 'node:test';
import { AeronArchive, RecordingSignal } from '../../src/archive/client/mod.ts';
import { definedService } from '../../src/cli/components/defined-service.ts';
import { MemberLogs } from '../../src/cli/member-logs.ts';
import { parseClusterMembers } from '../../src/cluster/consensus/mod.ts';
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
import { ClusterOperator } from '../../src/operations/mod.ts';
import { AeronError } from '../../src/platform/mod.ts';
import { listOf, MadeUpMembers } from './made-up-members.ts';
import { Shell } from './shell.ts';

const NEVER = new Promise(() => {});

/** A shell with three members, in which time passes only by sleeps. */
function withMembers(context: TestContext) {
  const shell = new Shell(context);
  const { home } = shell;
  const clock = { ms: 0 };
  shell.skipSleeps((ms, signal) => {
    assert(signal !== undefined, 'Ctrl-C ends each sleep');
    clock.ms += ms;
  });
  shell.replace(performance, { now: () => 5_000 + clock.ms });
  shell.replaceBuiltin(os, { tmpdir: () => home });
  return { shell, clock, members: new MadeUpMembers(shell) };
}

describe('aeron rollout', () => {
  const CHECK = 'rollout h0:1,h1:1,h2:1 --check';

  it('names members by their ids, whatever the order of the list, and closes its connections', async (context) => {
    const { shell, members } = withMembers(context);
    Object.assign(members, { clusterMembers: listOf(1, 5), leaderOf: () => 5 });
    assert.deepEqual(await shell.lines('rollout h5:1,h1:1 --check'), ['All members have the log, and member 5 leads.']);
    for (const list of ['h5:1', 'h5:1,h5:1', 'h1:1,h5:1,h5:1']) {
      await shell.refuses(`rollout ${list} --check`, /the cluster has 2 members, .* list each member once/);
    }
    assert.deepEqual([members.open, shell.handlesSignals], [0, false]);
  });

  it('allows a follower to lag by a second', async (context) => {
    const { shell, members, clock } = withMembers(context);
    members.leaderOf = () => 1;
    for (const [lagMs, complaint] of [
      [1_000, /^$/],
      [1_001, /member 0 has not caught up/],
    ] as const) {
      members.positionOf = (id) => 5_000 + clock.ms - (id === 0 ? lagMs : 0);
      assert.match((await shell.run(CHECK))[2], complaint);
    }
  });

  const doubts: ReadonlyArray<readonly [string, (clock: { readonly ms: number }) => Partial<MadeUpMembers>, RegExp]> = [
    ['a member that does not record', () => ({ positionOf: (id) => (id === 1 ? -1 : 0) }), /no member answers at h1:2/],
    [
      'a member that ends meanwhile',
      (clock) => ({ positionOf: (id) => (id === 2 && clock.ms > 0 ? undefined : 0) }),
      /no member answers at h2:2/,
    ],
    ['members without a leader', () => ({ leaderOf: () => -1 }), /electing a leader/],
    ['a leader that changes meanwhile', (clock) => ({ leaderOf: () => Math.sign(clock.ms) }), /electing a leader/],
  ];
  for (const [what, behaviour, reason] of doubts) {
    it(`does not accept ${what}`, async (context) => {
      const { shell, members, clock } = withMembers(context);
      Object.assign(members, behaviour(clock));
      await shell.refuses(CHECK, reason);
      assert.equal(members.open, 0);
    });
  }

  it('takes a member that was silent once for another process', async (context) => {
    const { members } = withMembers(context);
    await using logs = await MemberLogs.open(['h0:2'], new AbortController().signal);
    assert.deepEqual(await logs.ask(0), { members: listOf(0, 1, 2), leaderId: 0, position: 0 });
    for (const [position, isSame] of [
      [0, true],
      [undefined, false],
      [0, false],
    ] as const) {
      members.positionOf = () => position;
      assert.equal(await logs.isSameProcess(0), isSame);
    }
  });

  it('replaces the leader last, and stops at a command that fails', async (context) => {
    const { shell, members } = withMembers(context);
    const restarting = new Set<number>();
    members.positionOf = (id) => (restarting.delete(id) ? undefined : 0);
    const spawn = (command: string, { signal, ...options }: childProcess.SpawnOptions) => {
      assert.deepEqual([signal?.aborted, options], [false, { shell: true, stdio: 'inherit', timeout: 600_000 }]);
      const child = new EventEmitter();
      restarting.add(Number(command.at(-1)));
      queueMicrotask(() => child.emit('exit', command === 'h0/0' ? 3 : 0));
      return child;
    };
    shell.replaceBuiltin(childProcess, { spawn });
    const [code, out, err] = await shell.run('rollout h0:1,h1:1,h2:1 --replace {host}/{member}');
    assert.deepEqual(out.trim().split('\n'), [
      'All members have the log, and member 0 leads.',
      'Replacing member 1, a follower: h1/1',
      'Member 1 has caught up.',
      'Replacing member 2, a follower: h2/2',
      'Member 2 has caught up.',
      'Replacing member 0, the leader: h0/0',
    ]);
    assert.match(err, /the command for member 0 has ended with exit code 3\. Members replaced: 1, 2\./);
    assert.deepEqual([code, fs.readdirSync(shell.home)], [1, []]);
  });

  it('gives a command no longer a timeout than a timer can have', async (context) => {
    const { shell } = withMembers(context);
    const spawn = (_: string, { timeout }: childProcess.SpawnOptions) => {
      const child = new EventEmitter();
      queueMicrotask(() => child.emit('exit', timeout));
      return child;
    };
    shell.replaceBuiltin(childProcess, { spawn });
    await shell.refuses('rollout h0:1,h1:1,h2:1 --replace true --timeout 30d', /exit code 2147483647/);
  });

  it('tells the operator whom to replace, and says once what it waits for', async (context) => {
    const { shell, members } = withMembers(context);
    members.leaderOf = () => 1;
    const reason = 'the old process of member 0 has not ended';
    for (const [seconds, ...waiting] of [[2], [3, `Waiting: ${reason}.`]]) {
      const [, out, err] = await shell.run(`rollout h0:1,h1:1,h2:1 --timeout ${seconds}s`);
      assert.deepEqual(out.trim().split('\n').slice(1), ['Replace member 0 on h0 now, a follower.', ...waiting]);
      assert(err.includes(`after ${seconds} s (--timeout), ${reason}. Members replaced: none.`), err);
    }
    members.positionOf = () => void shell.interrupt();
    await shell.refuses(CHECK, /^The rollout was stopped/);
  });
});

describe('aeron members', () => {
  function operating(context: TestContext, change: (change: object, onProgress: (text: string) => void) => object) {
    const shell = new Shell(context);
    const operator = {
      list: () => ({ leaderMemberId: 1, members: parseClusterMembers(listOf(0, 1)) }),
      change: (_: object, ...rest: Parameters<typeof change>) => change(...rest),
      [Symbol.asyncDispose]() {},
    };
    shell.replace(ClusterOperator, { connect: () => operator });
    return shell;
  }

  it('lists the members, and asks for changes', async (context) => {
    const shell = operating(context, (change) => ({ status: 'DONE', text: JSON.stringify(change) }));
    assert.deepEqual(await shell.lines('members h0:1'), ['0  h0:1', '1  h1:1  leader']);
    for (const [words, change] of Object.entries({
      'add 3 d:5': { type: 'addMember', memberId: 3, endpoints: 'd:5,d:6,d:7,d:8,d:9' },
      'add 3 d:1,e:2': { type: 'addMember', memberId: 3, endpoints: 'd:1,e:2' },
      'remove 1': { type: 'removeMember', memberId: 1 },
      'lead 0': { type: 'handOver', memberId: 0 },
    })) {
      assert.deepEqual(JSON.parse((await shell.lines(`members h0:1 ${words}`)).join()), change);
    }
    await shell.refuses('members h0:1 lead 3', /^There is no member 3\. The members are:\n0 /);
    assert(!shell.handlesSignals);
  });

  it('prints news about a change at most once per second, and why it was refused', async (context) => {
    const shell = operating(context, (_, onProgress) => {
      for (const [ms, text] of [
        [999, 'a'],
        [1, 'b'],
        [999, 'c'],
        [1, 'b'],
        [0, 'd'],
      ] as const) {
        context.mock.timers.tick(ms);
        onProgress(text);
      }
      return { status: 'REFUSED', text: 'no quorum' };
    });
    context.mock.timers.enable({ apis: ['Date'] });
    assert.deepEqual(await shell.run('members h0:1 remove 0'), [1, '', 'Waiting: b\nWaiting: d\nRefused: no quorum\n']);
  });

  it('warns at Ctrl-C that the change may still be made', async (context) => {
    const shell = operating(context, () => {
      shell.interrupt();
      throw new Error('aborted');
    });
    await shell.refuses('members h0:1 remove 0', /^Stopped\. A change that is in the log already will still be made/);
  });

  it('names the next restart only if no member lags by more than half a second', async (context) => {
    const { shell, members, clock } = withMembers(context);
    const stepWith = (lagMs: number) => {
      members.positionOf = (id) => (id === 3 ? undefined : 5_000 + clock.ms - Math.sign(id) * lagMs);
      return shell.run(`members ${listOf(0, 1, 2)} steps ${listOf(0, 1, 2, 3)}`);
    };
    assert.deepEqual(await stepWith(500), [0, 'Next: restart member 1, a follower, with the new list.\n', '']);
    assert.deepEqual(await stepWith(501), [1, 'Wait: member 1 has not caught up with the log of the leader.\n', '']);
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
  function withArchive(context: TestContext, input = '') {
    const shell = new Shell(context);
    const steps: unknown[] = [];
    const due: Array<readonly [signal: keyof typeof RecordingSignal, recordingId: number, correlationId?: number]> = [];
    const bytes = [...Buffer.from(input)];
    const { readSync } = fs;
    shell.replaceBuiltin(fs, {
      readSync: (fd: number, ...rest: [Uint8Array, number, number, null]) =>
        fd === 0 ? rest[0].fill(bytes.shift() ?? 0x0a).length : readSync(fd, ...rest),
    });
    shell.skipSleeps();
    const connect = ({ recordingSignalConsumer }: { recordingSignalConsumer(event: object): void }) => ({
      getStartPosition: () => 64,
      getRecordingPosition: () => 96,
      truncateRecording(...request: unknown[]) {
        steps.push(request);
        due.push(['DELETE', 8], ['STOP', 3], ['DELETE', 3]);
        return 1;
      },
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

  it('replaces a recording only after a yes, and after its files were deleted', async (context) => {
    const { shell, steps } = withArchive(context, 'no\nYes\n');
    const line = `${LINE} ${OPTION}.destination.recording.id=3 ${OPTION}.source.control.request.stream.id=11 ${OPTION}.replication.channel=aeron:udp`;
    assert.deepEqual(await shell.run(line), [
      255,
      'Destination recording=3 will be replaced with source recording=7. Continue? (y/n)\nAction aborted!\n',
      '',
    ]);
    await shell.lines(line);
    assert.deepEqual(steps.slice(0, 5), [
      [3, 64],
      'DELETE',
      'STOP',
      'DELETE',
      [7, 11, 'aeron:ipc', { dstRecordingId: 3, replicationChannel: 'aeron:udp' }],
    ]);
  });
});
