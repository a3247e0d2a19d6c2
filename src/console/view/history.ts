import { clustersOf } from './clusters.ts';
import type { ConsoleView } from './console-view.ts';
import { servicesOf } from './services.ts';

/** 15 minutes, with one sample per second. */
const MAX_SAMPLES = 900;
/** The maximum number of series, each of which takes up to 7 kB. Further ones are not recorded. */
const MAX_SERIES = 400;
const MAX_LEADERS = 1_000;

/** A `History` in serialized form. */
export interface StoredHistory {
  readonly timesMs: readonly number[];
  readonly series: Readonly<Record<string, readonly (number | null)[]>>;
  readonly leaders: Readonly<Record<string, number>>;
}

/**
 * The history of the last minutes: positions and totals, with one sample per view, and the leaders of terms.
 *
 *     calls, rejections/<cluster id>  those of a service, per second
 *     log/<cluster id>              the end of the log
 *     append/<member key>           up to where a member has recorded the log
 *     commit/<member key>           up to where its services may read
 *     service/<member key>/<id>     up to where a service has read
 *     sent, received/<host>:<dir>   the bytes of a driver
 *     archive/<host>:<dir>          the length of all recordings; their files are longer, since they are made whole
 */
export class History {
  readonly #timesMs: number[];
  readonly #series: Map<string, (number | null)[]>;
  readonly #leaders: Map<string, number>;

  constructor({ timesMs, series, leaders }: StoredHistory = { timesMs: [], series: {}, leaders: {} }) {
    this.#timesMs = [...timesMs];
    this.#series = new Map(Object.entries(series).map(([name, values]) => [name, [...values]]));
    this.#leaders = new Map(Object.entries(leaders));
  }

  get timesMs(): readonly number[] {
    return this.#timesMs;
  }

  add(view: ConsoleView): void {
    if (view.timeMs <= (this.#timesMs.at(-1) ?? 0)) {
      return;
    }
    for (const { clusterId, leader } of clustersOf(view)) {
      if (leader?.view.leadershipTermId !== undefined) {
        this.#leaders.set(`${clusterId}/${leader.view.leadershipTermId}`, leader.view.memberId);
      }
    }
    for (const oldest of [...this.#leaders.keys()].slice(0, -MAX_LEADERS)) {
      this.#leaders.delete(oldest);
    }
    const samples = samplesOf(view);
    for (const name of samples.keys()) {
      if (!this.#series.has(name) && this.#series.size < MAX_SERIES) {
        this.#series.set(name, new Array(this.#timesMs.length).fill(null));
      }
    }
    this.#timesMs.push(view.timeMs);
    const excess = this.#timesMs.length > MAX_SAMPLES;
    for (const [name, values] of this.#series) {
      values.push(samples.get(name) ?? null);
      const hasLostValue = excess && values.shift() !== null;
      if (hasLostValue && values.every((value) => value === null)) {
        this.#series.delete(name);
      }
    }
    if (excess) {
      this.#timesMs.shift();
    }
  }

  /** Returns the samples of a series, one for each of `timesMs`; null where the value was unknown. */
  values(name: string): readonly (number | null)[] {
    return this.#series.get(name) ?? this.#timesMs.map(() => null);
  }

  /** Returns the growth rate of a series per second, for each sample. */
  rates(name: string): (number | null)[] {
    const values = this.values(name);
    return values.map((value, i) => {
      const before = values[i - 1] ?? null;
      const seconds = (this.#timesMs[i]! - (this.#timesMs[i - 1] ?? 0)) / 1000;
      // After a restart, the counters of a component start from 0.
      return value === null || before === null || value < before ? null : (value - before) / seconds;
    });
  }

  /** Returns the leader of a term, if the console was running at that time. */
  leaderOf(clusterId: number, leadershipTermId: number): number | undefined {
    return this.#leaders.get(`${clusterId}/${leadershipTermId}`);
  }

  toJSON(): StoredHistory {
    return {
      timesMs: this.#timesMs,
      series: Object.fromEntries(this.#series),
      leaders: Object.fromEntries(this.#leaders),
    };
  }
}

function samplesOf(view: ConsoleView): Map<string, number> {
  const samples = new Map<string, number>();
  const add = (name: string, value: number | undefined) => value !== undefined && samples.set(name, value);
  for (const { cluster, callsPerSecond, rejectionsPerSecond } of servicesOf(view)) {
    add(`calls/${cluster.clusterId}`, callsPerSecond);
    add(`rejections/${cluster.clusterId}`, rejectionsPerSecond);
  }
  for (const { clusterId, members, logEnd } of clustersOf(view)) {
    add(`log/${clusterId}`, logEnd);
    for (const { key, view: member } of members.filter(({ isRunning }) => isRunning)) {
      add(`append/${key}`, member.appendPosition);
      add(`commit/${key}`, member.commitPosition);
      for (const { serviceId, position } of member.services) {
        add(`service/${key}/${serviceId}`, position);
      }
    }
  }
  for (const { observation, problem } of view.machines) {
    if (observation === undefined || problem !== undefined) {
      continue;
    }
    const { host, drivers, archives } = observation;
    for (const { directory, counters, isAlive } of drivers) {
      const system = (id: number) =>
        isAlive ? counters.find((each) => each.typeId === 0 && each.id === id) : undefined;
      add(`sent/${host}:${directory}`, system(BYTES_SENT)?.value);
      add(`received/${host}:${directory}`, system(BYTES_RECEIVED)?.value);
    }
    for (const { directory, recordings } of archives) {
      const lengths = recordings.map(({ position = 0, startPosition }) => Math.max(0, position - startPosition));
      add(
        `archive/${host}:${directory}`,
        lengths.reduce((sum, length) => sum + length, 0),
      );
    }
  }
  return samples;
}

/** The ids of system counters. Drivers create them first, so they are the same everywhere. */
const BYTES_SENT = 0;
const BYTES_RECEIVED = 1;
