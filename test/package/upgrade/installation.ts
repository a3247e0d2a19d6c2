import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import type { Place } from '../../robustness/place.ts';
import { PACKAGE, PackedProject } from '../packed-project.ts';

/** The published files of one version of aeron-ts, with their dependencies. Tests must not use the network to install. */
export class Installation {
  /** The directory of the package, in a node_modules. */
  readonly folder: string;

  /** @param checkout has the dependencies */
  private constructor(folder: string, checkout: string) {
    this.folder = folder;
    link([...namesIn(folder, 'dependencies', 'peerDependencies'), '@koromix', '@types'], checkout, dirname(folder));
  }

  static current(place: Place): Installation {
    const packed = new PackedProject();
    place.undoWhateverHappens(() => packed.remove());
    return new Installation(packed.folder, ROOT);
  }

  /** @param checkout a clone with a bundle, which lacks the declarations and is not changed */
  static earlier(checkout: string, parent: string): Installation {
    const folder = join(parent, 'node_modules', PACKAGE.name);
    for (const path of ['package.json', 'build/dist', 'samples']) {
      cpSync(join(checkout, path), join(folder, path), { recursive: true, filter: (file) => !file.endsWith('.map') });
    }
    chmodSync(join(folder, PACKAGE.bin.aeron), 0o755);
    const installation = new Installation(folder, checkout);
    const compilerOptions = { outDir: join(folder, 'build'), typeRoots: [join(checkout, 'node_modules/@types')] };
    const config = { extends: join(checkout, 'tsconfig.json'), include: [join(checkout, 'src')], compilerOptions };
    writeFileSync(join(parent, 'tsconfig.json'), JSON.stringify(config));
    const options = ['--emitDeclarationOnly', '--noCheck', '--tsBuildInfoFile', 'info'];
    execFileSync(join(checkout, 'node_modules/.bin/tsc'), options, { cwd: parent });
    return installation;
  }

  get command(): string {
    return join(this.folder, PACKAGE.bin.aeron);
  }

  /** Stands in for `npm install aeron-ts@<version>`, which leaves the other packages as they are. */
  installIn(project: string): void {
    const links = { [PACKAGE.name]: this.folder, '.bin/aeron': this.command };
    for (const [name, target] of Object.entries(links)) {
      const path = join(project, 'node_modules', name);
      mkdirSync(dirname(path), { recursive: true });
      rmSync(path, { force: true });
      symlinkSync(target, path);
    }
  }
}

/** Installs everything but aeron-ts that a project names, from the packages of a checkout. */
export function installOthers(project: string, checkout: string): void {
  const names = namesIn(project, 'dependencies', 'devDependencies').filter((name) => name !== PACKAGE.name);
  const modules = join(project, 'node_modules');
  // A release has the paths of what it bundles, so zod must be where npm puts it.
  if (names.includes('zod')) {
    cpSync(join(checkout, 'node_modules/zod'), join(modules, 'zod'), { recursive: true });
  }
  link([...names, '.bin/tsc', '.bin/esbuild'], checkout, modules);
}

function namesIn(folder: string, ...kinds: string[]): string[] {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  return kinds.flatMap((kind) => Object.keys(manifest[kind] ?? {}));
}

function link(names: readonly string[], checkout: string, modules: string): void {
  for (const name of names.filter((each) => !existsSync(join(modules, each)))) {
    mkdirSync(dirname(join(modules, name)), { recursive: true });
    symlinkSync(join(checkout, 'node_modules', name), join(modules, name));
  }
}
