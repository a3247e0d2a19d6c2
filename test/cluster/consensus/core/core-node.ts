import assert from 'node:assert/strict';
import type { ActionExecutor } from '../../../../src/cluster/consensus/core/action-queue.ts';
import type { ConsensusAction, LogDestination } from '../../../../src/cluster/consensus/core/actions.ts';
import { parseClusterMembers } from '../../../../src/cluster/consensus/core/cluster-members.ts';
import { ConsensusCore } from '../../../../src/cluster/consensus/core/consensus-core.ts';
import type { ConsensusConfig } from '../../../../src/cluster/consensus/core/core-state.ts';
import type { ConsensusEvent, Tick } from '../../../../src/cluster/consensus/core/events.ts';
import type { ConsensusMessage } from '../../../../src/cluster/consensus/core/messages.ts';
import type { TermEntry } from '../../../../src/cluster/consensus/core/term-log.ts';
import { ClusterRole, ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import { ENTRY_LENGTH, endpointsOf, idsOf, type LogEntry, listsIn } from './log-entry.ts';
import { MemberState } from './member-state.ts';

/** How many entries are sent, applied or replayed in one round. */
const ENTRIES_A_ROUND = 3;
/** How many rounds an image stays without a sender. */
const IMAGE_LIVENESS_ROUNDS = 100;
const RECORDING_ID = 7;

/** The files of a member, which survive a crash. */
export class Disk {
  log: LogEntry[] = [];
  hasRecording = false;
  terms: TermEntry[] = [];
  candidateTermId = -1;
  snapshot: { readonly leadershipTermId: number; readonly applied: readonly LogEntry[] } | undefined = undefined;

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
  isRunning(id: number): boolean;
  areLinked(a: number, b: number): boolean;
  /** Sends a message. Returns whether that was possible. */
  send(from: number, to: number, message: ConsensusMessage): boolean;
  onAction(node: Node, action: ConsensusAction): void;
  onApplied(node: Node, index: number, entry: LogEntry): void;
  /** A leader that serves clients has committed the log up to this index. */
  onCommitted(node: Node, log: readonly LogEntry[], index: number): void;
  nextSessionId(): number;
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
  isTerminated = false;
  /** Whether the archive records nothing for now. */
  isRecordingStalled = false;
  /** Whether the archive cannot read what it has recorded. */
  isRecordingDamaged = false;
  isElectedLeader = false;
  publication: { readonly sessionId: number; readonly log: LogEntry[] } | undefined = undefined;
  /** The members to which this leader replays its log, and the next index for each. */
  readonly catchups = new Map<number, number>();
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
  }

  step(event: ConsensusEvent): void {
    if (!this.isTerminated) {
      this.core.step(this.#world.nowNs, event);
      this.core.perform(this);
    }
  }

  /** Runs one round of the duty cycle. */
  doWork(): void {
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
    return this.isElectedLeader && !this.core.isInElection;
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
    const source = leader !== undefined && this.#world.areLinked(leader.id, this.id) ? leader : undefined;
    const from = source === undefined ? undefined : this.#availableFrom(source, subscription.destinations);
    if (this.#image === undefined) {
      if (from !== undefined) {
        this.#image = { joinIndex: from, entries: [], silentRounds: 0 };
      }
    } else {
      this.#fill(this.#image, source, from);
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

  #availableFrom(leader: Node, destinations: ReadonlySet<LogDestination>): number | undefined {
    const replayed = destinations.has('catchup') ? leader.catchups.get(this.id) : undefined;
    const isReceiver = leader.core.membership.logReceivers.some(({ id }) => id === this.id);
    const live = isReceiver && destinations.has('live') ? leader.publication!.log.length : undefined;
    return replayed ?? live;
  }

  #fill(image: LogImage, source: Node | undefined, from: number | undefined): void {
    if (source === undefined) {
      image.silentRounds++;
      return;
    }
    if (from === undefined) {
      // The leader has ended its replay, and an image ends with the last of its sources.
      image.silentRounds = IMAGE_LIVENESS_ROUNDS;
      return;
    }
    image.silentRounds = 0;
    const next = image.joinIndex + image.entries.length;
    image.entries.push(...source.publication!.log.slice(next, next + ENTRIES_A_ROUND));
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
    } else if (image.silentRounds >= IMAGE_LIVENESS_ROUNDS) {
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
    if (leader === undefined || leader.isTerminated || !this.#world.areLinked(leaderId, this.id)) {
      if (++replication.silentRounds >= IMAGE_LIVENESS_ROUNDS) {
        this.step({ type: 'failed', reason: 'replication failed' });
      }
      return;
    }
    const from = this.disk.log.length;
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
    while (this.applied.length < index) {
      const entry = this.disk.log[this.applied.length];
      assert.ok(entry, `member ${this.id} applies what it has not: ${this.applied.length} of ${this.disk.log.length}`);
      this.#world.onApplied(this, this.applied.length, entry);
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
    this.#world.onAction(this, action);
    const { disk } = this;
    switch (action.type) {
      case 'send':
        return this.#world.send(this.id, action.to, { ...action.message });
      case 'setCommitPosition':
        if (this.isElectedLeader) {
          this.#world.onCommitted(this, this.publication!.log, action.position / ENTRY_LENGTH);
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
        this.publication = { sessionId: this.#world.nextSessionId(), log: [...disk.log] };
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
        this.#subscription!.destinations.delete(action.destination);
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
    return true;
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
    this.step({ type: 'prepared', logPosition, appendPosition });
  }
}
