import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from '../../simulation/suite-seeds.ts';
import { kitSuite } from './kit-suite.ts';

describe('a service of the kit under faults does what its model does', () => {
  itPassesSeeds(kitSuite);

  it('through an upgrade, with lost answers', async () => {
    await passes(kitSuite, 11, 'fault: upgrade', 'fault: answers lost');
  });

  it('with timers that wait while the memory and the state are full', async () => {
    await passes(kitSuite, 24, 'timer: waits at MEMORY_FULL', 'timer: waits at STATE_TOO_LARGE', 'timer: retried');
  });

  it('with failing timers, commands behind timers, and a retry after an outage of eight days', async () => {
    await passes(kitSuite, 72, 'timer: waits at HANDLER_FAILED', 'timer: before a command', 'fault: long outage');
  });

  it('in a log that is upgraded before its first call', async () => {
    await passes(kitSuite, 7181024, 'fault: rollout', 'fault: memory full');
  });

  it('through a failover, with a state that reaches its limit', async () => {
    await passes(kitSuite, 39, 'fault: kill', 'outcome: STATE_TOO_LARGE');
  });
});
