/** A member of the bank with a short log: `node purging-main.js <member> <members> <dir>`. Prints `started`, and ends by a signal. */
import { serve } from './bundled-serve.ts';
import { ledger } from './ledger.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(ledger, {
  member: Number(member),
  members: members!.split(','),
  dir: dir!,
  module: new URL('./ledger.js', import.meta.url),
  fileSyncLevel: 0,
  node: {
    archive: { segmentFileLength: 256 * 1024 },
    consensusModule: {
      logChannel: 'aeron:udp?term-length=256k',
      snapshotLogLength: 256 * 1024,
      snapshotsInBackground: process.env['SNAPSHOTS'] !== 'in-place',
    },
  },
});
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
console.log('closed');
