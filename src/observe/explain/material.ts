import type { Platform } from '../../platform/mod.ts';
import type { Observation, Problem } from '../observation.ts';
import { Observer } from '../observer.ts';
import { type LogLine, readEventLog } from './event-log.ts';

const MAX_QUOTE_LENGTH = 300;

/** The available data about members from one source, such as a machine. Any part may be missing. */
export interface Material {
  readonly observation?: Observation | undefined;
  /** An observation from some seconds before, which tells a lasting backlog from data in flight. */
  readonly earlier?: Observation | undefined;
  readonly lines: readonly LogLine[];
  /** Files that could not be read. */
  readonly problems?: readonly Problem[];
}

/**
 * Reads event logs, and the files of components.
 * @param paths event logs, and directories as for an `Observer`; if empty, it searches for components that run on this machine
 * @throws PlatformError when a log cannot be read
 */
export function readMaterial(platform: Platform, paths: readonly string[]): Material {
  const isLog = (path: string) => platform.files.stat(path)?.kind === 'file';
  const directories = paths.filter((path) => !isLog(path));
  const areLogsEnough = paths.length > 0 && directories.length === 0;
  const observation = areLogsEnough ? undefined : new Observer(platform, { directories }).observe();
  const logs = paths.filter(isLog).map((path) => ({ path, lines: readEventLog(platform, path) }));
  const problems = logs
    .filter(({ lines }) => lines.every(({ name }) => name === ''))
    .map(({ path, lines }) => ({ directory: path, reason: describeContent(lines) }));
  return {
    observation,
    lines: logs.flatMap(({ lines }) => lines),
    problems: [...(observation?.problems ?? []), ...problems],
  };
}

/** Describes a file without events. It may be the output of a member that failed to start, with the reason at the end. */
function describeContent(lines: readonly LogLine[]): string {
  const last = lines.at(-1)?.text.slice(0, MAX_QUOTE_LENGTH);
  const end = last === undefined ? 'is empty' : `has no event of a member, and ends with '${last}'`;
  return `this file ${end}; name the event log of a member (AERON_EVENT_LOG_FILENAME) or its directory`;
}
