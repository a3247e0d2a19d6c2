import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, CountersDescriptor } from '../../../../src/agrona/internal.ts';
import { type Aeron, Publication, RegistrationError } from '../../../../src/client/mod.ts';
import { PublishedSessionResponse } from '../../../../src/cluster/consensus/clients/session-response.ts';
import { ErrorCode, NameLimit } from '../../../../src/protocol/internal.ts';

const COUNTER_ID = 3;
const PUBLICATION_ID = 42;
const SESSION_ID = 9;

/** A response that uses a driver which answers as the test tells it to. */
class ResponseUnderTest {
  /** The resources that the driver was asked for, in their order. */
  readonly asked: string[] = [];
  /** The answers of the driver to requests for the publication. The last one is repeated. */
  answers: (ErrorCode | 'ready')[] = ['ready'];
  value = -1;
  label = '';
  /** The resources that the driver was told to remove. */
  readonly removed: string[] = [];
  readonly valuesBuffer = AtomicBuffer.allocate(1024);
  readonly response: PublishedSessionResponse;

  constructor(channel = 'aeron:udp?endpoint=10.0.0.2:9000', strangersNames = new NameLimit({ nanoTime: () => 0 })) {
    this.response = new PublishedSessionResponse({
      aeron: {
        countersReader: { valuesBuffer: this.valuesBuffer },
        asyncAddCounter: (_typeId: number, label: string) => {
          this.label = label;
          return this.asked.push('counter');
        },
        asyncAddPublication: () => this.asked.push('publication'),
        asyncRemovePublication: (id: number) => this.removed.push(this.asked[id - 1]!),
        asyncRemoveCounter: (id: number) => this.removed.push(this.asked[id - 1]!),
        getPublication: () => this.#publication(),
        getCounter: () => ({
          id: COUNTER_ID,
          setRelease: (value: number) => {
            this.value = value;
          },
        }),
      } as unknown as Aeron,
      clusterId: 0,
      sessionId: SESSION_ID,
      sessionInfo: 'name=\x1b[2J',
      channel,
      streamId: 102,
      strangersNames,
    });
  }

  get referenceId(): number {
    return this.valuesBuffer.getInt64(
      CountersDescriptor.counterOffset(COUNTER_ID) + CountersDescriptor.REFERENCE_ID_OFFSET,
    );
  }

  #publication() {
    const answer = this.answers.shift() ?? 'ready';
    if (answer !== 'ready') {
      throw new RegistrationError(1, answer, 'no');
    }
    return {
      registrationId: PUBLICATION_ID,
      isConnected: true,
      availableWindow: 4096,
      offer: (_buffer: AtomicBuffer, _offset: number, length: number) => {
        if (length > 1024) {
          throw new Error('longer than maxMessageLength');
        }
        return length;
      },
    };
  }
}

describe('the response channel of a cluster session', () => {
  it('has a counter that shows session and publication', () => {
    const under = new ResponseUnderTest();
    under.response.connect();
    assert.deepEqual(under.asked, ['counter', 'publication']);
    assert.equal(under.response.poll(), 'ready');
    assert.equal(under.value, SESSION_ID);
    assert.equal(under.referenceId, PUBLICATION_ID);
    assert.equal(under.label, 'cluster-session: name=\\x1b[2J - clusterId=0');
  });

  it('leaves nothing in the driver when it is closed, and can be opened again', () => {
    const { response, removed, asked } = new ResponseUnderTest();
    for (const times of [1, 2]) {
      response.connect();
      response.connect();
      assert.equal(response.poll(), 'ready');
      assert.deepEqual([response.isConnected, response.availableWindow], [true, 4096]);
      response.close();
      response.close();
      assert.deepEqual([asked.length, removed.toSorted()], [2 * times, asked.toSorted()]);
      assert.equal(response.isConnected, false);
      assert.equal(response.offer(AtomicBuffer.allocate(8), 0, 8), Publication.NOT_CONNECTED);
    }
  });

  it('fails at a message that is too long for its channel, and works again after it was closed', () => {
    const { response } = new ResponseUnderTest();
    const message = AtomicBuffer.allocate(2048);
    response.connect();
    response.poll();
    assert.equal(response.offer(message, 0, 1024), 1024);
    assert.equal(response.offer(message, 0, 2048), Publication.NOT_CONNECTED);
    assert.equal(response.poll(), 'failed');
    response.close();
    response.connect();
    assert.equal(response.poll(), 'ready');
  });

  it('waits while many host names of unauthenticated clients are being resolved', () => {
    let nowNs = 0;
    const names = new NameLimit({ nanoTime: () => nowNs });
    const strangers = Array.from({ length: 9 }, (_, i) => {
      return new ResponseUnderTest(`aeron:udp?endpoint=stranger-${i}:9000`, names);
    });
    for (const [i, { response }] of strangers.entries()) {
      response.connect(`10.0.0.${i}`);
    }
    const last = strangers.at(-1)!;
    assert.deepEqual(last.asked, []);
    assert.equal(last.response.poll(), 'pending');

    const known = new ResponseUnderTest('aeron:udp?endpoint=known:9000', names);
    known.response.connect();
    const numeric = new ResponseUnderTest('aeron:udp?endpoint=[::1]:9000', names);
    numeric.response.connect('10.0.0.1');
    assert.deepEqual([known.response.poll(), numeric.response.poll()], ['ready', 'ready']);

    strangers[0]!.response.close();
    assert.equal(last.response.poll(), 'pending', 'the lookup continues although one client has gone');
    assert.equal(strangers[1]!.response.poll(), 'ready');
    assert.equal(last.response.poll(), 'ready');

    const another = new ResponseUnderTest('aeron:udp?endpoint=stranger-10:9000', names);
    another.response.connect('10.0.0.10');
    nowNs = 60_000_000_000;
    assert.equal(another.response.poll(), 'ready', 'no system tries for so long');
  });

  it('waits only for the host names of clients on the same host', () => {
    const names = new NameLimit({ nanoTime: () => 0 });
    const [first, second, third, other] = ['a', 'b', 'c', 'd'].map(
      (name) => new ResponseUnderTest(`aeron:udp?control=${name}:9000|control-mode=dynamic`, names).response,
    );
    for (const response of [first!, second!, third!]) {
      response.connect('10.0.0.1');
    }
    other!.connect('10.0.0.2');
    assert.deepEqual([third!.poll(), other!.poll()], ['pending', 'ready']);
    assert.equal(first!.poll(), 'ready');
    assert.equal(third!.poll(), 'ready');
  });

  it('is added again while its address is still being closed, and fails at other errors', () => {
    const under = new ResponseUnderTest();
    under.answers = [ErrorCode.RESOURCE_TEMPORARILY_UNAVAILABLE, 'ready'];
    under.response.connect();
    assert.equal(under.response.poll(), 'pending');
    assert.equal(under.response.poll(), 'ready');
    assert.deepEqual(under.asked, ['counter', 'publication', 'publication']);

    const refused = new ResponseUnderTest();
    refused.answers = [ErrorCode.INVALID_CHANNEL];
    refused.response.connect();
    assert.equal(refused.response.poll(), 'failed');
    assert.equal((refused.response.failure as RegistrationError).code, 'INVALID_CHANNEL');
  });
});
