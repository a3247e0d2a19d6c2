import { formatDuration, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import type { ClusterClientProgram } from './cluster-client-program.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { raiseFirewall } from './firewall.ts';
import { injectLinkFault } from './member-faults.ts';
import type { OperatedMember } from './operated-member.ts';
import type { Firewall, GrayFailure, MemberFault } from './scenario.ts';
import { slowDown } from './slowness.ts';

/** The time for which the cluster is observed after the last failure. It outlasts the memory of an ailment. */
const OBSERVED_NS = 20 * SECOND_NS;
/** The longest time without an answer. It includes the 4 s for which a client waits for the answer to a lost request. */
const MAX_OUTAGE_NS = 10 * SECOND_NS;
/** A client that is cut off from its leader waits this long for a new one, and only then asks other members. */
const NEW_LEADER_WAIT_NS = 5 * SECOND_NS;
/** On slow links and disks, a failover may take this many latencies and syncs more. */
const LATENCIES_PER_OUTAGE = 100;
const SYNCS_PER_OUTAGE = 40;
const SAMPLE_NS = 50 * MILLISECOND_NS;
const FOREVER_NS = 3600 * SECOND_NS;

/**
 * Makes a minority of the members sick, one after the other, and checks that clients keep getting answers although nothing is
 * repaired. It runs in callbacks of the world, because a member that is blocked in a sync does not return to the caller.
 */
export class GrayFailures {
  isOver = false;
  /** Set if the cluster has stopped answering. */
  violation: string | undefined;
  readonly #stage: ClusterStage;
  readonly #members: readonly OperatedMember[];
  readonly #clients: readonly ClusterClientProgram[];
  readonly #sick: OperatedMember[] = [];
  readonly #maxOutageNs: number;
  #longestOutageNs = 0;
  #endSlowness: (() => void) | undefined;

  constructor(stage: ClusterStage, members: readonly OperatedMember[], clients: readonly ClusterClientProgram[]) {
    this.#stage = stage;
    this.#members = members;
    this.#clients = clients;
    const { latencyNs = 0, syncLatencyNs = 0 } = stage.scenario.slowness ?? {};
    const faults = stage.scenario.grayFailures?.flatMap(({ combination = [] }) => combination) ?? [];
    const waitNs = faults.some((fault) => 'peers' in fault && fault.hitsClients) ? NEW_LEADER_WAIT_NS : 0;
    this.#maxOutageNs = MAX_OUTAGE_NS + waitNs + LATENCIES_PER_OUTAGE * latencyNs + SYNCS_PER_OUTAGE * syncLatencyNs;
  }

  begin(failures: readonly GrayFailure[]): void {
    const { scenario, world } = this.#stage;
    const observedNs = (OBSERVED_NS / MAX_OUTAGE_NS) * this.#maxOutageNs;
    this.#endSlowness = scenario.slowness && slowDown(this.#stage, this.#members, scenario.slowness);
    failures.forEach((failure, index) => {
      world.after((index * observedNs) / 2, () => this.#inject(failure));
    });
    world.after(((failures.length + 1) * observedNs) / 2, () => this.#end());
    for (const client of this.#clients) {
      this.#observe(client, client.acknowledged.length, world.now);
    }
  }

  #observe(client: ClusterClientProgram, answers: number, answeredNs: number): void {
    const { world } = this.#stage;
    const outageNs = world.now - answeredNs;
    this.#longestOutageNs = Math.max(this.#longestOutageNs, outageNs);
    if (outageNs > this.#maxOutageNs) {
      this.violation ??= `${client.scenario.name} has had no answer for ${formatDuration(this.#maxOutageNs)}, although a quorum is healthy`;
    } else if (!this.isOver) {
      const { length } = client.acknowledged;
      const lastNs = length > answers ? world.now : answeredNs;
      world.after(SAMPLE_NS, () => this.#observe(client, length, lastNs));
    }
  }

  #inject(failure: GrayFailure): void {
    const healthy = this.#members.filter((each) => !this.#sick.includes(each));
    const member = healthy.find(({ isLeader }) => isLeader === failure.isOfLeader) ?? healthy[0]!;
    this.#sick.push(member);
    for (const fault of failure.combination ?? [failure]) {
      this.#afflict(member, fault, failure.firewall);
    }
  }

  #afflict(member: OperatedMember, fault: MemberFault, firewall: Firewall | undefined): void {
    const { story, world } = this.#stage;
    const { kind, severity } = fault;
    const { name } = member.scenario;
    const others = this.#members.filter((each) => each !== member).map(({ scenario }) => scenario.name);
    const someOthers = severity < 0.5 ? others.slice(0, others.length / 2) : others;
    story.tell(`gray failure of ${name}: ${kind}, severity ${severity.toFixed(2)}`);
    story.visit(`fault: ${kind}`);
    if ('peers' in fault) {
      const clients = this.#clients.map(({ scenario }) => scenario.name);
      injectLinkFault(world, fault, name, others, clients);
    }
    switch (kind) {
      case 'hung syncs':
        member.breakDisk({ syncLatencyNs: FOREVER_NS }, false);
        return;
      case 'slow syncs':
        member.breakDisk({ syncLatencyNs: Math.round(100 * MILLISECOND_NS * 100 ** severity) }, false);
        return;
      case 'lossy links':
        for (const other of others) {
          world.link(name, other).set({ loss: 0.1 + 0.85 * severity });
          world.link(other, name).set({ loss: 0.1 + 0.85 * severity });
        }
        return;
      case 'cannot send':
        world.partitionOneWay([name], someOthers);
        return;
      case 'cannot receive':
        world.partitionOneWay(someOthers, [name]);
        return;
      case 'blocked ports':
        raiseFirewall(world, member, this.#members, firewall!);
        return;
      case 'starved':
        this.#starve(member, Math.round(100 * MILLISECOND_NS * 30 ** severity));
        return;
      case 'stuck service':
        member.scenario.isOneLoop ? member.beBusy(FOREVER_NS) : member.pauseComponent('service-0');
    }
  }

  #starve(member: OperatedMember, pauseNs: number): void {
    const { world } = this.#stage;
    if (!this.isOver) {
      member.pause();
      world.after(pauseNs, () => member.resume());
      world.after(pauseNs + 10 * MILLISECOND_NS, () => this.#starve(member, pauseNs));
    }
  }

  /** Restarts the sick members on sound hardware, so that their disks can be compared with the others. */
  #end(): void {
    const { story, world } = this.#stage;
    this.isOver = true;
    story.tell(`the longest outage was ${formatDuration(this.#longestOutageNs)}`);
    const setting = this.#endSlowness === undefined ? '' : ' when all are slow';
    story.visit(`longest outage${setting}: up to ${Math.ceil(this.#longestOutageNs / SECOND_NS)} s`);
    world.setLinks({ loss: 0, isDown: false, blockedPorts: [], mtu: 0 });
    this.#endSlowness?.();
    for (const member of this.#sick) {
      member.repairDisk();
      member.kill(SECOND_NS);
    }
  }
}
