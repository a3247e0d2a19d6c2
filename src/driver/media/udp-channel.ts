import { AeronError, NULL_VALUE, parseDuration, parseSize } from '../../agrona/internal.ts';
import type { Network, NetworkInterface } from '../../platform/mod.ts';
import { SocketAddress } from '../../platform/mod.ts';
import { ChannelUri } from '../../protocol/internal.ts';
import { anyAddress, hostOfInterface, resolveInterface } from './interface-search.ts';
import {
  type AddressOf,
  isMulticastEndpoint as isMulticastAddressAndPort,
  parseHostAndPort,
  resolveSocketAddress,
} from './socket-address-parser.ts';

/** The ways to determine the destinations of a multi-destination publication. */
export const ControlMode = {
  NONE: 'none',
  /** By the status messages that receivers send to the control address. */
  DYNAMIC: 'dynamic',
  /** By the clients, which add and remove destinations. */
  MANUAL: 'manual',
  /** By the requester, which asks for the responses. */
  RESPONSE: 'response',
} as const;
export type ControlMode = (typeof ControlMode)[keyof typeof ControlMode];

/** The timestamp offset for 'reserved': the timestamp is written to the reserved value of the data header. */
export const RESERVED_VALUE_MESSAGE_OFFSET = -8;
const BYTE_MAX = 255;
const INT32_MAX = 0x7fffffff;

/** The environment of the parser: the interfaces of the machine, and addresses for names. */
export interface UdpChannelEnvironment {
  readonly network: Network;
  /** Returns the address of every host that `UdpChannel.hostsOf` has returned. */
  readonly addressOf: AddressOf;
  /** The channel with the `endpoint` and `control` values that a custom resolver has substituted. */
  readonly translated?: ChannelUri;
}

/** A host, and the parameter that names it. */
export interface ChannelHost {
  readonly host: string;
  readonly uriParamName: string;
}

let nextUniqueCanonicalFormValue = 0;

interface Addresses {
  readonly remoteData: SocketAddress;
  readonly localData: SocketAddress;
  readonly remoteControl: SocketAddress;
  readonly localControl: SocketAddress;
  readonly localInterface: NetworkInterface | undefined;
  readonly canonicalForm: string;
}

/**
 * A UDP channel (`aeron:udp?...`, also with `aeron-spy:` before it) whose names were resolved to addresses. It never
 * changes.
 *
 *                  endpoint (unicast)       control= (MDC)         multicast endpoint
 *     remoteData    endpoint                endpoint or any         endpoint (last byte odd)
 *     remoteControl endpoint                endpoint or any         endpoint with its last byte + 1
 *     localData     interface or any        control                 address on the interface
 *     localControl  interface or any        control                 address on the interface
 *
 * Two channels with the same canonical form share a transport. Upstream's `UdpChannel` specifies all this.
 */
export class UdpChannel {
  readonly originalUriString: string;
  readonly channelUri: ChannelUri;
  readonly controlMode: ControlMode;
  readonly hasExplicitEndpoint: boolean;
  readonly hasExplicitControl: boolean;
  readonly isMulticast: boolean;
  readonly remoteData: SocketAddress;
  readonly localData: SocketAddress;
  readonly remoteControl: SocketAddress;
  readonly localControl: SocketAddress;
  /** The IP version of all addresses of the channel. */
  readonly family: 4 | 6;
  /** The interface on which multicast is sent and received. */
  readonly localInterface: NetworkInterface | undefined;
  readonly canonicalForm: string;
  /** The credentials that a secured driver talks to: 'any', one 'role:name', or by default members and operators. */
  readonly admit: string | undefined;
  /** `ttl=`, or 0 when there is none. */
  readonly multicastTtl: number;
  /** The channel's tag, undefined when it has none. */
  readonly tag: number | undefined;
  /** `so-rcvbuf=` in bytes, or 0. */
  readonly socketRcvbufLength: number;
  /** `so-sndbuf=` in bytes, or 0. */
  readonly socketSndbufLength: number;
  /** `so-tos=` */
  readonly socketTos: number | undefined;
  /** `rcv-wnd=` in bytes, or 0. */
  readonly receiverWindowLength: number;
  /** `nak-delay=` in nanoseconds. */
  readonly nakDelayNs: number | undefined;
  /** `gtag=` */
  readonly groupTag: bigint | undefined;
  /** The offset of the timestamp in the payload, `RESERVED_VALUE_MESSAGE_OFFSET`, or -1 when there is none. */
  readonly channelReceiveTimestampOffset: number;
  readonly channelSendTimestampOffset: number;

