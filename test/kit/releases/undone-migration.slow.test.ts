import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { callerOf } from '../../../src/kit/client/mod.ts';
import type { Release } from '../../../src/kit/code/release/mod.ts';
import { connect, type ServiceClient } from '../../../src/kit/mod.ts';
import { releasesWith } from '../../../src/operations/deploy.ts';
import { restore } from '../../../src/operations/mod.ts';
import { ownPorts } from '../../ports.ts';
import { serve } from '../bundled-serve.ts';
import { buildFees } from './builds.ts';
import type { Fees } from './fees.ts';

it('An image does not rerun a migration that a restore has undone, and the next one ships', async (test) => {
  const root = mkdtempSync(join(tmpdir(), 'aeron-undone-'));
  test.after(() => rmSync(root, { recursive: true, force: true }));
  const members = [`localhost:${ownPorts()}`];
  const migration = (step: string, before = '') =>
    buildFees('today', 2, { before, parts: `version: 2, migrate: { 1(state) { ${step} } }, drops: { 1: ['total'] }` });
  const isSettled = (client: ServiceClient<Fees>) => {
    callerOf(client).askForFacts();
    const isMarked = existsSync(join(root, 'new/fees-0/releases/image-not-recorded'));
    return !isMarked && callerOf(client).latestFacts!.upgrade === undefined;
  };
  /** Pays once when the member has nothing left to switch to. */
  const run = async (dir: string, image: Release, releaseCount: number) => {
    writeFileSync(join(root, 'fees.release'), image.bytes);
    await using _member = await serve(join(root, 'fees.release'), { member: 0, members, dir: join(root, dir) });
    await using client = await connect<Fees>({ members, giveUpAfter: '1m' });
    while (!isSettled(client) || (await releasesWith(client)).length < releaseCount) {
      await setTimeout(10);
    }
    await client.pay();
    return (await client.totals()).total;
  };
  assert.equal(await run('old', await buildFees('today', 1), 1), 1);
  assert.equal(await run('old', await migration('state.total = -100;'), 2), -98);

  await restore({ from: join(root, 'old/fees-0'), to: join(root, 'new/fees-0'), beforeMigration: true });
  assert.equal(await run('new', await migration('state.total = -100;'), 1), 2);
  assert.equal(await run('new', await migration('state.total = -100;', '// Rebuilt.\n'), 1), 3);
  assert.equal(await run('new', await migration('state.total *= 100;'), 2), 302);
});
