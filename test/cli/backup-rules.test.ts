import assert from 'node:assert/strict';
import fs from 'node:fs';
import { PassThrough, Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, it, type TestContext } from 'node:test';
import { gunzipSync, gzipSync } from 'node:zlib';
import { exactTime } from '../../src/cli/moments.ts';
import { MemberDirectory, moveRecordings } from '../../src/cluster/files/mod.ts';
import { StoppedLog } from '../../src/launch/member/repair-files.ts';
import { pack, unpack } from '../../src/operations/backup-file.ts';
import { lockDirectory } from '../../src/operations/lock-directory.ts';
import { ClusterAdmin } from '../../src/operations/mod.ts';
import { chooseBackup } from '../../src/operations/restore.ts';
import { defaultPlatform } from '../../src/platform/mod.ts';
import { FIRST_MS, listOf, MadeUpMembers } from './made-up-members.ts';
import { Shell } from './shell.ts';

const HOUR_MS = 3_600_000;
const NAME = '2026-01-31T12-00-00.000Z';
const FIRST = { cluster: 'c'.repeat(16), timeline: '1'.repeat(16), ancestors: [] };
const FORKED = { ...FIRST, timeline: '2'.repeat(16), ancestors: [{ timeline: FIRST.timeline, forkPosition: 96 }] };
const FOREIGN = { cluster: 'f'.repeat(16), timeline: '3'.repeat(16), ancestors: [] };
const timeOf = (seconds: number) => `2026-01-31T00:00:0${seconds}.000Z`;

/** A shell at noon, with members whose log has three entries. */
function setUp(context: TestContext) {
  const shell = new Shell(context);
  const { home } = shell;
  const members = new MadeUpMembers(shell);
  context.mock.timers.enable({ apis: ['Date'], now: FIRST_MS + 12 * HOUR_MS });
  return {
    shell,
    members,
    list: (path = '') => fs.readdirSync(`${home}/${path}`).sort(),
    read: (path: string) => fs.readFileSync(`${home}/${path}`, 'utf8'),
    /** Describes a backup of some hours ago. */
    earlier(name: string, hours: number, given: object = {}) {
      const info = {
        taken: new Date(Date.now() - hours * HOUR_MS),
        members: members.clusterMembers,
        leadershipTermId: 0,
        position: 96,
        time: timeOf(0),
      };
      shell.write(`${name}/backup.json`, JSON.stringify({ ...info, ...given }));
    },
    /** Makes the directory of a backup with a log, or that of a stopped member. */
    async survivor(name: string, log: string) {
      members.log = log;
      await shell.lines('backup h0:1 --to ~/new');
      fs.renameSync(`${home}/new/${NAME}`, `${home}/${name}`);
      if (name.startsWith('member')) {
        fs.rmSync(`${home}/${name}/backup.json`);
        shell.write(`${name}/cluster/node-state.dat`);
      }
    },
  };
}

