import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Comparison } from '../../../src/kit/host/divergence/comparison.ts';
import { runtimeOf } from '../../../src/kit/host/divergence/runtime.ts';
import type { Digest } from '../../../src/kit/host/machine/digest.ts';

const TOKEN = 77;

/** The comparison of member 0, whose digests have the hash 1. */
class Script {
  readonly reports: string[] = [];
  readonly comparison: Comparison;

  constructor(memberCount: number) {
    this.comparison = new Comparison(
      'ledger',
      () => [...Array(memberCount).keys()],
      ({ message }) => this.reports.push(message),
    );
  }

  take(position = 100, digest: Partial<Digest> = {}): void {
    this.comparison.take(digestOf(0, 1, { position, ...digest }));
  }

  /** Member `memberId` has this hash. The first one that is heard leads. */
  hear(memberId: number, hash: number, digest: Partial<Digest> = {}, isFromService = false): void {
    this.comparison.hear(digestOf(memberId, hash, digest), isFromService);
    this.comparison.report(0);
  }

  get verdict(): string {
    const { differsAt, isInDoubt } = this.comparison;
    return differsAt > 0 ? `wrong since ${differsAt}` : isInDoubt ? 'in doubt' : 'right';
  }
}

function digestOf(memberId: number, hash: number, digest: Partial<Digest>): Digest {
  return {
    position: 100,
    token: TOKEN,
    memberId,
    serviceVersion: 1,
    hash,
    snapshotPosition: -1,
    snapshotHash: 0,
    newestFormat: 2,
    nextVersion: 0,
    nextHash: 0,
    ...digest,
  };
}

describe('the comparison of state hashes between members', () => {
  it('finds the wrong member as soon as more than half of the members agree', () => {
    const script = new Script(3);
    script.take();
    script.hear(1, 2, {}, true);
    assert.equal(script.verdict, 'in doubt');
    script.hear(2, 1);
    assert.equal(script.verdict, 'right');
    assert.match(
      script.reports.at(-1)!,
      /^service 'ledger': wrong members: 1\. They made other changes .* position 100/,
    );

    script.take(200);
    script.hear(1, 2, { position: 200 }, true);
    script.hear(2, 2, { position: 200 });
    assert.equal(script.verdict, 'wrong since 200');
    assert.match(script.reports.at(-1)!, /this member, 0, is wrong/);
  });

  it('names the processors and the versions of Node.js if they differ too', () => {
    const reportWith = (name: string, nodeVersion?: string) => {
      const on = (name: string, nodeVersion?: string) => ({ runtime: runtimeOf({ name, nodeVersion }) });
      const script = new Script(2);
      script.take(100, on('linux-x64', '20.19.1'));
      script.hear(1, 2, on(name, nodeVersion), true);
      script.comparison.report(1e9);
      return script.reports.join();
    };
    assert.match(
      reportWith('darwin-arm64', '26.0.0-nightly'),
      /: member 0 has Node\.js 20\.19\.1 on linux-x64, member 1 has Node\.js 26\.0\.0 on darwin-arm64$/,
    );
    assert.match(reportWith('linux-x64', '20.19.1'), /until there is one$/);
    assert.match(reportWith('simulated'), /until there is one$/);
  });

  it('corrects its digest from before a restart, however long the log after it is', () => {
    const script = new Script(2);
    script.take();
    script.hear(1, 1, {}, true);
    script.hear(0, 2);
    for (let position = 101; position < 1000; position++) {
      script.take(position);
    }
    assert(script.comparison.hasNews);
    assert.deepEqual(script.comparison.takeUnsent(0), [digestOf(0, 1, {})]);
  });

  it('reports a difference without naming a wrong member when no majority agrees', () => {
    const script = new Script(3);
    script.take();
    script.hear(1, 2, {}, true);
    script.hear(2, 3);
    assert.equal(script.verdict, 'in doubt');
    assert.deepEqual(script.reports, []);
    script.comparison.report(1e9);
    assert.match(
      script.reports[0]!,
      /members 1, 2 made other changes .* than this one, 0, and no majority shows which ones are wrong/,
    );
    // Member 1 has started again, and has done the right thing this time.
    script.hear(1, 1);
    assert.equal(script.verdict, 'right');
  });

  it('ignores differences to what all members did before they were restarted with other handlers', () => {
    const { reports, comparison } = new Script(3);
    comparison.take(digestOf(0, 2, {}));
    for (const member of [1, 2, 0]) {
      comparison.hear(digestOf(member, 1, {}), member === 1);
    }
    assert(comparison.isInDoubt);
    assert.deepEqual(
      comparison.takeUnsent(0).map(({ hash }) => hash),
      [2],
    );
    comparison.hear(digestOf(1, 2, {}), false);
    comparison.report(1e9);
    assert.equal(comparison.differsAt, 0);
    assert.match(
      reports.join(),
      /^WARN - service 'ledger': the calls before position 100 of the log were applied again/,
    );

    comparison.hear(digestOf(2, 2, {}), false);
    assert(!comparison.isInDoubt);
  });

  it('reports no member before it has sent a hash in the current term', () => {
    for (const hashAfterStart of [1, 2]) {
      const script = new Script(3);
      script.take();
      for (const member of [0, 1, 2]) {
        script.comparison.hear(digestOf(member, 2, {}), member === 1);
      }
      script.comparison.startTerm();
      script.hear(0, 1);
      script.hear(1, 1);
      assert.equal(script.verdict, 'right');
      const accusations = () => script.reports.filter((each) => each.includes('wrong members: 2')).length;
      assert.equal(accusations(), 0);
      script.hear(2, hashAfterStart);
      assert.equal(accusations(), hashAfterStart === 2 ? 1 : 0);
    }
  });

  it('sends its hash once more in each term, as long as members differ', () => {
    const { comparison } = new Script(3);
    comparison.take(digestOf(0, 1, {}));
    comparison.hear(digestOf(1, 2, {}), true);
    comparison.hear(digestOf(0, 1, {}), false);
    assert.equal(comparison.takeUnsent(0).length, 0);
    comparison.startTerm();
    assert.equal(comparison.takeUnsent(1e9).length, 1);
    comparison.hear(digestOf(0, 1, {}), false);
    assert.equal(comparison.takeUnsent(5e9).length, 0);
  });

  it('ignores hashes without the token of the services', () => {
    const script = new Script(3);
    script.take();
    script.hear(1, 2);
    script.hear(0, 1, {}, true);
    script.hear(1, 2, { token: 5 });
    script.hear(2, 2, { token: 5 });
    script.hear(3, 2);
    assert.equal(script.verdict, 'right');
    assert.deepEqual(script.reports, []);
  });

  it('ignores hashes of other service versions, and of a member that has not applied everything since the start', () => {
    const script = new Script(3);
    script.take();
    script.hear(1, 2, { serviceVersion: 2 }, true);
    script.hear(2, 0);
    assert.equal(script.verdict, 'right');
  });

  it('compares the hashes of the state in snapshots at the same position', () => {
    const script = new Script(3);
    script.take(100, { snapshotPosition: 50, snapshotHash: 5 });
    script.hear(1, 1, { snapshotPosition: 50, snapshotHash: 6 }, true);
    script.hear(2, 1, { snapshotPosition: 40, snapshotHash: 6 });
    assert.equal(script.verdict, 'in doubt');
    script.hear(2, 1, { snapshotPosition: 50, snapshotHash: 6 });
    assert.equal(script.verdict, 'wrong since 100');
    assert.match(
      script.reports.at(-1)!,
      /most others had a different state in their last snapshot before position 100/,
    );
  });

  it('sends its hash with the token until the log has it', () => {
    const { comparison, ...script } = new Script(3);
    comparison.take(digestOf(0, 1, { token: 0 }));
    assert.deepEqual(comparison.takeUnsent(0), []);
    comparison.hear(digestOf(1, 1, {}), true);
    const own = digestOf(0, 1, {});
    assert.deepEqual(comparison.takeUnsent(0), [own]);
    assert.deepEqual(comparison.takeUnsent(1), []);
    assert.deepEqual(comparison.takeUnsent(1e9), [own]);
    comparison.hear(own, false);
    assert.deepEqual(comparison.takeUnsent(5e9), []);
    assert.deepEqual(script.reports, []);
  });

  it('sends a hash when members differ, or when it has sent none for long', () => {
    const script = new Script(3);
    const agree = (position: number) => {
      script.take(position);
      script.hear(1, 1, { position }, true);
    };
    for (let position = 100; position < 20_000; position += 100) {
      agree(position);
    }
    assert(!script.comparison.hasNews);
    agree(20_000);
    assert(script.comparison.hasNews);
    for (const digest of script.comparison.takeUnsent(0)) {
      script.comparison.hear(digest, false);
    }
    assert(!script.comparison.hasNews);
    agree(20_100);
    script.hear(2, 2, { position: 20_100 });
    assert(script.comparison.hasNews);
  });

  it('keeps a limited number of positions, and those without a verdict longest', () => {
    const script = new Script(2);
    script.take();
    script.hear(1, 2, {}, true);
    for (let position = 200; position < 90_000; position += 100) {
      script.take(position);
      script.hear(1, 1, { position }, true);
    }
    assert.equal(script.verdict, 'in doubt');
    assert.equal(script.comparison.takeUnsent(0).length, 300);
  });
});

