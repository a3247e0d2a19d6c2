import { defineService, effect, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const MAX_JOBS = 100_000;

const id = z.string().regex(/^[\w:.-]{1,100}$/);
const newJob = z.object({
  id,
  /** What to do, in words that your workers understand, such as JSON. */
  task: z.string().max(2000),
  at: z.date().min(new Date(0)).max(new Date('2200-01-01')),
  /** The interval of a job that repeats, from a second to a year. */
  everyMs: z
    .int()
    .min(1000)
    .max(366 * 86_400_000)
    .optional(),
});

type Job = z.infer<typeof newJob>;
type Run = Omit<Job, 'everyMs'>;

/** Jobs that become due at a time, once or repeatedly. Each job has either a timer, whose key is its id, or a pending effect. */
export const scheduler = defineService({
  name: 'scheduler',
  state: () => ({ jobs: new Map<string, Job>() }),
  topics: { failures: topic<Run & { code: string }>({ access: 'client' }) },
  effects: { perform: effect<Run>({ timeout: '5m', attempts: 5, backoff: '10s', maxPending: MAX_JOBS }) },
  timers: {
    due(state, id: string, ctx) {
      const { task, at } = state.jobs.get(id)!;
      ctx.effect('perform', { id, task, at });
    },
  },
  outcomes: {
    perform(state, outcome, ctx) {
      const job = state.jobs.get(outcome.input.id)!;
      if (!outcome.ok) ctx.publish('failures', { ...outcome.input, code: outcome.code });
      if (job.everyMs === undefined) {
        state.jobs.delete(job.id);
        return;
      }
      // The job keeps its interval, and skips the runs that it has missed.
      job.at = new Date(ctx.now + job.everyMs - ((ctx.now - job.at.getTime()) % job.everyMs));
      ctx.at(job.at, 'due', job.id, { key: job.id });
    },
  },
  commands: {
    schedule: {
      access: 'client',
      input: newJob,
      handle(state, job, ctx) {
        if (state.jobs.has(job.id)) throw new Rejection('JOB_EXISTS');
        if (state.jobs.size >= MAX_JOBS) throw new Rejection('TOO_MANY_JOBS', { max: MAX_JOBS });
        state.jobs.set(job.id, job);
        ctx.at(job.at, 'due', job.id, { key: job.id });
      },
    },
    /** Removes a job, and returns whether it existed. A run that is already due is completed first. */
    cancel: {
      access: 'client',
      input: id,
      handle(state, id, ctx) {
        if (ctx.cancel(id)) return state.jobs.delete(id);
        delete state.jobs.get(id)?.everyMs;
        return state.jobs.has(id);
      },
    },
  },
  queries: {
    job: { access: 'client', input: id, handle: (state, id) => state.jobs.get(id) },
  },
});
