import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import { connect, type Service } from '../../../src/kit/mod.ts';
import { releasesWith } from '../../../src/operations/deploy.ts';
import { ownPorts } from '../../ports.ts';
import { serve } from '../bundled-serve.ts';
import { checkReceipts, type Fees, feesRelease, type Receipt } from './fees.ts';

it('A member that has just moved to releases replays its earlier calls when it starts with the next image', async (test) => {
  const dir = mkdtempSync(join(tmpdir(), 'aeron-next-image-'));
  test.after(() => rmSync(dir, { recursive: true, force: true }));
  const members = [`localhost:${ownPorts()}`];
  const receipts: Receipt[] = [];
  const run = async (program: Service | string, releaseCount: number) => {
    await using _member = await serve(program, { member: 0, members, dir, snapshotOnStop: false });
    await using client = await connect<Fees>({ members, giveUpAfter: '1m' });
    while ((await releasesWith(client)).length < releaseCount) {
      await setTimeout(10);
    }
    receipts.push(await client.pay());
    return await checkReceipts(client, receipts);
  };
  const file = join(dir, 'fees.release');
  await run(loadRelease(feesRelease(1)), 0);
  writeFileSync(file, feesRelease(1).bytes);
  await run(file, 1);
  writeFileSync(file, feesRelease(2).bytes);
  assert.deepEqual(await run(file, 2), [1, 2]);
});
