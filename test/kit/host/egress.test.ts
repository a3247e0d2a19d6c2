import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { type ClientSession, type Cluster, ClusterRole } from '../../../src/cluster/mod.ts';
import type { TopicMessages } from '../../../src/kit/client/followed-topics.ts';
import { receive, type ServiceMessages } from '../../../src/kit/client/messages.ts';
import { MessageHeaderDecoder, ResultsDecoder } from '../../../src/kit/codecs/mod.ts';
import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { Egress } from '../../../src/kit/host/leader/egress.ts';
import { failureOf, rejectionOf, resultOf, shortened } from '../../../src/kit/host/machine/outcome-encoding.ts';
import { OutcomeList } from '../../../src/kit/host/machine/outcome-list.ts';
import { AeronError } from '../../../src/platform/mod.ts';

const MILLISECOND_NS = 1_000_000;

/** A cluster whose clock moves when the service waits, and a client with short term buffers. */
function connected({ maxLength = 1000, isSlow = () => false }: { maxLength?: number; isSlow?: () => boolean } = {}) {
  const waited = { ns: 0 };
  const cluster = {
    role: ClusterRole.LEADER,
    idleStrategy: { idle: () => void (waited.ns += MILLISECOND_NS / 10) },
    aeron: { context: { platform: { clock: { nanoTime: () => waited.ns } } } },
  } as unknown as Cluster;
  const received: string[] = [];
  const session = {
    offer(buffer: AtomicBuffer, _offset: number, length: number) {
      if (length > maxLength) {
        throw new AeronError('MESSAGE_TOO_LONG', `${length} bytes`);
      }
      if (isSlow()) {
        return -2;
      }
      received.push(described(buffer));
      return 1;
    },
  } as unknown as ClientSession;
  const egress = new Egress(cluster);
  const answer = (...outcomes: Uint8Array[]) => egress.sendResults(7, 1, OutcomeList.of(...outcomes), session);
  return { egress, session, answer, received, waited };
}

function described(buffer: AtomicBuffer): string {
  const header = new MessageHeaderDecoder();
  const results = new ResultsDecoder();
  if (results.wrapAndApplyHeader(buffer, 0, header)) {
    const payload = new Uint8Array(results.payloadLength());
    results.getPayload(payload);
    const outcomes = (decode(payload) as [number, string?][]).map(
      ([outcome, value]) => `${outcome}${value?.[0] ?? ''}`,
    );
    return `${results.firstSequence()}: ${outcomes}`;
  }
  let page!: TopicMessages;
  receive(buffer.u8, { onTopicMessages: (received) => void (page = received) } as ServiceMessages);
  const letters = page.messages.map((message) => (typeof message === 'string' ? message[0] : '?'));
  return `${page.firstNumber} of ${page.oldest}..${page.newest}: ${letters}`;
}

const text = (letter: string, length: number) => letter.repeat(length);

describe('answers of a service', () => {
  it('are split into several messages when one would be too long for the client', () => {
    const { answer, received } = connected();
    answer(...[...'abcd'].map((letter) => resultOf(text(letter, 400))));
    assert.deepEqual(received, ['1: 0a,0b', '3: 0c,0d']);
  });

  it('share messages of up to 64 KiB, whatever the client would take', () => {
    const { answer, received } = connected({ maxLength: 1_000_000 });
    answer(...[...'abcde'].map((letter) => resultOf(text(letter, letter === 'e' ? 100_000 : 20_000))));
    assert.deepEqual(received, ['1: 0a,0b,0c', '4: 0d', '5: 0e']);
  });

  it('are not shortened for any other error of the session', () => {
    const isSlow = () => {
      throw new AeronError('CLOSED', 'the session is closed');
    };
    assert.throws(() => connected({ isSlow }).answer(resultOf('a')), { code: 'CLOSED' });
  });

  it('have an unknown outcome when a single result is too long for the client', () => {
    const { answer, received } = connected();
    answer(resultOf(text('a', 100)), resultOf(text('b', 2000)), resultOf(text('c', 100)));
    assert.deepEqual(received, ['1: 0a', '2: 3', '3: 0c']);
  });

  it('keep the code of a rejection when its details are too long for the client', () => {
    const { answer, received } = connected();
    const long = text('b', 2000);
    answer(rejectionOf('NO', long), failureOf('BAD', long), rejectionOf(long, undefined));
    assert.deepEqual(received, ['1: 2NO', '2: 2BAD', `3: 2${long.slice(0, 100)}`]);
  });

  it('do not make the service wait for a client under back pressure', () => {
    let isSlow = true;
    const { answer, egress, received, session, waited } = connected({ isSlow: () => isSlow });
    egress.sendResumeFrom(7, 1, session);
    for (let i = 0; i < 1000; i++) {
      answer(resultOf('a'));
    }
    assert.equal(waited.ns, 0);
    isSlow = false;
    answer(resultOf('a'));
    assert.deepEqual(received, ['1: 0a']);
  });
});

