import {
  AtomicCounter,
  appendToLabel,
  CountersDescriptor,
  type CountersReader,
  MILLISECOND_NS,
} from '../agrona/internal.ts';
import { AeronCounters, VERSION_INFO } from '../protocol/internal.ts';
import type { AeronContext } from './context.ts';
import type { DriverConnection } from './driver-connection.ts';
import { ClientTimeoutError, DriverTimeoutError } from './errors.ts';

const { DRIVER_HEARTBEAT_TYPE_ID } = AeronCounters;
const { KEY_OFFSET, metaDataOffset, NULL_COUNTER_ID, RECORD_ALLOCATED } = CountersDescriptor;

/** Updates the heartbeat of the client, and checks the driver's. */
export class ClientLiveness {
  readonly #context: AeronContext;
  readonly #connection: DriverConnection;
  readonly #counters: CountersReader;
  readonly #clientId: number;
  #heartbeat: AtomicCounter | undefined;
  #timeOfLastKeepaliveNs: number;
  /** The latest heartbeat seen from the driver, and the time at which it changed. */
  #driverHeartbeatMs = 0;
  #driverSeenNs: number;

  constructor(context: AeronContext, connection: DriverConnection, counters: CountersReader, clientId: number) {
    this.#context = context;
    this.#connection = connection;
    this.#counters = counters;
    this.#clientId = clientId;
    this.#timeOfLastKeepaliveNs = context.platform.clock.nanoTime();
    this.#driverSeenNs = this.#timeOfLastKeepaliveNs;
  }

  /**
   * Updates and checks the heartbeats every `keepAliveIntervalNs`. Returns 1 when it did, otherwise 0.
   * @throws DriverTimeoutError, ClientTimeoutError when the client cannot continue
   */
  check(nowNs: number): number {
    if (nowNs - this.#timeOfLastKeepaliveNs <= this.#context.keepAliveIntervalNs) {
      return 0;
    }
    this.#checkDriver(nowNs);
    this.#keepAlive(nowNs);
    return 1;
  }

  /** Labels the heartbeat counter as soon as it exists, because the driver recognises clients of aeron-ts by that. */
  onCounterReady(registrationId: number, counterId: number): void {
    if (registrationId === this.#clientId && this.#heartbeat === undefined && this.#isActive(counterId)) {
      this.#adopt(counterId);
    }
  }

  /**
   * Measures how long ago the driver's heartbeat last changed. Its timestamp cannot be compared with the current time,
   * because the system clock may have been set.
   */
  #checkDriver(nowNs: number): void {
    const { aeronDirectoryName, driverTimeoutMs } = this.#context;
    const heartbeatMs = this.#connection.toDriver.consumerHeartbeatTime();
    if (heartbeatMs < 0) {
      throw new DriverTimeoutError(`the media driver of ${aeronDirectoryName} has been shut down`);
    }
    if (heartbeatMs !== this.#driverHeartbeatMs) {
      this.#driverHeartbeatMs = heartbeatMs;
      this.#driverSeenNs = nowNs;
    }
    const ageMs = Math.round((nowNs - this.#driverSeenNs) / MILLISECOND_NS);
    if (ageMs > driverTimeoutMs) {
      throw new DriverTimeoutError(
        `the media driver of ${aeronDirectoryName} has sent no heartbeat: age=${ageMs}ms > timeout=${driverTimeoutMs}ms ` +
          '(driverTimeoutMs)',
      );
    }
  }

  /** Writes the heartbeat to its counter, which the driver creates with the first command of a client. */
  #keepAlive(nowNs: number): void {
    const nowMs = this.#context.platform.clock.epochTimeMs();
    if (this.#heartbeat === undefined) {
      const counterId = this.#counters.findAllocated((id) => this.#isHeartbeat(id));
      if (counterId === NULL_COUNTER_ID) {
        return;
      }
      this.#adopt(counterId).setRelease(nowMs);
    } else if (this.#isActive(this.#heartbeat.id)) {
      this.#heartbeat.setRelease(nowMs);
    } else {
      throw new ClientTimeoutError(`unexpected close of the heartbeat counter ${this.#heartbeat.id} of this client`);
    }
    this.#timeOfLastKeepaliveNs = nowNs;
  }

  #adopt(counterId: number): AtomicCounter {
    this.#heartbeat = new AtomicCounter(this.#connection.countersValues, counterId);
    appendToLabel(this.#connection.countersMetaData, counterId, ` name=${this.#context.clientName} ${VERSION_INFO}`);
    return this.#heartbeat;
  }

  #isActive(counterId: number): boolean {
    return this.#counters.getCounterState(counterId) === RECORD_ALLOCATED && this.#isHeartbeat(counterId);
  }

  /** Whether a counter is the heartbeat of this client: its key is the id of the client. */
  #isHeartbeat(counterId: number): boolean {
    const keyOffset = metaDataOffset(counterId) + KEY_OFFSET;
    return (
      this.#counters.getCounterTypeId(counterId) === DRIVER_HEARTBEAT_TYPE_ID &&
      this.#connection.countersMetaData.getBigInt64(keyOffset) === BigInt(this.#clientId)
    );
  }
}
