/** A member of the ledger, started by `serve` with its defaults. */
import { serve } from 'aeron-ts/kit';
import { ledger } from '../ledger.ts';
import { options } from '../program.ts';

const served = await serve(ledger, {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  module: new URL('../ledger.js', import.meta.url),
  fileSyncLevel: options['syncLevel'] === '0' ? 0 : 1,
  node: { driver: { aeronDirectoryName: options['driver']! } },
});
await served.closed;
