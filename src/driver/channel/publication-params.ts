import { AeronError, NULL_VALUE } from '../../agrona/internal.ts';
import { ChannelParameters, ChannelUri, FrameDescriptor, LogBufferDescriptor } from '../../protocol/internal.ts';
import { validateMtuLength } from '../configuration-checks.ts';
import type { DriverContext } from '../driver-context.ts';
import {
  booleanParam,
  checkParam,
  checkWords,
  durationParam,
  intParam,
  invalidChannel,
  parseInt32,
  sizeParam,
  startingPositionParams,
} from './uri-params.ts';

/** The maximum of the `max-resend` parameter, as upstream. */
const MAX_RESEND_MAX = 256;
/**
 * The correlation id for `response-correlation-id=prototype`: a response publication that has no client to respond to
 * yet.
 */
export const PROTOTYPE_VALUE_CORRELATION_ID = -2;

/** The parameters in the channel of a publication, with the driver's defaults for all others. */
export interface PublicationParams {
  readonly lingerTimeoutNs: number;
  /** The second of `tags=`, or -1. */
  readonly entityTag: number;
  readonly untetheredWindowLimitTimeoutNs: number;
  readonly untetheredLingerTimeoutNs: number;
  readonly untetheredRestingTimeoutNs: number;
  readonly termLength: number;
  readonly mtuLength: number;
  /** The maximum number of bytes by which publishers may be ahead of the slowest consumer. */
  readonly publicationWindowLength: number;
  readonly initialTermId: number;
  readonly termId: number;
  readonly termOffset: number;
  readonly sessionId: number;
  readonly maxResend: number;
  readonly signalEos: boolean;
  readonly isSparse: boolean;
  readonly spiesSimulateConnection: boolean;
  readonly isResponse: boolean;
  /** `response-correlation-id=`, or -1. */
  readonly responseCorrelationId: number;
}

/** An existing publication, to which a channel refers by its tag, or which a client wants to share. */
export interface ExistingPublication {
  readonly channel: string;
  readonly params: PublicationParams;
}

/** Finds the other publications of the driver. */
export interface PublicationDirectory {
  findNetworkPublicationByTag(tag: number): ExistingPublication | undefined;
  findIpcPublicationByTag(tag: number): ExistingPublication | undefined;
  /** Returns a session id that no publication of the stream on this channel uses. */
  nextAvailableSessionId(streamId: number, channel: string): number;
}

/**
 * Reads the parameters of a publication's channel.
 *
 * Upstream: `io.aeron.driver.PublicationParams`.
 *
 * @param canonicalForm identifies the channel in the table of sessions: the canonical form of a UDP channel, or 'ipc'
 * @throws AeronError INVALID_CHANNEL
 */
export function getPublicationParams(
  uri: ChannelUri,
  ctx: DriverContext,
  directory: PublicationDirectory,
  streamId: number,
  canonicalForm: string,
): PublicationParams {
  checkWords(uri);
  checkStreamId(uri, streamId);
  const entityTag = entityTagParam(uri, directory);
  const session = sessionParams(uri, directory, streamId, canonicalForm);
  const termLength = termLengthParam(uri, ctx, session);
  const mtuLength = mtuLengthParam(uri, ctx, session, termLength);
  const position = positionParams(uri, ctx, termLength);
  const windowLimitTimeoutNs = durationParam(
    uri,
    'untethered-window-limit-timeout',
    ctx.untetheredWindowLimitTimeoutNs,
  );
  return {
    ...position,
    sessionId: session.sessionId,
    entityTag,
    termLength,
    mtuLength,
    publicationWindowLength: windowLengthParam(uri, ctx, termLength, mtuLength),
    lingerTimeoutNs: durationParam(uri, 'linger', ctx.publicationLingerTimeoutNs),
    signalEos: booleanParam(uri, 'eos', true),
    isSparse: booleanParam(uri, 'sparse', ctx.termBufferSparseFile),
    spiesSimulateConnection: booleanParam(uri, 'ssc', ctx.spiesSimulateConnection),
    untetheredWindowLimitTimeoutNs: windowLimitTimeoutNs,
    untetheredLingerTimeoutNs: untetheredLingerParam(uri, ctx, windowLimitTimeoutNs),
    untetheredRestingTimeoutNs: durationParam(uri, 'untethered-resting-timeout', ctx.untetheredRestingTimeoutNs),
    maxResend: maxResendParam(uri, ctx),
    isResponse: uri.get('control-mode') === 'response',
    responseCorrelationId: responseCorrelationIdParam(uri),
  };
}

