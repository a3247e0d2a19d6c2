import { type AtomicBuffer, MILLISECOND_NS, NULL_VALUE } from '../../../agrona/internal.ts';
import {
  BooleanType,
  type MemberBacklogDecoder,
  MemberBacklogEncoder,
  type MemberHealthDecoder,
  MemberHealthEncoder,
  MessageHeaderEncoder,
} from '../../codecs/mod.ts';
import type { BacklogReport } from '../core/backlogs.ts';
import type { HealthReport } from '../core/health-reports.ts';

export const HEALTH_REPORT_LENGTH: number = MessageHeaderEncoder.ENCODED_LENGTH + MemberHealthEncoder.BLOCK_LENGTH;
export const BACKLOG_REPORT_LENGTH: number = MessageHeaderEncoder.ENCODED_LENGTH + MemberBacklogEncoder.BLOCK_LENGTH;

export function encodeHealthReport(buffer: AtomicBuffer, report: HealthReport): void {
  new MemberHealthEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .logPosition(report.logPosition)
    .memberId(report.memberId)
    .fitness(report.fitness)
    .suspectId(report.suspectId)
    .diskDelayMs(toInt32Ms(report.diskDelayNs))
    .serviceDelayMs(toInt32Ms(report.serviceDelayNs))
    .servedPosition(report.servedPosition ?? NULL_VALUE)
    .complaint(report.complaint ?? 0)
    .redirects(report.redirects ?? 0)
    .lacksClients(report.lacksClients === true ? BooleanType.TRUE : BooleanType.FALSE);
}

export function decodeHealthReport(message: MemberHealthDecoder, blockLength: number): HealthReport {
  return {
    type: 'healthReport',
    logPosition: message.logPosition(),
    memberId: message.memberId(),
    fitness: message.fitness(),
    suspectId: message.suspectId(),
    diskDelayNs: message.diskDelayMs() * MILLISECOND_NS,
    serviceDelayNs: message.serviceDelayMs() * MILLISECOND_NS,
    ...(blockLength >= MemberHealthEncoder.BLOCK_LENGTH && {
      servedPosition: message.servedPosition(),
      complaint: message.complaint(),
      redirects: message.redirects(),
      lacksClients: message.lacksClients() === BooleanType.TRUE,
    }),
  };
}

export function encodeBacklogReport(buffer: AtomicBuffer, report: Omit<BacklogReport, 'type'>): void {
  new MemberBacklogEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .servicePosition(report.servicePosition)
    .memberId(report.memberId)
    .backlogMs(toInt32Ms(report.backlogNs));
}

export function decodeBacklogReport(message: MemberBacklogDecoder): BacklogReport {
  return {
    type: 'backlogReport',
    servicePosition: message.servicePosition(),
    memberId: message.memberId(),
    backlogNs: message.backlogMs() * MILLISECOND_NS,
  };
}

function toInt32Ms(durationNs: number): number {
  return Math.min(Math.round(durationNs / MILLISECOND_NS), 2 ** 31 - 1);
}
