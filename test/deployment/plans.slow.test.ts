import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { restoreCluster } from '../../src/deployment/restore.ts';
import { up } from '../../src/deployment/up.ts';
import { FAULTS, type Program, type RunOptions, STORE, TestMachines } from './test-machines.ts';

const [OLD, NEW] = [{ release: 'r1' }, { release: 'r2' }];
const LATEST = { store: STORE, key: 'key' };

async function deployed(count = 3, program: Program = OLD) {
  const machines = new TestMachines(count);
  await up(machines.parts('old', program));
  return machines;
}

const startsOf = ({ steps }: TestMachines) => steps.flatMap((step) => /^start (\S+)/.exec(step)?.[1] ?? []);

/** Runs a command once for each of its steps and each kind of fault. A series of polls gets one fault, at its end. */
async function withEachFault(
  prepare: () => Promise<TestMachines>,
  run: (machines: TestMachines, options: RunOptions) => Promise<unknown>,
  check: (machines: TestMachines, fault: { step: string; kind: string; at: number }, message: string) => Promise<void>,
) {
  const rehearsal = await prepare();
  await run(rehearsal, {}).catch(() => {});
  const isPoll = (at: number) => rehearsal.steps[at]?.startsWith('state');
  const steps = [...rehearsal.steps.entries()].filter(([at]) => !isPoll(at) || !isPoll(at + 1));
  assert(steps.length > 20);
  for (const [at, step] of steps) {
    for (const kind of isPoll(at) ? [FAULTS[at % FAULTS.length]!] : FAULTS) {
      const machines = await prepare();
      const message = await run(machines, { fault: { at, kind } }).then(() => 'success', String);
      try {
        assert(message !== 'success' || /WARNING: planted/.test(machines.output.join()));
        await check(machines, { step, kind, at }, message);
        assert.deepEqual(machines.violations, []);
      } catch (cause) {
        throw new Error(`step ${at}, '${step}', ${kind}: ${cause}\n${message}\n${machines.output.join('\n')}`, {
          cause,
        });
      }
    }
  }
}

describe('up, with a fault in each step and then a crash', () => {
  const cases: [string, number, Program, Program, string?][] = [
    ['a new release', 3, OLD, NEW],
    ['a plain service', 3, {}, {}],
    ['a program that no member can run', 3, OLD, { ...NEW, broken: /member/ }],
    ['a program that the last member cannot run', 3, OLD, { ...NEW, broken: /member-0/ }],
    ['a release that the members refuse', 3, OLD, { ...NEW, isRefused: true }],
    ['five members, of which one is gone', 5, OLD, NEW, 'e'],
  ];
  for (const [title, count, old, program, dead = ''] of cases) {
    it(`keeps serving, and can be repeated: ${title}`, async () => {
      const prepare = async () => {
        const machines = await deployed(count, old);
        machines.dead.add(dead);
        return machines;
      };
      const isGood = !program.broken && !program.isRefused;
      await withEachFault(
        prepare,
        (machines, options) => up(machines.parts('new', program, options)),
        async (machines, { step, kind }, message) => {
          assert(machines.isServing);
          const couldGoBack = isGood && /fails|loses/.test(kind) && machines.active === old.release;
          if (/Every process has|No process was/.test(message) || (couldGoBack && !/to clean up/.test(message))) {
            assert.deepEqual([machines.running(), machines.active], [['old'], old.release], step);
          }
          for (const id of machines.hosts.keys()) {
            machines.crash(id);
            assert(machines.isServing);
          }
          if (!isGood) {
            await assert.rejects(up(machines.parts('new', program)));
            assert.deepEqual(machines.running(), ['old']);
          }
          await up(isGood ? machines.parts('new', program) : machines.parts('fixed', NEW));
          assert.deepEqual([machines.running(), machines.active], [[isGood ? 'new' : 'fixed'], program.release]);
        },
      );
    });
  }

  it('finishes a first deployment when it is repeated', () =>
    withEachFault(
      async () => new TestMachines(3),
      (machines, options) => up(machines.parts('old', OLD, options)),
      async (machines) => {
        await up(machines.parts('old', OLD));
        assert.deepEqual(machines.running(), ['old']);
      },
    ));

  it('finishes the replacement of a machine when it is repeated', () =>
    withEachFault(
      async () => {
        const machines = await deployed();
        machines.dead.add('c');
        machines.hosts[2] = 'd';
        return machines;
      },
      (machines, options) => up(machines.parts('new', OLD, { ...options, answer: true })),
      async (machines) => {
        assert(machines.isServing);
        await up(machines.parts('new', OLD, { answer: true }));
        assert.deepEqual([machines.running(), machines.listed.get(2)], [['new'], 'd']);
      },
    ));
});

