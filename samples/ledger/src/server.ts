/** A member of the cluster: `node build/server.js 0` is the first one of members.ts. */
import { serve } from 'aeron-ts/kit';
import { ledger } from './ledger.js';
import { keyOf, members } from './members.js';

const number = Number(process.argv[2] ?? 0);
const member = await serve(ledger, {
  member: number,
  members,
  dir: 'data',
  credentials: keyOf('member'),
  module: new URL('./ledger.js', import.meta.url),
});
console.log(`member ${number} has started: process ${process.pid}`);
await member.closed;
