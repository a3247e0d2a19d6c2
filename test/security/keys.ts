import { NodeCryptography } from '../../src/platform/native/node-cryptography.ts';
import { CREDENTIALS_FORMAT, Keyring, type MemberCredentials } from '../../src/protocol/internal.ts';

export const cryptography = new NodeCryptography();

export const MEMBER: MemberCredentials = {
  format: CREDENTIALS_FORMAT,
  secrets: ['1a'.repeat(32)],
  issued: [],
  revoked: [],
  allowPlaintext: false,
};
export const FOREIGN: MemberCredentials = { ...MEMBER, secrets: ['2b'.repeat(32)] };

/** @param peer 'role:name' */
export function issue(peer: string, by = MEMBER) {
  return new Keyring(by, cryptography).issue(`${peer}:0123456789ab`);
}
