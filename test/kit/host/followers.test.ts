import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ClientSession } from '../../../src/cluster/mod.ts';
import type { Egress } from '../../../src/kit/host/leader/egress.ts';
import { Followers } from '../../../src/kit/host/leader/followers.ts';
import { type TopicPage, Topics } from '../../../src/kit/host/machine/topics.ts';

/** Topics with messages of 30,000 bytes, of which two fit into a page, and clients that note the numbers they get. */
function publisher({ maxTopics = 10 } = {}) {
  const topics = new Topics({});
  const received: string[] = [];
  const egress = {
    identify() {},
    sendTopicMessages({ topic, firstNumber, messages }: TopicPage, sessions: Iterable<ClientSession>) {
      for (const { id } of sessions) {
        received.push(`${id} ${topic} ${messages.map((_, index) => firstNumber + index)}`.trim());
      }
    },
  } as unknown as Egress;
  const followers = new Followers(egress, maxTopics);
  return {
    followers,
    take: () => received.splice(0),
    follow: (id: number, topic: string, number = -1) => followers.follow(session(id), topic, number, topics),
    publish(topic: string, count = 1) {
      for (let i = 0; i < count; i++) {
        topics.publish(topic, new Uint8Array(30_000));
      }
      followers.publish(topics.takePublished(), topics);
    },
  };
}

const session = (id: number) => ({ id }) as ClientSession;

describe('clients that follow topics', () => {
  it('get earlier messages in pages that they ask for, and new ones by themselves from then on', () => {
    const { follow, publish, take } = publisher();
    publish('news', 5);
    assert.deepEqual(take(), []);
    follow(1, 'news', 0);
    publish('news');
    assert.deepEqual(take(), ['1 news 1,2']);
    follow(1, 'news', 2);
    follow(1, 'news', 4);
    assert.deepEqual(take(), ['1 news 3,4', '1 news 5,6']);
    publish('news', 5);
    publish('other');
    assert.deepEqual(take(), ['1 news 7,8', '1 news 9,10', '1 news 11']);
  });

  it('get nothing more of a topic that they leave, and of no topic after their session has ended', () => {
    const { followers, follow, publish, take } = publisher();
    for (const id of [1, 2, 3]) {
      follow(id, 'news');
      follow(id, 'sport');
    }
    take();
    followers.unfollow(session(1), 'news');
    followers.leave(session(2));
    publish('news');
    publish('sport');
    assert.deepEqual(take(), ['3 news 1', '1 sport 1', '3 sport 1']);
    followers.clear();
    publish('news');
    assert.deepEqual(take(), []);
  });

  it('get new messages only when they ask, if others follow as many topics as the service may have', () => {
    const { followers, follow, publish, take } = publisher({ maxTopics: 2 });
    follow(1, 'a');
    follow(1, 'b');
    follow(2, 'c');
    follow(2, 'a');
    take();
    for (const topic of ['a', 'b', 'c']) {
      publish(topic);
    }
    assert.deepEqual(take(), ['1 a 1', '2 a 1', '1 b 1']);
    followers.unfollow(session(1), 'b');
    follow(2, 'c', 1);
    publish('c');
    assert.deepEqual(take(), ['2 c', '2 c 2']);
  });
});
