import {
  AtomicBuffer,
  type AtomicCounter,
  CountersDescriptor,
  MILLISECOND_NS,
  machineClock,
  NULL_VALUE,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { Aeron, Image } from '../../client/internal.ts';
import type { Clock } from '../../platform/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import {
  asyncAddClusterCounter,
  ClusterEvent,
  ConsensusModuleState,
  HEALTH_REASONS,
  REASON_LABEL,
  UNHEALTHY_TYPE_ID,
} from '../protocol/mod.ts';
import type { LimitMonitor } from './clients/limit-monitor.ts';
import { type BacklogCheck, NORMAL_BACKLOG_NS } from './core/backlogs.ts';
import type { Ailment, HealthCheck } from './core/health.ts';
import { REPORTS_PER_UNIT, Redirects } from './core/health-reports.ts';
import type { ExtensionHost } from './extension/extension-host.ts';
import type { MemberBase } from './member/member-base.ts';
import type { MemberCore } from './member/member-core.ts';
import type { SelfRepair } from './member/self-repair.ts';
import {
  BACKLOG_REPORT_LENGTH,
  encodeBacklogReport,
  encodeHealthReport,
  HEALTH_REPORT_LENGTH,
} from './peers/health-codec.ts';
import { IngressProbe } from './peers/ingress-probe.ts';
import type { ClientSide } from './sides/client-side.ts';
import type { LogSide } from './sides/log-side.ts';
import type { PeerSide } from './sides/peer-side.ts';

/** In bytes. The rest of the label is for the name of the counter. */
const MAX_LABEL_REASON_LENGTH = CountersDescriptor.MAX_LABEL_LENGTH - 64;

interface HealthMonitorParts extends MemberBase {
  readonly aeron: Aeron;
  readonly backlogCounter: AtomicCounter;
  readonly limits: LimitMonitor;
  readonly core: MemberCore;
  readonly extension: ExtensionHost | undefined;
  readonly clients: ClientSide;
  readonly logSide: LogSide;
  readonly peers: PeerSide;
  readonly repair: SelfRepair;
}

