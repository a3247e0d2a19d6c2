import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { clusterIdOf } from '../../src/kit/member/node-options.ts';
import { connect, defineService, serve } from '../../src/kit/mod.ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place, rejection, until } from '../robustness/place.ts';
import { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const TRANSFERS = 20_000;
const ACCOUNTS = 10;
const DEPOSIT = 1_000_000n;

describe('serve()', () => {
  let place = new Place();
  afterEach(async () => {
    await place.clear();
    place = new Place();
  });

  it(`applies ${TRANSFERS} transfers exactly once while the leader of three members is killed`, async (t) => {
    const bank = new MemberProcesses(place, 3);
    await Promise.all(bank.members.map((_, member) => bank.start(member)));
    await using client = await connect<typeof ledger>(bank);
    const balances = Array.from({ length: ACCOUNTS }, () => DEPOSIT);
    await Promise.all(balances.map((amount, id) => client.deposit({ account: `account ${id}`, amount })));

    const startedMs = performance.now();
    let answered = 0;
    let kill: Promise<unknown> | undefined;
    const transfers = Array.from({ length: TRANSFERS }, async (_, i) => {
      const [from, to, amount] = [i % ACCOUNTS, (i * 7 + 3) % ACCOUNTS, BigInt(i % 97)];
      balances[from]! -= amount;
      balances[to]! += amount;
      await client.transfer({ from: `account ${from}`, to: `account ${to}`, amount });
      if (++answered === TRANSFERS / 4) {
        kill = until('a leader', () => bank.processes[bank.leader]).then((leader) => leader.kill('SIGKILL'));
      }
    });
    await Promise.all(transfers);
    assert(kill !== undefined);
    await kill;
    t.diagnostic(`${Math.round(performance.now() - startedMs)} ms`);
    assert.deepEqual(await Promise.all(balances.map((_, id) => client.balance(`account ${id}`))), balances);
  });

  it('continues after SIGKILL with the same command, and closes at SIGTERM', async () => {
    const bank = new MemberProcesses(place, 1);
    await bank.start(0);
    await using client = await connect<typeof ledger>(bank);
    await client.deposit({ account: 'ada', amount: 5n });
    await bank.processes[0]!.kill('SIGKILL');
    const balance = client.balance('ada');
    await bank.start(0);
    assert.equal(await balance, 5n);
    await bank.processes[0]!.kill('SIGTERM');
    assert.match(bank.processes[0]!.output, /^closed$/m);
  });

  it('refuses options that would make members differ, unless it is told not to', async () => {
    const dice = defineService({ name: 'dice', state: () => ({}), commands: { roll: () => Math.random() < 1 } });
    const { members, dir } = new MemberProcesses(place, 1);
    const roll = async (options: object) => {
      await using member = await serve(dice, { member: 0, members, dir, ...options });
      place.undoWhateverHappens(() => rmSync(member.aeronDirectoryName, { recursive: true, force: true }));
      const [view] = new Observer(nativePlatform(), { directories: [dir] }).observe().members;
      assert.equal(view?.clusterId, clusterIdOf('dice'));
      assert.notEqual(view?.clusterId, clusterIdOf('ledger'));
      assert.equal(view?.clockDifferenceMs, 0);
      await using client = await connect<typeof dice>({ members });
      return await client.roll();
    };
    const error = await rejection(roll({}));
    assert.match(error.message, /Math\.random\(\).*serve\.slow\.test\.js:\d+/s);
    assert.equal(await roll({ determinismGuard: false }), true);
  });

  it('keeps the cluster id of existing data', async () => {
    const { members, dir } = new MemberProcesses(place, 1);
    for (const node of [{ consensusModule: { clusterId: 0 } }, {}]) {
      await using member = await serve(ledger, { member: 0, members, dir, node });
      place.undoWhateverHappens(() => rmSync(member.aeronDirectoryName, { recursive: true, force: true }));
      assert.equal(new Observer(nativePlatform(), { directories: [dir] }).observe().members[0]?.clusterId, 0);
    }
  });

  it('serves clients whose media drivers end with them', async () => {
    const bank = new MemberProcesses(place, 1);
    await bank.start(0);
    const directory = place.directory();
    process.env['AERON_DIR'] = directory;
    const client = await connect<typeof ledger>(bank).finally(() => {
      delete process.env['AERON_DIR'];
    });
    assert.equal(readdirSync(dirname(directory)).length, 1);
    await client.close();
    assert.deepEqual(readdirSync(dirname(directory)), []);
  });

  it('reports invalid options, ports in use and a missing module', async () => {
    const bank = new MemberProcesses(place, 1);
    const { members, dir } = bank;
    const fails = async (options: object, code: string, text: RegExp) => {
      const error = await rejection(serve(ledger, { member: 0, members, dir, ...options }));
      assert.equal(error.code, code);
      assert.match(error.message, text);
    };
    await fails({ member: 1 }, 'CONFIGURATION', /option member = 1 must be from 0 to 0, because there are 1 members/);
    await fails({ directory: 'data' }, 'CONFIGURATION', /^serve has no 'directory', but: member, members, join, /);
    await fails({ members: ['localhost'] }, 'CONFIGURATION', /'localhost' must have a host and a port/);
    await fails({ members: ['a:9000', 'a:9001'] }, 'CONFIGURATION', /'a:9000' and 'a:9001' share ports/);
    await fails({ members: ['192.0.2.1:9000'] }, 'EADDRNOTAVAIL', /start each member on the machine/);
    await fails({ module: new URL('./missing.js', import.meta.url) }, 'CONFIGURATION', /missing.js cannot be loaded/);
    await fails(
      { module: new URL('../ports.js', import.meta.url) },
      'CONFIGURATION',
      /does not export the service 'ledger', but/,
    );

    mkdirSync(join(dir, 'ledger-0'), { recursive: true });
    writeFileSync(join(dir, 'ledger-0/member-count'), '3');
    await fails({}, 'CONFIGURATION', /has the data of a cluster of 3 members, but the option members lists 1/);
    mkdirSync(join(dir, 'ledger-0/archive'));
    writeFileSync(join(dir, 'ledger-0/archive/archive.catalog'), 'of all that is stored');
    writeFileSync(join(dir, 'ledger-0/member-count'), '');
    await fails({}, 'CONFIGURATION', /member-count is missing or empty, although .*: echo 1 > .*member-count$/);
    rmSync(dir, { recursive: true });

    await bank.start(0);
    await fails({}, 'EADDRINUSE', /member 0, 'localhost:\d+', needs the UDP port \d+, which is in use/);
    const others = [`localhost:${ownPorts() + 20}`];
    await fails({ members: others }, 'ACTIVE_MARK_FILE', /process \d+ uses the directory .*ledger-0; stop it first/);

    await using client = await connect<typeof ledger>(bank);
    await client.deposit({ account: 'ada', amount: 5n });
    await bank.processes[0]!.kill('SIGTERM');
    await using _member = await serve(ledger, { member: 0, members, dir });
    assert.equal(await client.balance('ada'), 5n);
  });
});
