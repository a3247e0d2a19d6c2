import { AeronError, messageOf, SECOND_NS } from '../../agrona/internal.ts';
import type { MemberDirectory } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { moduleUrl } from '../../threads/mod.ts';
import { openConnection } from '../admin-connection.ts';
import { loadAuthenticator } from '../authenticator-module.ts';
import type { MemberOptions } from './member-options.ts';

/** Enough for an election among members that start at the same time. */
const ANSWER_TIMEOUT_NS: number = 8 * SECOND_NS;

const CODES_OF_DAMAGE: readonly string[] = [
  'CATALOG_VERSION',
  'DAMAGED_LOG',
  'INVALID_CATALOG',
  'INVALID_NODE_STATE',
  'INVALID_RECORDING_LOG',
  'LOST_RECORDING_LOG',
  'NODE_STATE_VERSION',
  'RECORDING_MISMATCH',
  'UNKNOWN_RECORDING',
];

/** Whether a member has failed because it cannot read one of its files. */
export function isFileDamage(error: unknown): boolean {
  return (
    error instanceof Error &&
    ((AeronError.is(error) && CODES_OF_DAMAGE.includes(error.code)) || isFileDamage(error.cause))
  );
}

/** A repair needs the archive's code, which the launching thread does not load otherwise. */
export function loadRepair(): Promise<typeof import('./repair-files.ts')> {
  return import('./repair-files.ts');
}

/** Runs `repairFiles` for a member that cannot read its files. A process repairs once, so that a failing disk is noticed. */
export class AutoRepair {
  readonly #directory: MemberDirectory;
  readonly #options: MemberOptions;
  readonly #platform: Platform;
  #hasRepaired: boolean = false;

  constructor(directory: MemberDirectory, options: MemberOptions, platform: Platform) {
    this.#directory = directory;
    this.#options = options;
    this.#platform = platform;
  }

  /** Returns whether the member can be launched again. @param node the one that has failed, if it was launched */
  async tryAfter(error: unknown, node?: { close(): Promise<void> }): Promise<boolean> {
    const { members, credentials, authenticator } = this.#options;
    const { environment } = this.#platform;
    if (this.#hasRepaired || members.length < 3 || !isFileDamage(error)) {
      return false;
    }
    environment.warn(
      `this member cannot read its files, and asks the leader whether it has all the data: ${messageOf(error)}`,
    );
    try {
      await node?.close();
      const { repairFiles } = await loadRepair();
      const { credentialsSupplier } = await loadAuthenticator(authenticator && moduleUrl(authenticator));
      await using connection = await openConnection({ members, credentials, credentialsSupplier }, ANSWER_TIMEOUT_NS);
      const asking = { ...connection, lacksKey: undefined };
      this.#hasRepaired = await connection.run(repairFiles(asking, this.#platform, this.#directory));
    } catch (cause) {
      environment.warn(`this member could not repair its files: ${messageOf(cause)}`);
    }
    return this.#hasRepaired;
  }
}
