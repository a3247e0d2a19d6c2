import { it } from 'node:test';
import { passes } from './suite-seeds.ts';
import { findSuite } from './suites/suites.ts';

it('A member rejoins although it copies for longer than a leader with little space needs for its next snapshot', async () => {
  await passes(findSuite('cluster'), 7189099, 'purge: a member has copied a snapshot', 'fault: upgrade');
});
