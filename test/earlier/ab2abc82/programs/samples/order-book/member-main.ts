/** A member of the cluster: `node build/samples/order-book/member-main.js 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { members } from './members.js';
import { orderBook } from './order-book.js';

const number = Number(process.argv[2] ?? 0);
const module = new URL('./order-book.js', import.meta.url);
const member = await serve(orderBook, { member: number, members, dir: 'order-book-data', module });
console.log(`member ${number} has started`);
await member.closed;
