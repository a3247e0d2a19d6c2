import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { TaskProcess } from '../../src/threads/mod.ts';
import type { tasks } from './tasks-worker.ts';

const start = () => new TaskProcess<typeof tasks>('tasks-worker.js', import.meta.url);

describe('A task process', () => {
  it('returns progress, results and errors, and rejects unfinished tasks when it is closed', async (test) => {
    const child = start();
    test.after(() => child.close());
    const progress: string[] = [];
    const double = (value: number) => child.run('double', value, (text: string) => progress.push(text));
    await assert.rejects(child.run('refuse', undefined), { code: 'CONFIGURATION', message: 'wrong' });
    assert.deepEqual(await Promise.all([1, 2].map(double)), [2, 4]);
    assert.deepEqual(progress, ['doubling 1', 'doubling 2']);
    await Promise.all([assert.rejects(child.run('wait', undefined), /enough/), child.close(new Error('enough'))]);
    await assert.rejects(double(3), /enough/);
  });

  it('blames memory only for a signal that a lack of memory causes', async () => {
    await assert.rejects(start().run('die', 'SIGKILL'), { code: 'MEMORY_FULL' });
    await assert.rejects(start().run('die', 'SIGUSR2'), { code: 'THREAD_ENDED' });
  });
});
