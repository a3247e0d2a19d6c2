import { connect } from 'aeron-ts/kit';
import { ownPorts } from '../../ports.ts';
import type { ledger } from '../ledger.ts';
import { DISK, startScript } from '../start-program.ts';
import { type Peer, VALUE } from './peer.ts';

/** A kit service as users run it. A write is a command that updates a row. */
function aeron(syncLevel: 0 | 1): Peer {
  return {
    name: `aeron-ts/kit, sync level ${syncLevel}`,
    syncs: syncLevel === 0 ? 'no' : 'yes',
    timeout: '1 s',
    start: async (stage) => {
      const addresses = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
      const members = addresses.map((_, member) =>
        startScript(stage, 'typescript', 'peers/aeron-member-main', {
          member,
          members: addresses.join(),
          syncLevel,
          dir: stage.directory(DISK),
          driver: stage.directory(),
        }),
      );
      const client = await connect<typeof ledger>({ members: addresses });
      let leader = 0;
      client.on('connected', ({ leaderMemberId }) => {
        leader = leaderMemberId;
      });
      return {
        members,
        write: () => client.deposit({ account: VALUE, amount: 1n }),
        leader: async () => members[leader]!,
        close: () => client.close(),
      };
    },
  };
}

export const aeronTs = [aeron(1), aeron(0)];
