import {
  type AtomicBuffer,
  CountersReader,
  ManyToOneRingBuffer,
  printable,
  SemanticVersion,
  timeOfDay,
} from '../../agrona/internal.ts';
import { AeronCounters, ChannelEndpointStatus, type CncFile, StreamCounter } from '../../protocol/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { driverDirectory, unknownArgument, withCnc } from './driver-directory.ts';
import { STREAM_TYPES } from './stream-counters.ts';

const NAMES = ['delay', 'watch', 'type', 'identity', 'session', 'stream', 'channel'];
const VALUE_WIDTH = 26;

type Filters = Readonly<Partial<Record<'type' | 'identity' | 'session' | 'stream' | 'channel', RegExp>>>;

const CHANNEL_TYPES: ReadonlySet<number> = new Set([
  AeronCounters.DRIVER_SEND_CHANNEL_STATUS_TYPE_ID,
  AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID,
]);

/**
 * `aeron aeron-stat`: prints the counters of the driver in a directory, once or repeatedly. Upstream:
 * `io.aeron.samples.AeronStat`.
 */
export async function aeronStat(line: CommandLine): Promise<number> {
  const { filters, isWatching, intervalMs } = parseWords(line);
  const directory = await driverDirectory('aeron-stat', { ...line, words: [] });
  const read = () => withCnc(directory, (cnc) => describe(cnc, directory.platform.clock.epochTimeMs(), filters));
  return show(line, read, { isWatching, intervalMs });
}

function parseWords({ flags, words }: CommandLine): { filters: Filters; isWatching: boolean; intervalMs: number } {
  const filters: { -readonly [K in keyof Filters]: RegExp } = {};
  let isWatching = flags.watch === true || !flags.json;
  let intervalMs = 1000;
  for (const word of words) {
    const equals = word.indexOf('=');
    const [name, value] = [word.slice(0, equals), word.slice(equals + 1)];
    switch (equals < 0 ? '' : name) {
      case 'watch':
        isWatching = value.toLowerCase() === 'true';
        break;
      case 'delay':
        intervalMs = Number(value) * 1000;
        if (!(intervalMs > 0)) {
          throw new UsageError(`delay must be a number of seconds above 0, not '${value}'`);
        }
        break;
      case 'type':
      case 'identity':
      case 'session':
      case 'stream':
      case 'channel':
        filters[name as keyof Filters] = patternOf(name, value);
        break;
      default:
        throw unknownArgument(word, NAMES);
    }
  }
  return { filters, isWatching, intervalMs };
}

function patternOf(name: string, value: string): RegExp {
  try {
    return new RegExp(value);
  } catch (error) {
    throw new UsageError(`${name}: ${(error as Error).message}`);
  }
}

function describe(cnc: CncFile, nowMs: number, filters: Filters): Shown {
  const { pid } = cnc.metaData;
  const heartbeatMs = new ManyToOneRingBuffer(cnc.toDriverBuffer).consumerHeartbeatTime();
  const version = SemanticVersion.format(cnc.version);
  const reader = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
  const counters: { id: number; typeId: number; label: string; value: bigint }[] = [];
  reader.forEachMetaData((id, typeId, key, label) => {
    if (isWanted(filters, typeId, key)) {
      counters.push({ id, typeId, label, value: reader.getCounterValueBigInt(id) });
    }
  });
  const idWidth = String(reader.maxCounterId).length;
  const lines = [
    `${timeOfDay(nowMs)} - Aeron Stat (CnC v${version}), pid ${pid}, heartbeat age ${nowMs - heartbeatMs}ms`,
    '='.repeat(70),
    ...counters.map(({ id, label, value }) => {
      const number = value.toLocaleString('en-US').padStart(VALUE_WIDTH);
      return `${String(id).padStart(idWidth)}: ${number} - ${printable(label)}`;
    }),
    '--\n',
  ];
  return { data: { pid, version, heartbeatMs, counters }, text: lines.join('\n') };
}

function isWanted(filters: Filters, typeId: number, key: AtomicBuffer): boolean {
  const matches = (pattern: RegExp | undefined, text: () => string | number | bigint) =>
    pattern === undefined || pattern.test(String(text()));
  if (!matches(filters.type, () => typeId)) {
    return false;
  }
  if (typeId === AeronCounters.DRIVER_SYSTEM_COUNTER_TYPE_ID) {
    return matches(filters.identity, () => key.getInt32(0));
  }
  if (STREAM_TYPES.has(typeId)) {
    return (
      matches(filters.identity, () => key.getBigInt64(StreamCounter.REGISTRATION_ID_OFFSET)) &&
      matches(filters.session, () => key.getInt32(StreamCounter.SESSION_ID_OFFSET)) &&
      matches(filters.stream, () => key.getInt32(StreamCounter.STREAM_ID_OFFSET)) &&
      matches(filters.channel, () => key.getString(StreamCounter.CHANNEL_OFFSET))
    );
  }
  return (
    !CHANNEL_TYPES.has(typeId) || matches(filters.channel, () => key.getString(ChannelEndpointStatus.CHANNEL_OFFSET))
  );
}
