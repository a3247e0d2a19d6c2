import { AeronError, parseDuration, parseSize } from '../../agrona/internal.ts';
import { type ChannelUri, FrameDescriptor, LogBufferDescriptor } from '../../protocol/internal.ts';
import { refuseSecuredChannel } from './protections.ts';

const { FRAME_ALIGNMENT } = FrameDescriptor;
const { TERM_MAX_LENGTH } = LogBufferDescriptor;

/*
 * Functions that read the parameters of a channel. Each throws INVALID_CHANNEL with the parameter, the reason, and the
 * channel.
 */

export function invalidChannel(message: string, uri: ChannelUri): AeronError {
  return new AeronError('INVALID_CHANNEL', `${message}: channel=${uri}`);
}

const BOOLEAN = ['true', 'false'];
/** The parameters whose value is one of a few words. */
const WORDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['eos', BOOLEAN],
  ['rejoin', BOOLEAN],
  ['reliable', BOOLEAN],
  ['sparse', BOOLEAN],
  ['ssc', BOOLEAN],
  ['tether', BOOLEAN],
  ['group', [...BOOLEAN, 'infer']],
  ['control-mode', ['manual', 'dynamic', 'response']],
]);
const TTL_MAX = 255;

/**
 * Rejects unknown values of such parameters, even if the channel does not use the parameter. Upstream ignores them or
 * reads them as 'false', so that a misspelt word goes unnoticed.
 */
export function checkWords(uri: ChannelUri): void {
  refuseSecuredChannel(uri);
  for (const [name, value] of uri.params()) {
    const words = WORDS.get(name);
    if (words !== undefined && !words.includes(value)) {
      throw invalidChannel(`${name}=${value} must be one of ${words.join(', ')}`, uri);
    }
  }
  const ttl = intParam(uri, 'ttl') ?? 0;
  if (ttl < 0 || ttl > TTL_MAX) {
    throw invalidChannel(`ttl=${ttl} must be 0 to ${TTL_MAX}`, uri);
  }
}

export function intParam(uri: ChannelUri, name: string): number | undefined {
  const text = uri.get(name);
  return text === undefined ? undefined : parseInt32(text, name, uri);
}

export function parseInt32(text: string, name: string, uri: ChannelUri): number {
  const value = /^[+-]?\d+$/.test(text) ? Number(text) : Number.NaN;
  if ((value | 0) !== value) {
    throw invalidChannel(`${name}=${text} must be a 32-bit integer`, uri);
  }
  return value;
}

/** Reads a parameter that `checkWords` has checked. */
export function booleanParam(uri: ChannelUri, name: string, byDefault: boolean): boolean {
  const text = uri.get(name);
  return text === undefined ? byDefault : text === 'true';
}

/** Reads a duration in nanoseconds. */
export function durationParam(uri: ChannelUri, name: string, byDefault: number): number {
  const text = uri.get(name);
  return text === undefined ? byDefault : checkParam(uri, name, () => parseDuration(text));
}

/** Reads a length in bytes. */
export function sizeParam(uri: ChannelUri, name: string): number | undefined {
  const text = uri.get(name);
  return text === undefined ? undefined : checkParam(uri, name, () => parseSize(text));
}

/** Runs a check of a parameter, and adds the parameter and its channel to the message of the error. */
export function checkParam<T>(uri: ChannelUri, name: string, check: () => T): T {
  try {
    return check();
  } catch (error) {
    const message = `${name}=${uri.get(name)}: ${(error as Error).message}: channel=${uri}`;
    throw new AeronError('INVALID_CHANNEL', message, { cause: error });
  }
}

/** The term and offset at which a stream starts. */
export interface StartingPosition {
  readonly initialTermId: number;
  readonly termId: number;
  readonly termOffset: number;
}

/** Reads `init-term-id`, `term-id` and `term-offset`. A channel has all of them or none. */
export function startingPositionParams(uri: ChannelUri): StartingPosition | undefined {
  const initialTermId = intParam(uri, 'init-term-id');
  const termId = intParam(uri, 'term-id');
  const termOffset = intParam(uri, 'term-offset');
  if (initialTermId === undefined && termId === undefined && termOffset === undefined) {
    return undefined;
  }
  if (initialTermId === undefined || termId === undefined || termOffset === undefined) {
    throw invalidChannel('params must be used as a complete set: init-term-id term-id term-offset', uri);
  }
  if (termOffset < 0 || termOffset > TERM_MAX_LENGTH) {
    throw invalidChannel(`term-offset=${termOffset} out of range`, uri);
  }
  if (termOffset % FRAME_ALIGNMENT !== 0) {
    throw invalidChannel(`term-offset=${termOffset} must be a multiple of FRAME_ALIGNMENT=${FRAME_ALIGNMENT}`, uri);
  }
  if (((termId - initialTermId) | 0) < 0) {
    throw invalidChannel(`difference greater than 2^31 - 1: init-term-id=${initialTermId} when term-id=${termId}`, uri);
  }
  return { initialTermId, termId, termOffset };
}