/** Passes the measurements of this member to the core, and publishes the verdict to peers, operators and clients. */
export class HealthMonitor {
  readonly #p: HealthMonitorParts;
  readonly #clock: Clock;
  readonly #buffer = AtomicBuffer.allocate(Math.max(HEALTH_REPORT_LENGTH, BACKLOG_REPORT_LENGTH));
  readonly #check: HealthCheck = {
    type: 'healthCheck',
    elapsedNs: 0,
    servicePosition: NULL_VALUE,
    isServiceUnavailable: false,
    isDamaged: false,
    canVote: false,
    receivedPosition: NULL_VALUE,
    redirects: Redirects.NONE,
    lacksClients: false,
    isProbeUnanswered: false,
  };
  readonly #backlog: BacklogCheck = { type: 'backlogCheck', backlogNs: 0, nsPerByte: 0 };
  readonly #probe: IngressProbe;
  /** The live log of a follower, and the counter of its received position. */
  #image: Image | undefined;
  #receivedCounterId = NULL_VALUE;
  #reportedBacklogNs = 0;
  #checkedNs: number | undefined;
  #nextReportNs = Number.NEGATIVE_INFINITY;
  #nextNoticeNs = Number.NEGATIVE_INFINITY;
  #reason: string | undefined;
  #counterRegistrationId: number | undefined;

  constructor(parts: HealthMonitorParts) {
    const { context } = parts;
    this.#p = parts;
    this.#clock = machineClock(context.platform.clock);
    this.#probe = new IngressProbe(parts.aeron, context.ingressStreamId);
  }

  /** Call this about every 10 ms. */
  poll(): void {
    const { clients, core, logSide, peers, repair, roster } = this.#p;
    const { health } = core;
    const nowNs = this.#clock.nanoTime();
    const serviceReason = logSide.services.unavailableReason ?? this.#p.extension?.health.reason;
    this.#check.elapsedNs = nowNs - (this.#checkedNs ?? nowNs);
    this.#check.servicePosition =
      core.isInElection || logSide.services.joinedLog === undefined ? NULL_VALUE : logSide.serviceLog.position;
    this.#check.isServiceUnavailable = serviceReason !== undefined;
    repair.poll(nowNs);
    this.#check.isDamaged = repair.isDamaged;
    this.#check.canVote = peers.admission.right.obstacle === undefined;
    this.#check.receivedPosition = this.#receivedPosition();
    const doubted = roster.peers.find(({ id }) => id === health.doubtedLeaderId);
    this.#check.isProbeUnanswered = this.#probe.poll(doubted?.endpoints.ingress);
    this.#checkedNs = nowNs;
    core.step(this.#check);
    this.#checkBacklog();
    this.#p.limits.poll(nowNs);

    const { ailment } = health;
    const reason = ailment === 'unavailable service' ? serviceReason : ailment && HEALTH_REASONS[ailment];
    if (reason !== this.#reason || nowNs >= this.#nextReportNs) {
      // At the same times as the status messages of the driver, so that peers wake once for both.
      const intervalNs = health.reports.unitNs / REPORTS_PER_UNIT;
      this.#nextReportNs = (Math.floor(nowNs / intervalNs) + 1) * intervalNs;
      this.#tellPeers();
      this.#checkClients();
    }
    if (reason !== this.#reason) {
      this.#tellOperators(ailment, reason);
    }
    if (health.isUnavailable && core.isLeader && !core.isInElection && nowNs >= this.#nextNoticeNs) {
      this.#nextNoticeNs = nowNs + SECOND_NS / 2;
      clients.tellUnavailable(`the leader, member ${core.memberId}, cannot serve: ${reason}`);
    }
    logSide.offers?.poll(this.#check.servicePosition);
  }

  /** Removes the counter. */
  close(): void {
    if (this.#counterRegistrationId !== undefined) {
      this.#p.aeron.asyncRemoveCounter(this.#counterRegistrationId);
      this.#counterRegistrationId = undefined;
    }
  }

  #receivedPosition(): number {
    const { aeron, logSide } = this.#p;
    const { countersReader } = aeron;
    const { image } = logSide.log.adapter;
    if (image === undefined || image.isClosed) {
      return NULL_VALUE;
    }
    if (image !== this.#image) {
      this.#image = image;
      const typeId = AeronCounters.DRIVER_RECEIVER_POS_TYPE_ID;
      this.#receivedCounterId = countersReader.findByTypeIdAndRegistrationId(typeId, image.correlationId);
    }
    return this.#receivedCounterId < 0 ? NULL_VALUE : countersReader.getCounterValue(this.#receivedCounterId);
  }

  /** Sessions from the machines of the members prove nothing: a firewall may close the port to all others. */
  #checkClients(): void {
    const { clients, core, peers } = this.#p;
    const { nowNs } = core;
    const sinceNs = nowNs - core.health.reports.unitNs;
    this.#check.redirects = core.isLeader ? Redirects.NONE : clients.arrivals.redirects(nowNs);
    this.#check.lacksClients =
      core.isLeader &&
      core.state === ConsensusModuleState.ACTIVE &&
      !clients.arrivals.hasRequest(nowNs) &&
      !clients.sessions.table.sessions.some(
        ({ ingress, timeOfLastActivityNs }) =>
          timeOfLastActivityNs > sinceNs && !peers.addresses.isMemberHost(ingress.sourceIdentity),
      );
  }

  #checkBacklog(): void {
    const { backlogCounter, core, logSide } = this.#p;
    this.#backlog.backlogNs = logSide.serviceLog.backlogNs;
    this.#backlog.nsPerByte = logSide.backlog.nsOf(1);
    backlogCounter.setRelease(Math.round(this.#backlog.backlogNs / MILLISECOND_NS));
    core.step(this.#backlog);
  }

  #tellPeers(): void {
    const { core, logSide } = this.#p;
    encodeHealthReport(this.#buffer, core.health.report);
    this.#offer(HEALTH_REPORT_LENGTH);
    const { backlogNs } = this.#backlog;
    if (Math.max(backlogNs, this.#reportedBacklogNs) > NORMAL_BACKLOG_NS) {
      this.#reportedBacklogNs = backlogNs;
      const servicePosition = logSide.serviceLog.position;
      encodeBacklogReport(this.#buffer, { memberId: core.memberId, servicePosition, backlogNs });
      this.#offer(BACKLOG_REPORT_LENGTH);
    }
  }

  #offer(length: number): void {
    const { peers, roster } = this.#p;
    for (const { id } of roster.peers) {
      peers.links.offer(id, this.#buffer, length);
    }
  }

  #tellOperators(ailment: Ailment | undefined, reason: string | undefined): void {
    const { aeron, context, report } = this.#p;
    this.#reason = reason;
    this.close();
    if (reason === undefined) {
      return;
    }
    const { read } = new TextEncoder().encodeInto(reason, new Uint8Array(MAX_LABEL_REASON_LENGTH));
    const suffix = REASON_LABEL + reason.slice(0, read);
    const name = 'Cluster member unhealthy';
    this.#counterRegistrationId = asyncAddClusterCounter(aeron, UNHEALTHY_TYPE_ID, name, context.clusterId, suffix);
    // `DiskRoom` and services log their own problems, in more detail.
    if (ailment !== 'full disk' && ailment !== 'unavailable service') {
      report(new ClusterEvent(`this member is unhealthy: ${reason}`));
    }
  }
}
