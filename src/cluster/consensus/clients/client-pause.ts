import { type AtomicBuffer, NULL_VALUE } from '../../../agrona/internal.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ConsensusEvent } from '../core/events.ts';
import type { MemberView } from '../member/member-view.ts';
import type { EgressPublisher } from './egress-publisher.ts';
import type { SessionTable } from './session-table.ts';

/** A client that has been silent for this number of heartbeat intervals is told to pause, but not waited for. */
const SILENT_INTERVALS = 5;

export interface ClientPauseParts {
  readonly view: MemberView;
  readonly context: Pick<ConsensusModuleContext, 'leaderHeartbeatIntervalNs' | 'leaderHeartbeatTimeoutNs'>;
  readonly table: SessionTable;
  readonly egress: EgressPublisher;
  /** Passes an event to the core. */
  readonly step: (event: ConsensusEvent) => void;
}

/**
 * Stops the clients of a leader that hands over, so that no message is on its way when the ingress closes. A client confirms
 * after its last message. Those of upstream and of earlier releases do not, so the leader waits for one heartbeat interval at
 * most.
 */
export class ClientPause {
  readonly #p: ClientPauseParts;
  /** The sessions that have not confirmed yet; undefined while the leader waits for none. */
  #awaited: Set<number> | undefined;
  #deadlineNs = 0;

  constructor(parts: ClientPauseParts) {
    this.#p = parts;
  }

  /**
   * Whether a message must be logged however busy the leader is, because its client relies on losing none in a transfer. Clients
   * that never pause lose their last messages anyway, and their full buffers would delay everybody. Ours are recognized by the
   * unused timestamp of the session header, which Java's leave at 0.
   *
   * @param offset the start of the payload, which follows that timestamp
   */
  collects(buffer: AtomicBuffer, offset: number): boolean {
    return this.#awaited !== undefined && buffer.getInt32(offset - Int32Array.BYTES_PER_ELEMENT) === NULL_VALUE;
  }

  begin(): void {
    const { context, table, view } = this.#p;
    const { nowNs } = view;
    const silentNs = SILENT_INTERVALS * context.leaderHeartbeatIntervalNs;
    const busy = table.sessions.filter((each) => each.isOpen && nowNs - each.timeOfLastActivityNs < silentNs);
    this.#awaited = new Set(busy.map(({ id }) => id));
    this.#deadlineNs = nowNs + context.leaderHeartbeatIntervalNs;
    this.#tell(context.leaderHeartbeatTimeoutNs);
  }

  end(): void {
    this.#awaited = undefined;
    this.#tell(0);
  }

  onPaused(sessionId: number): void {
    this.#awaited?.delete(sessionId);
  }

  /** Called after the messages of clients were read. */
  poll(): void {
    if (this.#awaited !== undefined && (this.#awaited.size === 0 || this.#p.view.nowNs >= this.#deadlineNs)) {
      this.#awaited = undefined;
      this.#p.step({ type: 'clientsPaused' });
    }
  }

  #tell(durationNs: number): void {
    const { egress, table, view } = this.#p;
    for (const session of table.sessions) {
      if (session.isOpen && !session.hasOpenEventPending) {
        egress.pause(session, view.leadershipTermId, durationNs);
      }
    }
  }
}
