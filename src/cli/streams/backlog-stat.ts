import { printable } from '../../agrona/internal.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { driverDirectory, withCnc } from './driver-directory.ts';
import { readStreamCounters, STREAM_TYPES, type StreamCounters } from './stream-counters.ts';

/** The backlog of a stream. Publisher and sender are missing for received streams, the receiver for others. */
interface Backlog {
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly publisher?: { readonly registrationId: string; readonly position: bigint; readonly window: bigint };
  readonly sender?: {
    readonly registrationId: string;
    readonly position: bigint;
    readonly window: bigint;
    readonly backlog: bigint;
  };
  readonly receiver?: { readonly registrationId: string; readonly position: bigint };
  readonly subscribers: ReadonlyArray<{ readonly registrationId: string; readonly backlog: bigint }>;
}

/**
 * `aeron backlog-stat`: prints how many bytes publishers may still write, senders have to send, and subscribers have to read.
 * Upstream: `io.aeron.samples.BacklogStat`.
 */
export async function backlogStat(line: CommandLine): Promise<number> {
  const directory = await driverDirectory('backlog-stat', line);
  return show(line, () =>
    withCnc(directory, (cnc): Shown => {
      const streams = readStreamCounters(cnc, STREAM_TYPES).map(backlogOf);
      return {
        data: { streams },
        text: [`Command \`n Control file ${cnc.path}`, ...streams.map(describe), ''].join('\n'),
      };
    }),
  );
}

function backlogOf({ sessionId, streamId, channel, counters }: StreamCounters): Backlog {
  const find = (typeId: number) => counters.find((counter) => counter.typeId === typeId);
  const valueWith = (typeId: number) => find(typeId)?.value ?? 0n;
  /** Returns the side of a stream that has a position and a limit. */
  const end = (positionId: number, limitId: number) => {
    const counter = find(positionId) ?? find(limitId);
    const position = valueWith(positionId);
    return counter && { registrationId: `${counter.registrationId}`, position, window: valueWith(limitId) - position };
  };
  const publisher = end(AeronCounters.DRIVER_PUBLISHER_POS_TYPE_ID, AeronCounters.DRIVER_PUBLISHER_LIMIT_TYPE_ID);
  const sender = end(AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID, AeronCounters.DRIVER_SENDER_LIMIT_TYPE_ID);
  const receiver = end(AeronCounters.DRIVER_RECEIVER_POS_TYPE_ID, AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID);
  const received = valueWith(AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID);
  return {
    sessionId,
    streamId,
    channel,
    ...(publisher && { publisher }),
    ...(publisher && sender && { sender: { ...sender, backlog: publisher.position - sender.position } }),
    ...(receiver && { receiver: { registrationId: receiver.registrationId, position: receiver.position } }),
    subscribers: counters
      .filter(({ typeId }) => receiver && typeId === AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID)
      .sort((a, b) => Number(a.registrationId - b.registrationId))
      .map(({ registrationId, value }) => ({ registrationId: `${registrationId}`, backlog: received - value })),
  };
}

function describe({ sessionId, streamId, channel, publisher, sender, receiver, subscribers }: Backlog): string {
  const lines = [`sessionId=${sessionId} streamId=${streamId} channel=${printable(channel)} : `];
  if (publisher !== undefined) {
    lines.push(
      `┌─for publisher ${publisher.registrationId} the last sampled position is ${publisher.position} ` +
        `(~${publisher.window} bytes before back-pressure)`,
    );
    if (sender === undefined) {
      lines.push('└─no sender');
    } else {
      const { registrationId, position, backlog, window } = sender;
      const state = backlog >= 0n ? `has to send ${backlog} bytes` : `is at position ${position}`;
      lines.push(`└─sender ${registrationId} ${state} (${window} bytes remaining in the sender window)`);
    }
  }
  if (receiver !== undefined) {
    lines.push(`┌─receiver ${receiver.registrationId} is at position ${receiver.position}`);
    subscribers.forEach(({ registrationId, backlog }, i) => {
      const corner = i === subscribers.length - 1 ? '└' : '├';
      lines.push(`${corner}─subscriber ${registrationId} has ${backlog} backlog bytes`);
    });
  }
  return `${lines.join('\n')}\n`;
}
