import type { Observation } from '../../observe/mod.ts';
import type { LogSource } from './inspection.ts';

/** The data shown by a console: its own machine first, then those of the joined consoles. */
export interface ConsoleView {
  readonly timeMs: number;
  readonly machines: readonly MachineView[];
  /** The current problems, alarms first. */
  readonly findings?: readonly Finding[];
  /** The logs whose state and history this console can show, the best one to read first. */
  readonly sources?: readonly LogSource[];
}

/** A problem that an operator should know about. */
export interface Finding {
  readonly severity: 'alarm' | 'warning';
  readonly text: string;
  readonly advice: string;
  /** The page with more details. */
  readonly page: 'service' | 'cluster' | 'streams' | 'archive' | 'errors' | 'counters';
}

export interface MachineView {
  /** The URL of the console on that machine; missing for this console's own machine. */
  readonly url?: string;
  /** The last observation; missing if there has never been one. */
  readonly observation?: Observation;
  /** The reason why there is no current observation. */
  readonly problem?: string;
}
