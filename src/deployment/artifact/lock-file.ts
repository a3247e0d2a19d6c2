import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { failure } from '../program.ts';
import { ancestorsOf, candidatesFor, type PackageJson, pathFrom, readJson } from './package-json.ts';

export interface Locked extends PackageJson {
  readonly resolved?: string;
  readonly integrity?: string | undefined;
  readonly link?: boolean;
  readonly hasInstallScript?: boolean;
}

type Entries = Readonly<Record<string, Locked>>;

/** The package-lock.json of a project, or of the monorepo around it. Without one, nothing is locked. */
export class LockFile {
  readonly #folder: string;
  readonly #locked: Entries;
  /** npm's record of what it has installed. */
  readonly #installed: Entries;

  constructor(root: string) {
    const lockedIn = (folder: string): Entries =>
      entriesOf(join(folder, 'npm-shrinkwrap.json')) ?? entriesOf(join(folder, 'package-lock.json')) ?? {};
    this.#folder = ancestorsOf(root).find((each) => pathFrom(each, root) in lockedIn(each)) ?? root;
    this.#locked = lockedIn(this.#folder);
    this.#installed = entriesOf(join(this.#folder, 'node_modules', '.package-lock.json')) ?? {};
  }

  /** The dependency of the package in a folder, and where npm installs it. */
  find(name: string, from: string): { readonly folder: string; readonly locked: Locked } | undefined {
    const folder = this.#at(from) && candidatesFor(name, from).find((each) => this.#at(each));
    return folder === undefined ? undefined : { folder, locked: this.#at(folder)! };
  }

  /** The checksum in pnpm's lock file, if there is one. */
  pnpmIntegrityOf(name: string, version: string): string | undefined {
    const file = ancestorsOf(this.#folder)
      .map((each) => join(each, 'pnpm-lock.yaml'))
      .find(existsSync);
    const text = file === undefined ? '' : readFileSync(file, 'utf8');
    const entries = text.matchAll(/^ {2}'?\/?(\S+?)'?:\s+resolution: \{integrity: ([^,}]+)/gm);
    return [...entries].find(([, key]) => key === `${name}@${version}`)?.[2];
  }

  /** @throws AeronError if the dependencies of the project have changed since the lock was written */
  checkDeclared(root: string, { dependencies = {} }: PackageJson): void {
    const locked = this.#at(root);
    for (const [name, range] of Object.entries(dependencies)) {
      const isElsewhere = name in { ...locked?.optionalDependencies, ...locked?.devDependencies };
      const before = locked?.dependencies?.[name];
      if (locked !== undefined && before !== range && !isElsewhere) {
        throw failure(
          `package.json asks for ${name} ${range}, but package-lock.json ${before ? `is for ${before}` : 'lacks it'}; run: npm install`,
        );
      }
    }
  }

  /** @throws AeronError if a dependency of the package in a folder is not the locked one */
  checkInstalled(name: string, from: string, { version }: PackageJson): void {
    const found = this.find(name, from);
    if (found === undefined || found.locked.link) {
      return;
    }
    const plain = (text?: string): string | undefined => text?.replace(/^[v=\s]+|\+.*/g, '');
    const commitOf = (entry?: Locked): string | undefined => /^git.*#(.+)/.exec(entry?.resolved ?? '')?.[1];
    const checksumOf = (entry?: Locked): string | undefined =>
      commitOf(entry) ?? /sha512-\S+/.exec(entry?.integrity ?? '')?.[0];
    for (const [installed, locked] of [
      [plain(version), plain(found.locked.version)],
      [checksumOf(this.#installed[pathFrom(this.#folder, found.folder)]), checksumOf(found.locked)],
    ]) {
      if (installed && locked && installed !== locked) {
        throw failure(`${name} ${installed} is installed, but package-lock.json has ${locked}; run: npm ci`);
      }
    }
  }

  #at(folder: string): Locked | undefined {
    return this.#locked[pathFrom(this.#folder, folder)];
  }
}

function entriesOf(file: string): Entries | undefined {
  return existsSync(file) ? readJson<{ packages?: Entries }>(file).packages : undefined;
}