describe('aeron backup', () => {
  it('describes the copy, and leaves nothing else', async (context) => {
    const { shell, members, list, read } = setUp(context);
    members.log = '0a1';
    assert.deepEqual(await shell.lines('backup h1:1 --to ~'), [
      `~/${NAME} reaches up to position 288, an entry of ${timeOf(2)}; copied from member 1`,
    ]);
    assert.deepEqual(JSON.parse(read(`${NAME}/backup.json`)), {
      taken: '2026-01-31T12:00:00.000Z',
      members: listOf(0, 1, 2),
      leadershipTermId: 1,
      position: 288,
      time: timeOf(2),
    });
    assert.deepEqual([list(), shell.handlesSignals], [[NAME], false]);
  });

  for (const [flags, kept, deleted] of [
    ['', 'abc', ''],
    ['--keep 2', 'b', 'ac'],
    ['--keep 2h', 'ab', 'c'],
    ['--keep 1ms', '', 'bac'],
  ] as const) {
    it(`keeps the new backup and ${kept.length} earlier ones with '${flags}'`, async (context) => {
      const { shell, members, list, earlier } = setUp(context);
      members.timeMs = () => Date.now();
      members.leaderOf = () => {
        context.mock.timers.tick(1_000);
        earlier('b', 1);
        earlier('a', 2);
        earlier('c', 3);
        return 0;
      };
      assert.deepEqual(
        (await shell.lines(`backup h0:1 --to ~ ${flags}`)).slice(1),
        [...deleted].map((name) => `~/${name} was deleted`),
      );
      assert.deepEqual(list(), [NAME, ...kept]);
    });
  }

  for (const [wrong, days] of [
    ['host', 365],
    ['host', -365],
    ['cluster', 365],
    ['cluster', -365],
  ] as const) {
    it(`deletes nothing early when the clock of the ${wrong} is once off by ${days} days`, async (context) => {
      const { shell, members, list } = setUp(context);
      const backUpAt = async (hour: number, errorMs: number = 0): Promise<string> => {
        const nowMs = FIRST_MS + hour * HOUR_MS;
        context.mock.timers.setTime(nowMs + (wrong === 'host' ? errorMs : 0));
        members.timeMs = () => nowMs + (wrong === 'cluster' ? errorMs : 0);
        return (await shell.run('backup h0:1 --to ~ --keep 3h'))[2];
      };
      await backUpAt(12);
      assert.match(await backUpAt(13, days * 24 * HOUR_MS), /WARNING: the clock of this machine/);
      assert.equal(await backUpAt(14), '');
      assert.equal(list().length, 3);
      if (wrong === 'host') {
        const namesAt = (...hours: number[]): string[] => hours.map((hour) => NAME.replace('T12', `T${hour}`));
        assert.deepEqual(list(), namesAt(12, 13, 14));
        await backUpAt(17);
        assert.deepEqual(list(), namesAt(14, 17));
      }
    });
  }

  it('goes by the last log entry when the members do not tell their time', async (context) => {
    const { shell, list, earlier } = setUp(context);
    earlier('recent', 1);
    earlier('old', 72, { position: 0, time: new Date(FIRST_MS - 72 * HOUR_MS) });
    context.mock.timers.tick(365 * 24 * HOUR_MS);
    await shell.lines('backup h0:1 --to ~ --keep 1d');
    assert.deepEqual(list().slice(1), ['recent']);
  });

  it('does not take a backup with a date in the future for the newest', async (context) => {
    const { shell, list, earlier } = setUp(context);
    earlier('future', -365 * 24);
    earlier('later', 1, { position: 192, time: timeOf(1) });
    assert.equal(chooseBackup(shell.home, { timeMs: Date.now() }), `${shell.home}/later`);
    await shell.lines('backup h0:1 --to ~ --keep 2');
    assert.deepEqual(list(), [NAME, 'later']);
  });

  for (const [what, last, complaint] of [
    ['a follower that lags', { position: 384, time: timeOf(2) }, /^$/],
    ['a cluster whose members have changed', { members: listOf(2, 3) }, /^$/],
    ['a cluster that has begun again', { position: 384, time: timeOf(1) }, /it has lost its data/],
    ['a longer log with other entries', { position: 192, time: timeOf(7) }, /another entry at position 192/],
    ['an earlier term', { leadershipTermId: 1 }, /it has lost its data/],
    ['other members', { members: listOf(3) }, /is of the cluster 3,h3/],
  ] as const) {
    it(`${complaint.test('') ? 'adds' : 'refuses'} a copy of ${what}`, async (context) => {
      const { shell, list, earlier } = setUp(context);
      earlier('last', 1, last);
      assert.match((await shell.run('backup h0:1 --to ~'))[2], complaint);
      assert.deepEqual(list(), complaint.test('') ? [NAME, 'last'] : ['last']);
    });
  }

  for (const [what, before, after, complaint] of [
    ['a restore', FIRST, FORKED, /timeline 2{16} .* timeline 1{16}: .* choose a new folder/],
    ['a restore of data without ids', undefined, FORKED, /timeline 2{16} .* timeline without id/],
    ['a restore whose timeline is not known yet', FIRST, { ...FORKED, timeline: undefined }, /forked from 1{16}/],
    ['a change of cluster', FIRST, FOREIGN, /cluster f{16}, .* cluster c{16}, /],
    ['an upgrade that adds ids', undefined, FIRST, /^$/],
  ] as const) {
    it(`${complaint.test('') ? 'applies' : 'refuses'} retention after ${what}`, async (context) => {
      const { shell, members, list } = setUp(context);
      members.identity = before;
      await shell.lines('backup h0:1 --to ~');
      context.mock.timers.tick(HOUR_MS);
      members.identity = after;
      members.log += 'cd';
      assert.match((await shell.run('backup h0:1 --to ~ --keep 1'))[2], complaint);
      assert.deepEqual(list(), [complaint.test('') ? NAME.replace('T12', 'T13') : NAME]);
    });
  }

  it('keeps, and restores, an earlier backup that reaches further than the copy of a lagging follower', async (context) => {
    const { shell, members } = setUp(context);
    await shell.lines('backup h0:1 --to ~');
    context.mock.timers.tick(HOUR_MS);
    members.log = '0a';
    await shell.lines('backup h1:1 --to ~ --keep 1');
    assert.match((await shell.lines('restore ~ --check')).join(), /up to position 288 /);
  });

  it('refuses a second backup into a folder while one runs in the same process', async (context) => {
    const { shell, list } = setUp(context);
    const admin = new ClusterAdmin({ members: 'h0:1' });
    const first = admin.backup({ to: shell.home });
    await assert.rejects(admin.backup({ to: shell.home }), { code: 'ACTIVE_MARK_FILE' });
    assert.deepEqual([(await first).position, list()], [288, [NAME]]);
  });

  it('does not start to repeat with a folder that is in use or cannot be created', async (context) => {
    const { shell } = setUp(context);
    context.after(lockDirectory(`${shell.home}/used`));
    await shell.refuses('backup h0:1 --to ~/used --every 1h', /uses the directory/);
    shell.write('file');
    await shell.refuses('backup h0:1 --to ~/file --every 1h', /ENOTDIR.*~.file.*Correct the path/);
  });

  it('fails if the reader of --file - has exited', async (context) => {
    const { shell } = setUp(context);
    const error = Object.assign(new Error('write EPIPE'), { code: 'EPIPE' });
    const exit = context.mock.fn();
    shell.replace(process, { exit, stdout: new Writable({ write: (_chunk, _encoding, done) => done(error) }) });
    await assert.rejects(shell.run('backup h0:1 --file -'), error);
    assert.equal(exit.mock.callCount(), 0);
  });

  it('repeats until Ctrl-C, also after a failure', async (context) => {
    const { shell, members, list } = setUp(context);
    let attempts = 0;
    members.positionOf = () => {
      context.mock.timers.tick(HOUR_MS);
      if (++attempts === 4) {
        shell.interrupt();
      }
      return attempts % 2 === 0 ? undefined : 0;
    };
    const [code, , err] = await shell.run('backup h0:1 --to ~ --every 1h');
    assert.deepEqual([code, list().length], [0, 2]);
    assert.match(err, /^\S+ no backup: no member answers\n$/);
  });

  it('leaves nothing if a single backup is interrupted', async (context) => {
    const { shell, members, list } = setUp(context);
    members.positionOf = () => void shell.interrupt();
    assert.deepEqual([await shell.run('backup h0:1 --to ~'), list()], [[1, '', 'The backup was cancelled.\n'], []]);
  });

  it('replaces what a killed backup has left, but not the data of a member', async (context) => {
    const { shell, list } = setUp(context);
    shell.write('incomplete/archive/9-0.rec');
    await shell.lines('backup h0:1 --to ~');
    assert.deepEqual([list(), list(`${NAME}/archive`).includes('9-0.rec')], [[NAME], false]);
    await shell.refuses(`backup h0:1 --to ~/${NAME}`, /is a single backup/);
    shell.write('shop-0/archive/0-0.rec');
    await shell.refuses('backup h0:1 --to ~', /shop-0 has the data of a member/);
  });

  it('writes a file that can be restored, but not to a terminal', async (context) => {
    const { shell, list } = setUp(context);
    assert.match((await shell.lines('backup h0:1 --file ~/a.tgz')).join(), /^~\/a\.tgz reaches up to position 288, /);
    assert.deepEqual(await shell.lines('restore ~/a.tgz --check'), [
      `~/a.tgz has the state up to position 288 of the log, an entry of ${timeOf(2)}`,
    ]);
    assert.deepEqual([list(), shell.handlesSignals], [['a.tgz'], false]);
    shell.out.isTTY = true;
    await shell.refuses('backup h0:1 --file -', /redirect the output/);
  });
});

