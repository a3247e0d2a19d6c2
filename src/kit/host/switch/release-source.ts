import type { AnyService } from '../../definition/mod.ts';

/** Provides the code of the releases that the log names. `directory` is that of the member, standby or backup. */
export interface ReleaseSource {
  /** The release with which this member was started. */
  readonly own?:
    | { readonly hash: string; readonly formerHash?: string; readonly version: number; readonly bytes: Uint8Array }
    | undefined;
  /** Whether `own` is the file that a restore has extracted. A start with it asks for no switch. */
  readonly isRestored?: boolean;
  /** Whether code may travel in the log. Otherwise only files on this machine run. */
  trustsLog(directory: string): boolean;
  /** Called at the first switch of a log that began without releases. */
  keepProgram(directory: string): void;
  /** Interrupts a task that takes too long. */
  runWithin(limitMs: number, task: () => void): void;
  /**
   * @param fromLog the file, if the log or the snapshot has it
   * @throws AeronError MISSING_RELEASE, INVALID_RELEASE, RELEASE_LOAD_FAILED
   */
  load(hash: string, fromLog: Uint8Array | undefined, directory: string, timeoutMs: number): AnyService;
}
