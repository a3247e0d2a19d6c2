import { AeronError } from '../../../agrona/internal.ts';
import type { Aeron } from '../../../client/internal.ts';
import { ChannelUri, FrameDescriptor } from '../../../protocol/internal.ts';
import { type AeronArchiveContext, type AeronArchiveOptions, createContext } from '../context.ts';

export const FROM_START = -1;
export const FROM_LIVE = -2;

/** Called from within a poll. A listener may close the subscription, and what it throws is thrown by the poll. */
export interface PersistentSubscriptionListener {
  onLiveJoined?(): void;
  onLiveLeft?(): void;
  /** Receives every error. The subscription keeps trying unless `hasFailed` is true. */
  onError?(error: Error): void;
}

/** Upstream: `PersistentSubscription.Context`. */
export interface PersistentSubscriptionOptions {
  /** The client to subscribe with. It stays open when the subscription is closed. */
  readonly aeron: Aeron;
  /** How to reach the archive. The subscription opens its own control sessions. */
  readonly aeronArchiveContext: Omit<AeronArchiveOptions, 'aeron' | 'ownsAeronClient'>;
  readonly recordingId: number;
  /** The position after the last processed message, `FROM_START`, or `FROM_LIVE` (the default). */
  readonly startPosition?: number;
  /** An IPC, UDP or spy channel that carries the recorded stream. */
  readonly liveChannel: string;
  readonly liveStreamId: number;
  /** Where the archive sends replays: IPC, a UDP endpoint (port 0 picks a free one), or a response channel. */
  readonly replayChannel: string;
  readonly replayStreamId: number;
  readonly listener?: PersistentSubscriptionListener;
}

const NAMES: readonly string[] = [
  'aeron',
  'aeronArchiveContext',
  'recordingId',
  'startPosition',
  'liveChannel',
  'liveStreamId',
  'replayChannel',
  'replayStreamId',
  'listener',
] satisfies (keyof PersistentSubscriptionOptions)[];

/** Validates the options and resolves those of the archive client. @throws AeronError CONFIGURATION, INVALID_CHANNEL */
export function checkOptions(options: PersistentSubscriptionOptions): AeronArchiveContext {
  const { aeron, recordingId, startPosition = FROM_LIVE } = options;
  const unknown = Object.keys(options).find((name) => !NAMES.includes(name));
  if (unknown !== undefined) {
    throw new AeronError('CONFIGURATION', `unknown option ${unknown}; the options are ${NAMES.join(', ')}`);
  }
  const check = (name: keyof PersistentSubscriptionOptions, isValid: boolean, expected: string): void => {
    if (!isValid) {
      throw new AeronError(
        'CONFIGURATION',
        `${name} must be ${expected}, not ${options[name]} (${typeof options[name]})`,
      );
    }
  };
  check('aeron', aeron?.isClosed === false, 'an open Aeron client');
  check('recordingId', Number.isSafeInteger(recordingId) && recordingId >= 0, 'an integer of 0 or more');
  check(
    'startPosition',
    Number.isSafeInteger(startPosition) &&
      (startPosition < 0 ? startPosition >= FROM_LIVE : startPosition % FrameDescriptor.FRAME_ALIGNMENT === 0),
    `FROM_START, FROM_LIVE or the position of a message (a number divisible by ${FrameDescriptor.FRAME_ALIGNMENT})`,
  );
  for (const name of ['liveStreamId', 'replayStreamId'] as const) {
    check(name, options[name] === (Number(options[name]) | 0), 'a 32-bit integer');
  }
  for (const name of ['liveChannel', 'replayChannel'] as const) {
    check(name, typeof options[name] === 'string', 'a channel URI');
  }
  const context = { ...createContext({ ...options.aeronArchiveContext, aeron }), aeron };
  const live = ChannelUri.parse(options.liveChannel);
  const replay = ChannelUri.parse(options.replayChannel);
  check(
    'replayStreamId',
    !(live.isIpc && replay.isIpc && options.replayStreamId === options.liveStreamId),
    'different from liveStreamId when both channels are IPC',
  );
  check(
    'replayChannel',
    !replay.hasControlModeResponse || replay.isIpc === ChannelUri.parse(context.controlRequestChannel).isIpc,
    'on the same media as controlRequestChannel when it is a response channel',
  );
  return context;
}
