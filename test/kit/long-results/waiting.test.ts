import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { describe, it } from 'node:test';
import { KIB, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ResultTransfers } from '../../../src/kit/client/result-transfers.ts';
import { acceptingPieces, decode, type LongResult, OutcomeCode, RELEASE } from '../../../src/kit/encoding/mod.ts';
import { HeapWatch } from '../../../src/kit/host/leader/heap-watch.ts';
import { LongResults } from '../../../src/kit/host/leader/long-results.ts';
import type { Question } from '../../../src/kit/host/machine/answers.ts';
import { resultOf } from '../../../src/kit/host/mod.ts';
import { LongReplies } from '../../../src/kit/http/long-replies.ts';
import { SocketServer } from '../../../src/kit/http/socket-server.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';
import { bytesOf, type library, MIB } from './library.ts';
import { assertBytes, simulatedLibrary } from './simulated-library.ts';

const LONG = resultOf(new Uint8Array(15 * MIB));

const sessionOf = (id: number) => ({ id, responseChannel: acceptingPieces('aeron:udp?term-length=1m') });

/** The long results of a leader, without a cluster. */
class Leader {
  readonly world = new SimulatedWorld({ seed: 1 });
  readonly pieces: Array<[id: number, offset: number, piece: Uint8Array]> = [];
  readonly results = new LongResults<ReturnType<typeof sessionOf>>({
    platform: this.world.host('leader').process('member').platform,
    isAnswering: () => true,
    lackOfMemory: () => undefined,
    sendPiece: (id, offset, piece) => this.pieces.push([id, offset, piece]),
  });
  #sequence = 0;

