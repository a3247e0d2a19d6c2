import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Draw } from '../../../../src/simulation/draw.ts';
import { type Edition, FIRST } from './bank.ts';
import { EditedCluster } from './edited-cluster.ts';

/** EDIT_SEEDS=101-300 runs others. */
const [firstSeed = 1, lastSeed = 10] = process.env['EDIT_SEEDS']?.split('-').map(Number) ?? [];
/** In these, only the replies show that an edit has changed the past. */
const REPLY_SEEDS = process.env['EDIT_SEEDS'] === undefined ? [21, 22] : [];
const ROUNDS = 6;
const REPRODUCIBLE: readonly Edition['style'][] = ['offer', 'claim', 'vector'];

/** Edits the bank at random restarts, under load and faults. The operator follows the advice of each refusal. */
class EditingOperator {
  readonly story: string[] = [];
  readonly #draw: Draw;
  readonly #bank: EditedCluster;
  readonly #visits: Set<string>;
  #editCount = 0;
  /** Whether a member may lack records since a power cut. */
  #isInDoubt = false;

  constructor(seed: number, visits: Set<string>) {
    const draw = Draw.seeded(seed, 'edits');
    const style = draw.pick([...REPRODUCIBLE, ...REPRODUCIBLE, 'clock', 'role'] as const);
    const options = { seed, memberCount: draw.pick([1, 3, 3, 3]), loss: draw.pick([0, 0.01]) };
    this.#draw = draw;
    this.#visits = visits;
    this.#bank = new EditedCluster({ ...options, edition: { ...FIRST, style } });
    this.story.push(JSON.stringify({ ...options, style }));
  }

  get messages() {
    return this.#bank.messages;
  }

  async run() {
    const bank = this.#bank;
    for (let round = 0; round < ROUNDS; round++) {
      await bank.deposit();
      bank.loadIntervalMs = this.#draw.pick([3, 10, 40]);
      await bank.run(this.#draw.between(0, 300));
      await this.#fault();
      await this.#restart();
      await bank.deposit();
      assert.deepEqual((await bank.brokenReplies()).slice(0, 3), []);
    }
  }

  async #fault() {
    const bank = this.#bank;
    const member = this.#draw.pick(bank.members);
    const faults =
      bank.members.length === 1 ? [] : (['kill one', 'stop one', 'cut power of one', 'pause one'] as const);
    const fault = this.#draw.pick(['no fault', 'snapshot', ...faults] as const);
    this.#visit(fault);
    if (fault === 'snapshot') {
      bank.cluster.leader?.takeSnapshot();
    } else if (fault === 'kill one') {
      member.kill();
    } else if (fault === 'stop one') {
      await bank.stop([member]);
    } else if (fault === 'cut power of one') {
      member.crash();
      this.#isInDoubt = true;
    } else if (fault === 'pause one') {
      member.pause();
      await bank.run(this.#draw.between(100, 1500));
      member.resume();
    }
    await bank.connect();
    await bank.run(this.#draw.between(0, 300));
  }

  async #restart() {
    const bank = this.#bank;
    const end = this.#draw.pick(['stop', 'stop', 'kill', 'power cut'] as const);
    const edit = this.#draw.pick(['no edit', 'harmless edit', 'other results', 'other results'] as const);
    const wereKilled = bank.members.some(({ isRunning }) => !isRunning);
    if (end === 'stop') {
      await bank.stop(this.#draw.some(bank.members, bank.members.length), this.#draw.pick([0, 10, 300]));
    }
    for (const member of bank.members) {
      if (end === 'power cut') {
        member.crash();
        this.#isInDoubt = true;
      }
      member.kill();
    }
    bank.loadIntervalMs = undefined;
    const previous = bank.edition;
    const next = this.#edited(previous, edit);
    const copyCount = bank.copyCount;
    await bank.startAll(next);
    this.#visit(`${end}, ${edit}: ${bank.refusals.size > 0 ? 'refused' : 'started'}`);
    if (bank.copyCount > copyCount) {
      this.#visit('copied a snapshot');
    }
    const isSame = edit === 'harmless edit' && REPRODUCIBLE.includes(next.style) && !this.#isInDoubt;
    if (edit === 'no edit' || isSame || (end === 'stop' && !wereKilled)) {
      assert.deepEqual([...bank.refusals], []);
    }
    if (bank.refusals.size > 0) {
      await this.#followAdvice(previous, next);
    }
    this.#isInDoubt = false;
  }

  async #followAdvice(previous: Edition, next: Edition) {
    const bank = this.#bank;
    if (bank.cluster.leader !== undefined && 2 * bank.refusals.size < bank.members.length) {
      this.#visit('advice: empty directory');
      assert.deepEqual((await bank.brokenReplies()).slice(0, 3), []);
      for (const id of bank.refusals.keys()) {
        bank.members[id]!.wipe();
      }
    } else {
      this.#visit('advice: previous code');
      bank.kill();
      await bank.startAll(previous);
      assert.deepEqual([...bank.refusals], []);
      await bank.stop();
    }
    await bank.startAll(next);
    assert.deepEqual([...bank.refusals], []);
  }

  #edited(edition: Edition, edit: string): Edition {
    if (edit === 'no edit') {
      return edition;
    }
    const count = ++this.#editCount;
    const style = REPRODUCIBLE.includes(edition.style) ? this.#draw.pick(REPRODUCIBLE) : edition.style;
    const changes = this.#draw.pick([
      { fee: 1 + count },
      { fee: 1 + count },
      { bonus: 5 + count },
      { bonusDelayMs: 50 + count },
    ]);
    return { ...edition, code: `edit-${count}`, style, version: 1 + count, ...(edit === 'other results' && changes) };
  }

  #visit(what: string) {
    this.story.push(`${Math.round(this.#bank.world.now / 1e6)} ms: ${what}`);
    this.#visits.add(what);
  }
}

describe('a plain service that is edited at random restarts', () => {
  const visits = new Set<string>();
  const seeds = Array.from({ length: lastSeed - firstSeed + 1 }, (_, i) => firstSeed + i);
  for (const seed of [...seeds, ...REPLY_SEEDS]) {
    it(`keeps every confirmed reply or refuses, and never refuses unchanged code: seed ${seed}`, async () => {
      const operator = new EditingOperator(seed, visits);
      await operator.run().catch((cause) => {
        assert.fail([cause.stack, ...operator.story, ...operator.messages.slice(-12)].join('\n'));
      });
    });
  }

  it('has met each outcome in those seeds', () => {
    const expected = [
      'stop, other results: started',
      'kill, other results: refused',
      'kill, harmless edit: started',
      'power cut, other results: refused',
      'power cut, no edit: started',
      'copied a snapshot',
      'advice: previous code',
      'advice: empty directory',
    ];
    assert.deepEqual(
      expected.filter((what) => !visits.has(what)),
      [],
    );
  });
});
