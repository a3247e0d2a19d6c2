import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { ROOT } from '../../../scripts/run.ts';
import { Child } from '../../interop/child.ts';
import { type Host, Hosts } from '../../network/hosts.ts';
import type { Place } from '../../robustness/place.ts';
import { pathOf } from './programs.ts';
import type { Project } from './project.ts';
import { relay } from './relay.ts';

export const SYSTEM_PATH = '/tools:/usr/sbin:/usr/bin';
/** Longer than any test. */
export const LIFETIME_MS = 3_600_000;
/** conda-forge's Node.js loads its libraries from `../lib` or `./lib`. */
const NODE_LIBRARIES: Mount[] = existsSync(join(process.execPath, '../../conda-meta'))
  ? [[join(process.execPath, '../../lib'), '/tools/lib', 'ro']]
  : [];

export type Mount = readonly [from: string, to: string, mode: 'ro' | 'rw'];

/** What a process of a machine or a container can see: a network namespace, and a root directory with this system's /usr. */
export interface Sandbox {
  readonly host: Host;
  readonly root: string;
  readonly isReadOnly?: boolean;
  readonly mounts?: readonly Mount[];
  /** The folder that becomes /dev/shm. By default, the process has its own. */
  readonly sharedMemory?: string;
  readonly umask?: string;
  readonly user?: string;
  readonly directory?: string;
  readonly variables?: Readonly<Record<string, string>>;
}

/** One way to run a deployment. */
export interface Runtime {
  /** For the scripts. */
  readonly variables: NodeJS.ProcessEnv;
  /** Replaces all machines by empty ones. */
  destroy(): Promise<void>;
}

export interface Service {
  /** That of its process in package.json. */
  readonly name: string;
  readonly child: Child;
  readonly sandbox: Sandbox;
}

type StandIn = (words: string[], directory: string, machine: string) => Promise<string | undefined>;

/** The network, disks and processes to which a test deploys a project. */
export class World {
  readonly place: Place;
  readonly project: Project;
  /** The stand-ins, for the PATH of the scripts. */
  readonly tools: string;
  /** Contains every disk, image and volume. */
  readonly disks: string;
  readonly laptop: Host;
  readonly services = new Set<Service>();
  /** Rejects when a service exits by itself, or a stand-in fails in the background. */
  readonly failure: Promise<never>;
  fail!: (error: unknown) => void;
  /** Lets services exit by themselves. */
  toleratesCrashes = false;
  readonly #hosts: Hosts;
  readonly #standIns = new Map<string, StandIn>();
  #count = 0;

