import type { AtomicBuffer } from '../../agrona/internal.ts';
import type { Image } from '../../client/internal.ts';
import type { ClientSession, Cluster } from '../../cluster/mod.ts';
import { type Draw, InvariantError } from '../../simulation/internal.ts';
import type { AnyService } from '../definition/mod.ts';
import { areEqual, decode, difference } from '../encoding/mod.ts';
import { CHECK_TIMER_ID, type CopyQuestion, decodeMessage, type EncodedState, KitService } from '../host/mod.ts';
import type { Entry, Reference } from './reference.ts';
import { SimulatedThread } from './simulated-thread.ts';

/** Connects the services of a simulation with its checks. */
export interface Inspection {
  readonly reference: Reference;
  /** The client endpoints of the members, through which those with two versions agree on the switch. */
  readonly ingressEndpoints: readonly string[];
  /** Called when a check has failed. */
  fail(error: unknown): void;
  onSnapshot(member: number, position: number): void;
}

/** A member's service whose state is compared with the reference after each log entry. */
export class CheckedService extends KitService {
  readonly #member: number;
  readonly #inspection: Inspection;
  #cluster!: Cluster;

  /** @param slowQueries decides which queries take long; undefined if none do */
  constructor(service: AnyService, member: number, inspection: Inspection, slowQueries?: Draw) {
    super(
      service,
      service.previous === undefined ? [] : inspection.ingressEndpoints,
      slowQueries &&
        new SimulatedThread(
          slowQueries,
          () => this.#cluster.aeron.context.platform.clock.nanoTime(),
          () => this,
        ),
    );
    this.#member = member;
    this.#inspection = inspection;
  }

  override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    super.onStart(cluster, snapshotImage);
  }

  override onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    const message = decodeMessage(buffer, offset, length, this.format);
    super.onSessionMessage(session, timestamp, buffer, offset, length);
    if (message !== undefined && message.kind !== 'digest') {
      this.#compare(timestamp, message, session);
    }
  }

  override onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    super.onTimerEvent(correlationId, timestamp);
    this.#compare(timestamp, { kind: correlationId === CHECK_TIMER_ID ? 'check' : 'timers' });
  }

  protected override encodeState(): EncodedState {
    this.#inspection.onSnapshot(this.#member, this.#cluster.logPosition);
    return super.encodeState();
  }

  protected override answerQuery({ question, entry }: CopyQuestion): Uint8Array {
    const outcome = super.answerQuery({ question, entry });
    const nowMs = Math.max(entry.nowMs, Number(this.#cluster.time));
    this.#inspection.reference.answerLater(this.#cluster.logPosition, question, { ...entry, nowMs });
    return outcome;
  }

  #compare(timestamp: bigint, message: Entry, session?: ClientSession): void {
    const { reference } = this.#inspection;
    try {
      const expected = reference.after(this.#cluster.logPosition, Number(timestamp), message, session);
      const { replicated } = this;
      if (!areEqual(replicated, expected)) {
        const where = difference(decode(replicated), decode(expected), '');
        throw new InvariantError(
          `member ${this.#member} has a different state than its log entries produce: ${where?.slice(1)}. Handlers may depend only on ` +
            'state, input and context: any other data is lost when a member restarts, and differs between members',
        );
      }
    } catch (error) {
      this.#inspection.fail(error);
    }
  }
}
