/** Performs the effects: `node src/worker.ts`. Run two or more, so that payments continue when one fails. */
import { runEffects } from 'aeron-ts/kit';
import { effects } from './effects.ts';
import { keyOf, members } from './members.ts';

const worker = await runEffects({ members, service: 'shop', credentials: keyOf('worker'), effects });
console.log(`the worker has started: process ${process.pid}`);
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, worker.close);
await worker.closed;
