import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ListenAddress } from '../agrona/internal.ts';
import { callerOf, requestEffects } from '../kit/client/mod.ts';
import { NEWEST_RULES, parseRelease, type Release, variantsOf } from '../kit/code/release/mod.ts';
import type { AnyService } from '../kit/definition/mod.ts';
import { connect, type ServiceClient } from '../kit/mod.ts';
import { cancelWith, deployWith, packageRootOf, releasesWith, type SwitchOptions } from '../operations/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { type Checkpoint, DevHistory } from './dev-history.ts';
import { type MemberEvent, MemberProcesses } from './member-processes.ts';
import { type DevProject, devDataOf } from './project.ts';

const FILES = { first: 'first.release', active: 'active.release', effects: 'effects.mjs' };

export type ClusterEvent = MemberEvent | { readonly kind: 'leader'; readonly member: number };

/** The members of `aeron dev`, their data, and an operator's client. */
export class DevCluster {
  readonly members: readonly string[];
  readonly history: DevHistory;
  readonly #project: DevProject;
  readonly #dir: string;
  readonly #report: (event: ClusterEvent) => void;
  readonly #inspect: ListenAddress | undefined;
  #processes: MemberProcesses | undefined;
  #client: ServiceClient<AnyService> | undefined;
  #leader: number | undefined;
  #lastLeader = 0;
  /** A restore pauses effects until an operator has checked them. */
  #isRestored = false;

  constructor(
    project: DevProject,
    members: readonly string[],
    report: (event: ClusterEvent) => void,
    inspect?: ListenAddress,
  ) {
    this.#inspect = inspect;
    this.members = members;
    this.#project = project;
    this.#dir = devDataOf(project.root, members.length);
    this.#report = report;
    this.history = new DevHistory(join(this.#dir, 'earlier'));
  }

  /** The release that was deployed last; undefined if there is no data. */
  readRelease(): Release | undefined {
    const path = this.#pathOf('active');
    return existsSync(path) ? parseRelease(readFileSync(path), path) : undefined;
  }

  /** The bundle of the effects that belong to that release; '' if there are none, undefined if they are unknown. */
  readEffects(): string | undefined {
    const path = this.#pathOf('effects');
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }

  directoriesOf(service: string): string[] {
    return this.members.map((_, member) => join(this.#dir, `${service}-${member}`));
  }

  /** Prepares a cluster without data. */
  create(release: Release): void {
    mkdirSync(this.#dir, { recursive: true });
    this.#store('first', release);
    this.#store('active', release);
  }

  /** Resolves with a client when there is a leader. */
  async start(signal: AbortSignal): Promise<ServiceClient<AnyService>> {
    signal.throwIfAborted();
    const { members } = this;
    const { keys } = this.#project;
    const crash = new AbortController();
    // Members that start with another file than before would take that as a request to switch.
    const options = { members, dir: this.#dir, credentials: keys.pathOf('member'), release: this.#pathOf('first') };
    const folder = dirname(this.#project.entry);
    const inspect = this.#inspect && { address: this.#inspect, root: packageRootOf(folder) ?? folder };
    this.#processes = new MemberProcesses({ ...options, inspect }, (event) => {
      if (event.kind === 'crashed' && this.#client === undefined) {
        crash.abort(new AeronError('CONFIGURATION', `member ${event.member} failed to start: ${event.text}`));
      } else {
        this.#report(event);
      }
    });
    // A member whose last call never returned waits for an operator, who must be able to reset or quit.
    await Promise.race([this.#processes.start(), once(signal, 'abort')]);
    const client = await connect<AnyService>({
      members,
      name: 'aeron dev',
      credentials: keys.pathOf('operator'),
      signal: AbortSignal.any([signal, crash.signal]),
    });
    this.#client = client;
    // This also ends a deploy that is waiting for a leader.
    signal.addEventListener('abort', () => void client.close());
    client.on('connected', ({ leaderMemberId }) => {
      this.#leader = leaderMemberId;
      this.#lastLeader = leaderMemberId;
      this.#report({ kind: 'leader', member: leaderMemberId });
    });
    if (this.#isRestored) {
      await requestEffects(callerOf(client), { action: 'resume' }, signal);
      this.#isRestored = false;
    }
    this.#project.announce(members);
    return client;
  }

  /** Resolves with whether the release was new. */
  async deploy(
    release: Release,
    effects: string,
    confirmMigration: SwitchOptions['confirmMigration'],
    onNote: (text: string) => void,
  ): Promise<boolean> {
    const { release: running, version } = callerOf(this.#client!).latestFacts!;
    // A restart with unchanged source keeps earlier rules.
    const kept = running && running.rules < NEWEST_RULES ? variantsOf(release) : [];
    const file = kept.find(({ hash }) => hash === running!.hash) ?? release;
    const { changed } = await deployWith(this.#client!, file, {
      // A copy takes long to start, and is worth it only for a migration.
      onCopy: release.version > version,
      dropUnusedFields: true,
      confirmMigration,
      onConverting: onNote,
      onRules: onNote,
    });
    const [active, before] = changed ? await releasesWith(this.#client!) : [];
    if (active?.undoPosition !== undefined && before !== undefined) {
      this.history.add(before.version, active.undoPosition, this.readEffects() ?? '');
    }
    this.#store('active', release);
    this.#store('effects', { bytes: Buffer.from(effects) });
    return changed;
  }

  /** Makes a running `deploy` fail, unless its switch has begun. */
  cancelDeploy(): void {
    cancelWith(this.#client!).catch(() => {}); // `deploy` reports the outcome.
  }

  /**
   * Returns a stopped cluster to earlier code and data. Resolves with the number of calls that are set aside.
   * @param isUndoable whether the present data becomes a checkpoint
   */
  async goBack(target: Checkpoint, isUndoable: boolean): Promise<number> {
    const { name, version } = this.readRelease()!;
    const directories = this.directoriesOf(name);
    directories.unshift(...directories.splice(this.#lastLeader, 1));
    const present = isUndoable ? { version, effects: this.readEffects() ?? '' } : undefined;
    const { release, effects, laterCallCount } = await this.history.goBack(target, directories, present);
    this.#store('active', { bytes: release });
    this.#store('effects', { bytes: effects });
    this.#isRestored = true;
    return laterCallCount;
  }

  killLeader(): void {
    if (this.#leader !== undefined) {
      this.#processes?.kill(this.#leader);
    }
  }

  async stop(): Promise<void> {
    const client = this.#client;
    this.#client = undefined;
    this.#leader = undefined;
    await Promise.all([client?.close(), this.#processes?.stop()]);
  }

  deleteData(): void {
    nativePlatform().files.removeTree(this.#dir);
  }

  #store(name: keyof typeof FILES, { bytes }: Pick<Release, 'bytes'>): void {
    const path = this.#pathOf(name);
    writeFileSync(`${path}.tmp`, bytes, { flush: true });
    nativePlatform().files.rename(`${path}.tmp`, path);
  }

  #pathOf(name: keyof typeof FILES): string {
    return join(this.#dir, FILES[name]);
  }
}
