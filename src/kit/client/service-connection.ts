import { type ClusterClient, SessionState } from '../../cluster/client/mod.ts';
import * as Messages from './messages.ts';

/** What a connection sends. */
export interface MessageSource {
  hasClientId(): boolean;
  /** Called when the connection asks the service to identify itself. */
  onOpening(): void;
  nextMessage(): Uint8Array | undefined;
}

/**
 * The connection to a service, over one session after another. In each session, it first asks the service to identify itself
 * and, if necessary, for a client id. Then it sends the messages of its source, one at a time.
 */
export class ServiceConnection {
  readonly #source: MessageSource;
  #session: ClusterClient | undefined;
  /** How far the service of this session has identified itself. */
  #peer: 'unknown' | 'asked' | 'checked' = 'unknown';
  /** The pump is 'paused' while the leader hands over. */
  #pumpState: 'idle' | 'due' | 'sending' | 'paused' = 'idle';
  /** The correlation id of the last `OpenClient`. */
  #correlationId = 0;
  #isOpening = false;

  constructor(source: MessageSource) {
    this.#source = source;
  }

  /** Whether the service has yet to answer the request for its identity, or for a client id. */
  get isOpening(): boolean {
    return this.#isOpening;
  }

  get isPeerChecked(): boolean {
    return this.#peer === 'checked';
  }

  /** Whether messages wait because the leader hands over. No event ends that, so call `sendSoon` from time to time. */
  get isPaused(): boolean {
    return this.#pumpState === 'paused';
  }

  /** @param session undefined between two sessions */
  use(session: ClusterClient | undefined): void {
    this.#session = session;
    this.#peer = 'unknown';
    session?.on('stateChange', () => this.sendSoon());
  }

  isAnswer(correlationId: number): boolean {
    return correlationId === this.#correlationId;
  }

  /** Runs the check of the service's identity. If that throws, the source's messages are no longer sent. */
  checkPeer<T>(check: () => T): T {
    this.#peer = 'asked';
    const result = check();
    this.#peer = 'checked';
    return result;
  }

  /** Stops waiting for an answer. The connection asks again if it still needs one. */
  endOpening(): void {
    this.#isOpening = false;
  }

  /** Sends pending messages in a microtask, so that all calls of the current callback share messages. */
  sendSoon(): void {
    if (this.#pumpState === 'idle' || this.#pumpState === 'paused') {
      this.#pumpState = 'due';
      void Promise.resolve().then(() => this.#pump());
    }
  }

  async #pump(): Promise<void> {
    this.#pumpState = 'sending';
    const session = this.#session;
    let isPaused = false;
    try {
      while (session !== undefined && session === this.#session && session.state === SessionState.CONNECTED) {
        // A message that waited in the session would reach the next leader twice: it gets all open calls.
        isPaused = session.session.isPaused;
        const message = isPaused ? undefined : this.#nextMessage();
        if (message === undefined) {
          break;
        }
        await session.send(message);
      }
    } catch (error) {
      // Anything that a closed session has not sent is resent in the next one.
      if (session?.isClosed !== true) {
        throw error;
      }
    } finally {
      this.#pumpState = isPaused ? 'paused' : 'idle';
      if (session !== this.#session) {
        this.sendSoon();
      }
    }
  }

  #nextMessage(): Uint8Array | undefined {
    const hasId = this.#source.hasClientId();
    if (this.#isOpening || (hasId && this.isPeerChecked)) {
      return this.isPeerChecked ? this.#source.nextMessage() : undefined;
    }
    // The oldest releases describe themselves only to new clients, so a probe is not repeated.
    const isProbe = hasId && this.#peer === 'unknown';
    this.#peer = this.isPeerChecked ? 'checked' : 'asked';
    this.#isOpening = true;
    this.#source.onOpening();
    return isProbe ? Messages.calls(Messages.PROBE) : Messages.openClient(++this.#correlationId);
  }
}
