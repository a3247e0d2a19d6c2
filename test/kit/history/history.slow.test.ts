import assert from 'node:assert/strict';
import { copyFileSync, cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, mock } from 'node:test';
import { loadModule } from '../../../src/kit/history/code.ts';
import { MemberLog } from '../../../src/kit/history/member-log.ts';
import { type Call, callAt, historyOf, type Moment, openState, whatIf } from '../../../src/kit/history/mod.ts';
import { Replay } from '../../../src/kit/history/replay.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { Place, until } from '../../robustness/place.ts';
import { club } from './club.ts';
import { club as club2 } from './club-2.ts';
import { describeLog, served, temporaryDirectory } from './served.ts';

const moduleOf = (name: string) => new URL(`./${name}.js`, import.meta.url);
const ADA = 'members.get("ada")';

/** A call in one line. */
function brief({ name, input, answer, changes }: Call): string {
  const answered = answer.kind === 'result' ? answer.value.text : answer.code;
  const changed = changes.map(({ path, before, after }) => `; ${path}: ${before?.text} to ${after?.text}`);
  return `${name}(${input.text}) = ${answered}${changed.join('')}`;
}

describe('The history of a service', () => {
  const place = new Place();
  after(() => place.clear());
  const dir = temporaryDirectory(place);
  const source = { directory: join(dir, 'club-0') };
  let member: Awaited<ReturnType<typeof served<typeof club>>>;
  /** The moment at which ada had 5 coins. */
  let early: Moment;
  const pad = () => Promise.all(Array.from({ length: 100 }, () => member.client.pad('-'.repeat(4000))));

  before(async () => {
    member = await served(place, club, moduleOf('club'), dir);
    const { client, snapshot } = member;
    await client.join({ name: 'ada', password: 'secret' });
    await client.give({ name: 'ada', coins: 5 });
    early = describeLog(source).last;
    await until('a later time', () => Date.now() > early.timeMs + 5 || undefined);
    await pad();
    await client.join({ name: 'bob', password: 'secret' });
    await client.give({ name: 'ada', coins: 20 });
    snapshot();
    await pad();
    await Promise.all([1, 0, 11].map((coins) => client.give({ name: 'ada', coins })));
    await assert.rejects(client.give({ name: 'eve', coins: 1 }), { code: 'NO_MEMBER' });
    await assert.rejects(client.fail(), { code: 'HANDLER_FAILED' });
    await client.later('bob');
    while ((await client.coins('bob')) === 0) {}
  });

  it('lists the calls that changed a value, newest first, while the member runs', async () => {
    const { calls, hasMore, warnings } = await historyOf(source, { path: ADA });
    assert.deepEqual(calls.map(brief), [
      `give({ name: "ada", coins: 11 }) = 37; ${ADA}.coins: 26 to 37`,
      `give({ name: "ada", coins: 1 }) = 26; ${ADA}.coins: 25 to 26`,
      `give({ name: "ada", coins: 20 }) = 25; ${ADA}.coins: 5 to 25`,
      `give({ name: "ada", coins: 5 }) = 5; ${ADA}.coins: 0 to 5`,
      `join({ name: "ada", password: (hidden) }) = undefined; ${ADA}: undefined to { coins: 0, password: (hidden) }`,
    ]);
    assert.deepEqual([hasMore, warnings], [false, []]);
    // A digest may have followed the call before `early` was read.
    assert(calls[3]!.position <= early.position && early.position < calls[2]!.position);
    assert(calls[3]!.timeMs <= early.timeMs && early.timeMs < calls[2]!.timeMs);
    assert.equal(calls[0]!.caller!.name, 'front desk'); // Its session was opened before the snapshot.
    assert.deepEqual(await callAt(source, calls[0]!.id), calls[0]);
  });

  it('shows the state at a time, and follows the log from there', async () => {
    await using state = await openState(source, { at: { timeMs: early.timeMs + 1 } });
    assert.equal((await state.look(`state.${ADA}.coins`)).value.text, '5');
    await assert.rejects(state.look('members.get("bob").coins'), {
      code: 'UNKNOWN_STATE_PATH',
      message: /^members.get\("bob"\) does not exist at .*: members is Map \{ "ada"/,
    });
    await assert.rejects(state.look(`${ADA}.password.length`), /is hidden/);
    await assert.rejects(state.look('members.clear()'), { code: 'INVALID_STATE_PATH' });
    await member.client.note('\x1b[2J<b>');
    assert((await state.follow()).position > early.position);
    assert.equal((await state.look('notes[0]')).value.text, String.raw`"\u001b[2J<b>"`);
    assert.deepEqual((await state.look(ADA)).children, [
      { key: 'coins', path: `${ADA}.coins`, value: { type: 'number', text: '37' } },
      { key: 'password', path: `${ADA}.password`, value: { type: 'hidden', text: '(hidden)' } },
    ]);
  });

  it('shows what another version would have done', async () => {
    const other = moduleOf('club-2').href;
    const result = await whatIf(source, { other });
    assert.deepEqual(
      result.calls.map(({ was, wouldBe }) => [was!.changes[0]?.after?.text, wouldBe!.changes[0]?.after?.text]),
      [
        ['25', '15'],
        ['26', '16'],
        [undefined, undefined], // Only its answer differs.
        ['37', '26'],
      ],
    );
    assert.deepEqual(
      result.values.map(({ path, before, after }) => [path, before?.text, after?.text]),
      [[`${ADA}.coins`, '37', '26']],
    );
  });

  it('can be cancelled in a handler that never returns', async () => {
    const ending = new AbortController();
    const stuck = { ...source, module: moduleOf('club-stuck').href };
    const history = historyOf(stuck, { signal: ending.signal });
    setTimeout(() => ending.abort(new Error('enough')), 500);
    await assert.rejects(history, /enough/);
  });

  it('says so when the memory of a replay is full, and this process lives on', async (context) => {
    const { NODE_OPTIONS = '' } = process.env;
    context.after(() => Object.assign(process.env, { NODE_OPTIONS }));
    process.env['NODE_OPTIONS'] = '--max-old-space-size=48';
    const greedy = { ...source, module: moduleOf('club-greedy').href };
    await assert.rejects(historyOf(greedy), { code: 'MEMORY_FULL', message: /too little memory for the replay/ });
  });

  it('says what is wrong with a moment, a call or a directory', async () => {
    using log = new MemberLog(nativePlatform(), source.directory);
    assert.throws(() => log.momentAt({ timeMs: 0 }), /before the beginning of the log/);
    assert.throws(() => log.momentAt({ position: 2 ** 40 }), /after the end of the log/);
    await assert.rejects(callAt(source, `${early.position}.7`), /has no command or timer/);
    await assert.rejects(historyOf(source, { limit: 0 }), /limit is 0/);
    assert.throws(() => describeLog({ directory: dir }), /there is no archive.catalog/);
    const huge = Object.assign(log, { snapshots: [{ ...log.first, length: 2 ** 40 }] });
    const code = await loadModule(source, log.platform);
    assert.throws(() => new Replay(huge, code, 0), { code: 'MEMORY_FULL', message: /the snapshot has 1048576 MiB/ });
  });

  it('changes nothing in the directory of a stopped member, and finds what is missing in it', async () => {
    member.snapshot();
    await member.stop();
    const copy = { directory: join(dir, 'copy') };
    cpSync(source.directory, copy.directory, { recursive: true });
    writeFileSync(join(copy.directory, 'member-count'), '3\n');
    const note = join(copy.directory, 'service.json');
    writeFileSync(note, readFileSync(note, 'utf8').replace(/("moduleHash": )\d+/, '$11'));
    const content = () =>
      readdirSync(copy.directory, { recursive: true, encoding: 'utf8' }).map((name) => [
        name,
        statSync(join(copy.directory, name)).mtimeMs,
      ]);
    const original = content();
    const { calls, warnings } = await historyOf(copy, { path: ADA });
    assert.equal(calls.length, 5);
    assert.match(warnings.join(), /club\.js has changed since .* not known whether the cluster has committed/);
    assert.deepEqual(content(), original);

    writeFileSync(note, readFileSync(note, 'utf8').replace(/file:[^"]*/, 'data:text/javascript,1'));
    await assert.rejects(historyOf(copy), /does not say where the code of its service is/);
    rmSync(join(copy.directory, 'archive', '0-262144.rec'));
    await assert.rejects(historyOf({ ...copy, module: moduleOf('club').href }, { path: ADA }), { code: 'DAMAGED_LOG' });
  });

  it('shows what does not depend on a damaged part of the log', async () => {
    const copy = { directory: join(dir, 'damaged') };
    cpSync(source.directory, copy.directory, { recursive: true });
    const flip = (name: string, offset: number) => {
      const path = join(copy.directory, 'archive', name);
      const bytes = readFileSync(path);
      bytes[offset]! ^= 1;
      writeFileSync(path, bytes);
    };
    const coinsAt = async (at?: Moment) => {
      await using state = await openState(copy, { at });
      return (await state.look(`${ADA}.coins`)).value.text;
    };
    flip('0-262144.rec', 100);
    assert.deepEqual([await coinsAt(early), await coinsAt()], ['5', '37']);
    await assert.rejects(historyOf(copy, { path: ADA }), { code: 'DAMAGED_LOG', message: /0-262144\.rec is not what/ });
    flip('0-0.rec', 100);
    assert.equal(await coinsAt(), '37');
    await assert.rejects(coinsAt(early), { code: 'DAMAGED_LOG', message: /0-0\.rec is not what was recorded/ });
  });

  it('leaves out what another version has answered, and what was purged', async () => {
    const next = await served(place, club2, moduleOf('club-2'), dir);
    await next.client.give({ name: 'ada', coins: 50 });
    const { calls, warnings } = await historyOf(source, { path: `${ADA}.coins` });
    assert.deepEqual(calls.map(brief), [`give({ name: "ada", coins: 50 }) = 47; ${ADA}.coins: 37 to 47`]);
    assert.match(warnings[0]!, /are missing: version 1 of service 'club' wrote the log .* has version 2/);
    await assert.rejects(openState(source, { at: early }), { code: 'OTHER_VERSION' });
    const old = { ...source, module: moduleOf('club').href };
    assert.equal((await historyOf(old, { path: ADA })).calls.length, 5);
    await next.stop();

    using log = new MemberLog(nativePlatform(), source.directory);
    using replay = new Replay(log, await loadModule(old, log.platform), 0);
    const catalog = join(source.directory, 'archive', 'archive.catalog');
    copyFileSync(catalog, `${dir}/before-purge`);
    const purging = await served(place, club2, moduleOf('club-2'), dir, { purgeLog: true });
    purging.snapshot();
    await until('the end of the purge', () => !existsSync(join(source.directory, 'archive', '0-0.rec')) || undefined);
    assert(describeLog(source).first.position > 0);
    // This reader has opened the catalog just before the purge.
    const { files } = log.platform;
    const original = files.open.bind(files);
    const stale = [`${dir}/before-purge`];
    const open = mock.method(files, 'open', (path: string, mode: 'r') =>
      original((path === catalog && stale.pop()) || path, mode),
    );
    using raced = new MemberLog(log.platform, source.directory);
    open.mock.restore();
    assert.deepEqual([stale, raced.first.position > 0], [[], true]);
    assert.throws(() => replay.advance(log.last.position, () => {}), {
      code: 'LOG_PURGED',
      message: /while it was being read/,
    });
    await assert.rejects(openState(source, { at: early }), { code: 'LOG_PURGED', message: /a backup from that time/ });
    assert.match((await historyOf(source, { path: ADA })).warnings.join(), /The log before .* was purged/);
  });
});
