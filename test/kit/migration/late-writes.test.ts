import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ClusterRole } from '../../../src/cluster/mod.ts';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import type { CopyRequest } from '../../../src/kit/host/mod.ts';
import { HostedService, PlayedThread } from '../host/hosted-service.ts';
import { ALL_KINDS, type Kind, stockRelease } from './stock.ts';

const SIZE = 1000;
const ADD_COUPON = ['fill', [SIZE, SIZE + 1, { coupon: 'spring' }]];

/** Returns a leader whose trial on a copy has found no loss. */
function afterTrial(kind: Kind, drops?: string): HostedService {
  const previous = loadRelease(stockRelease(kind, 1), { asDefinition: true });
  const next = loadRelease(stockRelease(kind, 2, drops), { asDefinition: true });
  const thread = new PlayedThread();
  const member = new HostedService({ ...next, previous }, ['a:1'], thread).begin(previous);
  member.call(['fill', [0, SIZE]]);
  member.expire('check');
  const copy = thread.copies[0]!;
  while (!copy.isClosed) {
    member.work();
    copy.answer(member.service.answer(copy.asked.at(-1)!.question as CopyRequest));
    member.work();
  }
  assert.deepEqual(member.errors, []);
  return member;
}

function pause(member: HostedService): void {
  member.expire('check');
  member.commit();
  assert.equal(member.service.upgrade.phase, 'paused');
}

/** Returns the version after the pause. No log entry arrives meanwhile. */
function resume(member: HostedService): number {
  while (member.work() > 0) {}
  member.commit();
  assert.equal(member.service.upgrade.phase, 'serving');
  return member.service.version;
}

/** Returns a leader in the pause, on a machine where each row takes a millisecond. */
function inLongCheck(drops?: string): HostedService {
  const member = afterTrial('Map', drops);
  member.call(ADD_COUPON);
  member.cluster.aeron.context.platform.clock.nanoTime = () => (member.nowNs += 1e6);
  pause(member);
  return member;
}

describe('A write to a large state after the trial of a migration', () => {
  for (const kind of ALL_KINDS) {
    it(`is not lost from the ${kind} until drops has what the refusal quotes`, () => {
      const refused = afterTrial(kind);
      refused.call(ADD_COUPON);
      pause(refused);
      assert.equal(resume(refused), 1);
      const [, drops] = /loses 1 value of rows\.coupon.*`drops: (.*?)`/.exec(refused.errors.join())!;
      const declared = afterTrial(kind, drops);
      declared.call(ADD_COUPON);
      pause(declared);
      assert.equal(resume(declared), 2);
    });
  }

  it('is noticed if it makes the migration lose other rows', () => {
    const member = afterTrial('table');
    member.call(['expire', 3]);
    pause(member);
    assert.equal(resume(member), 1);
    assert.match(member.errors.join(), /loses 3 rows of rows/);
  });

  it('is checked in short duty cycles', () => {
    const member = inLongCheck("{ 1: ['rows.coupon'] }");
    const startNs = member.nowNs;
    for (let i = 0; i < 50; i++) {
      member.call(['expire', 3]);
    }
    member.work();
    assert(member.nowNs - startNs < 100e6);
    assert.deepEqual(member.offers, []);
    assert.equal(resume(member), 2);
    assert.match(member.warnings.join(), /Dropped, as declared: 1 value of rows\.coupon/);
  });

  it('gets its verdict only while the member leads', () => {
    const member = inLongCheck();
    member.cluster.role = ClusterRole.FOLLOWER;
    member.service.onRoleChange();
    while (member.work() > 0) {}
    assert.deepEqual(member.offers, []);
    member.cluster.role = ClusterRole.LEADER;
    member.service.onRoleChange();
    member.term();
    assert.equal(resume(member), 1);
    assert.match(member.errors.join(), /loses 1 value of rows\.coupon/);
  });
});
