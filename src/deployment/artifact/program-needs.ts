import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Entry } from './archive.ts';
import { layOut } from './layout.ts';
import { referencesOf } from './module-references.ts';
import type { ArtifactOptions } from './options.ts';
import { filesOf } from './package-files.ts';
import { binsOf, entryPointsOf, findPackage, matcherOf } from './package-json.ts';
import { AERON, namesNeededBy, type Package } from './production-packages.ts';

export const MODULE = /(?<!\.d)\.[cm]?[jt]s$/;
const ENDINGS: readonly string[] = ['', '.js', '.json', '.node', '/index.js'];
const STARTS_PROCESSES = /^build\/.*\.sh$|^deploy\/[^/]+\/(Dockerfile$|compose\.yaml$|nginx|systemd\/|kubernetes\/)/;
const IMPORTED_PACKAGE = /\b(?:(?:require|require\.resolve|import)\(|import|from)\s*["'`]([@\w][\w./-]*)/g;
const PATH_IN_ARTIFACT = /\b(deploy|node_modules)\/[^\s"',:;]+/g;

/** Follows the names in a program, from build/, its settings and the entry points of its packages. It runs none of them. */
export class ProgramNeeds {
  /** The packages that are needed, with the files that each could ship. */
  readonly packages = new Map<Package, Map<string, Entry>>();
  /** The real paths of the files that are named. */
  readonly files = new Set<string>();
  /** The absolute paths that code spells from its own folder, which may be those of folders. */
  readonly paths = new Set<string>();
  readonly #project: Package;
  readonly #options: ArtifactOptions;
  /** The package of each of the user's modules. */
  readonly #owners = new Map<string, Package>();
  /** The modules of the other packages, which are too many to parse. */
  readonly #installed = new Set<string>();
  /** The workspaces and hoisted packages that the project does not declare or need so far, each with its name and those of its commands. */
  readonly #undeclared = new Map<Package, string[]>();

  private constructor(project: Package, options: ArtifactOptions) {
    this.#project = project;
    this.#options = options;
    const declared = [AERON, ...namesNeededBy(project.json)].map((name) => project.dependencies.get(name));
    for (const [each, home] of layOut(project).homes) {
      if (home === `node_modules/${each.name}` && !declared.includes(each)) {
        this.#undeclared.set(each, [each.name, ...binsOf(each.json).map(([command]) => `.bin/${command}`)]);
      }
    }
  }

  static async find(project: Package, options: ArtifactOptions): Promise<ProgramNeeds> {
    const needs = new ProgramNeeds(project, options);
    needs.#addPackage(project);
    needs.#readSettings();
    for (const file of needs.files) {
      await needs.#readModule(file);
    }
    return needs;
  }

  #addPackage(added: Package): void {
    if (this.packages.has(added)) {
      return;
    }
    const isProject = added === this.#project;
    const files = filesOf(added, this.#options);
    this.packages.set(added, files);
    this.#undeclared.delete(added);
    if (added.isOwn || added.origin) {
      const entryPoints = isProject ? [] : entryPointsOf(added.json);
      const isExported = matcherOf(entryPoints.filter((each) => each.indexOf('*') > 0));
      for (const [path, entry] of files) {
        if ('file' in entry && (MODULE.test(path) || entryPoints.includes(path))) {
          this.#owners.set(entry.file, added);
        }
        if ('file' in entry && (isProject ? path.startsWith('build/') : MODULE.test(path) && isExported(path))) {
          this.files.add(entry.file);
        }
      }
      for (const path of entryPoints) {
        this.#addFile(join(added.source, path), ENDINGS);
      }
    } else if (added.name !== AERON) {
      for (const [path, entry] of files) {
        if ('file' in entry && MODULE.test(path)) {
          this.#installed.add(entry.file);
          this.files.add(entry.file);
        }
      }
    }
    for (const each of added.dependencies.values()) {
      if (!isProject || !this.#undeclared.has(each)) {
        this.#addPackage(each);
      }
    }
  }

  #readSettings(): void {
    const { root, commands, variables = [] } = this.#options;
    const words = [...Object.values(commands).flat(), ...variables].flatMap((each) => each.split(/[\s=]/));
    const texts = [...this.packages.get(this.#project)!].flatMap(([path, entry]) =>
      'file' in entry && STARTS_PROCESSES.test(path) ? readFileSync(entry.file, 'utf8') : [],
    );
    const paths = [...words, ...texts].flatMap((text) => text.match(PATH_IN_ARTIFACT) ?? []);
    for (const name of [...words, ...paths, ...entryPointsOf({ imports: this.#project.json.imports })]) {
      this.#addName(name, [root], ['']);
    }
  }

  async #readModule(file: string): Promise<void> {
    if (this.#installed.has(file) && this.#undeclared.size > 0) {
      for (const [, specifier] of readFileSync(file, 'utf8').matchAll(IMPORTED_PACKAGE)) {
        this.#addName(specifier!, [dirname(file)], []);
      }
    }
    const owner = this.#owners.get(file);
    if (owner === undefined) {
      return;
    }
    const { references, strings, paths, mayImportAnyPackage } = await referencesOf(file);
    for (const each of mayImportAnyPackage && MODULE.test(file) ? this.#undeclared.keys() : []) {
      this.#addPackage(each);
    }
    for (const { specifier } of references) {
      this.#addName(specifier, [dirname(file)], specifier.includes('/') ? ENDINGS : []);
    }
    for (const path of paths) {
      this.paths.add(resolve(dirname(file), path));
      this.#addFile(resolve(dirname(file), path), ['']);
    }
    for (const text of strings) {
      // A plain word is rarely the name of a file.
      this.#addName(text, [dirname(file), owner.source, this.#options.root], /[./]/.test(text) ? [''] : []);
    }
  }

  /** Adds the package and the files that a text can mean in one of the folders. */
  #addName(text: string, folders: readonly string[], endings: readonly string[]): void {
    const specifier = text.split('node_modules/').at(-1)!;
    const [, name = '', path] = /^((?:@[^/]+\/|\.bin\/)?\w[\w.-]*)(\/.*)?$/.exec(specifier) ?? [];
    for (const [each, names] of this.#undeclared) {
      if (
        names.includes(name) ||
        names.includes(`.bin/${text}`) ||
        each.name.startsWith(`${text.replace(/\/$/, '')}/`)
      ) {
        this.#addPackage(each);
      }
    }
    const home = path && findPackage(name, folders[0]!);
    for (const file of [...folders.map((folder) => resolve(folder, text)), ...(home ? [join(home, path)] : [])]) {
      this.#addFile(file, endings);
    }
  }

  #addFile(path: string, endings: readonly string[]): void {
    const file = endings.map((ending) => path + ending).find((each) => existsSync(each) && statSync(each).isFile());
    if (file !== undefined) {
      this.files.add(realpathSync(file));
    }
  }
}