  private constructor(channelUri: ChannelUri, originalUriString: string, addresses: Addresses) {
    this.originalUriString = originalUriString;
    this.channelUri = channelUri;
    this.controlMode = parseControlMode(channelUri);
    this.hasExplicitEndpoint = channelUri.get('endpoint') !== undefined;
    this.isMulticast = addresses.remoteData.isMulticast;
    this.hasExplicitControl = !this.isMulticast && channelUri.get('control') !== undefined;
    this.remoteData = addresses.remoteData;
    this.localData = addresses.localData;
    this.remoteControl = addresses.remoteControl;
    this.localControl = addresses.localControl;
    this.family = addresses.remoteData.family;
    this.localInterface = addresses.localInterface;
    this.canonicalForm = addresses.canonicalForm;
    this.admit = channelUri.get('admit');
    this.multicastTtl = this.isMulticast ? (parseByte(channelUri, 'ttl') ?? 0) : 0;
    this.socketTos = parseByte(channelUri, 'so-tos');
    this.tag = parseTag(channelUri);
    this.socketRcvbufLength = parseBufferLength(channelUri, 'so-rcvbuf');
    this.socketSndbufLength = parseBufferLength(channelUri, 'so-sndbuf');
    this.receiverWindowLength = parseBufferLength(channelUri, 'rcv-wnd');
    this.nakDelayNs = parseOptionalDurationNs(channelUri, 'nak-delay');
    this.groupTag = parseGroupTag(channelUri);
    this.channelReceiveTimestampOffset = parseTimestampOffset(channelUri, 'channel-rcv-ts-offset');
    this.channelSendTimestampOffset = parseTimestampOffset(channelUri, 'channel-snd-ts-offset');
  }

  /**
   * @param isDestination whether this is a destination of another channel, which is never searched by its canonical
   *   form
   * @throws AeronError INVALID_CHANNEL, UNKNOWN_HOST with the parameter
   */
  static parse(channel: string, environment: UdpChannelEnvironment, isDestination = false): UdpChannel {
    const channelUri = ChannelUri.parse(channel);
    validateMedia(channelUri, channel);
    return new UdpChannel(channelUri, channel, resolveAddresses(channelUri, channel, environment, isDestination));
  }

  /** Returns the hosts that must be resolved before the channel can be parsed. @throws AeronError INVALID_CHANNEL */
  static hostsOf(channelUri: ChannelUri): ChannelHost[] {
    const hosts = ['endpoint', 'control'].flatMap((name) => {
      const value = channelUri.get(name);
      return value === undefined ? [] : [{ host: parseHostAndPort(value, name).host, uriParamName: name }];
    });
    const interfaceHost = hostOfInterface(channelUri.get('interface'));
    return interfaceHost === undefined ? hosts : [...hosts, { host: interfaceHost, uriParamName: 'interface' }];
  }

  /**
   * Returns the 'host:port' of a destination for a multi-destination publication. @throws AeronError INVALID_CHANNEL
   */
  static destinationEndpoint(channelUri: ChannelUri): string {
    validateMedia(channelUri, channelUri.toString());
    const endpoint = channelUri.get('endpoint');
    if (endpoint === undefined) {
      throw invalid(`a destination must specify an endpoint: ${channelUri}`);
    }
    return endpoint;
  }

