import type { AtomicCounter } from '../../../src/agrona/mod.ts';
import type { GivenArchiveOptions } from '../../../src/archive/server/mod.ts';
import type { Session } from '../../../src/archive/server/sessions/session.ts';
import { Calls, ManualClock, newCounters } from '../fakes.ts';
import { SEGMENT_LENGTH } from './recorded.ts';
import { DIR, WatchedDisk } from './watched-disk.ts';

const COUNTERS = [
  'recordingSessions',
  'replaySessions',
  'totalReadBytes',
  'totalReadTimeNs',
  'maxReadTimeNs',
  'totalWriteBytes',
  'totalWriteTimeNs',
  'maxWriteTimeNs',
] as const;

/** What surrounds one part of an archive: real files, catalog and counters, and a client that notes what it is sent. */
export function archiveParts(options: GivenArchiveOptions = {}) {
  const [disk, calls, events, clock, manager] = [
    new WatchedDisk(),
    new Calls(),
    new Calls(),
    new ManualClock(),
    newCounters(),
  ];
  const catalog = disk.catalog();
  const counters = Object.fromEntries(COUNTERS.map((name) => [name, manager.newCounter(name)])) as Record<
    (typeof COUNTERS)[number],
    AtomicCounter
  >;
  let nowNs = 0;
  const context = {
    options: {
      segmentFileLength: SEGMENT_LENGTH,
      fileIoMaxLength: 65_536,
      fileSyncLevel: 0,
      lowStorageSpaceThreshold: 0,
      maxConcurrentRecordings: 2,
      maxConcurrentReplays: 2,
      replayLingerTimeoutNs: 77,
      ...options,
    },
    // Whatever is measured takes 5 ns.
    platform: new Proxy(disk.platform, {
      get: (platform, name: 'clock' | 'park') => {
        const value = name === 'clock' ? { nanoTime: () => 5 * ++nowNs } : platform[name];
        return typeof value === 'function' ? value.bind(platform) : value;
      },
    }),
    aeron: { countersReader: manager },
    clock,
    archiveDir: DIR,
    archiveId: 5n,
    catalog,
    counters,
    errorHandler: disk.errorHandler,
    eventLog: { log: events.note },
    connectTimeoutMs: 500,
    isAborted: false,
  };
  const client = {
    sessionId: 7,
    ...calls.methods('sendOk', 'sendError', 'sendSignal', 'sendRecordingUnknown'),
  } as never;
  const sessions: Session[] = [];
  const addSession = (session: Session) => void sessions.push(session);
  /** Runs one duty cycle of the sessions that the part has added, and returns their work count. */
  const runSessions = () => {
    let workCount = 0;
    for (const session of sessions.splice(0)) {
      try {
        workCount += session.doWork();
      } catch (error) {
        disk.errorHandler(error);
      }
      session.isDone ? session.close() : addSession(session);
    }
    return workCount;
  };
  return { disk, calls, events, clock, manager, catalog, counters, context, client, sessions, addSession, runSessions };
}
