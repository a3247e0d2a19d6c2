import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ROOT } from '../../../scripts/run.ts';
import type { ClusterAdmin } from '../../../src/operations/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import type { Child } from '../../interop/child.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import type { Place } from '../../robustness/place.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { shopSource, type Variant } from './shop.ts';

const PATIENCE_MS = 600_000;

type Client = Record<string, (input?: unknown) => Promise<unknown>> & { close(): Promise<void> };

/** Secured members of any built version of aeron-ts, each in a process of its own. Needs Linux. */
export class Site {
  readonly members: readonly string[];
  readonly dir: string;
  readonly processes: Child[] = [];
  admin!: ClusterAdmin;
  client!: Client;
  readonly #place: Place;
  readonly #dist: string;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(place: Place, size: number, dist = join(ROOT, 'build/dist'), environment: NodeJS.ProcessEnv = {}) {
    ({ members: this.members, dir: this.dir } = new MemberProcesses(place, size));
    this.#place = place;
    this.#dist = dist;
    this.#environment = environment;
  }

  /** Starts all members with a release of this module, or else of the shop. */
  async open(module?: string): Promise<this> {
    writeFileSync(this.#release, await (module === undefined ? this.build({ fee: 0 }) : this.#build(module)));
    await Promise.all(this.members.map((_, member) => this.start(member)));
    const options = { members: this.members, credentials: JSON.stringify(issue('operator:ops')) };
    this.client = await (await import(`${this.#dist}/kit.js`)).connect({ ...options, giveUpAfter: '10m' });
    this.#place.onClear(() => this.client.close());
    this.admin = new (await import(`${this.#dist}/admin.js`)).ClusterAdmin(options);
    return this;
  }

  async start(member: number): Promise<void> {
    const options = JSON.stringify({
      member,
      members: this.members,
      dir: this.dir,
      credentials: JSON.stringify(MEMBER),
    });
    let driverDir: string | undefined;
    this.#place.undoWhateverHappens(() => driverDir && rmSync(driverDir, { recursive: true, force: true }));
    const program = 'test/kit/releases/any-version-main.js';
    this.processes[member] = this.#place.node(program, [this.#dist, this.#release, options], this.#environment);
    driverDir = (await this.processes[member].line(/^started with/, PATIENCE_MS)).split(' ').at(-1);
  }

  async build(variant: Variant): Promise<Uint8Array> {
    using project = new SourceProject({ 'shop.js': shopSource(variant) });
    return await this.#build(project.pathOf('shop.js'));
  }

  /** The memory of a member that the system cannot reclaim, in MiB. */
  memoryOf(member: number): number {
    const { ended, pid } = this.processes[member]!;
    const status = ended ? '' : readFileSync(`/proc/${pid}/status`, 'utf8');
    return [...status.matchAll(/^Rss(?:Anon|Shmem):\s+(\d+)/gm)].reduce((sum, [, kib]) => sum + Number(kib) / 1024, 0);
  }

  /** Makes a call with four in flight, so many times. */
  async repeat(count: number, call: () => Promise<unknown>): Promise<void> {
    let left = count;
    const lane = async (): Promise<void> => {
      while (left-- > 0) {
        await call();
      }
    };
    await Promise.all([lane(), lane(), lane(), lane()]);
  }

  /** Sells one order after each pause until the work is done. Returns the number of calls, and the time of the longest. */
  async sellDuring(work: Promise<unknown>, pauseMs: number): Promise<{ count: number; longestMs: number }> {
    const seen = { count: 0, longestMs: 0, isDone: false };
    const end = (): void => {
      seen.isDone = true;
    };
    // A client holds its commands back behind its own queries.
    await using seller: Client & AsyncDisposable = await (await import(`${this.#dist}/kit.js`)).connect({
      members: this.members,
      credentials: JSON.stringify(issue('operator:ops')),
      giveUpAfter: '10m',
    });
    for (work.then(end, end); !seen.isDone; await sleep(pauseMs)) {
      const startMs = performance.now();
      await seller['sell']!();
      seen.longestMs = Math.max(seen.longestMs, performance.now() - startMs);
      seen.count++;
    }
    await work;
    return seen;
  }

  get #release(): string {
    return join(this.dir, 'first.release');
  }

  async #build(module: string): Promise<Uint8Array> {
    return (await (await import(`${this.#dist}/admin.js`)).buildRelease(module)).release.bytes;
  }
}
