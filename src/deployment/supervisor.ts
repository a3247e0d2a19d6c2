import { messageOf, printable } from '../agrona/internal.ts';
import { waitUntil } from '../operations/internal.ts';
import type { Operation } from './operation.ts';
import { failure } from './program.ts';
import { type Instance, type InstanceState, titleOf } from './runtime.ts';

const POLL_MS = 500;
/** How long a process without a probe must run to count as ready. */
const READY_MS = 3000;
/** How long all processes must stay up after the last has started. */
const STEADY_MS = 10_000;
/** A process has failed when it has exited this often, or has been stopped for this long in all. */
const MAX_EXITS = 4;
const MAX_STOPPED_MS = 15_000;
/** The time that running members get to elect a leader. */
const ELECTION_MS = 30_000;

/** What has been seen of an instance since it was started. */
interface Watch {
  runId: string | undefined;
  runningMs: number;
  stoppedMs: number;
  exits: number;
}

/** Starts instances, and finds out whether they work. */
export class Supervisor {
  /** Those that did not become ready, or did not stay up. */
  readonly failed: Set<Instance> = new Set();
  readonly #operation: Operation;
  readonly #readyRuns = new Map<Instance, string | undefined>();
  #steadyAtMs: number = 0;

  constructor(operation: Operation) {
    this.#operation = operation;
  }

  async states(instances: readonly Instance[]): Promise<Map<Instance, InstanceState>> {
    const states = new Map<Instance, InstanceState>();
    for (const instance of instances) {
      states.set(instance, await this.#operation.runtime.state(instance));
    }
    return states;
  }

  async start(instance: Instance, version: string): Promise<void> {
    const { runtime, operator } = this.#operation;
    operator.report(`Starting ${titleOf(instance)} with version ${version}.`);
    this.#readyRuns.delete(instance);
    this.failed.add(instance);
    await runtime.start(instance, version);
    this.failed.delete(instance);
    this.#steadyAtMs = operator.clock.nowMs() + STEADY_MS;
  }

  /** A member may keep exiting until the others have a leader, so this fails early only if none is left to wait for. */
  async untilReady(instances: readonly Instance[]): Promise<void> {
    const { waiter } = this.#operation;
    const fresh = (): Watch => ({ runId: undefined, runningMs: 0, stoppedMs: 0, exits: 0 });
    const watches = new Map(instances.map((instance) => [instance, fresh()]));
    const titles = (): string => [...watches.keys()].map(titleOf).join(', ');
    const poll = async (): Promise<string | undefined> => {
      for (const [instance, { runId, isReady }] of await this.states([...watches.keys()])) {
        const watch = update(watches.get(instance)!, runId);
        if (isReady && (instance.probe !== undefined || watch.runningMs >= READY_MS)) {
          this.#readyRuns.set(instance, runId);
          watches.delete(instance);
          for (const other of watches.values()) {
            Object.assign(other, { stoppedMs: 0, exits: 0 });
          }
        }
      }
      if (watches.size > 0 && [...watches.values()].every(hasFailed)) {
        throw failure(`${titles()} exited at each start`);
      }
      return watches.size === 0 ? undefined : `not ready: ${titles()}`;
    };
    try {
      await waitUntil(waiter, poll, POLL_MS);
    } catch (error) {
      await this.blame([...watches.keys()]);
      throw error;
    }
  }

  /** Expects a ready instance that this run has not started to stay up too. */
  expect(instance: Instance, { runId }: InstanceState): void {
    this.#readyRuns.set(instance, runId);
    this.#steadyAtMs = this.#operation.operator.clock.nowMs() + STEADY_MS;
  }

  /** @throws if an instance has exited since it was ready */
  async checkRunning(): Promise<void> {
    for (const [instance, { runId }] of await this.states([...this.#readyRuns.keys()])) {
      if (runId !== this.#readyRuns.get(instance)) {
        await this.blame([instance]);
        throw failure(`${titleOf(instance)} exited after it had started`);
      }
    }
  }

  async checkSteady(): Promise<void> {
    const { clock, report } = this.#operation.operator;
    report('Checking that all processes stay up.');
    await clock.sleep(Math.max(0, this.#steadyAtMs - clock.nowMs()));
    await this.checkRunning();
  }

  /** Returns the members that are not ready, after giving those that keep running the time for an election. */
  async unready(members: readonly Instance[]): Promise<Instance[]> {
    const { clock } = this.#operation.operator;
    const endMs = clock.nowMs() + ELECTION_MS;
    const first = await this.states(members);
    for (let states = first; ; states = await this.states(members)) {
      const unready = [...states].filter(([, { isReady }]) => !isReady);
      const mayRecover = unready.some(
        ([member, { runId }]) => runId !== undefined && runId === first.get(member)!.runId,
      );
      if (!mayRecover || clock.nowMs() >= endMs) {
        return unready.map(([member]) => member);
      }
      await clock.sleep(POLL_MS);
    }
  }

  /** Whether an instance that has failed exits again soon, however ready it looks in between. */
  async keepsExiting(instance: Instance): Promise<boolean> {
    const { runtime, operator } = this.#operation;
    const endMs = operator.clock.nowMs() + ELECTION_MS;
    const { runId } = await runtime.state(instance);
    while (runId !== undefined && (await runtime.state(instance)).runId === runId) {
      if (operator.clock.nowMs() >= endMs) {
        return false;
      }
      await operator.clock.sleep(POLL_MS);
    }
    return true;
  }

  /** Counts them as failed, and shows their logs. */
  async blame(instances: readonly Instance[]): Promise<void> {
    const { runtime, operator } = this.#operation;
    operator.signal.throwIfAborted();
    for (const instance of instances) {
      this.failed.add(instance);
      const lines = (await runtime.logs(instance).catch(messageOf)).trimEnd().split('\n');
      operator.report([`The log of ${titleOf(instance)}:`, ...lines.map((line) => printable(line))].join('\n    '));
    }
  }
}

function update(watch: Watch, runId: string | undefined): Watch {
  if (runId === undefined) {
    watch.stoppedMs += POLL_MS;
  }
  if (watch.runId !== undefined && watch.runId !== runId) {
    watch.exits++;
  }
  watch.runningMs = runId === watch.runId ? watch.runningMs + POLL_MS : 0;
  watch.runId = runId;
  return watch;
}

function hasFailed({ exits, stoppedMs }: Watch): boolean {
  return exits >= MAX_EXITS || stoppedMs >= MAX_STOPPED_MS;
}
