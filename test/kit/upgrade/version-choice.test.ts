import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronError } from '../../../src/agrona/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { defineService } from '../../../src/kit/definition/mod.ts';
import type { Digest } from '../../../src/kit/host/machine/digest.ts';
import { appVersionOf, type CopyMessage, type ServiceThread } from '../../../src/kit/host/mod.ts';
import { hashOfDefinition } from '../../../src/kit/host/upgrade/definition-hash.ts';
import { VersionChoice } from '../../../src/kit/host/upgrade/version-choice.ts';
import { otherVersion, versionInLogOf, versionInTerm } from '../../../src/kit/host/upgrade/version-in-log.ts';

const NEXT = { nextVersion: 2, nextHash: 7 };

/** The choice of a leader of two members, whose copy says what the test puts into `messages`. */
function choiceWithCopy(hasRoomForCopy = true) {
  const messages: CopyMessage[] = [];
  const events: string[] = [];
  const copy = { ask: () => events.push('asked'), take: () => messages.shift(), close: () => events.push('closed') };
  const thread = { hasRoomForCopy, openCopy: () => copy } as unknown as ServiceThread;
  const choice = new VersionChoice(
    NEXT,
    () => [0, 1],
    thread,
    (reason) => events.push(reason),
  );
  let position = 0;
  const hear = (memberId: number, at = position) =>
    choice.hear({ ...NEXT, memberId, position: at } as Digest, position);
  const compare = (...members: number[]) => {
    choice.onCheck(++position);
    return members.map((id) => hear(id)).at(-1);
  };
  const say = (message: CopyMessage, nowNs = 0) => {
    messages.push(message);
    choice.poll(nowNs);
  };
  return { choice, events, hear, compare, say };
}

describe('The leader that chooses the version', () => {
  it('switches when its copy has migrated, and all members have shown the version once more', () => {
    const { choice, events, hear, compare, say } = choiceWithCopy();
    assert.deepEqual([compare(0), events], [false, []]);
    assert.equal(choice.facts.reason, 'members that have not shown that they have version 2: 1');
    assert.deepEqual([compare(0, 1), compare(0, 1), events], [false, false, ['asked']]);
    say({ kind: 'answer', answer: undefined, elapsedMs: 2500.4, errors: [] });
    assert.equal(compare(0), false);
    for (let count = 0; count < 8; count++) {
      compare(0);
    }
    assert.equal(hear(1, 4), false, 'a member that catches up sends old digests');
    assert.equal(compare(0, 1), true);
    assert.match(choice.announcement!.reason, /migrated to version 2, for about 2500 ms$/);
  });

  it('needs a comparison from after all members have shown the version, since one may have ended before the other began', () => {
    const choice = new VersionChoice(NEXT, () => [0, 1], undefined, assert.fail);
    const hear = (memberId: number, position: number) => choice.hear({ ...NEXT, memberId, position } as Digest, 25);
    choice.onCheck(10);
    choice.onCheck(20);
    assert.deepEqual([hear(0, 20), hear(1, 10), hear(1, 20)], [false, false, false]);
    choice.onCheck(30);
    assert.deepEqual([hear(0, 30), hear(1, 30)], [false, true]);
  });

  it('does not announce a short migration', () => {
    const { choice, compare, say } = choiceWithCopy();
    compare(0, 1);
    say({ kind: 'answer', answer: undefined, elapsedMs: 99, errors: [] });
    assert.equal(choice.announcement, undefined);
  });

  it('gives up without memory for a copy, when the copy ends, and when it takes too long', () => {
    const tries = [choiceWithCopy(false), choiceWithCopy(), choiceWithCopy()] as const;
    tries.forEach(({ compare }) => void compare(0, 1));
    tries[1].say({ kind: 'failed', errors: [new AeronError('THREAD_ENDED', 'its memory was full')] });
    tries[2].say({ kind: 'begins' }, 5e9);
    tries[2].choice.poll(35e9);
    assert.equal(tries[2].choice.hasFailed, false);
    tries[2].choice.poll(35e9 + 1);
    [/no memory for a copy/, /has ended: its memory was full/, /takes more than 30 s/].forEach((reason, index) => {
      const { choice, events, compare } = tries[index]!;
      assert.match(events.at(-1)!, reason);
      assert.deepEqual([compare(0, 1), choice.facts.stage], [false, 'stuck']);
    });
  });
});

describe('The version of a term', () => {
  const first = { version: 1 } as AnyService;
  const second = { version: 2, previous: first } as unknown as AnyService;

  it('is none for earlier releases if the leader has several, and has the major version 0', () => {
    assert.deepEqual([otherVersion(first, appVersionOf(second)), (appVersionOf(second) >> 16) & 0xff], [undefined, 0]);
  });

  it('is that of the log if the leader has several, and its newest one in a new log', () => {
    assert.equal(versionInTerm(versionInLogOf(1), appVersionOf(second), first), versionInLogOf(1));
    assert.equal(versionInTerm(0, appVersionOf(second), undefined), versionInLogOf(2));
  });

  it('stays the new one under a leader that was elected without it, and ends at the switch', () => {
    assert.equal(versionInTerm(versionInLogOf(2), appVersionOf(first), second), versionInLogOf(2));
    assert.equal(versionInTerm(versionInLogOf(2), appVersionOf(first), undefined), versionInLogOf(1));
  });
});

describe('The definition that a member shows', () => {
  it('counts for eight comparisons, and is reported once if it is another one', () => {
    const { choice, events, compare } = choiceWithCopy();
    compare(0);
    const other = { ...NEXT, nextHash: 8, memberId: 1, position: 1 } as Digest;
    assert.equal(choice.hear(other, 1), false);
    for (let count = 1; count < 8; count++) {
      compare(0);
    }
    assert.deepEqual([choice.facts, events.length], [{ version: 2, stage: 'stuck', reason: events[0] }, 1]);
    compare(0);
    assert.equal(choice.facts.stage, 'waiting');
  });

  it('differs with the text of any function, and with limits and histories', () => {
    const base = defineService({ name: 'a', state: () => ({}), commands: {} });
    const changes = [() => 1, () => 2].flatMap((handle, n) => [
      { state: handle },
      { commands: { a: handle } },
      { queries: { a: { handle } } },
      { timers: { a: handle } },
      { migrate: { 1: handle } },
      { topics: { a: { history: n } } },
      { limits: { maxTimers: n } },
    ]);
    assert.equal(
      new Set(changes.map((change) => hashOfDefinition({ ...base, ...change } as never))).size,
      changes.length,
    );
  });
});
