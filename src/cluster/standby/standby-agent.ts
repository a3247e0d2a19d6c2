import {
  type Agent,
  AgentTerminationError,
  type ErrorHandler,
  MILLISECOND_NS,
  messageOf,
  type Procedure,
} from '../../agrona/internal.ts';
import { AeronArchive } from '../../archive/client/mod.ts';
import { unexpectedClose } from '../../client/internal.ts';
import type { Asking } from '../admin/mod.ts';
import { ProcedureQueue } from '../consensus/mod.ts';
import type { ClusterMarkFile, RecordingLog } from '../files/mod.ts';
import { ClusterError } from '../protocol/mod.ts';
import type { StandbyContext } from './context.ts';
import { LogFollower } from './log-follower.ts';
import { ServiceFeed } from './service-feed.ts';
import { STANDBY_STATES, type StandbyCounters, type StandbyState } from './standby-counters.ts';
import { StandbyLog } from './standby-log.ts';

/** The longest sleep while the standby connects, whose steps do not all wake its thread. */
const CONNECTING_SLEEP_NS = MILLISECOND_NS;
const WAITING: readonly StandbyState[] = ['BACKUP_QUERY', 'BACKING_UP', 'RESET_BACKUP'];

export interface StandbyParts extends Asking<StandbyContext> {
  readonly markFile: ClusterMarkFile;
  readonly recordingLog: RecordingLog;
  readonly counters: StandbyCounters;
  readonly report: ErrorHandler;
}

/**
 * The duty cycle of a standby. Failures of members and of the network are the follower's, which tries again. Any other
 * failure ends the standby, and its files are then ready for the next start.
 */
export class StandbyAgent implements Agent {
  readonly roleName = 'cluster-standby';
  readonly #p: StandbyParts;
  readonly #running = this.#run();

  constructor(parts: StandbyParts) {
    this.#p = parts;
  }

  doWork(): number {
    const { aeron, context, markFile } = this.#p;
    const workCount = aeron.conductorAgentInvoker!.invoke();
    if (aeron.isClosed) {
      throw unexpectedClose();
    }
    markFile.keepAlive(context.platform.clock.epochTimeMs());
    try {
      return workCount + (this.#running.next().value ?? 0);
    } catch (cause) {
      throw cause instanceof AgentTerminationError ? cause : new AgentTerminationError(messageOf(cause), { cause });
    }
  }

  nextDeadlineNs(): number {
    const { aeron, context, counters } = this.#p;
    const isWaiting = aeron.isClosed || WAITING.includes(STANDBY_STATES[counters.state.get()]!);
    return isWaiting ? Number.POSITIVE_INFINITY : context.platform.clock.nanoTime() + CONNECTING_SLEEP_NS;
  }

  onClose(): void {
    const { aeron, counters, markFile, recordingLog } = this.#p;
    try {
      if (!aeron.isClosed) {
        counters.state.setRelease(STANDBY_STATES.indexOf('CLOSED'));
        this.#running.return();
      }
    } finally {
      aeron.close();
      recordingLog.close();
      markFile.signalTerminated();
      markFile.close();
    }
  }

  *#run(): Procedure {
    const { aeron, context, counters, recordingLog } = this.#p;
    const archive = yield* AeronArchive.asyncConnect({ ...context.localArchive, aeron, platform: context.platform });
    const log = new StandbyLog(context, archive, recordingLog);
    const background = new ProcedureQueue();
    const parts = { ...this.#p, log, background };
    const follower = new LogFollower(parts);
    const following = follower.run();
    const feeding = context.serviceCount > 0 ? new ServiceFeed(parts).run() : undefined;
    try {
      yield* log.open();
      for (;;) {
        archive.checkForErrorResponse();
        const { copy, position } = log;
        if (copy?.isActive === false) {
          throw new ClusterError(
            'BACKUP_FAILED',
            `the archive of the standby has stopped recording the log at position ${position}: see its errors, and check its disk`,
          );
        }
        if (copy !== undefined && position !== counters.livePosition.get()) {
          counters.livePosition.setRelease(position);
          context.eventsListener?.onLiveLogProgress?.(copy.recordingId, position);
        }
        const workCount = (following.next().value ?? 0) + background.step();
        yield workCount + ((follower.isSettled && feeding?.next().value) || 0);
      }
    } finally {
      if (!aeron.isClosed) {
        following.return();
        archive.close();
      }
    }
  }
}
