import { AgentTerminationError, type ErrorHandler } from '../../../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode } from '../../../archive/client/mod.ts';
import { PlatformError } from '../../../platform/mod.ts';
import { ClusterError, ConsensusModuleState } from '../../protocol/mod.ts';
import type { ModuleState } from './module-state.ts';

/** Handles errors, for all components of a member. */
export interface Failures {
  /** Reports an error after which the member can continue: it is counted and written to the error log. */
  readonly report: ErrorHandler;
  /** Terminates this member, which cannot continue. @throws AgentTerminationError always */
  terminate(reason: string, options?: ErrorOptions): never;
  /**
   * Terminates this member when the error means that its disk has failed: the system refuses access to its directory,
   * or the archive cannot record the log. Only a restart can determine which data such a disk still has; meanwhile the
   * other members continue without this one. A full disk still has all data: the member continues when there is space.
   * @throws AgentTerminationError when the disk has failed
   */
  terminateWithoutStorage(error: unknown): void;
}

/** Terminates the services. */
interface ServicesEnd {
  terminationPosition(logPosition: number, isAckRequired: boolean): boolean;
}

/** Handles the errors of a member, and terminates its services when the member terminates. */
export class MemberFailures implements Failures {
  readonly report: ErrorHandler;
  readonly #clusterDir: string;
  readonly #recording: { readonly requestId: number };
  readonly #proxy: ServicesEnd;
  readonly #state: ModuleState;

  constructor(parts: {
    readonly report: ErrorHandler;
    readonly clusterDir: string;
    /** The recording of the log, with the correlation id of the request that has started it. */
    readonly recording: { readonly requestId: number };
    readonly proxy: ServicesEnd;
    readonly state: ModuleState;
  }) {
    this.report = parts.report;
    this.#clusterDir = parts.clusterDir;
    this.#recording = parts.recording;
    this.#proxy = parts.proxy;
    this.#state = parts.state;
  }

  terminate(reason: string, options?: ErrorOptions): never {
    this.#proxy.terminationPosition(0, true);
    this.#state.set(ConsensusModuleState.CLOSED, reason);
    throw new AgentTerminationError(reason, options);
  }

  terminateWithoutStorage(error: unknown): void {
    const failure = this.#storageFailure(error);
    if (failure?.includes('is not what was recorded') === true) {
      // The archive does not extend a recording whose end is damaged. The next start finds that too.
      const cause = new ClusterError('FALLEN_BEHIND', 'the end of the log is damaged');
      this.terminate(`${failure}; this member copies the data of the leader at its next start`, { cause });
    }
    if (failure !== undefined) {
      this.terminate(`${failure}; this member terminates; check its disk, then start it again`);
    }
  }

  #storageFailure(error: unknown): string | undefined {
    if (error instanceof PlatformError && !error.isDiskFull) {
      return `clusterDir=${this.#clusterDir} cannot be used: ${error.message}`;
    }
    if (!(error instanceof ArchiveError)) {
      return undefined;
    }
    const { errorCode, correlationId, message } = error;
    const isAboutLog = correlationId === this.#recording.requestId && errorCode === ArchiveErrorCode.GENERIC;
    return isAboutLog ? `the archive cannot record the log: ${message}` : undefined;
  }
}
