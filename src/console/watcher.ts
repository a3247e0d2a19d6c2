import { messageOf } from '../agrona/internal.ts';
import type { Observation } from '../observe/mod.ts';
import { findingsOf } from './findings.ts';
import type { JoinedConsole } from './joined-console.ts';
import { type ConsoleView, History, type MachineView } from './view/mod.ts';

/** A backlog is a lag when it has lasted for this many looks, of which there is one per second. */
const LAG_LOOKS = 5;

/** Observes this machine and those of other consoles, and keeps a history of the last minutes. */
export class Watcher {
  readonly history = new History();
  readonly #observe: () => Observation;
  readonly #joined: readonly JoinedConsole[];
  #lastLooks: ReadonlyArray<readonly MachineView[]> = [];
  #own: MachineView = { problem: 'it was not looked at yet' };

  constructor(observe: () => Observation, joined: readonly JoinedConsole[] = []) {
    this.#observe = observe;
    this.#joined = joined;
  }

  /** The latest observation of this machine. */
  get observation(): Observation | undefined {
    return this.#own.observation;
  }

  /** Takes a new observation of this machine, and requests those of other consoles, which are included in the next call. */
  look(): ConsoleView {
    try {
      this.#own = { observation: this.#observe() };
    } catch (error) {
      this.#own = { ...this.#own, problem: messageOf(error) };
    }
    for (const joined of this.#joined) {
      void joined.ask();
    }
    const machines = [this.#own, ...this.#joined.map(({ machine }) => machine)];
    const view = { timeMs: Date.now(), machines, findings: findingsOf(machines, this.#lastLooks.at(-LAG_LOOKS)) };
    this.#lastLooks = [...this.#lastLooks, machines].slice(-LAG_LOOKS);
    this.history.add(view);
    return view;
  }
}
