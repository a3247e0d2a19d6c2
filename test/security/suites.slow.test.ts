import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findSuite } from '../simulation/suites/suites.ts';
import { drawScenario } from '../simulation/suites/transport/draw-scenario.ts';
import { Capture } from './capture.ts';
import { issue, MEMBER } from './keys.ts';

const SEED_COUNT = Number(process.env['SECURED_SEEDS'] ?? 1);
/** Short scenarios. Those of clusters include the loss of a member. */
const FIRST_SEEDS = { transport: 1, archive: 1, cluster: 11, standby: 12 };

function credentialsOf(host: string) {
  if (/^(c\d+|writer)$/.test(host)) {
    return issue(`client:${host}`);
  }
  return host === 'standby' ? issue('operator:standby') : MEMBER;
}

describe('With credentials on every host', () => {
  for (const [name, firstSeed] of Object.entries(FIRST_SEEDS)) {
    it(`the ${name} suite keeps its invariants, sends no plain text and repeats no nonce`, () => {
      let sealedCount = 0;
      for (let seed = firstSeed, runs = 0; runs < SEED_COUNT || (sealedCount === 0 && runs < 5); seed++) {
        if (name === 'transport' && drawScenario(seed).streams.some(({ kind }) => kind === 'multicast')) {
          continue;
        }
        const capture = new Capture();
        const { failure } = findSuite(name).run(seed, {
          ...capture.worldOptions,
          variablesOf: (host) => ({ AERON_CREDENTIALS: JSON.stringify(credentialsOf(host)) }),
        });
        assert.equal(failure?.message, undefined, `seed ${seed}: ${failure?.message}`);
        assert.deepEqual([capture.plainCount, capture.repeatedNonces], [0, 0]);
        sealedCount += capture.sealedCount;
        runs++;
      }
      assert(sealedCount > 0);
    });
  }
});
