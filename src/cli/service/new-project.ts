import { execSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { fileDecoder } from '../../agrona/internal.ts';
import { CredentialFolder } from '../../operations/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';

/** The project name in the template files. */
const NAME_IN_TEMPLATE = 'my-service';
/** The templates, with the command and the edit with which a user begins. */
const TEMPLATES: ReadonlyMap<string, { readonly command: string; readonly edit: string }> = new Map([
  ['ledger', { command: 'npm run dev', edit: 'src/ledger.ts and save' }],
  ['shop', { command: 'npm run dev', edit: 'src/shop.ts and save' }],
  ['clustered-service', { command: 'npm start', edit: 'schema.xml and src/positions.ts' }],
]);
/** Template files whose final names have a special meaning for npm. */
const FINAL_NAMES: Readonly<Record<string, string>> = {
  'package.template.json': 'package.json',
  gitignore: '.gitignore',
};

interface Manifest {
  name: string;
  readonly version: string;
  readonly files: readonly string[];
  readonly dependencies: Record<string, string>;
  readonly devDependencies: Record<string, string>;
}

/**
 * `aeron new <folder>`: creates a project with a replicated service, based on a sample of this package. The
 * project has the name of the folder.
 */
export async function newProject({
  words,
  flags: { template = 'ledger' },
}: CommandLine<{ template: string }>): Promise<number> {
  const [folder, ...more] = words;
  if (folder === undefined || more.length > 0) {
    throw new UsageError(`needs one <folder>, as in \`aeron new ${NAME_IN_TEMPLATE}\``);
  }
  const next = TEMPLATES.get(template);
  if (next === undefined) {
    throw new UsageError(`there is no template '${template}'; choose one of ${[...TEMPLATES.keys()].join(', ')}`);
  }
  const home = dirname(createRequire(import.meta.url).resolve('aeron-ts/package.json'));
  const own = JSON.parse(readFileSync(join(home, 'package.json'), 'utf8')) as Manifest;
  const tarball = isOfRegistry(home) ? undefined : `aeron-ts-${own.version}.tgz`;
  const files = projectFiles(
    join(home, 'samples', template),
    nameOf(folder),
    own,
    tarball === undefined ? `^${own.version}` : `file:${tarball}`,
  );
  let undo = (): void => {};
  try {
    const isNew = mkdirSync(folder, { recursive: true }) !== undefined;
    if (readdirSync(folder).length > 0) {
      throw new UsageError(`${folder} is not empty; name a new folder`);
    }
    undo = () => {
      for (const path of isNew ? [folder] : readdirSync(folder).map((name) => join(folder, name))) {
        rmSync(path, { recursive: true, force: true, maxRetries: 3 });
      }
    };
    for (const [path, content] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
    new CredentialFolder(join(folder, 'credentials')).init();
    if (tarball !== undefined) {
      pack(home, own, resolve(folder));
    }
  } catch (error) {
    undo(); // Otherwise the next attempt would be refused.
    throw error instanceof UsageError
      ? error
      : new UsageError(`cannot write to ${folder}: ${(error as Error).message}`);
  }
  console.log(
    [
      `${folder} has a replicated service. Next:`,
      '',
      ...(resolve(folder) === resolve() ? [] : [`  cd ${folder.includes(' ') ? `"${folder}"` : folder}`]),
      '  npm install',
      `  ${next.command}`,
      '',
      `Then edit ${next.edit}. README.md describes the other files.`,
    ].join('\n'),
  );
  return 0;
}

/** @throws UsageError when npm would reject the name */
function nameOf(folder: string): string {
  const name = basename(resolve(folder));
  if (!/^[a-z0-9][a-z0-9._-]{0,213}$/.test(name) || ['node_modules', 'aeron-ts', 'typescript'].includes(name)) {
    throw new UsageError(
      `'${name}' cannot be the name of a package; use small letters, digits and hyphens, as in '${NAME_IN_TEMPLATE}'`,
    );
  }
  return name;
}

/** Returns the content of the files, by their paths in the project. */
function projectFiles(template: string, name: string, own: Manifest, version: string): Map<string, string> {
  const paths = readdirSync(template, { recursive: true, encoding: 'utf8' }).filter((path) =>
    statSync(join(template, path)).isFile(),
  );
  const files = new Map(
    paths.map((path) => [
      FINAL_NAMES[path] ?? path,
      readFileSync(join(template, path), 'utf8').replaceAll(NAME_IN_TEMPLATE, name),
    ]),
  );
  files.set('package.json', withVersions(files.get('package.json')!, own, version));
  return files;
}

/** Inserts the versions of this package, and of the tools with which it was built. */
function withVersions(manifest: string, own: Manifest, version: string): string {
  const project = JSON.parse(manifest) as Manifest;
  const tested = { ...own.dependencies, ...own.devDependencies };
  for (const dependencies of [project.dependencies, project.devDependencies]) {
    for (const name of Object.keys(dependencies)) {
      dependencies[name] = name === 'aeron-ts' ? version : `^${tested[name]}`;
    }
  }
  return `${JSON.stringify(project, undefined, 2)}\n`;
}

/**
 * Whether this package was installed from a registry, and not from a clone, a tarball or git. With every package
 * manager, the project in which it is installed contains this information. The project is located by the path of the
 * command, because the files of the package may be elsewhere. Yarn without `node_modules` stores the command outside
 * the project, but runs it there.
 */
function isOfRegistry(home: string): boolean {
  if (basename(dirname(home)) !== 'node_modules') {
    return false;
  }
  const manifest = [process.argv[1]!.split(/[\\/]node_modules[\\/]/)[0]!, resolve()]
    .map((project) => join(project, 'package.json'))
    .find((path) => existsSync(path));
  const { dependencies, devDependencies } = (
    manifest === undefined ? {} : JSON.parse(fileDecoder(manifest)(readFileSync(manifest)))
  ) as Partial<Manifest>;
  return !/\/|\.tgz$|^(file|link|workspace):/.test({ ...devDependencies, ...dependencies }['aeron-ts'] ?? '');
}

/**
 * Adds this package to the project as a tarball, so that the project can be installed anywhere. npm packs a copy
 * without scripts, because `npm pack` fails with the hard links of pnpm and with the archives of Yarn, and npm 10 runs
 * `prepare` even with `--ignore-scripts`.
 */
function pack(home: string, own: Manifest, folder: string): void {
  const temporary = mkdtempSync(join(tmpdir(), 'aeron-new-'));
  try {
    for (const pattern of ['README.md', 'LICENSE', ...own.files.filter((each) => !each.startsWith('!'))]) {
      const [path, suffix = ''] = pattern.split('/**/*');
      copy(join(home, path!), join(temporary, path!), suffix);
    }
    writeFileSync(join(temporary, 'package.json'), JSON.stringify({ ...own, scripts: undefined }, undefined, 2));
    // The shell finds npm on every system, and variables avoid quoting.
    const env = { ...process.env, npm_config_pack_destination: folder, npm_config_update_notifier: 'false' };
    execSync('npm pack --silent', { cwd: temporary, env, stdio: ['ignore', 'ignore', 'pipe'] });
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/**
 * Copies a file, or the files of a folder that end with `suffix`, and the lists of what npm leaves out. Unlike `cpSync`, it works in
 * the archives of Yarn.
 */
function copy(from: string, to: string, suffix: string): void {
  if (statSync(from).isDirectory()) {
    mkdirSync(to, { recursive: true });
    for (const name of readdirSync(from)) {
      copy(join(from, name), join(to, name), suffix);
    }
  } else if (from.endsWith(suffix) || basename(from) === '.npmignore') {
    writeFileSync(to, readFileSync(from));
  }
}