  /** @throws Error with the text of a refusal */
  hold(sessionId: number, outcome = LONG): LongResult {
    const caller = { clientId: 1, principal: new Uint8Array() };
    const question: Question = { name: 'bytes', input: 0, caller, sequence: ++this.#sequence };
    const [code, value] = decode(this.results.hold(question, outcome, sessionOf(sessionId))) as [number, LongResult];
    if (code === OutcomeCode.FAILURE) {
      throw new Error(value.join(': '));
    }
    return value;
  }
}

describe('Long results that wait on the leader', () => {
  it('are limited for each client and for all, until one is released or a client leaves', () => {
    const leader = new Leader();
    const [[id]] = [1, 1, 1, 1].map((session) => leader.hold(session)) as [LongResult];
    assert.throws(() => leader.hold(1), /MEMORY_FULL: .* for this client, and the limit is 67108864. Ask again later/);
    for (const session of [2, 2, 3, 3]) {
      leader.hold(session);
    }
    assert.throws(() => leader.hold(4), /MEMORY_FULL: .* for all clients, and the limit is 134217728. Ask again later/);
    leader.results.serve([[id, RELEASE]], sessionOf(1));
    leader.hold(1);
    leader.results.leave(2);
    leader.hold(4);
    assert.equal(leader.results.length, 7 * LONG.length);
  });

  it('do not include those that fit a long message, which were never refused', () => {
    const { results } = new Leader();
    const session = { id: 1, responseChannel: acceptingPieces('aeron:udp?term-length=4m') };
    assert.deepEqual([results.isTooLong(500 * KIB, session), results.isTooLong(512 * KIB, session)], [false, true]);
  });

  it('are dropped when their client has requested nothing for ten seconds', () => {
    const leader = new Leader();
    const [[stalled], [slow]] = [leader.hold(1), leader.hold(2)];
    leader.world.run(9 * SECOND_NS);
    leader.results.serve([[slow, 0]], sessionOf(2));
    leader.world.run(2 * SECOND_NS);
    leader.hold(3);
    leader.results.serve([[stalled, 0]], sessionOf(1));
    leader.results.serve([[slow, 0]], sessionOf(2));
    assert.deepEqual(
      leader.pieces.map(([, , piece]) => piece.length > 0),
      [true, false, true],
    );
    assert.equal(leader.results.length, 2 * LONG.length);
  });

  it('belong to their session, and survive malformed requests', () => {
    const leader = new Leader();
    const [id] = leader.hold(1);
    leader.results.serve([[id, 0], [id, RELEASE], null, [id], [id, -2], [id, 0.5], ['a', 0]], sessionOf(2));
    assert.deepEqual(leader.pieces, [[id, 0, new Uint8Array()]]);
    assert.equal(leader.results.length, LONG.length);
  });

  it('give way before the memory counts as full', () => {
    const leader = new Leader();
    leader.hold(1);
    const heap = {
      get share() {
        return leader.results.length > 0 ? 0.95 : 0.7;
      },
      collect() {},
    };
    const watch = new HeapWatch(heap, () => leader.results.clear());
    watch.poll(0, { dataLength: 1000 });
    assert.deepEqual([watch.isFull, leader.results.length], [false, 0]);
  });

  it('are refused while the process lacks memory, and freed when their caller gives up', async () => {
    const asked: number[] = [];
    let lack: string | undefined = 'it needs about 20 MiB, and 3 MiB are free';
    const lackOfMemory = (length = 0) => (asked.push(length) > 0 ? lack : undefined);
    const site = simulatedLibrary({ heap: { share: 0, collect() {}, lackOfMemory } });
    const client = await site.connect<typeof library>();
    await assert.rejects(site.settled(client.bytes(5 * MIB)), {
      code: 'MEMORY_FULL',
      outcome: 'not applied',
      message: /5242888 bytes of the result of query 'bytes' .*3 MiB are free. Ask again later, or for less at a time/,
    });
    assertBytes(await site.settled(client.bytes(200 * KIB)), 0, 200 * KIB);

    lack = undefined;
    await assert.rejects(site.settled(client.bytes(5 * MIB, { deadline: 20 })), { code: 'CALL_TIMEOUT' });
    await site.world.settleUntil(() => false, SECOND_NS);
    // The leader measures its memory only while several megabytes wait.
    assertBytes(await site.settled(client.bytes(200 * KIB)), 0, 200 * KIB);
    assert.equal(asked.length, 2);
  });
});

describe('A gateway whose client reads no more', () => {
  it('ends a long response after a minute, which makes room for the next', () => {
    const replies = new LongReplies();
    const text = { length: 100 * MIB } as string;
    const newResponse = () => {
      const socket = new Socket();
      return Object.assign(socket, { destroy: () => socket.emit('close') });
    };
    const stalled = newResponse();
    assert.equal(replies.admit(text, stalled as never), undefined);
    assert.equal(replies.admit(text, newResponse() as never)?.code, 'GATEWAY_BUSY');
    assert.equal(stalled.timeout, 60_000);
    stalled.emit('timeout');
    assert.equal(replies.admit(text, newResponse() as never), undefined);
  });

  it('ends a WebSocket that holds more than 256 MiB, even if it is the only one', () => {
    const server = new SocketServer(
      { settings: { maxWaitingLength: 32 * MIB }, onDrain() {} } as never,
      assert.ifError,
    );
    let isOpen = true;
    const connection = { terminate: () => (isOpen = false) };
    const isOpenWith = (length: number) => {
      server.onHeld(connection as never, length);
      return isOpen;
    };
    assert.deepEqual([255 * MIB, 260 * MIB].map(isOpenWith), [true, false]);
  });
});

describe('The transfer of a long result', () => {
  const query = { clientId: 1, sequence: 1 };

  function start() {
    const leader = new Leader();
    const events: Array<Uint8Array | 'lost' | undefined> = [];
    const transfers = new ResultTransfers({
      isAwaited: () => true,
      onEnd: (_, outcome) => events.push(outcome),
      onLost: () => events.push('lost'),
    });
    const outcome = resultOf(bytesOf(0, MIB));
    const announcement = leader.hold(1, outcome);
    const exchange = (isLost = (_offset: number) => false) => {
      for (let requests = transfers.take(); requests !== undefined; requests = transfers.take()) {
        leader.results.serve(
          requests.map((request) => decode(request)),
          sessionOf(1),
        );
        for (const piece of leader.pieces.splice(0).filter(([, offset]) => !isLost(offset))) {
          transfers.onPiece(...piece);
        }
      }
    };
    transfers.onAnnounced(query, announcement);
    return { leader, events, transfers, outcome, announcement, exchange };
  }

  it('starts again after any one piece was lost, and then releases the result', () => {
    for (let piece = 0; piece < 9; piece++) {
      const { leader, events, transfers, outcome, announcement, exchange } = start();
      exchange((offset) => offset === piece * announcement[2]);
      transfers.check();
      assert.equal(events.length, 0);
      transfers.check();
      transfers.onAnnounced(query, announcement);
      exchange();
      assert.deepEqual(events, ['lost', outcome]);
      assert.equal(leader.results.length, 0);
    }
  });

  it('takes no piece of another run of its query', () => {
    const { events, transfers, outcome, announcement, exchange } = start();
    const [id, , pieceLength] = announcement;
    const requests = transfers.take()!;
    assert.equal(transfers.onPiece(id + 1, 0, new Uint8Array(pieceLength)), false);
    assert.equal(requests.length, 4);
    transfers.clear();
    transfers.onAnnounced(query, announcement);
    exchange();
    assert.deepEqual(events, [outcome]);
  });

  it('has its query repeated at once if the leader has dropped the result', () => {
    const { leader, events, exchange } = start();
    leader.results.clear();
    exchange();
    assert.deepEqual(events, ['lost']);
  });
});
