import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { AERON_MAIN, ROOT } from '../../../scripts/run.ts';
import { connect } from '../../../src/kit/mod.ts';
import { CredentialFolder } from '../../../src/operations/internal.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { consoleBlocks, patternOf } from '../../samples/console-blocks.ts';
import type { ledger } from './ledger.ts';

const PATIENCE_MS = 120_000;
const guide = ['operate/updates.md', 'reference/code-changes.md']
  .map((page) => readFileSync(join(ROOT, 'docs', page), 'utf8'))
  .join('\n');
const fileOf = (module: string) => fileURLToPath(new URL(`./${module}.js`, import.meta.url));

describe('aeron rollout', () => {
  const place = new Place();
  const directory = mkdtempSync(join(tmpdir(), 'aeron-rollout-test-'));
  place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
  const keys = new CredentialFolder(join(directory, 'credentials'));
  keys.init();
  const members = [0, 1, 2].map((id) => `localhost:${ownPorts() + 5 * id}`);
  /** The module that the members load when they start; undefined when they are not to start again. */
  let installed: string | undefined = 'ledger-1';
  const outputs: string[] = [];
  const processes: Child[] = [];
  after(() => {
    installed = undefined;
    return place.clear();
  });

  /** Starts a member, and again when it has ended, as systemd does. */
  const supervise = async (id: number) => {
    const module = new URL(`./${installed}.js`, import.meta.url).href;
    const member = place.node(
      'test/kit/upgrade/member-main.js',
      [`${id}`, members.join(), join(directory, 'data'), module],
      { AERON_CREDENTIALS: keys.pathOf('member') },
    );
    processes[id] = member;
    writeFileSync(join(directory, `ledger@${id}`), String(member.pid));
    const driver = (await member.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!;
    place.undoWhateverHappens(() => {
      member.ended || process.kill(member.pid, 'SIGKILL');
      rmSync(driver, { recursive: true, force: true });
    });
    void member.exit(10 * PATIENCE_MS).then(() => {
      outputs.push(member.output);
      return installed === undefined ? undefined : supervise(id);
    });
  };
  // In place of ssh, a script ends the process of the unit that the command names.
  mkdirSync(join(directory, 'bin'));
  writeFileSync(join(directory, 'bin', 'ssh'), '#!/bin/sh\nkill "$(cat "$5")"\n', { mode: 0o755 });

  const start = (command: string) => {
    const line = command
      .replace('npx aeron', `exec "${process.execPath}" "${join(ROOT, 'build', AERON_MAIN)}"`)
      .replace('a:9000,b:9000,c:9000', members.join())
      .replace(/(?:build|src)\/([\w-]+)\.[jt]s/, (_, module) => `"${fileOf(module)}"`);
    const variables = {
      AERON_CREDENTIALS: keys.pathOf('operator'),
      PATH: `${join(directory, 'bin')}:${process.env['PATH']}`,
    };
    const tool = new Child('aeron', '/bin/sh', ['-c', line], variables, directory);
    place.onClear(() => (tool.ended ? undefined : tool.kill()));
    return tool;
  };
  const expect = async (command: string, code: number, ...patterns: RegExp[]) => {
    const tool = start(command);
    assert.equal(await tool.exit(PATIENCE_MS), code, tool.output);
    for (const pattern of patterns) {
      assert.match(tool.output, pattern);
    }
  };
  const runBlock = (label: string) => {
    const { command, output } = consoleBlocks(guide).find((block) => block.label === label)!;
    return expect(command!, 0, ...output.map((line) => patternOf(line.replace(/ssh \w+ .*/, 'ssh'))));
  };
  const rollout = 'npx aeron rollout a:9000,b:9000,c:9000';

  it('refuses flags that do not fit together', async () => {
    await Promise.all([
      expect('npx aeron rollout', 1, /needs the members of the cluster/),
      expect(`${rollout} --replay data`, 1, /--replay needs --service/),
    ]);
  });

  it('upgrades a secured cluster under load, as the manual says', async () => {
    await Promise.all([0, 1, 2].map(supervise));
    await using client = await connect<typeof ledger>({ members, version: 2, credentials: keys.pathOf('client') });
    let isOver = false;
    const deposit = async (account: string) => {
      let count = 0n;
      while (!isOver) {
        assert.deepEqual(await client.deposit({ account, amount: 1n }), { balance: ++count });
        await new Promise((resolve) => setTimeout(resolve, 300));
      }
      return count;
    };
    const load = Promise.all(['ada', 'bob'].map(deposit));
    load.catch(() => {});
    try {
      await assert.rejects(client.deposits('ada'), { code: 'NOT_ACTIVE_YET' });

      const byHand = start(rollout);
      await byHand.line(/^Replace member \d on localhost now, a follower\.$/, PATIENCE_MS);
      await Promise.all([
        expect(rollout, 1, /another rollout for .* is running: process \d+/),
        runBlock('check'),
        expect(`npx aeron rollout ${members[2]},${members[0]} --check`, 0, /All members have the log/),
      ]);
      assert.equal(await byHand.kill('SIGINT'), 1);
      assert.match(byHand.output, /The rollout was stopped/);
      await expect(
        `${rollout} --replace 'exit 3'`,
        1,
        /command for member \d failed with exit code 3\. Members replaced: none/,
      );
      await expect(`${rollout} --replace true --timeout 1s`, 1, /after 1 s \(--timeout\), /);
      await expect(
        `${rollout} --service build/ledger-greedy.js --replay data/ledger-0 --replace 'exit 3'`,
        1,
        /would be: +returned \{ balance: 0n \}/,
        /no member was replaced/,
      );

      installed = 'ledger';
      await runBlock('rollout');
      await client.deposit({ account: 'eve', amount: 1n });
    } finally {
      isOver = true;
    }
    const [ada] = await load;
    assert.equal(await client.balance('ada'), ada);
    assert.equal(await client.deposits('eve'), 1);
    assert.doesNotMatch(outputs.join('\n'), /MEMBERS_DIFFER|UPGRADE_FAILED/);

    await expect(`${rollout} --service build/ledger.js`, 0, /Version 2 of service 'ledger' is active already/);
    await expect(`${rollout} --service build/ledger-1.js`, 1, /rollback is not possible/);
  });

  it('leaves a log that the tools replay through the switch', async () => {
    await Promise.all([
      expect('npx aeron top data/ledger-0 --json', 0, /"name":"ledger","version":2/),
      expect(
        `npx aeron history data/ledger-0 'accounts.get("ada")' --limit 100000`,
        0,
        /: 1n -> 2n$/m,
        /\.deposits: 0 -> 1$/m,
      ),
      expect('npx aeron what-if data/ledger-0 build/ledger.js', 2, /would be: +returned/),
      expect(
        'npx aeron state data/ledger-0 --service build/ledger-1.js',
        1,
        /version 2 of service 'ledger' wrote the log/,
      ),
    ]);
    installed = undefined;
    await Promise.all(processes.map((member) => member.kill('SIGTERM', PATIENCE_MS)));
    await Promise.all([
      expect('npx aeron verify-determinism --service build/ledger.js data/ledger-0', 0, /and [12] later snapshots/),
      expect('npx aeron restore data/ledger-1 --check --service build/ledger.js', 0, /The service has loaded it/),
    ]);
  });
});
