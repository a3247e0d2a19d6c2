import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { connect, type FollowOptions, type StandbyOptions, serve, standby } from 'aeron-ts/kit';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { tally } from './tally.ts';

const members = [`localhost:${ownPorts()}`];
const module = new URL('./tally.js', import.meta.url);

describe('standby', () => {
  const place = new Place();
  const directory = mkdtempSync(join(tmpdir(), 'aeron-kit-standby-'));
  place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
  after(() => place.clear());
  const open = async (name: string, options: Partial<StandbyOptions> = {}) => {
    const opened = await standby(tally, { members, module, dir: join(directory, name), ...options });
    place.onClear(opened.close);
    return opened;
  };

  it('answers with every call from before, or as late as it may, and otherwise says why not', async () => {
    const member = await serve(tally, { member: 0, members, dir: directory, fileSyncLevel: 0 });
    place.onClear(member.close);
    const client = await connect<typeof tally>({ members });
    place.onClear(client.close);
    await client.add();
    const [exact, late] = await Promise.all([open('exact'), open('late', { maxLag: '1h' })]);
    assert.equal(await late.count(), 1);
    for (let count = 2; count < 20; count++) {
      await client.add();
      assert.deepEqual(await Promise.all([exact.count(), exact.count()]), [count, count]);
    }
    await assert.rejects(exact.atLeast(100), { code: 'TOO_FEW' });
    await assert.rejects(exact.forever(), { code: 'QUERY_TIMEOUT' });
    assert.equal(await exact.atLeast(1), 19);
    assert.equal('add' in exact, false);

    const read = async (count: number, options: FollowOptions, got: number[] = []) => {
      for await (const message of exact.follow('counts', options)) {
        if (got.push(message) === count) {
          break;
        }
      }
      return got;
    };
    await assert.rejects(read(1, { after: 3 }), { code: 'TOPIC_GAP', message: /messages 4 to 9 / });
    const slow = read(5, { after: 16, maxQueued: 1 });
    const fresh = read(Infinity, { onStart: () => void client.add().then(() => client.add()) });
    assert.deepEqual(await slow, [17, 18, 19, 20, 21]);

    await client.close();
    await member.close();
    assert((await late.count()) >= 1);
    const waiting = assert.rejects(exact.count(), { code: 'CLOSED' });
    await exact.close();
    await waiting;
    assert.deepEqual(await fresh, [20, 21]);
    await assert.rejects(read(1, {}), { code: 'CLOSED' });
    assert.equal(await exact.closed, undefined);
    const impatient = await open('exact', { giveUpAfter: 0 });
    await assert.rejects(impatient.count(), { code: 'STANDBY_LATE', message: /giveUpAfter = 0 .* maxLag = 0/ });
  });

  it('refuses options that it does not know or lacks', async () => {
    await assert.rejects(open('none', { maxLags: 1 } as never), /maxLags/);
    await assert.rejects(open('none', { module: undefined as never }), /the options members, dir and module/);
    await assert.rejects(open('none', { maxLag: 'soon' as never }), { code: 'INVALID_DURATION' });
  });
});
