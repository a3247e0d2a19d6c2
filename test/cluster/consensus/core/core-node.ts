import assert from 'node:assert/strict';
import type { ActionExecutor } from '../../../../src/cluster/consensus/core/action-queue.ts';
import type { ConsensusAction, LogDestination } from '../../../../src/cluster/consensus/core/actions.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { ConsensusCore } from '../../../../src/cluster/consensus/core/consensus-core.ts';
import type { ConsensusConfig } from '../../../../src/cluster/consensus/core/core-state.ts';
import type { ConsensusEvent, Tick } from '../../../../src/cluster/consensus/core/events.ts';
import type { MemberStamp } from '../../../../src/cluster/consensus/core/member-stamp.ts';
import type { TermEntry } from '../../../../src/cluster/consensus/core/term-log.ts';
import { ClusterRole, ConsensusModuleState, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import type { Packet, Port } from './core-network.ts';
import { Peers } from './core-peers.ts';
import { ENTRY_LENGTH, endpointsOf, idsOf, type LogEntry, listsIn } from './log-entry.ts';
import { MemberState } from './member-state.ts';
import type { RaftRules } from './raft-rules.ts';

/** The time of one round of all members. */
export const ROUND_NS = 10_000_000;
/** How many entries are sent, applied or replayed in one round. */
const ENTRIES_A_ROUND = 3;
/** How many rounds an image stays without a sender, unless the heartbeat timeout is shorter. */
const IMAGE_LIVENESS_ROUNDS = 100;
const RECORDING_ID = 7;
const DISK_FULL = new Error('no space left on device');
const SYNCS = new Set(['persistCandidateTerm', 'forceRecordingLog']);
const WRITES = new Set([...SYNCS, 'appendTerm', 'commitTerm', 'removeTerm', 'truncateLog']);
/** The actions that `LogActions` queues, because they wait for the archive, the driver or the services. */
const PROCEDURES = new Set([
  'prepareForNewLeadership',
  'addLogPublication',
  'joinLogAsLeader',
  'joinLogAsFollower',
  'addLogSubscription',
  'startReplay',
  'startReplication',
  'truncateLog',
]);

/** The files of a member, which survive a crash. */
export class Disk {
  log: LogEntry[] = [];
  hasRecording = false;
  terms: TermEntry[] = [];
  candidateTermId = -1;
  commitPosition = 0;
  readonly files = new Map<string, string>();
  snapshot: { readonly leadershipTermId: number; readonly applied: readonly LogEntry[] } | undefined = undefined;

  get lastTermId(): number {
    return this.terms.at(-1)?.leadershipTermId ?? -1;
  }

  appendTerm(entry: TermEntry): void {
    assert.ok(!this.terms.some(({ leadershipTermId }) => leadershipTermId === entry.leadershipTermId), 'term twice');
    const last = this.terms.at(-1);
    if (last?.leadershipTermId === entry.leadershipTermId - 1) {
      this.commitTerm(last.leadershipTermId, entry.termBaseLogPosition);
    }
    this.terms.push(entry);
  }

  commitTerm(leadershipTermId: number, logPosition: number): void {
    const index = this.terms.findIndex((entry) => entry.leadershipTermId === leadershipTermId);
    assert.ok(index >= 0, `unknown term ${leadershipTermId}`);
    this.terms[index] = { ...this.terms[index]!, logPosition };
  }
}

/** The log as a follower receives it. */
interface LogImage {
  readonly joinIndex: number;
  /** The entries at `joinIndex` and after it. */
  readonly entries: LogEntry[];
  silentRounds: number;
}

export interface NodeWorld {
  readonly nowNs: number;
  /** How many rounds the driver of a member needs until it receives at another address. */
  readonly roundsToReceive: number;
  nodes: readonly Node[];
  /** The members with which the cluster has begun. */
  readonly founders: readonly number[];
  /** Whether members exchange stamps, health reports and the checks for reads. */
  readonly hasPeers: boolean;
  readonly rules: RaftRules;
  isRunning(id: number): boolean;
  areLinked(from: number, to: number, port: Port): boolean;
  /** Sends a packet. Returns whether that was possible. */
  send(from: number, to: number, packet: Packet, stamp?: MemberStamp): boolean;
  crash(id: number): void;
  onAction(node: Node, action: ConsensusAction): void;
  nextUniqueId(): number;
}

/**
 * A member with a real core. Its archive, log, services and network are a few arrays. Entries move once in a round, so
 * that recording takes place after publishing, and applying after recording.
 */
export class Node implements ActionExecutor {
  readonly id: number;
  readonly disk: Disk;
  readonly #world: NodeWorld;
  readonly core: ConsensusCore;
  readonly tick: Tick = {
    type: 'tick',
    moduleState: ConsensusModuleState.ACTIVE,
    appendPosition: -1,
    logPosition: -1,
    publicationPosition: -1,
    isLeaderListening: true,
    hasRoom: true,
    logStartPosition: 0,
    earlySnapshotLength: 0,
  };
  readonly applied: LogEntry[];
  readonly state: MemberState;
  readonly peers: Peers | undefined;
  isTerminated = false;
  /** The number of writes after which this member crashes. */
  writesToCrash = Infinity;
  /** The number of terms that it appends before that fails once, as on a full disk. */
  writesToError = Infinity;
  /** The time for which a sync blocks this member, and the end of the last one. */
  syncNs = 0;
  blockedUntilNs = 0;
  /** The time that each of the `PROCEDURES` takes. */
  procedureNs = 0;
  /** Whether the archive records nothing for now. */
  isRecordingStalled = false;
  /** Whether the archive cannot read what it has recorded. */
  isRecordingDamaged = false;
  isElectedLeader = false;
  publication: { readonly sessionId: number; readonly log: LogEntry[] } | undefined = undefined;
  /** The members to which this leader replays its log, and the next index for each. */
  readonly catchups = new Map<number, number>();
  readonly #imageRounds: number;
  #hasCrashed = false;
  #checkedNs: number | undefined;
  #procedures: { readonly action: ConsensusAction; readonly dueNs: number }[] = [];
  #isRecording = false;
  #subscription: { readonly sessionId: number; readonly destinations: Set<LogDestination> } | undefined;
  #image: LogImage | undefined;
  #isImageAnnounced = false;
  #isImageJoined = false;
  /** The rounds after which the live log is received as well; -1 when it was not asked for, or is received. */
  #roundsToLiveLog = -1;
  #replayStopIndex = -1;
  #replication: { readonly leaderId: number; readonly stopIndex: number; silentRounds: number } | undefined;

  constructor(world: NodeWorld, id: number, disk: Disk, config: Omit<ConsensusConfig, 'memberId' | 'members'>) {
    this.#world = world;
    this.id = id;
    this.disk = disk;
    this.#imageRounds = Math.min(IMAGE_LIVENESS_ROUNDS, config.leaderHeartbeatTimeoutNs / ROUND_NS);
    this.applied = [...(disk.snapshot?.applied ?? [])];
    this.state = new MemberState(
      id,
      () => world.nowNs,
      () => this.publication!.log,
    );
    for (const [index, entry] of this.applied.entries()) {
      this.state.apply(entry, (index + 1) * ENTRY_LENGTH, false);
    }
    const last = disk.terms.at(-1);
    const members = parseClusterMembers(
      [...new Set([...world.founders, id])].map((member) => `${member},${endpointsOf(member)}`).join('|'),
    );
    this.core = new ConsensusCore(
      { ...config, memberId: id, members },
      {
        logLeadershipTermId: last?.leadershipTermId ?? -1,
        termBaseLogPosition: last?.termBaseLogPosition ?? 0,
        snapshotLeadershipTermId: disk.snapshot?.leadershipTermId ?? -1,
        commitPosition: this.applied.length * ENTRY_LENGTH,
        snapshotAgeNs: 0,
        appendPosition: disk.log.length * ENTRY_LENGTH,
        logRecordingId: disk.hasRecording ? RECORDING_ID : -1,
        candidateTermId: disk.candidateTermId,
        terms: disk.terms,
        memberLists: [...listsIn(this.applied).slice(-1), ...listsIn(disk.log.slice(this.applied.length))],
      },
    );
    this.peers = world.hasPeers ? new Peers(this, world, { ...config, memberId: id, members }) : undefined;
  }

  send(to: number, packet: Packet): boolean {
    return this.peers?.send(to, packet) ?? this.#world.send(this.id, to, packet);
  }

  step(event: ConsensusEvent): void {
    if (!this.isTerminated && !this.#hasCrashed) {
      this.core.step(this.#world.nowNs, event);
      this.#world.rules.onStep(this, event);
      this.#performActions();
    }
  }

  #performActions(): void {
    try {
      this.core.perform(this);
    } catch (error) {
      if (error !== DISK_FULL) {
        throw error;
      }
      this.#procedures = [];
      this.step({ type: 'failed', reason: DISK_FULL.message });
    }
  }

  checkHealth(canVote: boolean): void {
    const { nowNs } = this.#world;
    this.step({
      type: 'healthCheck',
      elapsedNs: nowNs - (this.#checkedNs ?? nowNs),
      servicePosition: this.core.isInElection ? -1 : this.applied.length * ENTRY_LENGTH,
      isServiceUnavailable: false,
      canVote,
    });
    this.#checkedNs = nowNs;
  }

  /** Runs one round of the duty cycle. */
  doWork(): void {
    // Without peers, the others are like members of Java, which do not report their health.
    this.peers === undefined ? this.checkHealth(true) : this.peers.poll();
    if (this.#procedures.length > 0 && this.#procedures[0]!.dueNs <= this.#world.nowNs) {
      this.#perform(this.#procedures.shift()!.action);
    }
    this.#record();
    this.#receive();
    this.#replicate();
    this.#apply();
    this.tick.appendPosition = this.#isRecording ? this.disk.log.length * ENTRY_LENGTH : -1;
    this.tick.logPosition = this.#isImageJoined || this.#replayStopIndex >= 0 ? this.applied.length * ENTRY_LENGTH : -1;
    this.tick.publicationPosition = this.publication ? this.publication.log.length * ENTRY_LENGTH : -1;
    const { followedMemberId } = this.core;
    this.tick.isLeaderListening = followedMemberId === -1 || this.#world.isRunning(followedMemberId);
    this.step(this.tick);
    if (this.isTaking) {
      this.state.lead(this.core.leadershipTermId);
    }
  }

  get isLeading(): boolean {
    return this.isElectedLeader && !this.core.isInElection && !this.#hasCrashed;
  }

  /** Whether this member leads, and has not stopped its log for a successor. */
  get isTaking(): boolean {
    return this.isLeading && !(this.core.isHandingOver && this.core.intake === 'hold');
  }

  /** Appends a message of a client. Returns whether this member leads and has taken it. */
  offer(id: string, serve?: LogEntry['serve']): boolean {
    if (!this.isTaking) {
      return false;
    }
    this.publication!.log.push({ id, ...(serve && { serve }) });
    return true;
  }

  takeSnapshot(): void {
    this.disk.snapshot = { leadershipTermId: this.core.leadershipTermId, applied: [...this.applied] };
  }

  get #joinedLog(): { readonly base: number; readonly entries: readonly LogEntry[] } | undefined {
    if (this.publication !== undefined) {
      return { base: 0, entries: this.publication.log };
    }
    return this.#isImageJoined ? { base: this.#image!.joinIndex, entries: this.#image!.entries } : undefined;
  }

  #record(): void {
    const source = this.#joinedLog;
    if (!this.#isRecording || this.isRecordingStalled || source === undefined) {
      return;
    }
    const from = this.disk.log.length - source.base;
    this.disk.log.push(...source.entries.slice(from, from + ENTRIES_A_ROUND));
  }

  /** Receives what the leader sends to the destinations of this subscription. */
  #receive(): void {
    const subscription = this.#subscription;
    if (subscription === undefined) {
      return;
    }
    if (this.#roundsToLiveLog > 0) {
      this.#awaitLiveLog(this.#roundsToLiveLog - 1);
    }
    const leader = this.#world.nodes.find(
      (node) => node.publication?.sessionId === subscription.sessionId && !node.isTerminated,
    );
    const isLinked = (port: Port) => leader !== undefined && this.#world.areLinked(leader.id, this.id, port);
    const sources = leader === undefined ? [] : this.#sourcesAt(leader, subscription.destinations);
    const source = sources.find(({ port }) => isLinked(port));
    const image = this.#image;
    if (image === undefined) {
      this.#image = source && { joinIndex: source.index, entries: [], silentRounds: 0 };
    } else if (source !== undefined) {
      image.silentRounds = 0;
      const next = image.joinIndex + image.entries.length;
      image.entries.push(...leader!.publication!.log.slice(next, next + ENTRIES_A_ROUND));
    } else if (sources.length === 0 && isLinked('catchup')) {
      // The leader has ended its replay, and an image ends with the last of its sources.
      image.silentRounds = this.#imageRounds;
    } else {
      image.silentRounds++;
    }
    this.#announce();
  }

  #awaitLiveLog(rounds: number): void {
    this.#roundsToLiveLog = rounds;
    if (rounds === 0) {
      this.#subscription!.destinations.add('live');
      this.step({ type: 'logDestinationAdded' });
    }
  }

  /** The ports to which a leader sends its log, with the index at which a new image would begin. */
  #sourcesAt(leader: Node, destinations: ReadonlySet<LogDestination>): { port: Port; index: number }[] {
    const replayed = destinations.has('catchup') ? leader.catchups.get(this.id) : undefined;
    const isLive = destinations.has('live') && leader.core.membership.logReceivers.some(({ id }) => id === this.id);
    const live = isLive ? [{ port: 'log' as const, index: leader.publication!.log.length }] : [];
    return replayed === undefined ? live : [{ port: 'catchup', index: replayed }, ...live];
  }

  #announce(): void {
    const image = this.#image;
    if (image === undefined) {
      return;
    }
    if (!this.#isImageAnnounced) {
      this.#isImageAnnounced = true;
      const joinPosition = image.joinIndex * ENTRY_LENGTH;
      this.step({ type: 'logImageAvailable', joinPosition, liveAddWindow: 2 * ENTRY_LENGTH });
    } else if (image.silentRounds >= this.#imageRounds) {
      image.silentRounds = 0;
      this.step({ type: 'logImageClosed', isEndOfStream: false });
    }
  }

  /** The leader has closed gracefully. */
  endOfStream(sessionId: number): void {
    if (this.#isImageJoined && this.#subscription?.sessionId === sessionId) {
      this.step({ type: 'logImageClosed', isEndOfStream: true });
    }
  }

  get logSessionId(): number | undefined {
    return this.publication?.sessionId;
  }

  #replicate(): void {
    const replication = this.#replication;
    if (replication === undefined) {
      return;
    }
    const { leaderId, stopIndex } = replication;
    const leader = this.#world.nodes[leaderId];
    const from = this.disk.log.length;
    const isLinked =
      this.#world.areLinked(this.id, leaderId, 'archive') && this.#world.areLinked(leaderId, this.id, 'archive');
    if (leader === undefined || !isLinked || (from < stopIndex && leader.disk.log.length <= from)) {
      if (++replication.silentRounds >= IMAGE_LIVENESS_ROUNDS) {
        this.step({ type: 'failed', reason: 'replication failed' });
      }
      return;
    }
    this.disk.hasRecording = true;
    this.disk.log.push(...leader.disk.log.slice(from, Math.min(stopIndex, from + ENTRIES_A_ROUND)));
    const position = this.disk.log.length * ENTRY_LENGTH;
    const isDone = this.disk.log.length >= stopIndex;
    if (isDone) {
      this.#searchLists();
    }
    this.step({ type: isDone ? 'replicationDone' : 'replicationProgress', recordingId: RECORDING_ID, position });
  }

  #apply(): void {
    if (this.#replayStopIndex >= 0 && this.isRecordingDamaged) {
      this.step({ type: 'failed', reason: 'the recording cannot be read' });
    } else if (this.#replayStopIndex >= 0) {
      this.#applyTo(Math.min(this.#replayStopIndex, this.applied.length + ENTRIES_A_ROUND));
      if (this.applied.length >= this.#replayStopIndex) {
        this.step({ type: 'replayDone', position: this.applied.length * ENTRY_LENGTH });
      }
    } else if (this.#isImageJoined) {
      const recorded = this.#isRecording ? this.disk.log.length * ENTRY_LENGTH : -1;
      const limit = Math.floor(this.core.logLimit(recorded) / ENTRY_LENGTH);
      this.#applyTo(Math.min(limit, this.applied.length + ENTRIES_A_ROUND));
    }
  }

  #applyTo(index: number): void {
    while (this.applied.length < index && !this.#hasCrashed) {
      const entry = this.disk.log[this.applied.length];
      assert.ok(entry, `member ${this.id} applies what it has not: ${this.applied.length} of ${this.disk.log.length}`);
      this.#world.rules.onCommitted(this, this.applied.length + 1);
      this.applied.push(entry);
      this.state.apply(entry, this.applied.length * ENTRY_LENGTH, this.isElectedLeader);
      if (entry.list !== undefined && !this.isElectedLeader) {
        this.step({ type: 'memberList', list: entry.list });
      }
      if (entry.term !== undefined && this.core.role !== ClusterRole.LEADER) {
        const logPosition = this.applied.length * ENTRY_LENGTH;
        this.step({ type: 'termReplayed', ...entry.term, logPosition, timestamp: 0n });
      }
    }
  }

  execute(action: ConsensusAction): boolean {
    if (!this.#hasCrashed && WRITES.has(action.type) && this.writesToCrash-- <= 0) {
      this.#hasCrashed = true;
      this.#world.crash(this.id);
    }
    if (this.#hasCrashed) {
      return false;
    }
    if (action.type === 'appendTerm' && this.writesToError-- <= 0) {
      this.writesToError = Infinity;
      throw DISK_FULL;
    }
    const { nowNs } = this.#world;
    this.#world.onAction(this, action);
    this.peers?.onAction(action);
    if (action.type === 'send') {
      return this.send(action.to, { ...action.message });
    }
    if (SYNCS.has(action.type) && this.syncNs > 0) {
      this.blockedUntilNs = Math.max(this.blockedUntilNs, nowNs) + this.syncNs;
    } else if (action.type === 'electionStateChanged' && action.to === ElectionState.INIT) {
      this.#procedures = [];
    }
    if (PROCEDURES.has(action.type) && (this.procedureNs > 0 || this.#procedures.length > 0)) {
      this.#procedures.push({ action, dueNs: nowNs + this.procedureNs });
    } else {
      this.#perform(action);
    }
    return true;
  }

  #perform(action: ConsensusAction): void {
    const { disk } = this;
    switch (action.type) {
      case 'setCommitPosition':
        if (this.isElectedLeader) {
          this.state.replicated.onCommitted(action.position);
          this.#applyTo(action.position / ENTRY_LENGTH);
        }
        break;
      case 'persistCandidateTerm':
        assert.ok(action.candidateTermId > disk.candidateTermId);
        disk.candidateTermId = action.candidateTermId;
        break;
      case 'appendTerm': {
        const { leadershipTermId, termBaseLogPosition } = action;
        assert.equal(action.recordingId, RECORDING_ID);
        disk.appendTerm({ leadershipTermId, termBaseLogPosition, logPosition: -1 });
        break;
      }
      case 'commitTerm':
        disk.commitTerm(action.leadershipTermId, action.logPosition);
        break;
      case 'removeTerm':
        disk.terms = disk.terms.filter(({ leadershipTermId }) => leadershipTermId !== action.leadershipTermId);
        break;
      case 'truncateLog':
        disk.log.length = action.newPosition / ENTRY_LENGTH;
        break;
      case 'prepareForNewLeadership':
        this.#prepare();
        break;
      case 'addLogPublication': {
        assert.equal(action.position, disk.log.length * ENTRY_LENGTH);
        this.publication = { sessionId: this.#world.nextUniqueId(), log: [...disk.log] };
        this.step({ type: 'logPublicationAdded', sessionId: this.publication.sessionId });
        break;
      }
      case 'joinLogAsLeader':
        assert.equal(action.logPosition, this.applied.length * ENTRY_LENGTH);
        assert.equal(action.logSessionId, this.publication!.sessionId);
        this.#startRecording();
        this.step({ type: 'joinedLogAsLeader', recordingId: RECORDING_ID });
        break;
      case 'appendNewLeadershipTermEvent': {
        const { leadershipTermId, termBaseLogPosition } = action;
        this.publication!.log.push({ id: `T${leadershipTermId}`, term: { leadershipTermId, termBaseLogPosition } });
        break;
      }
      case 'electionComplete':
        this.isElectedLeader = action.role === ClusterRole.LEADER;
        if (this.isElectedLeader) {
          this.state.sessions.prepareForNewTerm(action.isStartup);
        }
        break;
      case 'startReplay':
        assert.equal(action.position, this.applied.length * ENTRY_LENGTH);
        this.#replayStopIndex = action.stopPosition / ENTRY_LENGTH;
        break;
      case 'stopReplay':
        this.#replayStopIndex = -1;
        break;
      case 'startReplication': {
        const stopIndex = action.stopPosition / ENTRY_LENGTH;
        this.#replication = { leaderId: action.leaderMemberId, stopIndex, silentRounds: 0 };
        break;
      }
      case 'stopReplication':
        this.#replication = undefined;
        break;
      case 'addLogSubscription':
        this.#subscription = { sessionId: action.logSessionId, destinations: new Set([action.destination]) };
        if (action.destination === 'catchup') {
          this.step({ type: 'catchupEndpointResolved', endpoint: `u${this.id}` });
        }
        break;
      case 'addLogDestination':
        this.#awaitLiveLog(this.#world.roundsToReceive);
        break;
      case 'removeLogDestination':
        this.#subscription?.destinations.delete(action.destination);
        break;
      case 'closeLogSubscription':
        this.#closeSubscription();
        break;
      case 'joinLogAsFollower':
        assert.equal(action.joinPosition, disk.log.length * ENTRY_LENGTH, 'extends the recording where it ends');
        this.#isImageJoined = true;
        this.#startRecording();
        this.step({ type: 'joinedLogAsFollower', recordingId: RECORDING_ID });
        break;
      case 'startCatchupReplay':
        this.catchups.set(action.memberId, action.position / ENTRY_LENGTH);
        break;
      case 'stopCatchupReplay':
        this.catchups.delete(action.memberId);
        break;
      case 'terminateServices':
        this.tick.moduleState = ConsensusModuleState.TERMINATING;
        this.step({ type: 'servicesTerminated', logPosition: action.logPosition });
        break;
      case 'leaveCluster':
      case 'terminate':
        this.isTerminated = true;
        break;
      case 'appendMemberList': {
        const { log } = this.publication!;
        const { leadershipTermId } = this.core;
        const { origin, members } = action;
        const list = { leadershipTermId, logPosition: (log.length + 1) * ENTRY_LENGTH, origin, members };
        log.push({ id: `M${leadershipTermId}.${log.length}=${idsOf(list)}`, list });
        this.step({ type: 'memberList', list });
        break;
      }
      case 'pauseClients':
        this.step({ type: 'clientsPaused' });
        break;
    }
  }

  #searchLists(): void {
    for (const list of listsIn(this.disk.log.slice(this.applied.length))) {
      this.step({ type: 'memberList', list });
    }
  }

  #startRecording(): void {
    this.disk.hasRecording = true;
    this.#isRecording = true;
  }

  #closeSubscription(): void {
    this.#subscription = undefined;
    this.#image = undefined;
    this.#isImageAnnounced = false;
    this.#isImageJoined = false;
    this.#roundsToLiveLog = -1;
  }

  #prepare(): void {
    this.isElectedLeader = false;
    this.publication = undefined;
    this.catchups.clear();
    this.#isRecording = false;
    const logPosition = this.applied.length * ENTRY_LENGTH;
    this.#closeSubscription();
    this.state.sessions.clearAfter(logPosition, this.core.leadershipTermId);
    this.state.replicated.restoreUncommitted(logPosition);
    const appendPosition = this.disk.hasRecording ? this.disk.log.length * ENTRY_LENGTH : -1;
    this.#searchLists();
    this.step({ type: 'prepared', logPosition, appendPosition, terms: this.disk.terms });
  }
}
