import { MemberDirectory, readIdentityRecord } from '../../cluster/files/mod.ts';
import type { FileSystem } from '../../platform/mod.ts';
import {
  CHANGE_OF_PARSE_INT,
  clearRestoreMark,
  hasRestoreMark,
  keepRelease,
  type Release,
  type ReleaseStore,
  readRelease,
  restoredIn,
  variantsOf,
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
 *     the active program                             a record as installed
 *     the installed program, or that of the backup   nothing
 *     not comparable, and an operator has chosen     nothing
 *     another program                                a switch, with the newest rules, or with those by which it has run before
 *
 * A rebuilt image leaves no trace in the log, so an earlier aeron-ts still finds its own build installed after a downgrade.
 */
export class MemberImage implements Image {
  readonly #own: Release;
  readonly #title: string;
  readonly #store: ReleaseStore;
  readonly #programs: KnownPrograms;
  readonly #files: FileSystem;
  /** The image with each of the rules, oldest first. */
  #variants: readonly Release[] | undefined;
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

  onInstalled(table: ReleaseTable, directory: string, position: number): string[] {
    if (hasRestoreMark(directory, this.#files) && position > this.#forkPosition(directory)) {
      clearRestoreMark(directory, this.#files);
    }
    const [active, before] = table.activations;
    if (active?.position !== position || before === undefined) {
      return [];
    }
    const notices: string[] = [];
    const replaced = replacedBy(table.activations);
    if (replaced !== undefined) {
      // A rollback is refused after a migration.
      const advice = active.version === before.version ? '. To return to that, run `aeron rollback`' : '';
      notices.push(
        `${nameOfRelease(active.hash)} from the image has changed code, and replaces the ${replaced} of ` +
          `${nameOfRelease(before.hash)} by '${before.by}'${advice}`,
      );
    }
    const [from, to] = [before, active].map(({ hash }) => this.#programs.rulesOf(hash, table, directory));
    return from === 2 && to === 3 ? [...notices, CHANGE_OF_PARSE_INT] : notices;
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
    const file = this.#fileFor(table);
    const toRefused = compare(refused?.hash);
    // An image that only had other rules may have been refused while its program runs.
    if (toRefused === 'same' && (refused!.isSuperseded || compare(active.hash) !== 'same')) {
      return this.#refused(table);
    }
    const [toActive, toInstalled, toBackup] = [compare(active.hash), compare(installed), compare(ofBackup)];
    if ([toRefused, toActive, toInstalled, toBackup].includes('pending')) {
      return {};
    }
    if (toActive === 'same') {
      // The usual image must not count as a new one after a start with the release of the backup.
      const isNews = (toInstalled !== 'same' || lacksFile) && (toBackup !== 'same' || active.by === 'members');
      const running = isNews && this.#store.find(active.hash, table.files.get(active.hash), directory);
      return running ? { file: running } : {};
    }
    if (toInstalled === 'same' || toBackup === 'same') {
      const what = toInstalled === 'same' ? 'the last image' : 'the restored backup';
      return {
        notice: `${this.#title} has the same code as ${what}, so ${nameOfRelease(active.hash)} keeps running`,
      };
    }
    const isChosen = active.by !== 'members' || active.hash !== installed;
    const unknown =
      toInstalled === 'unknown' ? installed : toRefused === 'unknown' && refused!.isSuperseded && refused!.hash;
    if (isChosen && unknown) {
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
    if (file.hash !== this.#own.hash) {
      keepRelease(file, directory, this.#files);
    }
    return { file };
  }

  #refused({ refused }: ReleaseTable): ImageRequest {
    const reason = `${nameOfRelease(refused!.hash)} was refused; the error log of the members says why`;
    return refused!.isSuperseded ? {} : { facts: { version: this.#own.version, stage: 'stuck', reason } };
  }

  /** Returns the image as the cluster would run it. Going back to an earlier image is a rollback, which includes its rules. */
  #fileFor({ activations }: ReleaseTable): Release {
    this.#variants ??= variantsOf(this.#own);
    const variants = this.#variants;
    for (const { hash } of variants) {
      this.#same.add(hash);
    }
    const earlier = activations.flatMap(({ hash }) => variants.filter((each) => each.hash === hash));
    return earlier[0] ?? variants.at(-1)!;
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
