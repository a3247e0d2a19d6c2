import { formatSize, MIB } from '../../agrona/internal.ts';
import { type Platform, PlatformError } from '../../platform/mod.ts';

const MAX_LENGTH = 256 * MIB;
/**
 * Matches an event. There may be a prefix, such as the name of a container, and releases before 1.53 also print
 * the length of the event.
 */
const EVENT =
  /\[(\d+\.\d+)\] (?:(?:ARCHIVE|CLUSTER|DRIVER): ([A-Z0-9_]+)(?: \[\d+\/\d+\]:?)?(?: |$)|log started (\S+) (\S+))/;
/** Matches a state change of releases before 1.53, such as `INIT -> CANVASS` for `oldState=INIT newState=CANVASS`. */
const CHANGE = / (\w+) -> (\w+)/;
const MEMBER_ID = / memberId=(\d+)/;

/** A log line or a value that supports an explanation. */
export interface Evidence {
  /** The path of a file, with the line number if it is a text file. */
  readonly source: string;
  readonly text: string;
  /** The time of the event, in milliseconds since 1970. */
  readonly timeMs?: number | undefined;
}

/** A line of an event log: an event, or output of something else between the events. */
export class LogLine implements Evidence {
  readonly source: string;
  readonly text: string;
  /** Milliseconds since 1970, or since the boot of the machine if the log does not contain an absolute time. */
  readonly timeMs: number;
  /** The name of the event; empty for other output. */
  readonly name: string;
  /** The member that logged the event. */
  readonly memberId: number | undefined;

  constructor(source: string, text: string, timeMs: number, name: string, memberId: number | undefined) {
    this.source = source;
    this.text = text;
    this.timeMs = timeMs;
    this.name = name;
    this.memberId = memberId;
  }

  /** Returns the value of a field of the event. */
  field(name: string): string | undefined {
    const begin = this.text.indexOf(` ${name}=`) + name.length + 2;
    if (begin < name.length + 2) {
      return undefined;
    }
    const rest = this.text.slice(begin);
    if (rest.startsWith('"')) {
      return rest.split('"', 2)[1];
    }
    // The reason is the last field. Older releases print it without quotation marks.
    return name === 'reason' ? rest : rest.split(' ', 1)[0];
  }

  number(name: string): number | undefined {
    const value = this.field(name);
    return value === undefined ? undefined : Number(value);
  }

  get oldState(): string | undefined {
    return this.field('oldState') ?? CHANGE.exec(this.text)?.[1];
  }

  get newState(): string | undefined {
    return this.field('newState') ?? CHANGE.exec(this.text)?.[2];
  }
}

/**
 * Reads an event log written by this project or by upstream.
 * @throws PlatformError EFBIG, ENOENT, ...
 */
export function readEventLog(platform: Platform, path: string): LogLine[] {
  const length = platform.files.stat(path)?.length ?? 0;
  if (length > MAX_LENGTH) {
    throw new PlatformError(
      'EFBIG',
      'read',
      `${path} has ${formatSize(length)}, and ${formatSize(MAX_LENGTH)} can be read: make a file of its last lines with tail`,
    );
  }
  // A crash can leave any bytes at the end of a log.
  return parseEventLog(path, new TextDecoder().decode(platform.files.readWhole(path)));
}

export function parseEventLog(path: string, content: string): LogLine[] {
  const lines: LogLine[] = [];
  let startMs = 0;
  let timeMs = 0;
  // Some lines do not contain the member id. They are attributed to the member of the previous line, or of the next one.
  let memberId = memberIdIn(content);
  for (const [index, text] of content.split('\n').entries()) {
    const [, seconds, name = '', day, time] = EVENT.exec(text) ?? [];
    if (day !== undefined) {
      const epochMs = Date.parse(`${day}T${time}`);
      startMs = Number.isNaN(epochMs) ? 0 : epochMs - Number(seconds) * 1000;
      continue;
    }
    timeMs = seconds === undefined ? timeMs : startMs + Number(seconds) * 1000;
    memberId = (name === '' ? undefined : memberIdIn(text)) ?? memberId;
    if (text !== '') {
      lines.push(new LogLine(`${path}:${index + 1}`, text, timeMs, name, memberId));
    }
  }
  return lines;
}

function memberIdIn(text: string): number | undefined {
  const id = MEMBER_ID.exec(text)?.[1];
  return id === undefined ? undefined : Number(id);
}
