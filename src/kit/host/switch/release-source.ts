import type { AnyService } from '../../definition/mod.ts';
import type { ServiceFacts, UpgradeFacts } from '../../encoding/mod.ts';
import type { ReleaseTable } from '../machine/releases.ts';

/** What the image of a member asks of the cluster. */
export interface ImageRequest {
  /** What the log is to record as installed, once all members ask for the same. */
  readonly file?: { readonly hash: string; readonly version: number; readonly bytes: Uint8Array };
  /** Set if the leader records `file` at once, and without a switch. */
  readonly isRecordOnly?: boolean;
  /** Set if there is no answer yet. */
  readonly isPending?: boolean;
  /** For clients, in place of the progress of the agreement. */
  readonly facts?: UpgradeFacts;
  /** For the log of the leader. */
  readonly notice?: string;
}

export interface Image {
  /** Never waits. */
  request(table: ReleaseTable, directory: string, isLeader: boolean): ImageRequest;
  /** Called when the log records an image as installed. Returns sentences for the log of the leader. */
  onInstalled(table: ReleaseTable, directory: string, position: number): string[];
}

/** Provides the code of the releases that the log names. `directory` is that of the member, standby or backup. */
export interface ReleaseSource {
  /** The release with which this member was started. */
  readonly image?: Image | undefined;
  /** Describes the active release for tools; undefined if its file is missing. */
  describe?(table: ReleaseTable, directory: string): ServiceFacts['release'];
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
