import { AeronCounters } from '../../protocol/internal.ts';
import type { DriverView, ImageView, PublicationView } from '../observation.ts';
import type { Evidence } from './event-log.ts';

/** The default stream id for messages between members (`consensusStreamId`). */
const CONSENSUS_STREAM_ID = 108;
const TO_TOOL = /\balias=tool\b/;
const ENDPOINT = /\bendpoint=([^|\s]+)/;

/** Returns the publications of a member to the other members. One that was replaced lingers beside its successor. */
export function consensusPublications({ publications }: DriverView): PublicationView[] {
  return publications.filter(({ streamId, channel }) => streamId === CONSENSUS_STREAM_ID && !TO_TOOL.test(channel));
}

/** Returns the endpoints at which a member receives messages from the others; empty if it receives none. */
export function consensusEndpoints({ images }: DriverView): Set<string | undefined> {
  return new Set(
    images.filter(({ streamId }) => streamId === CONSENSUS_STREAM_ID).map(({ channel }) => endpointOf(channel)),
  );
}

/** Returns the image of a publication on another driver. */
export function findImage({ images }: DriverView, { sessionId, streamId }: PublicationView): ImageView | undefined {
  return images.find((image) => image.sessionId === sessionId && image.streamId === streamId);
}

export function listensOn(driver: DriverView, channel: string): boolean {
  const endpoint = endpointOf(channel);
  return receiveChannels(driver).some((label) => endpointOf(label) === endpoint);
}

export function receiveChannels({ counters }: DriverView): string[] {
  return counters
    .filter(({ typeId }) => typeId === AeronCounters.DRIVER_RECEIVE_CHANNEL_STATUS_TYPE_ID)
    .map(({ label }) => label);
}

export function endpointOf(channel: string): string | undefined {
  return ENDPOINT.exec(channel)?.[1];
}

export function publicationEvidence({ directory }: DriverView, publication: PublicationView): Evidence {
  const { channel, sentPosition, sessionId } = publication;
  return { source: `${directory}/cnc.dat`, text: `session ${sessionId} to ${channel}, sent up to ${sentPosition}` };
}
