/** Schedules a job, which a worker performs, on a cluster of one member: `node main.ts [directory] [address]`. */
import { randomUUID } from 'node:crypto';
import { connect, runEffects, serve } from 'aeron-ts/kit';
import { scheduler } from './scheduler.ts';

const [dir = 'data', address = 'localhost:9000'] = process.argv.slice(2);
const members = [address];
const module = new URL('./scheduler.ts', import.meta.url);
await using _member = await serve(scheduler, { member: 0, members, dir, module });
await using jobs = await connect<typeof scheduler>({ members });

await jobs.schedule({ id: randomUUID(), task: 'send ada a reminder', at: new Date(Date.now() + 200) });

const worker = await runEffects<typeof scheduler>({
  members,
  effects: {
    async perform({ task }) {
      console.log(`now due: ${task}`);
      void worker.close();
    },
  },
});
await worker.closed;
