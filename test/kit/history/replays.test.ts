import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { writeMemberCount } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type Code, loadModule } from '../../../src/kit/history/code.ts';
import { CallSearch, findCall } from '../../../src/kit/history/find-calls.ts';
import { MemberLog } from '../../../src/kit/history/member-log.ts';
import { historyOf } from '../../../src/kit/history/mod.ts';
import type {
  Call,
  HistoryOptions,
  HistoryProgress,
  Progress,
  WhatIfOptions,
  WhatIfProgress,
} from '../../../src/kit/history/results.ts';
import { StateReader } from '../../../src/kit/history/state-reader.ts';
import { Values } from '../../../src/kit/history/values.ts';
import { compareVersions } from '../../../src/kit/history/what-if.ts';
import { appVersionOf, writeServiceNote } from '../../../src/kit/host/mod.ts';
import { Observer } from '../../../src/observe/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { LogCopy, MemberFiles } from '../../../src/replay/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { club } from './club.ts';
import { club as club2 } from './club-2.ts';

type State = ReturnType<typeof club.state>;
const COINS = 'members.get("ada").coins';
const ignore = () => {};
const number = (value: number) => ({ type: 'number', text: `${value}` });
const momentOf = ({ position, timeMs }: Call) => ({ position, timeMs });

function codeOf(service: unknown = club): Code {
  return {
    service: service as AnyService,
    module: 'club.js',
    determinismGuard: false,
    values: new Values([club]),
    warnings: [],
  };
}

const changed = (commands: object) => ({ ...club, commands: { ...club.commands, ...commands } });

