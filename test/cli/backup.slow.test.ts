import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it, mock } from 'node:test';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { packTar } from 'modern-tar';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { parseArguments } from '../../src/cli/arguments.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { EntryType, RecordingLog } from '../../src/cluster/files/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { ShutdownSignalBarrier } from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { serve } from '../kit/bundled-serve.ts';
import { ledger } from '../kit/ledger.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const MEMBERS = [`localhost:${ownPorts()}`];

/** Runs a command in this process. Resolves with what it prints. */
async function aeron(...args: readonly string[]): Promise<string> {
  const command = COMMANDS.find(({ names }) => names.includes(args[0]!))!;
  const barrier = new ShutdownSignalBarrier();
  const log = mock.method(console, 'log', () => {});
  try {
    assert.equal(
      await command.run({ ...parseArguments(args.slice(1), command.flags), trapSignals: async () => barrier }),
      0,
    );
    return log.mock.calls.map((call) => call.arguments.join(' ')).join('\n');
  } finally {
    barrier.release();
    log.mock.restore();
  }
}

describe('aeron backup, aeron restore', () => {
  const place = new Place();
  const directory = mkdtempSync(join(tmpdir(), 'aeron-backup-'));
  const data = join(directory, 'data');
  const backups = join(directory, 'backups');
  const to = join(directory, 'new', 'ledger-0');
  place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
  after(() => place.clear());

  /** Asks where no member is, while the other tests run. */
  const silent = place.aeron(['backup', `localhost:${ownPorts() + 40}`, '--to', join(directory, 'none')]);
  /** The position and the time before the last deposit. */
  let middle: { readonly position: string; readonly time: string };

  const takeSnapshot = async () => {
    const tool = place.aeron(['cluster-tool', join(data, 'ledger-0/cluster'), 'snapshot']);
    assert.equal(await tool.exit(), 0, tool.output);
  };

  before(async () => {
    // Copies of the files would have all of their length.
    const node = { archive: { segmentFileLength: '4m' } } as const;
    const member = await serve(ledger, { member: 0, members: MEMBERS, dir: data, fileSyncLevel: 0, node });
    place.undoWhateverHappens(() => rmSync(member.aeronDirectoryName, { recursive: true, force: true }));
    place.onClear(member.close);
    const client = await connect<typeof ledger>({ members: MEMBERS });
    place.onClear(client.close);
    await client.deposit({ account: 'ada', amount: 5n });
    await takeSnapshot();
    await client.deposit({ account: 'ada', amount: 2n });
    const output = await aeron('backup', MEMBERS.join(), '--to', backups);
    const [, position = '', time = ''] =
      /up to position (\d+), an entry of (.*); copied from member 0, the leader$/.exec(output)!;
    middle = { position, time };
    await until('a later time', () => Date.now() > Date.parse(time) + 1);
    await client.deposit({ account: 'ada', amount: 1n });
    await takeSnapshot();
    await client.deposit({ account: 'ada', amount: 1n });
    await aeron('backup', MEMBERS.join(), '--to', backups, '--keep', '2');
  });

  /** A copy of the last backup, which a test may damage. */
  const copyOfLast = (): string => {
    const copy = join(mkdtempSync(join(directory, 'copy-')), 'backup');
    cpSync(join(backups, readdirSync(backups).at(-1)!), copy, { recursive: true });
    return copy;
  };
  const fails = async (args: readonly string[], text: RegExp): Promise<void> => {
    await assert.rejects(aeron(...args), text);
  };

  it('says what a backup has, and restores it up to a position or a time', async () => {
    assert.equal(readdirSync(backups).length, 2);
    const last = await aeron('restore', backups, '--check', '--service', 'build/test/kit/ledger.js');
    assert.match(last, /has the state of the service 'ledger' up to position \d+ of the log, an entry of 2/);
    const [, from] = /^The service has loaded it, and applied the log from position (\d+) to \d+$/m.exec(last)!;
    assert(Number(from) > Number(middle.position), 'it begins with the latest snapshot');
    for (const limit of [middle.position, String(Number(middle.position) + 31), middle.time]) {
      const earlier = await aeron('restore', copyOfLast(), '--check', '--until', limit);
      assert(earlier.includes(`up to position ${middle.position} of the log, an entry of ${middle.time}`), earlier);
    }
    const ofFolder = await aeron('restore', backups, '--check', '--until', middle.position);
    assert(ofFolder.includes(readdirSync(backups)[0]!), ofFolder);
    const check = ['restore', backups, '--check', '--until'];
    await fails([...check, '0'], /begins at position \d+, a snapshot of 2.*: use an earlier backup/);
    await fails([...check, '999999999'], /reaches only up to position \d+, not 999999999/);
    await fails([...check, 'noon'], /--until 'noon' is not a moment/);
  });

  it('streams a backup through a pipe, and refuses one that is incomplete, damaged or none', async () => {
    const file = join(directory, 'piped.tar.gz');
    const main = `'${process.execPath}' '${join(ROOT, 'build', AERON_MAIN)}'`;
    const pipe = `${main} backup ${MEMBERS} --file - | tee '${file}' | ${main} restore - --check && tar -tzf '${file}'`;
    const { stdout } = await promisify(exec)(pipe);
    assert.match(stdout, /^The input has the state of the service 'ledger' up to position/);
    assert.match(stdout, /^cluster\/recording\.log$/m);
    await fails(['backup', MEMBERS.join(), '--file', file], /piped\.tar\.gz exists, and is never overwritten/);
    await fails(['backup', MEMBERS.join(), '--file', file, '--keep', '2'], /takes neither --to, --every nor --keep/);
    const whole = readFileSync(file);
    const target = join(directory, 'not-restored');
    for (const [content, why] of [
      [whole.subarray(0, -4), /unexpected end of file/],
      [whole.map((byte, i) => (i === whole.length - 6 ? byte ^ 1 : byte)), /incorrect data check/],
      [gzipSync('backup.json'), /is not a whole backup .*truncated/],
      [gzipSync(await packTar([{ header: { name: '../out', size: 0 } }])), /it has an entry "\.\.\/out/],
      [Buffer.from('a text'), /is not a whole backup of `aeron backup --file` \(incorrect header check\)/],
    ] as const) {
      writeFileSync(file, content);
      await fails(['restore', file, '--to', target], why);
    }
    assert(!existsSync(target));
  });

  it('finds what is missing or damaged', async () => {
    const damage: [RegExp, (backup: string) => void][] = [
      [
        /recording 0 in .* cannot be read from position \d+ .*: a part of it is missing/,
        (backup) => {
          rmSync(join(backup, 'archive/0-0.rec.sums'), { force: true });
          truncateSync(join(backup, 'archive/0-0.rec'), Number(middle.position));
        },
      ],
      [/0-0\.rec/, (backup) => rmSync(join(backup, 'archive/0-0.rec'))],
      [
        /the data from offset \d+ to \d+ of .*0-0\.rec is not what was recorded/,
        (backup) => {
          const file = join(backup, 'archive/0-0.rec');
          const content = readFileSync(file);
          content[Number(middle.position) - 1]! ^= 1;
          writeFileSync(file, content);
        },
      ],
      [/there is no recording\.log in/, (backup) => rmSync(join(backup, 'cluster'), { recursive: true })],
      [/backup\.json is damaged/, (backup) => truncateSync(join(backup, 'backup.json'), 9)],
      [
        /the log in .* begins at position \d+, and the latest snapshot is of position 32: /,
        (backup) => {
          const clusterDir = join(backup, 'cluster');
          const entries = RecordingLog.read(nativePlatform(), clusterDir);
          const earlier = entries
            .filter(({ type, logPosition }) => type === EntryType.TERM || logPosition < Number(middle.position))
            .map((entry) => (entry.type === EntryType.TERM ? entry : { ...entry, logPosition: 32 }));
          RecordingLog.rewrite(nativePlatform(), clusterDir, earlier);
        },
      ],
    ];
    for (const [text, inflict] of damage) {
      const backup = copyOfLast();
      inflict(backup);
      await fails(['restore', backup, '--check'], text);
      await fails(['restore', backup, '--to', to], text);
    }
    await fails(['restore', data, '--check'], /there is no backup in .*data/);
    await fails(['restore', join(directory, 'nowhere'), '--check'], /there is no directory .*nowhere/);
  });

  it('writes over no data, and mixes no clusters', async () => {
    await fails(
      ['restore', backups, '--to', join(data, 'ledger-0')],
      /ledger-0 is not empty, it has \S+: data is never/,
    );
    for (const other of [data, join(data, 'ledger-0'), join(backups, readdirSync(backups)[0]!)]) {
      await fails(['backup', MEMBERS.join(), '--to', other], /has the data of a member, or is a single backup/);
    }
    const folder = join(copyOfLast(), '..');
    const file = join(folder, 'backup/backup.json');
    const info = JSON.parse(readFileSync(file, 'utf8'));
    rmSync(join(folder, 'backup/cluster/identity.json'), { force: true });
    const backUp = ['backup', MEMBERS.join(), '--to', folder];
    writeFileSync(file, JSON.stringify({ ...info, members: '0,a:1,a:2,a:3,a:4,a:5' }));
    await fails(
      backUp,
      /the last backup in .* is of the cluster 0,a:1,a:2,a:3,a:4,a:5, and this one is 0,localhost:\d+/,
    );
    writeFileSync(file, JSON.stringify({ ...info, leadershipTermId: 7 }));
    await fails(backUp, /reaches up to term 7 .* it has lost its data, or was restored.*Choose another/);
    assert.deepEqual(readdirSync(folder), ['backup']);
  });

  it('keeps as many backups as it is told, and ignores what was interrupted', async () => {
    const folder = join(copyOfLast(), '..');
    cpSync(join(folder, 'backup'), join(folder, 'incomplete'), { recursive: true });
    const output = await aeron('backup', MEMBERS.join(), '--to', folder, '--keep', '1');
    assert.match(output, /backup was deleted$/);
    assert.equal(readdirSync(folder).length, 1);
    assert.match(
      await aeron('restore', folder, '--to', to),
      /ledger-0 is now the directory of a member\. It is the only/,
    );
  });

  it('names the members that do not answer', async () => {
    assert.equal(await silent.exit(), 1);
    assert.match(silent.output, /^aeron backup: no member answers at localhost:\d+ \(silent for 30s\): check that/m);
    assert.deepEqual(readdirSync(join(directory, 'none')), []);
    await fails(['backup', 'localhost', '--to', join(directory, 'none')], /'localhost' must have a host and a port/);
  });
});