  /** @throws AeronError INVALID_CHANNEL */
  static isMulticastDestinationAddress(channelUri: ChannelUri): boolean {
    return isMulticastAddressAndPort(UdpChannel.destinationEndpoint(channelUri), 'endpoint');
  }

  get isManualControlMode(): boolean {
    return this.controlMode === ControlMode.MANUAL;
  }

  get isDynamicControlMode(): boolean {
    return this.controlMode === ControlMode.DYNAMIC;
  }

  get isResponseControlMode(): boolean {
    return this.controlMode === ControlMode.RESPONSE;
  }

  get isMultiDestination(): boolean {
    return this.isDynamicControlMode || this.isManualControlMode;
  }

  /** Whether the channel may have several receivers. */
  get hasGroupSemantics(): boolean {
    return this.isMulticast || this.isMultiDestination;
  }

  get hasTag(): boolean {
    return this.tag !== undefined;
  }

  get isChannelReceiveTimestampEnabled(): boolean {
    return isTimestampOffset(this.channelReceiveTimestampOffset);
  }

  get isChannelSendTimestampEnabled(): boolean {
    return isTimestampOffset(this.channelSendTimestampOffset);
  }

  socketRcvbufLengthOrDefault(defaultValue: number): number {
    return this.socketRcvbufLength === 0 ? defaultValue : this.socketRcvbufLength;
  }

  socketSndbufLengthOrDefault(defaultValue: number): number {
    return this.socketSndbufLength === 0 ? defaultValue : this.socketSndbufLength;
  }

  receiverWindowLengthOrDefault(defaultValue: number): number {
    return this.receiverWindowLength === 0 ? defaultValue : this.receiverWindowLength;
  }

  /**
   * Whether this channel refers to `other` by its tag.
   *
   * @param localAddress the local address of `other`, if its transport has a newer one, such as a port that the system
   *   chose
   * @param remoteAddress the same for the remote address, which may have been resolved again
   * @throws AeronError INVALID_CHANNEL when the tags match, and control mode or addresses do not. Equal names count as
   *   equal addresses, even if the address has changed in the meantime
   */
  matchesTag(other: UdpChannel, localAddress?: SocketAddress, remoteAddress?: SocketAddress): boolean {
    if (this.tag === undefined || this.tag !== other.tag) {
      return false;
    }
    const uris = `${this.originalUriString} <> ${other.originalUriString}`;
    if (this.admit !== undefined && this.admit !== other.admit) {
      throw invalid(`matching tag=${this.tag} has mismatched admit: ${uris}`);
    }
    if (this.controlMode !== ControlMode.NONE && this.controlMode !== other.controlMode) {
      throw invalid(`matching tag=${this.tag} has mismatched control-mode: ${uris}`);
    }
    const isSameAddress =
      this.remoteData.equals(remoteAddress ?? other.remoteData) &&
      this.localData.equals(localAddress ?? other.localData);
    const isSameText = this.canonicalForm === other.canonicalForm;
    if (!isSameAddress && !isSameText && !this.isWildcard) {
      throw invalid(`matching tag=${this.tag} has mismatched endpoint or control: ${uris}`);
    }
    return true;
  }

  description(): string {
    return `localData: ${this.localData}, remoteData: ${this.remoteData}, ttl: ${this.multicastTtl}`;
  }

  toString(): string {
    return this.canonicalForm;
  }

  private get isWildcard(): boolean {
    return isUnspecified(this.remoteData) && isUnspecified(this.localData);
  }
}

/** Returns 'none' for an unknown mode, as upstream does. */
function parseControlMode(channelUri: ChannelUri): ControlMode {
  switch (channelUri.get('control-mode')) {
    case 'dynamic':
      return ControlMode.DYNAMIC;
    case 'manual':
      return ControlMode.MANUAL;
    case 'response':
      return ControlMode.RESPONSE;
    default:
      return ControlMode.NONE;
  }
}

/**
 * Parses a length in bytes with an optional k, m or g. Returns 0 when there is no such parameter.
 * @throws AeronError INVALID_CHANNEL
 */
