import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { afterEach, describe, it } from 'node:test';
import { connectCluster, type ServedMember, type ServeMemberOptions, serveMember } from '../../src/mod.ts';
import { ClusterAdmin } from '../../src/operations/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const place = new Place();
const port = ownPorts();
afterEach(() => place.clear());

function newSite(count: number) {
  const members = Array.from({ length: count }, (_, id) => `127.0.0.1:${port + 10 * id}`);
  const dir = place.makeDirectory(place.directory());
  const lines: string[] = [];
  const write = (_: unknown, line: string) => void lines.push(line);
  const logger = { info: write, warn: write, error: write };
  const service = new URL('./dice-service.js', import.meta.url);
  const running: ServedMember[] = [];
  const startOne = async (member: number, options: Partial<ServeMemberOptions> = {}) => {
    const served = await serveMember({ member, members, dir, service, logger, snapshotOnStop: false, ...options });
    running[member] = served;
    place.onClear(() => served.close());
  };
  const start = (...ids: number[]) => Promise.all(ids.map((id) => startOne(id)));
  const stop = (...ids: number[]) => Promise.all(ids.map((id) => running[id]!.close()));
  /** Returns the number of messages so far. */
  const count1 = async () => {
    await using client = await connectCluster({ members });
    await client.send('sum');
    return Number(new TextDecoder().decode((await client.messages().next()).value!.data));
  };
  const repair = async (id: number, exitCode: number, ...flags: string[]) => {
    const command = place.aeron(['repair', members.join(), '--dir', `${dir}/member-${id}`, ...flags]);
    assert.equal(await command.exit(), exitCode, command.output);
    return command.output;
  };
  const untilHealthy = () =>
    until('all members follow', async () => {
      const check = place.aeron(['rollout', members.join(), '--check']);
      return (await check.exit()) === 0;
    });
  /** On a busy machine, the successor can lose its election, and the command says to try again. */
  const lead = (id: number) =>
    until(`member ${id} leads`, () =>
      new ClusterAdmin({ members }).transferLeadership(id).then(
        () => true,
        (error) => (/try again/.test(error.message) ? false : Promise.reject(error)),
      ),
    );
  return { members, dir, lines, lead, startOne, start, stop, count: count1, repair, untilHealthy };
}

describe('aeron repair', () => {
  it('sets data aside without asking only if the leader has all of it', async () => {
    const { dir, lead, start, stop, count, repair, untilHealthy } = newSite(3);
    await start(0, 1, 2);
    assert.equal(await count(), 1);
    assert.match(await repair(2, 1), /uses the directory/);
    await stop(0, 1, 2);
    cpSync(dir, `${dir}-old`, { recursive: true });
    place.onClear(() => rmSync(`${dir}-old`, { recursive: true }));
    await start(0, 1, 2);
    assert.equal(await count(), 2);
    await untilHealthy();
    await stop(0, 1, 2);
    assert.match(await repair(2, 1), /No leader answers.*nothing was changed/s);

    // The other two go back in time, and write a longer log than that of member 2.
    for (const id of [0, 1]) {
      rmSync(`${dir}/member-${id}`, { recursive: true });
      cpSync(`${dir}-old/member-${id}`, `${dir}/member-${id}`, { recursive: true });
    }
    await start(0, 1);
    assert.deepEqual([await count(), await count(), await count()], [2, 3, 4]);
    assert.match(await repair(2, 1), /lacks entries that this member has committed/);
    assert(!existsSync(`${dir}/member-2/cluster/replaced`));
    const [, old] = /The old data is in (\S+)\. Keep it/.exec(await repair(2, 0, '--yes'))!;
    assert(readdirSync(`${old}/archive`).some((name) => name.endsWith('.rec')));
    await start(2);
    await untilHealthy();

    await stop(0);
    assert.equal(await count(), 5);
    assert.match(await repair(0, 0), /The leader has all that this member had committed/);
    assert.match(await repair(0, 1), /is set aside already/);
    await start(0);
    await untilHealthy();
    await until('the old log is released', () => !existsSync(`${dir}/member-0/cluster/replaced`));
    assert(existsSync(old!));
    await lead(0);
    assert.equal(await count(), 6);
  });

  it('lets one of two members copy from the other', async () => {
    const { start, stop, count, repair } = newSite(2);
    await start(0, 1);
    assert.equal(await count(), 1);
    await stop(1);
    await repair(1, 0, '--yes');
    await start(1);
    assert.equal(await count(), 2);
  });
});

describe('members with AERON_FOUNDING_PERMIT', () => {
  it('found a cluster once, and wait when a majority has lost its data', async () => {
    const { dir, lines, start, stop, count } = newSite(3);
    process.env['AERON_FOUNDING_PERMIT'] = `${dir}/permit`;
    place.onClear(() => delete process.env['AERON_FOUNDING_PERMIT']);
    [0, 1, 2].forEach((id) => void writeFileSync(`${dir}/permit-${id}`, ''));
    await start(0, 1, 2);
    assert.equal(await count(), 1);
    await stop(0, 1, 2);
    [0, 1].forEach((id) => void rmSync(`${dir}/member-${id}`, { recursive: true }));
    lines.length = 0;
    await start(0, 1);
    await until('both wait', () => lines.filter((line) => line.includes('has no data, and waits')).length === 2);
    assert.doesNotMatch(lines.join(), /is ignored/);
    assert([0, 1].every((id) => !readdirSync(`${dir}/member-${id}/archive`).some((name) => name.endsWith('.rec'))));
  });
});

describe('a constructor that reads the clock', () => {
  it("gets a warning, and fails with compareResults 'enforce'", async () => {
    const { members, dir, lines, startOne, stop } = newSite(1);
    const service = `${dir}/service.mjs`;
    writeFileSync(
      service,
      'export default class { since = Date.now(); onStart() {} onSessionMessage() {} onTakeSnapshot() {} }',
    );
    const message = /Date\.now\(\) was called in the construction of the service, by .*service\.mjs/;
    await assert.rejects(startOne(0, { service, compareResults: 'enforce' }), message);
    await assert.rejects(startOne(0, { service, compareResults: true as never }), /compareResults = true must be/);
    lines.length = 0;
    await startOne(0, { service, compareResults: 'off' });
    await (await connectCluster({ members })).close();
    await stop(0);
    assert.doesNotMatch(lines.join(), message);
    await startOne(0, { service });
    await until('the warning', () => lines.some((line) => message.test(line)));
  });
});

describe('a member that cannot read its files', () => {
  it('keeps them without a leader, and otherwise copies its data by itself', async () => {
    const { dir, lead, lines, start, stop, count, untilHealthy } = newSite(3);
    await start(0, 1, 2);
    assert.equal(await count(), 1);
    await stop(0, 1, 2);
    writeFileSync(`${dir}/member-2/cluster/node-state.dat`, 'garbage');
    await assert.rejects(start(2), /node-state.dat is damaged/);
    assert.match(lines.join(), /keeps its files. No leader answers/);
    await start(0, 1);
    assert.equal(await count(), 2);
    await start(2);
    assert.match(lines.join(), /Its old log is in \S+member-2\/cluster\/replaced/);
    await untilHealthy();
    await until('the old files are deleted', () => !existsSync(`${dir}/member-2/cluster/replaced`));
    await lead(2);
    assert.equal(await count(), 3);
  });
});
