import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../../scripts/run.ts';
import { connect, type Service } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';
import { type ConsoleBlock, consoleBlocks } from '../../samples/console-blocks.ts';
import { serve } from '../bundled-serve.ts';
import { ledger } from './ledger.ts';
import { ledger1 } from './ledger-1.ts';

const guide = readFileSync(join(ROOT, 'docs/reference/code-changes.md'), 'utf8').split(
  '## Upgrade without releases',
)[1]!;
const alone = { ...ledger, previous: undefined };

describe('The ledger', () => {
  it('keeps its balances in an upgrade', () =>
    simulate(ledger, {
      previous: ledger1,
      seeds: 1, // more of them find more, and take longer
      steps: 10,
      workload: async (client, draw) => {
        const account = draw.pick(['ada', 'bob']);
        const { balance } = await client.deposit({ account, amount: 1n });
        assert((await client.balance(account)) >= balance);
      },
      invariant: ({ accounts }) => [...accounts.values()].every(({ balance, deposits }) => balance >= deposits),
    }));
});

describe('"Upgrade without releases" in docs/reference/code-changes.md', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-upgrade-'));
  after(() => rmSync(directory, { recursive: true, force: true }));
  const run = async ({ command, output }: Pick<ConsoleBlock, 'command' | 'output'>) => {
    const words = command!.split(' ').slice(2);
    const tool = new Child('aeron', process.execPath, [join(ROOT, 'build', AERON_MAIN), ...words], {}, directory);
    assert.equal(await tool.exit(), 0, tool.output);
    assert(
      output.every((line) => tool.output.includes(line)),
      tool.output,
    );
  };

  it('has the new version, and the test above', () => {
    const quotes = [...guide.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, quote]) => quote!);
    const code = ['ledger.ts', 'upgrade.slow.test.ts'].map((file) =>
      readFileSync(join(ROOT, 'test', 'kit', 'upgrade', file), 'utf8'),
    );
    assert.equal(quotes.length, 2);
    assert.deepEqual(
      quotes.filter((quote, index) => !code[index]!.includes(quote)),
      [],
    );
  });

  it('upgrades a cluster with a stop, in which its clients wait, and cannot go back', async () => {
    const members = [`localhost:${ownPorts()}`];
    const start = (service: Service) => serve(service, { member: 0, members, dir: join(directory, 'data') });
    const [shutdown, errors] = ['shutdown', 'errors'].map((name) =>
      consoleBlocks(guide).find(({ label }) => label === name),
    );
    const first = await start(ledger1);
    await using client = await connect<typeof ledger>({ members });
    await client.deposit({ account: 'ada', amount: 5n });
    await run(shutdown!);
    await first.closed;

    const deposit = client.deposit({ account: 'ada', amount: 1n });
    const second = await start(alone);
    assert.deepEqual(await deposit, { balance: 6n });
    assert.equal(await client.deposits('ada'), 1);
    await run(shutdown!);
    await second.closed;

    await assert.rejects(async () => (await start(ledger1)).closed, {
      code: 'COMPONENT_FAILED',
      message: /is from version 2 of service 'ledger', and this is version 1; run version 2 or later/,
    });
    await run(errors!);
  });

  it('does not apply calls again that the version before has answered', async () => {
    const members = [`localhost:${ownPorts()}`];
    const options = { member: 0, members, dir: join(directory, 'no-snapshot'), snapshotOnStop: false };
    {
      await using _member = await serve(ledger1, options);
      await using client = await connect<typeof ledger>({ members });
      await client.deposit({ account: 'ada', amount: 5n });
    }
    await assert.rejects(async () => (await serve(alone, options)).closed, { code: 'COMPONENT_FAILED' });
    const reason = "the log has calls that were answered by version 1 of service 'ledger', and this is version 2";
    await run({ command: 'npx aeron cluster-tool no-snapshot/ledger-0/cluster errors', output: [reason] });

    await using _member = await serve(ledger1, options);
    await using client = await connect<typeof ledger>({ members });
    assert.equal(await client.balance('ada'), 5n);
  });
});
