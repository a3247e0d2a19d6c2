import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { defineService, Rejection, topic, topicCursor, user, watch } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { collect, turn } from './watched.ts';

function setUp() {
  const runs = { score: 0, board: 0 };
  const game = defineService({
    name: 'game',
    user: user<{ id: string }>(),
    state: () => ({ players: new Map<string, { score: number; note: string }>(), banned: new Set<string>() }),
    topics: { scores: topic<string>({ access: 'anyone' }) },
    commands: {
      win: {
        access: 'anyone',
        handle(state, name: string, ctx) {
          state.players.set(name, state.players.get(name) ?? { score: 0, note: '' });
          state.players.get(name)!.score++;
          ctx.publish('scores', name);
        },
      },
      annotate: {
        access: 'anyone',
        handle(state, name: string) {
          state.players.get(name)!.note += '!';
        },
      },
      cheat: {
        access: 'anyone',
        handle(state, name: string) {
          state.players.get(name)!.score = 99;
          throw new Rejection('CAUGHT');
        },
      },
      ban: { access: 'anyone', handle: (state, name: string) => void state.banned.add(name) },
      cursorInCommand: { access: 'anyone', handle: (_state, _input: undefined, ctx) => topicCursor(ctx, 'scores') },
    },
    queries: {
      score: {
        access: 'anyone',
        handle(state, name: string) {
          runs.score++;
          return state.players.get(name)?.score ?? 0;
        },
      },
      board: {
        access: 'user',
        when: (state, _input, ctx) => !state.banned.has(ctx.user.id),
        handle(state) {
          runs.board++;
          return [...state.players.keys()];
        },
      },
      mine: { access: 'user', handle: (state, _input: undefined, ctx) => state.players.get(ctx.user.id)?.score },
      stamped: {
        access: 'user',
        when: (_state, input, ctx) => Object.assign(input, { by: ctx.user.id }) !== undefined,
        handle: (_state, input: { by?: string }) => input.by,
      },
      fragile: { access: 'anyone', handle: (state) => BigInt(1 / (state.players.size + 1)) },
      isOpen: { access: 'anyone', handle: (state) => state.players.size < 2 },
      time: { access: 'anyone', handle: (_state, _input: undefined, ctx) => ctx.now },
      cursor: { access: 'anyone', handle: (_state, name: string, ctx) => topicCursor(ctx, name) },
    },
  });
  return { runs, mock: mockCluster(game) };
}

const [ADA, BOB] = [{ user: { id: 'ada' } }, { user: { id: 'bob' } }];

describe('a live query', () => {
  it('reruns only when something that it read has changed', async () => {
    const { mock, runs } = setUp();
    const { values } = collect(watch(mock).score('ada'));
    for (const command of ['win', 'annotate', 'win'] as const) {
      for (const name of ['bob', 'ada']) {
        await turn();
        mock[command](name);
      }
    }
    await turn();
    assert.throws(() => mock.cheat('ada'), { code: 'CAUGHT' });
    assert.deepEqual([values, runs.score], [[0, 1, 2], 3]);
  });

  it('does not repeat an equal result', async () => {
    const { mock } = setUp();
    const { values } = collect(watch(mock).isOpen());
    for (const name of ['a', 'b', 'c']) {
      mock.win(name);
      await turn();
    }
    assert.deepEqual(values, [true, false]);
  });

  it('does no work for a reader that does not read, and then gives it the latest result', async () => {
    const { mock, runs } = setUp();
    const scores = watch(mock).score('ada');
    await scores.next();
    for (let i = 0; i < 100; i++) {
      mock.win('ada');
    }
    assert.deepEqual([(await scores.next()).value, runs.score], [100, 2]);
  });

  it('shares a run among users, checks each, and ends for one who loses access', async () => {
    const { mock, runs } = setUp();
    const [ada, again, bob, visitor] = [ADA, ADA, BOB, { user: null }].map((as) =>
      collect(watch(mock).board(undefined, as)),
    );
    await turn();
    mock.ban('bob');
    await assert.rejects(bob!.ended, { code: 'FORBIDDEN_CALL' });
    await assert.rejects(visitor!.ended, { code: 'UNAUTHENTICATED' });
    mock.win('eve');
    await turn();
    ada!.values[1]!.push('own copy');
    assert.deepEqual([again!.values, bob!.values, visitor!.values, runs.board], [[[], ['eve']], [[]], [], 2]);
  });

  it('shares no result that depends on the user', async () => {
    const { mock } = setUp();
    mock.win('ada');
    const steps = [ADA, BOB].flatMap((as) => [
      watch(mock).mine(undefined, as).next(),
      watch(mock).stamped({}, as).next(),
    ]);
    assert.deepEqual(
      (await Promise.all(steps)).map(({ value }) => value),
      [1, 'ada', undefined, 'bob'],
    );
  });

  it('follows the time and a topic cursor if it reads them', async () => {
    const { mock } = setUp();
    const [times, cursors] = [collect(watch(mock).time()), collect(watch(mock).cursor('scores'))];
    await turn();
    mock.win('ada');
    mock.advance('1m');
    await turn();
    assert.deepEqual(
      [times.values, cursors.values],
      [
        [mock.now - 60_000, mock.now],
        ['0', '1'],
      ],
    );
    assert.throws(() => mock.cursor('score'), { code: 'UNKNOWN_TOPIC' });
    assert.throws(() => mock.cursorInCommand(), { code: 'NOT_DETERMINISTIC' });
  });

  it('ends alone if it throws', async () => {
    const { mock } = setUp();
    const [fragile, score] = [collect(watch(mock).fragile()), collect(watch(mock).score('ada'))];
    await turn();
    mock.win('ada');
    await assert.rejects(fragile.ended, RangeError);
    assert.deepEqual(score.values, [0, 1]);
  });

  it('ends by its signal or by return while it waits', async () => {
    const { mock, runs } = setUp();
    const ending = new AbortController();
    const returned = watch(mock).score('ada');
    const [first, second] = [collect(returned), collect(watch(mock).score('ada', { signal: ending.signal }))];
    await turn();
    ending.abort(new Error('enough'));
    await returned.return?.();
    await first.ended;
    await assert.rejects(second.ended, /enough/);
    mock.win('ada');
    assert.equal(runs.score, 1);
  });

  it('refuses a command and something that is no client', async () => {
    const { mock } = setUp();
    // @ts-expect-error: not a query
    await assert.rejects(watch(mock).win('ada').next(), { code: 'UNKNOWN_CALL' });
    assert.equal(mock.state.players.size, 0);
    assert.throws(() => watch(Promise.resolve(mock)), { code: 'CONFIGURATION' });
  });

  it('is refused beyond the limit, while the earlier ones continue', async () => {
    const { mock } = setUp();
    const open = Array.from({ length: 50_000 }, (_, i) => watch(mock).score(`${i}`));
    await Promise.all(open.map((each) => each.next()));
    await assert.rejects(watch(mock).score('ada').next(), { code: 'TOO_MANY_WATCHES' });
    mock.win('7');
    assert.equal((await open[7]!.next()).value, 1);
    await open[0]!.return?.();
    assert.equal((await watch(mock).score('ada').next()).value, 0);
  });
});
