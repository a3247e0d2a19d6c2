import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { AtomicBuffer, CountersManager, ManyToOneRingBuffer } from '../../src/agrona/internal.ts';
import { type ConsoleOptions, ConsoleServer } from '../../src/console/mod.ts';
import * as Counters from '../../src/driver/counters/stream-counters.ts';
import { type Observation, Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { AeronCounters, CncFile, DataHeaderFlyweight } from '../../src/protocol/internal.ts';
import { fixtureFiles } from '../archive/fixtures.ts';
import { SESSION_ID, Stream } from '../client/stream.ts';
import { archive, member, observation, reporting } from '../console/observations.ts';
import { driver, logged, recording, service, stream } from '../observe/views.ts';
import { Shell } from './shell.ts';

const NOON_MS = new Date(2026, 0, 31, 12).getTime();
const RULE = '='.repeat(70);

/** A shell on a machine where `see` returns what runs. */
function observing(context: TestContext, see: () => Partial<Observation>): Shell {
  const shell = new Shell(context);
  shell.replace(Observer.prototype, { observe: () => observation({ timeMs: NOON_MS, ...see() }) });
  return shell;
}

describe('the tools for the counters of a driver', () => {
  const scope = (sessionId: number, streamId = 30, channel = 'aeron:ipc') => ({
    clientId: 1,
    registrationId: 10,
    sessionId,
    streamId,
    channel,
  });

  /** A shell whose home is the directory of a driver. */
  function withDriver(context: TestContext) {
    const shell = observing(context, () => ({}));
    const platform = nativePlatform();
    shell.replace(platform.clock, { epochTimeMs: () => NOON_MS });
    const cnc = CncFile.create(platform, shell.home, {
      toDriverBufferLength: 1024 + 768,
      toClientsBufferLength: 1024 + 128,
      countersMetaDataBufferLength: 32 * 512,
      countersValuesBufferLength: 32 * 128,
      errorLogBufferLength: 4096,
      clientLivenessTimeoutNs: 1e9,
      startTimestampMs: 5,
      pid: 4711,
      filePageSize: 4096,
    });
    context.after(() => cnc.close());
    const commands = new ManyToOneRingBuffer(cnc.toDriverBuffer);
    commands.setConsumerHeartbeatTime(NOON_MS - 250);
    cnc.signalReady();
    return {
      shell,
      commands,
      counters: new CountersManager(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer, platform.clock),
    };
  }

  it('print all 64 bits of a value', async (context) => {
    const { shell, counters } = withDriver(context);
    counters.valuesBuffer.putBigInt64Release(counters.allocate('large\x07', 1000) * 128, 2n ** 63n - 1n);
    counters.newCounter('small', 1001).set(5);
    assert.deepEqual(await shell.lines('stat -Daeron.dir=~ watch=false type=1000'), [
      '12:00:00 - Aeron Stat (CnC v0.2.0), pid 4711, heartbeat age 250ms',
      RULE,
      ' 0:  9,223,372,036,854,775,807 - large\\x07',
      '--',
    ]);
    assert.deepEqual(await shell.json('stat -Daeron.dir=~'), {
      pid: 4711,
      version: '0.2.0',
      heartbeatMs: NOON_MS - 250,
      counters: [
        { id: 0, typeId: 1000, label: 'large\x07', value: '9223372036854775807' },
        { id: 1, typeId: 1001, label: 'small', value: 5 },
      ],
    });
  });

  it('apply each filter to the counters that have its field', async (context) => {
    const { shell, counters } = withDriver(context);
    counters.allocate('system', 0, Uint8Array.of(7));
    Counters.allocateSenderLimit(counters, scope(20));
    counters.allocate('channel', AeronCounters.DRIVER_SEND_CHANNEL_STATUS_TYPE_ID, Buffer.from('\x03\0\0\0udp'));
    counters.allocate('own', 1000);
    for (const [filter, ids] of Object.entries({
      'type=^0$': [0],
      'identity=^7$': [0, 2, 3],
      'identity=10 session=20 stream=30 channel=ipc': [1, 3],
      'session=30': [0, 2, 3],
      'stream=20': [0, 2, 3],
      'channel=udp': [0, 2, 3],
    })) {
      assert.deepEqual(
        (await shell.json(`stat -Daeron.dir=~ ${filter}`)).counters.map(({ id }: { id: number }) => id),
        ids,
        filter,
      );
    }
  });

  for (const [line, ms, lost] of [
    ['stat', 1_000, /cnc\.dat: .*start a driver there/],
    ['stat --json watch=TRUE delay=0.5', 500, /^{"error":".*start a driver there/],
    ['error-stat --watch', 1_000, /start a driver there/],
  ] as const) {
    it(`repeat '${line}' every ${ms} ms until Ctrl-C, also when the driver has gone`, async (context) => {
      const { shell } = withDriver(context);
      context.mock.timers.enable({ apis: ['setInterval'] });
      const after = (time: number) => {
        context.mock.timers.tick(time);
        return shell.out.take();
      };
      const stop = await shell.start(`${line} -Daeron.dir=~`);
      const first = shell.out.take();
      assert.deepEqual([after(ms - 1), after(1), first.includes('\x1b')], ['', first, false]);
      rmSync(`${shell.home}/cnc.dat`);
      assert.match(after(ms), lost);
      assert.deepEqual([await stop(), after(ms)], [[0, '', ''], '']);
    });
  }

  it('suggest the drivers that run', async (context) => {
    const shell = observing(context, () => ({ drivers: [driver(0), driver(1, { isAlive: false })] }));
    await shell.refuses('driver-tool terminate -Daeron.dir=~', /one that runs: -Daeron\.dir=\/node0\/aeron\n$/);
  });

  it('describe the driver, and send it one request to terminate', async (context) => {
    const { shell, commands } = withDriver(context);
    assert.deepEqual(await shell.json('driver-tool -Daeron.dir=~'), {
      pid: 4711,
      version: '0.2.0',
      startMs: 5,
      heartbeatMs: NOON_MS - 250,
    });
    assert.deepEqual(await shell.run('driver-tool terminate -Daeron.dir=~'), [0, '', '']);
    assert.equal(
      commands.read(() => {}),
      1,
    );
  });

  it('sort streams by session, id and channel, and print long channels in full', async (context) => {
    const { shell, counters } = withDriver(context);
    const long = `aeron:udp?alias=${'x'.repeat(100)}`;
    const sorted = [scope(1, 9), scope(2, 1, long), scope(2, 2), scope(2, 2, 'aeron:udp'), scope(3, 1)];
    for (const index of [3, 4, 1, 0, 2]) {
      Counters.allocateSubscriberPosition(counters, sorted[index]!, 32);
    }
    assert.deepEqual(await shell.json('stream-stat -Daeron.dir=~'), {
      streams: sorted.map(({ sessionId, streamId, channel }) => ({
        sessionId,
        streamId,
        channel,
        positions: [{ name: 'sub-pos', registrationId: '10', value: 32 }],
      })),
    });
  });

  it('print no backlog for IPC, or for a sender that is ahead of the sampled publisher', async (context) => {
    const { shell, counters } = withDriver(context);
    for (const sessionId of [1, 2, 3]) {
      Counters.allocatePublisherPosition(counters, scope(sessionId), true).set(64);
    }
    Counters.allocateSubscriberPosition(counters, scope(1), 0);
    Counters.allocateSenderPosition(counters, scope(2)).set(64);
    Counters.allocateSenderPosition(counters, scope(3)).set(96);
    assert.deepEqual(
      (await shell.lines('backlog-stat -Daeron.dir=~')).flatMap((line) => /(?<=└─)[^(]*\w/.exec(line) ?? []),
      ['no sender', 'sender 10 has to send 0 bytes', 'sender 10 is at position 96'],
    );
    assert.deepEqual((await shell.json('backlog-stat -Daeron.dir=~')).streams[0].subscribers, []);
  });
});

describe('the inspectors', () => {
  const header = (length: number, offset: number, termId = 8) =>
    `DATA Header{frame-length=${length} version=0 flags=11000000 type=1 term-offset=${offset} session-id=${SESSION_ID} stream-id=1001 term-id=${termId} reserved-value=0}`;
  const GAP =
    'DATA Header{frame-length=0 version=0 flags=00000000 type=0 term-offset=0 session-id=0 stream-id=0 term-id=0 reserved-value=0}';
  const put = (buffer: AtomicBuffer, offset: number, content: Uint8Array) => {
    DataHeaderFlyweight.encode(buffer, offset, 32 + content.length, 0xc0, 1, offset, SESSION_ID, 1001, 8);
    buffer.u8.set(content, offset + 32);
  };

  /** A log whose second term has a message, an empty one, a gap, and another message. */
  function withLog(context: TestContext): Shell {
    const shell = new Shell(context);
    const { log } = new Stream({
      platform: nativePlatform(),
      path: `${shell.home}/log`,
      termCount: 1,
      termOffset: 192,
    });
    for (const [offset, content] of [
      [0, 'jkl'],
      [64, ''],
      [128, 'z'],
    ] as const) {
      put(log.termBuffers[1]!, offset, Buffer.from(content));
    }
    log.close();
    return shell;
  }

  it('print the meta data of a log, and each term up to its first gap', async (context) => {
    const [title, ...parts] = (await withLog(context).lines('log-inspector ~/log 2'))
      .join('\n')
      .split(`${RULE}\n`)
      .slice(1);
    assert.match(title!, /^\w{3} \w{3} \d\d [\d:]{8} \S+ \d{4} Inspection dump for ~\/log\n$/);
    assert.deepEqual(
      parts[0]!.split('\n').filter((line) => !/^(Index [02]|$)/.test(line)),
      [
        '   Is connected: true',
        'Initial term id: 7',
        '     Term count: 1',
        '   Active index: 1',
        '    Term length: 65536',
        '     MTU length: 1408',
        '      Page size: 4096',
        '   EOS position: 9223372036854775807',
        `default ${header(0, 0)}`,
        `Index 1 Term Meta Data termOffset=192 termId=8 rawTail=${8 * 2 ** 32 + 192} position=65728`,
      ],
    );
    assert.deepEqual(parts.slice(1), [
      `Index 0 Term Data\n\n0: ${GAP}\n0000\n\n`,
      `Index 1 Term Data\n\n0: ${header(35, 0)}\n6A6B\n64: ${header(32, 64)}\n\n96: ${GAP}\n2100\n\n`,
      `Index 2 Term Data\n\n0: ${GAP}\n0000`,
    ]);
  });

  it('continue after gaps, and leave out the default header, if properties say so', async (context) => {
    const shell = withLog(context);
    const messages = async (more: string) =>
      (await shell.lines(`log-inspector ~/log --json ${more}`)).map((line) => JSON.parse(line).data);
    assert.deepEqual(await messages(''), ['6a6b6c', '']);
    assert.deepEqual(await messages('-Daeron.log.inspector.scanOverZeroes=true'), ['6a6b6c', '', '7a']);
    assert.doesNotMatch(
      (await shell.lines('log-inspector ~/log 0 -Daeron.log.inspector.skipDefaultHeader=true')).join(),
      /default/,
    );
  });

  it('print a segment up to its last byte, as text without control characters on a terminal', async (context) => {
    const shell = new Shell(context);
    const segment = AtomicBuffer.allocate(70_112);
    const long = 'abc'.padEnd(69_984, 'def');
    put(segment, 0, Uint8Array.of(0x61, 7, 0x80));
    put(segment, 64, Buffer.from(long));
    put(segment, 70_080, Uint8Array.of());
    shell.write('0-0.rec', segment.u8);
    const line = 'segment-inspector ~/0-0.rec -Daeron.log.inspector.data.format=ascii';
    assert.deepEqual((await shell.lines(line)).slice(4), [
      `0: ${header(35, 0)}`,
      'a\x07\0',
      `64: ${header(70_016, 64)}`,
      long,
      `70080: ${header(32, 70_080)}`,
    ]);
    shell.out.isTTY = true;
    assert.equal((await shell.lines(`${line} 2`))[5], 'a\\x07');
  });
});

describe('aeron top', () => {
  /** Returns the rows of each table, with bars between the cells that are not empty. */
  const tablesIn = (screen: string) =>
    screen
      .trim()
      .split('\n\n')
      .slice(1)
      .map((table) =>
        table
          .split('\n')
          .slice(1)
          .map((row) => row.trim().replace(/ {2,}/g, '|')),
      );

  it('has a row for each service, component, stream and problem', async (context) => {
    const loss = { count: 1, bytes: 300, firstMs: 0, lastMs: 0, sessionId: 2, streamId: 3, channel: '', source: '' };
    const shell = observing(context, () => ({
      members: [
        member(0, {
          role: 'LEADER',
          appendPosition: 1_100,
          sessions: [{ sessionId: '1', label: '' }],
          services: [
            ...reporting(),
            service({ position: 900 }),
            service({ position: 700, errors: [logged('WARN - late', NOON_MS)] }),
          ],
        }),
        member(1, { isAlive: false, appendPosition: 800, services: [service({ position: 500 })] }),
        member(-1, {
          directory: '/standby',
          standby: { isFollowing: true },
          role: undefined,
          commitPosition: undefined,
        }),
        member(2),
      ],
      archives: [
        archive({
          diskFree: 2e9,
          recordingCount: 3,
          bytes: 3_000,
          recordings: [recording(0), recording(1), recording(2, { state: 'active', position: 500 })],
        }),
        archive({ isAlive: false }),
      ],
      drivers: [
        driver(0, {
          losses: [loss, loss],
          publications: [stream({ position: 4_096, heldBackBy: 'Nobody.' }), stream()],
          errors: [logged('Error\n at', NOON_MS)],
        }),
      ],
      problems: [{ directory: '/x', reason: 'damaged' }],
    }));
    assert.deepEqual(tablesIn((await shell.lines('top')).join('\n')), [
      ['shop|1|1 of 3 members|30|2|hold, p99 80 µs|40.0 kB|12'],
      [
        '0|LEADER|ACTIVE|CLOSED|3|1,000|0 B|300 B|1|/node0/cluster',
        '1|has ended|ACTIVE|CLOSED|3|1,000|200 B|500 B|0|/node1/cluster',
        'standby|ACTIVE|CLOSED|3|0|/standby',
        '2|FOLLOWER|ACTIVE|CLOSED|3|1,000|0 B|0|/node2/cluster',
      ],
      ['0|3|1|2.5 kB|2.0 GB|/node0/archive', '0 has ended|0|0|0 B|/node0/archive'],
      ['100|2|0|600 B|/node0/aeron'],
      ['3|2|4,096|aeron:ipc', '3|2|aeron:ipc'],
      ['3|Nobody.'],
      ['12:00:00|1|/node0/aeron|Error'],
      ['12:00:00|1|/service|WARN - late'],
      ['/x|damaged'],
    ]);
  });

  it('has rates after its first screen, the 20 fastest streams, and the five latest errors', async (context) => {
    let seconds = 0;
    const shell = observing(context, () => ({
      timeMs: NOON_MS + 1_000 * seconds,
      archives: [
        archive({
          bytes: 2_000,
          recordings: [0, 1].map((id) => recording(id, { state: 'active', position: 400 * seconds })),
        }),
      ],
      drivers: [
        driver(0, {
          images: Array.from({ length: 21 }, (_, i) => stream({ registrationId: `${i}`, position: 5 + i * seconds })),
          errors: [3, 1, 6, 2, 5, 4].map((ms) => logged(`${ms}`, ms)),
        }),
      ],
    }));
    context.mock.timers.enable({ apis: ['setInterval'] });
    const stop = await shell.start('top ~ --watch');
    context.mock.timers.tick(1_000);
    assert.doesNotMatch(shell.out.take(), /\/s/);
    seconds = 2;
    context.mock.timers.tick(1_000);
    const [archives, , streams, errors] = tablesIn((await stop())[1]);
    assert.deepEqual(archives, ['0|0|2|1.6 kB|800 B/s|/node0/archive']);
    assert.deepEqual(
      streams?.map((row) => row.split('|')[3]),
      Array.from({ length: 20 }, (_, i) => `${20 - i} B/s`),
    );
    assert.equal(errors?.map((row) => row.at(-1)).join(''), '65432');
  });

  it('counts only new bytes in the rate of an archive when a recording stops or is extended', async (context) => {
    let seconds = 0;
    const shell = observing(context, () => ({
      timeMs: NOON_MS + 1_000 * seconds,
      archives: [
        archive({
          recordings: [recording(0, { state: seconds === 1 ? 'stopped' : 'active', position: 5_000 + 100 * seconds })],
        }),
      ],
    }));
    context.mock.timers.enable({ apis: ['setInterval'] });
    const stop = await shell.start('top ~ --watch');
    for (seconds of [1, 2]) {
      shell.out.take();
      context.mock.timers.tick(1_000);
      assert.match(shell.out.take(), / 100 B\/s/);
    }
    await stop();
  });

  it('redraws a terminal by itself, unless it prints JSON', async (context) => {
    const shell = observing(context, () => ({}));
    shell.out.isTTY = true;
    assert.deepEqual(await shell.json('top'), observation({ timeMs: NOON_MS }));
    assert.deepEqual(await (await shell.start('top'))(), [
      0,
      '\x1b[Ha 12:00:00\x1b[K\n\x1b[K\nnothing runs here\x1b[K\n\x1b[J',
      '',
    ]);
  });
});

describe('the tools for archives and members', () => {
  it('print results and errors apart, and warn about unknown properties', async (context) => {
    const shell = new Shell(context);
    for (const [name, content] of fixtureFiles('1.51.0', 'plain')) {
      shell.write(name, content);
    }
    assert.deepEqual(await shell.lines('archive-tool ~ count-entries'), ['6']);
    assert.equal((await shell.json('archive-tool ~ describe')).recordingCount, 6);
    assert.match((await shell.run('archive-tool ~/none describe'))[2], /~\/none/);
    assert.match(
      (await shell.run('cluster-tool ~/none describe -Daeron.dri=a'))[2],
      /^WARNING: the cluster tool has no property aeron.dri.*\nERR: cluster directory not found/,
    );
  });
});

describe('aeron explain', () => {
  it('says when nothing is wrong, and gives advice otherwise', async (context) => {
    const members = [member(0, { role: 'LEADER' }), member(1)];
    const shell = observing(context, () => ({ members }));
    assert.deepEqual((await shell.lines('explain')).slice(0, 3), [
      'Member 0 leads.',
      '',
      'Nothing wrong was found in what was read.',
    ]);
    members.push(member(2, { isAlive: false, heartbeatMs: undefined }));
    assert.deepEqual((await shell.lines('explain')).slice(2, -2), [
      'Member 2 is not running: it was shut down.',
      '  /node2/cluster/cluster-mark.dat: member 2: process 102, has ended',
      '  -> Start member 2, whose files are in /node2/cluster.',
    ]);
  });

  it('accepts several standbys, which all have the same member id', async (context) => {
    const standbys = ['/a', '/b'].map((directory) => member(-1, { directory, standby: { isFollowing: true } }));
    const shell = observing(context, () => ({ members: [member(0, { role: 'LEADER' }), ...standbys] }));
    assert.equal((await shell.json('explain')).leadership, 'Member 0 leads.');
  });

  it('suggests the directories of one cluster when it finds two', async (context) => {
    const shell = observing(context, () => ({
      members: [member(0), member(1, { clusterId: 7 }), member(2), member(3, { clusterId: 8 })],
    }));
    await shell.refuses('explain', /'aeron explain \/node0\/cluster \/node2\/cluster'/);
  });
});

describe('the servers', () => {
  it('of metrics has one path, logs each problem once, and frees its port at Ctrl-C', async (context) => {
    const shell = new Shell(context);
    const stop = await shell.start('metrics ~ --listen 127.0.0.1:0');
    const [, address] = /^Metrics are at http:\/\/(\S+)\/metrics\n$/.exec(shell.out.take())!;
    const ask = async (method: string, path: string) => {
      const [response] = (await once(request(`http://${address}${path}`, { method }).end(), 'response')) as [
        IncomingMessage,
      ];
      return [response.statusCode, response.headers['content-type'], (await text(response)).split('\n').at(-2)];
    };
    for (const path of ['/metrics', '/metrics?a']) {
      assert.deepEqual(await ask('GET', path), [
        200,
        'text/plain; version=0.0.4; charset=utf-8',
        'aeron_observer_problems 1',
      ]);
    }
    for (const answer of [await ask('POST', '/metrics'), await ask('GET', '/')]) {
      assert.deepEqual(answer, [404, 'text/plain', 'There is only GET /metrics here.']);
    }
    assert.match(shell.err.take(), /^.*: no component has its files here.*\n$/);
    await shell.refuses(`metrics ~ --listen ${address}`, /EADDRINUSE.*choose another address/);
    assert.deepEqual(await stop(), [0, '', '']);
    assert.equal((await (await shell.start(`metrics ~ --listen ${address}`))())[0], 0);
  });

  it('of the console gets two tokens and the logs of backups, which are not problems', async (context) => {
    const shell = new Shell(context);
    let given!: ConsoleOptions;
    const start = async (options: ConsoleOptions) => {
      given = options;
      return { url: 'URL', close: () => console.log('closed') };
    };
    shell.replace(ConsoleServer, { start });
    for (const path of ['shop-0/archive/a', 'shop-0/member-count', 'plain/archive/a']) {
      shell.write(path);
    }
    mkdirSync(`${shell.home}/empty`);
    const servicesWith = async (flags: string) => {
      const [code, out] = await (await shell.start(`console ~/shop-0 ~/plain ~/empty ${flags}`))();
      const { host, port, token, readerToken, logReader } = given;
      assert.deepEqual([code, host, port], [0, 'localhost', 7420]);
      assert.deepEqual(out.match(/(?<=URL#token=)[0-9a-f]{32}$|^closed$/gm), [
        ...new Set([token, readerToken]),
        'closed',
      ]);
      return logReader?.directories.map((directory) => logReader.serviceIn(directory));
    };
    assert.deepEqual(await servicesWith(''), ['shop', undefined, undefined]);
    assert.deepEqual(await servicesWith('--service build/bank.js'), ['bank', 'bank', undefined]);
    assert.deepEqual(
      given.watcher.look().machines[0]?.observation?.problems.map(({ directory }) => directory),
      [`${shell.home}/empty`],
    );
    for (const url of ['b', 'b:7420']) {
      await shell.refuses(`console ~ --join http://a.invalid,${url}`, new RegExp(`--join needs .* not '${url}'`));
    }
  });
});
