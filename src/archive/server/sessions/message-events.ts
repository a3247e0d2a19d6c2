import { printable } from '../../../agrona/internal.ts';
import type { ARCHIVE_EVENTS, ArchiveEventLog } from '../../../events/mod.ts';
import type { SbeBuffer } from '../../../sbe/mod.ts';
import {
  AttachSegmentsRequestDecoder,
  AuthConnectRequestDecoder,
  BooleanType,
  BoundedReplayRequestDecoder,
  CloseSessionRequestDecoder,
  ConnectRequestDecoder,
  ControlResponseCode,
  ControlResponseDecoder,
  DeleteDetachedSegmentsRequestDecoder,
  DetachSegmentsRequestDecoder,
  ExtendRecordingRequest2Decoder,
  ExtendRecordingRequestDecoder,
  FindLastMatchingRecordingRequestDecoder,
  KeepAliveRequestDecoder,
  ListRecordingRequestDecoder,
  ListRecordingSubscriptionsRequestDecoder,
  ListRecordingsForUriRequestDecoder,
  ListRecordingsRequestDecoder,
  MaxRecordedPositionRequestDecoder,
  MessageHeaderDecoder,
  MigrateSegmentsRequestDecoder,
  PurgeRecordingRequestDecoder,
  PurgeSegmentsRequestDecoder,
  RecordingPositionRequestDecoder,
  RecordingSignal,
  RecordingSignalEventDecoder,
  ReplayRequestDecoder,
  ReplayTokenRequestDecoder,
  ReplicateRequest2Decoder,
  ReplicateRequestDecoder,
  SourceLocation,
  StartPositionRequestDecoder,
  StartRecordingRequest2Decoder,
  StartRecordingRequestDecoder,
  StopAllReplaysRequestDecoder,
  StopPositionRequestDecoder,
  StopRecordingByIdentityRequestDecoder,
  StopRecordingRequestDecoder,
  StopRecordingSubscriptionRequestDecoder,
  StopReplayRequestDecoder,
  StopReplicationRequestDecoder,
  TaggedReplicateRequestDecoder,
  TruncateRecordingRequestDecoder,
} from '../../codecs/mod.ts';

type EventName = keyof typeof ARCHIVE_EVENTS;

interface Decoder {
  wrap(buffer: SbeBuffer, offset: number, actingBlockLength: number, actingVersion: number): unknown;
}

/** The log event of a message, and the fields that it prints, in upstream's order. */
interface MessageEvent {
  readonly name: EventName;
  readonly decoder: Decoder;
  readonly fields: readonly string[];
}

const SESSION = ['controlSessionId', 'correlationId'] as const;
const RECORDING = [...SESSION, 'recordingId'] as const;
const STREAM = ['streamId', 'channel'] as const;
const START = [...SESSION, 'streamId', 'sourceLocation'] as const;
const EXTEND = [...RECORDING, 'streamId', 'sourceLocation'] as const;
const COPY = [...SESSION, 'srcRecordingId', 'dstRecordingId'] as const;
const TAGS = ['channelTagId', 'subscriptionTagId'] as const;
const SOURCE = ['srcControlStreamId', 'srcControlChannel', 'liveDestination'] as const;
const REPLAY = ['replayStreamId', 'replayChannel'] as const;