describe('up', () => {
  it('starts a stopped member, then workers and backups, the followers, the leader and the gateways', async () => {
    const machines = await deployed();
    machines.stopMember(2);
    await up(machines.parts('new', NEW));
    assert.deepEqual(
      [...new Set(startsOf(machines))],
      ['member-2', 'worker', 'backup', 'member-1', 'member-0', 'gateway'],
    );
  });

  it('restarts everything if nothing has changed', async () => {
    const machines = await deployed();
    await up(machines.parts('old', OLD));
    assert.equal(startsOf(machines).length, machines.instances.length);
  });

  for (const count of [1, 2, 3]) {
    for (const program of [
      { broken: /member/ },
      { unstable: /member/ },
      { unstable: /worker/ },
      { unstable: /gateway/ },
    ]) {
      it(`goes back from ${Object.entries(program)} with ${count} members, and shows the log`, async () => {
        const machines = await deployed(count);
        await assert.rejects(
          up(machines.parts('new', { ...OLD, ...program })),
          /exited.*Every process has its earlier/s,
        );
        assert.match(machines.output.join(), /last words/);
        assert.deepEqual(machines.running(), ['old']);
      });
    }
  }

  it('takes only a failed gateway back once the service has switched', async () => {
    const machines = await deployed();
    await assert.rejects(up(machines.parts('new', { ...NEW, broken: /gateway b/ })), /has switched to the new code/);
    assert.deepEqual(
      [machines.running(/gateway/), machines.running(/member/), machines.active],
      [['old'], ['new'], 'r2'],
    );
  });

  it('updates all but the backup while the store is down', async () => {
    const machines = await deployed();
    machines.isStoreDown = true;
    await assert.rejects(up(machines.parts('new', OLD)), /not ready: backup.*was failing before/s);
    assert.deepEqual(machines.running(/member|gateway|worker/), ['new']);
  });

  it('says how to update a service that does not answer', async () => {
    const machines = await deployed();
    machines.hungVersion = 'old';
    await assert.rejects(up(machines.parts('new', OLD)), /stop all members first/);
    for (const id of machines.hosts.keys()) machines.stopMember(id);
    await up(machines.parts('new', OLD));
    assert.deepEqual(machines.running(), ['new']);
  });

  it('loses data only with consent', async () => {
    const machines = await deployed();
    const program = { ...NEW, losesData: true };
    for (const answer of [undefined, false]) {
      await assert.rejects(up(machines.parts('new', program, { answer })), /loses data.*No process was restarted/s);
    }
    await up(machines.parts('new', program, { answer: true }));
    assert.equal(machines.active, 'r2');
  });

  it('restarts no member while one of three is gone, deploys the release, and catches up later', async () => {
    const machines = await deployed();
    machines.dead.add('c');
    for (let round = 0; round < 7; round++) {
      const skipped = await up(machines.parts(`new${round}`, NEW));
      assert.match(skipped.join(), /reached: c \(timed out\).*quorum needs them: member-0 on a, member-1 on b/);
      assert.deepEqual([machines.running(/member/), machines.active], [['old'], 'r2']);
    }
    machines.dead.clear();
    await up(machines.parts('new6', NEW));
    assert.deepEqual(machines.running(), ['new6']);
  });

  it('fails if a plain service keeps its earlier code for want of a member', async () => {
    const machines = await deployed(3, {});
    machines.dead.add('c');
    await assert.rejects(up(machines.parts('new', {})), /the service runs its earlier code/);
  });

  it('changes nothing without a majority of the machines', async () => {
    const machines = await deployed();
    machines.dead.add('a').add('b');
    await assert.rejects(up(machines.parts('new', NEW)), /a majority of the machines/);
    assert.deepEqual(startsOf(machines), []);
  });

  it('starts no empty cluster in place of a lost one', async () => {
    const machines = new TestMachines(3);
    machines.hasBackup = true;
    await assert.rejects(up(machines.parts('new', NEW)), /run deploy\/production\/restore/);
    machines.dead.add('c');
    await assert.rejects(up(machines.parts('new', NEW, { answer: true })), /a new cluster needs all machines/);
    assert.deepEqual(machines.running(), ['down']);
  });

  it('replaces neither a running member, nor a lost one without consent', async () => {
    const machines = await deployed();
    machines.hosts[2] = 'd';
    await assert.rejects(up(machines.parts('new', OLD, { answer: true })), /shut it down first/);
    machines.dead.add('c');
    await assert.rejects(up(machines.parts('new', OLD)), /add --yes/);
    assert.equal(machines.listed.get(2), 'c');
  });

  it('rolls back and forth, and asks before it brings back other keys', async () => {
    const machines = await deployed();
    const rollBack = (options?: RunOptions) => up(machines.parts('unused', {}, options), { rollback: true });
    await assert.rejects(rollBack(), /no earlier version/);
    await up(machines.parts('new', NEW));
    await assert.rejects(rollBack({ settings: 'other' }), /revoked/);
    await rollBack();
    assert.deepEqual([machines.running(), machines.active], [['old'], 'r1']);
    await rollBack();
    assert.deepEqual([machines.running(), machines.active], [['new'], 'r2']);
  });

  it('asks for no repeat of a rollback whose last step has failed', async () => {
    const rollBack = async (options: RunOptions) => {
      const machines = await deployed();
      await up(machines.parts('new', NEW));
      await up(machines.parts('unused', {}, options), { rollback: true });
      return machines;
    };
    const machines = await rollBack({ fault: { at: (await rollBack({})).steps.length - 1, kind: 'fails' } });
    assert.match(machines.output.join(), /WARNING: planted in record c/);
    assert.deepEqual(machines.running(), ['old']);
  });

  it('rolls an unfinished update back to the last success', async () => {
    const machines = await deployed();
    await assert.rejects(up(machines.parts('new', { ...NEW, broken: /gateway/ })));
    await up(machines.parts('unused', {}), { rollback: true });
    assert.deepEqual([machines.running(), machines.active], [['old'], 'r1']);
  });
});

