import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { Child } from '../../interop/child.ts';
import type { Place } from '../../robustness/place.ts';
import { outputOf } from '../deployment/programs.ts';
import type { Installation } from './installation.ts';

/** A folder that stands for a machine: it has its own version of aeron-ts, its own build and its own data. */
export class Machine {
  readonly folder: string;
  readonly #place: Place;
  readonly #members: readonly string[];
  #program: Child | undefined;

  constructor(place: Place, folder: string, members: readonly string[]) {
    this.#place = place;
    this.folder = folder;
    this.#members = members;
    mkdirSync(folder, { recursive: true });
  }

  /** Returns a machine in a folder beside this one. */
  sibling(name: string): Machine {
    return new Machine(this.#place, join(this.folder, '..', name), this.#members);
  }

  /** The member or standby that was started last. */
  get program(): Child {
    return this.#program ?? assert.fail(`nothing was started in ${this.folder}`);
  }

  /** Installs a version and the build that it has made of a project, as an image does. The data stays. */
  install(version: Installation, project: Machine): void {
    version.installIn(this.folder);
    for (const path of ['package.json', 'credentials', 'build']) {
      rmSync(join(this.folder, path), { recursive: true, force: true });
      cpSync(join(project.folder, path), join(this.folder, path), { recursive: true });
    }
    const zod = join(this.folder, 'node_modules/zod');
    if (existsSync(join(project.folder, 'node_modules/zod')) && !existsSync(zod)) {
      symlinkSync(join(project.folder, 'node_modules/zod'), zod);
    }
  }

  /** Returns the output of a shell command that must succeed. */
  run(command: string): Promise<string> {
    return outputOf(this.#spawn(command));
  }

  async start(command: string, ready: RegExp): Promise<void> {
    this.#program = this.#spawn(command);
    await this.#program.line(ready);
  }

  /** Stops the program as a service manager does. It must have run until now. */
  async stop(): Promise<void> {
    assert(!this.program.ended, `${this.program.name} has ${this.program.state}`);
    assert.equal(await this.program.kill('SIGTERM'), 0, this.program.output);
  }

  #spawn(command: string): Child {
    const environment = {
      MEMBERS: this.#members.join(),
      PATH: [join(this.folder, 'node_modules/.bin'), process.env['PATH']].join(delimiter),
      // Under `npm test`, the templates would take npm for their parent.
      npm_lifecycle_event: undefined,
    };
    const child = new Child(command, 'sh', ['-c', `exec ${command}`], environment, this.folder);
    // Unlike SIGKILL, this lets it remove its shared memory.
    this.#place.onClear(() => child.ended || child.kill('SIGTERM'));
    return child;
  }
}
