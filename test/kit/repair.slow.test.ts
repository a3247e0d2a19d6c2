import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../src/kit/mod.ts';
import { Place, until } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 120_000;
const place = new Place();
afterEach(() => place.clear());

async function newBank() {
  const bank = new MemberProcesses(place, 3);
  const directory = (id: number) => join(bank.dir, `ledger-${id}`);
  const start = (...ids: number[]) => Promise.all(ids.map((id) => bank.start(id, 'purging-main')));
  const stop = (...ids: number[]) => Promise.all(ids.map((id) => bank.processes[id]!.kill('SIGTERM')));
  const deposit = async (account: string) => {
    await using client = await connect<typeof ledger>(bank);
    return (await client.deposit({ account, amount: 1n })).balance;
  };
  /** Makes members 0 and 1 delete the beginning of their logs. */
  const purge = async () => {
    await using client = await connect<typeof ledger>(bank);
    while ([0, 1].some((id) => existsSync(join(directory(id), 'archive', '0-0.rec')))) {
      await client.deposit({ account: 'a'.repeat(10_000), amount: 1n });
      await sleep(10);
    }
  };
  const aeron = async (exitCode: number, ...words: string[]) => {
    const command = place.aeron(words);
    assert.equal(await command.exit(PATIENCE_MS), exitCode, command.output);
    return command.output;
  };
  const untilHealthy = () =>
    until(
      'all members follow',
      async () => (await place.aeron(['rollout', bank.members.join(), '--check']).exit(PATIENCE_MS)) === 0,
      PATIENCE_MS,
    );
  await start(0, 1, 2);
  await deposit('first');
  return { bank, directory, start, stop, deposit, purge, aeron, untilHealthy };
}

describe('A member with a call that a rolled-back majority lacks', () => {
  it('keeps it after the others have purged, and after a repair, where doctor names it and history reads it', async () => {
    const { bank, directory, start, stop, deposit, purge, aeron, untilHealthy } = await newBank();
    await untilHealthy();
    await stop(0);
    await deposit('second');
    cpSync(directory(1), `${directory(1)}-old`, { recursive: true, filter: (path) => !/-mark\b/.test(path) });
    await deposit('alice');
    // No further term begins, so the logs differ only in their last entries.
    await until('member 2 knows of the commit', async () => /alice/.test(await aeron(0, 'history', directory(2))));
    await Promise.all([1, 2].map((id) => bank.processes[id]!.kill('SIGKILL')));
    rmSync(directory(1), { recursive: true });
    cpSync(`${directory(1)}-old`, directory(1), { recursive: true });
    await start(0, 1);
    await purge();
    for (let i = 0; i < 2; i++) {
      await start(2);
      await bank.processes[2]!.line(/could not copy.*lacks what is committed here/, PATIENCE_MS);
      assert.match(await aeron(0, 'explain', directory(2)), /entries that the leader does not have/);
      await stop(2);
    }
    assert.match(await aeron(0, 'history', directory(2)), /alice/);

    const repair = ['repair', bank.members.join(), '--dir', directory(2)];
    assert.match(await aeron(1, ...repair), /lacks entries that this member has committed/);
    const [, old] = /The old data is in (\S+)\. Keep it/.exec(await aeron(0, ...repair, '--yes'))!;
    await start(2);
    await untilHealthy();
    await bank.processes[2]!.line(/keeps its old log/, PATIENCE_MS);
    assert.match(await aeron(0, 'history', old!), /alice/);
    const doctor = place.aeron(['doctor', directory(2)]);
    await doctor.exit(PATIENCE_MS);
    assert(doctor.output.includes(old!), doctor.output);
  });
});

describe('A member that is killed before each step of its repair', () => {
  for (const cause of ['a purged log', 'unreadable files']) {
    it(`heals after ${cause}`, async () => {
      const { bank, directory, start, stop, deposit, purge, untilHealthy } = await newBank();
      await untilHealthy();
      await stop(2);
      cause === 'a purged log' ? await purge() : truncateSync(join(directory(2), 'cluster', 'node-state.dat'), 100);
      const KILL_STEPS = join(bank.dir, 'steps');
      writeFileSync(KILL_STEPS, '');
      const steps = () => readFileSync(KILL_STEPS, 'utf8');
      const environment = { KILL_STEPS, NODE_OPTIONS: `--import=${new URL('./kill-at-step.js', import.meta.url)}` };
      const isReleased = () =>
        /\.rec .*TIME cluster\/replaced\/.partial/s.test(steps()) &&
        !existsSync(join(directory(2), 'cluster', 'replaced'));
      while (!isReleased()) {
        const before = steps();
        await bank.start(2, 'purging-main', environment).catch(() => {});
        const member = bank.processes[2]!;
        await until('the next step', () => member.ended || isReleased(), PATIENCE_MS);
        assert(!member.ended || steps() !== before, member.output);
      }
      assert.match(steps(), /\.partial cluster\/replaced\/TIME.*recording\.log.*\.partial\/archive\/N-N\.rec/s);
      await stop(2);
      await start(2);
      await untilHealthy();
      await stop(0);
      assert.equal(await deposit('first'), 2n);
      assert(readdirSync(directory(2)).includes('member-count'));
    });
  }
});

describe('A member whose start fails before it has filled its mark file', () => {
  it('heals with the cluster id that it had, and its old entries can be read', async () => {
    const { directory, start, stop, deposit, aeron, untilHealthy } = await newBank();
    await deposit('only in the log');
    await untilHealthy();
    await stop(2);
    writeFileSync(join(directory(2), 'cluster', 'recording.log'), 'U'.repeat(300));
    await start(2);
    await untilHealthy();
    const replaced = join(directory(2), 'cluster', 'replaced');
    const segment = join(replaced, readdirSync(replaced)[0]!, 'archive', '0-0.rec');
    assert.match(
      await aeron(0, 'segment-inspector', '-Daeron.log.inspector.data.format=ascii', segment),
      /only in the log/,
    );
  });
});
