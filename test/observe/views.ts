import type {
  CounterView,
  DriverView,
  ErrorView,
  LogEntryView,
  PublicationView,
  RecordingView,
  ServiceView,
} from '../../src/observe/mod.ts';
import { NOW_MS } from '../console/observations.ts';

/** The running driver of a `member` of observations.ts, without streams unless they are given. */
export function driver(memberId: number, given: Partial<DriverView> = {}): DriverView {
  const lists = { counters: [], publications: [], images: [], losses: [], errors: [] };
  return { directory: `/node${memberId}/aeron`, pid: 100 + memberId, startMs: 0, isAlive: true, ...lists, ...given };
}

export function service(given: Partial<ServiceView> = {}): ServiceView {
  return { directory: '/service', pid: 200, startMs: 0, isAlive: true, serviceId: 0, errors: [], ...given };
}

export function counter(typeId: number, value: number, label = '', id = 100): CounterView {
  return { id, typeId, value, label, registrationId: '0', explanation: '' };
}

/** A publication, or an image. */
export function stream(given: Partial<PublicationView> & { readonly highestPosition?: number } = {}): PublicationView {
  return { registrationId: '1', sessionId: 2, streamId: 3, channel: 'aeron:ipc', subscribers: [], ...given };
}

export function logged(text: string, lastMs = NOW_MS): ErrorView {
  return { count: 1, firstMs: lastMs, lastMs, text, isWarning: text.includes('WARN') };
}

/** A stopped recording in one segment of 1,000 bytes, except for what is given. */
export function recording(recordingId: number, given: Partial<RecordingView> = {}): RecordingView {
  const origin = { startMs: 0, sessionId: 1, streamId: 1, channel: 'aeron:ipc', source: 'aeron:ipc' };
  const files = { segmentFileLength: 1_000, segments: 1, bytes: 1_000 };
  return { recordingId, state: 'stopped', startPosition: 0, ...origin, ...files, ...given };
}

export function entry(type: LogEntryView['type'], given: Partial<LogEntryView> = {}): LogEntryView {
  const term = { leadershipTermId: 0, termBaseLogPosition: 0 };
  return { type, ...term, timeMs: NOW_MS, serviceId: -1, recordingId: 0, isValid: true, ...given };
}