describe('the file of a backup', () => {
  const packed = async (directory: string, signal = new AbortController().signal) => {
    const pipe = new PassThrough();
    return (await Promise.all([buffer(pipe), pack(directory, pipe, signal)]))[0];
  };
  const withChecksum = (tar: Buffer) => {
    const header = tar.fill(' ', 148, 156).subarray(0, 512);
    const checksum = header.reduce((sum, byte) => sum + byte);
    header.write(`${checksum.toString(8).padStart(6, '0')}\0`, 148);
    return tar;
  };

  it('is a tar archive of plain files that only their owner may read', async (context) => {
    const shell = new Shell(context);
    shell.write('archive/a', '123456789');
    fs.utimesSync(`${shell.home}/archive/a`, 0, 0o15000000000);
    const expected = Buffer.alloc(4 * 512);
    for (const [offset, text] of Object.entries({
      0: 'archive/a',
      100: '0000600',
      108: '0000000',
      116: '0000000',
      124: '00000000011',
      136: '15000000000',
      156: '0',
      257: 'ustar',
      263: '00',
      512: '123456789',
    })) {
      expected.write(text, Number(offset));
    }
    assert.deepEqual(gunzipSync(await packed(shell.home)), withChecksum(expected));
    await assert.rejects(packed(shell.home, AbortSignal.abort()), { name: 'AbortError' });
    // An entry without a length, a symbolic link, and a path that leads out.
    for (const [offset, text, refusal] of [
      [124, 'x', /a is not a whole backup .*Invalid tar number/],
      [156, '2', /it has an entry "archive\/a"/],
      [0, '../aaaaaa', /it has an entry "..\/aaaaaa"/],
    ] as const) {
      const damaged = gzipSync(withChecksum(Buffer.from(expected).fill(text, offset, offset + text.length)));
      await assert.rejects(unpack(Readable.from([damaged]), 'a', `${shell.home}/to`), refusal);
    }
  });

  it('brings back files that are empty or have holes', async (context) => {
    const shell = new Shell(context);
    const files = {
      empty: Buffer.alloc(0),
      'cluster/a': Buffer.alloc(512, 'abc'),
      'archive/b': Buffer.alloc(768 * 1024).fill('abcdefg', 300_000, 500_000),
    };
    for (const [path, content] of Object.entries(files)) {
      shell.write(`from/${path}`, content);
    }
    await unpack(Readable.from([await packed(`${shell.home}/from`)]), 'a', `${shell.home}/to`);
    for (const [path, content] of Object.entries(files)) {
      assert(fs.readFileSync(`${shell.home}/to/${path}`).equals(content), path);
    }
  });
});

