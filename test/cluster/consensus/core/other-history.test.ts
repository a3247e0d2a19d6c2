import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { CoreWorld } from './core-world.ts';

const SECOND_NS = 1_000_000_000;
const MINUTE_NS = 60 * SECOND_NS;

describe('a member whose log differs from the others, as after most were started with empty directories', () => {
  const reports: string[] = [];
  const world = new CoreWorld({
    size: 3,
    random: (id) => id / 3,
    onAction: (_, action) => action.type === 'report' && reports.push(action.reason),
  });
  for (const { id } of world.nodes) {
    world.start(id);
  }
  const settles = () => world.runUntil(() => world.isSettled, 5 * MINUTE_NS);
  /** Lets a member hear the same each second. Returns what is reported meanwhile. */
  const hear = (id: number, message: Parameters<CoreWorld['nodes'][number]['step']>[0], seconds: number) => {
    reports.length = 0;
    for (let second = 0; second < seconds; second++) {
      world.nodes[id]!.step(message);
      world.runUntil(() => false, SECOND_NS);
    }
    return reports.slice();
  };

  it('is reported once by the leader', () => {
    assert(settles());
    const { id } = world.leader!;
    const log = { logLeadershipTermId: 7, logPosition: 4096, leadershipTermId: 7 };
    const said = hear(id, { type: 'canvassPosition', ...log, followerMemberId: (id + 1) % 3 }, 50);
    assert.equal(said.length, 1);
    assert.match(
      said[0]!,
      /^member \d cannot follow: its log is of term 7, and this leader is of term 0\. If most members .* empty or wrong directories.* stop member \d,/,
    );
  });

  it('keeps its committed entries, and reports the conflict, but not every time', () => {
    world.leader!.offer('a');
    assert(settles());
    const { id, core } = world.nodes[(world.leader!.id + 1) % 3]!;
    const leaderMemberId = (id + 1) % 3;
    world.cut(id, leaderMemberId);
    world.cut(id, (id + 2) % 3);
    assert(world.runUntil(() => core.electionState === ElectionState.CANVASS, MINUTE_NS));
    const { commitPosition } = core;
    const said = hear(
      id,
      {
        type: 'newLeadershipTerm',
        logLeadershipTermId: 0,
        nextLeadershipTermId: 1,
        nextTermBaseLogPosition: 64,
        nextLogPosition: 64,
        leadershipTermId: 1,
        termBaseLogPosition: 64,
        logPosition: 64,
        commitPosition: 64,
        leaderRecordingId: 7,
        leaderMemberId,
        logSessionId: 9,
        isStartup: false,
      },
      25,
    );
    assert.equal(core.commitPosition, commitPosition);
    assert.match(said[0]!, /^the log of the leader lacks what is committed here: .*If most members/);
    assert(said.length <= 3, `${said.length} reports`);
  });
});
