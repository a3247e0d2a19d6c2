import { describe, it } from 'node:test';
import { runFailOvers } from './fail-overs.ts';

describe('A service whose leaders are killed, paused and cut off', () => {
  // 200 of them: node build/test/kit/fail-overs-main.js
  for (const seed of [101, 102]) {
    it(`applies and answers each call once (seed ${seed})`, async () => {
      await runFailOvers(seed, 4);
    });
  }
});
