/** A member of the service in `<dir>/service.mjs`, for `MemberProcesses`. */
import { serve } from 'aeron-ts/kit';

const [id, members = '', dir = ''] = process.argv.slice(2);
const module = `${dir}/service.mjs`;
const byStandbys = { consensusModule: { acceptStandbySnapshots: true, snapshotsInBackground: false } };
const member = await serve((await import(module)).tickets, {
  member: Number(id),
  members: members.split(','),
  dir,
  module,
  node: process.env['STANDBY_SNAPSHOTS'] === undefined ? {} : byStandbys,
});
console.log(`started with ${member.aeronDirectoryName}`);
await member.closed;
