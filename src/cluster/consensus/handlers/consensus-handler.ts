import { type ErrorHandler, messageOf, printable } from '../../../agrona/internal.ts';
import type { Header, Image } from '../../../client/internal.ts';
import { ClusterError, ClusterEvent, ConsensusModuleState, type SumsReport } from '../../protocol/mod.ts';
import type { ReadIndex } from '../clients/read-index.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { BacklogReport } from '../core/backlogs.ts';
import type { Change, ConsensusEvent } from '../core/events.ts';
import type { HealthReport } from '../core/health-reports.ts';
import { type MemberStamp, parseStamp } from '../core/member-stamp.ts';
import { type ConsensusMessage, senderOf } from '../core/messages.ts';
import type { LeaderCheck } from '../core/read-quorum.ts';
import type { ExtensionHost } from '../extension/extension-host.ts';
import type { FailureReport } from '../extension/failure-comparison.ts';
import { refineResponseChannel } from '../member/channels.ts';
import type { Compatibility } from '../member/compatibility.ts';
import type { Control } from '../member/control-requests.ts';
import type { MemberView } from '../member/member-view.ts';
import type { Roster } from '../member/roster.ts';
import type { StopNotice } from '../member/stop-notice.ts';
import type { StopSnapshot } from '../member/stop-snapshot.ts';
import type { Admission } from '../peers/admission.ts';
import type { BackupRequests } from '../peers/backup-requests.ts';
import type { BackupRequest, ConsensusListener, StandbySnapshot } from '../peers/consensus-adapter.ts';
import type { ConsensusEvents, LeaderContext } from '../peers/consensus-events.ts';
import { type MemberAddresses, mayBeMember } from '../peers/member-addresses.ts';
import type { SumsRelay } from '../peers/sums-relay.ts';

export interface ConsensusHandlerParts {
  readonly view: MemberView;
  readonly context: ConsensusModuleContext;
  readonly compatibility: Compatibility;
  readonly addresses: MemberAddresses;
  readonly admission: Admission;
  readonly sendStamp: (memberId: number) => void;
  readonly backups: BackupRequests;
  readonly roster: Roster;
  /** undefined when messages are not logged. */
  readonly events: ConsensusEvents | undefined;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
  readonly extension?: ExtensionHost | undefined;
  readonly reads?: ReadIndex;
  readonly sums?: SumsRelay;
  readonly stops?: StopSnapshot | undefined;
  readonly report: ErrorHandler;
}

/** Handles the messages of other members, backups and standbys. */
export class ConsensusHandler implements ConsensusListener {
  readonly #p: ConsensusHandlerParts;
  /** The application version of the last leader that was refused, so that it is reported only once. */
  #refusedAppVersion: number | undefined;
  readonly #stamps = new WeakMap<Image, MemberStamp>();

  constructor(parts: ConsensusHandlerParts) {
    this.#p = parts;
  }

