import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type NotedDatagram, SocketAddress, StandInNotes } from '../../src/platform/mod.ts';

const TO = SocketAddress.of('fe80::1%3', 4000);

/** A socket, as far as the notes look at it. */
function socket(descriptor: number) {
  return { descriptor, localAddress: SocketAddress.of('10.0.0.1', 5000) };
}

function note(notes: StandInNotes, descriptor: number, isAnew = false): void {
  const { buffer } = Uint8Array.of(9, descriptor, descriptor);
  notes.note(isAnew, () => notes.add(socket(descriptor), { arrayBuffer: buffer, byteOffset: 0 }, 1, 2, TO));
}

/** What the other thread reads. */
function read({ shared }: StandInNotes): NotedDatagram[] {
  const datagrams: NotedDatagram[] = [];
  new StandInNotes(shared).read((datagram) => datagrams.push({ ...datagram, bytes: datagram.bytes.slice() }));
  return datagrams;
}

describe('The notes for the stand-in thread of a driver', () => {
  it('contain datagrams with their sockets and addresses, until they are replaced', () => {
    const notes = new StandInNotes();
    note(notes, 3);
    note(notes, 4);
    const from = SocketAddress.of('10.0.0.1', 0);
    assert.deepEqual(read(notes), [
      { descriptor: 3, from, to: TO, bytes: Uint8Array.of(3, 3) },
      { descriptor: 4, from, to: TO, bytes: Uint8Array.of(4, 4) },
    ]);
    note(notes, 5, true);
    assert.deepEqual(
      read(notes).map(({ descriptor }) => descriptor),
      [5],
    );
  });

  it('contain no datagrams for a socket that is about to be closed, as its descriptor may be reused', () => {
    const notes = new StandInNotes();
    note(notes, 3);
    note(notes, 4);
    notes.forget(socket(3));
    assert.deepEqual(
      read(notes).map(({ descriptor }) => descriptor),
      [4],
    );
  });

  it('can be changed after the stand-in thread has died while it read them', () => {
    const notes = new StandInNotes();
    note(notes, 3);
    // As long as this function runs, the reader does not go on, like a dead one.
    new StandInNotes(notes.shared).read(() => note(notes, 4, true));
    assert.deepEqual(
      read(notes).map(({ descriptor }) => descriptor),
      [4],
    );
  });

  it('contain the latest message of each publication, until they are cleared', () => {
    const notes = new StandInNotes();
    notes.say(1, 108, Uint8Array.of(1, 2, 3), 3);
    notes.say(2, 108, Uint8Array.of(4), 1);
    notes.say(1, 108, Uint8Array.of(5, 6), 2);
    assert.deepEqual(notes.messageFor(1, 108), Uint8Array.of(5, 6));
    assert.deepEqual(notes.messageFor(2, 108), Uint8Array.of(4));
    assert.equal(notes.messageFor(1, 109), undefined);
    notes.hush();
    assert.equal(notes.messageFor(1, 108), undefined);
  });

  it('have room for 10,000 datagrams of 68 bytes beside 32 messages of 116 bytes', () => {
    const notes = new StandInNotes();
    const bytes = Uint8Array.from({ length: 160 }, (_, i) => i);
    const from = SocketAddress.of('fe80::2%5', 0);
    const sessions = [...Array(32).keys()];
    for (const sessionId of [...sessions, 0].reverse()) {
      notes.say(sessionId, 108, bytes.subarray(sessionId), 116);
    }
    const add = (descriptor: number, length: number) =>
      notes.add({ descriptor, localAddress: from }, { arrayBuffer: bytes.buffer, byteOffset: 2 }, 1, length, TO);
    const isOpen = [notes.isOpen];
    notes.note(false, () => {
      isOpen.push(notes.isOpen);
      add(1, 69);
      for (let i = 0; i <= 10_000; i++) {
        add(i < 9_999 ? 0 : i, 68);
      }
    });
    notes.forget(socket(0));
    assert.deepEqual([...isOpen, notes.isOpen, notes.datagramCount], [false, true, false, 10_000]);
    assert.deepEqual(read(notes), [{ descriptor: 9_999, from, to: TO, bytes: bytes.slice(3, 71) }]);
    assert.deepEqual(
      sessions.map((id) => notes.messageFor(id, 108)),
      sessions.map((id) => bytes.slice(id, id + 116)),
    );
  });

  it('are not read any further when the thread runs again', () => {
    const notes = new StandInNotes();
    note(notes, 3);
    note(notes, 4);
    notes.read(() => notes.beat());
    assert.equal(notes.beats, 1);
  });

  it('make a change wait only while they are read, and for a second at most', (test) => {
    const notes = new StandInNotes();
    note(notes, 3);
    let sleptMs = 0;
    const { wait } = Atomics;
    test.after(() => Object.assign(Atomics, { wait }));
    Reflect.set(Atomics, 'wait', (words: Int32Array, index: number, value: number, timeoutMs: number) => {
      sleptMs += words[index] === value ? timeoutMs : 0;
      assert(sleptMs <= 1000);
    });
    for (const change of [
      () => notes.note(false, () => {}),
      () => notes.forget(socket(9)),
      () => notes.say(1, 1, Uint8Array.of(1), 1),
      () => notes.hush(),
    ]) {
      sleptMs = 0;
      read(notes);
      change();
      change();
      assert.equal(sleptMs, 0);
      notes.read(change);
      assert.equal(sleptMs, 1000);
    }
  });

  it('let the stand-in rest until it is ended', () => {
    const notes = new StandInNotes();
    note(notes, 3);
    notes.beat();
    notes.read(() => assert.equal(notes.rest(0), true));
    notes.end();
    assert.equal(notes.rest(0), false);
  });
});
