import type { AtomicBuffer } from '../../../agrona/internal.ts';
import { type ExtensionFailuresDecoder, ExtensionFailuresEncoder, MessageHeaderEncoder } from '../../codecs/mod.ts';
import type { FailureReport } from './failure-comparison.ts';

/** Returns the length of the message. */
export function encodeFailureReport(buffer: AtomicBuffer, report: FailureReport): number {
  const message = new ExtensionFailuresEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .firstPosition(report.firstPosition)
    .lastPosition(report.lastPosition)
    .memberId(report.memberId);
  const group = message.failuresCount(report.failures.length);
  for (const position of report.failures) {
    group.next().logPosition(position);
  }
  return message.limit;
}

export function decodeFailureReport(message: ExtensionFailuresDecoder): FailureReport {
  const failures: number[] = [];
  for (const group = message.failures(); group.hasNext();) {
    failures.push(group.next().logPosition());
  }
  return {
    memberId: message.memberId(),
    firstPosition: message.firstPosition(),
    lastPosition: message.lastPosition(),
    failures,
  };
}
