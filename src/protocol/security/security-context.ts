import type { Cryptography, RandomSource, SocketAddress } from '../../platform/mod.ts';
import type { Keyring } from './keyring.ts';
import type { PacketCipher } from './packets.ts';

/** Why a packet was dropped. The last two are verdicts of a member on this side's credential. */
export type Refusal =
  | 'damaged'
  | 'plaintext'
  | 'unknownKey'
  | 'overload'
  | 'revoked'
  | 'forbidden'
  | 'ownRevoked'
  | 'ownForbidden';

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
