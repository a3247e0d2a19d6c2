import { type ConsensusModuleContext, createContext } from '../../../src/cluster/consensus/context.ts';
import type { LogReport } from '../../../src/cluster/consensus/core/consensus-core.ts';
import type { MemberView } from '../../../src/cluster/consensus/member/member-view.ts';
import type { ModuleState } from '../../../src/cluster/consensus/member/module-state.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/mod.ts';
import { ConsensusModuleState } from '../../../src/cluster/protocol/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

/** The options of member 0 of three, on a simulated machine. */
export function contextOfThree(options: ConsensusModuleOptions = {}): ConsensusModuleContext {
  const machine = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] });
  return createContext({
    platform: machine.process('module').platform,
    clusterMembers: '0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5|2,c:1,c:2,c:3,c:4,c:5',
    clusterMemberId: 0,
    ingressChannel: 'aeron:udp',
    replicationChannel: 'aeron:udp?endpoint=a:0',
    ...options,
  });
}

/** A follower; on its clock a nanosecond passes whenever it is read. */
export class FakeView implements MemberView {
  readonly memberId = 0;
  readonly role = 0;
  readonly changeProgress = '';
  readonly isLeader = false;
  readonly isInElection = false;
  readonly leadershipTermId = 0;
  readonly leaderMemberId = 1;
  readonly ingressEndpoints = '';
  readonly intake = 'take';
  readonly isSnapshotDue = false;
  readonly isHandingOver = false;
  readonly defersSnapshots = false;
  readonly rateShare = 1;
  readonly offersCopies = true;
  readonly time = 0n;
  readonly #state: ModuleState | undefined;
  #nowNs = 0;

  /** @param state what the module is doing; ACTIVE without it */
  constructor(state?: ModuleState) {
    this.#state = state;
  }

  get state(): ConsensusModuleState {
    return this.#state?.value ?? ConsensusModuleState.ACTIVE;
  }

  reportOf(): LogReport {
    return { logTermId: -1, logPosition: -1 };
  }

  get nowNs(): number {
    return this.#nowNs++;
  }
}
