// node store-plans.mjs <checkout> <directory> <port> <answers.json>
// Both the snapshot and the log after it have a deploy that changes a table, `upsert`, `offset`, a long row, and `scan().take()`.
import { deploy, end, snapshot, start } from './released-member.mjs';

const source = (defaults, indexes, more = '') => ({
  before: `const users = table((row) => ({ ${defaults} ...row }), { key: 'id', indexes: { ${indexes} } });`,
  state: 'users',
  parts: `${more}
  commands: {
    write(s, id) {
      for (const text of ['first', 'second']) s.users.upsert({ id, text });
      s.users.upsert({ id: id + 1, text: 'x'.repeat(500_000) });
      s.users.insert({ id: id + 2, text: 'third' });
      const taken = s.users.scan().take(2);
      s.seen.push([s.users.range({ offset: 1, limit: 2 }).map((row) => row.id), Array.isArray(taken), [...taken].length]);
    },
    count: (s, index) => s.seen.push(s.users[index].count()),
  },`,
  all: '(s) => [s.seen, s.users.range().map((row) => ({ ...row, text: row.text.length }))]',
});
const PLAN = "plan: 'free',";
const STEP = "version: 2, migrate: { 1: { users: (row) => ({ ...row, plan: row.plan + '!' }) } },";

const client = await start(source('', ''));
await client.write(10);
await deploy(source(PLAN, ''));
await client.write(20);
await snapshot();
await client.write(30);
await deploy(source(`${PLAN} rank: 7,`, "byPlan: 'plan'"));
await client.count('byPlan');
await deploy(source(`${PLAN} rank: 7,`, "byPlan: 'plan'", STEP));
await client.write(40);
await end();
