import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';

describe('The determinism guard of simulate()', () => {
  it('refuses the clock during the run, and is gone after it', async () => {
    const original = Date;
    const clock = defineService({ name: 'clock', state: () => ({}), commands: { read: () => new Date() } });
    const options = { seeds: 1, members: 1, clients: 1, steps: 1, faults: [] };
    await assert.rejects(simulate(clock, { ...options, workload: (client) => client.read() }), /new Date\(ctx\.now\)/);
    assert(Date === original);
  });
});
