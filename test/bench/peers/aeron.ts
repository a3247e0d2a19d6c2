import { connect } from 'aeron-ts/kit';
import { CLUSTER_COMMIT_POSITION_TYPE_ID } from '../../../src/protocol/status/aeron-counters.ts';
import { counterOf } from '../../interop/stage.ts';
import { ownPorts } from '../../ports.ts';
import type { Side } from '../measurement.ts';
import { DISK, startScript } from '../start-program.ts';
import type { bank } from './bank.ts';
import type { Peer, ReadableCluster } from './peer.ts';

/** A kit service as users run it. */
export function aeron(syncLevel: 0 | 1, side: Side = 'kit'): Peer<ReadableCluster> {
  return {
    name: `aeron-ts/kit, sync level ${syncLevel}`,
    isSynced: syncLevel === 1,
    window: 1000,
    start: async (stage) => {
      const addresses = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
      const drivers = addresses.map(() => stage.directory());
      const members = drivers.map((driver, member) =>
        startScript(stage, side, 'peers/aeron-member-main', {
          member,
          members: addresses.join(),
          syncLevel,
          dir: stage.directory(DISK),
          driver,
        }),
      );
      const client = await connect<typeof bank>({ members: addresses });
      let leader = 0;
      client.on('connected', ({ leaderMemberId }) => {
        leader = leaderMemberId;
      });
      return {
        members,
        transfer: (transfer) => client.transfer(transfer),
        balance: (account) => client.balance(account),
        balances: () => client.balances(),
        logBytes: async () => counterOf(drivers[leader]!, CLUSTER_COMMIT_POSITION_TYPE_ID)!,
        leader: async () => members[leader]!,
        close: () => client.close(),
      };
    },
  };
}
