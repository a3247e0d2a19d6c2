import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import { Daemon } from './daemon.ts';
import type { Mount, Sandbox, World } from './world.ts';

const UNITS = 'etc/systemd/system';

/** Runs the units of one machine, as they were at the last `daemon-reload`. */
export class FakeSystemd {
  /** The part of `systemctl` that runs on the machine. */
  static readonly SHELL: string = `for unit; do :; done
    state=; [ ! -e "/run/$unit" ] || read -r state < "/run/$unit"
    case "$*" in
      "is-active --quiet $unit") [ "\${state%:*}" = running ] && exit; exit 3 ;;
      "show --property InvocationID --value $unit") echo "\${state#*:}"; exit ;;
    esac`;

  readonly daemons: Map<string, Daemon> = new Map();
  readonly #world: World;
  readonly #machine: Sandbox;
  #files = new Map<string, string>();

  constructor(world: World, machine: Sandbox) {
    this.#world = world;
    this.#machine = machine;
  }

  async systemctl(words: string[]): Promise<undefined> {
    const [action, unit] = [words[0]!, words.at(-1)!];
    assert.match(words.join(' '), /^(daemon-reload|(enable --quiet|disable --quiet --now|restart) \S+)$/);
    if (action === 'daemon-reload') {
      const names = readdirSync(join(this.#machine.root, UNITS));
      this.#files = new Map(names.map((name) => [name, this.#read(join(UNITS, name))]));
      return;
    }
    assert(this.#settingOf(unit, 'ExecStart').length > 0, `Unit ${unit} not found.`);
    if (action !== 'enable') {
      await this.#daemonOf(unit).stop();
    }
    if (action === 'restart') {
      this.#daemonOf(unit).start();
    }
  }

  journalctl(words: string[]): string {
    assert.match(words.join(' '), /^--no-pager --lines \d+ --unit \S+$/);
    return this.#daemonOf(words.at(-1)!).log;
  }

  #daemonOf(unit: string): Daemon {
    const daemon =
      this.daemons.get(unit) ??
      new Daemon(this.#world, {
        stateFile: join(this.#machine.root, 'run', unit),
        launch: () => this.#launch(unit),
        restartsAfter: (code) =>
          this.#settingOf(unit, 'Restart').some((it) => it === 'always' || (it === 'on-failure' && code !== 0)),
      });
    this.daemons.set(unit, daemon);
    return daemon;
  }

  #launch(unit: string): Child {
    const all = (key: string): string[] => this.#settingOf(unit, key);
    const temporary = all('PrivateTmp')[0] === 'yes' ? ['/tmp', '/var/tmp'] : [];
    const variables = [...all('Environment'), ...all('EnvironmentFile').map((path) => this.#read(path))];
    const sandbox: Sandbox = {
      ...this.#machine,
      umask: all('UMask')[0]!,
      user: all('User')[0]!,
      directory: all('WorkingDirectory')[0]!,
      isReadOnly: all('ProtectSystem')[0] === 'strict',
      variables: Object.fromEntries(variables.flatMap(pairsOf)),
      mounts: [
        ...all('ReadWritePaths').map((path): Mount => [join(this.#machine.root, path), path, 'rw']),
        ...temporary.map((path): Mount => [this.#world.newFolder(0o1777), path, 'rw']),
      ],
    };
    return this.#world.serve(/(\w+)(@\d)?\.service$/.exec(unit)![1]!, sandbox, all('ExecStart')[0]!.split(' '));
  }

  #settingOf(unit: string, key: string): string[] {
    const text = this.#files.get(unit) ?? this.#files.get(unit.replace(/@\d/, '@')) ?? '';
    const settings = pairsOf(text.replaceAll('%i', /@(\d)/.exec(unit)?.[1] ?? ''));
    return settings.filter(([each]) => each === key).map(([, value]) => value);
  }

  #read(path: string): string {
    return readFileSync(join(this.#machine.root, path), 'utf8');
  }
}

function pairsOf(text: string): [string, string][] {
  return [...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name!, value!]);
}
