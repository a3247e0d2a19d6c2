import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Machines } from './machines.ts';
import { pathOf } from './programs.ts';
import { quoted, type World, writeScript } from './world.ts';

export const OPENSSH_PROGRAMS: readonly string[] = ['ssh', 'sshd', 'sudo', 'fish', 'tcsh'];
const PORT = 2222;
const OPERATOR_ID = 2000;
/** In the root directory of the test's machine. */
const HOME = '/var/lib/operator';
const DEBIAN_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const RED_HAT_PATH = '/sbin:/bin:/usr/sbin:/usr/bin';
/** Gives the server terminals, and hides a Node.js that sudo would find in any case. */
const BEFORE_SERVER = `mount -n -t devpts -o newinstance,ptmxmode=666 devpts /dev/pts
  [ -L /usr/bin/node ] || [ ! -e /usr/bin/node ] || mount -n --bind /dev/null /usr/bin/node
  mkdir /run/sshd`;

/** How an operator has set up SSH and an account with passwordless sudo. */
export interface Login {
  readonly shell?: string;
  readonly securePath?: string;
  /** Lines of ~/.ssh/config. */
  readonly options?: readonly string[];
}

export const LOGINS: Readonly<Record<string, Login>> = {
  "Red Hat's secure_path": { securePath: RED_HAT_PATH },
  'fish as the login shell': { shell: 'fish' },
  'tcsh as the login shell': { shell: 'tcsh' },
  'RequestTTY force': { options: ['RequestTTY force'] },
  RemoteCommand: { options: ['RemoteCommand tmux new-session -A'] },
};

export const ALL_AT_ONCE: Login = {
  securePath: RED_HAT_PATH,
  shell: 'tcsh',
  options: Object.values(LOGINS).flatMap(({ options = [] }) => options),
};

/** OpenSSH and sudo in place of the stand-in for ssh. The server has the loopback and the /etc of one machine of the test. */
export class OpenSsh {
  readonly #world: World;
  readonly #machines: Machines;
  readonly #name: string;
  readonly #client: string;

  private constructor(world: World, machines: Machines, name: string) {
    this.#world = world;
    this.#machines = machines;
    this.#name = name;
    this.#client = world.newFolder(0o700);
  }

  static async start(world: World, machines: Machines, name: string): Promise<OpenSsh> {
    const server = new OpenSsh(world, machines, name);
    await server.#start();
    return server;
  }

  /** Applies to later connections. */
  use({ shell = 'bash', securePath = DEBIAN_PATH, options = [] }: Login): void {
    const others = readFileSync(this.#pathOf('/etc/passwd'), 'utf8').match(/^(?!operator:).+/gm)!;
    this.#write('/etc/passwd', ...others, `operator:x:${OPERATOR_ID}:${OPERATOR_ID}::${HOME}:${pathOf(shell)}`);
    this.#write(
      '/etc/sudoers',
      `Defaults env_reset, use_pty, !fqdn, env_file=/etc/environment, secure_path=/stand-ins:${securePath}`,
      'operator ALL=(ALL) NOPASSWD: ALL',
    );
    const lines = [
      `Host ${this.#name}`,
      'HostName 127.0.0.1',
      `Port ${PORT}`,
      'User operator',
      `IdentityFile ${this.#client}/key`,
      'IdentityAgent none',
      `UserKnownHostsFile ${this.#client}/known_hosts`,
      'GlobalKnownHostsFile none',
      'BatchMode yes',
      ...options,
    ];
    writeFileSync(join(this.#client, 'config'), `${lines.join('\n')}\n`);
  }

  async #start(): Promise<void> {
    const passwd = readFileSync(this.#pathOf('/etc/passwd'), 'utf8').trim();
    this.#write('/etc/passwd', passwd, 'sshd:x:100:65534::/run/sshd:/bin/false');
    this.#write('/etc/environment', `MACHINE=${this.#name}`, 'NODE_COMPILE_CACHE=/var/tmp');
    this.#write('/etc/pam.d/sudo', ...['auth', 'account', 'session'].map((type) => `${type} required pam_permit.so`));
    this.#write(`${HOME}/.ssh/authorized_keys`, createKey(join(this.#client, 'key')));
    chownSync(this.#pathOf(HOME), OPERATOR_ID, OPERATOR_ID);
    this.#write('/etc/ssh/sshd_config', `ListenAddress 127.0.0.1:${PORT}`, 'HostKey /etc/ssh/key');
    writeFileSync(join(this.#client, 'known_hosts'), `[127.0.0.1]:${PORT} ${createKey(this.#pathOf('/etc/ssh/key'))}`);
    const server = this.#machines.runOn(this.#name, `${BEFORE_SERVER}; exec ${pathOf('sshd')} -D -e`);
    await server.line(/^Server listening/);
    // The end of the test waits for the shared connection.
    const ssh = [pathOf('ssh'), '-F', join(this.#client, 'config'), '-o', 'ControlPersist=1'];
    writeScript(join(this.#world.tools, 'ssh'), `exec ${quoted('nsenter', `-t${server.pid}`, '--net', ...ssh)} "$@"`);
  }

  #pathOf(path: string): string {
    return this.#machines.pathOf(this.#name, path);
  }

  #write(path: string, ...lines: string[]): void {
    mkdirSync(dirname(this.#pathOf(path)), { recursive: true });
    writeFileSync(this.#pathOf(path), `${lines.join('\n')}\n`);
  }
}

/** Returns the public key. */
function createKey(path: string): string {
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', path]);
  return readFileSync(`${path}.pub`, 'utf8');
}
