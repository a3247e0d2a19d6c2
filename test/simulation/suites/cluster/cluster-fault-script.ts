import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import type { Change } from '../../../../src/cluster/consensus/mod.ts';
import type { Link } from '../../../../src/platform/simulated/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { endpointsOf } from '../../../../src/simulation/member-components.ts';
import type { ClusterClientProgram } from './cluster-client-program.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { describeClusterFault } from './describe-cluster-scenario.ts';
import { raiseFirewall } from './firewall.ts';
import { ForeignVolume } from './foreign-volume.ts';
import type { OperatedMember } from './operated-member.ts';
import type { ClusterFault, Edge, LeftOut, Whom } from './scenario.ts';

/** The interval at which the operator repeats a request. */
const RETRY_NS = 100 * MILLISECOND_NS;

/** Executes the faults of a scenario. */
export class ClusterFaultScript {
  readonly #stage: ClusterStage;
  readonly #members: readonly OperatedMember[];
  readonly #clients: readonly ClusterClientProgram[];
  readonly #draw: Draw;
  readonly #foreignVolume: ForeignVolume | undefined;
  /** Faults that are due, but wait for a particular event. */
  #waiting: ClusterFault[] = [];
  #underWay = 0;
  #changeId = 0n;
  #isReplacing = false;
  #operatorWrites = 0;

  constructor(stage: ClusterStage, members: readonly OperatedMember[], clients: readonly ClusterClientProgram[]) {
    this.#stage = stage;
    this.#members = members;
    this.#clients = clients;
    this.#draw = Draw.seeded(stage.scenario.seed, 'fault script');
    const { faults, seed } = stage.scenario;
    this.#foreignVolume = faults.some(({ kind }) => kind === 'foreign-volume') ? new ForeignVolume(seed) : undefined;
  }

  /** Whether all temporary faults have ended. */
  get isOver(): boolean {
    return this.#underWay === 0;
  }

