import assert from 'node:assert/strict';
import type { Fault, Step } from './machines.ts';
import { testTarget } from './test-target.ts';

/** The comparison would take longer with each sale. */
const UP = 'up --no-compare';

const kindOf = ({ name }: Step): string => name.replace(/^state .*/, 'state');

/** Chooses the first step of a kind after that many members have been restarted. */
function afterRestarts(count: number, kind: RegExp): (step: Step) => boolean {
  let restarts = 0;
  return ({ name }) => {
    const isChosen = restarts >= count && kind.test(name);
    restarts += Number(name.startsWith('start member'));
    return isChosen;
  };
}

// Each run repeats the one that failed before it, and must get further.
testTarget(
  'the cluster serves whichever step of up fails',
  { format: 'systemd', processes: ['idler'] },
  async (target, test) => {
    const { source } = target.surroundings;
    let kinds: string[] = [];
    await test.test('deploys and updates', async () => {
      await target.run(UP);
      source.edit();
      await target.sell(async () => {
        kinds = [...new Set((await target.record(UP)).map(kindOf))];
      });
    });
    // Once all members have the version, the service switches to its code.
    const split = kinds.findLastIndex((kind) => kind.startsWith('start member')) + 1;
    const [early, late] = [kinds.slice(0, split), kinds.slice(split)];
    assert.equal(early.filter((kind) => kind.startsWith('start member')).length, 3);

    const failAndCrash = async (fault: Fault | 'kill', isChosen: (step: Step) => boolean): Promise<number> => {
      await target.sell(() => target.runWithFault(UP, fault, isChosen));
      return target.survivesCrash();
    };
    const goesBack = async (fault: Fault, isChosen: (step: Step) => boolean): Promise<void> => {
      assert.equal(await failAndCrash(fault, isChosen), 2);
      assert.deepEqual(await target.programs(), [2, 2, 2]);
    };

    source.edit();
    for (const [index, kind] of early.filter((each) => !each.startsWith('start member')).entries()) {
      const fault = index % 2 === 0 ? 'before' : 'after';
      await test.test(`${kind} fails ${fault} its effect`, () => goesBack(fault, (step) => kindOf(step) === kind));
    }
    // By their turns, because the leader is last.
    for (const [turn, fault] of (['after', 'after', 'before'] as const).entries()) {
      await test.test(`start member fails ${fault} its effect, in turn ${turn + 1}`, () =>
        goesBack(fault, afterRestarts(turn, /^start member/)),
      );
    }
    await test.test('up is killed while it restarts the second member', async () => {
      assert.equal(await failAndCrash('kill', afterRestarts(1, /^start member/)), 2);
    });
    for (const kind of late) {
      await test.test(`${kind} fails`, async () => {
        assert.equal(await failAndCrash('before', (step) => kindOf(step) === kind), 3);
      });
    }
    await test.test('repeating finishes the job', async () => {
      assert.equal(await target.sell(() => target.run(UP)), 3);
      assert.deepEqual(await target.programs(), [3, 3, 3]);
    });
  },
);
