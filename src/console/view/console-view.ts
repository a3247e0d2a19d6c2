import type { Observation } from '../../observe/mod.ts';
import type { LogSource } from './inspection.ts';

/** The data shown by a console: its own machine first, then those of the joined consoles. */
export interface ConsoleView {
  readonly timeMs: number;
  readonly machines: readonly MachineView[];
  /** The logs whose state and history this console can show, the best one to read first. */
  readonly sources?: readonly LogSource[];
}

export interface MachineView {
  /** The URL of the console on that machine; missing for this console's own machine. */
  readonly url?: string;
  /** The last observation; missing if there has never been one. */
  readonly observation?: Observation;
  /** The reason why there is no current observation. */
  readonly problem?: string;
}
