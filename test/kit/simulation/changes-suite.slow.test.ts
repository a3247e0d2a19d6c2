import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from '../../simulation/suite-seeds.ts';
import { changesSuite } from './kit-suite.ts';

describe('a service of the kit does what its model does while code and members change', () => {
  itPassesSeeds(changesSuite);

  it('when a table changes, and the leader is killed while it converts', async () => {
    await passes(
      changesSuite,
      1240,
      'table: add a field',
      'table: rename a field',
      'table: kill the leader at leader converts',
    );
  });

  it('through a long outage with a state that is full', async () => {
    await passes(changesSuite, 8100097, 'outcome: STATE_TOO_LARGE', 'fault: long outage');
  });

  it('when a member is killed in a switch', async () => {
    await passes(changesSuite, 821, 'change: addMember', 'change: removeMember', 'switch: a kill in it');
  });
});
