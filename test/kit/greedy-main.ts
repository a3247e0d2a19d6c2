/** A member of the greedy service: `node greedy-main.js <member> <members> <dir>`. With `IN_THREAD`, it has no worker. */
import { serve } from './bundled-serve.ts';
import { greedy } from './greedy.ts';

const [member, members, dir] = process.argv.slice(2);
const { CONTAINER_LENGTH, IN_THREAD, MAX_SESSIONS } = process.env;
if (CONTAINER_LENGTH !== undefined) {
  process.constrainedMemory = () => Number(CONTAINER_LENGTH);
}
const served = await serve(greedy, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  fileSyncLevel: 0,
  ...(MAX_SESSIONS !== undefined && { node: { consensusModule: { maxConcurrentSessions: Number(MAX_SESSIONS) } } }),
  ...(IN_THREAD === undefined && { module: new URL('./greedy.js', import.meta.url) }),
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
