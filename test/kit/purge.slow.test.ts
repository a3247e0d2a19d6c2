import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../src/kit/mod.ts';
import { Place, until } from '../robustness/place.ts';
import type { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 120_000;

describe('A member of a service that was away for longer than the log reaches back', () => {
  const place = new Place();
  after(() => place.clear());

  it('copies the latest snapshot by itself, and counts for the quorum again', async () => {
    const bank = new MemberProcesses(place, 3);
    await Promise.all([0, 1, 2].map((member) => bank.start(member, 'purging-main')));
    await using client = await connect<typeof ledger>(bank);
    const account = 'a'.repeat(10_000);
    let { balance } = await client.deposit({ account, amount: 1n });
    const away = await until('a leader', () => (bank.leader < 0 ? undefined : `${bank.leader}`)).then(Number);
    const other = (away + 1) % 3;
    await bank.processes[away]!.kill('SIGTERM');
    const hasBeginning = (member: number) => existsSync(join(bank.dir, `ledger-${member}`, 'archive', '0-0.rec'));
    while (hasBeginning(other) || hasBeginning(3 - away - other)) {
      ({ balance } = await client.deposit({ account, amount: 1n }));
      // The first snapshot waits for the thread of a copy.
      await sleep(10);
    }
    await bank.start(away, 'purging-main');
    await bank.processes[away]!.line(/has copied the latest snapshot/, PATIENCE_MS);
    await bank.processes[other]!.kill('SIGTERM');
    assert.deepEqual(await client.deposit({ account, amount: 1n }), { balance: balance + 1n });
    await bank.processes[away]!.kill('SIGTERM');
    assert.match(bank.processes[away]!.output, /^closed$/m);
  });
});
