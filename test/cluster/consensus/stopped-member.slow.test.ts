import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Aeron } from '../../../src/client/mod.ts';
import { Invariants } from '../../../src/cluster/consensus/core/invariants.ts';
import { LogJoin } from '../../../src/cluster/service/log/log-join.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { TextService } from '../text-service.ts';
import { ThreeMembers } from './three-members.ts';

/** The only member of a cluster, with one message in its snapshot and one after it. */
async function launch() {
  const members = new ThreeMembers({ memberCount: 1 });
  const member = members.cluster.members[0]!;
  const addUpTo = (sum: number) => {
    members.send('add 1');
    return members.until(() => members.messages.includes(`sum ${sum}`));
  };
  const restart = () => {
    member.kill();
    member.removeMarkFiles();
    members.cluster.start(0);
  };
  await members.connect();
  await addUpTo(1);
  assert(member.takeSnapshot());
  await members.settle();
  await addUpTo(2);
  return {
    operator: () => member.host.process('operator').platform,
    restart,
    /** Waits until the member stops, and returns the first group of the pattern in its error. */
    async stopsWith(pattern: RegExp): Promise<string> {
      await members.until(() => !member.isRunning);
      member.kill();
      const errors = members.componentErrors.join('\n');
      assert.match(errors, pattern);
      return pattern.exec(errors)![1]!;
    },
    async servesAfterRestart(): Promise<void> {
      restart();
      await members.until(() => member.isLeader);
      await members.connect();
      await addUpTo(3);
    },
  };
}

describe('A stopped member serves again with all its data', () => {
  it('after a broken invariant', async (t) => {
    const { stopsWith, servesAfterRestart } = await launch();
    const voteUnsaved = function (this: Invariants) {
      this.onVote(99);
    };
    t.mock.method(Invariants.prototype, 'check', voteUnsaved, { times: 1 });
    await stopsWith(/has broken a rule of consensus.*Start it again/);
    await servesAfterRestart();
  });

  it('after its service could not join the log', async (t) => {
    const { restart, stopsWith, servesAfterRestart } = await launch();
    t.mock.method(LogJoin.prototype, 'poll', () => assert.fail('no image'), { times: 1 });
    restart();
    await stopsWith(/service cannot join the log: no image; restart this member/);
    await servesAfterRestart();
  });

  it('after its service could not load its snapshot', async (t) => {
    const { operator, restart, stopsWith, servesAfterRestart } = await launch();
    const { onStart } = TextService.prototype;
    t.mock.method(
      TextService.prototype,
      'onStart',
      function (this: TextService, ...[cluster, snapshot]: Parameters<typeof onStart>) {
        assert(snapshot === undefined, 'unreadable');
        onStart.call(this, cluster, snapshot);
      },
    );
    restart();
    const command = await stopsWith(/did not start from the snapshot.*`aeron cluster-tool <cluster-dir> (\S+)`/);
    assert.equal(runClusterTool(operator(), [CLUSTER_DIRECTORY, command], { out() {} }), 0);
    await servesAfterRestart();
  });

  for (const [component, name] of [
    ['consensus module', /^consensus/],
    ['archive', /^archive( |$)/],
  ] as const) {
    it(`after the Aeron client of its ${component} was closed`, async (t) => {
      const connect = t.mock.method(Aeron, 'connectBlocking');
      const { stopsWith, servesAfterRestart } = await launch();
      connect.mock.calls.find(({ result }) => name.test(result!.context.clientName))!.result!.close();
      await stopsWith(/unexpected Aeron close.*restart this process/);
      await servesAfterRestart();
    });
  }

  it('after the Aeron client of its service was closed', async (t) => {
    const onStart = t.mock.method(TextService.prototype, 'onStart');
    const { stopsWith, servesAfterRestart } = await launch();
    void onStart.mock.calls[0]!.arguments[0].aeron.close();
    await stopsWith(/unexpected Aeron close.*restart this process/);
    await servesAfterRestart();
  });
});
