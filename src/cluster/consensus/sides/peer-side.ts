import { MILLISECOND_NS } from '../../../agrona/internal.ts';
import { formatUndoPoints, keptUndoPoints, timestampMs } from '../../files/mod.ts';
import { heldCallIn, NodeControlToggle } from '../../protocol/mod.ts';
import { encodeClusterMembers } from '../core/cluster-members.ts';
import { ConsensusHandler } from '../handlers/consensus-handler.ts';
import type { TermMarks } from '../log/term-marks.ts';
import { unitNs } from '../member/cluster-clock.ts';
import type { Compatibility } from '../member/compatibility.ts';
import type { MemberBase } from '../member/member-base.ts';
import type { StopSnapshot } from '../member/stop-snapshot.ts';
import { Admission } from '../peers/admission.ts';
import { BackupRequests } from '../peers/backup-requests.ts';
import { CatchupReplays } from '../peers/catchup-replays.ts';
import { ClockJumps } from '../peers/clock-jumps.ts';
import { ConsensusAdapter } from '../peers/consensus-adapter.ts';
import { ConsensusEvents } from '../peers/consensus-events.ts';
import { ConsensusPublisher } from '../peers/consensus-publisher.ts';
import { MemberAddresses } from '../peers/member-addresses.ts';
import { MemberClocks } from '../peers/member-clocks.ts';
import { MemberLinks } from '../peers/member-links.ts';
import { StampingPublisher } from '../peers/stamping-publisher.ts';
import type { Resources } from '../resources.ts';
import type { Services } from '../services/services.ts';
import type { MemberConnections } from '../start/member-connections.ts';
import type { ClientSide } from './client-side.ts';

/** The components of a member for the other members of the cluster, and for its backups. */
export class PeerSide {
  readonly admission: Admission;
  readonly links: MemberLinks;
  readonly consensus: ConsensusAdapter;
  readonly catchups: CatchupReplays;
  /** undefined unless the members agree on the cluster time. */
  readonly clocks: MemberClocks | undefined;
  readonly events: ConsensusEvents | undefined;
  readonly #base: MemberBase;
  readonly #resources: Resources;
  readonly addresses: MemberAddresses;
  readonly #stamping: StampingPublisher;
  readonly #jumps: ClockJumps;
  readonly #backups: BackupRequests;

  constructor(
    base: MemberBase & {
      readonly stops: StopSnapshot | undefined;
      readonly marks: TermMarks;
      readonly services: Pick<Services, 'unavailableReason'>;
    },
    resources: Resources,
    connections: MemberConnections,
    requests: ClientSide['requests'],
    compatibility: Compatibility,
  ) {
    const { changes, context, events, report, roster, step } = base;
    const { agreedClock, clock, members, platform } = context;
    const { aeron, counters, recordingLog } = resources;
    const memberId = context.thisMember.id;
    const admission = new Admission(base, resources);
    this.admission = admission;
    const publisher = new ConsensusPublisher({
      appVersion: context.appVersion,
      standIn: platform.standIn,
      time: () => clock.time(),
      backupTrailer: () =>
        JSON.stringify({
          ...admission.identity.record,
          proposal: undefined,
          generations: undefined,
          timeMs: Math.floor(Number(clock.time()) / (MILLISECOND_NS / unitNs(clock.timeUnit))),
          undoPoints: formatUndoPoints(keptUndoPoints(context, timestampMs(clock.time()))),
          backlogMs: counters.backlog.getPlain(),
          heldCall: heldCallIn(base.services.unavailableReason ?? ''),
          skippedCalls: context.directory.read('skipped-calls'),
          service: /"name": "([^"]+)"/.exec(context.directory.read('service.json') ?? '')?.[1],
          marks: base.marks.list,
          isPlain: context.directory.has('replay-results') || undefined,
        }),
    });
    this.#stamping = new StampingPublisher(publisher, admission, base.view);
    this.#base = base;
    this.#resources = resources;
    this.events = events === undefined ? undefined : new ConsensusEvents(events, memberId);
    this.links = new MemberLinks(aeron, this.#stamping, context, report);
    this.clocks =
      agreedClock === undefined
        ? undefined
        : new MemberClocks({
            clock: agreedClock,
            memberId,
            roster,
            links: this.links,
            difference: counters.clockDifference,
            report,
          });
    this.#jumps = new ClockJumps(base, this.clocks);
    this.catchups = new CatchupReplays(connections.archive, context, report, (followerId) =>
      step({ type: 'catchupReplayFailed', memberId: followerId }),
    );
    this.addresses = new MemberAddresses(members, memberId, platform.network, report);
    this.#backups = new BackupRequests({
      ...requests,
      serviceCount: context.serviceCount,
      clusterMembers: () => encodeClusterMembers(roster.voters),
      askForChange: (id, change) => {
        if (change.type !== 'control') {
          return changes.ask(id, change);
        }
        return change.action === 'CONFIRM_TIME' ? this.#jumps.confirm() : base.controls.ask(id, change.action);
      },
      commitPositionCounterId: counters.commitPosition.id,
      acceptStandbySnapshots: context.acceptStandbySnapshots,
      standbySnapshotNotificationProcessingDelayNs: context.standbySnapshotNotificationProcessingDelayNs,
      publisher,
      recordingLog,
      onStandbySnapshot: () => {
        counters.standbySnapshotCount?.incrementRelease();
        // With snapshots in the background, this member has taken its own at that position.
        if (!context.snapshotsInBackground) {
          const { NEUTRAL, REPLICATE_STANDBY_SNAPSHOT } = NodeControlToggle;
          counters.nodeControlToggle.compareAndSet(NEUTRAL, REPLICATE_STANDBY_SNAPSHOT);
        }
      },
    });
    this.consensus = new ConsensusAdapter(
      connections.consensusSubscription,
      new ConsensusHandler({
        ...base,
        events: this.events,
        compatibility,
        admission,
        sendStamp: (id) => this.#stamping.refresh(this.links.publicationTo(id), Number.POSITIVE_INFINITY),
        addresses: this.addresses,
        backups: this.#backups,
      }),
      base.report,
    );
    roster.watch(() => {
      const { invited, peers, voters } = roster;
      this.links.setMembers(invited === undefined ? peers : [...peers, invited]);
      this.addresses.setMembers([context.thisMember, ...peers]);
      agreedClock?.setMembers(voters.map(({ id }) => id));
    });
  }

  slowTick(nowNs: number): number {
    const { view } = this.#base;
    const { commitPosition } = this.#resources.counters;
    this.clocks?.poll(nowNs);
    this.#jumps.poll(nowNs);
    this.addresses.poll(nowNs);
    this.admission.poll(nowNs);
    for (const { id } of this.#base.roster.peers) {
      this.#stamping.refresh(this.links.publicationTo(id), nowNs);
    }
    let workCount = this.links.poll(nowNs) + this.catchups.poll();
    workCount += this.#backups.processStandbySnapshots(commitPosition.getPlain(), nowNs);
    if (view.offersCopies) {
      workCount += this.#backups.process(nowNs, view.leadershipTermId, view.leaderMemberId);
    }
    return workCount;
  }

  close(): void {
    this.links.close();
    this.consensus.close();
    this.#backups.close();
  }
}
