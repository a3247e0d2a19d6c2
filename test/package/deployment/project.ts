import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import { Child } from '../../interop/child.ts';
import type { Place } from '../../robustness/place.ts';
import { PACKAGE, PackedProject } from '../packed-project.ts';
import { outputOf } from './programs.ts';

export const TEMPLATES = ['ledger', 'shop', 'clustered-service'] as const;
export type Template = (typeof TEMPLATES)[number];

export const DOMAIN = 'shop.example.com';
const GUIDE: string = readFileSync(join(ROOT, 'docs/operate/going-to-production.md'), 'utf8');
/** The commands of the guide, from `aeron new` to a running cluster. */
export const STEPS: string[] = /(^ {4}.*\n)+/m.exec(GUIDE)![0].trim().split(/\n +/);

/** A project from `aeron new`, outside the checkout. Links stand in for `npm install`, because tests must not use the network. */
export class Project {
  readonly folder: string;
  /** A node_modules without the development dependencies. */
  readonly packages: string;
  readonly #place: Place;

  private constructor(place: Place) {
    const parent = mkdtempSync(join(tmpdir(), 'aeron-project-'));
    place.undoWhateverHappens(() => rmSync(parent, { recursive: true, force: true }));
    this.#place = place;
    this.folder = join(parent, 'tickets');
    this.packages = join(parent, 'production');
  }

  /** Has only aeron-ts and its bundler. */
  static createEmpty(place: Place): Project {
    const project = new Project(place);
    mkdirSync(project.packages);
    install(project.pathOf('node_modules'), ['esbuild']);
    return project;
  }

  static async create(place: Place, template: Template): Promise<Project> {
    const project = new Project(place);
    const parent = dirname(project.folder);
    // Without a package.json beside it, this counts as installed from a registry, and `aeron new` need not pack it again.
    install(join(parent, 'node_modules'), []);
    await outputOf(project.start(STEPS[0]!.replace('../', '').replace(/shop$/, template), {}, parent));
    const dependencies = dependenciesOf(project.folder, 'dependencies');
    const tools = [...dependenciesOf(project.folder, 'devDependencies'), '.bin/tsc', '.bin/esbuild'];
    renameSync(join(parent, 'node_modules'), project.packages);
    link(dependencies, project.packages);
    install(project.pathOf('node_modules'), [...dependencies, ...tools]);
    project.write('package-lock.json', '{}');
    return project;
  }

  addTarget(): Promise<string> {
    return outputOf(this.start(STEPS[3]!));
  }

  start(command: string, variables: NodeJS.ProcessEnv = {}, folder = this.folder): Child {
    const PATH = `${folder}/node_modules/.bin:${variables['PATH'] ?? process.env['PATH']}`;
    const script = `exec ${command.replace('npx aeron', 'aeron')}`;
    const child = new Child(command, 'sh', ['-c', script], { ...variables, PATH }, folder);
    this.#place.onClear(() => child.ended || process.kill(child.pid));
    return child;
  }

  pathOf(file: string): string {
    return join(this.folder, file);
  }

  read(file: string): string {
    return readFileSync(this.pathOf(file), 'utf8');
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(this.pathOf(file)), { recursive: true });
    writeFileSync(this.pathOf(file), text);
  }

  /** Leaves out the empty ones. */
  writeVariables(file: string, variables: Readonly<Record<string, string>>): void {
    const pairs = Object.entries(variables).filter(([, value]) => value);
    this.write(file, pairs.map((pair) => `${pair.join('=')}\n`).join(''));
  }
}

let packed: PackedProject | undefined;
process.on('exit', () => packed?.remove());

/** Fills a node_modules with the published files of aeron-ts, and links to other packages. */
function install(folder: string, others: readonly string[]): void {
  packed ??= new PackedProject();
  cpSync(packed.folder, join(folder, PACKAGE.name), { recursive: true });
  mkdirSync(join(folder, '.bin'));
  symlinkSync(join('..', PACKAGE.name, PACKAGE.bin.aeron), join(folder, '.bin/aeron'));
  link([...dependenciesOf(packed.folder, 'dependencies'), '@koromix', ...others], folder);
}

function dependenciesOf(folder: string, kind: string): string[] {
  return Object.keys(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))[kind]);
}

function link(names: readonly string[], folder: string): void {
  for (const name of names.filter((each) => !existsSync(join(folder, each)))) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, name));
  }
}
