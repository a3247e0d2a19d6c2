/** A member with default options: of the shop, of a `release`, or with `api=plain` of the plain service. */
import { serveMember } from 'aeron-ts';
import { serve } from 'aeron-ts/kit';
import { options } from '../program.ts';
import { shop } from './shop.ts';

const common = {
  member: Number(options['member']),
  members: options['members']!.split(','),
  dir: options['dir']!,
  monitor: options['monitor']!,
  credentials: options['credentials'],
  node: { driver: { aeronDirectoryName: options['driver']! } },
};

function start(): Promise<{ readonly closed: Promise<unknown> }> {
  if (options['api'] === 'plain') {
    return serveMember({ ...common, service: new URL('./plain-service-worker.js', import.meta.url) });
  }
  return options['release'] === undefined
    ? serve(shop, { ...common, module: new URL('./shop.js', import.meta.url) })
    : serve(options['release'], common);
}

await (await start()).closed;
