import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type AgentInvoker, AtomicBuffer, AtomicCounter, CountersReader } from '../../../src/agrona/mod.ts';
import type { Image } from '../../../src/client/mod.ts';
import { ClusterRole, ElectionState } from '../../../src/cluster/protocol/mod.ts';
import type { Cluster } from '../../../src/cluster/service/mod.ts';
import type { SimulatedHost, SimulatedProcess } from '../../../src/platform/simulated/mod.ts';
import { AeronCounters, CncFile } from '../../../src/protocol/internal.ts';
import {
  type ComponentWorld,
  launchArchive,
  launchConsensusModule,
  launchDriver,
  launchService,
} from '../../../src/simulation/member-components.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { TextService } from '../text-service.ts';
import { AERON_DIRECTORY, NodeWorld } from './node-world.ts';

const SECOND_NS = 1_000_000_000;
/** How long the mark file of a component that was killed keeps others from its directory. */
const MARK_FILE_TIMEOUT_NS = 11 * SECOND_NS;
const ADDRESSES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];

/** Writes to the log at the beginning of each term, more than fits between the consensus module and the service. */
class TalkativeService extends TextService {
  static readonly #MESSAGES = 300;
  #cluster!: Cluster;

  override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    super.onStart(cluster, snapshotImage);
    this.#cluster = cluster;
  }

  override onNewLeadershipTermEvent(): void {
    const message = AtomicBuffer.ofString('x'.repeat(1000));
    for (let sent = 0; sent < TalkativeService.#MESSAGES;) {
      sent += this.#cluster.offer(message) > 0 ? 1 : 0;
      this.#cluster.idleStrategy.idle(0);
    }
  }
}

/** A member whose components are processes that the test can suspend, one by one or all at once. */
class SlowMember {
  readonly host: SimulatedHost;
  readonly id: number;
  readonly archive: SimulatedProcess;
  readonly service: SimulatedProcess;
  readonly errors: string[] = [];
  readonly #processes: SimulatedProcess[] = [];
  readonly #counters: CountersReader;
  readonly #values: CncFile['countersValuesBuffer'];

  constructor(host: SimulatedHost, id: number) {
    this.host = host;
    this.id = id;
    const settings = {
      addresses: ADDRESSES,
      fileSyncLevel: 0,
      serviceCount: 1,
      consensusModule: {
        leaderHeartbeatTimeoutNs: SECOND_NS,
        electionTimeoutNs: SECOND_NS / 2,
        startupCanvassTimeoutNs: 4 * SECOND_NS,
      },
    };
    const launch = (name: string, launchComponent: (world: ComponentWorld) => AgentInvoker): SimulatedProcess => {
      const process = host.process(name);
      const { platform } = process;
      const onError = (_: string, error: unknown) => this.errors.push(String(error));
      const invoker = launchComponent({ settings, id, platform, idleStrategy: undefined, onError });
      invoker.start();
      process.run(() => invoker.invoke());
      this.#processes.push(process);
      return process;
    };
    launch('driver', (component) => launchDriver(component).sharedAgentInvoker!);
    this.archive = launch('archive', launchArchive);
    launch('consensus module', launchConsensusModule);
    this.service = launch('service', (component) => launchService(component, new TalkativeService(), 0));
    const cnc = CncFile.tryMap(host.process('observer').platform, AERON_DIRECTORY);
    assert(cnc instanceof CncFile);
    this.#values = cnc.countersValuesBuffer;
    this.#counters = new CountersReader(cnc.countersMetaDataBuffer, this.#values);
  }

  is(role: ClusterRole, electionState: ElectionState): boolean {
    return (
      this.#counter(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID) === role &&
      this.#counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID) === electionState
    );
  }

  kill(): void {
    for (const process of this.#processes) {
      process.kill();
    }
  }

  pause(): void {
    for (const process of this.#processes) {
      process.pause();
    }
  }

  /** Resumes all components but the service. */
  resume(): void {
    for (const process of this.#processes) {
      if (process !== this.service) {
        process.resume();
      }
    }
  }

  get commitPosition(): number {
    return this.#counter(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID) ?? 0;
  }

  #counter(typeId: number): number | undefined {
    const id = this.#counters.findAllocated((candidate) => this.#counters.getCounterTypeId(candidate) === typeId);
    return id < 0 ? undefined : new AtomicCounter(this.#values, id).get();
  }
}

/** Three members, of which one leads. */
class SlowMembers {
  readonly world = new SimulatedWorld({ seed: 5, idleNs: IDLE_NS });
  readonly members = ADDRESSES.map(
    (address, id) => new SlowMember(this.world.host(`member-${id}`, { addresses: [address] }), id),
  );
  /** The first leader. */
  readonly first: SlowMember;
  readonly others: readonly SlowMember[];

  constructor() {
    this.until(() => this.members.some(leads) && this.members.filter(follows).length === 2, 'one leads the others');
    this.world.run(SECOND_NS);
    this.first = this.members.find(leads)!;
    this.others = this.members.filter((member) => member !== this.first);
  }

  until(condition: () => boolean, what: string): void {
    assert(this.world.runUntil(condition, 60 * SECOND_NS), `within a minute: ${what}`);
  }

  /** Suspends the leader, and the services of the others, which elect a new leader. */
  electWithoutServices(): { readonly elected: SlowMember; readonly voter: SlowMember } {
    const { first, others, world } = this;
    for (const { service } of others) {
      service.pause();
    }
    first.pause();
    const isElected = (member: SlowMember) => member.is(ClusterRole.LEADER, ElectionState.LEADER_INIT);
    this.until(() => others.some(isElected), 'one is elected');
    const elected = others.find(isElected)!;
    world.run(SECOND_NS / 5);
    assert(isElected(elected), 'its service has been told to join');
    return { elected, voter: others.find((member) => member !== elected)! };
  }
}

