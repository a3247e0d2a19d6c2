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

const LIMIT_MIB = 450;
/** Like the pages of a table, these are outside the heap. */
const HUNGRY = feesRelease(2, {
  version: 2,
  parts: `migrate: { 1(state) {
    const pages = Array.from({ length: ${LIMIT_MIB * 128} }, () => new Uint8Array(8192).fill(1));
    state.total += pages.length - ${LIMIT_MIB * 128};
  } }`,
});

it('A deploy whose trial exceeds the memory limit is refused with the numbers, and succeeds with more memory', async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const cluster = new MemberProcesses(place, 1);
  const RELEASE = join(cluster.dir, 'first.release');
  writeFileSync(RELEASE, feesRelease(1).bytes);
  const start = (AERON_MEMORY_LIMIT: string) =>
    cluster.start(0, 'releases/member-main', {
      RELEASE,
      AERON_CREDENTIALS: JSON.stringify(MEMBER),
      AERON_MEMORY_LIMIT,
    });
  await start(`${LIMIT_MIB}m`);
  await using client = await connect<Fees>({
    members: cluster.members,
    credentials: JSON.stringify(issue('operator:ops')),
    giveUpAfter: '2m',
  });
  await client.pay();
  await assert.rejects(deployWith(client, HUNGRY), {
    code: 'UPGRADE_FAILED',
    message: /needs more memory than the leader has: only \d+ of the member's 450 MiB/,
  });
  assert.deepEqual(await client.pay(), { number: 2, fee: 1 });

  await cluster.processes[0]!.kill();
  await start('2g');
  await deployWith(client, HUNGRY);
  assert.deepEqual(await client.pay(), { number: 3, fee: 2 });
});
