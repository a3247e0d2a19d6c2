import type { AtomicBuffer, AuthorisationService } from '../../../agrona/internal.ts';
import type { Aeron, ControlledFragmentAction, Header } from '../../../client/internal.ts';
import type { CloseReason, ClusterTimeUnit } from '../../codecs/mod.ts';

/**
 * A state machine that runs inside the consensus module in place of services, and handles messages of its own SBE schema.
 * All callbacks are optional and synchronous. One that throws is reported as `EXTENSION_FAILED`; throw an
 * `AgentTerminationError` to stop the member. Upstream: `io.aeron.cluster.ConsensusModuleExtension`.
 */
export interface ConsensusModuleExtension {
  /**
   * Called first. If it throws, the member does not start.
   * @param snapshot the messages that `onTakeSnapshot` wrote; undefined when there is no snapshot
   */
  onStart?(control: ConsensusModuleControl, snapshot: readonly AtomicBuffer[] | undefined): void;
  /**
   * Called on the leader for an ingress message of another schema, from any sender: check it with `control.senderSession`.
   * `offset` and `length` include the SBE header. Return ABORT to receive the message again.
   */
  onIngressExtensionMessage?(...message: ExtensionMessage): ControlledFragmentAction;
  /**
   * Called for each committed message of another schema, on every member including the leader. `offset` and `length`
   * exclude the SBE header.
   */
  onLogExtensionMessage?(...message: ExtensionMessage): void;
  /** Called in log order on every member. */
  onSessionOpened?(clusterSessionId: number, encodedPrincipal: Uint8Array): void;
  /** Called in log order on every member. */
  onSessionClosed?(clusterSessionId: number, closeReason: CloseReason): void;
  /** Called in log order on every member. */
  onNewLeadershipTerm?(state: ConsensusControlState): void;
  /** Called when this member has become the leader or a follower. */
  onElectionComplete?(state: ConsensusControlState): void;
  /** Called when an election begins. Messages that were appended but not yet applied may be lost. */
  onPrepareForNewLeadership?(): void;
  /** Writes the whole state. `offer` copies to memory and always succeeds. If this throws, no snapshot is recorded. */
  onTakeSnapshot?(snapshot: ExtensionPublication): void;
  /** Called in every duty cycle, with the monotonic clock. Returns the amount of work done. */
  doWork?(nowNs: number): number;
  /** Like `doWork`, but not during elections. */
  consensusWork?(nowNs: number): number;
  /** Like `doWork`, about every 10 ms. */
  slowTickWork?(nowNs: number): number;
  close?(): void;
}

/** A message with the fields of its SBE header. The buffer is only valid during the callback. */
export type ExtensionMessage = [
  actingBlockLength: number,
  templateId: number,
  schemaId: number,
  actingVersion: number,
  buffer: AtomicBuffer,
  offset: number,
  length: number,
  header: Header,
];

/** A destination for the messages of an extension. */
export interface ExtensionPublication {
  /** Returns a positive number on success, or a negative result of `Publication.offer`. */
  offer(buffer: AtomicBuffer, offset: number, length: number): number;
}

/** Upstream: `io.aeron.cluster.ConsensusControlState`. */
export interface ConsensusControlState {
  readonly isLeader: boolean;
  readonly leadershipTermId: number;
  readonly logRecordingId: number;
  /**
   * Appends to the log; undefined on followers. A message must begin with an SBE header of another schema than the
   * cluster's. It is back-pressured during elections, snapshots, suspension and handover, and while the disk is full.
   */
  readonly logPublication: ExtensionPublication | undefined;
}

/** Upstream: `io.aeron.cluster.ClusterClientSession`. */
export interface ClusterClientSession {
  readonly id: number;
  readonly isOpen: boolean;
  /** Sends to the client, without a session header. Returns NOT_CONNECTED on followers. */
  readonly responsePublication: ExtensionPublication;
}

/** An extension's access to its member. Upstream: `io.aeron.cluster.ConsensusModuleControl`. */
export interface ConsensusModuleControl {
  readonly clusterId: number;
  readonly memberId: number;
  /** The current cluster time. It is not deterministic: put it into a message to replicate it. */
  readonly time: bigint;
  readonly timeUnit: ClusterTimeUnit;
  /** The client of the consensus module. Use only its non-blocking methods. */
  readonly aeron: Aeron;
  readonly authorisationService: AuthorisationService;
  readonly commitPositionCounterId: number;
  /** Returns a session for answering it. The leader's sessions are ahead of the applied log, so derive no state from this. */
  getClientSession(clusterSessionId: number): ClusterClientSession | undefined;
  /**
   * Returns the open session if the current ingress message comes from its client, and restarts its timeout. Returns
   * undefined for any other sender, and outside `onIngressExtensionMessage`.
   */
  senderSession(clusterSessionId: number): ClusterClientSession | undefined;
  closeClusterSession(clusterSessionId: number): void;
}
