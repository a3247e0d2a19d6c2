/** A member as in a new project: a release, credentials and fsync. */
import { pathToFileURL } from 'node:url';
import { serve } from 'aeron-ts/kit';
import { options } from '../program.ts';

const served = await serve(pathToFileURL(options['release']!), {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  credentials: options['credentials']!,
});
await served.closed;
