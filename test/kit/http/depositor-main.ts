/**
 * Deposits single coins through gateways: `node depositor-main.js <journal> <url> ...`. The journal has a line for each key
 * before its call, and another with the answer. It first repeats the calls that have none, and ends when a line is typed.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { httpClient } from 'aeron-ts/kit/browser';
import type { bank } from '../../../samples/http/bank.ts';

const AT_ONCE = 24;

const [journal, ...urls] = process.argv.slice(2) as [string, ...string[]];
let attempts = 0;
const client = httpClient<typeof bank>('', {
  giveUpAfter: '3m',
  // A call that is repeated may reach another gateway.
  fetch: (path, init) => fetch(urls[attempts++ % urls.length] + path, init),
});
let isEnding = false;
process.stdin.once('data', () => {
  isEnding = true;
  process.stdin.destroy();
});

async function deposit(idempotencyKey: string): Promise<void> {
  const { balance } = await client.deposit({ account: 'ada', amount: 1n }, { idempotencyKey });
  appendFileSync(journal, `${idempotencyKey} ${balance}\n`);
}

const entries = readFileSync(journal, 'utf8').split('\n').slice(0, -1);
const balances = new Map(
  entries.map((line) => line.split(' ') as [string, string?]).map(([key, balance]) => [key, balance]),
);
const open = [...balances].filter(([, balance]) => balance === undefined);
console.log(`repeating ${open.length} calls`);
await Promise.all([
  ...open.map(([key]) => deposit(key)),
  ...Array.from({ length: AT_ONCE }, async () => {
    while (!isEnding) {
      const key = crypto.randomUUID();
      appendFileSync(journal, `${key}\n`);
      await deposit(key);
    }
  }),
]);