/** The events of messages by their template ids. Upstream: `ArchiveControlBinaryRenderer`. */
const EVENTS: ReadonlyMap<number, MessageEvent> = new Map([
  event('CMD_IN_CONNECT', ConnectRequestDecoder, ['correlationId', 'responseStreamId', 'version', 'responseChannel']),
  event('CMD_IN_AUTH_CONNECT', AuthConnectRequestDecoder, [
    'correlationId',
    'responseStreamId',
    'version',
    'responseChannel',
    'skipEncodedCredentials',
    'clientInfo',
  ]),
  event('CMD_IN_CLOSE_SESSION', CloseSessionRequestDecoder, ['controlSessionId']),
  event('CMD_IN_START_RECORDING', StartRecordingRequestDecoder, [...START, 'channel']),
  event('CMD_IN_START_RECORDING2', StartRecordingRequest2Decoder, [...START, 'autoStop', 'channel']),
  event('CMD_IN_STOP_RECORDING', StopRecordingRequestDecoder, [...SESSION, ...STREAM]),
  event('CMD_IN_REPLAY', ReplayRequestDecoder, [...RECORDING, 'position', 'length', ...REPLAY]),
  event('CMD_IN_STOP_REPLAY', StopReplayRequestDecoder, [...SESSION, 'replaySessionId']),
  event('CMD_IN_LIST_RECORDINGS', ListRecordingsRequestDecoder, [...SESSION, 'fromRecordingId', 'recordCount']),
  event('CMD_IN_LIST_RECORDINGS_FOR_URI', ListRecordingsForUriRequestDecoder, [
    ...SESSION,
    'fromRecordingId',
    'recordCount',
    ...STREAM,
  ]),
  event('CMD_IN_LIST_RECORDING', ListRecordingRequestDecoder, RECORDING),
  event('CMD_IN_EXTEND_RECORDING', ExtendRecordingRequestDecoder, [...EXTEND, 'channel']),
  event('CMD_IN_EXTEND_RECORDING2', ExtendRecordingRequest2Decoder, [...EXTEND, 'autoStop', 'channel']),
  event('CMD_IN_RECORDING_POSITION', RecordingPositionRequestDecoder, RECORDING),
  event('CMD_IN_MAX_RECORDED_POSITION', MaxRecordedPositionRequestDecoder, RECORDING),
  event('CMD_IN_TRUNCATE_RECORDING', TruncateRecordingRequestDecoder, [...RECORDING, 'position']),
  event('CMD_IN_STOP_RECORDING_SUBSCRIPTION', StopRecordingSubscriptionRequestDecoder, [...SESSION, 'subscriptionId']),
  event('CMD_IN_STOP_RECORDING_BY_IDENTITY', StopRecordingByIdentityRequestDecoder, RECORDING),
  event('CMD_IN_STOP_POSITION', StopPositionRequestDecoder, RECORDING),
  event('CMD_IN_FIND_LAST_MATCHING_RECORD', FindLastMatchingRecordingRequestDecoder, [
    ...SESSION,
    'minRecordingId',
    'sessionId',
    ...STREAM,
  ]),
  event('CMD_IN_LIST_RECORDING_SUBSCRIPTIONS', ListRecordingSubscriptionsRequestDecoder, [
    ...SESSION,
    'pseudoIndex',
    'applyStreamId',
    'subscriptionCount',
    ...STREAM,
  ]),
  event('CMD_IN_START_BOUNDED_REPLAY', BoundedReplayRequestDecoder, [
    ...RECORDING,
    'position',
    'length',
    'limitCounterId',
    ...REPLAY,
  ]),
  event('CMD_IN_STOP_ALL_REPLAYS', StopAllReplaysRequestDecoder, RECORDING),
  event('CMD_IN_REPLICATE', ReplicateRequestDecoder, [...COPY, ...SOURCE]),
  event('CMD_IN_REPLICATE2', ReplicateRequest2Decoder, [
    ...COPY,
    'stopPosition',
    ...TAGS,
    ...SOURCE,
    'replicationChannel',
  ]),
  event('CMD_IN_TAGGED_REPLICATE', TaggedReplicateRequestDecoder, [...COPY, ...TAGS, ...SOURCE]),
  event('CMD_IN_STOP_REPLICATION', StopReplicationRequestDecoder, [...SESSION, 'replicationId']),
  event('CMD_IN_START_POSITION', StartPositionRequestDecoder, RECORDING),
  event('CMD_IN_DETACH_SEGMENTS', DetachSegmentsRequestDecoder, RECORDING),
  event('CMD_IN_DELETE_DETACHED_SEGMENTS', DeleteDetachedSegmentsRequestDecoder, RECORDING),
  event('CMD_IN_PURGE_SEGMENTS', PurgeSegmentsRequestDecoder, [...RECORDING, 'newStartPosition']),
  event('CMD_IN_ATTACH_SEGMENTS', AttachSegmentsRequestDecoder, RECORDING),
  event('CMD_IN_MIGRATE_SEGMENTS', MigrateSegmentsRequestDecoder, COPY),
  event('CMD_IN_KEEP_ALIVE', KeepAliveRequestDecoder, SESSION),
  event('CMD_IN_PURGE_RECORDING', PurgeRecordingRequestDecoder, RECORDING),
  event('CMD_IN_REQUEST_REPLAY_TOKEN', ReplayTokenRequestDecoder, RECORDING),
  event('CMD_OUT_RESPONSE', ControlResponseDecoder, [...SESSION, 'relevantId', 'code', 'version', 'errorMessage']),
  event('RECORDING_SIGNAL', RecordingSignalEventDecoder, [...RECORDING, 'subscriptionId', 'position', 'signal']),
]);

/** The names of enum values, by field. */
const NAMES: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  sourceLocation: SourceLocation,
  autoStop: BooleanType,
  code: ControlResponseCode,
  signal: RecordingSignal,
};

function event<D extends Decoder>(
  name: EventName,
  type: (new () => D) & { readonly TEMPLATE_ID: number },
  fields: ReadonlyArray<keyof D & string>,
): readonly [number, MessageEvent] {
  return [type.TEMPLATE_ID, { name, decoder: new type(), fields }];
}

/** Logs a message from a client or to a client. Messages of types that upstream does not log are left out. */
export function logMessage(eventLog: ArchiveEventLog, message: SbeBuffer, offset: number): void {
  const header = new MessageHeaderDecoder().wrap(message, offset);
  const event = EVENTS.get(header.templateId());
  if (event === undefined || !eventLog.isEnabled(event.name)) {
    return;
  }
  const { decoder, fields, name } = event;
  decoder.wrap(message, offset + MessageHeaderDecoder.ENCODED_LENGTH, header.blockLength(), header.version());
  const read = decoder as unknown as Readonly<Record<string, () => unknown>>;
  const texts = fields.map((field) => {
    const value = read[field]!();
    const valueName = Object.entries(NAMES[field] ?? {}).find(([, number]) => number === value)?.[0];
    return `${field === 'skipEncodedCredentials' ? 'encodedCredentialsLength' : field}=${printable(`${valueName ?? value}`)}`;
  });
  eventLog.log(name as 'CMD_OUT_RESPONSE', { buffer: texts.join(' ') });
}