/** Reads the untethered linger timeout, also for subscriptions. It defaults to the window limit timeout. */
export function untetheredLingerParam(uri: ChannelUri, ctx: DriverContext, windowLimitTimeoutNs: number): number {
  const byDefault = ctx.untetheredLingerTimeoutNs < 0 ? windowLimitTimeoutNs : ctx.untetheredLingerTimeoutNs;
  return durationParam(uri, 'untethered-linger-timeout', byDefault);
}

/**
 * Checks that the parameters of a client's channel match the existing publication that it would share.
 * @throws AeronError PUBLICATION_MISMATCH
 */
export function confirmMatch(uri: ChannelUri, params: PublicationParams, existing: ExistingPublication): void {
  const checks = [
    ['mtu', 'mtuLength'],
    ['term-length', 'termLength'],
    ['session-id', 'sessionId'],
    ['init-term-id', 'initialTermId'],
    ['term-id', 'termId'],
    ['term-offset', 'termOffset'],
  ] as const;
  for (const [name, field] of checks) {
    const has = existing.params[field];
    const wanted = params[field];
    if (uri.containsKey(name) && has !== wanted) {
      throw new AeronError(
        'PUBLICATION_MISMATCH',
        `existing publication has different '${name}': existing=${has} requested=${wanted}` +
          ` existingChannel=${existing.channel} channel=${uri}`,
      );
    }
  }
}

/** @throws AeronError PUBLICATION_MISMATCH */
export function validateSpiesSimulateConnection(
  params: PublicationParams,
  existing: ExistingPublication,
  channel: string,
): void {
  if (params.spiesSimulateConnection !== existing.params.spiesSimulateConnection) {
    throw new AeronError(
      'PUBLICATION_MISMATCH',
      `existing publication has different spiesSimulateConnection: existing=${existing.params.spiesSimulateConnection}` +
        ` requested=${params.spiesSimulateConnection} existingChannel=${existing.channel} channel=${channel}`,
    );
  }
}

/**
 * @param socketSndbufLength the length of the channel's send buffer; 0 means the system's default
 * @throws AeronError INVALID_CHANNEL when a datagram would not fit into the buffer
 */
export function validateMtuForSndbuf(
  params: PublicationParams,
  socketSndbufLength: number,
  ctx: DriverContext,
  channel: string,
  existingChannel?: string,
): void {
  const limit = socketSndbufLength === 0 ? ctx.osDefaultSocketSndbufLength : socketSndbufLength;
  if (params.mtuLength > limit) {
    const source = socketSndbufLength === 0 ? ' (OS default)' : '';
    const existing = existingChannel === undefined ? '' : ` existingChannel=${existingChannel}`;
    throw new AeronError(
      'INVALID_CHANNEL',
      `MTU greater than SO_SNDBUF for channel: mtu=${params.mtuLength} so-sndbuf=${limit}${source}${existing}` +
        ` channel=${channel}; lower mtu or raise so-sndbuf`,
    );
  }
}

interface SessionParams {
  readonly sessionId: number;
  /** The publication to which `session-id=tag:N` refers. Its session id is used. */
  readonly tagged: ExistingPublication | undefined;
}

function checkStreamId(uri: ChannelUri, streamId: number): void {
  const configured = intParam(uri, 'stream-id');
  if (configured !== undefined && configured !== streamId) {
    throw invalidChannel(`stream-id=${configured} does not match provided streamId=${streamId}`, uri);
  }
}

function entityTagParam(uri: ChannelUri, directory: PublicationDirectory): number {
  const text = uri.entityTag();
  if (text === undefined) {
    return NULL_VALUE;
  }
  const tag = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(tag)) {
    throw invalidChannel(`invalid entity tag '${text}', must be a number`, uri);
  }
  if (tag === NULL_VALUE) {
    throw invalidChannel(`${tag} tag is reserved, use another number`, uri);
  }
  const user = directory.findNetworkPublicationByTag(tag) ?? directory.findIpcPublicationByTag(tag);
  if (user !== undefined) {
    throw invalidChannel(`${tag} entityTag already in use, choose another one: existingChannel=${user.channel}`, uri);
  }
  return tag;
}

