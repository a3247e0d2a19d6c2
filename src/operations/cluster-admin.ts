import type { Writable } from 'node:stream';
import { AeronError, SECOND_NS } from '../agrona/internal.ts';
import { type ChangeRequest, findSource, requestChange } from '../cluster/admin/mod.ts';
import type { LogIdentity } from '../cluster/files/mod.ts';
import { type Members, parseMemberEndpoints } from '../cluster/protocol/mod.ts';
import { checkNames } from '../kit/definition/mod.ts';
import { requireNode } from '../platform/native/internal.ts';
import { ClusterHealth, type Health } from './cluster-health.ts';
import { type AdminOptions, openConnection, parseAddresses } from './connection.ts';
import { type ReleaseInfo, type RollbackOptions, releasesWith, rollBackWith, type SwitchResult } from './deploy.ts';
import { type DeployOptions, type DeployResult, deploy, SWITCH_OPTIONS, withClient } from './reviewed-deploy.ts';
import { type RolloutOptions, rollOut } from './rollout.ts';
import { isStoreUrl } from './store/mod.ts';
import { backUpToStore } from './store-backup.ts';
import { type BackupOptions, type BackupResult, backUp, backUpToFile, type TakenBackup } from './take-backup.ts';

/** Longer than an election with upstream's timeouts. */
const TIMEOUT_NS = 20 * SECOND_NS;

/** A cluster as one of its members sees it. */
export interface ClusterStatus {
  readonly leaderMemberId: number;
  readonly members: Members['all'];
  /** The cluster id and the timeline; undefined for members of Java or of an earlier release. */
  readonly identity: LogIdentity | undefined;
}

export interface ChangeOptions {
  /** Called repeatedly with what the request is waiting for. */
  readonly onProgress?: (text: string) => void;
}

/**
 * Administers a running cluster over the network. Each operation connects by itself, so there is nothing to close.
 *
 * Operations reject with BACKUP_FAILED when no member answers. Requests to the leader resolve with its description of the
 * result once they are complete, or reject with CHANGE_REFUSED. By default, it accepts them only from the hosts of members.
 */
export class ClusterAdmin {
  readonly #options: AdminOptions;

  /** @throws AeronError CONFIGURATION */
  constructor(options: AdminOptions) {
    requireNode('ClusterAdmin');
    checkNames('ClusterAdmin', options, { members: true, credentials: true, credentialsSupplier: true, signal: true });
    parseAddresses(options.members);
    this.#options = options;
  }

  /** Lists the members and the leader. */
  async status(): Promise<ClusterStatus> {
    await using connection = await openConnection(this.#options, TIMEOUT_NS);
    const { offer } = await connection.run(findSource(connection, new Map(), 0));
    return { leaderMemberId: offer.leaderMemberId, members: offer.members.all, identity: offer.identity };
  }

  /** Checks that all members follow one leader and have caught up, so that one of them may be restarted. */
  async health(): Promise<Health> {
    await using health = await ClusterHealth.open(this.#options);
    return await health.check();
  }

  /** Adds a member that was started with `join`. @param address 'd:9000', or its five endpoints separated by commas */
  async addMember(memberId: number, address: string, options?: ChangeOptions): Promise<string> {
    const endpoints = address.includes(',')
      ? address
      : Object.values(parseAddresses(address)[0]!).filter(Boolean).join();
    return this.#change({ kind: 'ADD', memberId, endpoints }, options);
  }

  removeMember(memberId: number, options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'REMOVE', memberId }, options);
  }

  /** @param memberId the next leader; by default any other member */
  transferLeadership(memberId?: number, options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'HAND_OVER', memberId }, options);
  }

  /** Takes a snapshot. Resolves when the leader has stored it. */
  snapshot(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'SNAPSHOT' }, options);
  }

  /** Stops appending to the log, so that calls wait until `resume`. */
  suspend(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'SUSPEND' }, options);
  }

  /** Ends a suspension. */
  resume(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'RESUME' }, options);
  }

  /** Stops the cluster after a snapshot. Resolves when it is stored, and the followers have stopped or timed out. */
  shutdown(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'SHUTDOWN' }, options);
  }

  /** Stops the cluster without a snapshot. */
  abort(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'ABORT' }, options);
  }

  /** Lets the cluster time follow a jump of the clocks that the members have reported. This cannot be undone. */
  confirmTime(options?: ChangeOptions): Promise<string> {
    return this.#change({ kind: 'CONFIRM_TIME' }, options);
  }

  /** Adds a backup to a folder or an object store, and then deletes expired ones. @throws AeronError BACKUP_FAILED, IDENTITY_MISMATCH */
  backup(options: BackupOptions): Promise<BackupResult> {
    return (isStoreUrl(options?.to) ? backUpToStore : backUp)(this.#options, options);
  }

  /** Writes one backup as a .tar.gz, to a new file or to a stream, which it ends. */
  backupToFile(to: string | Writable, { releases }: Pick<BackupOptions, 'releases'> = {}): Promise<TakenBackup> {
    return backUpToFile(this.#options, to, releases);
  }

  /** Restarts the members of a kit service one at a time, followers first. @throws AeronError ROLLOUT_STOPPED */
  rollout(options: RolloutOptions): Promise<void> {
    return rollOut(this.#options, options);
  }

  /**
   * Sends a release to a secured cluster, tries it on a copy of the state, and switches all members to it at one log position.
   * @param release the path or the contents of a file from `buildRelease`
   * @throws AeronError DEPLOY_REFUSED, DEPLOY_IN_PROGRESS, DEPLOY_INTERRUPTED, INVALID_RELEASE, RELEASE_LOAD_FAILED, STATE_MISMATCH,
   *   UPGRADE_FAILED, WRONG_SERVICE, after all of which the previous code keeps serving
   */
  deploy(release: string | URL | Uint8Array, options: DeployOptions = {}): Promise<DeployResult> {
    return deploy(this.#options, release, options);
  }

  /** Switches back to an earlier release, if the state still fits it. @throws AeronError MISSING_RELEASE; as `deploy` */
  async rollback(options: RollbackOptions = {}): Promise<SwitchResult> {
    checkNames('rollback', options, { ...SWITCH_OPTIONS, to: true });
    return withClient(this.#options, (client) => rollBackWith(client, { ...options, signal: this.#options.signal }));
  }

  /** Lists the last 100 switches to a release, newest first. */
  releases(): Promise<ReleaseInfo[]> {
    return withClient(this.#options, releasesWith);
  }

  async #change(change: ChangeRequest, { onProgress = () => {} }: ChangeOptions = {}): Promise<string> {
    const { kind, memberId } = change;
    if (memberId !== undefined && memberId !== (memberId & 0x7fff_ffff)) {
      throw new AeronError('CONFIGURATION', `member id ${memberId} must be a whole number from 0, such as 3`);
    }
    // The new member may lead before the change is confirmed.
    const added = change.endpoints === undefined ? [] : [parseMemberEndpoints(change.endpoints).consensus];
    await using connection = await openConnection(this.#options, TIMEOUT_NS);
    const { all } = (await connection.run(findSource(connection, new Map(), 0))).offer.members;
    const ids = all.map(({ id }) => id);
    if (kind !== 'ADD' && memberId !== undefined && !ids.includes(memberId)) {
      throw new AeronError('CHANGE_REFUSED', `there is no member ${memberId}; the members are ${ids.join(', ')}`);
    }
    const asked = new Set([...all.map(({ endpoints }) => endpoints.consensus), ...added]);
    return await connection.run(requestChange(connection, [...asked], change, onProgress));
  }
}
