/*
 * A process of restart-main.ts: a member, or a client that adds as many rows as each message of its parent says.
 *
 *     customers-main.js <members> [<member> <dir>]
 */
import { connect, serve } from 'aeron-ts/kit';
import { customers } from './customers.ts';

const [list, member, dir] = process.argv.slice(2);
const members = list!.split(',');

if (dir === undefined) {
  const client = await connect<typeof customers>({ members });
  process.on('message', async (count: number) => {
    const startMs = performance.now();
    const rows = await client.add(count);
    process.send!({ rows, callMs: performance.now() - startMs });
  });
  process.once('disconnect', () => client.close());
  process.send!('connected');
} else {
  const module = new URL('./customers.js', import.meta.url);
  const served = await serve(customers, { members, member: Number(member), dir, module, handlerBudgetMs: 0 });
  process.once('disconnect', () => served.close());
  await served.closed;
  process.exit();
}
