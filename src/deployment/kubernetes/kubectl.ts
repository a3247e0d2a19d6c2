import { setTimeout } from 'node:timers/promises';
import { failure, type ProgramOptions, runProgram } from '../program.ts';
import type { Deployment } from '../runtime.ts';
import { describePod, hasEnded, isWorkloadOf, type Pod, type Resource, type Workload } from './objects.ts';

const MAX_POLL_INTERVAL_MS = 1000;

/** kubectl for the namespace of a deployment. */
export class Kubectl {
  readonly context: string;
  readonly deployment: Deployment;
  readonly #signal: AbortSignal | undefined;
  readonly #guard: (() => Promise<void>) | undefined;

  /** `guard` runs before each command, and prevents it by failing. */
  constructor(context: string, deployment: Deployment, signal?: AbortSignal, guard?: () => Promise<void>) {
    this.context = context;
    this.deployment = deployment;
    this.#signal = signal;
    this.#guard = guard;
  }

  /** For cleaning up, which must also happen after an interruption. */
  get uninterruptible(): Kubectl {
    return new Kubectl(this.context, this.deployment, undefined, this.#guard);
  }

  async run(words: readonly string[], options: ProgramOptions = {}): Promise<string> {
    await this.#guard?.();
    const limit = words[0] === 'exec' ? [] : ['--request-timeout=30s'];
    const command = ['kubectl', '--context', this.context, '--namespace', this.deployment.name, ...limit, ...words];
    return runProgram(command, { title: `kubectl ${words[0]}`, signal: this.#signal, ...options });
  }

  /** Leaves out what does not exist. */
  async get<T = Resource>(...words: string[]): Promise<T[]> {
    return parseObjects(await this.run(['get', ...words, '--ignore-not-found', '--output=json']));
  }

  /** Runs a command such as `apply` on objects, and returns what the server has made of them. */
  async send<T = Resource>(words: readonly string[], items: readonly object[]): Promise<T[]> {
    if (items.length === 0) {
      return [];
    }
    const input = items.map((item) => JSON.stringify(item)).join('\n');
    return parseObjects(await this.run([...words, '--filename=-', '--output=json'], { input }));
  }

  async parse(yaml: string, title: string): Promise<Resource[]> {
    const words = ['create', '--dry-run=client', '--validate=false', '--filename=-', '--output=json'];
    return parseObjects(await this.run(words, { input: yaml, title }));
  }

  /** Does not wait until they are gone. */
  async delete(...words: string[]): Promise<void> {
    await this.run(['delete', ...words, '--ignore-not-found', '--wait=false']);
  }

  async inspect(process: string): Promise<{ workload: Workload | undefined; pods: Pod[] }> {
    const objects = await this.get(process === 'member' ? 'statefulsets,pods' : 'deployments,pods');
    return {
      workload: objects.find((it) => isWorkloadOf(process, it)),
      pods: objects.filter((it): it is Pod => it.kind === 'Pod' && it.metadata.labels?.['app'] === process),
    };
  }

  /** Repeats `obstacle` until it returns undefined. */
  async waitWhile(obstacle: () => Promise<string | undefined>): Promise<void> {
    const { name, timeoutMs } = this.deployment;
    const deadlineMs = Date.now() + timeoutMs;
    for (let pauseMs = 100; ; pauseMs = Math.min(2 * pauseMs, MAX_POLL_INTERVAL_MS)) {
      const reason = await obstacle();
      if (reason === undefined) {
        return;
      }
      if (Date.now() > deadlineMs) {
        throw failure(`after ${timeoutMs / 1000} s, ${reason}. See: kubectl events --namespace ${name}`);
      }
      await setTimeout(pauseMs);
    }
  }

  waitForExit(selector: string): Promise<void> {
    return this.waitWhile(async () => {
      const pod = (await this.get<Pod>('pods', `--selector=${selector}`)).find((it) => !hasEnded(it));
      return pod && describePod(pod);
    });
  }
}

/** kubectl prints nothing, an object, a list, or several objects in a row. */
function parseObjects<T>(output: string): T[] {
  const printed: (T & { items?: T[] })[] = JSON.parse(`[${output.replace(/^\}\s*\{/gm, '},{')}]`);
  return printed.flatMap((object) => object.items ?? [object]);
}
