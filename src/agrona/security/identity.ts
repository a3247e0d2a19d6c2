/** The roles of credentials. Gateways and workers are clients that may also speak for users, or run effects. */
export const CREDENTIAL_ROLES = ['member', 'operator', 'client', 'gateway', 'worker'] as const;
export type CredentialRole = (typeof CREDENTIAL_ROLES)[number];

/** The credential with which a cluster session was opened. */
export interface Identity {
  readonly role: CredentialRole;
  readonly name: string;
  /** The principal that a custom authenticator has set; empty without one. */
  readonly custom: Uint8Array;
}

const PRINCIPAL = /^aeron:(member|operator|client|gateway|worker):([\w.-]+)(?:\n|$)/;
const MAX_PREFIX_LENGTH = 128;

/** Reads the principal of a cluster session. Returns undefined if the session was opened without a credential. */
export function identityOf(encodedPrincipal: Uint8Array): Identity | undefined {
  const match = PRINCIPAL.exec(String.fromCharCode(...encodedPrincipal.subarray(0, MAX_PREFIX_LENGTH)));
  if (match === null) {
    return undefined;
  }
  const role = match[1] as CredentialRole;
  return { role, name: match[2]!, custom: encodedPrincipal.slice(match[0].length) };
}

/** @param peer 'role:name', as in `Image.peer` */
export function encodePrincipal(peer: string, custom: Uint8Array = new Uint8Array(0)): Uint8Array {
  return Uint8Array.from([...new TextEncoder().encode(`aeron:${peer}${custom.length > 0 ? '\n' : ''}`), ...custom]);
}

/** Whether a peer, 'role:name', is a client. */
export function isClientPeer(peer: string | undefined): peer is string {
  return peer !== undefined && !isPrivileged(peer);
}

/** Whether a peer, 'role:name', is a member or an operator. */
export function isPrivileged(peer: string | undefined): boolean {
  return peer !== undefined && (peer.startsWith('member:') || peer.startsWith('operator:'));
}
