/** A summary of everything a member has done up to a log position: see the message `Digest`. */
export interface Digest {
  readonly position: number;
  readonly token: number;
  readonly memberId: number;
  readonly serviceVersion: number;
  /** 0 if it is unknown. */
  readonly hash: number;
  readonly snapshotPosition: number;
  readonly snapshotHash: number;
  /** The newest log format that the member supports. */
  readonly newestFormat: number;
  /** The version of the service to which the member could switch; 0 if it has none. */
  readonly nextVersion: number;
  /** The hash of that definition. */
  readonly nextHash: number;
  /** See `runtimeOf`. */
  readonly runtime?: number;
  /** See `ConversionState`. */
  readonly conversion?: number;
}
