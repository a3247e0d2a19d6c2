import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { beginTimeline, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { FollowedTopics, TopicReader } from '../../../src/kit/client/mod.ts';
import type { TopicReset } from '../../../src/kit/definition/mod.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { CLUSTER_DIRECTORY } from '../../../src/simulation/member-components.ts';
import { SimulatedService } from '../simulated-service.ts';

const named = (name: string) =>
  defineService({
    name,
    state: () => ({ items: [] as string[] }),
    commands: {
      add(state, item: string, context) {
        if (item === '') {
          throw new Rejection('EMPTY');
        }
        context.publish('items', item);
        return state.items.push(item);
      },
    },
    queries: { items: (state) => state.items },
  });
type Journal = ReturnType<typeof named>;
const first = (messages: AsyncIterable<unknown>) => messages[Symbol.asyncIterator]().next();

async function started() {
  const program = { name: 'journal' };
  const service = new SimulatedService(() => named(program.name), { seed: 1, memberCount: 1 });
  const client = await service.connect<Journal>();
  await service.settled(client.add('a'));
  return { program, service, client, member: service.cluster.members[0]! };
}

describe('A client that reconnects', () => {
  for (const [name, code, message] of [
    ['audit', 'WRONG_SERVICE', /'journal'.*'audit'/],
    ['journal', 'WRONG_CLUSTER', /cluster \w{16} .* cluster \w{16}/],
  ] as const) {
    it(`fails calls with ${code} when its address has another owner`, async () => {
      const { program, service, client, member } = await started();
      let isLost = false;
      client.on('disconnected', () => (isLost = true));
      member.kill();
      member.wipe();
      await service.until('the client notices', () => isLost);
      program.name = name;
      service.cluster.start(0);
      const other = await service.connect<Journal>();
      await assert.rejects(service.settled(client.add('b')), { code, message, outcome: 'not applied' });
      assert.deepEqual(await service.settled(other.items()), []);
    });
  }

  it('resets subscribers and stored cursors on a new timeline, even if the topic has passed their number', async () => {
    const { service, client, member } = await started();
    const resets: TopicReset[] = [];
    const following = client.follow('items', { after: 0, onReset: (reset) => resets.push(reset) });
    const messages = following[Symbol.asyncIterator]();
    await service.settled(messages.next());
    const after = following.cursor!;
    assert.match(after, /^1~\w{16}\.\w{16}$/);
    await service.settled(client.add('unread'));
    assert.equal((await service.settled(first(client.follow('items', { after })))).value, 'unread');

    const position = member.commitPosition!;
    member.kill();
    const directory = MemberDirectory.ofCluster(member.host.process('operator').platform.files, CLUSTER_DIRECTORY);
    beginTimeline(directory, directory, position);
    service.cluster.start(0);
    await assert.rejects(service.settled(first(client.follow('items', { after }))), { code: 'TOPIC_RESET' });
    await service.settled(client.add('new'));
    assert.equal((await service.settled(messages.next())).value, 'new');
    assert.deepEqual(resets, [{ topic: 'items', from: after, to: following.cursor!.replace('3~', '2~') }]);
  });
});

describe('A subscriber with a number beyond the newest message', () => {
  it('is reset, also beside another subscriber of its topic', async () => {
    const { service, client } = await started();
    await service.settled(first(client.follow('items', { after: 0 })));
    await assert.rejects(service.settled(first(client.follow('items', { after: 5 }))), {
      code: 'TOPIC_RESET',
      message: /cursor 5 /,
    });
  });

  it('is not reset by a page that was in transit, or comes from a lagging standby', async () => {
    const topics = new FollowedTopics();
    const reader = new TopicReader({ after: 2 }, { wantMore() {}, end() {} });
    topics.follow('items', reader);
    topics.receive({ topic: 'items', firstNumber: 2, oldest: 1, newest: 1, messages: [] });
    topics.receive({ topic: 'items', firstNumber: 2, oldest: 1, newest: 3, messages: ['b', 'c'] });
    assert.equal((await first(reader)).value, 'c');
  });
});

it('puts the line that awaits a call into the stack of its Rejection', async () => {
  const { service, client } = await started();
  async function checkOut() {
    await client.add('');
  }
  await assert.rejects(service.settled(checkOut()), { code: 'EMPTY', stack: /checkOut .*timelines\.test\.[jt]s:\d+/ });
});
