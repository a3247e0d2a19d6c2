import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { fileDecoder, messageOf } from '../agrona/internal.ts';
import { ownDirectory } from '../launch/internal.ts';
import { CredentialFolder, packageRootOf } from '../operations/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform, storedPathOf } from '../platform/native/internal.ts';

const DEV_DIRECTORY = '.aeron';
const ADDRESS_FILE = 'running.json';
const EXTENSIONS = ['.ts', '.tsx', '.mts', '.js', '.jsx', '.mjs'];

/** How other commands reach a running `aeron dev`. */
interface DevAddress {
  readonly members: readonly string[];
  readonly credentials: string;
  readonly root: string;
  /** The parent of the members' directories. */
  readonly data: string;
}

/**
 * Returns the path of the module that defines the service of the current project: `aeron.service` of package.json, or else the only
 * file in `src` that calls `defineService`.
 * @throws AeronError CONFIGURATION
 */
export function findServiceSource(): string {
  const root = currentRoot();
  const configured = readJson<{ aeron?: { service?: unknown } }>(join(root, 'package.json'))?.aeron?.service;
  const paths = configured === undefined ? definingFiles(join(root, 'src')) : [resolve(root, String(configured))];
  const found = paths.map((path) => relative('.', path));
  if (found.length !== 1) {
    throw new AeronError(
      'CONFIGURATION',
      `${found.length === 0 ? `there is no service in ${join(root, 'src')}` : `${found.join(', ')} all define a service`}. ` +
        'Name its file on the command line, or in package.json: "aeron": { "service": "src/shop.ts" }',
    );
  }
  return found[0]!;
}

/** Returns the address of the `aeron dev` that is running in the current project. */
export function findDevCluster(): DevAddress | undefined {
  const root = currentRoot();
  const address = readJson<DevAddress & { pid: number }>(join(root, DEV_DIRECTORY, ADDRESS_FILE));
  const isRunning = address !== undefined && nativePlatform().processes.isAlive(address.pid);
  return isRunning ? { ...address, root, data: devDataOf(root, address.members.length) } : undefined;
}

/** A cluster cannot start from the data of one of another size. */
export function devDataOf(root: string, memberCount: number): string {
  return join(root, DEV_DIRECTORY, `cluster-of-${memberCount}`);
}

/** The files of the current project, reserved for this process. */
export class DevProject {
  readonly root = currentRoot();
  /** Everything that `aeron dev` stores. */
  readonly directory = join(this.root, DEV_DIRECTORY);
  readonly entry: string;
  readonly keys: CredentialFolder;
  readonly #unlock: () => void;

  /** @throws AeronError CONFIGURATION; ACTIVE_MARK_FILE if another `aeron dev` is running in it */
  constructor(entry: string) {
    if (!existsSync(entry)) {
      throw new AeronError('CONFIGURATION', `${entry} does not exist; name the module that exports the service`);
    }
    this.entry = storedPathOf(entry);
    this.#unlock = ownDirectory(this.directory, [], 0o700);
    writeFileSync(join(this.directory, '.gitignore'), '*\n');
    rmSync(this.moduleDirectory, { recursive: true, force: true });
    mkdirSync(this.moduleDirectory);
    // A folder with only some of the keys belongs to another cluster, and must not be overwritten.
    const usual = join(this.root, 'credentials');
    const isUsable = !existsSync(usual) || ['member', 'operator'].every((key) => existsSync(join(usual, `${key}.key`)));
    this.keys = new CredentialFolder(isUsable ? usual : join(this.directory, 'credentials'));
    if (!existsSync(this.keys.pathOf('member'))) {
      this.keys.init();
    }
  }

  get moduleDirectory(): string {
    return join(this.directory, 'modules');
  }

  /** Returns the module of this name next to the service, if there is one. Reports each path that it tries to `onFile`. */
  findModule(name: string, onFile: (path: string) => void): string | undefined {
    const paths = EXTENSIONS.map((extension) => join(dirname(this.entry), name + extension));
    paths.forEach(onFile);
    return paths.find((path) => existsSync(path));
  }

  announce(members: readonly string[]): void {
    const address = { members, credentials: this.keys.pathOf('operator') };
    writeFileSync(join(this.directory, ADDRESS_FILE), JSON.stringify({ ...address, pid: process.pid }));
  }

  close(): void {
    rmSync(join(this.directory, ADDRESS_FILE), { force: true });
    this.#unlock();
  }
}

function currentRoot(): string {
  return packageRootOf(process.cwd()) ?? process.cwd();
}

function definingFiles(directory: string): string[] {
  return (existsSync(directory) ? readdirSync(directory) : [])
    .filter((name) => /(?<!\.test|\.spec|\.d)\.m?[jt]s$/.test(name))
    .map((name) => join(directory, name))
    .filter((path) => /\bdefineService\s*\(/.test(readFileSync(path, 'utf8')));
}

function readJson<Content>(path: string): Content | undefined {
  try {
    return existsSync(path) ? JSON.parse(fileDecoder('it')(readFileSync(path))) : undefined;
  } catch (cause) {
    throw new AeronError('CONFIGURATION', `${path} cannot be read: ${messageOf(cause)}`, { cause });
  }
}
