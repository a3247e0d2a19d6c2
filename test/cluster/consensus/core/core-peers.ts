import type { ConsensusAction } from '../../../../src/cluster/consensus/core/actions.ts';
import type { ClusterMember } from '../../../../src/cluster/consensus/core/cluster-member.ts';
import type { ConsensusConfig } from '../../../../src/cluster/consensus/core/core-state.ts';
import { REPORTS_PER_UNIT } from '../../../../src/cluster/consensus/core/health-reports.ts';
import { senderOf } from '../../../../src/cluster/consensus/core/messages.ts';
import { ReadQuorum, type Standing } from '../../../../src/cluster/consensus/core/read-quorum.ts';
import { Admission } from '../../../../src/cluster/consensus/peers/admission.ts';
import { MemberDirectory, type MemberFile } from '../../../../src/cluster/files/member-directory.ts';
import type { IdentityRecord } from '../../../../src/cluster/files/mod.ts';
import { ClusterRole, ElectionState } from '../../../../src/cluster/protocol/mod.ts';
import { nativePlatform } from '../../../../src/platform/native/mod.ts';
import type { Flight, Packet } from './core-network.ts';
import type { Disk, Node, NodeWorld } from './core-node.ts';

const STAMP_INTERVAL_NS = 1_000_000_000;
const READ_INTERVAL_NS = 50_000_000;

/** Side files in a map. */
class DiskDirectory extends MemberDirectory {
  readonly #texts: Disk['files'];

  constructor({ files }: Disk) {
    super(nativePlatform().files, 'unused');
    this.#texts = files;
  }

  override has(name: MemberFile): boolean {
    return this.#texts.has(name);
  }

  override read(name: MemberFile): string | undefined {
    return this.#texts.get(name)?.trim() || undefined;
  }

  override replace(name: MemberFile, text: string | undefined): void {
    if (text === undefined) {
      this.#texts.delete(name);
    } else {
      this.#texts.set(name, text);
    }
  }
}

/** What a consensus module adds to its core: the real rules for voting rights, health and reads, with their messages. */
export class Peers {
  readonly admission: Admission;
  readonly #node: Node;
  readonly #world: NodeWorld;
  readonly #reads: ReadQuorum;
  readonly #stamped = new Map<number, { readonly record: IdentityRecord; readonly timeNs: number }>();
  /** Called when the running round of reads is confirmed. */
  #answerRead: (() => void) | undefined;
  #nextReadNs = 0;
  #nextReportNs = 0;

  constructor(node: Node, world: NodeWorld, { leaderHeartbeatTimeoutNs, members }: ConsensusConfig) {
    const { core, disk, id } = node;
    const { membership } = core;
    this.#node = node;
    this.#world = world;
    const view = viewOf(node, world);
    const roster = {
      get voters() {
        return membership.voters;
      },
      get peers() {
        return membership.peers;
      },
      get hasChanged() {
        return membership.latest !== undefined;
      },
      get invited() {
        return membership.newcomer?.isAdmitted === false ? membership.newcomer.member : undefined;
      },
      find: (other: number): ClusterMember | undefined => membership.find(other),
    };
    const context = {
      clusterDir: `m${id}`,
      directory: new DiskDirectory(disk),
      leaderHeartbeatTimeoutNs,
      members,
      platform: { random: { nextInt32: () => world.nextUniqueId() } },
      thisMember: membership.find(id)!,
    };
    this.admission = new Admission(
      { context, roster, view, report: () => {} },
      {
        counters: { commitPosition: { getPlain: () => core.commitPosition } },
        nodeState: {
          candidateTermId: () => disk.candidateTermId,
          commitPosition: () => disk.commitPosition,
          setCommitPosition: (position) => Object.assign(disk, { commitPosition: position }),
        },
        recordingLog: {
          get entries() {
            return disk.terms;
          },
          findLastTerm: () => disk.terms.at(-1),
        },
      },
    );
    this.admission.onFilesOpened();
    this.#reads = new ReadQuorum(view);
  }

  /** Like `StampingPublisher`. */
  send(to: number, packet: Packet): boolean {
    const { admission } = this;
    const { record } = admission.identity;
    const isFrequent = ['appendPosition', 'commitPosition', 'healthReport', 'leaderCheck'].includes(packet.type);
    const last = this.#stamped.get(to);
    if (isFrequent && last?.record === record && this.#world.nowNs - last.timeNs < STAMP_INTERVAL_NS) {
      return this.#world.send(this.#node.id, to, packet);
    }
    const isSent = this.#world.send(this.#node.id, to, packet, admission.stamp);
    if (isSent) {
      this.#stamped.set(to, { record, timeNs: this.#world.nowNs });
    }
    return isSent;
  }

