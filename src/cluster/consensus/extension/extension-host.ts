import { type AtomicBuffer, type AtomicCounter, MILLISECOND_NS } from '../../../agrona/internal.ts';
import { type Aeron, ControlledFragmentAction, type Header, Publication } from '../../../client/internal.ts';
import { MessageHeaderDecoder } from '../../codecs/mod.ts';
import { ClusterError, ConsensusModuleState } from '../../protocol/mod.ts';
import type { ClientSessions } from '../clients/client-sessions.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { Services } from '../services/services.ts';
import type {
  ClusterClientSession,
  ConsensusControlState,
  ConsensusModuleControl,
  ConsensusModuleExtension,
  ExtensionPublication,
} from './consensus-module-extension.ts';
import { ExtensionHealth, type ExtensionHealthParts } from './extension-health.ts';
import { ExtensionLog } from './extension-log.ts';
import { type GuardedExtension, guardExtension } from './guarded-extension.ts';

const SLOW_TICK_INTERVAL_NS = 10 * MILLISECOND_NS;

/** Returns an open session if a message with this header may speak for it. */
type SessionOfSender = (clusterSessionId: number, header: Header) => ClusterSession | undefined;

interface ExtensionHostParts extends ExtensionHealthParts {
  readonly aeron: Aeron;
  readonly commitPosition: AtomicCounter;
  readonly publisher: LogPublisher;
  /** Components that are created after the host, because they call it. */
  readonly sessions: () => ClientSessions;
  readonly logSide: () => {
    readonly recording: { readonly recordingId: number };
    readonly services: Services;
    readonly snapshots: { onServiceAck(logPosition: number, timestamp: bigint): void };
  };
}

/** Runs a `ConsensusModuleExtension`, and completes snapshots and terminations in place of the services' acks. */
export class ExtensionHost {
  readonly log: ExtensionLog;
  readonly health: ExtensionHealth;
  readonly #p: ExtensionHostParts;
  readonly #callbacks: GuardedExtension;
  readonly #hasPeriodicWork: boolean;
  readonly #header = new MessageHeaderDecoder();
  readonly #clientSessions = new WeakMap<ClusterSession, ClusterClientSession>();
  /** The header of the ingress message that the extension is handling. */
  #sender: Header | undefined;
  #sessionOfSender: SessionOfSender | undefined;
  #isElectionAnnounced = false;
  #hasTerminated = false;
  #slowTickDeadlineNs = Number.NEGATIVE_INFINITY;

