// node store-releases.mjs <checkout> <directory> <port> <answers.json>
// Leaves a killed member of a secured cluster, with its credentials, its first release and a backup. Both its snapshot and the
// log after it have a deploy, an end user's idempotency key and a pending effect.
import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const [checkout, dir, port, answersFile] = process.argv.slice(2);
const kit = await import(pathToFileURL(`${checkout}/build/dist/kit.js`).href);
const aeron = (...words) =>
  promisify(execFile)(process.execPath, [`${checkout}/build/dist/aeron.js`, ...words], { cwd: dir });
const members = [`localhost:${port}`];
const asOperator = ['--credentials', 'credentials/operator.key'];
const writeSource = (price) =>
  writeFileSync(
    `${dir}/shop.js`,
    `import { defineService, effect } from 'aeron-ts/kit';
export const shop = defineService({
  name: 'shop',
  limits: { keyTimeoutMs: 3_155_760_000_000 },
  state: () => ({ orders: [] }),
  effects: { charge: effect() },
  commands: {
    buy: {
      access: 'user',
      handle(state, _input, ctx) {
        const order = { id: state.orders.length, user: ctx.user.id, price: ${price}, luck: ctx.random(), isPaid: false };
        state.orders.push(order);
        ctx.effect('charge', order.id);
        return order;
      },
    },
  },
  queries: { orders: { access: 'user', handle: (state) => state.orders } },
  outcomes: {
    charge(state, { input, ok }) {
      state.orders[input].isPaid = ok;
    },
  },
});
`,
  );
const deploy = (price) => {
  writeSource(price);
  return aeron('deploy', members[0], 'shop.js', '--yes', '--no-compare', ...asOperator);
};

mkdirSync(dir);
await aeron('credentials', 'init');
await aeron('credentials', 'create', 'web', '--role', 'gateway');
await aeron('credentials', 'create', 'payments', '--role', 'worker');
writeSource(10);
await aeron('build', 'shop.js', '--out', 'shop.release');
await kit.serve(`${dir}/shop.release`, {
  member: 0,
  members,
  dir,
  credentials: `${dir}/credentials/member.key`,
  node: { driver: { aeronDirectoryName: `${dir}-driver` }, archive: { segmentFileLength: 4 << 20 } },
});
const client = await kit.connect({ members, credentials: `${dir}/credentials/web.key` });
const buy = (id) => client.buy(undefined, { user: { id }, idempotencyKey: 'first' });
const answers = [await buy('ann')];
await deploy(20);
answers.push(await buy('bob'));
await aeron('cluster-tool', 'shop-0/cluster', 'snapshot');
answers.push(await buy('cy'));
await deploy(30);
answers.push(await buy('di'));
await aeron('backup', members[0], '--file', 'backup.tar.gz', ...asOperator);
rmSync(`${dir}/shop.js`);
writeFileSync(answersFile, `${JSON.stringify(answers)}\n`);
process.kill(process.pid, 'SIGKILL');
