/** A member of the cluster: `node samples/order-book/member-main.ts 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { members } from './members.ts';
import { orderBook } from './order-book.ts';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./order-book.ts', import.meta.url);
const member = await serve(orderBook, { member: number, members, dir: 'order-book-data', module });
console.log(`member ${number} has started`);
await member.closed;
