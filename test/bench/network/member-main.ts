/** A secured member with the defaults of `serve`. */
import { serve } from 'aeron-ts/kit';
import { options } from '../program.ts';
import { sink } from './sink.ts';

const served = await serve(sink, {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  credentials: options['credentials'],
  module: new URL('./sink.js', import.meta.url),
  node: { driver: { aeronDirectoryName: options['driver']! } },
});
console.log('LAUNCHED');
await served.closed;
