/*
 * What users can plug into a driver. All functions run in the driver's thread, which has no event loop: they must return
 * at once, and cannot be async. Positions and lengths are in bytes, times in nanoseconds of a monotonic clock.
 */

/** Resolves the names in channels. Upstream: `io.aeron.driver.NameResolver`. */
export interface NameResolver {
  /** Translates a whole `endpoint` or `control` value, which need not have a port, to 'host:port'. undefined keeps it. */
  lookup?(value: string, uriParamName: string, isReLookup: boolean): string | undefined;
  /** Returns a numeric address, or another name for the system to resolve. undefined leaves `host` to the system. */
  resolve?(host: string, uriParamName: string, isReResolution: boolean): string | undefined;
  close?(): void;
}

/** Called once, when the driver starts. */
export type NameResolverSupplier = () => NameResolver;

/** The publication or image for which a strategy is requested. */
export interface ControlledStream {
  /** The value of the channel's `fc` or `cc` parameter up to the first comma; undefined without one. */
  readonly name: string | undefined;
  /** The other comma-separated parts of that value. */
  readonly args: readonly string[];
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  readonly termLength: number;
  readonly mtuLength: number;
}

/** A status message. The object is reused, so copy the fields that you keep. */
export interface ReceiverStatus {
  readonly receiverId: bigint;
  /** 'host:port' */
  readonly address: string;
  /** The position up to which the receiver's subscribers have consumed the stream. */
  readonly position: number;
  /** How much the receiver accepts beyond `position`. */
  readonly windowLength: number;
  readonly groupTag: bigint | undefined;
  /** Whether the receiver is leaving. */
  readonly isEndOfStream: boolean;
}

/**
 * Determines the position up to which one publication may send. The driver caps it at the window of the fastest receiver.
 * Upstream: `io.aeron.driver.FlowControl`.
 */
export interface FlowControl {
  /** Returns the new sender limit. */
  onStatusMessage(status: ReceiverStatus, senderLimit: number, nowNs: number): number;
  /** Called in each duty cycle that sends no data. Returns the new sender limit. */
  onIdle?(nowNs: number, senderLimit: number, senderPosition: number, isEndOfStream: boolean): number;
  /** Whether the publication counts as connected. By default, one receiver is enough. */
  hasRequiredReceivers?(): boolean;
  /** Called before the setup frame that a joining receiver has requested is sent. */
  onSetup?(senderLimit: number, nowNs: number): void;
  /** Called when a receiver has rejected the stream. */
  onError?(receiverId: bigint, nowNs: number): void;
  close?(): void;
}

/** Called for each UDP publication. undefined selects the built-in strategy; an error refuses the publication. */
export type FlowControlSupplier = (stream: ControlledStream) => FlowControl | undefined;

/** The state of an image. The object is reused, so copy the fields that you keep. */
export interface ImageProgress {
  /** The current receiver window. */
  readonly windowLength: number;
  /** The position of the slowest subscriber. */
  readonly consumptionPosition: number;
  /** The position up to which there is no gap. */
  readonly rebuildPosition: number;
  /** The highest position that was received. */
  readonly hwmPosition: number;
  /** Whether a new gap was found since the last call. */
  readonly lossOccurred: boolean;
}

/**
 * Determines the receiver window of one image. The driver keeps it between the MTU and `maxWindowLength`.
 * Upstream: `io.aeron.driver.CongestionControl`.
 */
export interface CongestionControl {
  /** Called in each duty cycle. Returns the window; each change sends a status message. */
  onTrackRebuild(progress: ImageProgress, nowNs: number): number;
  /** `maxWindowLength` by default. */
  initialWindowLength?(): number;
  /** Called in each duty cycle. Each true sends a request, whose reply goes to `onRttMeasurement`. */
  shouldMeasureRtt?(nowNs: number): boolean;
  onRttMeasurement?(nowNs: number, rttNs: number): void;
  close?(): void;
}

/** Called for each UDP image. undefined selects the built-in strategy. */
export type CongestionControlSupplier = (
  stream: ControlledStream & { readonly maxWindowLength: number },
) => CongestionControl | undefined;
