import { AeronError, Option, type OptionSources } from '../../agrona/internal.ts';
import type { ChannelUri } from '../../protocol/internal.ts';

/* Unknown settings are normally ignored. Ignoring these would send in plain text what the user believes to be protected. */

const PARAMETER = /^(?:ats|d?tls|ssl|psk|secure|security|encrypt(?:ed|ion)?)(?:-|$)/i;

/** The settings with which upstream's C driver loads Aeron Transport Security, and the values that ask for it. */
const PROPERTIES: Readonly<Record<string, RegExp>> = {
  'aeron.transport.security.conf.dir': /./,
  'aeron.transport.security.conf.file': /./,
  'aeron.udp.channel.incoming.interceptors': /security/,
  'aeron.udp.channel.outgoing.interceptors': /security/,
};

const REFUSAL =
  'asks for transport security, which this driver provides only through the option credentials (AERON_CREDENTIALS). ' +
  'Remove it, and see docs/operate/security.md';

/** @throws AeronError INVALID_CHANNEL if a parameter asks for transport security */
export function refuseSecuredChannel(uri: ChannelUri): void {
  for (const [name, value] of uri.params()) {
    if (PARAMETER.test(name) && value !== 'false') {
      // The value may be a secret.
      throw new AeronError('INVALID_CHANNEL', `the channel parameter '${name}' ${REFUSAL}`);
    }
  }
}

/** @throws AeronError CONFIGURATION if a property or environment variable asks for transport security */
export function refuseSecuredDriver({ environment }: OptionSources): void {
  for (const [property, asking] of Object.entries(PROPERTIES)) {
    const variable = Option.variableOf(property);
    const value = environment?.get(variable) ?? '';
    if (asking.test(value)) {
      throw new AeronError('CONFIGURATION', `${property} (${variable}) = ${value} ${REFUSAL}`);
    }
  }
}
