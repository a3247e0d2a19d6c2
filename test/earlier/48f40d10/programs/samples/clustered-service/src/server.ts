/** A member of the cluster: `node build/server.js 0` is the first one of settings.ts. */
import { serveMember } from 'aeron-ts';
import { serveOnJava } from './java-member.js';
import { dir, flags, keyOf, members, positionals } from './settings.js';
import { stopWithNpm } from './stop-with-npm.js';

stopWithNpm();

const id = Number(positionals[0] ?? 0);
const service = new URL('./positions.js', import.meta.url);
if (flags.java) {
  await serveOnJava(id, service);
} else {
  const credentials = keyOf('member');
  const member = await serveMember({ member: id, members, dir, service, credentials, compareResults: 'enforce' });
  console.log(`member ${id} has started: process ${process.pid}`);
  await member.closed;
}
