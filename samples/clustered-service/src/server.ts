/** A member of the cluster: `node src/server.ts 0` is the first one of settings.ts. */
import { serveMember } from 'aeron-ts';
import { serveOnJava } from './java-member.ts';
import { dir, flags, keyOf, members, positionals } from './settings.ts';
import { stopWithNpm } from './stop-with-npm.ts';

stopWithNpm();

const id = Number(positionals[0] ?? 0);
const service = new URL('./positions.ts', import.meta.url);
if (flags.java) {
  await serveOnJava(id, service);
} else {
  const credentials = keyOf('member');
  const member = await serveMember({ member: id, members, dir, service, credentials, compareResults: 'enforce' });
  console.log(`member ${id} has started: process ${process.pid}`);
  await member.closed;
}
