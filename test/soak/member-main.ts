/** A member of the soak test: `node member-main.js <dir> <member> <Aeron directory>`. */
import { join } from 'node:path';
import { serve } from 'aeron-ts/kit';
import { footprint } from './footprint.ts';
import { answerRequests } from './requests.ts';
import { siteIn } from './site.ts';
import type { Till } from './till.ts';

const [dir, member, aeronDirectoryName] = process.argv.slice(2) as [string, string, string];
const { members, keys, firstRelease } = siteIn(dir);
await serve<Till>(firstRelease, {
  member: Number(member),
  members,
  dir: join(dir, 'data'),
  credentials: keys.pathOf('member'),
  monitor: `member-${member}:9100`,
  effects: { notify: async (number) => number },
  node: { driver: { aeronDirectoryName } },
});
await answerRequests({ footprint });
