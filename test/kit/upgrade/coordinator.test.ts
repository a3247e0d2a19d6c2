import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { AeronError } from '../../../src/agrona/mod.ts';
import { hashOfDefinition } from '../../../src/kit/code/definition/definition-hash.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { defineService } from '../../../src/kit/definition/mod.ts';
import type { Digest } from '../../../src/kit/host/machine/digest.ts';
import { appVersionOf } from '../../../src/kit/host/mod.ts';
import { Agreement } from '../../../src/kit/host/switch/agreement.ts';
import { otherVersion, versionInLogOf, versionInTerm } from '../../../src/kit/host/switch/version-in-log.ts';
import { HostedService, PlayedThread } from '../host/hosted-service.ts';

const NEXT = { nextVersion: 2, nextHash: 7 };

function agreementOfTwo() {
  const events: string[] = [];
  const choice = new Agreement(
    NEXT,
    () => [0, 1],
    (reason) => events.push(reason),
  );
  let position = 0;
  const hear = (memberId: number, at = position) =>
    choice.hear({ ...NEXT, memberId, position: at } as Digest, position);
  const compare = (...members: number[]) => {
    choice.onCheck(++position);
    return members.map((id) => hear(id)).at(-1);
  };
  return { choice, events, hear, compare };
}

describe('The members agree on a version', () => {
  it('when all have shown it twice', () => {
    const { choice, hear, compare } = agreementOfTwo();
    assert.equal(compare(0), undefined);
    assert.equal(choice.facts.reason, 'members that have not shown that they have version 2: 1');
    assert.equal(compare(0, 1), 'shown');
    for (let count = 0; count < 10; count++) {
      assert.equal(compare(0), undefined);
    }
    assert.equal(hear(1, 4), undefined, 'a member that catches up sends old digests');
    assert.equal(compare(0, 1), 'agreed');
  });

  it('only in a comparison from after all have shown it, since one may have ended before the other began', () => {
    const choice = new Agreement(NEXT, () => [0, 1], assert.fail);
    const hear = (memberId: number, position: number) => choice.hear({ ...NEXT, memberId, position } as Digest, 25);
    choice.onCheck(10);
    choice.onCheck(20);
    assert.deepEqual([hear(0, 20), hear(1, 10), hear(1, 20)], [undefined, 'shown', 'shown']);
    choice.onCheck(30);
    assert.deepEqual([hear(0, 30), hear(1, 30)], [undefined, 'agreed']);
  });
});

describe('The leader of an upgrade with previous', () => {
  const first = defineService({
    name: 'bank',
    state: () => ({ rows: [] as object[] }),
    commands: { add: (state, row: object) => state.rows.push(row) },
  });
  const second = {
    ...first,
    version: 2,
    previous: first,
    stateSchema: z.object({ rows: z.array(z.object({ funds: z.number() })) }),
  };
  const MISMATCH = /stays at version 1: .*state\.rows\[0\]\.funds does not match stateSchema.*in migrate\[1\]/;

  function inTrial(thread?: PlayedThread, program: object = second) {
    const member = new HostedService(program, ['a:1'], thread).begin(first);
    member.call(['add', { cash: 5 }]);
    member.expire('check');
    return member;
  }

  function finish(member: HostedService) {
    member.expire('check');
    const kinds = [...member.commit(), ...member.commit()].map(({ kind }) => kind);
    member.takeSent();
    return {
      isPaused: kinds.includes('prepareVersion'),
      version: member.service.version,
      rows: member.result('add', {}),
    };
  }

  it('waits for its copy, and announces the time that it took', () => {
    const thread = new PlayedThread();
    const member = inTrial(thread);
    assert.equal(finish(member).isPaused, false);
    thread.copies[0]!.answer(undefined, 2500.4);
    thread.copies[0]!.answer(true);
    thread.copies[0]!.answer({ plan: { filled: [], early: [] }, rewritten: [], isBlocking: true, isLasting: false });
    member.work();
    member.expire('check');
    member.commit();
    assert.match(JSON.stringify(member.takeSent()), /migrated to version 2, for about 2500 ms/);
  });

  const failures: Record<string, [RegExp, (thread: PlayedThread, member: HostedService) => void]> = {
    'the state does not match stateSchema': [
      MISMATCH,
      ({ copies }, { service }) => copies[0]!.answer(service.answer({ trialOf: undefined })),
    ],
    'the copy exits': [
      /has exited: its memory was full/,
      ({ copies }) =>
        copies[0]!.messages.push({ kind: 'failed', errors: [new AeronError('THREAD_ENDED', 'its memory was full')] }),
    ],
    'the copy takes too long': [
      /takes more than 30 s.*without 'previous'/,
      ({ copies }) => copies[0]!.messages.push({ kind: 'begins' }),
    ],
    'there is no memory for a copy': [
      /no memory for a copy.*without 'previous'/,
      ({ copies }) => assert.deepEqual(copies, []),
    ],
  };
  for (const [name, [reason, play]] of Object.entries(failures)) {
    it(`gives up without a pause if ${name}`, () => {
      const thread = Object.assign(new PlayedThread(), {
        lackOfMemory: () => (name.includes('no memory') ? 'it needs about 900 MiB, and 700 MiB are free' : undefined),
      });
      const member = inTrial(thread);
      play(thread, member);
      member.work();
      member.work(30e9 + 1);
      assert.deepEqual(finish(member), { isPaused: false, version: 1, rows: 2 });
      assert.deepEqual(
        member.errors.map(({ code }) => code),
        ['UPGRADE_FAILED'],
      );
      assert.match(member.errors[0]!.message, reason);
    });
  }

  it('checks stateSchema in the pause too, and switches with the migration that it advises', () => {
    const refused = inTrial();
    assert.deepEqual(finish(refused), { isPaused: true, version: 1, rows: 2 });
    assert.match(refused.errors.join(), MISMATCH);
    const migrate = {
      1: ({ rows }: { rows: Array<{ cash: number }> }) => ({ rows: rows.map(({ cash }) => ({ funds: cash })) }),
    };
    assert.equal(finish(inTrial(undefined, { ...second, migrate })).version, 2);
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
    const { choice, events, compare } = agreementOfTwo();
    compare(0);
    const other = { ...NEXT, nextHash: 8, memberId: 1, position: 1 } as Digest;
    assert.equal(choice.hear(other, 1), undefined);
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
