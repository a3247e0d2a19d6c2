import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RestartSteps } from '../../src/operations/restart-steps.ts';

const listOf = (...ids: number[]) => ids.map((id) => `${id},h${id}:1,h${id}:2,h${id}:3,h${id}:4,h${id}:5`).join('|');
const [three, four] = [listOf(0, 1, 2), listOf(0, 1, 2, 3)];

/** A letter for each member: it has the list of `t`hree or of `f`our, `-` is silent, and a capital letter lags. */
function next(steps: RestartSteps, members: string, leaderId: number) {
  const sightings = [...members].map((letter, id) => {
    const sighting = { members: /t/i.test(letter) ? three : four, leaderId, hasCaughtUp: /[a-z]/.test(letter) };
    return [id, sighting] as const;
  });
  return steps.next(new Map(sightings.filter(([id]) => members[id] !== '-')));
}

describe('The restarts that change a static list of members', () => {
  for (const [lists, members, leader, step] of [
    [[three, four], 'ttt-', 0, /^Next: restart member 1, a follower, with the new list/],
    [[three, four], 't-t-', 0, /^Wait: member 1 does not answer/],
    [[three, four], 'tFt-', 0, /^Wait: member 1 has not caught up/],
    [[three, four], 'tff-', 0, /^Next: start member 3 .* then restart member 0, the leader/],
    [[three, four], 'tfff', 1, /^Next: restart member 0, a follower/],
    [[three, four], 'fff-', 1, /^Wait: member 3 does not answer/],
    [[three, four], 'ffff', 1, /^Done: .* member 1 leads.$/],
    [[four, three], 'ffff', 3, /^Next: restart member 3 with the old list/],
    [[four, three], '-fff', 3, /^Next: restart member 3 with the old list/],
    [[four, three], 'ftf-', 0, /^Next: restart member 2, a follower/],
    [[four, three], 'ttt-', 2, /^Done: .* Stop member 3/],
  ] as const) {
    it(`${lists[0] === three ? 'add' : 'remove'} a member: ${members}, while ${leader} leads`, () => {
      assert.match(next(new RestartSteps(lists[0], lists[1]), members, leader), step);
    });
  }

  it('wait while members name different leaders', () => {
    const sightings = [0, 1, 2].map((id) => [id, { members: three, leaderId: id & 1, hasCaughtUp: true }] as const);
    assert.match(new RestartSteps(three, four).next(new Map(sightings)), /^Wait: the members are electing/);
  });

  it('are refused unless the lists differ by one member, in whatever order', () => {
    for (const other of [three, listOf(0, 1, 3), listOf(0), listOf(0, 1, 2, 3, 4), four.replace('h1:2', 'x:2')]) {
      assert.throws(() => new RestartSteps(three, other), /must add one member or remove one/);
    }
    assert.match(next(new RestartSteps(listOf(2, 1, 0), four), 'ttt-', 0), /^Next/);
  });

  it('are refused while a member has the list of another change', () => {
    assert.throws(() => next(new RestartSteps(three, listOf(0, 1)), 'tft', 0), /member 1 has neither of the two lists/);
  });
});