describe('replays of the log of a member', () => {
  let platform: Platform;
  /** All calls, oldest first. The snapshots are after the second one and after the fourth. */
  let calls: Call[];
  let whileRunning: { isCommitted: boolean; last: unknown };

  /** Opens the log of the stopped member. With several members, its end is in doubt. */
  function openLog(members = 1): MemberLog {
    writeMemberCount('/', { members, format: 4 }, platform);
    return new MemberLog(platform, '/');
  }

  function search(options: HistoryOptions, code = codeOf(), reports: HistoryProgress[] = []) {
    using log = openLog();
    return new CallSearch(log, code, options, (progress) => reports.push(progress())).run();
  }

  function tried(other: unknown, options: Partial<WhatIfOptions> = {}, reports: WhatIfProgress[] = []) {
    using log = openLog();
    return compareVersions(log, [codeOf(), codeOf(other)], { other: '', ...options }, (progress) =>
      reports.push(progress()),
    );
  }

  before(async () => {
    const simulated = new SimulatedService(club, {
      seed: 1,
      memberCount: 1,
      consensusModule: { appVersion: appVersionOf(club) },
    });
    const client = await simulated.connect<typeof club>({ name: 'desk' });
    const member = simulated.cluster.leader!;
    const step = async (...answers: unknown[]) => {
      await simulated.settled(Promise.allSettled(answers));
      await simulated.world.settleUntil(() => false, 100_000_000);
    };
    const give = (coins: number, name = 'ada') => client.give({ name, coins });
    await step(client.join({ name: 'ada', password: 'secret' }));
    await step(give(5));
    await step(member.takeSnapshot());
    // The last one does not wait for the query, so that all three share a message.
    await step(give(20), client.coins('ada'), client.give({ name: 'ada', coins: 1 }, { isUnordered: true } as object));
    await step(member.takeSnapshot());
    await step(give(1, 'eve'), client.fail(), client.later('ada'));
    await step(client.note('x'.repeat(300)));
    ({ platform } = member.host.process('tool'));
    using log = openLog(3);
    whileRunning = log;
    member.kill();
    member.removeMarkFiles();
    calls = search({}).calls.toReversed();
  });

  it('describe each command and timer, with its place, caller, input, answer and changes', () => {
    const all = search({}).calls.toReversed();
    assert.deepEqual(
      all.map(({ name, id, position }) => id.replace(`${position}`, name)),
      ['join.0', 'give.0', 'give.0', 'give.1', 'give.0', 'fail.1', 'later.2', 'bonus.0', 'note.0'],
    );
    const { id: _, ...gift } = all[3]!;
    assert.deepEqual(gift, {
      ...momentOf(calls[2]!),
      kind: 'command',
      name: 'give',
      caller: { clientId: calls[0]!.caller!.clientId, name: 'desk' },
      input: { type: 'object', text: '{ name: "ada", coins: 1 }', size: 2 },
      answer: { kind: 'result', value: number(26) },
      changes: [{ path: COINS, before: number(25), after: number(26) }],
      moreChanges: 0,
    });
    assert.deepEqual(
      all.slice(4, 6).map(({ answer, changes }) => [answer, changes]),
      [
        [{ kind: 'rejection', code: 'NO_MEMBER', details: { type: 'object', text: '{ name: "eve" }', size: 1 } }, []],
        [{ kind: 'failure', code: 'HANDLER_FAILED', message: 'out of luck' }, []],
      ],
    );
    assert.deepEqual([all[7]!.kind, all[7]!.input.text], ['timer', '"ada"']);
  });

  it('list each call once in pages of any length', () => {
    for (const limit of [2, 5]) {
      const found: Call[] = [];
      for (let page = 1; found.length < calls.length; page++) {
        const history = search({ limit, before: found[0]?.id });
        found.unshift(...history.calls.toReversed());
        assert.deepEqual([found, history.hasMore], [calls.slice(-page * limit), found.length < calls.length]);
      }
    }
    assert.equal(search({ limit: calls.length }).hasMore, false);
  });

  it('list only what has changed a path in a range, and say when the path does not exist', () => {
    assert.deepEqual(search({ path: COINS, from: { timeMs: calls[1]!.timeMs } }), {
      calls: [7, 3, 2, 1].map((index) => calls[index]),
      hasMore: false,
      warnings: [],
    });
    assert.match(
      search({ path: 'notes[1]' }).warnings.join(),
      /^notes\[1\] does not exist at .*: notes is \["x+"…\]\.$/,
    );
    assert.deepEqual(search({ to: { position: 0 } }), { calls: [], hasMore: false, warnings: [] });
  });

  it('report their progress in bytes, with each finished call once and a preview of the others', () => {
    const reports: HistoryProgress[] = [];
    const { position: total } = calls[8]!;
    search({ to: { position: total } }, codeOf(), reports);
    assert.deepEqual(
      reports.flatMap((report) => report.calls),
      calls.slice(2).reverse(),
    );
    assert.deepEqual(reports.at(-1), { done: total, total, calls: [], preview: [calls[1], calls[0]] });
    using log = openLog();
    assert.equal(reports[0]!.done, total - log.snapshots[1]!.position);
  });

  it('warn of code that does not lead to a snapshot, and refuse another version', () => {
    const { warnings } = search({}, { ...codeOf({ ...club2, version: 1 }), warnings: ['Changed.'] });
    using log = openLog();
    const [first, second] = log.snapshots.map(({ position }) => position);
    assert.deepEqual(
      warnings.map((text) => text.split(' may ')[0]),
      ['Changed.', `The calls from position ${first} to ${second}`],
    );
    assert.throws(() => search({}, codeOf(club2)), { code: 'OTHER_VERSION' });
    assert.throws(() => search({}, codeOf({ ...club, name: 'other' })), { code: 'INVALID_SNAPSHOT' });
  });

  it('find one call by its id, with longer texts than a list has', () => {
    using log = openLog();
    const reports: Progress[] = [];
    assert.deepEqual(
      findCall(log, codeOf(), calls[2]!.id, (progress) => reports.push(progress())),
      calls[2],
    );
    const total = calls[2]!.position - log.snapshots[0]!.position;
    assert.deepEqual(reports.at(-1), { done: total, total });
    assert.deepEqual(
      [calls[8]!, findCall(log, codeOf(), calls[8]!.id, ignore)].map(({ input }) => input.text),
      [`"${'x'.repeat(200)}"…`, `"${'x'.repeat(300)}"`],
    );
    assert.throws(() => findCall(log, codeOf(), '12', ignore), /is not the id of a call/);
  });

  it('take the last entry up to a time or position, and refuse what is outside the log', () => {
    using log = openLog();
    const [one, two] = calls.map(momentOf);
    const asked = [
      { position: two!.position },
      { timeMs: two!.timeMs },
      { position: two!.position - 1 },
      { timeMs: two!.timeMs - 1 },
    ];
    assert.deepEqual(
      asked.map((when) => log.momentAt(when)),
      [two, two, one, one],
    );
    assert.deepEqual(
      [log.momentAt(log.last), log.momentAt({ timeMs: 2 ** 50 }), log.momentAt({ position: 0 })],
      [log.last, log.last, log.first],
    );
    assert(log.momentAt({ timeMs: log.first.timeMs }).position > 0);
    assert.deepEqual(log.resolve({ from: two, to: one }), { from: one, to: one, warnings: [] });
    for (const range of [
      { to: { position: log.last.position + 1 } },
      { to: { timeMs: log.first.timeMs - 1 } },
      { from: calls[2], to: one },
    ]) {
      assert.throws(() => log.resolve(range), { code: 'INVALID_POSITION' });
    }
    for (const { length, ...moment } of log.snapshots) {
      assert.deepEqual([log.momentAt(moment), length > 0], [moment, true]);
    }
    const cause = new Error('a gap');
    const error = log.unreadable(0, cause);
    assert.deepEqual([error.code, error.cause], ['DAMAGED_LOG', cause]);
  });

  it('doubt only the end of the log, of a stopped member that has others', () => {
    using log = openLog(3);
    assert.deepEqual([whileRunning.isCommitted, whileRunning.last, log.isCommitted], [true, log.last, false]);
    assert.deepEqual([log.warningsAbout(calls[7]!).length, log.resolve({}).warnings.length], [0, 1]);
  });

  it('show the state at a moment, and follow the log only when it is known to be committed', () => {
    for (const members of [1, 3]) {
      using log = openLog(members);
      const at = momentOf(calls[2]!);
      using reader = new StateReader(log, codeOf(), at, ignore);
      const reports: Progress[] = [];
      const followed = (membersNow: number) => {
        openLog(membersNow)[Symbol.dispose]();
        reader.follow((progress) => reports.push(progress()));
        return reader.look(COINS, {}, ignore);
      };
      assert.deepEqual(followed(3), { at, path: COINS, value: number(26), children: [] });
      assert.deepEqual(followed(1), { at: log.last, path: COINS, value: number(126), children: [] });
      // What was in doubt may have been replaced, so that replay begins again at a snapshot.
      const total = log.last.position - (members === 1 ? at : log.snapshots[1]!).position;
      assert.deepEqual(reports.at(-1), { done: total, total });
    }
  });

  it('count all calls and values that another version would change, and list them up to a limit', () => {
    const reports: WhatIfProgress[] = [];
    using log = openLog();
    const wouldBe = {
      ...calls[2]!,
      answer: { kind: 'result', value: number(15) },
      changes: [{ path: COINS, before: number(5), after: number(15) }],
    };
    const details = [
      { path: 'result', before: number(25), after: number(15) },
      { path: COINS, before: number(25), after: number(15) },
    ];
    const listed = [{ was: calls[2], wouldBe, details }];
    assert.deepEqual(
      tried(changed({ give: club2.commands.give, note: ignore }), { limit: 1, from: calls[2] }, reports),
      {
        from: log.momentAt({ position: calls[2]!.position - 1 }),
        to: log.last,
        callCount: 7,
        differentCallCount: 4,
        calls: listed,
        differentValueCount: 2,
        values: [{ path: COINS, before: number(126), after: number(116) }],
        warnings: [],
      },
    );
    const total = log.last.position - log.snapshots[0]!.position;
    assert.deepEqual(
      [reports.flatMap((report) => report.calls), reports.at(-1)],
      [listed, { done: total, total, calls: [] }],
    );
  });

  it('notice changes that no answer shows, unless only answers count, and timers that one side lacks', () => {
    const names = (...given: Parameters<typeof tried>) => {
      const { calls: different, differentValueCount } = tried(...given);
      return [...different.map(({ was, wouldBe }) => `${was?.name} ${wouldBe?.name}`), differentValueCount];
    };
    const otherPassword = changed({ join: (state: State) => club.commands.join(state, { name: 'ada', password: '' }) });
    assert.deepEqual(names(otherPassword), ['join join', 1]);
    assert.deepEqual(names(otherPassword, { answersOnly: true }), [0]);
    assert.deepEqual(names(club2, { answersOnly: true }), ['give give', 'give give', 0]);
    assert.deepEqual(names(changed({ later: ignore }), { answersOnly: true }), ['bonus undefined', 0]);
    const migrating = { ...club, version: 2, migrate: { 1: ({ notes }: State) => void notes.push(1) } };
    assert.deepEqual(names(migrating, { to: calls[3] }), [1]);
  });

  it('of a running member end at what it has both committed and recorded, but not before a snapshot', (test) => {
    let member = {};
    test.mock.method(Observer.prototype, 'observe', () => ({ members: [member] }));
    const endOf = (observed: object) => {
      member = observed;
      using log = openLog(3);
      return log.isCommitted && log.last.position;
    };
    using log = openLog();
    const [early, late] = [calls[6]!.position, calls[8]!.position];
    const members = [
      { isAlive: true, commitPosition: late, appendPosition: early },
      { standsStill: true, commitPosition: late },
      { isAlive: true, commitPosition: 0 },
      { isAlive: true },
      { commitPosition: late },
    ];
    assert.deepEqual(members.map(endOf), [early, late, log.snapshots[1]!.position, false, false]);
  });

  it('read the catalog up to three times, and close all that they have opened', (test) => {
    const failTimes = (times: number) =>
      test.mock.method(MemberFiles.prototype, 'snapshotsOf', () => assert.fail('purged'), { times });
    const files = test.mock.method(MemberFiles.prototype, 'close');
    const copies = test.mock.method(LogCopy.prototype, 'close');
    failTimes(3);
    assert.throws(() => openLog(), /purged/);
    failTimes(2);
    const log = openLog();
    log.unreadable(0);
    log[Symbol.dispose]();
    assert.equal(files.mock.callCount(), 3 + 3 + 1);
    search({});
    assert.equal(copies.mock.callCount(), 3);
  });

  it('apply the determinism guard if the member did, and can try an earlier version', () => {
    const code = codeOf(changed({ note: () => Math.random() }));
    assert.deepEqual(
      [true, false].map(
        (determinismGuard) => search({ limit: 1 }, { ...code, determinismGuard }).calls[0]!.answer.kind,
      ),
      ['failure', 'result'],
    );
    const earlier = { ...club, version: 0 };
    assert.equal(tried(earlier).differentCallCount, 0);
    assert.throws(() => search({ from: calls[8] }, codeOf(earlier)), { code: 'OTHER_VERSION' });
  });

  it('load the code that the member has noted, with its setting of the guard, and warn when it has changed', async () => {
    const url = new URL('./club.js', import.meta.url);
    const module = url.href;
    const path = decodeURIComponent(url.pathname);
    const loaded = async (source: Parameters<typeof loadModule>[0]) => {
      const { values, warnings, ...code } = await loadModule(source, platform);
      return { ...code, withData: values.withData, warnings: warnings.length };
    };
    const code = { service: club, module, determinismGuard: true, withData: false, warnings: 0 };
    await assert.rejects(loaded({ directory: '/none' }), /does not say where the code/);
    assert.deepEqual(await loaded({ directory: '/none', module, withData: true }), { ...code, withData: true });
    platform.files.makeDirectories(path.slice(0, path.lastIndexOf('/')));
    platform.files.writeWhole(path, Uint8Array.of(1));
    writeServiceNote('/', { name: 'club', module, determinismGuard: false }, platform);
    assert.deepEqual(await loaded({ directory: '/' }), { ...code, determinismGuard: false });
    platform.files.writeWhole(path, Uint8Array.of(2));
    assert.equal((await loaded({ directory: '/' })).warnings, 1);
    assert.equal((await loaded({ directory: '/', module: module.replace('club.js', 'club-2.js') })).warnings, 0);
  });
});

