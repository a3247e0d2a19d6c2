import assert from 'node:assert/strict';
import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import { senderOf } from '../../../../src/cluster/consensus/core/messages.ts';
import { electionStateName } from '../../../../src/cluster/protocol/mod.ts';
import { Disk, Node, type NodeWorld } from './core-node.ts';
import type { LogEntry } from './log-entry.ts';
import { ENTRY_LENGTH, endpointsOf, idsOf } from './log-entry.ts';

const MILLISECOND = 1_000_000;
/** The time of one round of all members. */
export const ROUND_NS = 10 * MILLISECOND;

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
  readonly onAction?: (node: Node, action: ConsensusAction) => void;
}

interface Flight {
  readonly from: number;
  readonly to: number;
  readonly message: ConsensusMessage;
  readonly dueNs: number;
}

/** A message of one of upstream's members, as the receiver passes it to its core. */
function fromUpstream(message: ConsensusMessage): ConsensusMessage {
  if (message.type === 'newLeadershipTerm') {
    return { ...message, mayIgnoreChallenges: true };
  }
  return message.type === 'appendPosition' ? { ...message, isStatic: true } : message;
}

/** Several cores with their disks and a network between them, in one thread and under virtual time. */
export class CoreWorld implements NodeWorld {
  nowNs = 0;
  readonly nodes: Node[] = [];
  readonly disks: Disk[];
  readonly founders: readonly number[];
  /** The entries that leaders have committed. */
  readonly committed: LogEntry[] = [];
  readonly leadersOfTerms = new Map<number, number>();
  /** The members that behave like those of upstream: they ignore the messages that only this project has. */
  readonly staticIds = new Set<number>();
  readonly roundsToReceive: number;
  readonly #options: CoreWorldOptions;
  readonly #running = new Set<number>();
  readonly #paused = new Set<number>();
  /** The members without data that wait until they are added, with the leader that has invited each. */
  readonly #joining = new Map<number, number | undefined>();
  readonly #cuts = new Set<string>();
  #flights: Flight[] = [];
  /** What has come to members that stand still. */
  #unread: Flight[] = [];
  #sessionId = 0;
  /** The entries that any member has applied, by their index. */
  readonly applied: LogEntry[] = [];

  constructor(options: CoreWorldOptions) {
    this.#options = options;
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
    return new Node(this, id, this.disks[id]!, {
      ...TIMES,
      ...times,
      appointedLeaderId: appointedLeaderId ?? -1,
      random: () => random?.(id) ?? 0,
    });
  }

  isRunning(id: number): boolean {
    return this.#running.has(id) && !this.nodes[id]!.isTerminated;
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

  isJoining(id: number): boolean {
    return this.#joining.has(id);
  }

  /** The members by the last list of a log. */
  votersOf(log: readonly LogEntry[]): readonly number[] {
    const list = log.findLast((entry) => entry.list !== undefined)?.list;
    return list === undefined ? this.founders : idsOf(list);
  }

  /** Passes a message to a member as its consensus module does, which ignores unknown senders. */
  #deliver(to: number, message: ConsensusMessage): void {
    const node = this.nodes[to]!;
    const sender = senderOf(message);
    if (this.#joining.has(to)) {
      this.#join(to, message);
    } else if (message.type === 'hello' || sender === undefined || node.core.membership.find(sender) !== undefined) {
      node.step(message);
    }
  }

  /** A new member answers an invitation, copies the log of that leader, and starts. */
  #join(id: number, message: ConsensusMessage): void {
    if (message.type === 'hello' && message.kind === 'INVITATION') {
      const { memberId } = message;
      const nothing = { leadershipTermId: -1, logPosition: 0 };
      this.#joining.set(id, memberId);
      this.send(id, memberId, {
        ...message,
        ...nothing,
        kind: 'JOINING',
        memberId: id,
        endpoints: endpointsOf(id),
        receiverMemberId: memberId,
        origin: 0,
        members: '',
      });
      this.send(id, memberId, { type: 'canvassPosition', ...nothing, logLeadershipTermId: -1, followerMemberId: id });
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
    this.#flights = this.#flights.filter(({ to }) => to !== id);
    this.#unread = this.#unread.filter(({ to }) => to !== id);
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
    this.#flights = [...this.#unread.filter(({ to }) => to === id), ...this.#flights];
    this.#unread = this.#unread.filter(({ to }) => to !== id);
    if (!this.#joining.has(id)) {
      this.nodes[id]!.doWork();
    }
  }