describe('aeron restore', () => {
  it('chooses the first backup that reaches far enough, and otherwise the last one', (context) => {
    const { shell, earlier } = setUp(context);
    earlier('a', 2, { position: 96 });
    earlier('b', 1, { position: 192 });
    const timeMs = Date.now() - 2 * HOUR_MS;
    assert.equal(
      [{}, { position: 96 }, { position: 97 }, { position: 192 }, { timeMs }, { timeMs: timeMs + 1 }]
        .map((until) => chooseBackup(shell.home, until).at(-1))
        .join(''),
      'babbab',
    );
    assert.throws(() => chooseBackup(shell.home, { position: 193 }), /reaches only up to position 192/);
  });

  for (const until of ['192', timeOf(1)]) {
    it(`makes a member that has the log until ${until}`, async (context) => {
      const { shell, survivor, list, read } = setUp(context);
      await survivor('backup', '0ab');
      shell.write('to/lost+found');
      shell.write('to/incomplete/remains');
      const state = `has the state up to position 192 of the log, an entry of ${timeOf(1)}`;
      const [code, out, err] = await shell.run(`restore ~/backup --to ~/to --until ${until}`);
      assert.equal(code, 0);
      assert.match(err, until === '192' ? /^$/ : new RegExp(`^--until is ${until}.*\n$`));
      assert.deepEqual(out.trimEnd().split('\n'), [
        `~/backup ${state}`,
        'The log entries that were left out are kept in ~/to/set-aside/1. Delete it when you no longer need them.',
        'Give serveMember() ~/to itself as its option dir, or rename it to <dir>/member-<id>.',
        '~/to is now the directory of a member. It is one of 3: restore the others from the same backup before you start any of them.',
      ]);
      assert.deepEqual(
        [list('to'), read('to/member-count')],
        [['archive', 'cluster', 'lost+found', 'member-count', 'set-aside'], '3\n'],
      );
      assert.deepEqual(await shell.lines('restore ~/to --check'), [`~/to ${state}`]);
      await shell.refuses('restore ~/backup --to ~/to', /is not empty/);
      assert.match(
        (await shell.lines('restore ~/to/set-aside/1 --to ~/undone')).join(),
        /up to position 288 .* one of 3/,
      );
    });
  }

  it('makes the directory of the member private, but not its parents', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('backup', '0ab');
    await shell.lines('restore ~/backup --to ~/data/to');
    shell.write('usual/file');
    const modeOf = (path: string) => fs.statSync(`${shell.home}/${path}`).mode & 0o777;
    assert.deepEqual([modeOf('data'), modeOf('data/to')], [modeOf('usual'), 0o700]);
  });

  it('warns of a moment in the future', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('backup', '0ab');
    assert.match((await shell.run('restore ~/backup --check --until 2199-01-01'))[2], /WARNING: .* is in the future/);
  });

  it('refuses a moment before the first entry', async (context) => {
    const { shell, survivor, list } = setUp(context);
    await survivor('backup', '0ab');
    for (const until of ['0', '95', '2001-12-27']) {
      await shell.refuses(`restore ~/backup --to ~/to --until ${until}`, /nothing would be restored/);
    }
    assert(!list().includes('to'));
  });

  it('forks the timeline, and keeps the member ids and only the skipped calls before the fork', async (context) => {
    const { shell, members, read } = setUp(context);
    members.identity = FIRST;
    members.skippedCalls = '192.1\n288.0';
    members.clusterMembers = listOf(3, 1);
    await shell.lines('backup h1:1 --file ~/a.tgz');
    assert.match((await shell.lines('restore ~/a.tgz --to ~/to --until 192.1')).join(), /The member ids are 1, 3\./);
    assert.deepEqual([read('to/skipped-calls'), read('to/set-aside/1/skipped-calls')], ['192.1\n', '192.1\n288.0']);
    const { checksum: _, ...identity } = JSON.parse(read('to/cluster/identity.json'));
    assert.deepEqual(identity, {
      cluster: FIRST.cluster,
      ancestors: [{ timeline: FIRST.timeline, forkPosition: 192 }],
    });
  });

  it('does not choose between timelines, and neither does recover', async (context) => {
    const { shell, members, survivor } = setUp(context);
    members.identity = FIRST;
    await survivor('old', '0abc');
    members.identity = FORKED;
    await survivor('restored', '0a');
    for (const line of ['restore ~ --check', 'recover ~/old ~/restored']) {
      await shell.refuses(line, /~\/old .* timeline 1{16}, but ~\/restored .* timeline 2{16}/);
    }
  });

  it('takes the number of members from the command line, or from what a standby has followed', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('member', '0a');
    await shell.refuses('restore ~/member --to ~/a', /needs --members/);
    await shell.refuses('restore ~/member --to ~/a --members 0', /--members 0 must be/);
    shell.write('member/cluster/followed-members', listOf(0, 1));
    assert.match((await shell.lines('restore ~/member --to ~/a')).join(), /It is a standby: .* It is one of 2/);
    assert.match((await shell.lines('restore ~/member --to ~/b --members 1')).join(), /It is the only one/);
  });
});

