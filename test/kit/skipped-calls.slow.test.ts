import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { after, describe, it } from 'node:test';
import { connect } from '../../src/kit/mod.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import type { reports } from './reports.ts';

describe('A command that never returns', () => {
  const place = new Place();
  after(() => place.clear());

  it('is skipped after a restart when its position was written into the file that the warning names', async () => {
    const cluster = new MemberProcesses(place, 1);
    await cluster.start(0, 'reports-main');
    await using client = await connect<typeof reports>({ members: cluster.members, service: 'reports' });
    await client.add();
    const hanging = client.hang(7);
    const refused = assert.rejects(hanging, { code: 'CALL_SKIPPED', outcome: 'not applied' });
    const member = cluster.processes[0]!;
    const warning = await member.line(/command 'hang' of service 'reports' has not returned/);
    const [, skipped, file] = /write (\S+) into .* here (\S+)$/.exec(warning)!;
    await member.kill();

    appendFileSync(file!, `${skipped}\n`);
    await cluster.start(0, 'reports-main');
    await refused;
    assert.equal(await client.add(), 2);
  });
});
