import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { scheduler } from './scheduler.js';

const HOUR_MS = 3_600_000;

/** Makes a scheduler with a job that is due in an hour. */
function withJob(everyMs?: number) {
  const jobs = mockCluster(scheduler);
  jobs.schedule({ id: 'mail', task: 'send it', at: new Date(jobs.now + HOUR_MS), everyMs });
  return jobs;
}

describe('The scheduler', () => {
  it('hands a job to one worker when it is due, and forgets it when it is done', () => {
    const jobs = withJob();
    assert.throws(() => jobs.schedule({ id: 'mail', task: '', at: new Date(0) }), { code: 'JOB_EXISTS' });
    assert.equal(jobs.claim(), undefined);
    jobs.advance('1h');
    const run = jobs.claim()!;
    assert.equal(jobs.claim(), undefined);
    jobs.report(run);
    assert.deepEqual([jobs.job('mail'), jobs.timers], [undefined, []]);
  });

  it('gives the job of a silent worker to another one', () => {
    const jobs = withJob();
    jobs.advance('1h');
    const first = jobs.claim()!;
    jobs.advance('6m');
    assert.deepEqual(jobs.claim(), { ...first, lease: 2 });
    assert.throws(() => jobs.report(first), { code: 'LEASE_LOST' });
  });

  it('pauses longer after each failure, and announces the fifth', () => {
    const jobs = withJob();
    for (const pauseMs of [HOUR_MS, 10_000, 20_000, 40_000, 80_000]) {
      jobs.advance(pauseMs - 1);
      assert.equal(jobs.claim(), undefined);
      jobs.advance(1);
      jobs.report({ ...jobs.claim()!, error: 'no connection' });
    }
    assert.deepEqual([jobs.published('failures').length, jobs.job('mail')], [1, undefined]);
  });

  it('repeats a job in its rhythm, without the runs that it has missed, until it is cancelled', () => {
    const jobs = withJob(HOUR_MS);
    const beginMs = jobs.now;
    jobs.advance(3.5 * HOUR_MS);
    jobs.report(jobs.claim()!);
    assert.deepEqual(jobs.job('mail')?.at, new Date(beginMs + 4 * HOUR_MS));
    jobs.advance('30m');
    assert.equal(jobs.cancel('mail'), true);
    assert.deepEqual([jobs.claim(), jobs.timers], [undefined, []]);
  });

  it('offers no job that a worker has, whichever members fail', () =>
    simulate(scheduler, {
      // More seeds, steps and kinds of faults find more, and take longer.
      seeds: 1,
      faults: ['kill'],
      steps: 4,
      workload: async (jobs, draw) => {
        const run = await jobs.claim();
        if (run !== undefined) await jobs.report(run);
        const id = `job-${draw.between(1, 9)}`;
        await (draw.chance(0.2) ? jobs.cancel(id) : jobs.schedule({ id, task: '', at: new Date(0) }));
      },
      invariant: ({ jobs, ready }) => [...ready].every((id) => jobs.get(id)?.lease === null),
    }));
});
