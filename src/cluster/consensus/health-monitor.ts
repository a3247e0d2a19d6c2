import {
  AtomicBuffer,
  type AtomicCounter,
  CountersDescriptor,
  MILLISECOND_NS,
  machineClock,
  NULL_VALUE,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { Aeron } from '../../client/internal.ts';
import type { Clock } from '../../platform/mod.ts';
import {
  asyncAddClusterCounter,
  ClusterEvent,
  HEALTH_REASONS,
  REASON_LABEL,
  UNHEALTHY_TYPE_ID,
} from '../protocol/mod.ts';
import { type BacklogCheck, NORMAL_BACKLOG_NS } from './core/backlogs.ts';
import type { Ailment, HealthCheck } from './core/health.ts';
import { REPORTS_PER_UNIT } from './core/health-reports.ts';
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
import type { ClientSide } from './sides/client-side.ts';
import type { LogSide } from './sides/log-side.ts';
import type { PeerSide } from './sides/peer-side.ts';

/** In bytes. The rest of the label is for the name of the counter. */
const MAX_LABEL_REASON_LENGTH = CountersDescriptor.MAX_LABEL_LENGTH - 64;

interface HealthMonitorParts extends MemberBase {
  readonly aeron: Aeron;
  readonly backlogCounter: AtomicCounter;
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
  };
  readonly #backlog: BacklogCheck = { type: 'backlogCheck', backlogNs: 0, nsPerByte: 0 };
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
  }

  /** Call this about every 10 ms. */
  poll(): void {
    const { clients, core, logSide, peers, repair } = this.#p;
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
    this.#checkedNs = nowNs;
    core.step(this.#check);
    this.#checkBacklog();

    const { ailment } = health;
    const reason = ailment === 'unavailable service' ? serviceReason : ailment && HEALTH_REASONS[ailment];
    if (reason !== this.#reason || nowNs >= this.#nextReportNs) {
      // At the same times as the status messages of the driver, so that peers wake once for both.
      const intervalNs = health.reports.unitNs / REPORTS_PER_UNIT;
      this.#nextReportNs = (Math.floor(nowNs / intervalNs) + 1) * intervalNs;
      this.#tellPeers();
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
