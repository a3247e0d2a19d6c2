import { readFileSync, writeFileSync } from 'node:fs';
import { buildRelease, ClusterAdmin } from 'aeron-ts/admin';
import { SourceProject } from '../../dev/source-project.ts';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { request } from '../calls/requests.ts';
import type { Measure } from '../measurement.ts';
import { ServedCluster } from '../overload/served-cluster.ts';
import { startScript } from '../start-program.ts';

const JOBS: number = 2;
const SESSIONS_PER_PROCESS: number = 250;

export interface Variant {
  readonly name: string;
  /** The command of the batch jobs; there are none without it. */
  readonly command?: 'hold' | 'compute';
  readonly isThrottled?: boolean;
  readonly idleSessions?: number;
}

/** Three members and their clients. They are secured and run a release, as a deploy requires. */
export class LoadedCluster {
  readonly stage: Stage;
  readonly served: ServedCluster;
  readonly idleClients: Child[] = [];
  readonly #variant: Variant;
  #jobs: Child | undefined;

  constructor(stage: Stage, variant: Variant, release: string) {
    this.stage = stage;
    this.served = new ServedCluster(stage, 'typescript', { release, credentials: JSON.stringify(MEMBER) });
    this.#variant = variant;
  }

  async startLoad(signal: AbortSignal): Promise<void> {
    const { command, idleSessions = 0 } = this.#variant;
    await this.served.untilReady(signal);
    for (let left = idleSessions; left > 0; left -= SESSIONS_PER_PROCESS) {
      this.idleClients.push(await this.startClients(Math.min(left, SESSIONS_PER_PROCESS)));
    }
    if (command !== undefined) {
      this.#jobs = await this.startClients(JOBS);
      await request(this.#jobs, { kind: command });
    }
    for (const id of this.served.members.keys()) {
      this.#throttle(id);
    }
  }

  /** Starts a process of clients-main.ts with `count` connected clients. */
  async startClients(count: number): Promise<Child> {
    const child = startScript(this.stage, 'typescript', 'saturation/clients-main', {
      members: this.served.addresses,
      driver: this.stage.directory(),
      credentials: JSON.stringify(issue('client:load')),
    });
    await request(child, { kind: 'open', count });
    return child;
  }

  admin(signal: AbortSignal): ClusterAdmin {
    return new ClusterAdmin({
      members: this.served.addresses,
      credentials: JSON.stringify(issue('operator:ops')),
      signal,
    });
  }

  startMember(id: number, data: 'empty' | 'kept'): void {
    this.served.start(id, data);
    this.#throttle(id);
  }

  /** The `rate` and the longest `pause` of the batch jobs since the previous call. */
  async progress(): Promise<Measure> {
    return this.#jobs === undefined ? {} : request(this.#jobs, { kind: 'progress' });
  }

  #throttle(member: number): void {
    if (this.#variant.isThrottled) {
      startScript(this.stage, 'typescript', 'saturation/throttle-main', {
        member,
        pid: this.served.members[member]!.pid,
      });
    }
  }
}

/** Builds a release of the shop, with a query that tells it from other editions, and returns its path. */
export async function buildShop(stage: Stage, edition: number): Promise<string> {
  const read = (name: string): string => readFileSync(new URL(`../overload/${name}`, import.meta.url), 'utf8');
  using project = new SourceProject({ 'shop.js': read('shop.js'), 'work.js': read('work.js') });
  project.edit('shop.js', { 'commands: {': `queries: { edition: () => ${edition} }, commands: {` });
  const path = `${stage.directory()}.release`;
  writeFileSync(path, (await buildRelease(project.pathOf('shop.js'))).release.bytes);
  return path;
}