  /** Like `ConsensusHandler`. */
  receive({ packet, stamp, stream }: Flight): void {
    const { admission } = this;
    const node = this.#node;
    const isKnown = node.core.membership.find(stream.from) !== undefined;
    stream.stamp = stamp ?? stream.stamp;
    if (stamp !== undefined && isKnown) {
      admission.hear(stamp);
    }
    if (packet.type === 'healthReport' || packet.type === 'leaderCheck' || packet.type === 'stamp') {
      const isHeard = isKnown && !admission.isRefused(stream.stamp);
      if (isHeard && packet.type === 'healthReport') {
        node.step(packet);
      } else if (isHeard && packet.type === 'leaderCheck' && this.#reads.onCheck(packet)) {
        this.#sendCheck(stream.from, packet.round);
      }
    } else if (isKnown || packet.type === 'hello' || senderOf(packet) === undefined) {
      if (packet.type === 'canvassPosition' && !node.core.isInElection) {
        this.send(stream.from, { type: 'stamp' });
      }
      const admitted = admission.admit(packet, stream.stamp);
      if (admitted !== undefined) {
        node.step(admitted);
      }
    }
  }

  /** Like `ActionPerformer`. */
  onAction(action: ConsensusAction): void {
    const { admission } = this;
    const { disk } = this.#node;
    if (action.type === 'setCommitPosition') {
      disk.commitPosition = Math.max(disk.commitPosition, action.position);
    } else if (action.type === 'appendNewLeadershipTermEvent') {
      admission.onQuorumJoined();
    } else if (action.type === 'electionStarted') {
      this.#answerRead = undefined;
      if (action.isNodeStartup) {
        admission.onFirstElection(action.appendPosition);
      }
    } else if (action.type === 'electionStateChanged' && action.to === ElectionState.LEADER_LOG_REPLICATION) {
      admission.onBallotWon();
    } else if (action.type === 'electionStateChanged' && action.to === ElectionState.CLOSED) {
      admission.onCaughtUp(action.logPosition);
    }
  }

  /** Called in each round. */
  poll(): void {
    this.admission.poll(this.#world.nowNs);
    this.#checkHealth();
    if (this.#node.isLeading) {
      this.#read();
    }
  }

  #checkHealth(): void {
    const { health, membership } = this.#node.core;
    const { nowNs } = this.#world;
    this.#node.checkHealth(this.admission.right.obstacle === undefined);
    if (nowNs >= this.#nextReportNs) {
      this.#nextReportNs = nowNs + health.reports.unitNs / REPORTS_PER_UNIT;
      for (const { id } of membership.peers) {
        this.send(id, health.report);
      }
    }
  }

  /** A leader always has a read that waits for the next round. */
  #read(): void {
    const { core } = this.#node;
    const reads = this.#reads;
    if (this.#answerRead !== undefined && reads.isConfirmed(core.membership.voters)) {
      this.#answerRead();
      this.#answerRead = undefined;
    }
    if (this.#world.nowNs < this.#nextReadNs) {
      return;
    }
    this.#nextReadNs = this.#world.nowNs + READ_INTERVAL_NS;
    if (this.#answerRead === undefined) {
      this.#answerRead = this.#world.rules.onRead(this.#node);
      reads.begin();
    }
    for (const voter of core.membership.voters) {
      if (!reads.hasEchoed(voter.id)) {
        this.#sendCheck(voter.id, reads.round);
      }
    }
  }

  #sendCheck(to: number, round: number): void {
    const { core, id } = this.#node;
    this.send(to, { type: 'leaderCheck', leadershipTermId: core.leadershipTermId, round, memberId: id });
  }
}

function viewOf({ core, id }: Node, world: NodeWorld): Standing & { readonly nowNs: number } {
  return {
    memberId: id,
    get nowNs() {
      return world.nowNs;
    },
    get isLeader() {
      return core.role === ClusterRole.LEADER;
    },
    get isInElection() {
      return core.isInElection;
    },
    get leadershipTermId() {
      return core.leadershipTermId;
    },
    get leaderMemberId() {
      return core.leaderMemberId;
    },
  };
}
