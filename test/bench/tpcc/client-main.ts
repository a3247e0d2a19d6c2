/** Loads a cluster of the kit, runs the mix on it, and checks its rows. */
import { connect } from 'aeron-ts/kit';
import { options, wordsOf } from '../program.ts';
import { kitDatabase } from './kit.ts';
import { measureDatabase } from './phases.ts';
import type { service } from './service.ts';

const client = await connect<typeof service>({
  members: options['members']!.split(','),
  credentials: options['credentials']!,
  giveUpAfter: '60s',
});
const database = kitDatabase((name, input) => client[name as 'load'](input as never));
const measure = await measureDatabase(database, options['windows']!.split(',').map(Number), Number(options['seconds']));
await client.close();
console.log(`RESULT ${wordsOf(measure).join(' ')}`);
