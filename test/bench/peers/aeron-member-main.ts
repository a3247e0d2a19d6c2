/** A member of the bank, started by `serve` with its defaults. */
import { serve } from 'aeron-ts/kit';
import { options } from '../program.ts';
import { bank } from './bank.ts';

const served = await serve(bank, {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  module: new URL('./bank.js', import.meta.url),
  fileSyncLevel: options['syncLevel'] === '0' ? 0 : 1,
  node: { driver: { aeronDirectoryName: options['driver']! } },
});
await served.closed;
