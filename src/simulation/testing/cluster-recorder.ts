import { AeronError, AtomicBuffer, SECOND_NS } from '../../agrona/internal.ts';
import { BufferClaim, bytesOf, type MessageBytes } from '../../client/internal.ts';
import {
  type ClientSession,
  type Cluster,
  ClusterRole,
  MOCKED_OFFER,
  newServiceLog,
  SESSION_HEADER_LENGTH,
} from '../../cluster/service/mod.ts';
import { DataHeaderFlyweight } from '../../protocol/internal.ts';
import { Behavior, type Output } from './behavior.ts';
import type { Show } from './show-bytes.ts';

type Sender = Pick<Cluster, 'offer' | 'offerVector' | 'tryClaim'>;

interface Part {
  readonly buffer: MessageBytes;
  readonly offset?: number | undefined;
  readonly length?: number | undefined;
}

const SILENT_LOG = newServiceLog({ admits: () => false, write() {} });
const MAX_WAIT_SECONDS = 10;
/** The limit for a loop in which no virtual time passes. */
const MAX_RETRIES = 1_000_000;

/** Stands between a service and its `Cluster`, records what the service does, and ends retry loops that never would. */
export class ClusterRecorder {
  /** The cluster for the service. */
  readonly cluster: Cluster;
  readonly #real: Cluster;
  readonly #sessions = new WeakMap<ClientSession, ClientSession>();
  readonly #show: Show;
  #behavior: Behavior;
  #idleOffline: (() => void) | undefined;
  #retries = 0;
  #startNs = 0;
  #knowsRole = false;

  /** @param isOtherFollower whether the service is told that it runs on another member, which follows */
  constructor(real: Cluster, show: Show, isOtherFollower = false) {
    this.#show = show;
    this.#behavior = new Behavior(show);
    this.#real = real;
    const overrides: Partial<Cluster> = {
      ...this.#sender(real, { label: 'offers to the cluster' }),
      idleStrategy: { ...real.idleStrategy, idle: (workCount) => this.#idle(workCount) },
      getClientSession: (id) => this.session(real.getClientSession(id)),
      forEachClientSession: (action) => real.forEachClientSession((session) => action(this.session(session)!)),
      closeClientSession: (id) =>
        this.#request({ label: `closes session ${id}`, sessionId: id }, () => real.closeClientSession(id)),
      scheduleTimer: (id, deadline) =>
        this.#request({ label: `schedules timer ${id} for ${deadline}`, timer: { id, deadline } }, () =>
          real.scheduleTimer(id, deadline),
        ),
      cancelTimer: (id) => this.#request({ label: `cancels timer ${id}`, timer: { id } }, () => real.cancelTimer(id)),
    };
    this.cluster = Object.create(real, {
      ...Object.getOwnPropertyDescriptors(overrides),
      // The copies of a check would repeat each line.
      log: { get: () => (this.#idleOffline !== undefined ? SILENT_LOG : real.log) },
      clientSessions: { get: () => real.clientSessions.map((session) => this.session(session)) },
      memberId: { get: () => this.#local(this.#revealRole(real.memberId + Number(isOtherFollower))) },
      role: { get: () => this.#revealRole(isOtherFollower ? ClusterRole.FOLLOWER : real.role) },
    });
  }

  /** The session for the service, which is the same object each time. */
  session(real: ClientSession | undefined): ClientSession | undefined {
    if (real !== undefined && !this.#sessions.has(real)) {
      const { id } = real;
      const overrides: Partial<ClientSession> = {
        ...this.#sender(real, { label: `replies to session ${id}`, sessionId: id }),
        close: () => void (this.#real.getClientSession(id) && this.cluster.closeClientSession(id)),
      };
      const isClosing = { get: () => real.isClosing && this.#local(true) };
      this.#sessions.set(real, Object.create(real, { ...Object.getOwnPropertyDescriptors(overrides), isClosing }));
    }
    return real && this.#sessions.get(real);
  }

  /**
   * Runs a callback of the service.
   * @param idleOffline replaces the idle strategy. With it, every offer and request succeeds, and nothing is sent.
   */
  record(callback: () => void, idleOffline?: () => void): Behavior {
    this.#behavior = new Behavior(this.#show);
    this.#idleOffline = idleOffline;
    this.#retries = 0;
    this.#startNs = this.#nowNs;
    try {
      callback();
      this.#behavior.knowsRole = this.#knowsRole;
      return this.#behavior;
    } finally {
      this.#behavior = new Behavior(this.#show);
      this.#idleOffline = undefined;
      this.#startNs = Infinity;
    }
  }

  get #nowNs(): number {
    return this.#real.aeron.context.platform.clock.nanoTime();
  }

  #revealRole<Value>(value: Value): Value {
    this.#knowsRole = true;
    return value;
  }

  #local<Value>(value: Value): Value {
    this.#behavior.hasLocalReplies = true;
    return value;
  }

  #sender(real: Sender, target: Output): Sender {
    const offer = (vectors: readonly Part[], send: () => number): number => {
      let result: number;
      try {
        result = this.#idleOffline ? MOCKED_OFFER : send();
      } catch (error) {
        this.#behavior.offerError = error;
        throw this.#local(error); // Only the leader finds that a reply is too long.
      }
      if (this.#attempt(target, result >= 0)) {
        this.#add({ ...target, bytes: concatenate(vectors) });
      }
      return result;
    };
    return {
      offer: (buffer, offset, length) => offer([{ buffer, offset, length }], () => real.offer(buffer, offset, length)),
      offerVector: (vectors) => offer(vectors, () => real.offerVector(vectors)),
      tryClaim: (length, claim) => {
        const result = this.#idleOffline ? claimOffline(length, claim) : real.tryClaim(length, claim);
        if (this.#attempt(target, result >= 0)) {
          onCommit(claim, (bytes) => this.#add({ ...target, bytes }));
        }
        return result;
      },
    };
  }

  #request(output: Output, send: () => boolean): boolean {
    const isSent = this.#idleOffline !== undefined || send();
    if (isSent) {
      this.#add(output);
    } else {
      this.#checkProgress();
    }
    return isSent;
  }

  #add(output: Output): void {
    (output.sessionId === undefined ? this.#behavior.requests : this.#behavior.replies).push(output);
  }

  #attempt({ sessionId }: Output, isSent: boolean): boolean {
    if (sessionId !== undefined) {
      this.#behavior.hasLocalReplies ||= !isSent;
      this.#behavior.unreached[isSent ? 'delete' : 'add'](sessionId);
    }
    if (!isSent) {
      this.#checkProgress();
    }
    return isSent;
  }

  #idle(workCount: number): void {
    if (workCount <= 0) {
      this.#checkProgress();
    }
    if (this.#idleOffline === undefined) {
      this.#real.idleStrategy.idle(workCount);
    } else {
      this.#idleOffline();
    }
  }

