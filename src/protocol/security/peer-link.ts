import type { SealingKey, SocketAddress } from '../../platform/mod.ts';
import type { ClusterKey } from './keyring.ts';
import type { Initiation, TransportKeys } from './noise.ts';
import type { ReplayWindow } from './replay-window.ts';

/** Both sides may start a handshake at once, and packets of earlier sessions may still be in flight. */
const MAX_SESSIONS = 4;

/** The result of one handshake. */
export interface Session extends TransportKeys, SealingKey {
  readonly localIndex: number;
  readonly key: ClusterKey;
  /** The credential of the other side, and its 'role:name'. */
  readonly peerId: string;
  readonly peer: string;
  readonly startNs: number;
  /** One for each lane. */
  readonly windows: readonly ReplayWindow[];
  /** The responder's packet, which it repeats when the initiation is repeated. */
  readonly response: Uint8Array | undefined;
  sentCount: number;
  isConfirmed: boolean;
}

/** An initiation that waits for its response. */
export interface Attempt {
  readonly key: ClusterKey;
  readonly localIndex: number;
  readonly initiation: Initiation;
  readonly packet: Uint8Array;
  readonly startNs: number;
}

/** What a secured socket knows about one remote address. */
export class PeerLink {
  readonly address: SocketAddress;
  /** The session for sending. */
  current: Session | undefined = undefined;
  /** The newest first. */
  sessions: Session[] = [];
  attempts: Attempt[] = [];
  /** Short datagrams that wait for a session. */
  held: { readonly bytes: Uint8Array; readonly timeNs: number }[] = [];
  /** The time of the last authentic packet, or of the link's creation. */
  heardNs: number;
  askedNs = Number.NEGATIVE_INFINITY;
  initiatedNs = Number.NEGATIVE_INFINITY;
  askCount = 0;

  constructor(address: SocketAddress, nowNs: number) {
    this.address = address;
    this.heardNs = nowNs;
  }

  find(localIndex: number): Session | undefined {
    const { sessions } = this;
    for (let i = 0; i < sessions.length; i++) {
      if (sessions[i]!.localIndex === localIndex) {
        return sessions[i];
      }
    }
    return undefined;
  }

  /** Adds a session. Unconfirmed ones, which a replayed initiation can cause, never displace confirmed ones. */
  add(session: Session): void {
    const newest = (isConfirmed: boolean) =>
      this.sessions.filter((each) => each.isConfirmed === isConfirmed).slice(0, MAX_SESSIONS);
    const kept = [this.current, ...newest(true), ...newest(false)];
    this.sessions = [session, ...this.sessions.filter((each) => kept.includes(each))];
  }

  retain(isValid: (session: Session) => boolean): void {
    this.sessions = this.sessions.filter(isValid);
    if (this.current !== undefined && !isValid(this.current)) {
      this.current = undefined;
    }
  }
}
