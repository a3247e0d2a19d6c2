import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from '../../simulation/suite-seeds.ts';
import { operatorSuite } from './operator-suite.ts';

describe('every acknowledged call survives', () => {
  itPassesSeeds(operatorSuite);

  it('a lost disk while one member lags and the other is cut off', async () => {
    await passes(operatorSuite, 14, 'fault: lost disk', 'fault: lagging member', 'fault: partition');
  });

  it('edited code, which a member notices', async () => {
    await passes(operatorSuite, 68, 'fault: edited code', 'reported: ANSWERS_CHANGED');
  });

  it('a flipped bit that leaves identity.json valid JSON', async () => {
    await passes(operatorSuite, 186);
  });

  it('a flipped bit in replay-digests or the log of a running leader, whose slow queries then use no copy', async () => {
    await passes(operatorSuite, 7161198, 'fault: flipped bit', 'reported: COPY_DIFFERS');
    await passes(operatorSuite, 7162215, 'fault: flipped bit', 'reported: DAMAGED_RECORDING');
  });

  it('two damaged members, of which the one that cannot follow is repaired first', async () => {
    await passes(operatorSuite, 7163227, 'fault: flipped entry', 'repair: copied');
  });

  it('an unreadable log without a leader, which its member reads again only after a pause', async () => {
    await passes(operatorSuite, 7160016, 'fault: flipped entry', 'reported: REPLAY_FAILED');
  });
});
