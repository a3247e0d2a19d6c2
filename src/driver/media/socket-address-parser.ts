import { AeronError } from '../../agrona/internal.ts';
import type { SocketAddress } from '../../platform/mod.ts';
import { isMulticastHost, withMissingBrackets } from '../../protocol/internal.ts';

/** A host, which is a name or a numeric address without brackets and scope, and a port. */
interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

/** Returns the address of a host, with port 0; undefined when the host is unknown. */
export type AddressOf = (host: string, uriParamName: string) => SocketAddress | undefined;

const IPV4_FORM = /^([^:[\]]*):(\d+)$/;
const IPV6_FORM = /^\[([0-9a-fA-F:.]*)(?:%[A-Za-z0-9_.~-]+)?\]:(\d+)$/;
const PORT_MAX = 65535;

/**
 * Splits 'host:port' or '[ipv6%scope]:port'.
 *
 * @throws AeronError INVALID_CHANNEL naming the parameter, when the port is missing or out of range
 */
export function parseHostAndPort(value: string, uriParamName: string): HostAndPort {
  const match = (value.startsWith('[') ? IPV6_FORM : IPV4_FORM).exec(value);
  if (match === null || match[1] === '') {
    throw new AeronError('INVALID_CHANNEL', `${expectedForm(value)}: ${uriParamName}=${value}`);
  }
  const port = Number(match[2]);
  if (port > PORT_MAX) {
    throw new AeronError('INVALID_CHANNEL', `port must be from 0 to ${PORT_MAX}: ${uriParamName}=${value}`);
  }
  return { host: match[1]!, port };
}

/** Returns the address of an endpoint or a control value. @throws AeronError INVALID_CHANNEL, UNKNOWN_HOST */
export function resolveSocketAddress(value: string, uriParamName: string, addressOf: AddressOf): SocketAddress {
  const { host, port } = parseHostAndPort(value, uriParamName);
  const address = addressOf(host, uriParamName);
  if (address === undefined) {
    throw unknownHost(host, uriParamName, value);
  }
  return address.withPort(port);
}

/** Creates the error for a channel parameter whose host has no address. */
export function unknownHost(host: string, uriParamName: string, value: string): AeronError {
  return new AeronError(
    'UNKNOWN_HOST',
    `unresolved - ${uriParamName}=${value}, name-resolver=default: unknown host '${host}'; ` +
      'correct the name, or make it known to the machine of the media driver, by DNS or /etc/hosts',
  );
}

/**
 * Whether the host of 'host:port' is a numeric multicast address. Always false for names, whatever their address.
 *
 * @throws AeronError INVALID_CHANNEL
 */
export function isMulticastEndpoint(value: string, uriParamName: string): boolean {
  return isMulticastHost(parseHostAndPort(value, uriParamName).host);
}

function expectedForm(value: string): string {
  if (value.startsWith('[')) {
    return '[address]:port is required for ipv6';
  }
  const bracketed = withMissingBrackets(value);
  return bracketed === undefined
    ? 'address:port is required for ipv4'
    : `[address]:port is required for ipv6, with the brackets, as in ${bracketed}`;
}
