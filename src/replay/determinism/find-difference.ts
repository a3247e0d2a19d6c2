import { type Properties, type ServiceModule, TaskProcess, withLocation } from '../../threads/mod.ts';
import type { DetailedReport, ReplayReport, ReplayRequest, StateAt } from './replay-member.ts';
import type { ReplayTasks } from './replay-tasks.ts';

/**
 * Replays a log in a new process, so that no module state of the service is left over from another replay.
 * @throws as `replayMember` and `TaskProcess.run`; the reason of the signal
 */
export function replayInProcess(
  request: ReplayRequest,
  properties: Properties,
  signal?: AbortSignal,
): Promise<DetailedReport> {
  const located = { ...request, service: withLocation(request.service) };
  const tasks = new TaskProcess<ReplayTasks>('replay-tasks.js', import.meta.url);
  signal?.addEventListener('abort', () => void tasks.close(signal.reason));
  return tasks.run('replay', [located, properties]).finally(() => tasks.close());
}

/** The first log message after which two replays differ. */
export interface Difference {
  /** The log position after the message. */
  readonly logPosition: number;
  readonly what: 'answers' | 'state' | 'log';
  /** Both replays again, up to and including the message. */
  readonly replays: readonly [ReplayReport, ReplayReport];
}

/** Replays the logs of members to a service, and finds the first difference between the replays. */
export class ReplayComparison {
  readonly #service: ServiceModule;
  readonly #properties: Properties;

  constructor(service: ServiceModule, properties: Properties) {
    this.#service = service;
    this.#properties = properties;
  }

  /**
   * Replays the log in a directory, up to `endPosition` if it is given.
   * @throws as `replayMember`
   */
  replay(directory: string, endPosition?: number): Promise<ReplayReport> {
    return this.run(directory, endPosition === undefined ? {} : { endPosition });
  }

  /** @throws as `replayMember` */
  run(directory: string, options: Omit<ReplayRequest, 'service' | 'directory'>): Promise<DetailedReport> {
    return replayInProcess({ ...options, service: this.#service, directory }, this.#properties);
  }

  /**
   * Finds the first difference between two replays, which may be of the same directory. Returns undefined if the
   * service behaved the same in both.
   * @throws as `replayMember`
   */
  async difference(
    directories: readonly [string, string],
    [a, b]: readonly [ReplayReport, ReplayReport],
  ): Promise<Difference | undefined> {
    const found = firstDifference(a, b);
    // The states may differ before the output does.
    const state = await this.#stateDifference(directories, a, b, found?.logPosition ?? Number.POSITIVE_INFINITY);
    const first = state === undefined ? found : { logPosition: state, what: 'state' as const };
    return first && { ...first, replays: await this.#both(directories, first.logPosition) };
  }

  /** Returns the log position after the first message before `limit` at which the states differ. */
  async #stateDifference(
    directories: readonly [string, string],
    a: ReplayReport,
    b: ReplayReport,
    limit: number,
  ): Promise<number | undefined> {
    const end = Math.min(endOf(a), endOf(b));
    // A replay has no state from before the snapshot at which it starts.
    const positions = a.positions.filter(
      (position) => position >= b.startPosition && position <= end && position < limit,
    );
    const last = positions.at(-1) ?? 0;
    const known = a.states.filter(({ logPosition }) => logPosition <= last && stateAt(logPosition, b) !== undefined);
    const different = known.find(({ logPosition, checksum }) => stateAt(logPosition, b)!.checksum !== checksum);
    const isLastKnown = known.some(({ logPosition }) => logPosition === last);
    if (different === undefined && (isLastKnown || !(await this.#areStatesOther(directories, last)))) {
      return undefined;
    }
    const highest = different?.logPosition ?? last;
    const same = known.findLast((state) => state.logPosition < highest)?.logPosition ?? 0;
    let low = positions.findIndex((position) => position > same);
    let high = positions.findIndex((position) => position >= highest);
    while (low < high) {
      const middle = (low + high) >> 1;
      if (await this.#areStatesOther(directories, positions[middle]!)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return positions[high];
  }

  async #areStatesOther(directories: readonly [string, string], endPosition: number): Promise<boolean> {
    const [a, b] = await this.#both(directories, endPosition);
    return a.states.at(-1)!.checksum !== b.states.at(-1)!.checksum;
  }

  #both([a, b]: readonly [string, string], endPosition: number | undefined): Promise<[ReplayReport, ReplayReport]> {
    return Promise.all([this.replay(a, endPosition), this.replay(b, endPosition)]);
  }
}

/** Returns the snapshots of the member that differ from the state of the replayed service at the same log position. */
export function foreignSnapshots(report: ReplayReport): StateAt[] {
  return report.recordedStates.filter(({ logPosition, checksum }) => {
    const replayed = stateAt(logPosition, report);
    return replayed !== undefined && replayed.checksum !== checksum;
  });
}

/** The position up to which a replay has read the log. */
export function endOf({ startPosition, positions }: ReplayReport): number {
  return positions.at(-1) ?? startPosition;
}

function stateAt(logPosition: number, { states }: ReplayReport): StateAt | undefined {
  return states.find((state) => state.logPosition === logPosition);
}

/** Compares the part of the log that both replays have read. */
export function firstDifference(
  a: ReplayReport,
  b: ReplayReport,
): Pick<Difference, 'logPosition' | 'what'> | undefined {
  const start = Math.max(a.startPosition, b.startPosition);
  const [i, j] = [a, b].map(({ positions }) => positions.findIndex((position) => position > start)) as [number, number];
  const length = i < 0 || j < 0 ? 0 : Math.min(a.positions.length - i, b.positions.length - j);
  for (let k = 0; k < length; k++) {
    const logPosition = a.positions[i + k]!;
    if (logPosition !== b.positions[j + k] || a.inputs[i + k] !== b.inputs[j + k]) {
      return { logPosition, what: 'log' };
    }
    if (a.outputs[i + k] !== b.outputs[j + k]) {
      return { logPosition, what: 'answers' };
    }
  }
  return undefined;
}
