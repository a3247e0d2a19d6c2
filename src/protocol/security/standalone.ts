import type { Platform, SocketAddress, UdpSocket } from '../../platform/mod.ts';
import { parseCredentials, readCredentials } from './credentials.ts';
import { Keyring } from './keyring.ts';
import { PacketCipher } from './packets.ts';
import { SealedSocket } from './sealed-socket.ts';
import { REFUSAL_MESSAGES, type Refusal } from './security-context.ts';

const MAX_PACKET_LENGTH = 2048;

/** Returns the given credentials, or else those of the environment. */
export function findCredentials(given: string | undefined, { environment }: Platform): string | undefined {
  return given ?? (environment.get('AERON_CREDENTIALS')?.trim() || undefined);
}

/** @throws AeronError INVALID_CREDENTIALS */
export function loadKeyring(source: string, platform: Platform): Keyring {
  return new Keyring(parseCredentials(readCredentials(source, platform), source), platform.cryptography!);
}

/**
 * Secures a short-lived socket outside of a driver. It talks to members and operators.
 * @param warn called once for each kind of refusal
 */
export function sealSocket(
  socket: UdpSocket,
  keyring: Keyring,
  platform: Platform,
  warn?: (text: string) => void,
): SealedSocket {
  const { clock, random } = platform;
  const cryptography = platform.cryptography!;
  const cipher = new PacketCipher(platform, cryptography, MAX_PACKET_LENGTH);
  const reported = new Set<Refusal | 'send'>();
  const warnOnce = (kind: Refusal | 'send', text: string) => {
    if (!reported.has(kind)) {
      reported.add(kind);
      warn?.(text);
    }
  };
  const onRefusal = (refusal: Refusal, source: SocketAddress, peer?: string) =>
    warnOnce(refusal, REFUSAL_MESSAGES[refusal](source, peer));
  const context = { clock, random, cryptography, keyring, cipher, onRefusal, onPlaintext: () => {} };
  const sealed = new SealedSocket(socket, context);
  sealed.onSendError = ({ message }) => warnOnce('send', message);
  return sealed;
}