function parseBufferLength(channelUri: ChannelUri, paramName: string): number {
  const value = channelUri.get(paramName);
  if (value === undefined) {
    return 0;
  }
  const length = parseParameter(paramName, value, parseSize);
  if (length < 0 || length > INT32_MAX) {
    throw invalid(`Invalid ${paramName} length: ${value}, it must be from 0 to ${INT32_MAX} bytes`);
  }
  return length;
}

/** Parses a duration like '10ms' or '5s'. Returns nanoseconds. @throws AeronError INVALID_CHANNEL */
function parseOptionalDurationNs(channelUri: ChannelUri, paramName: string): number | undefined {
  const value = channelUri.get(paramName);
  return value === undefined ? undefined : parseParameter(paramName, value, parseDuration);
}

function resolveAddresses(
  channelUri: ChannelUri,
  channel: string,
  environment: UdpChannelEnvironment,
  isDestination: boolean,
): Addresses {
  const { addressOf, translated = channelUri } = environment;
  const endpointValue = channelUri.get('endpoint');
  const controlValue = channelUri.get('control');
  const [endpoint, control] = ['endpoint', 'control'].map((name) => {
    const value = translated.get(name);
    return value === undefined ? undefined : resolveSocketAddress(value, name, addressOf);
  });
  validateDistinguishable(channelUri, channel);

  const remote = endpoint ?? anyAddress(control?.family ?? 4);
  if (remote.isMulticast) {
    return resolveMulticast(channelUri, remote, environment);
  }
  const suffix = isDestination ? '' : canonicalSuffix(channelUri, endpoint, control);
  if (control !== undefined) {
    checkSameFamily('control', control, remote, channel);
    return {
      ...unicast(control, remote),
      localInterface: undefined,
      canonicalForm: `${canonicalise(controlValue, control, endpointValue, remote)}${suffix}`,
    };
  }
  const { address: local } = resolveInterface(channelUri.get('interface'), false, remote.family, environment);
  checkSameFamily('interface', local, remote, channel);
  return {
    ...unicast(local, remote),
    localInterface: undefined,
    canonicalForm: `${canonicalise(undefined, local, endpointValue, remote)}${suffix}`,
  };
}

function resolveMulticast(
  channelUri: ChannelUri,
  remoteData: SocketAddress,
  environment: UdpChannelEnvironment,
): Addresses {
  const lastByte = remoteData.bytes.at(-1)!;
  if ((lastByte & 1) === 0) {
    throw invalid(
      `the last byte of a multicast address must be odd, because the next address is used for control: endpoint=${remoteData}`,
    );
  }
  const controlBytes = Uint8Array.from(remoteData.bytes);
  controlBytes[controlBytes.length - 1] = lastByte + 1;
  const { localInterface, address: local } = resolveInterface(
    channelUri.get('interface'),
    true,
    remoteData.family,
    environment,
  );
  checkSameFamily('interface', local, remoteData, channelUri.toString());
  return {
    remoteData,
    remoteControl: SocketAddress.fromBytes(controlBytes, remoteData.port, remoteData.scopeId),
    localData: local,
    localControl: local,
    localInterface,
    canonicalForm: canonicalise(undefined, local, undefined, remoteData),
  };
}

function checkSameFamily(paramName: string, local: SocketAddress, remote: SocketAddress, channel: string): void {
  if (local.family !== remote.family) {
    throw invalid(
      `endpoint and ${paramName} must both be IPv4 or both IPv6, not ${remote.host} and ${local.host}: ${channel}`,
    );
  }
}

function unicast(local: SocketAddress, remote: SocketAddress) {
  return { remoteData: remote, remoteControl: remote, localData: local, localControl: local };
}

/** Returns the suffix that distinguishes channels with equal addresses. */
function canonicalSuffix(
  channelUri: ChannelUri,
  endpoint: SocketAddress | undefined,
  control: SocketAddress | undefined,
): string {
  const isDistinguished = (endpoint ?? control) !== undefined && endpoint?.port !== 0 && control?.port !== 0;
  if (isDistinguished) {
    return '';
  }
  const tag = channelUri.channelTag();
  return tag === undefined ? `-${nextUniqueCanonicalFormValue++}` : `#${tag}`;
}