describe('a log that its member has purged', () => {
  it('begins at the snapshot, and says so only to those who ask for more', async () => {
    const simulated = new SimulatedService(club, { seed: 1, memberCount: 1, consensusModule: { purgeLog: true } });
    const client = await simulated.connect<typeof club>();
    const member = simulated.cluster.leader!;
    const { platform } = member.host.process('tool');
    using old = new MemberLog(platform, '/');
    using reader = new StateReader(old, codeOf(), old.last, ignore);
    for (let snapshot = 0; snapshot < 3; snapshot++) {
      await simulated.settled(Promise.all(Array.from({ length: 20 }, () => client.pad('-'.repeat(7000)))));
      member.takeSnapshot();
      await simulated.world.settleUntil(() => false, 1e9);
    }
    await simulated.settled(client.note('kept'));

    using log = new MemberLog(platform, '/');
    const { length: _, ...first } = log.snapshots[0]!;
    assert.deepEqual([log.first, log.momentAt(first), log.resolve({ from: first }).warnings], [first, first, []]);
    assert.throws(() => log.momentAt({ position: first.position - 1 }), {
      code: 'LOG_PURGED',
      message: /nothing about position/,
    });
    assert.deepEqual(
      [1, 100].map((limit) => new CallSearch(log, codeOf(), { limit }, ignore).run().warnings),
      [[], [log.purgeWarning]],
    );
    const { code, cause } = old.unreadable(0, 'a gap');
    assert.deepEqual([code, cause], ['LOG_PURGED', 'a gap']);
    reader.follow(ignore);
    assert.equal(reader.look('notes', {}, ignore).value.text, '["kept"]');
  });
});

describe('a question about a history', () => {
  it('is refused before any replay if its path is code, or its signal is aborted', async () => {
    await assert.rejects(historyOf({ directory: 'none' }, { path: 'a()' }), { code: 'INVALID_STATE_PATH' });
    await assert.rejects(historyOf({ directory: 'none' }, { signal: AbortSignal.abort('enough') }), /^enough$/);
  });
});
