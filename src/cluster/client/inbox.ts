import { ControlledFragmentAction } from '../../client/internal.ts';
import { AdminRequestType, type AdminResponseCode, type EventCode } from '../codecs/mod.ts';
import type { ClusterError } from '../protocol/mod.ts';
import type { SessionState } from './aeron-cluster.ts';
import type { ControlledEgressListener, EgressListener } from './egress-listener.ts';

const { ABORT, CONTINUE } = ControlledFragmentAction;
/** The number of messages after whose removal the array is compacted. */
const COMPACT_AT = 256;

/** A message that a service has sent to this session. Its bytes are a copy, and may be kept. */
export interface ClusterMessage {
  readonly data: Uint8Array;
  /** The cluster time at which the service sent it, in the time unit of the cluster. */
  readonly timestamp: bigint;
}

/** The events of a `ClusterClient`, by the names that `on` takes. */
export interface ClusterClientEvents {
  /** The state of the session has changed. */
  stateChange: { readonly state: SessionState; readonly previous: SessionState };
  /**
   * The leader was lost, or another one has replaced it. `lastSent` is the number that `send` returned for the last
   * message before that. Messages up to there that no service has answered may be lost, or may still be applied: the
   * client cannot know.
   */
  leaderLost: { readonly leaderMemberId: number; readonly lastSent: number };
  /** There is a new leader. All messages from now on go to it. */
  newLeader: { readonly leadershipTermId: number; readonly leaderMemberId: number; readonly ingressEndpoints: string };
  /** The cluster has reported an event of this session, for example that it was closed. */
  sessionEvent: {
    readonly correlationId: number;
    readonly leadershipTermId: number;
    readonly leaderMemberId: number;
    readonly code: EventCode;
    readonly detail: string;
  };
  /**
   * The leader has refused a message of this client, because the disks of the members are full. The message is not in
   * the log. `head` is its beginning, up to 64 bytes.
   */
  refused: { readonly reason: string; readonly head: Uint8Array };
}

/** Handles received events other than messages. */
interface InboxOwner {
  onSessionEvent(event: ClusterClientEvents['sessionEvent']): void;
  onNewLeader(event: ClusterClientEvents['newLeader']): void;
  onAdminResponse(correlationId: bigint, code: AdminResponseCode, message: string): void;
  onRefused(event: ClusterClientEvents['refused']): void;
}

/** Keeps the received messages until the program reads them. */
export class Inbox {
  client: InboxOwner | undefined;
  /** The reason why the cluster has closed the session. */
  closeReason: ClusterError | undefined;
  /** The last error of the Aeron client. */
  failure: unknown;
  readonly listener: ControlledEgressListener;
  #messages: ClusterMessage[] = [];
  #taken = 0;
  readonly #waiters = new Set<() => void>();
  #isReadOrWarned = false;

  /**
   * @param maxMessages the maximum number of queued messages; with 0 all are dropped
   * @param onMessage receives the messages instead of the queue
   */
  constructor(maxMessages: number, warn: (text: string) => void, onMessage?: EgressListener['onMessage']) {
    this.listener = {
      onMessage: (sessionId, timestamp, buffer, offset, length, header) => {
        if (onMessage !== undefined) {
          onMessage(sessionId, timestamp, buffer, offset, length, header);
          return CONTINUE;
        }
        if (maxMessages === 0) {
          return CONTINUE;
        }
        if (this.#messages.length - this.#taken >= maxMessages) {
          if (!this.#isReadOrWarned) {
            this.#isReadOrWarned = true;
            warn(
              `${maxMessages} messages of services wait in a ClusterClient that nobody reads, and make the cluster wait: ` +
                'iterate over its messages(), or set maxQueuedMessages to 0 if they are of no interest',
            );
          }
          return ABORT;
        }
        this.#messages.push({ data: buffer.copyBytes(offset, length), timestamp });
        this.wake();
        return CONTINUE;
      },
      onSessionEvent: (correlationId, _sessionId, leadershipTermId, leaderMemberId, code, detail) =>
        this.client?.onSessionEvent({ correlationId, leadershipTermId, leaderMemberId, code, detail }),
      onNewLeader: (_sessionId, leadershipTermId, leaderMemberId, ingressEndpoints) =>
        this.client?.onNewLeader({ leadershipTermId, leaderMemberId, ingressEndpoints }),
      onAdminResponse: (_sessionId, correlationId, type, code, message, payload, payloadOffset, payloadLength) => {
        if (type === AdminRequestType.NULL_VAL && payloadLength > 0) {
          this.client?.onRefused({ reason: message, head: payload.copyBytes(payloadOffset, payloadLength) });
        } else {
          this.client?.onAdminResponse(correlationId, code, message);
        }
      },
    };
  }

  /** The next message; undefined when there is none. */
  take(): ClusterMessage | undefined {
    this.#isReadOrWarned = true;
    const message = this.#messages[this.#taken];
    if (message !== undefined) {
      this.#taken++;
    }
    if (this.#taken === this.#messages.length || this.#taken >= COMPACT_AT) {
      this.#messages = this.#messages.slice(this.#taken);
      this.#taken = 0;
    }
    return message;
  }

  /** Resolves at the next call of `wake`. @throws the signal's reason */
  arrival(signal: AbortSignal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const done = () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      };
      const abort = () => {
        this.#waiters.delete(done);
        reject(signal!.reason);
      };
      this.#waiters.add(done);
      signal?.addEventListener('abort', abort, { once: true });
    });
  }

  wake(): void {
    for (const done of this.#waiters) {
      this.#waiters.delete(done);
      done();
    }
  }
}