function leads(member: SlowMember): boolean {
  return member.is(ClusterRole.LEADER, ElectionState.CLOSED);
}

function follows(member: SlowMember): boolean {
  return member.is(ClusterRole.FOLLOWER, ElectionState.CLOSED);
}

describe('a cluster member whose service is slow to start or to join a log', () => {
  it('keeps the log open for the service when the election is abandoned, and continues when it has joined', () => {
    const slow = new SlowMembers();
    const { world, first, members } = slow;
    const { elected, voter } = slow.electWithoutServices();
    elected.pause();
    first.resume();
    first.service.resume();
    voter.service.resume();
    slow.until(() => !leads(first), 'the first one hears that it does not lead any more');
    slow.until(() => leads(first) || leads(voter), 'the two that are left have a leader');
    elected.resume();
    slow.until(() => elected.is(ClusterRole.FOLLOWER, ElectionState.INIT), 'it gives up its election');
    world.run(SECOND_NS);
    elected.service.resume();
    slow.until(() => follows(elected), 'it follows');
    slow.until(() => members.filter(follows).length === 2, 'all go on');
  });

  it('steps down after it was elected, names the service, and follows when that has joined', () => {
    const slow = new SlowMembers();
    const { world, first } = slow;
    const { elected, voter } = slow.electWithoutServices();
    first.resume();
    first.service.resume();
    voter.service.resume();
    slow.until(() => !leads(first), 'the first one hears that it does not lead any more');
    slow.until(() => leads(first) || leads(voter), 'another leads');
    assert(elected.is(ClusterRole.FOLLOWER, ElectionState.INIT), 'it is silent');
    const said = () => elected.errors.filter((error) => error.includes('has not joined'));
    assert.match(said().join(), /service=0 .* within 1s .*: this member steps down/);
    world.run(5 * SECOND_NS);
    assert.equal(said().length, 1, 'it is said once');
    elected.service.resume();
    slow.until(() => follows(elected), 'it follows');
  });

  it('waits for the service when it is the only member, and reports that', () => {
    const node = new NodeWorld().start({ leaderHeartbeatTimeoutNs: SECOND_NS });
    const { process } = node.components.get('service 0')!;
    const electionState = () => node.counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID).get();
    node.until(() => electionState() === ElectionState.LEADER_INIT, 'it is elected');
    process.pause();
    node.untilError(/SERVICE_LATE service=0 .* this member waits for it/);
    node.pass(5 * SECOND_NS);
    assert.equal(electionState(), ElectionState.LEADER_INIT);
    process.resume();
    node.until(() => electionState() === ElectionState.CLOSED, 'it leads');
    assert.equal(node.errors.length, 1);
  });

  it('does not report a service that is still making progress in the replay of a restart', () => {
    const node = new NodeWorld().start({ leaderHeartbeatTimeoutNs: SECOND_NS });
    node.client().send(...Array<string>(300).fill('work 0.01'));
    node.pass(4 * SECOND_NS);
    node.stopAll();
    node.start({ leaderHeartbeatTimeoutNs: SECOND_NS });
    node.until(() => node.counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID).get() === ElectionState.CLOSED);
    assert.doesNotMatch(node.errors.join(), /SERVICE_LATE/);
  });

  it('reports that a service was not launched, and starts when it is', () => {
    const node = new NodeWorld();
    node.startDriver();
    node.startArchive();
    node.startModule({ serviceCount: 2 });
    node.startService(undefined, 1);
    node.untilError(/CLUSTER_EVENT WARN - service=0 has not started yet: .*\(serviceCount=2\)/);
    node.startService(undefined, 0);
    node.client();
    assert.equal(node.errors.length, 1);
  });
});

it('A service that is slower than its member in a replay continues with it when the leader ends meanwhile', () => {
  const slow = new SlowMembers();
  const { world, first, others } = slow;
  const [dead, voter] = others as [SlowMember, SlowMember];
  slow.until(() => dead.commitPosition > 300_000, 'there is something to replay');
  dead.kill();
  world.run(MARK_FILE_TIMEOUT_NS);
  const member = new SlowMember(dead.host, dead.id);
  slow.until(() => member.commitPosition > 0, 'the replay has begun');
  member.service.pause();
  world.run(SECOND_NS / 5);
  const replayed = member.commitPosition;
  assert(replayed < 300_000, 'the replay waits for the service');
  first.kill();
  slow.until(() => member.is(ClusterRole.FOLLOWER, ElectionState.CANVASS), 'it looks for another leader');
  member.service.resume();
  slow.until(() => follows(member) || leads(member), 'it is in the cluster again');
  slow.until(() => member.commitPosition === voter.commitPosition, 'it has all');
  assert.deepEqual(
    member.errors.filter((error) => !error.includes('leader has ended')),
    [],
  );
});

it('A follower whose archive is slow to record the log reports that, and follows when the log is recorded', () => {
  const slow = new SlowMembers();
  slow.first.pause();
  const joins = (member: SlowMember) => member.is(ClusterRole.FOLLOWER, ElectionState.FOLLOWER_LOG_AWAIT);
  slow.until(() => slow.others.some(joins), 'one is about to join the log');
  const follower = slow.others.find(joins)!;
  follower.archive.pause();
  const said = () => follower.errors.join();
  slow.until(() => said().includes('still joining the log as follower'), 'it reports that');
  assert.match(
    said(),
    /the archive of this member has not begun to record it within 1s; the machine may be overloaded/,
  );
  follower.archive.resume();
  slow.until(() => follows(follower), 'it follows');
});
