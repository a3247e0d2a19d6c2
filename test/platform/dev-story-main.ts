import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { Child } from '../interop/child.ts';

/* `node dev-story-main.js <project> <port>` follows the quick start in a new project, without a shell or signals. */

const [project, port] = process.argv.slice(2) as [string, string];
const source = resolve(project, 'src/ledger.ts');
const command = resolve(createRequire(source).resolve('aeron-ts/package.json'), '../build/dist/aeron.js');
const aeron = (...words: string[]): Child =>
  new Child(`aeron ${words[0]}`, process.execPath, [command, ...words], {}, project);

async function assertDeposit(balance: number): Promise<void> {
  const call = aeron('call', 'deposit', '{"account":"eve","amount":100n}');
  assert.deepEqual([await call.exit(), await call.line(/^{ balance/)], [0, `{ balance: ${balance}n }`]);
}

async function withDev(story: (dev: Child) => Promise<void>): Promise<void> {
  const dev = aeron('dev', '--members', '3', '--port', port, '--listen', '0', '--console', '0');
  try {
    await dev.line(/ledger is ready/, 300_000);
    await story(dev);
    dev.type('q');
    assert.equal(await dev.exit(), 0);
    assert.doesNotMatch(dev.output, /EPERM|EBUSY|ENOTEMPTY/);
  } finally {
    console.log(dev.output);
  }
}

await withDev(async (dev) => {
  await dev.line(/Members +(localhost:\d+,?){3} \(credentials.client\.key\)/);
  await assertDeposit(100);

  writeFileSync(
    source,
    readFileSync(source, 'utf8').replace('handle(state, { account, amount }) {', '$& amount += 10n;'),
  );
  await dev.line(/Deployed release/);
  await assertDeposit(210);

  const doctor = aeron('doctor', '--json');
  await doctor.exit();
  console.log(doctor.output);
  assert.doesNotMatch(JSON.stringify(JSON.parse(doctor.output).findings), /this machine cannot/);

  dev.type('k');
  await dev.line(/Member \d has restarted/);
  await assertDeposit(320);
});

await withDev(async (dev) => {
  await assertDeposit(430);
  dev.type('r\ny\n');
  await dev.nthLine(/ledger is ready/, 1);
  await assertDeposit(110);
});