describe('many calls in one message', () => {
  it('let the other components of the member run in between when they take long', () => {
    const pausesOf = (callNs: number) => {
      const { egress, waited } = connected();
      for (let i = 0; i < 1000; i++) {
        waited.ns += callNs;
        egress.pause();
      }
      return (waited.ns - 1000 * callNs) / (MILLISECOND_NS / 10);
    };
    assert.equal(pausesOf(MILLISECOND_NS / 200), 0);
    assert.equal(pausesOf(MILLISECOND_NS / 10), 7);
    assert.equal(pausesOf(MILLISECOND_NS / 2), 31);
  });
});

describe('topic messages to clients', () => {
  it('may be longer than all that was sent before', () => {
    const { egress, session, received } = connected({ maxLength: 1_000_000 });
    egress.sendTopicMessages(
      { topic: 'news', firstNumber: 1, oldest: 1, newest: 1, messages: [encode(text('a', 50_000))] },
      [session],
    );
    assert.deepEqual(received, ['1 of 1..1: a']);
  });

  it('are split for clients with short term buffers, and only one that is too long by itself is left out', () => {
    const short = connected();
    const long = connected({ maxLength: 100_000 });
    const messages = [encode(text('a', 400)), encode(text('b', 2000)), encode(text('c', 400))];
    const page = { topic: 'news', firstNumber: 5, oldest: 2, newest: 7, messages };
    short.egress.sendTopicMessages(page, [short.session, long.session]);
    assert.deepEqual(long.received, ['5 of 2..7: a,b,c']);
    assert.deepEqual(short.received, ['5 of 2..7: a', '6 of 2..7: ?', '7 of 2..7: c']);
  });
});

describe('a message to a client', () => {
  /** Each idle step takes a millisecond. The session refuses the first offers. */
  function sending(refusals = 0) {
    let nowNs = 1e9;
    const offers: Uint8Array[] = [];
    const idleStrategy = { idle: (workCount: number) => (nowNs += workCount === 0 ? 1e6 : 1e3) };
    const aeron = { context: { platform: { clock: { nanoTime: () => nowNs } } } };
    const egress = new Egress({ role: ClusterRole.LEADER, idleStrategy, aeron } as never);
    const offer = (buffer: AtomicBuffer, offset: number, length: number) =>
      offers.push(buffer.copyBytes(offset, length)) > refusals ? 1 : -2;
    const send = (...lengths: number[]) => {
      const outcomes = new OutcomeList();
      for (const length of lengths) {
        outcomes.add(new Uint8Array(length));
      }
      egress.sendResults(1, 1, outcomes, { offer } as never);
      return offers;
    };
    return { egress, offer, offers, send };
  }

  it('is followed by the next one only if it was taken', () => {
    const [first, second] = sending().send(65_535, 1, 1);
    assert.notEqual(second, undefined);
    assert.deepEqual(sending(1).send(65_535, 1, 1), [first]);
    assert.equal(sending().send(65_535, 1).length, 1);
  });

  it('is complete with any length, also that with the names of a large service', () => {
    assert(sending().send(4090)[0]!.length > 4096);
    const { egress, offer, offers } = sending();
    egress.sendOpened(1, 1, { commands: { ['x'.repeat(9000)]: 1 }, queries: {} } as never, { offer } as never);
    assert(offers[0]!.length > 9000);
  });

  it('keeps the beginning of a failure that is too long, and the length of a result', () => {
    assert.deepEqual(decode(shortened(failureOf('C'.repeat(200), 't'.repeat(792)))), [
      2,
      ['C'.repeat(100), `${'t'.repeat(300)}... (1000 bytes, more than this client takes)`],
    ]);
    assert.deepEqual(decode(shortened(resultOf('abc'))), [3, 6]);
  });
});