  begin(): void {
    for (const fault of this.#stage.scenario.faults) {
      this.#for(fault.atNs, () => {
        if (fault.edge === undefined) {
          this.#strike(fault, undefined);
        } else {
          this.#waiting.push(fault);
        }
      });
    }
  }

  /** Cancels faults that are still waiting for an event. */
  end(): void {
    this.#waiting = [];
  }

  /** Called when a member has reached a state for which faults may wait, in the middle of its code. */
  onEdge(edge: Edge, memberId: number): void {
    const index = this.#waiting.findIndex((fault) => fault.edge === edge);
    if (index < 0) {
      return;
    }
    const [fault] = this.#waiting.splice(index, 1);
    this.#stage.story.visit(`edge: ${edge}`);
    if ((fault!.kind === 'kill' || fault!.kind === 'crash') && fault!.afterOperations > 0) {
      // The operations are counted from this point.
      this.#strike(fault!, memberId);
    } else {
      const { latencyNs = 0 } = this.#stage.scenario.links;
      this.#for(this.#draw.real(MILLISECOND_NS + 4 * latencyNs), () => this.#strike(fault!, memberId));
    }
  }

  /** Breaks members permanently, until `bringBack`. */
  leaveOut({ members, how }: LeftOut): void {
    const out = members.map((id) => this.#members[id]!);
    const others = this.#members.filter((member) => !out.includes(member));
    switch (how) {
      case 'dead':
        for (const member of out) {
          member.kill(Number.POSITIVE_INFINITY);
        }
        break;
      case 'paused':
        for (const member of out) {
          member.pause();
        }
        break;
      case 'cut off':
      case 'not heard':
      case 'deaf':
        setDown(this.#linksBetween(out, others, how === 'deaf' ? 'to' : how === 'not heard' ? 'from' : 'both'), true);
        break;
      default:
        for (const member of out) {
          raiseFirewall(this.#stage.world, member, others, how);
        }
    }
  }

  bringBack({ members, how }: LeftOut): void {
    for (const id of members) {
      if (how === 'dead') {
        this.#members[id]!.startNow();
      } else if (how === 'paused') {
        this.#members[id]!.resume();
      }
    }
    this.#stage.world.heal();
  }

  /** @param successor -1 for any member */
  handOver(successor: number): void {
    this.#leader?.askForChange(++this.#changeId, { type: 'handOver', memberId: successor });
  }

  #strike(fault: ClusterFault, atEdge: number | undefined): void {
    this.#stage.story.tell(
      describeClusterFault(fault) + (atEdge === undefined ? '' : ` (${fault.edge} of m${atEdge})`),
    );
    this.#stage.story.visit(`fault: ${fault.kind}`);
    this.#apply(fault, atEdge);
  }

  #apply(fault: ClusterFault, atEdge: number | undefined): void {
    const { world } = this.#stage;
    switch (fault.kind) {
      case 'kill':
      case 'crash': {
        const member = this.#member(fault.member, atEdge);
        const isCrash = fault.kind === 'crash';
        if (fault.afterOperations > 0) {
          member.killAfter(fault.afterOperations, fault.restartAfterNs, isCrash);
        } else if (isCrash) {
          member.crash(fault.restartAfterNs);
        } else {
          member.kill(fault.restartAfterNs);
        }
        break;
      }
      case 'kill-component':
        this.#member(fault.member, atEdge).killComponent(fault.component, fault.noticedAfterNs);
        break;
      case 'kill-all':
        for (const member of this.#members) {
          this.#for(this.#draw.real(fault.spreadNs), () =>
            fault.isCrash ? member.crash(fault.restartAfterNs) : member.kill(fault.restartAfterNs),
          );
        }
        break;
      case 'wipe':
      case 'foreign-volume':
        this.#takeStorage(this.#member(fault.member, atEdge), fault);
        break;
      case 'stop':
        this.#member(fault.member, atEdge).stopSoon(fault.restartAfterNs);
        break;
      case 'shut-down':
        this.#leader?.request(fault.hasSnapshot ? 'SHUTDOWN' : 'ABORT');
        break;
      case 'hand-over':
        this.handOver(fault.successor);
        break;
      case 'replace':
        this.#replace(this.#member(fault.member, atEdge), fault.restartAfterNs);
        break;
      case 'suspend':
        if (this.#leader?.request('SUSPEND') === true) {
          this.#for(fault.forNs, () => this.#resume());
        }
        break;
      case 'disk': {
        const member = this.#member(fault.member, atEdge);
        member.breakDisk(fault.faults, fault.isFull);
        this.#for(fault.forNs, () => {
          member.repairDisk();
          member.kill();
        });
        break;
      }
      case 'fill':
        for (const each of fault.member === 'all' ? this.#members : [this.#member(fault.member, atEdge)]) {
          this.#for(fault.forNs, each.fillDisk(fault.restLength));
        }
        break;
      case 'restore':
        this.#restore(fault.restartAfterNs);
        break;
      case 'pause': {
        const member = this.#member(fault.member, atEdge);
        member.pause();
        this.#for(fault.forNs, () => member.resume());
        break;
      }
      case 'pause-component': {
        const resume = this.#member(fault.member, atEdge).pauseComponent(fault.component);
        this.#for(fault.forNs, resume);
        break;
      }
      case 'slow':
        this.#slowDown(this.#member(fault.member, atEdge), fault, world.now + fault.forNs);
        break;
      case 'clock': {
        const member = this.#member(fault.member, atEdge);
        member.setClock(fault.offsetMs, fault.driftPpm);
        this.#for(fault.forNs, () => member.setClock(0, 0));
        break;
      }
      case 'partition':
        this.#cut(fault, atEdge);
        break;
      case 'firewall':
        this.#for(fault.forNs, raiseFirewall(world, this.#member(fault.member, atEdge), this.#members, fault.firewall));
        break;
      case 'maze':
        this.#changeMaze(fault, world.now + fault.forNs);
        break;
      case 'weather':
        world.setLinks(fault.links);
        this.#for(fault.forNs, () =>
          world.setLinks({ loss: 0, duplicate: 0, reorder: 0, refuse: 0, ...this.#stage.scenario.links }),
        );
        break;
      case 'busy': {
        const { forNs, member } = fault;
        for (const each of member === 'all' ? this.#members : [this.#member(member, atEdge)]) {
          each.beBusy(forNs * (0.9 + this.#draw.real(0.1)));
        }
        this.#for(forNs, () => {});
        break;
      }
      case 'kill-client':
        this.#clients[fault.client]!.killAndRestart();
        break;
      case 'pause-client': {
        const resume = this.#clients[fault.client]!.pause();
        this.#for(fault.forNs, resume);
      }
    }
  }

  /** Whether a member is being replaced, or has no data. If a second one lost its storage, the cluster might need `recover`. */
  get #isStorageMissing(): boolean {
    return this.#isReplacing || this.#members.some(({ hasData }) => !hasData);
  }

  #takeStorage(member: OperatedMember, fault: Extract<ClusterFault, { kind: 'wipe' | 'foreign-volume' }>): void {
    if (this.#isStorageMissing || member.hasDiskTrouble) {
      this.#stage.story.tell('that is left out: storage is missing or broken already');
    } else if (fault.kind === 'wipe') {
      member.wipe(fault.restartAfterNs);
    } else {
      member.kill();
      member.hasData = false;
      const unmount = this.#asOperator(() => this.#foreignVolume!.mount(member.host));
      const end = () => {
        if (member.hasDiskTrouble) {
          this.#for(RETRY_NS, end);
        } else {
          member.kill();
          this.#asOperator(unmount);
        }
      };
      this.#for(fault.forNs, end);
    }
  }

  /** The world runs on during the operator's syncs. The script waits: a crash or a lost disk would only make it fail. */
  #asOperator<T>(write: () => T): T {
    this.#operatorWrites++;
    const result = write();
    this.#operatorWrites--;
    return result;
  }

  #replace(member: OperatedMember, restartAfterNs: number): void {
    if (this.#isStorageMissing) {
      return;
    }
    this.#isReplacing = true;
    const memberId = this.#members.indexOf(member);
    const add = () => {
      if (member.hasDiskTrouble) {
        this.#for(RETRY_NS, add);
        return;
      }
      member.renew(restartAfterNs);
      this.#insist({ type: 'addMember', memberId, endpoints: endpointsOf(member.scenario.address) }, () => {
        this.#isReplacing = false;
      });
    };
    this.#insist({ type: 'removeMember', memberId }, add);
  }

  /** Asks all members for a change until it is done, also after a refusal. */
  #insist(change: Change, then: () => void, id = ++this.#changeId): void {
    const answers = this.#members.map((member) => member.askForChange(id, change));
    const last =
      answers.find((answer) => answer?.status === 'DONE') ?? answers.find((answer) => answer?.status === 'REFUSED');
    if (last !== undefined) {
      this.#stage.story.tell(`${last.status}: ${last.text}`);
    }
    if (last?.status === 'DONE') {
      then();
    } else {
      this.#for(RETRY_NS, () => this.#insist(change, then, last === undefined ? id : undefined));
    }
  }

  /** Does nothing without a leader that has all that was committed, or while a disk cannot take a copy. */
  #restore(restartAfterNs: number): void {
    const source = this.#leader;
    const isNewest = this.#members.every(
      (member) => member === source || (member.isFollower && member.leadershipTermId === source?.leadershipTermId),
    );
    if (source === undefined || !isNewest || this.#members.some(({ hasDiskTrouble }) => hasDiskTrouble)) {
      return;
    }
    // Members that ran on during the copies could commit what the restore then discards.
    for (const member of this.#members) {
      member.kill(restartAfterNs);
    }
    for (const member of this.#members.filter((each) => each !== source)) {
      this.#asOperator(() => member.restoreFrom(source, restartAfterNs));
    }
  }

  #slowDown(member: OperatedMember, fault: Extract<ClusterFault, { kind: 'slow' }>, untilNs: number): void {
    if (this.#stage.world.now < untilNs) {
      member.pause();
      this.#for(fault.standsNs, () => {
        member.resume();
        this.#for(fault.runsNs, () => this.#slowDown(member, fault, untilNs));
      });
    }
  }

  #cut(fault: Extract<ClusterFault, { kind: 'partition' }>, atEdge: number | undefined): void {
    const victim = this.#member(fault.member, atEdge);
    const others = this.#members.filter((member) => member !== victim);
    const inside = [victim, ...this.#draw.some(others, fault.companions)];
    const outside = this.#members.filter((member) => !inside.includes(member));
    const links = this.#linksBetween(inside, outside, fault.direction);
    setDown(links, true);
    this.#for(fault.forNs, () => setDown(links, false));
  }

  #changeMaze(fault: Extract<ClusterFault, { kind: 'maze' }>, untilNs: number): void {
    const { world } = this.#stage;
    if (world.now < untilNs) {
      const links = this.#linksBetween(this.#members, this.#members, 'from').filter(() =>
        this.#draw.chance(fault.fraction),
      );
      setDown(links, true);
      this.#for(Math.min(fault.everyNs * (0.5 + this.#draw.real(1)), untilNs - world.now), () => {
        setDown(links, false);
        this.#changeMaze(fault, untilNs);
      });
    }
  }

  /** Returns the links from one group to another, back, or both. */
  #linksBetween(
    group: readonly OperatedMember[],
    others: readonly OperatedMember[],
    direction: 'both' | 'from' | 'to',
  ): Link[] {
    const { world } = this.#stage;
    return group.flatMap(({ scenario: { name } }) =>
      others
        .map(({ scenario }) => scenario.name)
        .filter((other) => other !== name)
        .flatMap((other) => [
          ...(direction === 'to' ? [] : [world.link(name, other)]),
          ...(direction === 'from' ? [] : [world.link(other, name)]),
        ]),
    );
  }

  /** Resumes a suspended cluster as soon as it has a leader. */
  #resume(): void {
    if (this.#leader?.resumeCluster() !== true) {
      this.#for(RETRY_NS, () => this.#resume());
    }
  }

  get #leader(): OperatedMember | undefined {
    return this.#members.find(({ isLeader }) => isLeader);
  }

  #member(whom: Whom, atEdge: number | undefined): OperatedMember {
    if (whom === 'leader') {
      return this.#leader ?? this.#draw.pick(this.#members);
    }
    return this.#members[whom === 'at edge' ? atEdge! : whom]!;
  }

  #for(delayNs: number, action: () => void): void {
    this.#underWay++;
    this.#stage.world.after(Math.round(delayNs), () => {
      this.#underWay--;
      this.#operatorWrites > 0 ? this.#for(RETRY_NS, action) : action();
    });
  }
}

function setDown(links: readonly Link[], isDown: boolean): void {
  for (const link of links) {
    link.set({ isDown });
  }
}
