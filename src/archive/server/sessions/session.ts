/** A task that takes many duty cycles. Upstream: `io.aeron.archive.Session`. */
export interface Session {
  /** Whether the session has finished and is to be closed. */
  readonly isDone: boolean;
  /** Whether it only waits for its image or a timeout. By default, it needs every duty cycle. */
  readonly isResting?: boolean;
  /** Does the session's part of a duty cycle. Returns the amount of work done. */
  doWork(): number;
  /** Ends the session early. */
  abort(reason: string): void;
  /** Releases its resources. Called once, by the session worker. */
  close(): void;
}
