import { formatDuration, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { BULK_MARK } from './bulk-job.ts';
import type { ClusterClientProgram } from './cluster-client-program.ts';
import type { ClusterFaultScript } from './cluster-fault-script.ts';
import type { ClusterStage } from './cluster-stage.ts';
import type { OperatedMember } from './operated-member.ts';
import type { Incident, OverloadScenario } from './scenario.ts';

/** The longest wait of the modest client for an answer: under one leader, across a transfer, and across a failover. */
const ANSWER_NS = SECOND_NS;
const TRANSFER_NS = 2 * SECOND_NS;
const FAILOVER_NS = 4 * SECOND_NS;
const SNAPSHOT_NS = 3 * SECOND_NS;
/** The time for the requests that a bulk job has sent when it stops. */
const DRAIN_NS = 2 * SECOND_NS;
/** The same for a job that ignores its limit and fills its buffers. */
const DRAIN_BUFFERS_NS = 90 * SECOND_NS;
/** The share of the capacity that is used when all members are well, and while one of them is behind. */
const FULL_RATE = 0.8;
const REDUCED_RATE = 0.4;
const OBSERVED_NS = 2 * SECOND_NS;
/** How long a member is dead or cut off. */
const ABSENCE_NS = 2 * SECOND_NS;
/** A member has caught up when it has less than this much work left. */
const LIVE_NS = SECOND_NS;
/**
 * A member catches up within a fixed time, plus a multiple of the work that it lacks. The slowest one has 80 % of the leader's
 * capacity, and the leader keeps using 60 %.
 */
const REJOIN_NS = 15 * SECOND_NS;
const CATCH_UP_FACTOR = 5;
/** A sick service falls behind by more than a failover may take. */
const SICK_FACTOR = 10;
const SICK_NS = 10 * SECOND_NS;
const LONG_HANDLER_NS = 40 * MILLISECOND_NS;

export interface OverloadParts {
  readonly stage: ClusterStage;
  readonly members: readonly OperatedMember[];
  /** The first one is the modest client, which sends one request at a time. The others have bulk jobs. */
  readonly clients: readonly ClusterClientProgram[];
  readonly script: ClusterFaultScript;
  /** Runs the world, with the safety checks. Returns whether the condition came true in time. */
  runUntil(condition: () => boolean, withinNs: number): boolean;
}

/** Saturates a cluster, causes one incident after the other, and checks the times that clients and operators observe. */
export class Overload {
  readonly #p: OverloadParts;
  readonly #scenario: OverloadScenario;
  readonly #modest: ClusterClientProgram;
  /** The cost of the log up to each entry, at a cost factor of 1. */
  readonly #workNsAt: Map<number, number> = new Map();
  /** The same for the last entry of each member, and for the whole log. */
  readonly #appliedNs: Map<OperatedMember, number> = new Map();
  #workNs: number = 0;
  #otherHandlersNs: number;
  #costFactors: readonly number[];
  #sick: OperatedMember | undefined;

  constructor(parts: OverloadParts, scenario: OverloadScenario) {
    this.#p = parts;
    this.#scenario = scenario;
    this.#costFactors = scenario.costFactors;
    this.#modest = parts.clients[0]!;
    this.#otherHandlersNs = scenario.handlerNs * scenario.otherHandlersShare;
  }

  /** Charges the service of a member for an entry. */
  onApplied(memberId: number, logPosition: number, what: string): void {
    const { handlerNs } = this.#scenario;
    const member = this.#p.members[memberId]!;
    const costNs = what.includes(BULK_MARK) ? handlerNs : this.#otherHandlersNs;
    if (!this.#workNsAt.has(logPosition)) {
      this.#workNs += costNs;
      this.#workNsAt.set(logPosition, this.#workNs);
    }
    this.#appliedNs.set(member, this.#workNsAt.get(logPosition)!);
    this.#p.stage.world.compute(costNs * (member === this.#sick ? SICK_FACTOR : this.#costFactors[memberId]!));
  }

  setBulkJobs(isRunning: boolean): void {
    this.#p.stage.story.tell(`bulk jobs ${isRunning ? 'run' : 'stop'}`);
    for (const { bulkJob } of this.#p.clients.slice(1)) {
      bulkJob!.isRunning = isRunning;
    }
  }

  /** Call it when the faults of the scenario have ended. */
  play(): void {
    const { clients, stage } = this.#p;
    this.#awaitCatchUp();
    const isConnected = (): boolean => clients.every((client) => client.hasSessionIn(this.#leader?.leadershipTermId));
    this.#await('connecting all clients', isConnected, REJOIN_NS);
    this.#awaitAnswer();
    this.setBulkJobs(true);
    stage.story.visit('fault: overload');
    // After faults, the leader may still be waiting for a follower.
    const rate = stage.scenario.faults.length === 0 ? FULL_RATE : REDUCED_RATE;
    this.#observe('saturation', ANSWER_NS, () => this.#checkRate(rate, () => this.#run(OBSERVED_NS)));
    for (const incident of this.#scenario.incidents) {
      stage.story.tell(`incident: ${incident}`);
      stage.story.visit(`fault: ${incident}`);
      this.#cause(incident);
      this.#observe(`the catch-up after '${incident}'`, ANSWER_NS, () => this.#awaitCatchUp());
    }
    this.#observe('the recovery', ANSWER_NS, () => this.#drain());
    this.#checkParallelHandlers();
  }

  #cause(incident: Incident): void {
    const { members, script } = this.#p;
    const leader = this.#leader!;
    const follower = members.find((member) => member !== leader)!;
    const cutOff = (member: OperatedMember, meanwhile: () => void): void => {
      const leftOut = { members: [members.indexOf(member)], how: 'cut off' } as const;
      script.leaveOut(leftOut);
      meanwhile();
      script.bringBack(leftOut);
    };
    const observe = (limitNs: number, action: () => void): void => this.#observe(`'${incident}'`, limitNs, action);
    switch (incident) {
      case 'connect':
        observe(ANSWER_NS, () => this.#modest.killAndRestart());
        return;
      case 'snapshot':
        observe(TRANSFER_NS, () => this.#takeSnapshot());
        return;
      case 'follower restarts':
      case 'follower loses its disk':
        observe(ANSWER_NS, () => {
          incident === 'follower restarts' ? follower.kill(ABSENCE_NS) : follower.wipe(ABSENCE_NS);
          this.#checkRate(REDUCED_RATE, () => this.#run(2 * ABSENCE_NS));
        });
        return;
      case 'follower is cut off':
        cutOff(follower, () => observe(ANSWER_NS, () => this.#run(ABSENCE_NS)));
        return;
      case 'transfer':
        this.#replaceLeader(incident, TRANSFER_NS + this.#burstsNs, () => script.handOver(-1));
        return;
      case 'leader is cut off':
        cutOff(leader, () => this.#replaceLeader(incident, FAILOVER_NS, () => {}));
        return;
      case 'leader crashes':
        this.#replaceLeader(incident, FAILOVER_NS, () => leader.crash(FAILOVER_NS));
        return;
      case 'leader dies while a follower lags':
        this.#sick = follower;
        this.#observe('a sick follower', ANSWER_NS, () => this.#checkRate(REDUCED_RATE, () => this.#run(SICK_NS)));
        this.#replaceLeader(incident, FAILOVER_NS, () => leader.kill(FAILOVER_NS));
        this.#sick = undefined;
    }
  }

  #takeSnapshot(): void {
    const { members, stage } = this.#p;
    const { endPosition } = stage.journals[0]!;
    this.#modest.wantsSnapshot = true;
    const isTaken = (): boolean => members.every((each) => each.isActive && each.snapshotPosition >= endPosition);
    this.#await('the snapshot', isTaken, SNAPSHOT_NS);
  }

  #replaceLeader(incident: Incident, limitNs: number, action: () => void): void {
    const termId = this.#leader!.leadershipTermId!;
    this.#checkClients(`'${incident}'`, limitNs, () => {
      action();
      this.#await('the change of the leader', () => (this.#leader?.leadershipTermId ?? termId) > termId, limitNs);
      this.#run(OBSERVED_NS / 2);
    });
  }

  #awaitCatchUp(): void {
    const { members } = this.#p;
    const isLive = (member: OperatedMember): boolean =>
      member.isInTermOf(this.#leader) && this.#workNs - (this.#appliedNs.get(member) ?? 0) < LIVE_NS;
    this.#await('the start of all members', () => members.every(({ isRunning }) => isRunning), REJOIN_NS);
    // A member without a snapshot applies the whole log, including what was added while it was down.
    this.#await('the catch-up of all members', () => members.every(isLive), REJOIN_NS + CATCH_UP_FACTOR * this.#workNs);
  }

  #drain(): void {
    const clients = this.#p.clients.slice(1);
    this.#run(OBSERVED_NS / 2);
    this.setBulkJobs(false);
    const isDrained = ({ bulkJob }: ClusterClientProgram): boolean => bulkJob!.isDrained;
    const limited = clients.filter(({ scenario }) => !scenario.bulk!.ignoresLimits);
    this.#await(
      'answering the rest of the bulk jobs',
      () => limited.every(isDrained),
      DRAIN_NS + clients.length * this.#burstsNs,
    );
    this.#await('answering the jobs without limits', () => clients.every(isDrained), DRAIN_BUFFERS_NS);
  }

  /** If members applied an entry one after the other, each of a series of requests would take two handlers. */
  #checkParallelHandlers(): void {
    // The leader would slow down for a member that lags.
    this.#costFactors = this.#costFactors.map(() => 1);
    this.#otherHandlersNs = 0;
    this.#run(2 * LIVE_NS);
    this.#otherHandlersNs = LONG_HANDLER_NS;
    for (const client of this.#p.clients) {
      client.thinkNs = client === this.#modest ? 0 : Number.POSITIVE_INFINITY;
    }
    this.#run(OBSERVED_NS / 2);
    this.#checkRate(2 / 3, () => this.#run(OBSERVED_NS), 'a series of long calls');
    this.#otherHandlersNs = 0;
  }

  /** Like `#checkClients`, and the leader must stay. */
  #observe(what: string, limitNs: number, action: () => void): void {
    const termId = this.#leader?.leadershipTermId;
    this.#checkClients(what, limitNs, action);
    if (this.#leader?.leadershipTermId !== termId) {
      this.#p.stage.fail(`the leader was replaced during ${what}`);
    }
  }

  /** Checks that the modest client is answered in time throughout an action, and that all clients keep their sessions. */
  #checkClients(what: string, limitNs: number, action: () => void): void {
    const { clients, stage } = this.#p;
    const lostBefore = clients.map(({ lostSessions }) => lostSessions);
    this.#modest.longestWaitNs = 0;
    action();
    this.#awaitAnswer();
    const { longestWaitNs, scenario } = this.#modest;
    const text = `${scenario.name} waited up to ${format(longestWaitNs)} for an answer during ${what}`;
    if (longestWaitNs > limitNs) {
      stage.fail(`${text}; the limit is ${format(limitNs)}`);
    }
    stage.story.tell(text);
    const dropped = clients.find(({ lostSessions }, i) => lostSessions > lostBefore[i]!);
    if (dropped !== undefined) {
      stage.fail(`${dropped.scenario.name} lost its session during ${what}`);
    }
  }

  /** The capacity is that of the slowest member that is not sick. */
  #checkRate(minShare: number, action: () => void, what: string = 'the load'): void {
    const { stage } = this.#p;
    const [startNs, startWorkNs] = [stage.world.now, this.#workNs];
    action();
    const share = ((this.#workNs - startWorkNs) * Math.max(...this.#costFactors)) / (stage.world.now - startNs);
    const text = `${what} used ${Math.round(100 * share)} % of the capacity`;
    if (share < minShare) {
      stage.fail(`${text}; the minimum is ${Math.round(100 * minShare)} %`);
    }
    stage.story.tell(text);
  }

  #awaitAnswer(): void {
    const { acknowledged, scenario } = this.#modest;
    const before = acknowledged.length;
    if (!this.#p.runUntil(() => acknowledged.length > before, REJOIN_NS)) {
      this.#p.stage.fail(`${scenario.name} has had no answer for ${format(REJOIN_NS)}`);
    }
  }

  #await(what: string, isDone: () => boolean, limitNs: number): void {
    const { stage } = this.#p;
    const startNs = stage.world.now;
    if (!this.#p.runUntil(isDone, limitNs)) {
      stage.fail(`${what} takes more than ${format(limitNs)}`);
    }
    stage.story.tell(`${what} took ${format(stage.world.now - startNs)}`);
  }

  #run(durationNs: number): void {
    this.#p.runUntil(() => false, durationNs);
  }

  /** The work of the bursts that clients have buffered. A transfer loses none of it, and so takes that much longer. */
  get #burstsNs(): number {
    const count = this.#p.clients.reduce((sum, { bulkJob }) => sum + (bulkJob?.burstCount ?? 0), 0);
    return count * this.#scenario.handlerNs * Math.max(...this.#costFactors);
  }

  /** The leader of the latest term. One that is cut off may not know yet that it was replaced. */
  get #leader(): OperatedMember | undefined {
    const leaders = this.#p.members.filter(({ isLeader }) => isLeader);
    return leaders.sort((a, b) => b.leadershipTermId! - a.leadershipTermId!)[0];
  }
}

function format(durationNs: number): string {
  return formatDuration(Math.round(durationNs / MILLISECOND_NS) * MILLISECOND_NS);
}
