import { describe } from 'node:test';
import { testPausedMembers } from './paused-members.ts';

// Longer than a stand-in lasts, a handler may run, and the keys of a secured session are valid.
describe('A pause of four minutes at a breakpoint', { concurrency: true }, () => testPausedMembers(240_000));
