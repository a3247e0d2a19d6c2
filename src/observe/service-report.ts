import { printable } from '../agrona/internal.ts';
import type { ServiceReport } from '../cluster/protocol/mod.ts';
import type { Platform } from '../platform/mod.ts';

const MAX_LENGTH = 4 * 1024 * 1024;

const COUNTED = { count: 0, perSecond: 0 };
const TIME_USE = { timeNs: 0, timeShare: 0 };
/** A report with a value of the right type in each place, and undefined where a number may be missing. */
const SHAPE: ServiceReport = {
  pid: 0,
  name: '',
  version: 0,
  memberCount: 0,
  stateLength: 0,
  timers: 0,
  handlers: [
    {
      kind: '',
      name: '',
      ...COUNTED,
      ...TIME_USE,
      p50Ns: undefined,
      p99Ns: undefined,
      rejections: [{ code: '', ...COUNTED }],
    },
  ],
  topics: [{ name: '', followers: 0, ...COUNTED }],
  clients: [{ name: '', connections: 0, ...COUNTED, ...TIME_USE }],
  suspended: [''],
  waitingTimers: [{ name: '', code: '', count: 0 }],
  effects: {
    pausedBy: '',
    kinds: [{ name: '', waiting: 0, running: 0, gaveUp: 0, maxPending: 0, oldestMs: 0, lacksWorker: false, kept: 0 }],
    listed: [{ key: '', name: '', status: '', attempts: 0, position: 0, error: '', isKept: false }],
  },
};
const OPTIONAL = new Set([
  'suspended',
  'waitingTimers',
  'effects',
  'pausedBy',
  'kept',
  'isKept',
  'timeNs',
  'timeShare',
]);

/** Reads the report of the service in a process. Returns undefined if there is none, or if the file is damaged. */
export function readServiceReport({ files }: Platform, path: string, pid: number): ServiceReport | undefined {
  try {
    if ((files.stat(path)?.length ?? Infinity) > MAX_LENGTH) {
      return undefined;
    }
    const report = shaped(JSON.parse(new TextDecoder().decode(files.readWhole(path))), SHAPE) as ServiceReport;
    return report.pid === pid ? report : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Returns the parts of a value that the shape has, with printable texts.
 * @throws TypeError if one of them has another type
 */
function shaped(value: unknown, shape: unknown): unknown {
  if (Array.isArray(shape)) {
    return (value as unknown[]).map((element) => shaped(element, shape[0]));
  }
  if (typeof shape === 'object') {
    const fields = Object.entries(shape!)
      .filter(([key]) => !OPTIONAL.has(key) || key in (value as object))
      .map(([key, inner]) => [key, shaped((value as never)[key], inner)]);
    return Object.fromEntries(fields);
  }
  if (typeof value !== typeof shape && !(shape === undefined && typeof value === 'number')) {
    throw new TypeError(`${typeof value} in place of ${typeof shape}`);
  }
  return typeof value === 'string' ? printable(value) : value;
}