  /** @throws ClusterError CONFIGURATION; and what the supplier throws */
  constructor(given: ConsensusModuleExtension | (() => ConsensusModuleExtension), parts: ExtensionHostParts) {
    const { aeron, context, logSide, report, state } = parts;
    const extension = typeof given === 'function' ? given() : given;
    this.health = new ExtensionHealth(parts);
    const { comparison } = this.health;
    const callbacks = guardExtension(extension, report, () => comparison.onFailure());
    this.#p = parts;
    this.#callbacks = callbacks;
    this.#hasPeriodicWork = (extension.doWork ?? extension.consensusWork ?? extension.slowTickWork) !== undefined;
    this.log = new ExtensionLog({
      aeron,
      callbacks,
      onEntry: (logPosition) => comparison.onEntry(logPosition),
      onNewTerm: (leadershipTermId) => callbacks.onNewLeadershipTerm(this.#controlState(leadershipTermId)),
      onSnapshotRequest: (logPosition, timestamp, isForStandbys) => {
        if (state.is(ConsensusModuleState.SNAPSHOT) && (!isForStandbys || context.snapshotsInBackground)) {
          logSide().snapshots.onServiceAck(logPosition, timestamp);
        }
      },
    });
  }

  /** See `Agent.nextDeadlineNs`. */
  get nextDeadlineNs(): number {
    if (this.log.isBehind(this.#p.commitPosition.getPlain())) {
      return this.#p.view.nowNs;
    }
    return this.#hasPeriodicWork ? this.#slowTickDeadlineNs : Number.POSITIVE_INFINITY;
  }

  /** @throws ClusterError EXTENSION_FAILED */
  start(snapshot: readonly AtomicBuffer[] | undefined): void {
    this.#callbacks.onStart(this.#newControl(), snapshot);
  }

  /** @throws ClusterError EXTENSION_FAILED */
  readonly takeSnapshot = (snapshot: ExtensionPublication): void => {
    if (this.health.reason !== undefined) {
      throw new ClusterError('EXTENSION_FAILED', `this member is unhealthy: ${this.health.reason}`);
    }
    this.#callbacks.onTakeSnapshot(snapshot);
  };

  work(nowNs: number): number {
    const { commitPosition, state, view } = this.#p;
    const callbacks = this.#callbacks;
    let workCount = this.log.poll(commitPosition.getPlain());
    if (!view.isInElection) {
      this.#announceElection();
      workCount += callbacks.consensusWork(nowNs) ?? 0;
    }
    workCount += callbacks.doWork(nowNs) ?? 0;
    if (nowNs >= this.#slowTickDeadlineNs) {
      this.#slowTickDeadlineNs = nowNs + SLOW_TICK_INTERVAL_NS;
      this.health.poll(nowNs);
      workCount += callbacks.slowTickWork(nowNs) ?? 0;
    }
    if (state.is(ConsensusModuleState.TERMINATING)) {
      this.#terminate();
    }
    return workCount;
  }

  onIngress(
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
    sessionOfSender: SessionOfSender,
  ): ControlledFragmentAction {
    this.#announceElection();
    this.#sender = header;
    this.#sessionOfSender = sessionOfSender;
    const sbe = this.#header.wrap(buffer, offset);
    const action = this.#callbacks.onIngressExtensionMessage(
      sbe.blockLength(),
      sbe.templateId(),
      sbe.schemaId(),
      sbe.version(),
      buffer,
      offset,
      length,
      header,
    );
    this.#sender = undefined;
    return action ?? ControlledFragmentAction.CONTINUE;
  }

  /** Called when an election begins, with the position from which the member continues. */
  prepareForNewLeadership(logPosition: number): void {
    this.log.leave(logPosition);
    this.#isElectionAnnounced = false;
    this.#callbacks.onPrepareForNewLeadership();
  }

  close(): void {
    this.log.close();
    this.#callbacks.close();
  }

  get #isActiveLeader(): boolean {
    const { view } = this.#p;
    return view.isLeader && !view.isInElection && view.state === ConsensusModuleState.ACTIVE;
  }

  readonly #logPublication: ExtensionPublication = {
    offer: (buffer, offset, length) =>
      this.#isActiveLeader && this.#p.view.intake === 'take'
        ? this.#p.publisher.appendExtensionMessage(buffer, offset, length)
        : Publication.BACK_PRESSURED,
  };

  #announceElection(): void {
    if (!this.#isElectionAnnounced) {
      this.#isElectionAnnounced = true;
      this.#callbacks.onElectionComplete(this.#controlState(this.#p.view.leadershipTermId));
    }
  }

  #terminate(): void {
    const logPosition = this.#p.logSide().services.terminationPosition;
    if (logPosition !== undefined && !this.#hasTerminated && !this.log.isBehind(logPosition)) {
      this.#hasTerminated = true;
      this.#p.step({ type: 'servicesTerminated', logPosition });
    }
  }

  #controlState(leadershipTermId: number): ConsensusControlState {
    const isLeader = this.log.isLeading;
    const logRecordingId = this.#p.logSide().recording.recordingId;
    return { isLeader, leadershipTermId, logRecordingId, logPublication: isLeader ? this.#logPublication : undefined };
  }

  #newControl(): ConsensusModuleControl {
    const { aeron, commitPosition, context, view } = this.#p;
    const sessions = this.#p.sessions();
    return {
      aeron,
      clusterId: context.clusterId,
      memberId: context.thisMember.id,
      get time() {
        return view.time;
      },
      timeUnit: context.clock.timeUnit,
      authorisationService: context.authorisationService,
      commitPositionCounterId: commitPosition.id,
      getClientSession: (id) => this.#clientSession(sessions.get(id)),
      senderSession: (id) => this.#clientSession(this.#sender && this.#sessionOfSender?.(id, this.#sender)),
      closeClusterSession: (id) => sessions.onServiceClose(id, view.leadershipTermId, this.#isActiveLeader),
    };
  }

  #clientSession(session: ClusterSession | undefined): ClusterClientSession | undefined {
    if (session !== undefined && !this.#clientSessions.has(session)) {
      this.#clientSessions.set(session, clientSessionOf(session));
    }
    return session && this.#clientSessions.get(session);
  }
}

function clientSessionOf(session: ClusterSession): ClusterClientSession {
  return {
    id: session.id,
    get isOpen() {
      return session.isOpen;
    },
    responsePublication: session.response,
  };
}
