import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { historyOf } from '../../../src/kit/history/mod.ts';
import { connect } from '../../../src/kit/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { MemberFiles, readEntries } from '../../../src/replay/mod.ts';
import { Place, until } from '../../robustness/place.ts';
import { standby } from '../bundled-serve.ts';
import { ledger } from '../ledger.ts';
import { MemberProcesses } from '../member-processes.ts';
import { describeLog } from './served.ts';

/** The leader must keep taking calls for a while after it has lost its follower. */
const PATIENT = { AERON_CLUSTER_LEADER_HEARTBEAT_TIMEOUT: '60s', AERON_CLUSTER_STARTUP_CANVASS_TIMEOUT: '120s' };

function hasRecorded(directory: string, text: string): boolean {
  const files = new MemberFiles(nativePlatform(), directory);
  let isFound = false;
  readEntries(files, 0, (_, buffer, offset, length) => {
    isFound = Buffer.from(buffer.copyBytes(offset, length)).includes(text);
    return !isFound;
  });
  files.close();
  return isFound;
}

describe('The history of a cluster', () => {
  const place = new Place();
  after(() => place.clear());

  it('is also in a standby, and lacks what a leader has recorded without a quorum', async () => {
    const bank = new MemberProcesses(place, 2);
    await Promise.all([0, 1].map((member) => bank.start(member, 'member-main', PATIENT)));
    const { members } = bank;
    const client = await connect<typeof ledger>({ members, name: 'test' });
    place.onClear(client.close);
    await client.deposit({ account: 'committed', amount: 1n });
    const changedIn = async (directory: string) =>
      (await historyOf({ directory })).calls.map(({ changes }) => changes[0]!.path);

    const dir = join(bank.dir, 'standby');
    const beside = await standby(ledger, { members, module: new URL('../ledger.js', import.meta.url), dir });
    place.onClear(beside.close);
    await beside.balance('committed');
    assert.deepEqual(await changedIn(dir), ['accounts.get("committed")']);
    await beside.close();
    assert.equal(describeLog({ directory: dir }).isCommitted, true);

    const { leader } = bank;
    const directory = join(bank.dir, `ledger-${leader}`);
    await bank.processes[1 - leader]!.kill('SIGKILL');
    client.deposit({ account: 'only recorded', amount: 1n }).catch(() => {});
    await until('the leader has recorded the call', () => hasRecorded(directory, 'only recorded') || undefined, 30_000);
    assert.deepEqual(await changedIn(directory), ['accounts.get("committed")']);
  });
});
