// node store-mistakes.mjs <checkout of 0.7.0> <directory> <port> <answers.json>, twice, and the first time 90 minutes ago.
// Leaves a log with the wrong results of format 9. Its only snapshot is that of the migration.
import { setTimeout } from 'node:timers/promises';
import { deploy, end, isContinued, start } from './released-member.mjs';

const source = (more = '') => ({
  state: `paid: 0, queue: [], byId: new Map(), fired: [], accounts: new Map(), offers: new Map(),
    plans: table((row) => row, { key: 'id', indexes: { byEnd: 'ends' } }), posts: table((row) => row, { key: 'id' })`,
  parts: `${more}
  timers: {
    expire: (s) => void s.fired.push('expire'),
    remind: (s) => void s.fired.push('remind'),
    refund: (s) => void (s.accounts.get('ada').cents += 500),
    publish: (s) => s.posts.update(2, { isPublished: true }),
    withdraw: (s, id) => void s.offers.delete(id),
  },
  commands: {
    pay: (s, cents) => (s.paid += cents),
    begin(s, _, ctx) {
      const order = { left: 10 };
      s.byId.set(1, order);
      s.queue.push(order);
      s.plans.insert({ id: 1, ends: new Date('2030-01-01') });
      s.posts.insert({ id: 1, likes: new Set() });
      s.posts.insert({ id: 2, isPublished: false, text: 'x'.repeat(200_000) });
      ctx.after(200, 'expire', 0, { key: 'seat' });
      ctx.after(100, 'remind', 0, { key: 'seat' });
      ctx.after(100, 'refund');
      ctx.after(100, 'publish');
    },
    proceed(s) {
      s.queue[0].left -= 4;
      s.accounts.set('ada', { cents: 0 });
      return s.posts.get(1).likes.add('ada').size;
    },
    offer(s, count, ctx) {
      for (let id = 1; id <= count; id++) {
        s.offers.set(id, ctx.now + 100);
        ctx.after(100, 'withdraw', id);
      }
    },
    buy(s, id, ctx) {
      if (!(ctx.now > s.offers.get(id))) return s.offers.has(id) ? 'in time' : 'gone';
      s.seen.push(['a command after the deadline of a timer that has not run', ctx.now - s.offers.get(id)]);
      return 'late';
    },
    report(s) {
      s.seen.push(
        ['one payment of 500, retried after 90 minutes', s.paid],
        ['one order in two places', s.queue[0].left, s.byId.get(1).left],
        ['a like that was written into a row', s.posts.get(1).likes.size],
        ['two timers with one key', [...s.fired]],
        ['a refund whose timer has failed', s.accounts.get('ada').cents],
        ['a timer that returned a long row', s.posts.get(2).isPublished],
        ['a row step that adds 30 days', s.plans.get(1).ends.toJSON(), s.plans.byEnd.count({ prefix: [new Date('2030-01-01')] })],
      );
    },
  },`,
});

const client = await start(source());
await client.pay(500, { idempotencyKey: 'payout' });
if (!isContinued) {
  await client.begin();
  await setTimeout(1000);
  await client.proceed();
  await end();
}
await deploy(
  source(
    'version: 2, migrate: { 1: { plans(row) { row.ends.setUTCDate(row.ends.getUTCDate() + 30); return row; } } },',
  ),
);
for (let outcome = 'gone'; outcome !== 'late'; await setTimeout(5)) {
  if (outcome === 'gone') {
    await client.offer(2000);
  }
  outcome = await client.buy(2000);
}
await client.report();
await end();