describe('The restart lock', () => {
  const commands: Record<string, (machines: TestMachines) => Promise<unknown>> = {
    up: (machines) => up(machines.parts('newer', NEW)),
    'a rollback': (machines) => up(machines.parts('unused', {}), { rollback: true }),
    restore: (machines) => restoreCluster(machines.parts('new', NEW, { answer: true }), LATEST),
  };
  for (const [title, run] of Object.entries(commands)) {
    it(`is respected, held and released by ${title}`, async () => {
      const machines = await deployed();
      await up(machines.parts('new', NEW));
      machines.holder = 'a rollout';
      await assert.rejects(run(machines), /locked by a rollout/);
      assert.doesNotMatch(machines.steps.join(), /start|stop/);
      machines.holder = undefined;
      machines.onStep = (name) => assert(!/^(start|stop) member/.test(name) || !machines.isServing || machines.holder);
      await run(machines);
      assert.equal(machines.holder, undefined);
    });
  }

  it('ends the restarts of an `up` that has lost it', async () => {
    const machines = await deployed();
    machines.onStep = (name) => {
      if (name.startsWith('start member')) machines.holder = 'a rollout';
    };
    await assert.rejects(up(machines.parts('new', NEW)), /locked by a rollout/);
    assert.equal(startsOf(machines).filter((name) => name.startsWith('member')).length, 1);
  });
});

