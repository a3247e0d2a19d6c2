import { once } from 'node:events';
import { chmodSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Child } from '../../interop/child.ts';
import { FakeDocker } from './fake-docker.ts';
import { FakeSystemd } from './fake-systemd.ts';
import { type Runtime, type Sandbox, SYSTEM_PATH, type World, writeScript } from './world.ts';

/** A command that `up` or `restore` runs over SSH. */
export interface Step {
  /** Such as 'start member-0'. */
  readonly name: string;
  readonly machine: string;
}

/** Whether a step fails before or after it has taken effect. */
export type Fault = 'before' | 'after';

interface Machine {
  readonly sandbox: Sandbox;
  /** Keeps the namespaces that each ssh command enters. */
  readonly login: Child;
  readonly systemd: FakeSystemd;
  readonly docker: FakeDocker;
}

/** The umask of a hardened machine, on which a deployment must set every permission itself. */
const UMASK = '077';

/** The machines a, b and c. Stand-ins for ssh, systemctl and docker run what the installed units and Compose file say. */
export class Machines implements Runtime {
  readonly variables: NodeJS.ProcessEnv = {};
  /** Each step waits for this. */
  onStep: (step: Step) => Promise<Fault | undefined> = async () => undefined;
  readonly #world: World;
  readonly #machines = new Map<string, Machine>();

  constructor(world: World) {
    this.#world = world;
    const on = (name: string): Machine => this.#machines.get(name)!;
    world.standIn('systemctl', (words, _, name) => on(name).systemd.systemctl(words), FakeSystemd.SHELL);
    world.standIn('journalctl', async (words, _, name) => on(name).systemd.journalctl(words));
    world.standIn('docker', (words, directory, name) => on(name).docker.run(words, directory), FakeDocker.SHELL);
    // The machines share their file system with all other tests.
    writeScript(join(world.tools, 'sync'), '[ "$1" != -f ] || shift; exec /usr/bin/sync "$@"');
  }

  async start(names: readonly string[] = ['a', 'b', 'c']): Promise<this> {
    const server = createServer((socket) => {
      const answer = async (line: string): Promise<void> => {
        const [machine = '', ...words] = line.split(' ');
        const fault = await this.onStep({ machine, name: words.join(' ') });
        socket.end(`${fault ?? 'none'} ${this.#machines.get(machine)?.login.pid ?? ''}\n`);
      };
      createInterface({ input: socket })
        .on('error', () => {})
        .once('line', (line) => answer(line).catch(this.#world.fail));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.#world.place.onClear(() => server.close());
    writeFileSync(join(this.#world.tools, 'ssh'), sshScript((server.address() as AddressInfo).port), { mode: 0o755 });
    await this.add(...names);
    return this;
  }

  async add(...names: string[]): Promise<void> {
    const world = this.#world;
    for (const name of names) {
      const sharedMemory = world.place.makeDirectory(world.place.directory());
      chmodSync(sharedMemory, 0o1777);
      const sandbox: Sandbox = { host: world.addHost(name), root: world.newRoot(), sharedMemory, umask: UMASK };
      const login = this.#run(sandbox, 'echo booted; exec cat');
      await login.line(/^booted$/);
      const [systemd, docker] = [new FakeSystemd(world, sandbox), new FakeDocker(world, sandbox)];
      this.#machines.set(name, { sandbox, login, systemd, docker });
    }
  }

  /** Runs shell code as root, with the stand-ins in /stand-ins. */
  runOn(name: string, script: string): Child {
    return this.#run(this.#machines.get(name)!.sandbox, script);
  }

  /** Node.js is in /usr/local/bin, and hides what this system has there. */
  #run(sandbox: Sandbox, script: string): Child {
    const withTools: Sandbox = { ...sandbox, mounts: [[this.#world.tools, '/stand-ins', 'ro']] };
    return this.#world.run(withTools, ['sh', '-ec', `mount -n --rbind /tools /usr/local/bin; ${script}`]);
  }

  /** The machine loses its power and its disk. */
  async lose(name: string): Promise<void> {
    const { sandbox, login, systemd, docker } = this.#machines.get(name)!;
    this.#machines.delete(name);
    const daemons = [...systemd.daemons.values(), ...docker.daemons.values()];
    await Promise.all([login.kill(), ...daemons.map((daemon) => daemon.stop('SIGKILL'))]);
    sandbox.host.disconnect();
    rmSync(sandbox.root, { recursive: true });
  }

  async destroy(): Promise<void> {
    const names = [...this.#machines.keys()];
    await Promise.all(names.map((name) => this.lose(name)));
    await this.add(...names);
  }

  /** Where this process finds a file of a machine. */
  pathOf(name: string, path: string): string {
    return join(this.#machines.get(name)!.sandbox.root, path);
  }

  /** Runs the health checks of Compose, and returns their exit codes. */
  checkHealth(): Promise<number[]> {
    const checks = [...this.#machines.values()].flatMap(({ docker }) => [...docker.healthChecks.values()]);
    return Promise.all(checks.map((check) => check().exit()));
  }
}

function sshScript(port: number): string {
  return `#!/bin/bash -e
    while [ "$1" = -o ]; do shift 2; done
    host=$1; shift
    [[ $* =~ \\'aeron\\ ([^\\']*)\\'$ ]] || true
    { echo "$host \${BASH_REMATCH[1]}" >&3; read -r fault pid <&3; } 3<> /dev/tcp/127.0.0.1/${port}
    [ -n "$pid" ] || { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
    umask ${UMASK}
    set -- nsenter --target $pid --mount --net --root --wd /usr/bin/env -i \\
      MACHINE=$host PATH=/stand-ins:${SYSTEM_PATH} NODE_COMPILE_CACHE=/var/tmp sh -c "$*"
    case $fault in
      none) exec "$@" ;;
      before) echo 'injected fault' >&2; exit 1 ;;
      after) "$@" > /dev/null; echo 'injected fault' >&2; exit 255 ;;
    esac\n`;
}
