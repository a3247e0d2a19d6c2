import { CountersReader } from '../../agrona/internal.ts';
import { AeronCounters, type CncFile, StreamCounter } from '../../protocol/internal.ts';

/** The type ids of counters with a stream in their key: registration id, session id, stream id and channel. */
export const STREAM_TYPES: ReadonlySet<number> = new Set([
  AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID,
  AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID,
  AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID,
  AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID,
  AeronCounters.DRIVER_RECEIVER_POS_TYPE_ID,
  AeronCounters.DRIVER_SENDER_LIMIT_TYPE_ID,
  AeronCounters.DRIVER_PER_IMAGE_TYPE_ID,
  AeronCounters.DRIVER_PUBLISHER_POS_TYPE_ID,
]);

/** A counter of one session of a stream, such as a position or a limit. */
interface StreamCounterValue {
  readonly typeId: number;
  readonly label: string;
  readonly registrationId: bigint;
  readonly value: bigint;
}

export interface StreamCounters {
  readonly sessionId: number;
  readonly streamId: number;
  /** The channel, truncated to the 92 characters that fit into the key of a counter. */
  readonly channel: string;
  readonly counters: readonly StreamCounterValue[];
}

/** Reads the counters of some types, grouped and sorted by session, stream and channel. */
export function readStreamCounters(cnc: CncFile, typeIds: ReadonlySet<number>): StreamCounters[] {
  const streams = new Map<string, Omit<StreamCounters, 'counters'> & { counters: StreamCounterValue[] }>();
  const reader = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
  reader.forEachMetaData((counterId, typeId, key, label) => {
    if (!typeIds.has(typeId)) {
      return;
    }
    const sessionId = key.getInt32(StreamCounter.SESSION_ID_OFFSET);
    const streamId = key.getInt32(StreamCounter.STREAM_ID_OFFSET);
    const channel = key.getString(StreamCounter.CHANNEL_OFFSET);
    const name = `${sessionId} ${streamId} ${channel}`;
    const stream = streams.get(name) ?? { sessionId, streamId, channel, counters: [] };
    streams.set(name, stream);
    const registrationId = key.getBigInt64(StreamCounter.REGISTRATION_ID_OFFSET);
    stream.counters.push({ typeId, label, registrationId, value: reader.getCounterValueBigInt(counterId) });
  });
  return [...streams.values()].sort(
    (a, b) => a.sessionId - b.sessionId || a.streamId - b.streamId || (a.channel < b.channel ? -1 : 1),
  );
}
