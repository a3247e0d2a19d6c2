import assert from 'node:assert/strict';
import type { ActionOf, ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import { compareLog } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import type { ConsensusEvent } from '../../../../src/cluster/consensus/core/events.ts';
import {
  type CanvassPosition,
  type ConsensusMessage,
  MAX_MISSED_TERMS,
  newestTermOf,
} from '../../../../src/cluster/consensus/core/messages.ts';
import { ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import type { Disk, Node } from './core-node.ts';
import type { CoreWorld } from './core-world.ts';
import { ENTRY_LENGTH, type LogEntry } from './log-entry.ts';

/**
 * Watches all members, and fails at the action that breaks one of Raft's rules. That is usually long before an entry is lost,
 * which takes several more faults.
 */
export class RaftRules {
  /** The entries that any member has committed, or announced as committed. */
  readonly committed: LogEntry[] = [];
  /** False for tests in which a member breaks the rules of elections, as Java's do. Commits must still agree. */
  isStrict = true;
  /** The earliest term in which each of them was committed. */
  readonly #commitTermIds: number[] = [];
  /** The winner of each term, with its log at that time. */
  readonly #winners = new Map<number, { readonly id: number; readonly log: readonly LogEntry[] }>();
  /** The last vote for a candidate that each disk has stored. */
  readonly #votes = new WeakMap<Disk, { readonly termId: number; readonly candidateId: number }>();
  /** The term that each member has last won or followed. */
  readonly #termIds = new WeakMap<Node, number>();
  /** The number of entries of each member that are known to be the committed ones. */
  readonly #checked = new WeakMap<Node, number>();
  /** The log on the last disk that each member has lost. A leader may still count what it reported. */
  readonly #lostLogs = new Map<number, readonly LogEntry[]>();
  readonly #world: CoreWorld;

  constructor(world: CoreWorld) {
    this.#world = world;
  }

  onAction(node: Node, action: ConsensusAction): void {
    switch (action.type) {
      case 'send':
        this.#onSend(node, action);
        break;
      case 'electionStateChanged':
        this.#onState(node, action);
        break;
      case 'setCommitPosition':
        this.onCommitted(node, action.position / ENTRY_LENGTH);
        break;
      case 'truncateLog':
        this.#onTruncation(node, action.newPosition / ENTRY_LENGTH);
        break;
    }
  }

  /** Called when a member has taken an event, before its actions. A newer term must have ended its part in an older one. */
  onStep(node: Node, event: ConsensusEvent): void {
    const { core, id } = node;
    const termId = this.#termIds.get(node) ?? Infinity;
    const isNewer = (other: number) => other > termId && newestTermOf(event as ConsensusMessage) < MAX_MISSED_TERMS;
    // A quorum that complains about a leader ignores its claims, which is no worse than losing them.
    const isHeard = (senderId: number) => senderId !== id && !core.health.rejects(senderId);
    if (
      (event.type === 'requestVote' && isHeard(event.candidateMemberId) && isNewer(event.candidateTermId)) ||
      (event.type === 'commitPosition' && isHeard(event.leaderMemberId) && isNewer(event.leadershipTermId)) ||
      (event.type === 'canvassPosition' && isNewer(event.logLeadershipTermId) && this.#isWinnerFor(node, event))
    ) {
      assert.ok(
        core.followedMemberId === -1,
        `member ${id} stays in term ${termId} after a ${event.type} of a newer one`,
      );
    }
  }

  /** A complete leader does not yield to a newer log, which may be of another cluster. */
  #isWinnerFor({ core, id }: Node, { followerMemberId, isNonVoter }: CanvassPosition): boolean {
    const isOfVoter = isNonVoter !== true && core.membership.voters.some((each) => each.id === followerMemberId);
    return isOfVoter && core.isInElection && core.followedMemberId === id;
  }

  onDiskLost(id: number, { log }: Disk): void {
    this.#lostLogs.set(id, log);
  }

  /** Called when a read arrives at a leader. Returns the function to call when it is answered. */
  onRead({ id, publication }: Node): () => void {
    const [seen, needed] = [publication!.log.length, this.committed.length];
    return () => assert.ok(seen >= needed, `leader ${id} answers a read without entry ${seen}, which was committed`);
  }

  /** Called when a member treats the first entries of its log as committed. */
  onCommitted(node: Node, count: number): void {
    const { disk, id } = node;
    const termId = this.#termIds.get(node) ?? -1;
    for (let index = this.#checked.get(node) ?? 0; index < count; index++) {
      const entry = disk.log[index];
      assert.ok(entry !== undefined, `member ${id} commits entry ${index}, which it has not recorded`);
      this.committed[index] ??= entry;
      assert.ok(this.#has(disk.log, index), `member ${id} commits another entry at ${index} than was committed`);
      if (termId < (this.#commitTermIds[index] ?? Infinity)) {
        this.#onFirstCommit(node, index, termId);
      }
      this.#checked.set(node, index + 1);
    }
  }

  #onSend(node: Node, { message, to }: ActionOf<'send'>): void {
    if (message.type === 'vote' && message.vote) {
      this.#onVote(node, message.candidateTermId, to);
    } else if (message.type === 'newLeadershipTerm') {
      assert.equal(message.logSessionId, node.logSessionId, `member ${node.id} announces the log of another leader`);
      this.onCommitted(node, message.commitPosition / ENTRY_LENGTH);
    } else if (message.type === 'commitPosition' && !this.#world.staticIds.has(to)) {
      this.onCommitted(node, message.logPosition / ENTRY_LENGTH);
    }
  }

  #onState(node: Node, { candidateTermId, leaderMemberId, leadershipTermId, to }: ActionOf<'electionStateChanged'>) {
    if (to === ElectionState.CANDIDATE_BALLOT) {
      this.#onVote(node, candidateTermId, node.id);
    } else if (to === ElectionState.LEADER_LOG_REPLICATION) {
      this.#onWin(node, leadershipTermId);
    } else if (to === ElectionState.FOLLOWER_LOG_REPLICATION || to === ElectionState.FOLLOWER_REPLAY) {
      const votedTermId = this.#votes.get(node.disk)?.termId ?? -1;
      this.#holdIfStrict(
        leadershipTermId >= votedTermId || this.#world.staticIds.has(leaderMemberId),
        `member ${node.id} follows the leader of term ${leadershipTermId} after its vote in term ${votedTermId}`,
      );
      this.#termIds.set(node, leadershipTermId);
    }
  }

  #onVote({ disk, id }: Node, termId: number, candidateId: number): void {
    const last = this.#votes.get(disk) ?? { termId: -1, candidateId };
    const isRepeated = termId === last.termId && candidateId === last.candidateId;
    this.#holdIfStrict(termId > last.termId || isRepeated, `member ${id} votes again in term ${termId}`);
    assert.ok(termId <= disk.candidateTermId, `member ${id} votes in term ${termId} before that is on its disk`);
    this.#votes.set(disk, { termId, candidateId });
  }

  #onWin(node: Node, termId: number): void {
    const { disk, id } = node;
    assert.ok(!this.#winners.has(termId), `member ${id} is the second leader of term ${termId}`);
    const lacking = this.#commitTermIds.findIndex((each, index) => each < termId && !this.#has(disk.log, index));
    this.#holdIfStrict(lacking < 0, `member ${id} wins term ${termId} without entry ${lacking}, which is committed`);
    this.#winners.set(termId, { id, log: [...disk.log] });
    this.#termIds.set(node, termId);
  }

  /** Called when no leader has committed an entry in this term or an earlier one yet. */
  #onFirstCommit(node: Node, index: number, termId: number): void {
    const { disks } = this.#world;
    const commits = `member ${node.id} commits entry ${index} in term ${termId}`;
    this.#commitTermIds[index] = termId;
    assert.ok(this.#winners.get(termId)?.id === node.id, `${commits} without the word of its leader`);
    const voters = this.#world.votersOf(node.publication?.log ?? node.disk.log);
    const owners = voters.filter((id) => this.#has(disks[id]!.log, index) || this.#has(this.#lostLogs.get(id), index));
    this.#holdIfStrict(owners.length > voters.length / 2, `${commits} without a quorum`);
    for (const [laterTermId, { log }] of this.#winners) {
      this.#holdIfStrict(
        laterTermId <= termId || this.#has(log, index),
        `${commits}, which the winner of a later term lacks`,
      );
    }
    const rival = disks.findIndex((disk) => !this.#has(disk.log, index) && this.#couldWin(disk));
    this.#holdIfStrict(rival < 0, `${commits}, although member ${rival} lacks it and could be elected`);
  }

  /** Whether a quorum has no better log. Members that have lost their data do not vote. */
  #couldWin(own: Disk): boolean {
    const world = this.#world;
    const members = world.votersOf(own.log);
    const voters = members.filter((id) => {
      const { lastTermId, log } = world.disks[id]!;
      return world.hasData(id) && compareLog(lastTermId, log.length, own.lastTermId, own.log.length) <= 0;
    });
    return voters.length > members.length / 2;
  }

  /** A log that has not entered the term of a commit was not counted for it. It may drop the entry, and copy it again. */
  #onTruncation({ disk, id }: Node, count: number): void {
    const isCommitted = this.#has(disk.log, count) && disk.lastTermId >= this.#commitTermIds[count]!;
    assert.ok(!isCommitted, `member ${id} truncates entry ${count}, which is committed`);
  }

  #holdIfStrict(isTrue: boolean, message: string): void {
    assert.ok(isTrue || !this.isStrict, message);
  }

  /** Whether a log has the committed entry at an index. */
  #has(log: readonly LogEntry[] | undefined, index: number): boolean {
    return index < this.committed.length && log?.[index] === this.committed[index];
  }
}
