import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Rejection } from 'aeron-ts/kit';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { scheduler } from './scheduler.ts';

const HOUR_MS = 3_600_000;

/** Makes a scheduler with a job that is due in an hour. */
function withJob(perform: () => void, everyMs?: number) {
  const jobs = mockCluster(scheduler, { effects: { perform } });
  jobs.schedule({ id: 'mail', task: 'send it', at: new Date(jobs.now + HOUR_MS), everyMs });
  return jobs;
}

describe('The scheduler', () => {
  it('runs a job when it is due, and forgets it when it is done', async () => {
    let runs = 0;
    const jobs = withJob(() => void runs++);
    assert.throws(() => jobs.schedule({ id: 'mail', task: '', at: new Date(0) }), { code: 'JOB_EXISTS' });
    assert.equal(jobs.effects.length, 0);
    jobs.advance('1h');
    await jobs.runEffects();
    assert.deepEqual([runs, jobs.job('mail'), jobs.timers], [1, undefined, []]);
  });

  it('announces a job that its worker rejects', async () => {
    const code = 'NO_SUCH_ADDRESS';
    const jobs = withJob(() => Promise.reject(new Rejection(code)));
    jobs.advance('1h');
    await jobs.runEffects();
    assert.deepEqual(jobs.published('failures'), [{ id: 'mail', task: 'send it', at: new Date(jobs.now), code }]);
  });

  it('repeats a job, without the runs that it has missed, until it is cancelled', async () => {
    const jobs = withJob(() => {}, HOUR_MS);
    const beginMs = jobs.now;
    jobs.advance(3.5 * HOUR_MS);
    await jobs.runEffects();
    assert.deepEqual(jobs.job('mail')?.at, new Date(beginMs + 4 * HOUR_MS));
    jobs.advance('30m');
    assert.equal(jobs.cancel('mail'), true);
    await jobs.runEffects();
    assert.deepEqual([jobs.job('mail'), jobs.timers], [undefined, []]);
  });

  it('completes or cancels every job, whichever members fail', async () => {
    let left = -1;
    await simulate(scheduler, {
      // More seeds, steps and kinds of faults find more, and take longer.
      seeds: 1,
      faults: ['kill'],
      steps: 4,
      effects: { perform() {} },
      workload: async (jobs, draw) => {
        const id = `job-${draw.between(1, 9)}`;
        await (draw.chance(0.2) ? jobs.cancel(id) : jobs.schedule({ id, task: '', at: new Date(0) }));
      },
      invariant({ jobs }) {
        left = jobs.size;
      },
    });
    assert.equal(left, 0);
  });
});
