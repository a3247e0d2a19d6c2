import type { Cryptography, KeyPair } from '../../platform/mod.ts';
import {
  CREDENTIALS_FORMAT,
  type Credentials,
  type IssuedCredentials,
  invalidCredentials,
  MEMBER_ID,
} from './credentials.ts';
import { fromHex } from './key-text.ts';

/** What a credential knows of one secret of the cluster. */
export interface ClusterKey {
  /** Equal for the same secret and credential, also after a reload. */
  readonly name: string;
  /** The members' public key. Only holders of credentials know it. */
  readonly members: Uint8Array;
  readonly psk: Uint8Array;
  /** Authenticates handshake packets, so that a stranger causes no key agreement, no state and no answer. */
  readonly macKey: Uint8Array;
  /** Only members have this, so only they can respond to a handshake. */
  readonly responder: { readonly keyPair: KeyPair; pskOf(id: string): Uint8Array } | undefined;
}

/** The keys of one credentials file. */
export class Keyring {
  readonly id: string;
  /** The newest first. */
  readonly keys: readonly ClusterKey[];
  readonly allowsPlaintext: boolean;
  readonly canRespond: boolean;
  readonly #issued: ReadonlySet<string>;
  readonly #revoked: ReadonlySet<string>;
  /** The prefix of valid serials, by name. */
  readonly #series: ReadonlyMap<string, string>;

  /** @throws AeronError INVALID_CREDENTIALS */
  constructor(credentials: Credentials, cryptography: Cryptography) {
    const isMember = 'secrets' in credentials;
    this.id = isMember ? MEMBER_ID : credentials.id;
    this.#issued = new Set(isMember ? credentials.issued : []);
    this.#series = new Map(isMember ? credentials.series?.map((each) => each.split(':') as [string, string]) : []);
    this.#revoked = new Set(isMember ? credentials.revoked : []);
    this.allowsPlaintext = isMember && credentials.allowPlaintext;
    this.canRespond = isMember;
    const derive = (key: Uint8Array, purpose: string) => cryptography.hmac(key, new TextEncoder().encode(purpose));
    const keyOf = (members: Uint8Array, psk: Uint8Array, responder?: ClusterKey['responder']): ClusterKey => {
      if (cryptography.keyPair(psk).agree(members) === undefined) {
        throw invalidCredentials(this.id, 'have an invalid public key');
      }
      return { name: `${members.toHex()} ${this.id}`, members, psk, macKey: derive(members, 'mac'), responder };
    };
    this.keys = isMember
      ? credentials.secrets.map(fromHex).map((secret) => {
          const keyPair = cryptography.keyPair(derive(secret, 'static key'));
          const pskOf = (id: string) => derive(secret, `psk ${id}`);
          return keyOf(keyPair.publicKey, pskOf(MEMBER_ID), { keyPair, pskOf });
        })
      : credentials.keys.map(({ members, psk }) => keyOf(fromHex(members), fromHex(psk)));
  }

  /** The bearer tokens for the metrics of a member, the newest first. They reveal nothing about the keys. */
  get metricsTokens(): string[] {
    return this.keys.flatMap(({ responder }) => (responder === undefined ? [] : responder.pskOf('metrics').toHex()));
  }

  isRevoked(id: string): boolean {
    const [, name = '', serial = ''] = id.split(':');
    return this.#revoked.has(id) || !(this.#issued.has(id) || serial.startsWith(this.#series.get(name) ?? ''));
  }

  /** Derives a credential. Only for the keyring of a member. */
  issue(id: string): IssuedCredentials {
    const keys = this.keys.map(({ members, responder }) => ({
      members: members.toHex(),
      psk: responder!.pskOf(id).toHex(),
    }));
    return { format: CREDENTIALS_FORMAT, id, keys };
  }
}
