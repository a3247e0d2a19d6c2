/** A member of the cluster: `node build/server.js 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { keyOf, members } from './members.js';
import { shop } from './shop.js';

const number = Number(process.argv[2] ?? 0);
const member = await serve(shop, {
  member: number,
  members,
  dir: 'data',
  credentials: keyOf('member'),
  module: new URL('./shop.js', import.meta.url),
});
console.log(`member ${number} has started: process ${process.pid}`);
await member.closed;
