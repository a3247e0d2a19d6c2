import assert from 'node:assert/strict';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import type { MemberStamp } from '../../../../src/cluster/consensus/core/member-stamp.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { senderOf } from '../../../../src/cluster/consensus/core/messages.ts';
import { ClusterRole, electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { CoreNetwork, type Flight, type Packet, type Port } from './core-network.ts';
import { Disk, Node, type NodeWorld, ROUND_NS } from './core-node.ts';
import type { LogEntry } from './log-entry.ts';
import { ENTRY_LENGTH, endpointsOf, idsOf, listsIn } from './log-entry.ts';
import { RaftRules } from './raft-rules.ts';

const MILLISECOND = 1_000_000;

/** The timeouts and intervals that upstream has by default. */
export const TIMES = {
  startupCanvassTimeoutNs: 60_000 * MILLISECOND,
  electionTimeoutNs: 1_000 * MILLISECOND,
  electionStatusIntervalNs: 100 * MILLISECOND,
  leaderHeartbeatTimeoutNs: 10_000 * MILLISECOND,
  leaderHeartbeatIntervalNs: 200 * MILLISECOND,
  joinTimeoutNs: 10_000 * MILLISECOND,
  terminationTimeoutNs: 10_000 * MILLISECOND,
  snapshotLogLength: 0,
  snapshotIntervalNs: 0,
};

export interface CoreWorldOptions {
  readonly size: number;
  /** How many of them are members at first; all by default. The others wait until they are added. */
  readonly founders?: number;
  readonly appointedLeaderId?: number;
  /** Changes of the timeouts and intervals. */
  readonly times?: Partial<typeof TIMES>;
  /** Returns the random number for the nomination delay of a member. */
  readonly random?: (memberId: number) => number;
  /** Returns how many rounds a message travels to a member; undefined when it is lost. */
  readonly delay?: (message: ConsensusMessage, to: number) => number | undefined;
  /** How many rounds the driver of a member needs until it receives at another address; 0 by default. */
  readonly roundsToReceive?: number;
  /** Whether messages between two members may change places, as when a publication takes the place of another one. */
  readonly isReordering?: boolean;
  /** See `NodeWorld.hasPeers`. */
  readonly hasPeers?: boolean;
  readonly onAction?: (node: Node, action: ConsensusAction) => void;
}

type Slowness = Partial<Pick<Node, 'procedureNs' | 'syncNs'>>;

function isMessage(packet: Packet): packet is ConsensusMessage {
  return packet.type !== 'healthReport' && packet.type !== 'leaderCheck' && packet.type !== 'stamp';
}

/** A message of one of upstream's members, as the receiver passes it to its core. */
function fromUpstream(message: Packet): Packet {
  if (message.type === 'newLeadershipTerm' || message.type === 'vote') {
    return { ...message, isUnstamped: true };
  }
  return message.type === 'appendPosition' ? { ...message, isStatic: true } : message;
}

/** Upstream's members do not read the term of a canvass. */
function toUpstream(packet: Packet): Packet {
  return packet.type === 'canvassPosition' ? { ...packet, leadershipTermId: packet.logLeadershipTermId } : packet;
}

/** Several cores with their disks and a network between them, in one thread and under virtual time. */
export class CoreWorld implements NodeWorld {
  nowNs = 0;
  readonly nodes: Node[] = [];
  readonly disks: Disk[];
  readonly founders: readonly number[];
  readonly hasPeers: boolean;
  readonly heartbeatTimeoutNs: number;
  readonly network: CoreNetwork;
  readonly rules = new RaftRules(this);
  /** The time that each packet takes in addition to its round. */
  latencyNs = 0;
  /** The members that behave like those of upstream: they ignore the messages that only this project has. */
  readonly staticIds = new Set<number>();
  readonly roundsToReceive: number;
  readonly #options: CoreWorldOptions;
  readonly #running = new Set<number>();
  readonly #paused = new Set<number>();
  /** The members without data that wait until they are added, with the leader that has invited each. */
  readonly #joining = new Map<number, number | undefined>();
  /** The members that have lost their disks. */
  readonly #wiped = new Set<number>();
  /** What has come to members that stand still. */
  #unread: Flight[] = [];
  #uniqueId = 0;
  readonly #slowness: Slowness[] = [];

  constructor(options: CoreWorldOptions) {
    this.#options = options;
    this.heartbeatTimeoutNs = options.times?.leaderHeartbeatTimeoutNs ?? TIMES.leaderHeartbeatTimeoutNs;
    this.hasPeers = options.hasPeers ?? false;
    this.network = new CoreNetwork(options.size);
    this.roundsToReceive = options.roundsToReceive ?? 0;
    this.founders = Array.from({ length: options.founders ?? options.size }, (_, id) => id);
    for (let id = this.founders.length; id < options.size; id++) {
      this.#joining.set(id, undefined);
    }
    this.disks = Array.from({ length: options.size }, () => new Disk());
    for (let id = 0; id < options.size; id++) {
      this.nodes.push(undefined as unknown as Node);
    }
    this.nodes.forEach((_, id) => {
      this.nodes[id] = this.#create(id);
    });
  }

  #create(id: number): Node {
    const { random, appointedLeaderId, times } = this.#options;
    const node = new Node(this, id, this.disks[id]!, {
      ...TIMES,
      ...times,
      // Upstream's winner waits for a quorum forever.
      ...(this.staticIds.has(id) && { joinTimeoutNs: Number.MAX_SAFE_INTEGER }),
      appointedLeaderId: appointedLeaderId ?? -1,
      random: () => random?.(id) ?? 0,
    });
    return Object.assign(node, this.#slowness[id]);
  }

  /** Makes machines slow, also for the processes that start on them later. */
  slowDown(ids: readonly number[], slowness: Slowness): void {
    for (const id of ids) {
      this.#slowness[id] = { ...this.#slowness[id], ...slowness };
      Object.assign(this.nodes[id]!, slowness);
    }
  }

  /**
   * Whether the guarantees cover the loss of a disk now. All members must have data, since an empty majority founds a new
   * cluster. With more than three, no ballot may be open in which the member has voted.
   */
  mayLoseDisk(id: number): boolean {
    const { candidateTermId } = this.disks[id]!;
    const isOpen = ({ core, disk }: Node) =>
      core.role === ClusterRole.CANDIDATE && disk.candidateTermId <= candidateTermId;
    return (
      this.nodes.every(
        ({ disk, id, peers }) =>
          this.hasData(id) &&
          disk.log.length > 0 &&
          disk.terms.length > 0 &&
          peers?.admission.identity.record.timeline !== undefined,
      ) &&
      this.founders.length === this.nodes.length &&
      (this.nodes.length <= 3 || !this.#alive().some(isOpen))
    );
  }

  isRunning(id: number): boolean {
    return this.#running.has(id) && !this.nodes[id]!.isTerminated;
  }

  isPaused(id: number): boolean {
    return this.#paused.has(id);
  }

  /** False for a member that waits to be added, or has started without data and not caught up since. */
  hasData(id: number): boolean {
    return !this.#joining.has(id) && !this.#wiped.has(id) && !this.nodes[id]!.peers?.admission.right.hasLostStorage;
  }

  get committed(): readonly LogEntry[] {
    return this.rules.committed;
  }

  /** Starts a member from its files. */
  start(id: number): void {
    assert.ok(!this.isRunning(id), `member ${id} is running`);
    this.nodes[id] = this.#create(id);
    this.#running.add(id);
    if (!this.#joining.has(id)) {
      this.nodes[id]!.step({ type: 'started' });
    }
  }

  /** Replaces a member that is down by one without data, which waits until it is added. */
  renew(id: number): void {
    this.wipe(id);
    this.#joining.set(id, undefined);
    this.start(id);
  }

  /** Asks the leader to add a member, which starts with the data that it has, or without any. */
  add(id: number, isNew: boolean): void {
    // Its data may be deleted when its removal is committed, and no later list has it.
    const committed = listsIn(this.committed).at(-1);
    const logs = this.nodes.map(({ disk, publication }) => publication?.log ?? disk.log);
    const isListed = logs
      .flatMap(listsIn)
      .some((list) => list.logPosition >= (committed?.logPosition ?? 0) && idsOf(list).includes(id));
    const isAdmitted = this.nodes.some(({ core }) => core.membership.newcomer?.member.id === id);
    if (isNew && committed !== undefined && !isListed && !isAdmitted) {
      this.crash(id);
      this.renew(id);
    } else if (!this.isRunning(id)) {
      this.start(id);
    }
    this.leader?.step({ type: 'changeAbandoned', reason: 'the next one comes' });
    this.leader?.step({ type: 'addMember', memberId: id, endpoints: endpointsOf(id) });
  }

  isJoining(id: number): boolean {
    return this.#joining.has(id);
  }

  /** The members by the last list of a log. */
  votersOf(log: readonly LogEntry[]): readonly number[] {
    const list = log.findLast((entry) => entry.list !== undefined)?.list;
    return list === undefined ? this.founders : idsOf(list);
  }

  /** Passes a message to a member as its consensus module does, which ignores unknown senders. */
  #deliver(flight: Flight): void {
    const { packet, stream } = flight;
    const node = this.nodes[stream.to]!;
    if (this.#joining.has(node.id)) {
      this.#join(node.id, packet);
    } else if (node.peers !== undefined) {
      node.peers.receive(flight);
    } else if (isMessage(packet)) {
      const sender = senderOf(packet);
      if (packet.type === 'hello' || sender === undefined || node.core.membership.find(sender) !== undefined) {
        node.step(packet);
      }
    }
  }

  /** A new member answers an invitation, copies the log of that leader, and starts. */
  #join(id: number, message: Packet): void {
    if (message.type === 'hello' && message.kind === 'INVITATION') {
      const { memberId } = message;
      const nothing = { leadershipTermId: -1, logPosition: 0 };
      this.#joining.set(id, memberId);
      this.nodes[id]!.send(memberId, {
        ...message,
        ...nothing,
        kind: 'JOINING',
        memberId: id,
        endpoints: endpointsOf(id),
        receiverMemberId: memberId,
        origin: 0,
        members: '',
      });
      this.nodes[id]!.send(memberId, {
        type: 'canvassPosition',
        ...nothing,
        logLeadershipTermId: -1,
        followerMemberId: id,
      });
    } else if (message.type === 'newLeadershipTerm' && message.leaderMemberId === this.#joining.get(id)) {
      const { core, disk } = this.nodes[message.leaderMemberId]!;
      const log = disk.log.slice(0, message.logPosition / ENTRY_LENGTH);
      if (
        !core.isInElection &&
        core.leadershipTermId === message.leadershipTermId &&
        log.length * ENTRY_LENGTH === message.logPosition
      ) {
        Object.assign(this.disks[id]!, {
          log,
          terms: [...disk.terms],
          hasRecording: true,
          candidateTermId: message.leadershipTermId,
        });
        for (const [name, text] of disk.files) {
          this.disks[id]!.files.set(name, text);
        }
        this.#wiped.delete(id);
        this.#joining.delete(id);
        this.#running.delete(id);
        this.start(id);
      }
    }
  }

  /** Ends a member at once. Only its files survive. */
  crash(id: number): void {
    this.#running.delete(id);
    this.#paused.delete(id);
    this.nodes[id]!.publication = undefined;
    this.network.disconnect(id);
    this.#unread = this.#unread.filter(({ stream }) => stream.to !== id);
  }

  /** Closes a member gracefully: its followers see the end of the log. */
  close(id: number): void {
    const sessionId = this.nodes[id]!.logSessionId;
    this.crash(id);
    if (sessionId !== undefined) {
      for (const node of this.#alive()) {
        node.endOfStream(sessionId);
      }
    }
  }

  /** Stops a member, which gets the messages of the others later. */
  pause(id: number): void {
    this.#paused.add(id);
  }

  /** The member goes on, and looks at the time before it reads what has come in. */
  continue(id: number): void {
    this.#paused.delete(id);
    this.#putBackUnread(id);
    if (!this.#joining.has(id)) {
      this.nodes[id]!.doWork();
    }
  }

  #putBackUnread(id: number): void {
    this.network.putBack(this.#unread.filter(({ stream }) => stream.to === id));
    this.#unread = this.#unread.filter(({ stream }) => stream.to !== id);
  }

  wipe(id: number): void {
    assert.ok(!this.isRunning(id), `member ${id} is running`);
    this.rules.onDiskLost(id, this.disks[id]!);
    this.#wiped.add(id);
    this.disks[id] = new Disk();
  }

  cut(a: number, b: number): void {
    this.network.block(a, b);
    this.network.block(b, a);
  }

  /** Splits the members into two groups without a connection between them. */
  part(isInGroup: (id: number) => boolean): void {
    for (const { id: a } of this.nodes) {
      for (const { id: b } of this.nodes) {
        if (isInGroup(a) !== isInGroup(b)) {
          this.cut(a, b);
        }
      }
    }
  }

  heal(): void {
    this.network.heal();
  }

  areLinked(from: number, to: number, port: Port = 'consensus'): boolean {
    return this.isRunning(from) && this.isRunning(to) && this.network.isOpen(from, to, port);
  }

  send(from: number, to: number, packet: Packet, stamp?: MemberStamp): boolean {
    if (!this.areLinked(from, to)) {
      return false;
    }
    const { delay, isReordering } = this.#options;
    const rounds = delay !== undefined && isMessage(packet) ? delay(packet, to) : 1;
    if (rounds !== undefined && !(packet.type === 'takeOver' && this.staticIds.has(to))) {
      const stream = this.network.stream(from, to);
      const sentNs = Math.max(this.nowNs, this.nodes[from]!.blockedUntilNs);
      const dueNs = Math.max(sentNs + this.latencyNs + rounds * ROUND_NS, isReordering ? 0 : stream.lastDueNs);
      const sent = this.staticIds.has(from) ? fromUpstream(packet) : packet;
      this.network.add({ stream, packet: this.staticIds.has(to) ? toUpstream(sent) : sent, stamp, dueNs });
    }
    return true;
  }

  onAction(node: Node, action: ConsensusAction): void {
    this.#options.onAction?.(node, action);
    this.rules.onAction(node, action);
    if (action.type === 'electionComplete') {
      this.#wiped.delete(node.id);
    }
  }

  nextUniqueId(): number {
    return ++this.#uniqueId;
  }

  round(): void {
    this.nowNs += ROUND_NS;
    for (const { blockedUntilNs, id } of this.nodes) {
      if (blockedUntilNs > this.nowNs - ROUND_NS && !this.#isStill(id)) {
        this.#putBackUnread(id);
      }
    }
    for (const flight of this.network.takeDue(this.nowNs)) {
      const { from, to } = flight.stream;
      if (this.#isStill(to)) {
        this.#unread.push(flight);
      } else if (this.areLinked(from, to) || this.#isLastWord(flight)) {
        this.#deliver(flight);
      }
    }
    for (const node of this.nodes) {
      if (this.isRunning(node.id) && !this.#joining.has(node.id) && !this.#isStill(node.id)) {
        node.doWork();
      }
    }
  }

  #isStill(id: number): boolean {
    return this.#paused.has(id) || this.nodes[id]!.blockedUntilNs > this.nowNs;
  }

  /** Runs until a condition holds. Returns whether it did within the limit. */
  runUntil(isDone: () => boolean, limitNs: number): boolean {
    const deadlineNs = this.nowNs + limitNs;
    while (!isDone() && this.nowNs < deadlineNs) {
      this.round();
    }
    return isDone();
  }

  /** The state of all members, for the message of a failed test. */
  describe(): string {
    return this.nodes
      .map(({ id, core, disk, applied }) => {
        const state = this.isRunning(id) ? electionStateName(core.electionState) : 'down';
        const log = disk.log.map((entry) => entry.id).join(' ');
        const terms = disk.terms.map((term) => `${term.leadershipTermId}@${term.termBaseLogPosition}`).join(' ');
        return `${id}: ${state} role=${core.role} term=${core.leadershipTermId} candidate=${disk.candidateTermId} log=${log} terms=${terms} applied=${applied.length}`;
      })
      .join('\n');
  }

  /** Whether a message was sent by a member that has ended since then. */
  #isLastWord({ isLate, stream: { from, to } }: Flight): boolean {
    const hasEnded = isLate === true || this.nodes[from]!.isTerminated;
    return hasEnded && this.isRunning(to) && this.network.isOpen(from, to, 'consensus');
  }

  #alive(): Node[] {
    return this.nodes.filter(({ id }) => this.isRunning(id) && !this.#joining.has(id));
  }

  /** The member that leads and has finished its election, of the newest term. */
  get leader(): Node | undefined {
    return this.#alive()
      .filter((node) => node.isElectedLeader)
      .sort((a, b) => b.core.leadershipTermId - a.core.leadershipTermId)[0];
  }

  /** There is a leader, every other running member follows it, and has applied what the leader has. */
  get isSettled(): boolean {
    const { leader } = this;
    const voters = this.votersOf(leader?.publication?.log ?? []);
    return (
      leader !== undefined &&
      voters.includes(leader.id) &&
      this.#alive()
        .filter(({ id }) => voters.includes(id))
        .every(
          ({ core, applied }) =>
            !core.isInElection &&
            core.leaderMemberId === leader.id &&
            core.leadershipTermId === leader.core.leadershipTermId &&
            applied.length === leader.publication!.log.length,
        )
    );
  }
}
