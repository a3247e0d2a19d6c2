import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { History, Topics } from '../../../src/kit/host/machine/topics.ts';

const text = (message: Uint8Array) => String.fromCharCode(...message);
const bytes = (message: string) => Uint8Array.from(message, (it) => it.charCodeAt(0));

function published(count: number, history: number): Topics {
  const topics = new Topics({ news: { history } });
  for (let number = 1; number <= count; number++) {
    topics.publish('news', bytes(`${number}`));
  }
  return topics;
}

describe('the history of a service topic', () => {
  it('contains the last messages with their numbers', () => {
    for (let count = 0; count < 20; count++) {
      const { messages, firstNumber, oldest, newest } = published(count, 3).page('news', 0, 1000);
      const expected = [count - 2, count - 1, count].filter((number) => number > 0);
      assert.deepEqual(messages.map(text), expected.map(String));
      assert.deepEqual([firstNumber, oldest, newest], [Math.max(1, count - 2), Math.max(1, count - 2), count]);
    }
  });

  it('is sent in pages of at least one message', () => {
    const topics = published(5, 10);
    const page = (number: number, length: number) => topics.page('news', number, length).messages.map(text).join('');
    assert.equal(page(1, 2), '23');
    assert.equal(page(1, 0), '2');
    assert.equal(page(4, 100), '5');
    assert.equal(page(5, 100), '');
    assert.equal(page(-1, 100), '');
  });

  it('begins after the newest message for a client that wants only new ones', () => {
    assert.equal(published(5, 10).page('news', -1, 100).firstNumber, 6);
    assert.equal(published(0, 10).page('unheard', -1, 100).firstNumber, 1);
  });

  it('lists topics with new messages once', () => {
    const topics = published(5, 10);
    assert.deepEqual([...topics.takePublished()], [['news', 0]]);
    topics.publish('news', bytes('6'));
    assert.deepEqual([...topics.takePublished()], [['news', 5]]);
    assert.deepEqual([...topics.takePublished()], []);
  });

  it('can be restored from its messages', () => {
    const history = new History(7, [bytes('6'), bytes('7')]);
    history.add(bytes('8'), 2);
    assert.deepEqual([history.oldest, history.newest, ...history.messages.map(text)], [7, 8, '7', '8']);
  });
});
