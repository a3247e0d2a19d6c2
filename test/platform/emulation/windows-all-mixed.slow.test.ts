import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connect } from 'aeron-ts/kit';
import { ROOT } from '../../../scripts/run.ts';
import { Child } from '../../interop/child.ts';
import type { ledger } from '../../kit/ledger.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { outputOf, WITHOUT_WINE, Wine } from './wine.ts';

type Start = (program: string, words: readonly string[]) => Child;
const AERON = 'dist/aeron.js';

describe('Between Linux and Wine', { skip: WITHOUT_WINE }, () => {
  let wine: Wine;
  before(() => {
    wine = new Wine();
  });
  after(() => wine[Symbol.dispose]());
  const onWindows: Start = (program, words) => wine.start(program, words);
  const onLinux: Start = (program, words) =>
    new Child(program, process.execPath, [join(ROOT, 'build', program), ...words], {}, wine.home);

  it('a Windows client calls an encrypted Linux cluster through a failover', async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    await outputOf(onWindows(AERON, ['credentials', 'init', '--dir', 'keys']));
    const cluster = new MemberProcesses(place, 3);
    const AERON_CREDENTIALS = join(wine.home, 'keys/member.key');
    await Promise.all([0, 1, 2].map((id) => cluster.start(id, 'member-main', { AERON_CREDENTIALS })));
    const client = onWindows('test/platform/emulation/deposits-main.js', [cluster.members.join(), 'keys\\client.key']);
    await client.line(/^calling/);
    await cluster.processes[cluster.leader]!.kill();
    assert.match(await outputOf(client), /^2 leaders, (\d+) deposits, balance \1$/m);
  });

  it('a data directory moves in both directions', async () => {
    for (const [i, start] of [onWindows, onLinux, onWindows].entries()) {
      const output = await outputOf(start('../samples/tickets/kit-main.ts', [`localhost:${ownPorts() + 50}`]));
      assert.match(output, new RegExp(`^${98 - 2 * i}$`, 'm'));
    }
  });

  it('a backup with a snapshot and a log moves in both directions', async (test) => {
    for (const [i, start] of [onLinux, onWindows, onLinux].entries()) {
      const address = `localhost:${ownPorts() + 100 + 10 * i}`;
      if (i > 0) {
        await outputOf(start(AERON, ['restore', `${i - 1}.tar.gz`, '--to', `data${i}/ledger-0`]));
      }
      const member = start('test/kit/member-main.js', ['0', address, `data${i}`]);
      test.after(() => member.kill('SIGTERM'));
      await member.line(/^started/);
      await using bank = await connect<typeof ledger>({ members: [address] });
      assert.equal(await bank.balance('ada'), BigInt(2 * i));
      if (i < 2) {
        await bank.deposit({ account: 'ada', amount: 1n });
        await outputOf(start(AERON, ['cluster-tool', `data${i}/ledger-0/cluster`, 'snapshot']));
        await bank.deposit({ account: 'ada', amount: 1n });
        await outputOf(start(AERON, ['backup', address, '--file', `${i}.tar.gz`]));
      }
    }
  });
});
