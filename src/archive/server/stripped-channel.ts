import { ChannelUri, ChannelUriStringBuilder } from '../../protocol/internal.ts';

/**
 * The parameters that identify a stream or affect how it is received and sent; neither those for a position in the
 * stream nor those for the publisher's log buffer. Upstream: `ArchiveConductor.strippedChannelBuilder`.
 */
const KEPT = [
  'endpoint',
  'interface',
  'control',
  'control-mode',
  'tags',
  'rejoin',
  'group',
  'tether',
  'fc',
  'gtag',
  'cc',
  'so-rcvbuf',
  'so-sndbuf',
  'so-tos',
  'rcv-wnd',
  'channel-snd-ts-offset',
  'channel-rcv-ts-offset',
  'media-rcv-ts-offset',
  'session-id',
  'alias',
  'response-correlation-id',
  'response-endpoint',
  'ttl',
  'stream-id',
] as const;

/** The parameters that distinguish recording subscriptions. */
const KEY = ['endpoint', 'interface', 'control', 'session-id', 'tags'] as const;

/**
 * The channel with which to subscribe, or the basis of a replay channel.
 * @throws ControlProtocolError INVALID_CHANNEL
 */
export function stripChannel(channel: ChannelUri): ChannelUriStringBuilder {
  const stripped = ChannelUri.parse(`aeron:${channel.media}`);
  for (const name of KEPT) {
    const value = channel.get(name);
    if (value !== undefined) {
      stripped.put(name, value);
    }
  }
  return new ChannelUriStringBuilder(stripped);
}

/** A key that is equal for two requests to record the same stream. Upstream: `ArchiveConductor.makeKey`. */
export function recordingKey(streamId: number, channel: ChannelUri): string {
  const params = KEY.filter((name) => channel.containsKey(name)).map((name) => `${name}=${channel.get(name)}`);
  return `${streamId}:${channel.media}?${params.join('|')}`;
}
