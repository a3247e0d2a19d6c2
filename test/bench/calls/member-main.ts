/** A member of a counter service, with the defaults of `serve`, and with or without `module`. */
import { serve } from 'aeron-ts/kit';
import { tally } from '../http/tally.ts';
import { options } from '../program.ts';
import { answerRequests } from './requests.ts';

const served = await serve(tally, {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  ...(options['hasModule'] === 'true' && { module: new URL('../http/tally.js', import.meta.url) }),
  node: { driver: { aeronDirectoryName: options['driver']! } },
});
await Promise.all([served.closed, answerRequests()]);
