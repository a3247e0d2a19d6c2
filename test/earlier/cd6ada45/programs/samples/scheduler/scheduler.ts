import { type Context, defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const MAX_JOBS = 100_000;
const MAX_ATTEMPTS = 5;
/** A worker that has not reported within this time counts as dead. */
const LEASE = '5m';
/** The pause after the first failed attempt. It doubles after each further one. */
const FIRST_PAUSE_MS = 10_000;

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

interface Job extends z.infer<typeof newJob> {
  attempts: number;
  /** The lease of the worker that has the job; null if none has it. */
  lease: number | null;
}

/** An attempt at a job. `id` and `at` are the same in all attempts at one run. */
export interface Run {
  id: string;
  task: string;
  at: Date;
  lease: number;
}

/** A run whose last attempt has failed. */
export interface Failure extends Omit<Run, 'lease'> {
  error: string;
}

interface State {
  jobs: Map<string, Job>;
  /** The jobs that wait for a worker, the oldest first. Each of the others has a timer, whose key is its id. */
  ready: Set<string>;
  lastLease: number;
}

/** Jobs that become due at a time, once or repeatedly. Each goes to one worker, and to another one if that fails. */
export const scheduler = defineService({
  name: 'scheduler',
  state: (): State => ({ jobs: new Map(), ready: new Set(), lastLease: 0 }),
  timers: {
    due(state, id: string, ctx) {
      state.ready.add(id);
      ctx.publish('ready', id);
    },
    silent: (state, id: string, ctx) => end(state, state.jobs.get(id)!, 'the worker did not report', ctx),
  },
  commands: {
    schedule: {
      input: newJob,
      handle(state, job, ctx) {
        if (state.jobs.has(job.id)) throw new Rejection('JOB_EXISTS');
        if (state.jobs.size >= MAX_JOBS) throw new Rejection('TOO_MANY_JOBS', { max: MAX_JOBS });
        state.jobs.set(job.id, { ...job, attempts: 0, lease: null });
        ctx.at(job.at, 'due', job.id, { key: job.id });
      },
    },
    /** Removes a job, and returns whether it existed. A worker that has it already is not stopped. */
    cancel: {
      input: id,
      handle(state, id, ctx) {
        ctx.cancel(id);
        state.ready.delete(id);
        return state.jobs.delete(id);
      },
    },
    /** Hands out the job that has waited longest; undefined if none is due. */
    claim(state, _input: undefined, ctx): Run | undefined {
      const [id] = state.ready;
      if (id === undefined) return undefined;
      state.ready.delete(id);
      const job = state.jobs.get(id)!;
      job.attempts++;
      job.lease = ++state.lastLease;
      ctx.after(LEASE, 'silent', id, { key: id });
      return { id, task: job.task, at: job.at, lease: job.lease };
    },
    /** Ends an attempt, which has failed if there is an error. */
    report: {
      input: z.object({ id, lease: z.int(), error: z.string().max(500).optional() }),
      handle(state, { id, lease, error }, ctx) {
        const job = state.jobs.get(id);
        if (job?.lease !== lease) throw new Rejection('LEASE_LOST');
        end(state, job, error, ctx);
      },
    },
  },
  queries: {
    job: { input: id, handle: (state, id) => state.jobs.get(id) },
  },
  topics: {
    // It only wakes the workers, so the last message is enough.
    ready: topic<string>({ history: 1 }),
    failures: topic<Failure>({ history: 1000 }),
  },
});

/** Ends an attempt. The job then waits for the next attempt or the next run, or is removed. */
function end(
  state: State,
  job: Job,
  error: string | undefined,
  ctx: Context<{ due: string }, { failures: Failure }>,
): void {
  const { id, task, at, everyMs } = job;
  job.lease = null;
  if (error !== undefined && job.attempts < MAX_ATTEMPTS) {
    ctx.after(FIRST_PAUSE_MS * 2 ** (job.attempts - 1), 'due', id, { key: id });
    return;
  }
  if (error !== undefined) ctx.publish('failures', { id, task, at, error });
  if (everyMs === undefined) {
    ctx.cancel(id);
    state.jobs.delete(id);
    return;
  }
  // The job keeps its rhythm, and skips the runs that it has missed.
  job.at = new Date(ctx.now + everyMs - ((ctx.now - at.getTime()) % everyMs));
  job.attempts = 0;
  ctx.at(job.at, 'due', id, { key: id });
}
