import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import type { Place } from '../robustness/place.ts';

const PATIENCE_MS = 120_000;

/** The members of a cluster on this machine, each in a process of its own. */
export class MemberProcesses {
  readonly members: readonly string[];
  readonly dir: string;
  readonly processes: Child[] = [];
  /** The number of members in the options of a member, which also has those before itself. */
  listed = Infinity;
  readonly #place: Place;

  /** @param dir for the files of all members; by default one that is removed at the end */
  constructor(place: Place, size: number, dir?: string) {
    this.#place = place;
    this.members = Array.from({ length: size }, (_, id) => `localhost:${ownPorts() + 5 * id}`);
    this.dir = dir ?? mkdtempSync(join(tmpdir(), 'aeron-kit-'));
    if (dir === undefined) {
      place.undoWhateverHappens(() => rmSync(this.dir, { recursive: true, force: true }));
    }
  }

  /** @param program takes the number of the member, the list of members, and their directory */
  async start(
    member: number,
    program = 'member-main',
    environment: NodeJS.ProcessEnv = {},
    node?: string,
  ): Promise<void> {
    const args = [String(member), this.members.slice(0, Math.max(member + 1, this.listed)).join(), this.dir];
    const variables = { AERON_EVENT_CLUSTER_LOG: 'ROLE_CHANGE', ...environment };
    let driverDir: string | undefined;
    // Clean-ups run in reverse order, and a running member would create new files.
    this.#place.undoWhateverHappens(() => driverDir && rmSync(driverDir, { recursive: true, force: true }));
    const started = this.#place.node(`test/kit/${program}.js`, args, variables, node);
    this.processes[member] = started;
    driverDir = (await started.line(/^started with/, PATIENCE_MS)).split(' ').at(-1);
  }

  /** Lets the leader take a snapshot, and waits until it has. */
  async takeSnapshot(): Promise<void> {
    const own = readdirSync(this.dir).find((name) => name.endsWith(`-${this.leader}`))!;
    const tool = this.#place.node('dist/aeron.js', ['cluster-tool', join(this.dir, own, 'cluster'), 'snapshot']);
    assert.equal(await tool.exit(PATIENCE_MS), 0, tool.output);
  }

  /** The member that has become the leader last. */
  get leader(): number {
    return this.processes.findIndex(
      ({ ended, output }) => !ended && / newState=LEADER(?![\s\S]* newState=)/.test(output),
    );
  }
}
