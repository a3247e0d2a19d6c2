import { lstatSync } from 'node:fs';
import { messageOf, SECOND_NS } from '../../agrona/internal.ts';
import { askLeader, doubtAbout, isFileDamage } from '../../cluster/admin/mod.ts';
import { type MemberDirectory, readRepairNote, writeRepairNote } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { moduleUrl } from '../../threads/mod.ts';
import { openConnection } from '../admin-connection.ts';
import { loadAuthenticator } from '../authenticator-module.ts';
import type { MemberOptions } from './member-options.ts';

/** Enough for an election among members that start at the same time. */
const ANSWER_TIMEOUT_NS: number = 8 * SECOND_NS;
const CHECK_INTERVAL_MS: number = 5000;

/**
 * Does what `aeron repair` does, for a member that cannot read its files, if the leader has all that it has committed. The old data
 * stays in the folder `.auto-repair` until the copy is complete. A process repairs once, so that a failing disk is noticed.
 */
export class AutoRepair {
  readonly #directory: MemberDirectory;
  readonly #options: MemberOptions;
  readonly #platform: Platform;
  readonly #aside: string;
  #hasRepaired: boolean = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(directory: MemberDirectory, options: MemberOptions, platform: Platform) {
    this.#directory = directory;
    this.#options = options;
    this.#platform = platform;
    this.#aside = `${directory.root}/.auto-repair`;
    this.#deleteLater();
  }

  /** Returns whether the member can be launched again. @param node the one that has failed, if it was launched */
  async tryAfter(error: unknown, node?: { close(): Promise<void> }): Promise<boolean> {
    const { members, credentials, authenticator } = this.#options;
    const { environment, files } = this.#platform;
    const directory = this.#directory;
    if (
      this.#hasRepaired ||
      members.length < 3 ||
      !isFileDamage(error) ||
      files.exists(this.#aside) ||
      !isInOnePlace(directory)
    ) {
      return false;
    }
    environment.warn(
      `this member cannot read its files, and asks the leader whether it has all the data: ${messageOf(error)}`,
    );
    try {
      await node?.close();
      const { credentialsSupplier } = await loadAuthenticator(authenticator && moduleUrl(authenticator));
      await using connection = await openConnection({ members, credentials, credentialsSupplier }, ANSWER_TIMEOUT_NS);
      const doubt = doubtAbout(
        this.#platform,
        directory,
        await connection.run(askLeader({ ...connection, lacksKey: undefined })),
      );
      if (doubt !== undefined) {
        environment.warn(`this member keeps its files. ${doubt}`);
        return false;
      }
    } catch (cause) {
      environment.warn(`this member keeps its files, because the leader cannot be asked: ${messageOf(cause)}`);
      return false;
    }
    this.#hasRepaired = true;
    files.makeDirectories(this.#aside);
    // After a crash in between, the member lacks a part of its data, and refuses to start.
    files.rename(directory.archiveDir, `${this.#aside}/archive`);
    files.rename(directory.clusterDir, `${this.#aside}/cluster`);
    files.makeDirectories(directory.clusterDir);
    files.syncDirectory(this.#aside);
    files.syncDirectory(directory.root);
    writeRepairNote(directory, 'emptied');
    environment.warn(`this member copies the data of the leader. Until then, its old files are in ${this.#aside}`);
    this.#deleteLater();
    return true;
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #deleteLater(): void {
    const { environment, files } = this.#platform;
    const check = (): void => {
      try {
        const isMoved = files.exists(`${this.#aside}/cluster`);
        if (isMoved && this.#directory.has('identity.json') && readRepairNote(this.#directory) !== 'emptied') {
          files.removeTree(this.#aside);
        }
        this.#deleteLater();
      } catch (error) {
        environment.warn(`${this.#aside} is no longer needed, and cannot be deleted: ${messageOf(error)}`);
      }
    };
    this.#timer = files.exists(this.#aside) ? setTimeout(check, CHECK_INTERVAL_MS).unref() : undefined;
  }
}

/** Whether both folders are in the member's directory itself, and not on a volume that may be missing, or stay behind. */
export function isInOnePlace({ root, archiveDir, clusterDir }: MemberDirectory): boolean {
  const deviceOf = (path: string): number | undefined => {
    const stat = lstatSync(path, { throwIfNoEntry: false });
    return stat?.isDirectory() ? stat.dev : undefined;
  };
  const isDefault = archiveDir === `${root}/archive` && clusterDir === `${root}/cluster`;
  return isDefault && [archiveDir, clusterDir].every((path) => deviceOf(path) === deviceOf(`${root}/.`));
}
