import { AtomicBuffer, type IdleStrategy } from '../../../../src/agrona/internal.ts';
import { type ExclusivePublication, type Image, ImageFragmentAssembler } from '../../../../src/client/internal.ts';
import {
  type ClientSession,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  type NewLeadershipTerm,
} from '../../../../src/cluster/mod.ts';
import { extendDigest } from './digest.ts';
import type { Feed } from './feed.ts';
import { applyToRegister, EMPTY, type RegisterInput } from './register-model.ts';

const CHUNK_LENGTH = 3000;
/** The maximum length of a message in the journal. The digest covers the whole message. */
const SHOWN_LENGTH = 60;
/** The services of a cluster share its timer ids, so each service uses a range of its own. */
const TIMERS_OF_A_SERVICE = 1_000_000n;
/** The number of messages in a flood, which are together longer than the term buffers of the log. */
const FLOOD_MESSAGES = 40;
const FLOOD_TEXT = 'x'.repeat(6000);
/** How many times the service tries to send an answer. */
const ANSWER_ATTEMPTS = 3;

/** Receives the actions of a service, with their log positions. It is not part of the replicated state. */
export interface ServiceObserver {
  onStart(logPosition: number, digest: number): void;
  onTerm(leadershipTermId: number, leaderMemberId: number): void;
  /** `what` and `digest` must be the same on all members at the same position. */
  onApplied(logPosition: number, what: string, digest: number): void;
  onBroken(message: string): void;
}

/** The contents of a snapshot. */
interface State {
  readonly digest: number;
  readonly registers: readonly (readonly [string, string])[];
  readonly timers: readonly string[];
  readonly cancelled: readonly string[];
  readonly messages: readonly string[];
  readonly nextTimerId: string;
  /** Other data, of which a large state has much. */
  readonly rest: string;
}

/**
 * The replicated state machine of the simulation: registers, timers and messages between services. Messages are text:
 *
 *     <id> get <key> | put <key> <value> | swap <key> <expected> <value>     answered by `<id> <value>`
 *     <id> later <delay>      schedules a timer, which must fire once
 *     <id> cancel             cancels the oldest timer
 *     <id> tell [<text>]      sends a message to all services, which must arrive once
 *     <id> flood              sends many long ones, and takes its time to read them
 *     <id> leave              ends the session of the client
 */
export class RegisterService implements ClusteredService {
  private readonly observer: ServiceObserver;
  private readonly serviceCount: number;
  private readonly stateLength: number;
  private readonly registers = new Map<string, string>();
  /** Ids of timers that are scheduled and have not fired. */
  private timers = new Set<string>();
  /** Ids of timers that were cancelled in this leadership term. The leader may have been about to let them fire. */
  private cancelled = new Set<string>();
  /** Messages to this service that have not arrived. */
  private messages = new Set<string>();
  private nextTimerId = 0n;
  private digest = 0;
  /** The log position of the last snapshot; -1 without one. It is not part of the replicated state. */
  snapshotPosition = -1;
  feed: Feed | undefined;
  private cluster!: Cluster;
  private idle!: IdleStrategy;

  /**
   * @param serviceCount number of services of each member; every service receives the messages of all
   * @param stateLength the length of further data in the state, which snapshots contain
   */
  constructor(observer: ServiceObserver, serviceCount: number, stateLength = 0) {
    this.observer = observer;
    this.serviceCount = serviceCount;
    this.stateLength = stateLength;
  }

  /** The timers and messages that the service is still waiting for. */
  get pending(): readonly string[] {
    return [...[...this.timers].map((id) => `timer ${id}`), ...[...this.messages].map((id) => `message of ${id}`)];
  }

  get logPosition(): number {
    return this.cluster?.logPosition ?? -1;
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.cluster = cluster;
    this.idle = cluster.idleStrategy;
    this.nextTimerId = BigInt(cluster.context.serviceId) * TIMERS_OF_A_SERVICE;
    if (snapshotImage !== undefined) {
      this.load(snapshotImage);
    }
    this.observer.onStart(cluster.logPosition, this.digest);
  }

  onSessionOpen(session: ClientSession): void {
    this.applied(`open ${session.id}`);
  }

  onSessionClose(session: ClientSession): void {
    this.applied(`close ${session.id}`);
  }

  onNewLeadershipTermEvent({ leadershipTermId, leaderMemberId }: NewLeadershipTerm): void {
    this.observer.onTerm(leadershipTermId, leaderMemberId);
    // Before a member leads, its services have applied the log, and have cancelled these timers.
    this.cancelled.clear();
    this.applied(`term ${leadershipTermId} of ${leaderMemberId}`);
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const text = buffer.getStringWithoutLength(offset, length);
    const [id, kind, ...words] = text.split(' ') as [string, string, ...string[]];
    if (session === undefined) {
      this.onServiceMessage(`${id} ${words[0]}`);
      if (words[1] === FLOOD_TEXT) {
        this.idle.idle(0);
      }
    } else {
      this.answerAndPublish(session, id, this.execute(id, kind, words, timestamp));
      if (kind === 'leave') {
        this.until(() => this.cluster.closeClientSession(session.id));
      }
    }
    this.applied(text);
  }

