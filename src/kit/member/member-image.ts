import { MemberDirectory, readIdentityRecord } from '../../cluster/files/mod.ts';
import type { FileSystem } from '../../platform/mod.ts';
import {
  clearRestoreMark,
  hasRestoreMark,
  keepRelease,
  NEWEST_RULES,
  type Release,
  type ReleaseStore,
  type Rules,
  readRelease,
  restoredIn,
  rulesFor,
  rulesOf,
  withRules,
} from '../code/release/mod.ts';
import { COMPARING_IMAGES } from '../encoding/mod.ts';
import {
  type Activation,
  type Image,
  type ImageRequest,
  nameOfRelease,
  type ReleaseTable,
  replacedBy,
} from '../host/mod.ts';
import type { KnownPrograms, Likeness } from './known-programs.ts';

/** What a decision about the image depends on. */
interface Situation {
  readonly table: ReleaseTable;
  readonly active: Activation;
  readonly directory: string;
  readonly isLeader: boolean;
  /** Compares the image with the file of a hash. */
  readonly compare: (hash: string | undefined) => Likeness;
}

/**
 * Decides what the release with which a member was started asks of the cluster. The first row that fits applies:
 *
 *     the image is                                   it asks for
 *     the first one after a restore                  a record as installed, without a switch
 *     the installed file                             nothing
 *     the program that was refused                   nothing
 *     the active program                             a record as installed; a switch if it asks for other rules
 *     the installed program, or that of the backup   nothing
 *     not comparable, and an operator has chosen     nothing
 *     another program                                a switch, with the rules of the cluster unless it asks for others
 *
 * A rebuilt image leaves no trace in the log, so an earlier aeron-ts still finds its own build installed after a downgrade.
 */
export class MemberImage implements Image {
  readonly #own: Release;
  readonly #title: string;
  readonly #store: ReleaseStore;
  readonly #programs: KnownPrograms;
  readonly #files: FileSystem;
  /** The image as the cluster would run it. */
  readonly #variants = new Map<Rules, Release>();
  /** The hashes of files that are known to have the program of the image. */
  readonly #same = new Set<string>();

  constructor(own: Release, store: ReleaseStore, programs: KnownPrograms, files: FileSystem) {
    this.#own = own;
    this.#title = `the image of this member, ${nameOfRelease(own.hash)},`;
    this.#store = store;
    this.#programs = programs;
    this.#files = files;
    this.#same.add(own.hash);
  }

  runsAs(hash: string): boolean {
    return this.#same.has(hash);
  }

  request(table: ReleaseTable, directory: string, isLeader: boolean): ImageRequest {
    const own = this.#own;
    const [active] = table.activations;
    if (active === undefined) {
      return own.hash === table.refused?.hash ? this.#refused(table) : { file: own };
    }
    let isPending = false;
    const compare = (hash: string | undefined): Likeness => {
      const likeness =
        hash === undefined
          ? 'changed'
          : this.#same.has(hash)
            ? 'same'
            : this.#programs.compare(own, hash, table, directory);
      isPending ||= likeness === 'pending';
      if (likeness === 'same') {
        this.#same.add(hash!);
      }
      return likeness;
    };
    const request = this.#decide({ table, active, directory, isLeader, compare });
    const reason = `${COMPARING_IMAGES} ${nameOfRelease(own.hash)} with the last image`;
    return isPending ? { isPending, facts: { version: own.version, stage: 'waiting', reason } } : request;
  }

