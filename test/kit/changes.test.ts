import assert from 'node:assert/strict';
import { afterEach, describe, it } from 'node:test';
import { Place } from '../robustness/place.ts';
import { ChangingBank } from './changing-bank.ts';

describe('A bank in processes', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('answers each call once while its leader hands over', { timeout: 300_000 }, async () => {
    const bank = new ChangingBank(place, 3);
    const { cluster } = bank;
    await Promise.all(cluster.members.map((_, member) => cluster.start(member)));
    await bank.call(cluster.members);
    for (const successor of [1, 2]) {
      await bank.measure('transfer', () => bank.transfer(successor));
    }
    await bank.measure('end', () => cluster.processes[2]!.kill('SIGTERM'));
    assert.match(cluster.processes[2]!.output, /oldState=LEADER newState=FOLLOWER/);
    await bank.end();
  });
});