  onTimerEvent(correlationId: bigint): void {
    const id = String(correlationId);
    const isOwn = correlationId / TIMERS_OF_A_SERVICE === BigInt(this.cluster.context.serviceId);
    if (isOwn && !this.timers.delete(id) && !this.cancelled.delete(id)) {
      this.observer.onBroken(`timer ${id} fired although it was not scheduled, or was cancelled, or fired twice`);
    }
    this.applied(`timer ${id}`);
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    const state: State = {
      digest: this.digest,
      registers: [...this.registers],
      timers: [...this.timers],
      cancelled: [...this.cancelled],
      messages: [...this.messages],
      nextTimerId: String(this.nextTimerId),
      rest: 'x'.repeat(this.stateLength),
    };
    const bytes = AtomicBuffer.ofString(JSON.stringify(state));
    for (let offset = 0; offset < bytes.capacity; offset += CHUNK_LENGTH) {
      const length = Math.min(CHUNK_LENGTH, bytes.capacity - offset);
      this.until(() => publication.offer(bytes, offset, length) > 0);
    }
    this.snapshotPosition = this.cluster.logPosition;
  }

  private execute(id: string, kind: string, words: readonly string[], timestamp: bigint): string {
    switch (kind) {
      case 'later':
        this.schedule(timestamp + BigInt(words[0]!));
        return 'ok';
      case 'cancel':
        this.cancelOldest();
        return 'ok';
      case 'tell':
        this.tell(id, words[0] ?? '');
        return 'ok';
      case 'flood':
        for (let i = 0; i < FLOOD_MESSAGES; i++) {
          this.tell(`${id}/${i}`, FLOOD_TEXT);
        }
        return 'ok';
      case 'leave':
        return 'ok';
      default: {
        const input = toInput(kind, words);
        const value = applyToRegister(this.registers.get(input.key) ?? EMPTY, input);
        this.registers.set(input.key, this.feed?.scenario.oddMember === this.cluster.memberId ? 'odd' : value);
        return value;
      }
    }
  }

  private schedule(deadline: bigint): void {
    const id = this.nextTimerId++;
    this.timers.add(String(id));
    this.until(() => this.cluster.scheduleTimer(id, deadline));
  }

  private cancelOldest(): void {
    const [id] = this.timers;
    if (id !== undefined) {
      this.until(() => this.cluster.cancelTimer(BigInt(id)));
      this.timers.delete(id);
      this.cancelled.add(id);
    }
  }

  private tell(id: string, text: string): void {
    for (let serviceId = 0; serviceId < this.serviceCount; serviceId++) {
      this.messages.add(`${id} ${serviceId}`);
    }
    const message = AtomicBuffer.ofString(`${id} told ${this.cluster.context.serviceId} ${text}`);
    this.until(() => this.cluster.offer(message) > 0);
  }

  private onServiceMessage(idAndSender: string): void {
    if (!this.messages.delete(idAndSender)) {
      this.observer.onBroken(`the message for ${idAndSender} arrived although it was not sent, or arrived twice`);
    }
  }

  private applied(what: string): void {
    const { logPosition, time } = this.cluster;
    this.digest = extendDigest(this.digest, `${logPosition} ${time} ${what}`);
    this.observer.onApplied(logPosition, what.slice(0, SHOWN_LENGTH), this.digest);
  }

  private load(image: Image): void {
    const chunks: Uint8Array[] = [];
    const assembler = new ImageFragmentAssembler((buffer, offset, length) => {
      chunks.push(buffer.copyBytes(offset, length));
    });
    while (!image.isEndOfStream) {
      this.idle.idle(image.poll(assembler.onFragment, 10));
    }
    const text = chunks.map((chunk) => new TextDecoder().decode(chunk)).join('');
    const state = JSON.parse(text) as State;
    if (state.rest.length !== this.stateLength) {
      this.observer.onBroken(`a snapshot has ${state.rest.length} of ${this.stateLength} bytes of further data`);
    }
    this.digest = state.digest;
    for (const [key, value] of state.registers) {
      this.registers.set(key, value);
    }
    this.timers = new Set(state.timers);
    this.cancelled = new Set(state.cancelled);
    this.messages = new Set(state.messages);
    this.nextTimerId = BigInt(state.nextTimerId);
  }

  private answerAndPublish(session: ClientSession, id: string, output: string): void {
    const { cluster, feed } = this;
    if (feed === undefined || feed.scenario.answersFirst) {
      this.answer(session, `${id} ${output}`);
      feed?.publish(cluster, session, id);
    } else {
      this.answer(session, `${id} ${output} ${feed.publish(cluster, session, id)}`);
    }
  }

  private answer(session: ClientSession, text: string): void {
    const message = AtomicBuffer.ofString(text);
    const isLeader = this.cluster.role === ClusterRole.LEADER;
    for (let attempt = 0; attempt < ANSWER_ATTEMPTS && session.offer(message) <= 0; attempt++) {
      if (!isLeader) {
        this.observer.onBroken('a member that does not lead could not pretend to answer');
      }
      this.idle.idle(0);
    }
  }

  private until(isDone: () => boolean): void {
    this.idle.reset();
    while (!isDone()) {
      this.idle.idle(0);
    }
  }
}

export function toInput(kind: string, words: readonly string[]): RegisterInput {
  const [key, second, third] = words as [string, string, string];
  switch (kind) {
    case 'get':
      return { kind, key };
    case 'put':
      return { kind, key, value: second };
    case 'swap':
      return { kind, key, expected: second, value: third };
    default:
      throw new Error(`unknown operation ${kind}`);
  }
}
