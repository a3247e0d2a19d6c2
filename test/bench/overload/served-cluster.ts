import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../../interop/child.ts';
import type { Options, Stage } from '../../interop/stage.ts';
import { ownPorts } from '../../ports.ts';
import type { Side } from '../measurement.ts';
import { DISK, startScript } from '../start-program.ts';

const IDS: readonly number[] = [0, 1, 2];
const POLL_INTERVAL_MS: number = 200;

interface Readiness {
  readonly status: string;
  readonly role?: string;
}

/** Three processes of member-main.ts. */
export class ServedCluster {
  readonly addresses: string = IDS.map((id) => `localhost:${ownPorts() + 10 * id}`).join();
  readonly members: Child[] = [];
  readonly #directories: string[] = [];
  readonly #stage: Stage;
  readonly #side: Side;
  readonly #options: Options;

  constructor(stage: Stage, side: Side, options: Options) {
    this.#stage = stage;
    this.#side = side;
    this.#options = options;
    for (const id of IDS) {
      this.start(id, 'empty');
    }
  }

  start(id: number, data: 'empty' | 'kept'): void {
    if (data === 'empty') {
      this.#directories[id] = this.#stage.directory(DISK);
    }
    this.members[id] = startScript(this.#stage, this.#side, 'overload/member-main', {
      ...this.#options,
      member: id,
      members: this.addresses,
      dir: this.#directories[id]!,
      driver: this.#stage.directory(),
      monitor: monitorOf(id),
    });
  }

  /** Waits until all members are ready, and returns the leader's id. @throws Error when one exits, or the signal is aborted */
  async untilReady(signal: AbortSignal): Promise<number> {
    let states: Readiness[] = [];
    while (!signal.aborted) {
      const ended = this.members.find((member) => member.ended);
      if (ended !== undefined) {
        throw new Error(`a member has ${ended.state}:\n${ended.lastOutput}`);
      }
      states = await Promise.all(IDS.map(readinessOf));
      const leader = states.findIndex(({ role }) => role?.toLowerCase() === 'leader');
      if (leader >= 0 && states.every(({ status }) => status === 'ok')) {
        return leader;
      }
      await sleep(POLL_INTERVAL_MS);
    }
    throw new Error(`the members did not become ready: ${JSON.stringify(states)}`);
  }
}

function monitorOf(id: number): string {
  return `127.0.0.1:${ownPorts() + 50 + id}`;
}

async function readinessOf(id: number): Promise<Readiness> {
  try {
    const response = await fetch(`http://${monitorOf(id)}/readyz`, { signal: AbortSignal.timeout(5000) });
    return (await response.json()) as Readiness;
  } catch {
    return { status: 'unreachable' };
  }
}