function sessionParams(
  uri: ChannelUri,
  directory: PublicationDirectory,
  streamId: number,
  canonicalForm: string,
): SessionParams {
  const text = uri.get('session-id');
  if (text === undefined) {
    return { sessionId: directory.nextAvailableSessionId(streamId, canonicalForm), tagged: undefined };
  }
  if (!ChannelUri.isTagged(text)) {
    return { sessionId: parseInt32(text, 'session-id', uri), tagged: undefined };
  }
  const tag = checkParam(uri, 'session-id', () => ChannelUri.getTag(text))!;
  const tagged = uri.isIpc ? directory.findIpcPublicationByTag(tag) : directory.findNetworkPublicationByTag(tag);
  if (tagged === undefined) {
    const kind = uri.isIpc ? 'an IPC' : 'a network';
    throw invalidChannel(`session-id=${text} must reference ${kind} publication`, uri);
  }
  return { sessionId: tagged.params.sessionId, tagged };
}

function termLengthParam(uri: ChannelUri, ctx: DriverContext, session: SessionParams): number {
  const byDefault =
    session.tagged?.params.termLength ?? (uri.isIpc ? ctx.ipcTermBufferLength : ctx.publicationTermBufferLength);
  const termLength = sizeParam(uri, 'term-length');
  if (termLength === undefined) {
    return byDefault;
  }
  checkParam(uri, 'term-length', () => LogBufferDescriptor.checkTermLength(termLength));
  if (session.tagged !== undefined && termLength !== byDefault) {
    throw invalidChannel(`term-length=${termLength} does not match session-id tag value`, uri);
  }
  return termLength;
}

function mtuLengthParam(uri: ChannelUri, ctx: DriverContext, session: SessionParams, termLength: number): number {
  const byDefault = session.tagged?.params.mtuLength ?? (uri.isIpc ? ctx.ipcMtuLength : ctx.mtuLength);
  const explicit = sizeParam(uri, 'mtu');
  if (explicit !== undefined) {
    checkParam(uri, 'mtu', () => validateMtuLength(explicit));
    if (session.tagged !== undefined && explicit !== byDefault) {
      throw invalidChannel(`mtu=${explicit} does not match session-id tag value`, uri);
    }
  }
  const mtuLength = explicit ?? byDefault;
  const maxMessageLength = FrameDescriptor.computeMaxMessageLength(termLength);
  if (mtuLength > maxMessageLength) {
    throw invalidChannel(
      `MTU greater than max message length for term length: mtu=${mtuLength}` +
        ` maxMessageLength=${maxMessageLength} termLength=${termLength}`,
      uri,
    );
  }
  return mtuLength;
}

function windowLengthParam(uri: ChannelUri, ctx: DriverContext, termLength: number, mtuLength: number): number {
  const windowLength = sizeParam(uri, 'pub-wnd');
  if (windowLength === undefined) {
    const configured = uri.isIpc ? ctx.ipcPublicationTermWindowLength : ctx.publicationTermWindowLength;
    return configured === 0 ? termLength >> 1 : Math.min(configured, termLength >> 1);
  }
  if (windowLength < mtuLength) {
    throw invalidChannel(`pub-wnd=${windowLength} cannot be less than the mtu=${mtuLength}`, uri);
  }
  if (windowLength > termLength >> 1) {
    throw invalidChannel(`pub-wnd=${windowLength} must not exceed half the term-length=${termLength}`, uri);
  }
  return windowLength;
}

function positionParams(
  uri: ChannelUri,
  ctx: DriverContext,
  termLength: number,
): Pick<PublicationParams, 'initialTermId' | 'termId' | 'termOffset'> {
  const start = startingPositionParams(uri);
  if (start === undefined) {
    const initialTermId = ctx.platform.random.nextInt32();
    return { initialTermId, termId: initialTermId, termOffset: 0 };
  }
  if (start.termOffset > termLength) {
    throw invalidChannel(`term-offset=${start.termOffset} > term-length=${termLength}`, uri);
  }
  return start;
}

function maxResendParam(uri: ChannelUri, ctx: DriverContext): number {
  const maxResend = intParam(uri, 'max-resend') ?? ctx.maxResend;
  if (maxResend <= 0 || maxResend > MAX_RESEND_MAX) {
    throw invalidChannel(`invalid max-resend=${maxResend}, must be > 0 and <= ${MAX_RESEND_MAX}`, uri);
  }
  return maxResend;
}

function responseCorrelationIdParam(uri: ChannelUri): number {
  const text = uri.get('response-correlation-id');
  if (text === undefined) {
    return NULL_VALUE;
  }
  if (text === ChannelParameters.PROTOTYPE_CORRELATION_ID) {
    return PROTOTYPE_VALUE_CORRELATION_ID;
  }
  const id = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!Number.isSafeInteger(id) || id < -1) {
    throw invalidChannel(
      `invalid response-correlation-id, must be a number greater than or equal to -1, or 'prototype': ${text}`,
      uri,
    );
  }
  return id;
}