describe('the verdict of member 0', () => {
  const digestWith = (hash: number, memberId: number) =>
    ({ position: 64, token: 1, memberId, serviceVersion: 1, hash, snapshotPosition: -1 }) as Digest;

  function judged(...hashes: number[]) {
    const verdicts: string[] = [];
    const comparison = new Comparison(
      's',
      () => [...hashes.keys()],
      ({ message }) => verdicts.push(/is wrong|wrong members|no majority/.exec(message)![0]),
    );
    comparison.take(digestWith(hashes[0]!, 0));
    for (const digest of hashes.map(digestWith)) {
      comparison.hear(digest, digest.memberId === 0);
    }
    return { comparison, verdicts };
  }

  it('needs more than half of the members, and reports after 500 ms that they are too few', () => {
    const seen = [
      [1, 1, 1, 2],
      [1, 2, 2, 2],
      [1, 1, 2, 2],
    ].map((hashes) => {
      const { comparison, verdicts } = judged(...hashes);
      return [1e9, 1.5e9 - 1, 1.5e9].map((nowNs) => {
        comparison.report(nowNs);
        return verdicts.splice(0).join();
      });
    });
    assert.deepEqual(seen, [
      ['wrong members', '', ''],
      ['is wrong', '', ''],
      ['', '', 'no majority'],
    ]);
  });

  it('ends the exchange about a wrong member, unless that has not spoken in the present term', () => {
    const seen = [false, true].map((isNewTerm) => {
      const { comparison, verdicts } = judged(1, 1, 2);
      if (isNewTerm) comparison.startTerm();
      comparison.report(0);
      return [verdicts, comparison.hasNews];
    });
    assert.deepEqual(seen, [
      [['wrong members'], false],
      [[], true],
    ]);
  });
});
