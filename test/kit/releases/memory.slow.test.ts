import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { connect } from '../../../src/kit/mod.ts';
import { deployWith } from '../../../src/operations/deploy.ts';
import { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { MemberProcesses } from '../member-processes.ts';
import { type Fees, feesRelease } from './fees.ts';

/** Each instance holds 2 MB of heap for as long as its handlers live. */
const HEAVY = {
  before: 'const table = new Array(250_000).fill(0.5);',
  parts: 'timers: { reminder: () => table.length }',
};

it('A member with a heap of 128 MB runs 200 releases of 2 MB each, and replays them after a kill', async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const cluster = new MemberProcesses(place, 1);
  const file = join(cluster.dir, 'first.release');
  writeFileSync(file, feesRelease(0).bytes);
  const variables = {
    RELEASE: file,
    AERON_CREDENTIALS: JSON.stringify(MEMBER),
    NODE_OPTIONS: '--max-old-space-size=128',
  };
  await cluster.start(0, 'releases/member-main', variables);
  await using client = await connect<Fees>({
    members: cluster.members,
    credentials: JSON.stringify(issue('operator:ops')),
    giveUpAfter: '2m',
  });
  for (let fee = 1; fee <= 200; fee++) {
    await deployWith(client, feesRelease(fee, HEAVY), { onCopy: false });
    assert.deepEqual(await client.pay(), { number: fee, fee });
  }
  await cluster.processes[0]!.kill();
  await cluster.start(0, 'releases/member-main', variables);
  assert.deepEqual(await client.totals(), { count: 200, total: 20_100 });
});
