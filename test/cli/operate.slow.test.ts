import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { connect, type ServedMember } from '../../src/kit/mod.ts';
import { Child } from '../interop/child.ts';
import { serve } from '../kit/bundled-serve.ts';
import { ledger } from '../kit/ledger.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';
import { consoleBlocks, patternOf } from '../samples/console-blocks.ts';

const blocks = consoleBlocks(readFileSync(join(ROOT, 'docs/operate/backup-and-recovery.md'), 'utf8'));
const MODULE = new URL('../kit/ledger.js', import.meta.url);
const MEMBERS = Array.from({ length: 3 }, (_, id) => `localhost:${ownPorts() + 5 * id}`);

describe('docs/operate/backup-and-recovery.md', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('brings a bank back after the loss of disks, by its commands alone', async () => {
    const directory = mkdtempSync(join(tmpdir(), 'aeron-operate-'));
    place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));

    const aeron = (words: readonly string[]) =>
      new Child(words.join(' '), process.execPath, [join(ROOT, 'build', AERON_MAIN), ...words], {}, directory);
    /** Runs the command of the page with this label, and expects what the page shows. */
    const start = async (label: string, change = (command: string) => command): Promise<Child> => {
      const { command, output } = blocks.find((block) => block.label === label)!;
      const words = change(command!)
        .replace('a:9000,b:9000,c:9000', MEMBERS.join())
        .replace('build/ledger.release', MODULE.pathname)
        .split(' ')
        .slice(2);
      const child = aeron(words);
      for (const line of output) {
        await child.line(patternOf(change(line)));
      }
      return child;
    };
    const run = async (label: string, change?: (command: string) => string): Promise<void> => {
      const child = await start(label, change);
      assert.equal(await child.exit(), 0, child.output);
    };
    const serveAll = async (members: readonly string[], dir = 'data'): Promise<ServedMember[]> => {
      const options = { members, dir: join(directory, dir), module: MODULE, fileSyncLevel: 0 } as const;
      const served = await Promise.all(members.map((_, member) => serve(ledger, { ...options, member })));
      for (const { aeronDirectoryName, close } of served) {
        place.undoWhateverHappens(() => rmSync(aeronDirectoryName, { recursive: true, force: true }));
        place.onClear(close);
      }
      return served;
    };
    /** Starts members, asks for the balance, and ends them. */
    const balanceIn = async (members: readonly string[], dir?: string): Promise<number> => {
      const served = await serveAll(members, dir);
      const client = await connect<typeof ledger>({ members });
      const balance = await client.balance('ada');
      await client.close();
      await Promise.all(served.map((member) => member.close()));
      return Number(balance);
    };

    const bank = await serveAll(MEMBERS);
    const client = await connect<typeof ledger>({ members: MEMBERS });
    place.onClear(() => client.close());
    let answered = 0;
    let isOver = false;
    const load = (async () => {
      while (!isOver) {
        await client.deposit({ account: 'ada', amount: 1n });
        answered++;
        await sleep(10);
      }
    })();
    await until('some deposits', () => answered > 20);
    const before = answered;
    const backup = await start('backup');
    await backup.kill('SIGTERM');
    assert.equal(await backup.exit(), 0, backup.output);
    isOver = true;
    await load;
    await client.close();
    await Promise.all(bank.map((member) => member.close()));
    await run('');

    renameSync(join(directory, 'data'), join(directory, 'old'));
    await run('compare');
    for (const confirmation of [[], ['--confirm', 'backups']]) {
      const refused = aeron(['recover', 'old/ledger-0', 'backups', '--to', 'data/ledger-0', ...confirmation]);
      assert.equal(await refused.exit(), 1);
      assert.match(
        refused.output,
        /--confirm old\/ledger-0$|does not name the most complete directory, old\/ledger-0/m,
      );
      assert(!existsSync(join(directory, 'data')));
    }
    for (const member of [0, 1, 2]) {
      await run('two', (text) => text.replaceAll('data/ledger-0', `data/ledger-${member}`));
    }
    assert.equal(await balanceIn(MEMBERS), answered);

    rmSync(join(directory, 'data'), { recursive: true });
    for (const member of [0, 1, 2]) {
      await run('site', (text) => text.replaceAll('ledger-0', `ledger-${member}`));
    }
    const restored = await balanceIn(MEMBERS);
    assert(before <= restored && restored <= answered, `${before} <= ${restored} <= ${answered}`);

    await run('laptop');
    assert.equal(await balanceIn(MEMBERS.slice(0, 1), 'laptop'), restored);

    await balanceIn(MEMBERS.slice(0, 1), 'other');
    const mixed = aeron(['recover', 'old/ledger-0', 'other/ledger-0']);
    assert.equal(await mixed.exit(), 1);
    assert.match(mixed.output, /has the data of cluster \w+, .* has that of cluster \w+/);
  });
});