  constructor(place: Place, project: Project) {
    this.place = place;
    this.project = project;
    this.failure = new Promise((_, reject) => {
      this.fail = reject;
    });
    this.failure.catch(() => {});
    this.disks = mkdtempSync(join(tmpdir(), 'aeron-world-'));
    place.undoWhateverHappens(() => rmSync(this.disks, { recursive: true, force: true, maxRetries: 5 }));
    this.tools = this.newFolder();
    this.#hosts = Hosts.create(place);
    this.laptop = this.addHost('laptop');
    const server = createServer(async (request, response) => {
      const [program, machine, directory, ...words] = (await text(request)).slice(0, -1).split('\n');
      await this.#standIns.get(program!)!(words, directory!, machine!).then(
        (output) => response.end(output),
        (error) => response.writeHead(500).end(`${error.stack}\n`),
      );
    }).listen(join(this.tools, 'socket'));
    place.onClear(() => server.close().closeAllConnections());
  }

  addHost(name: string): Host {
    return this.#hosts.add(name, ++this.#count);
  }

  newFolder(mode = 0o755): string {
    const folder = mkdtempSync(`${this.disks}/`);
    chmodSync(folder, mode);
    return folder;
  }

  newRoot(): string {
    const root = this.newFolder();
    for (const folder of ['etc/systemd/system', 'tmp', 'var/tmp', 'var/lib', 'run', 'tools']) {
      mkdirSync(join(root, folder), { recursive: true });
      chmodSync(join(root, folder), folder.endsWith('tmp') ? 0o1777 : 0o755);
    }
    for (const folder of ['bin', 'sbin', 'lib', 'lib64']) {
      symlinkSync(`usr/${folder}`, join(root, folder));
    }
    writeFileSync(join(root, 'etc/passwd'), 'root:x:0:0::/:/bin/sh\nnode:x:1000:1000::/:/bin/sh\n');
    writeFileSync(join(root, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');
    const npm = '[ "$*" = "ci --omit=dev" ] && [ -f package-lock.json ] && ln -s /packages/node_modules .';
    writeScript(join(root, 'tools/npm'), npm);
    return root;
  }

  /** Adds a program that this process answers. `before` is shell code that runs first. */
  standIn(program: string, answer: StandIn, before = ''): void {
    this.#standIns.set(program, answer);
    writeScript(
      join(this.tools, program),
      `${before}
      printf '%s\\n' ${program} "$MACHINE" "$PWD" "$@" |
        curl --silent --noproxy '*' --fail-with-body --unix-socket "$(dirname "$0")/socket" --data-binary @- http://localhost/`,
    );
  }

  /** Returns shell code that runs its arguments in a sandbox. The mounts end with that process. */
  entryTo(sandbox: Sandbox): string {
    const {
      host,
      root,
      isReadOnly,
      mounts = [],
      sharedMemory,
      umask = '022',
      user = 'root',
      directory = '/',
      variables,
    } = sandbox;
    const memory = sharedMemory ? ['--bind', sharedMemory] : ['-t', 'tmpfs', '-o', 'size=1g', 'tmpfs'];
    const shared = ['/usr', '/proc', '/dev', '/etc/hosts', '/etc/resolv.conf', join(ROOT, 'node_modules')];
    const all: Mount[] = [
      [root, '/', 'rw'],
      ...mounts,
      ...shared.map((path): Mount => [path, path, 'ro']),
      [process.execPath, '/tools/node', 'ro'],
      ...NODE_LIBRARIES,
      [this.project.packages, '/packages/node_modules', 'ro'],
    ];
    // A mount point may be inside an earlier mount, as when the checkout is in /tmp.
    for (const [index, [from, to]] of all.entries()) {
      const outer = all.slice(1, index).find(([, folder]) => to.startsWith(`${folder}/`));
      createMountPoint(from, outer ? join(outer[0], to.slice(outer[1].length)) : join(root, to));
    }
    const environment = Object.entries({ PATH: SYSTEM_PATH, ...variables }).map((pair) => pair.join('='));
    const script = [
      ...all.map(([from, to, mode]) => quoted('mount', '-n', '-o', `bind,${mode}`, from, join(root, to))),
      quoted('mount', '-n', ...memory, join(root, 'dev/shm')),
      `umask ${umask}`,
      isReadOnly ? quoted('mount', '-n', '-o', 'remount,bind,ro', root) : '',
      `exec ${quoted(pathOf('chroot'), `--userspec=${user}`, root, '/usr/bin/env', '-iC', directory, ...environment)} "$@"`,
    ];
    return `exec ${quoted('ip', 'netns', 'exec', host.namespace, 'sh', '-ec', script.join('\n'), '-')} "$@"`;
  }

  run(sandbox: Sandbox, command: readonly string[]): Child {
    const name = `${command.join(' ')} on ${sandbox.host.name}`;
    const child = new Child(name, 'sh', ['-c', this.entryTo(sandbox), '-', ...command]);
    this.place.onClear(() => child.ended || child.kill());
    return child;
  }

  /** Runs a process that must not exit until it is stopped. */
  serve(name: string, sandbox: Sandbox, command: readonly string[]): Child {
    const service = { name, sandbox, child: this.run(sandbox, command) };
    this.services.add(service);
    service.child.exit(LIFETIME_MS).then((code) => {
      if (this.services.delete(service) && !this.toleratesCrashes) {
        this.fail(new Error(`${service.child.name} exited with ${code}`));
      }
    });
    return service.child;
  }

  service(name: string): Service {
    return this.servicesOf(name).at(-1)!;
  }

  servicesOf(name: string): Service[] {
    return [...this.services].filter((each) => each.name === name);
  }

  async stop(child: Child | undefined, signal: NodeJS.Signals = 'SIGTERM'): Promise<number | undefined> {
    this.services.delete([...this.services].find((each) => each.child === child)!);
    return child?.kill(signal);
  }

  async killAll(): Promise<void> {
    await Promise.all([...this.services].map(({ child }) => this.stop(child, 'SIGKILL')));
  }

  /** Returns the URL at which the machines reach a server on this process's loopback. */
  async expose(url: string): Promise<string> {
    const [port, path] = [Number(new URL(url).port), join(this.newFolder(), 'socket')];
    const server = await relay({ path }, { host: '127.0.0.1', port });
    this.place.onClear(() => server.close());
    await this.#relay({ port }, { path });
    return `http://${this.laptop.address}:${port}`;
  }

  /** Returns the Unix socket at which this process reaches a port of a machine. */
  async reach({ address }: Host, port: number): Promise<string> {
    const path = join(this.newFolder(), 'socket');
    await this.#relay({ path }, { host: address, port });
    return path;
  }

  async #relay(from: object, to: object): Promise<void> {
    const ends = [JSON.stringify(from), JSON.stringify(to)];
    await this.laptop.node('test/package/deployment/relay-main.js', ends).line(/READY/);
  }
}

export function writeScript(path: string, code: string): void {
  writeFileSync(path, `#!/bin/sh\n${code}\n`, { mode: 0o755 });
}

function createMountPoint(source: string, path: string): void {
  mkdirSync(statSync(source).isDirectory() ? path : dirname(path), { recursive: true });
  if (!existsSync(path)) {
    writeFileSync(path, '');
  }
}

export function quoted(...words: string[]): string {
  return words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
}
