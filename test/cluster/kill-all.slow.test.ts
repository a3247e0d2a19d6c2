import { afterEach, describe, it } from 'node:test';
import { Prng } from '../../src/platform/simulated/mod.ts';
import { Stage } from '../interop/stage.ts';
import { killAll } from './kill-all.ts';

const ROUNDS = 2;

describe('A cluster of three processes at sync level 1', () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  it('has every answered message, in order and once, after all members were killed at once', async (t) => {
    await killAll(stage, ROUNDS, Prng.seeded(1), (line) => t.diagnostic(line));
  });
});
