/** A client of the counter service, with the defaults of `connect`. It checks every reply. */
import { equal } from 'node:assert/strict';
import { connect } from 'aeron-ts/kit';
import type { tally } from '../http/tally.ts';
import { options } from '../program.ts';
import { type Calls, runPhase } from './phase.ts';
import { answerRequests } from './requests.ts';

const client = await connect<typeof tally>({ members: options['members']!.split(',') });
let leader = Number.NaN;
client.on('connected', ({ leaderMemberId }) => {
  leader = leaderMemberId;
});
let total = 0;
const calls: Calls = {
  command: async () => equal((await client.add({ amount: 1 })).total, ++total),
  query: async () => equal(await client.total(), total),
};
await answerRequests(async (phase) => ({ ...(await runPhase(calls, phase)), leader }));
await client.close();
