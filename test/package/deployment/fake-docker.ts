import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import { Daemon } from './daemon.ts';
import { buildImage, type Image } from './image.ts';
import { outputOf, pathOf } from './programs.ts';
import { type Mount, quoted, type Sandbox, type World } from './world.ts';

const COMPOSE =
  /^compose --file (\S+) (up --detach --force-recreate|stop|logs --tail \d+|entry --rm -T)(?: --entrypoint (\S+))? (\S+)(?: (\S+))?$/;

interface ComposeService {
  /** That of its container. */
  readonly id: string;
  readonly image: string;
  readonly network_mode: string;
  readonly restart?: string;
  readonly entrypoint: string[];
  readonly environment: Record<string, string>;
  readonly volumes: { source: string; target: string; read_only?: boolean }[];
  readonly healthcheck?: { test: string[] };
}

/** Runs the containers of one machine. The real Compose reads their file. */
export class FakeDocker {
  /** The part of `docker` that runs on the machine. To pass its streams on, `compose run` asks for a script, and runs it beside the test. */
  static readonly SHELL: string = `label='--filter label=com.docker.compose'
    case "$*" in
      "ps --all --quiet $label.project="*" $label.service="*" $label.oneoff=False")
        id=\${5##*=}-\${7##*=}; [ ! -e /run/$id.container ] || echo $id; exit ;;
      "inspect --format {{.State.Status}}:{{.State.StartedAt}} $4") exec cat /run/$4.container ;;
      "compose --file $3 run "*)
        file=$3; shift 4
        entry=$("$0" compose --file $file entry "$@") || { echo "$entry" >&2; exit 1; }
        exec nsenter --target ${process.pid} --mount --root --wd sh -c "$entry" ;;
    esac`;

  readonly daemons: Map<string, Daemon> = new Map();
  readonly healthChecks: Map<string, () => Child> = new Map();
  readonly #world: World;
  readonly #machine: Sandbox;
  readonly #images = new Map<string, Image>();

  constructor(world: World, machine: Sandbox) {
    this.#world = world;
    this.#machine = machine;
  }

  async run(words: string[], directory: string): Promise<string | undefined> {
    const [line, last] = [words.join(' '), words.at(-1)!];
    switch (words.slice(0, -1).join(' ')) {
      case `build --tag ${words[2]} --file ${words[4]}`:
        this.#images.set(words[2]!, await buildImage(this.#world, join(this.#machine.root, directory), words[4]!));
        break;
      case 'image inspect':
        assert(this.#images.has(last), `No such image: ${last}`);
        break;
      case 'image rm':
        assert(this.#images.delete(last), `No such image: ${last}`);
        break;
      case 'stop':
        await this.daemons.get(last)!.stop();
        break;
      case 'rm':
        rmSync(this.#stateFileOf(last));
        this.healthChecks.delete(last);
        break;
      case `logs --tail ${words[2]}`:
        return this.daemons.get(last)!.log;
      default:
        return this.#compose(COMPOSE.exec(line) ?? assert.fail(line));
    }
    return undefined;
  }

  async #compose([, file = '', action = '', program, name = '', argument]: string[]): Promise<string | undefined> {
    const service = await this.#serviceOf(file, name);
    if (action.startsWith('entry')) {
      const command = program === undefined ? service.entrypoint : [program, argument!];
      return `set -- ${quoted(...command)}\n${this.#world.entryTo(this.#create(service))}`;
    }
    if (action.startsWith('logs')) {
      return this.daemons.get(service.id)?.log;
    }
    await this.daemons.get(service.id)?.stop();
    if (action !== 'stop') {
      this.#start(name.split('-')[0]!, service);
    }
    return undefined;
  }

  #start(process: string, service: ComposeService): void {
    const { id, entrypoint, restart, healthcheck } = service;
    const container = this.#create(service);
    const daemon = new Daemon(this.#world, {
      stateFile: this.#stateFileOf(id),
      launch: () => this.#world.serve(process, container, entrypoint),
      restartsAfter: () => restart === 'unless-stopped',
    });
    this.daemons.set(id, daemon);
    daemon.start();
    if (healthcheck !== undefined) {
      this.healthChecks.set(id, () => this.#world.run(container, healthcheck.test.slice(1)));
    }
  }

  #create({ image, network_mode, environment, volumes }: ComposeService): Sandbox {
    const { root, host } = this.#machine;
    assert.equal(network_mode, 'host');
    const mounts = volumes.map((it): Mount => [join(root, it.source), it.target, it.read_only ? 'ro' : 'rw']);
    return (this.#images.get(image) ?? assert.fail(`No such image: ${image}`))(host, environment, mounts);
  }

  async #serviceOf(file: string, name: string): Promise<ComposeService> {
    const sandbox: Sandbox = { ...this.#machine, mounts: [[pathOf('docker-compose'), '/tools/docker-compose', 'ro']] };
    const config = this.#world.run(sandbox, ['docker-compose', '--file', file, 'config', '--format', 'json', name]);
    const project = JSON.parse(await outputOf(config));
    return { ...project.services[name], id: `${project.name}-${name}` };
  }

  #stateFileOf(id: string): string {
    return join(this.#machine.root, 'run', `${id}.container`);
  }
}