  #checkProgress(): void {
    if (++this.#retries > MAX_RETRIES || this.#nowNs - this.#startNs > MAX_WAIT_SECONDS * SECOND_NS) {
      throw new AeronError(
        'SIMULATION_STUCK',
        `the callback is still waiting after ${this.#retries > MAX_RETRIES ? `${MAX_RETRIES} retries` : `${MAX_WAIT_SECONDS} s`}. ` +
          'Wait with cluster.idleStrategy, and reply with sendReply, which gives up when the client is gone',
      );
    }
  }
}

function concatenate(vectors: readonly Part[]): Uint8Array {
  const parts = vectors.map(({ buffer, offset = 0, length = Infinity }) =>
    bytesOf(buffer).subarray(offset, offset + length),
  );
  const bytes = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let offset = 0;
  for (const part of parts) {
    bytes.set(part, offset);
    offset += part.length;
  }
  return bytes;
}

function claimOffline(length: number, claim: BufferClaim): number {
  const frameLength = DataHeaderFlyweight.HEADER_LENGTH + SESSION_HEADER_LENGTH + length;
  claim.wrap(AtomicBuffer.allocate(frameLength), 0, frameLength);
  return MOCKED_OFFER;
}

function onCommit(claim: BufferClaim, onMessage: (bytes: Uint8Array) => void): void {
  const { buffer, offset, length } = claim;
  // Followers reuse one buffer for all claims, whereas the leader's is empty.
  const message = buffer.u8.subarray(offset + SESSION_HEADER_LENGTH, offset + length).fill(0);
  claim.commit = () => {
    claim.commit = BufferClaim.prototype.commit;
    if (claim.buffer === buffer) {
      onMessage(message.slice());
    }
    claim.commit();
  };
}
