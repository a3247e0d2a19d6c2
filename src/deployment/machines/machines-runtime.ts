import { messageOf } from '../../agrona/internal.ts';
import type { Deployment, Instance, InstanceState, Inventory, Runtime, TaskRun, Version } from '../runtime.ts';
import { Machine } from './machine.ts';
import type { Manager } from './managers.ts';
import { NO_CONNECTION, Ssh } from './ssh.ts';

/** systemd or Compose, over SSH. Each run locks all machines that it reaches and needs a majority, so two runs meet on one. */
export class MachinesRuntime implements Runtime {
  readonly location: string;
  #machines: readonly Machine[];

  constructor(deployment: Deployment, manager: Manager, signal: AbortSignal) {
    const hosts = [...new Set(deployment.instances.map(({ machine }) => machine!))];
    this.location = hosts.join(' ');
    this.#machines = hosts.map((host) => new Machine(new Ssh(host, deployment.name, signal), deployment, manager));
  }

  async lock(owner: string): Promise<Inventory> {
    const unreachable = new Map<string, string>();
    // In turn, because ssh may ask questions.
    for (const { ssh } of this.#machines) {
      await ssh.lock(owner).catch((error) => {
        if (error.exitCode !== NO_CONNECTION) {
          throw error;
        }
        unreachable.set(
          ssh.host,
          messageOf(error)
            .replace(/^.*? failed: /, '')
            .split('\n')
            .at(-1)!,
        );
      });
    }
    this.#machines = this.#machines.filter(({ ssh }) => !unreachable.has(ssh.host));
    const all = await settled(this.#machines.map((machine) => machine.inspect()));
    return {
      unreachable,
      architectures: [...new Set(all.map(({ architecture }) => architecture))].sort(),
      nodeVersions: all[0]?.nodeVersions && all.flatMap(({ nodeVersions = [] }) => nodeVersions),
      versions: all[0]?.versions.filter((id) => all.every(({ versions }) => versions.includes(id))) ?? [],
      records: all.flatMap(({ records }) => records),
      obsolete: all.flatMap(({ obsolete }) => obsolete),
    };
  }

  async install(version: Version): Promise<void> {
    await settled(this.#machines.map((machine) => machine.install(version)));
  }

  state(instance: Instance): Promise<InstanceState> {
    return this.#machineOf(instance).state(instance);
  }

  start(instance: Instance, version: string): Promise<void> {
    return this.#machineOf(instance).start(instance, version);
  }

  async stop(instances: readonly Instance[]): Promise<void> {
    await settled(instances.map((instance) => this.#machineOf(instance).stop(instance)));
  }

  logs(instance: Instance): Promise<string> {
    return this.#machineOf(instance).logs(instance);
  }

  readFile(member: Instance, path: string): Promise<Buffer | undefined> {
    return this.#machineOf(member).readFile(member, path);
  }

  run(task: TaskRun): Promise<void> {
    const connected = this.#machines.find(({ ssh }) => ssh.isLocked) ?? this.#machines[0]!;
    return (task.member === undefined ? connected : this.#machineOf(task.member)).run(task);
  }

  async writeRecord(record: string): Promise<void> {
    await settled(this.#machines.map((machine) => machine.writeRecord(record)));
  }

  async finish(version: string, kept: readonly string[]): Promise<void> {
    await settled(this.#machines.map((machine) => machine.finish(version, kept)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#machines.map(({ ssh }) => ssh.unlock()));
  }

  #machineOf({ machine }: Instance): Machine {
    return this.#machines.find(({ ssh }) => ssh.host === machine)!;
  }
}

/** Like `Promise.all`, but a failure leaves no step running. */
async function settled<Result>(steps: readonly Promise<Result>[]): Promise<Result[]> {
  await Promise.allSettled(steps);
  return Promise.all(steps);
}