  wipe(id: number): void {
    assert.ok(!this.isRunning(id), `member ${id} is running`);
    this.disks[id] = new Disk();
  }

  cut(a: number, b: number): void {
    this.#cuts.add(`${a}-${b}`);
    this.#cuts.add(`${b}-${a}`);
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
    this.#cuts.clear();
  }

  areLinked(a: number, b: number): boolean {
    return this.isRunning(a) && this.isRunning(b) && !this.#cuts.has(`${a}-${b}`);
  }

  send(from: number, to: number, message: ConsensusMessage): boolean {
    if (!this.areLinked(from, to)) {
      return false;
    }
    const rounds = this.#options.delay === undefined ? 1 : this.#options.delay(message, to);
    if (rounds !== undefined && !(message.type === 'takeOver' && this.staticIds.has(to))) {
      // A member sends to another one through one publication, which keeps their order.
      const previous = this.#options.isReordering
        ? undefined
        : this.#flights.findLast((flight) => flight.from === from && flight.to === to);
      const dueNs = Math.max(this.nowNs + rounds * ROUND_NS, previous?.dueNs ?? 0);
      this.#flights.push({ from, to, message: this.staticIds.has(from) ? fromUpstream(message) : message, dueNs });
    }
    return true;
  }

  onAction(node: Node, action: ConsensusAction): void {
    this.#options.onAction?.(node, action);
    if (action.type === 'joinLogAsLeader') {
      const other = this.leadersOfTerms.get(action.leadershipTermId);
      assert.ok(other === undefined || other === node.id, `two leaders of term ${action.leadershipTermId}`);
      this.leadersOfTerms.set(action.leadershipTermId, node.id);
    }
  }

  onApplied(node: Node, index: number, entry: LogEntry): void {
    const known = (this.applied[index] ??= entry);
    assert.equal(entry.id, known.id, `member ${node.id} applies another entry at ${index}`);
  }

  onCommitted(node: Node, log: readonly LogEntry[], index: number): void {
    // What the leader has applied before is compared there.
    for (let i = Math.min(this.committed.length, node.applied.length); i < index; i++) {
      if (this.committed[i] === undefined) {
        const voters = this.votersOf(log);
        const owners = voters.filter((id) => this.disks[id]!.log[i]?.id === log[i]!.id).length;
        assert.ok(owners > voters.length / 2, `leader ${node.id} commits entry ${i}, which ${owners} have recorded`);
      }
      const known = (this.committed[i] ??= log[i]!);
      assert.equal(log[i]!.id, known.id, `leader ${node.id} has another entry at ${i} than was committed`);
    }
  }

  nextSessionId(): number {
    return ++this.#sessionId;
  }

  round(): void {
    this.nowNs += ROUND_NS;
    const flights = this.#flights;
    this.#flights = flights.filter(({ dueNs }) => dueNs > this.nowNs);
    for (const flight of flights) {
      const { dueNs, from, message, to } = flight;
      if (dueNs <= this.nowNs && this.#paused.has(to)) {
        this.#unread.push(flight);
      } else if (dueNs <= this.nowNs && (this.areLinked(from, to) || this.#isLastWord(from, to))) {
        this.#deliver(to, message);
      }
    }
    for (const node of this.#alive()) {
      if (!this.#paused.has(node.id)) {
        node.doWork();
      }
    }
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
  #isLastWord(from: number, to: number): boolean {
    return this.nodes[from]!.isTerminated && this.isRunning(to) && !this.#cuts.has(`${from}-${to}`);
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
