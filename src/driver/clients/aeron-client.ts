import { type AtomicCounter, MILLISECOND_NS } from '../../agrona/internal.ts';
import { isOwnLabel } from '../../protocol/internal.ts';

/**
 * A client of the driver. It is alive as long as it updates its heartbeat counter. When the heartbeat times out, the
 * conductor closes all resources of the client.
 *
 * Upstream: `io.aeron.driver.AeronClient`.
 */
export class AeronClient {
  readonly clientId: number;
  /** Whether the client has sent the command to close it. */
  isClosedByCommand = false;
  readonly #livenessTimeoutMs: number;
  readonly #heartbeatTimestamp: AtomicCounter;
  #isTimedOut = false;

  /** @param heartbeatTimestamp a counter with the time of the client's last heartbeat; `close` frees it */
  constructor(clientId: number, livenessTimeoutNs: number, heartbeatTimestamp: AtomicCounter) {
    this.clientId = clientId;
    this.#livenessTimeoutMs = Math.max(1, Math.floor(livenessTimeoutNs / MILLISECOND_NS));
    this.#heartbeatTimestamp = heartbeatTimestamp;
  }

  get heartbeatCounterId(): number {
    return this.#heartbeatTimestamp.id;
  }

  /** Whether the client is one of aeron-ts, which adds its version to the label of its heartbeat counter. */
  get isOwn(): boolean {
    return isOwnLabel(this.#heartbeatTimestamp.label() ?? '');
  }

  /** Whether the client was closed or timed out at the last `check`. */
  get isGone(): boolean {
    return this.#isTimedOut;
  }

  /**
   * Checks whether the client is still alive; called once in each timer interval. Returns true if it has closed or
   * timed out.
   */
  check(nowMs: number): boolean {
    const heartbeatMs = this.#heartbeatTimestamp.get();
    if (heartbeatMs > nowMs + this.#livenessTimeoutMs) {
      // The clock was set back after this heartbeat. Another one follows if the client is still alive.
      this.#heartbeatTimestamp.setRelease(nowMs);
    }
    this.#isTimedOut = nowMs > heartbeatMs + this.#livenessTimeoutMs;
    return this.#isTimedOut;
  }

  /**
   * Updates the heartbeat for a client that has sent a keepalive command, as old clients do, or that had no chance to
   * update it.
   */
  onKeepalive(nowMs: number): void {
    if (!this.isClosedByCommand) {
      this.#heartbeatTimestamp.setRelease(nowMs);
    }
  }

  /** Called when the client closes. The next `check` reports it as closed. */
  onClose(): void {
    this.isClosedByCommand = true;
    this.#heartbeatTimestamp.setRelease(0);
  }

  close(): void {
    this.#heartbeatTimestamp.close();
  }
}
