import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SECOND_NS } from '../../../src/agrona/internal.ts';
import { BackedUpMembers } from './backed-up-members.ts';

it('A single backup to a store resumes the log from the next leader when its replay breaks off', async () => {
  const three = await BackedUpMembers.start();
  await three.write();
  const { commitPosition } = three;
  const leader = await three.leader();
  const { uploader, connection } = await three.machine();
  three.world.link(leader.host.name, '10.0.0.50').set({ bandwidth: commitPosition / 6 });
  const backup = uploader.once(connection);
  await three.settle(3 * SECOND_NS);
  leader.kill();
  await three.settle(3 * SECOND_NS);
  three.restart(leader);
  await three.finish(backup);
  assert((await three.restorable()) >= commitPosition);
});
