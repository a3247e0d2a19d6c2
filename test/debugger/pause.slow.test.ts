import { describe } from 'node:test';
import { testPausedMembers } from './paused-members.ts';

describe('A pause of 15 s at a breakpoint', { concurrency: true }, () => testPausedMembers(15_000));
