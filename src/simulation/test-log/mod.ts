/**
 * # simulation/test-log
 *
 * Receives the log lines of a service in `mockCluster`, `testCluster` and `simulate`.
 */
import { describeLine, LOG_LEVELS, logLevelOf } from '../../agrona/internal.ts';
import type { LogLine, ServiceLogSink } from '../../platform/mod.ts';

const MAX_LINES = 10_000;

/** Keeps the lines of all levels, and prints those of the level in AERON_LOG_LEVEL. */
export class TestLog implements ServiceLogSink {
  readonly level: ServiceLogSink['level'];
  /** The latest lines, oldest first. */
  readonly lines: LogLine[] = [];
  readonly #printedRank: number;

  /**
   * @param isQuiet for many runs whose lines nobody reads: nothing is logged without the variable
   * @throws AeronError CONFIGURATION
   */
  constructor(isQuiet = false) {
    const asked = logLevelOf(undefined, { get: (name) => globalThis.process?.env[name] });
    this.level = isQuiet ? (asked ?? 'off') : 'debug';
    this.#printedRank = LOG_LEVELS.indexOf(asked ?? 'info');
  }

  write(line: LogLine): boolean {
    if (this.lines.push(line) > 2 * MAX_LINES) {
      this.lines.splice(0, MAX_LINES);
    }
    if (LOG_LEVELS.indexOf(line.level) >= this.#printedRank) {
      console.log(`${line.level.toUpperCase()} ${describeLine(line)}`);
    }
    return true;
  }
}
