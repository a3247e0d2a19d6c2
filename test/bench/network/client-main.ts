/** A secured client with the defaults of `connect`. */
import { MediaDriver } from 'aeron-ts';
import { connect } from 'aeron-ts/kit';
import type { Measure } from '../measurement.ts';
import { options } from '../program.ts';
import { answer } from './answer.ts';
import { BlockWriter } from './blocks.ts';
import type { sink } from './sink.ts';

const members = options['members']!.split(',');
const credentials = options['credentials']!;
// The embedded driver's directory is named after this one, and so is removed with it.
process.env['AERON_DIR'] = options['driver'];
const client = await connect<typeof sink>({ members, credentials });
let leader = Number.NaN;
client.on('connected', ({ leaderMemberId }) => {
  leader = leaderMemberId;
});
const writer = new BlockWriter((block) => client.write(block));

/** A new driver has no keys and knows no leader. Its start is left out, because that does not depend on the network. */
async function timeConnect(): Promise<Measure> {
  await using driver = await MediaDriver.launchEmbedded({
    credentials,
    timeouts: 'local-network',
    termBufferSparseFile: true,
  });
  const startMs = performance.now();
  await using _client = await connect({ members, aeronDirectoryName: driver.aeronDirectoryName });
  return { connect: (performance.now() - startMs) * 1e6 };
}

await answer({ connect: timeConnect, write: async (request) => ({ ...(await writer.write(request)), leader }) });
