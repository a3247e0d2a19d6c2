import { printable } from '../../agrona/internal.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { driverDirectory, withCnc } from './driver-directory.ts';
import { readStreamCounters, STREAM_TYPES, type StreamCounters } from './stream-counters.ts';

const TYPE_IDS: ReadonlySet<number> = new Set([
  ...[...STREAM_TYPES].filter((typeId) => typeId !== AeronCounters.DRIVER_PER_IMAGE_TYPE_ID),
  AeronCounters.DRIVER_SENDER_BPE_TYPE_ID,
  AeronCounters.DRIVER_SENDER_NAKS_RECEIVED_TYPE_ID,
  AeronCounters.DRIVER_RECEIVER_NAKS_SENT_TYPE_ID,
]);

/** `aeron stream-stat`: prints the positions of each stream. Upstream: `io.aeron.samples.StreamStat`. */
export async function streamStat(line: CommandLine): Promise<number> {
  const directory = await driverDirectory('stream-stat', line);
  return show(line, () =>
    withCnc(directory, (cnc): Shown => {
      const streams = readStreamCounters(cnc, TYPE_IDS).map((stream) => ({
        sessionId: stream.sessionId,
        streamId: stream.streamId,
        channel: wholeChannel(stream),
        positions: stream.counters.map(({ label, registrationId, value }) => ({
          name: label.split(':')[0]!,
          registrationId: `${registrationId}`,
          value,
        })),
      }));
      const rows = streams.map(({ sessionId, streamId, channel, positions }) => {
        const values = positions.map(({ name, registrationId, value }) => `${name}:${registrationId}:${value}`);
        return printable(`sessionId=${sessionId} streamId=${streamId} channel=${channel} : ${values.join(' ')}`);
      });
      return { data: { streams }, text: [`Command \`n Control file ${cnc.path}`, ...rows, ''].join('\n') };
    }),
  );
}

/** Returns the channel from the longest label, which is truncated less than the one in the key. */
function wholeChannel({ channel, counters }: StreamCounters): string {
  const channels = counters.map(({ typeId, label }) => {
    const found = /aeron:.*/s.exec(label)?.[0] ?? channel;
    return typeId === AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID ? found.replace(/ @[^@]*$/, '') : found;
  });
  return channels.reduce((longest, next) => (next.length > longest.length ? next : longest));
}