  onConsensusMessage(message: ConsensusMessage, extra: number, { image }: Header, leader?: LeaderContext): void {
    const { addresses, admission, events, roster, sendStamp, step, view } = this.#p;
    const stamp = image && this.#stamps.get(image);
    if (message.type === 'hello') {
      // It may come from a member that is not known here yet.
      const hello = mayBeMember(image) ? admission.admit(message, stamp) : undefined;
      if (hello !== undefined) {
        step(hello);
      }
      return;
    }
    const sender = senderOf(message);
    if (
      image === undefined ||
      (sender !== undefined && sender === roster.invited?.id) ||
      !addresses.isHeard(sender, image)
    ) {
      return;
    }
    events?.onMessage(message, extra, leader);
    if (message.type === 'canvassPosition') {
      this.#p.stops?.onCanvass(message.followerMemberId);
    }
    if (message.type === 'canvassPosition' && stamp !== undefined && !view.isInElection) {
      // A member that has lost its storage waits for the followers to confirm their leader.
      sendStamp(message.followerMemberId);
    }
    const admitted = admission.admit(message, stamp);
    if (admitted !== undefined && (leader === undefined || this.#isCompatible(leader))) {
      step(admitted);
    }
  }

  onStamp(text: string, header: Header): void {
    const { addresses, admission, roster } = this.#p;
    const { image } = header;
    const stamp = parseStamp(text);
    if (stamp === undefined) {
      this.onMalformedConsensusMessage('its stamp is invalid', header);
    } else if (image !== undefined) {
      this.#stamps.set(image, stamp);
      if (roster.find(stamp.memberId) !== undefined && addresses.isHeard(stamp.memberId, image)) {
        admission.hear(stamp);
      }
    }
  }

  /**
   * Whether the application of a leader has a compatible version. If not, this member does not follow it; a later
   * leader may have a compatible one.
   */
  #isCompatible({ appVersion }: LeaderContext): boolean {
    const error = this.#p.compatibility.appVersionError(appVersion, 'log');
    if (error !== undefined && appVersion !== this.#refusedAppVersion) {
      this.#refusedAppVersion = appVersion;
      this.#p.report(
        new ClusterError(
          'APP_VERSION',
          `${error.message}: this member does not follow the leader; run the same appVersion on all members`,
        ),
      );
    }
    return error === undefined;
  }

  onBackupQuery(request: BackupRequest, version: number, logPosition: number | undefined): void {
    if (this.#canAnswer()) {
      this.#p.backups.onBackupQuery(this.#refined(request), version, logPosition);
    }
  }

  onHeartbeatRequest(request: BackupRequest): void {
    if (this.#canAnswer()) {
      this.#p.backups.onHeartbeatRequest(this.#refined(request));
    }
  }

  /** The default authorisation allows the machines of members, which could also send in the name of a member. */
  onChangeRequest(request: BackupRequest, change: Change | Control): void {
    const { addresses, backups, context } = this.#p;
    const { image } = request.header;
    const isStopping = change.type === 'control' && this.#p.view.state === ConsensusModuleState.TERMINATING;
    if ((isStopping || this.#canAnswer()) && image !== undefined) {
      backups.onChangeRequest(
        this.#refined(request),
        change,
        context.hasDefaultAuthorisation && addresses.isOfMemberHost(image),
      );
    }
  }

  onStandbySnapshot(request: BackupRequest, version: number, snapshots: readonly StandbySnapshot[]): void {
    if (this.#canAnswer()) {
      this.#p.backups.onStandbySnapshot(this.#refined(request), version, snapshots);
    }
  }

  onConsensusChallengeResponse(correlationId: bigint, encodedCredentials: Uint8Array, header: Header): void {
    this.#p.backups.onChallengeResponse(correlationId, encodedCredentials, header);
  }

  onLeaderCheck(check: LeaderCheck, { image }: Header): void {
    const { addresses, admission, reads } = this.#p;
    if (image && addresses.isHeard(check.memberId, image) && !admission.isRefused(this.#stamps.get(image))) {
      reads?.onLeaderCheck(check);
    }
  }

  onHealthReport(report: HealthReport | BacklogReport, header: Header): void {
    if (this.#isFromPeer(report.memberId, header)) {
      this.#p.step(report);
    }
  }

  onMemberSums(report: SumsReport, header: Header): void {
    if (this.#isFromPeer(report.memberId, header)) {
      this.#p.sums?.fromMember(report);
    }
  }

  onStopNotice(notice: StopNotice, header: Header): void {
    if (this.#isFromPeer(notice.memberId, header)) {
      this.#p.stops?.onNotice(notice);
    }
  }

  onExtensionFailures(report: FailureReport, header: Header): void {
    const { extension, roster, view } = this.#p;
    if (this.#isFromPeer(report.memberId, header) && roster.voters.some(({ id }) => id === report.memberId)) {
      extension?.health.comparison.onReport(report, view.nowNs);
    }
  }

  #isFromPeer(memberId: number, { image }: Header): boolean {
    const { addresses, admission, roster } = this.#p;
    const isPeer = roster.peers.some(({ id }) => id === memberId);
    return (
      image !== undefined &&
      isPeer &&
      addresses.isHeard(memberId, image) &&
      !admission.isRefused(this.#stamps.get(image))
    );
  }

  onMemberClock(memberId: number, epochMs: number, { image }: Header, trustedMs?: number): void {
    const { addresses, context, roster } = this.#p;
    const isVoter = roster.voters.some(({ id }) => id === memberId);
    if (image !== undefined && isVoter && addresses.isHeard(memberId, image)) {
      context.agreedClock?.hear(memberId, epochMs, trustedMs);
    }
  }

  onMalformedConsensusMessage(reason: unknown, header: Header): void {
    const why = messageOf(reason);
    this.#p.report(
      new ClusterEvent(
        `malformed message on the consensus channel from ${header.image?.sourceIdentity}: ${printable(why)}`,
      ),
    );
  }

  #canAnswer(): boolean {
    const { offersCopies, state } = this.#p.view;
    const { ACTIVE, SUSPENDED, SNAPSHOT } = ConsensusModuleState;
    return offersCopies && (state === ACTIVE || state === SUSPENDED || state === SNAPSHOT);
  }

  /**
   * Adds the configured parameters to a response channel. One that cannot be parsed stays unchanged: the attempt to
   * answer on it reports the error.
   */
  #refined(request: BackupRequest): BackupRequest {
    try {
      return { ...request, responseChannel: refineResponseChannel(request.responseChannel, this.#p.context) };
    } catch {
      return request;
    }
  }
}