/** Uses the original text of the parameters if there is any, since a name may resolve to another address later. */
function canonicalise(
  localValue: string | undefined,
  local: SocketAddress,
  remoteValue: string | undefined,
  remote: SocketAddress,
): string {
  return `UDP-${localValue ?? `${local.host}:${local.port}`}-${remoteValue ?? `${remote.host}:${remote.port}`}`;
}

function validateMedia(channelUri: ChannelUri, channel: string): void {
  if (!channelUri.isUdp) {
    throw invalid(`UdpChannel only supports UDP media: ${channel}`);
  }
}

function validateDistinguishable(channelUri: ChannelUri, channel: string): void {
  const controlMode = parseControlMode(channelUri);
  const hasControl = channelUri.get('control') !== undefined;
  if (controlMode === ControlMode.DYNAMIC && !hasControl) {
    throw invalid(`explicit control expected with dynamic control mode: ${channel}`);
  }
  const isKnown = hasControl || channelUri.get('endpoint') !== undefined || channelUri.channelTag() !== undefined;
  if (!isKnown && controlMode !== ControlMode.MANUAL && controlMode !== ControlMode.RESPONSE) {
    throw invalid(`URIs for UDP must specify an endpoint, control, tags, or control-mode=manual/response: ${channel}`);
  }
}

function parseByte(channelUri: ChannelUri, paramName: string): number | undefined {
  const value = channelUri.get(paramName);
  if (value === undefined) {
    return undefined;
  }
  const byte = Number(value);
  if (!/^\d+$/.test(value) || byte > BYTE_MAX) {
    throw invalid(`${paramName} must be an integer from 0 to ${BYTE_MAX}: ${paramName}=${value}`);
  }
  return byte;
}

function parseTag(channelUri: ChannelUri): number | undefined {
  const value = channelUri.channelTag();
  if (value === undefined) {
    return undefined;
  }
  const tag = Number(value);
  if (!/^-?\d+$/.test(value) || !Number.isSafeInteger(tag)) {
    throw invalid(`a tag must be an integer from -2^53 to 2^53: tags=${value}`);
  }
  return tag;
}

function parseGroupTag(channelUri: ChannelUri): bigint | undefined {
  const value = channelUri.get('gtag');
  if (value === undefined) {
    return undefined;
  }
  const tag = /^[-+]?\d+$/.test(value) ? BigInt(value) : undefined;
  if (tag === undefined || BigInt.asIntN(64, tag) !== tag) {
    throw invalid(`'gtag' does not contain a valid long value: gtag=${value}`);
  }
  return tag;
}

function parseTimestampOffset(channelUri: ChannelUri, paramName: string): number {
  const value = channelUri.get(paramName);
  if (value === undefined) {
    return NULL_VALUE;
  }
  if (value === 'reserved') {
    return RESERVED_VALUE_MESSAGE_OFFSET;
  }
  const offset = Number(value);
  if (!/^-?\d+$/.test(value) || (offset | 0) !== offset) {
    throw invalid(`timestamp offset must be a valid integer or the 'reserved' keyword: ${paramName}=${value}`);
  }
  return offset;
}

function parseParameter(paramName: string, value: string, parse: (text: string) => number): number {
  try {
    return parse(value);
  } catch (cause) {
    throw new AeronError('INVALID_CHANNEL', `${paramName}=${value}: ${(cause as Error).message}`, { cause });
  }
}

function isTimestampOffset(offset: number): boolean {
  return offset === RESERVED_VALUE_MESSAGE_OFFSET || offset >= 0;
}

function isUnspecified(address: SocketAddress): boolean {
  return address.isAny && address.port === 0;
}

function invalid(message: string): AeronError {
  return new AeronError('INVALID_CHANNEL', message);
}
