import { describeLine } from '../agrona/internal.ts';
import type { Clock, LogLine, ServiceLogSink } from '../platform/mod.ts';
import { headOf, type LogTarget } from './log.ts';

/** Node.js buffers without a limit what a slow reader of standard error has not taken. */
const MAX_UNREAD_LENGTH = 1024 * 1024;
/** A field of the service gets a prefix rather than pose as one of these. The last three are pino's. */
const OWN_FIELDS: ReadonlySet<string> = new Set([
  ...['time', 'level', 'service', 'member', 'component', 'call', 'handler', 'trace_id', 'msg', 'stack', 'suppressed'],
  ...['pid', 'hostname', 'v'],
]);

/** Writes the lines of a service to the log of its node. It runs in the thread that has launched the node. */
export function newServiceLogSink(target: LogTarget, clock: Pick<Clock, 'epochTimeMs'>): ServiceLogSink {
  const { level, logger = (text: string): void => console.error(text) } = target;
  const format = target.format === 'json' ? jsonOf : textOf;
  let suppressed: number | undefined;
  return {
    level,
    write(line: LogLine): boolean {
      if (target.logger === undefined && process.stderr.writableLength > MAX_UNREAD_LENGTH) {
        suppressed = (suppressed ?? 0) + 1;
      } else {
        logger(format(line, target, new Date(clock.epochTimeMs()).toISOString(), suppressed));
        suppressed = undefined;
      }
      return true;
    },
  };
}

function jsonOf(line: LogLine, { service, member }: LogTarget, time: string, suppressed?: number): string {
  const { level, call, handler, traceId, message } = line;
  const fields = Object.entries(line.fields).map(([name, value]) => [OWN_FIELDS.has(name) ? `_${name}` : name, value]);
  const own = { time, level, service, member, call, handler, trace_id: traceId, suppressed, msg: message };
  return JSON.stringify({ ...own, ...Object.fromEntries(fields) });
}

function textOf(line: LogLine, target: LogTarget, time: string, suppressed?: number): string {
  const dropped = suppressed === undefined ? '' : ` (${suppressed} earlier lines were dropped)`;
  return `${headOf(target, time, line.level)} ${describeLine(line)}${dropped}`;
}