describe('restore', () => {
  it('loses no data with a fault in each step and then a crash, and can be repeated', () =>
    withEachFault(
      deployed,
      (machines, options) => restoreCluster(machines.parts('new', NEW, { ...options, answer: true }), LATEST),
      async (machines, { at, step, kind }, message) => {
        machines.crash(at % 3);
        const dataOf = () => [...new Set(machines.disks.map(({ data }) => data))];
        if (
          /was not stopped|is running again/.test(message) ||
          (/^(stop|save|stage)/.test(step) && /fails|loses/.test(kind))
        ) {
          assert.deepEqual([machines.running(), dataOf()], [['old'], ['original']]);
        }
        if (dataOf().length > 1) {
          await assert.rejects(up(machines.parts('old', OLD)), /repeat deploy\/production\/restore/);
        }
        const served = machines.isServing && dataOf()[0];
        if (message !== 'success') await restoreCluster(machines.parts('new', NEW, { answer: true }), LATEST);
        assert.deepEqual(machines.running(), ['old']);
        assert.match(dataOf().join(), /^restored at \d+$/);
        assert(machines.disks.every(({ aside }) => aside.includes('original')));
        if (served && served !== 'original') {
          assert.deepEqual(dataOf(), [served], 'calls to the restored cluster were set aside');
        }
      },
    ));

  it('asks before it replaces a serving cluster', async () => {
    const machines = await deployed();
    await assert.rejects(restoreCluster(machines.parts('old', OLD, { answer: false }), LATEST), /was not stopped/);
    assert.match(machines.output.join(), /still serves/);
  });

  it('keeps a serving cluster whose last calls cannot be saved, and restores it once it is stopped', async () => {
    const machines = await deployed();
    const restore = () => restoreCluster(machines.parts('old', OLD, { answer: true }), LATEST);
    machines.isStoreFull = true;
    await assert.rejects(restore(), /store is full.*stop all members first.*is running again/s);
    for (const id of machines.hosts.keys()) machines.stopMember(id);
    await restore();
    assert.match(machines.output.join(), /WARNING: the last calls of member-0/);
  });

  it('starts the version that ran at the restored point', async () => {
    const machines = await deployed();
    machines.pointMs = machines.nowMs;
    await up(machines.parts('new', NEW));
    await restoreCluster(machines.parts('unfinished', NEW, { answer: true }), LATEST);
    assert.deepEqual(machines.running(), ['new']);
    await restoreCluster(machines.parts('unfinished', NEW, { answer: true }), { ...LATEST, beforeMigration: true });
    assert.deepEqual(machines.running(), ['old']);
  });

  it('asks before other code replays the backup of a plain service', async () => {
    const machines = await deployed(3, {});
    for (const id of machines.hosts.keys()) machines.stopMember(id);
    await assert.rejects(
      restoreCluster(machines.parts('new', {}, { settings: 'other' }), LATEST),
      /check out the code/,
    );
    await restoreCluster(machines.parts('old', {}, { settings: 'other' }), LATEST);
    assert.match(machines.disks[0]!.data!, /restored/);
  });
});

describe('the founding of a cluster', () => {
  const permitsOf = ({ steps }: TestMachines) => steps.filter((step) => step === 'permit').length;

  it('is permitted by the first up alone, and every version needs that permit', async () => {
    const machines = await deployed();
    assert.deepEqual([permitsOf(machines), Object.keys(machines.memberVariables)], [3, ['AERON_FOUNDING_PERMIT']]);
    await up(machines.parts('new', NEW));
    assert.deepEqual([permitsOf(machines), Object.keys(machines.memberVariables)], [0, ['AERON_FOUNDING_PERMIT']]);
    assert.doesNotMatch(machines.output.join(), /WARNING/);
  });

  it('is not permitted on a target that was deployed without permits, and needs one from its next up', async () => {
    const machines = await deployed();
    machines.forgetPermits();
    await up(machines.parts('new', NEW));
    assert.deepEqual([permitsOf(machines), Object.keys(machines.memberVariables)], [0, ['AERON_FOUNDING_PERMIT']]);
  });
});
