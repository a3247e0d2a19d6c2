import type { Cryptography, RandomSource, SocketAddress } from '../../platform/mod.ts';
import type { Keyring } from './keyring.ts';
import type { PacketCipher } from './packets.ts';

/** Why a packet was dropped. The last two are verdicts of a member on this side's credential. */
export type Refusal =
  'damaged' | 'plaintext' | 'unknownKey' | 'overload' | 'revoked' | 'forbidden' | 'ownRevoked' | 'ownForbidden';

export const REFUSAL_MESSAGES: Readonly<Record<Refusal, (source: SocketAddress, peer: string | undefined) => string>> =
  {
    damaged: (source) => `dropped a damaged or forged datagram from ${source}`,
    plaintext: (source) =>
      `dropped plain text from ${source}. If that is a member or a client, set its option credentials or AERON_CREDENTIALS`,
    unknownKey: (source) =>
      `${source} does not share a key with this side: one of them has credentials of another cluster, or from before a rotation`,
    overload: (source) => `too many handshakes at once: that of ${source} has to wait`,
    revoked: (source, peer) => `refused ${source}, which has named the revoked credential ${peer}`,
    forbidden: (source, peer) =>
      `refused ${source}, which has named the credential ${peer}: the channel does not admit it`,
    ownRevoked: (source, peer) =>
      `${source} has refused the credential ${peer}, which was revoked. Get a new one from \`aeron credentials\``,
    ownForbidden: (source, peer) =>
      `${source} does not admit the credential ${peer}. Admin commands, backups and standbys need that of an operator`,
  };

/** What the secured sockets of one thread share. */
export interface SecurityContext {
  readonly cryptography: Cryptography;
  readonly random: RandomSource;
  readonly clock: { nanoTime(): number };
  readonly cipher: PacketCipher;
  /** Replaced when the credentials change. */
  readonly keyring: Keyring;
  /** @param peer the 'role:name' of the refused credential, if it is known */
  onRefusal(refusal: Refusal, source: SocketAddress, peer?: string): void;
  /** Called for each datagram that is accepted as plain text. */
  onPlaintext(): void;
}