  onInstalled({ activations }: ReleaseTable, directory: string, position: number): string[] {
    if (hasRestoreMark(directory, this.#files) && position > this.#forkPosition(directory)) {
      clearRestoreMark(directory, this.#files);
    }
    const [active, before] = activations;
    const replaced = active?.position === position ? replacedBy(activations) : undefined;
    // A rollback is refused after a migration.
    const advice = active?.version === before?.version ? '. To return to that, run `aeron rollback`' : '';
    return replaced === undefined
      ? []
      : [
          `${nameOfRelease(active!.hash)} from the image has changed code, and replaces the ${replaced} of ` +
            `${nameOfRelease(before!.hash)} by '${before!.by}'${advice}`,
        ];
  }

  #decide(situation: Situation): ImageRequest {
    const { table, active, directory, compare } = situation;
    const { installed, refused } = table;
    const forkPosition = this.#forkPosition(directory);
    const hasShipped = table.activations.some(({ by, position }) => by === 'members' && position > forkPosition);
    const ofBackup = hasShipped ? undefined : this.#releaseOfBackup(table, directory, forkPosition);
    if (!hasShipped && hasRestoreMark(directory, this.#files)) {
      return this.#afterRestore(situation, ofBackup);
    }
    // A cluster that was secured later has the file of its active release only on the members' disks.
    const lacksFile = !table.files.has(active.hash) && this.#store.trustsLog(directory);
    if (this.#own.hash === installed && !lacksFile) {
      return {};
    }
    const rulesOfFile = (hash: string | undefined): Rules | undefined =>
      hash === undefined ? undefined : this.#programs.rulesOf(hash, table, directory);
    const activeRules = rulesOfFile(active.hash) ?? rulesOf(this.#own);
    const wasActive = table.activations.some(({ hash }) => hash === this.#own.hash);
    const rules = rulesFor(this.#own, activeRules, wasActive);
    const file = this.#variant(rules);
    const toRefused = compare(refused?.hash);
    if (toRefused === 'same' && rulesOfFile(refused!.hash) === rulesOf(file)) {
      return this.#refused(table);
    }
    const [toActive, toInstalled, toBackup] = [compare(active.hash), compare(installed), compare(ofBackup)];
    if ([toRefused, toActive, toInstalled, toBackup].includes('pending')) {
      return {};
    }
    const asksForRules = rules !== activeRules && rules !== rulesOfFile(installed);
    if (toActive === 'same' && !asksForRules) {
      // The usual image must not count as a new one after a start with the release of the backup.
      const isNews = (toInstalled !== 'same' || lacksFile) && (toBackup !== 'same' || active.by === 'members');
      const running = isNews && this.#store.find(active.hash, table.files.get(active.hash), directory);
      return running ? { file: running } : {};
    }
    if (toActive !== 'same' && (toInstalled === 'same' || toBackup === 'same')) {
      const what = toInstalled === 'same' ? 'the last image' : 'the restored backup';
      const advice = asksForRules ? `. To change its rules, deploy its code with --rules ${rules}` : '';
      return {
        notice: `${this.#title} has the same code as ${what}, so ${nameOfRelease(active.hash)} keeps running${advice}`,
      };
    }
    const isChosen = active.by !== 'members' || active.hash !== installed;
    const unknown =
      toInstalled === 'unknown' ? installed : toRefused === 'unknown' && refused!.isSuperseded && refused!.hash;
    if (isChosen && unknown && toActive !== 'same') {
      return this.#undecided(situation, unknown, file);
    }
    return this.#switchTo(file, directory);
  }

  #afterRestore({ table, active, compare }: Situation, ofBackup: string | undefined): ImageRequest {
    const isActive = compare(active.hash) === 'same';
    const isKnown = compare(table.installed) === 'same' || compare(ofBackup) === 'same';
    const file = { ...this.#own, hash: (isKnown && table.installed) || this.#own.hash };
    const notice =
      `${this.#title} does not run, because a restore keeps the code of the backup, ${nameOfRelease(active.hash)}. To run it, ` +
      'use `aeron deploy`, or restart all members with releases/restored.release and then with the image';
    return { file, isRecordOnly: true, ...(!isActive && !isKnown && { notice }) };
  }

  /** A follower still shows its image, for a leader that can compare it. */
  #undecided({ active, directory, isLeader }: Situation, hash: string, file: Release): ImageRequest {
    if (!isLeader) {
      return this.#switchTo(file, directory);
    }
    const reason =
      `${nameOfRelease(this.#own.hash)} cannot be compared with the last image, ${nameOfRelease(hash)}, which is missing or was ` +
      `not made by \`aeron build\`. So it does not replace ${nameOfRelease(active.hash)}. If its code has changed, run ` +
      `\`aeron deploy\` with it, or copy the last image to releases/${hash}.release on all members and restart them`;
    return { notice: reason, facts: { version: file.version, stage: 'stuck', reason } };
  }

  #switchTo(file: Release, directory: string): ImageRequest {
    if (file.hash === this.#own.hash) {
      return { file };
    }
    keepRelease(file, directory, this.#files);
    const notice =
      `${this.#title} is shipped as ${nameOfRelease(file.hash)}, which keeps rules ${rulesOf(file)} of this cluster. For the ` +
      `newest, build it with \`aeron build --rules ${NEWEST_RULES}\` (see docs/reference/compatibility.md)`;
    return { file, ...(rulesOf(file) < NEWEST_RULES && { notice }) };
  }

  #refused({ refused }: ReleaseTable): ImageRequest {
    const reason = `${nameOfRelease(refused!.hash)} was refused; the error log of the members says why`;
    return refused!.isSuperseded ? {} : { facts: { version: this.#own.version, stage: 'stuck', reason } };
  }

  #variant(rules: Rules): Release {
    const variant = this.#variants.get(rules) ?? withRules(this.#own, rules);
    this.#variants.set(rules, variant);
    this.#same.add(variant.hash);
    return variant;
  }

  /** Returns the hash of the release that was active at the last restore. The table forgets it after a hundred switches. */
  #releaseOfBackup({ activations }: ReleaseTable, directory: string, forkPosition: number): string | undefined {
    const hash = activations.find(({ position }) => position <= forkPosition)?.hash;
    const path = hash === undefined ? restoredIn(directory, this.#files) : undefined;
    return path === undefined ? hash : readRelease(path, this.#files).hash;
  }

  /** Returns -1 if the cluster was never restored. */
  #forkPosition(directory: string): number {
    return readIdentityRecord(new MemberDirectory(this.#files, directory)).ancestors.at(-1)?.forkPosition ?? -1;
  }
}