describe('aeron recover', () => {
  it('compares the logs, and restores the most complete one only when that is confirmed', async (context) => {
    const { shell, survivor, list } = setUp(context);
    await survivor('member', '0abc');
    await survivor('backup', '0a1');
    const line = 'recover ~/member ~/backup';
    assert.deepEqual(await shell.lines(line), [
      `~/member has the log up to position 384, an entry of ${timeOf(3)} in term 0; a later leader has replaced its entries after position 192`,
      `~/backup has the log up to position 288, an entry of ${timeOf(2)} in term 1`,
      `~/backup is the most complete. Calls that the cluster has answered after ${timeOf(2)} are lost, if there are any.`,
      'Nothing was restored. Make sure that the lost members never start again with their old data. Then add: --to <directory of a new member> --confirm ~/backup',
    ]);
    assert.equal((await shell.run(`${line} --to ~/new`))[0], 1);
    await shell.refuses(`${line} --to ~/new --confirm ~/member`, /does not name the most complete/);
    await shell.refuses(`${line} --to ~/member`, /is not empty/);
    assert.deepEqual(list('new'), []);
    assert.match(
      (await shell.lines(`${line} --to ~/new --confirm ~/backup/`)).at(-1)!,
      /^~\/new is now the directory of a member/,
    );
    assert.match((await shell.lines('restore ~/new/set-aside/1 --check')).join(), /up to position 384 /);
  });

  it('takes the old log of a member that waits for its copy', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('repaired', '0abc');
    await survivor('behind', '0a');
    const directory = new MemberDirectory(defaultPlatform().files, `${shell.home}/repaired`);
    const old = new StoppedLog(defaultPlatform(), directory).setAside('a test', false);
    // With other stream ids than the default ones, the member does this when it starts.
    moveRecordings(defaultPlatform().files, old, directory.archiveDir, [0]);
    const [repaired, , verdict] = await shell.lines('recover ~/repaired ~/behind');
    assert.match(repaired!, /^~\/repaired\/cluster\/replaced\/\S+ has the log up to position 384/);
    assert.match(verdict!, /^~\/repaired\/cluster\/replaced\/\S+ is the most complete/);
  });

  it('prefers what is committed to a later term', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('member', '0a1');
    await survivor('backup', '0abc');
    assert.match((await shell.lines('recover ~/member ~/backup'))[2]!, /^~\/backup is the most complete/);
  });

  for (const [what, log, laterMs] of [
    ['whose entries have other times', '0a', 1],
    ['that have no term in common', '1a', 0],
  ] as const) {
    it(`refuses logs ${what}`, async (context) => {
      const { shell, members, survivor } = setUp(context);
      await survivor('member', '0');
      members.firstMs += laterMs;
      await survivor('backup', log);
      await shell.refuses('recover ~/member ~/backup', /~\/member and ~\/backup belong to different clusters/);
    });
  }
});

describe('aeron history --messages', () => {
  it('lists the last messages of a backup, and says how to get earlier ones', async (context) => {
    const { shell, survivor } = setUp(context);
    await survivor('backup', '0abc');
    const line = 'history ~/backup --messages';
    assert.deepEqual(await shell.run(`${line} --limit 1 --to 288`), [
      0,
      `${exactTime(FIRST_MS + 2_000)}  288  session 7  message "b"\n`,
      'These are the last 1 entries. For earlier ones, raise --limit, or add --to 192\n',
    ]);
    assert.deepEqual(await shell.lines(`${line} --session 8`), ['']);
    assert.deepEqual(await shell.json(`${line} --from 384`), {
      position: 384,
      timeMs: FIRST_MS + 3_000,
      kind: 'message',
      sessionId: 7,
      content: 'c',
    });
  });
});
