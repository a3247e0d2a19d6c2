import {
  AeronError,
  type AeronErrorCode,
  AeronEvent,
  type Agent,
  type AtomicCounter,
  type CountersManager,
  type ErrorHandler,
  isPrivileged,
  KIB,
  messageOf,
  SECOND_NS,
} from '../../agrona/internal.ts';
import type { Cryptography, Platform, RandomSource, SocketAddress, UdpSocket } from '../../platform/mod.ts';
import {
  AeronCounters,
  Keyring,
  MEMBER_ID,
  PacketCipher,
  parseCredentials,
  peerOf,
  REFUSAL_MESSAGES,
  type Refusal,
  readCredentials,
  SealedSocket,
  type SecurityContext,
} from '../../protocol/internal.ts';

const RELOAD_INTERVAL_NS = SECOND_NS;
const SWEEP_INTERVAL_NS = 5 * SECOND_NS;
const REPORT_INTERVAL_NS = 60 * SECOND_NS;

interface SecurityParts {
  readonly platform: Platform;
  readonly clock: SecurityContext['clock'];
  readonly countersManager: CountersManager;
  readonly invalidPackets: AtomicCounter;
  readonly errorHandler: ErrorHandler;
}

/** The credentials of a driver and its secured sockets. It follows changes of the credentials file. */
export class TransportSecurity implements SecurityContext, Agent {
  readonly roleName = 'security';
  readonly cryptography: Cryptography;
  readonly random: RandomSource;
  readonly clock: SecurityContext['clock'];
  readonly cipher: PacketCipher;
  keyring!: Keyring;
  readonly #source: string;
  readonly #parts: SecurityParts;
  readonly #plaintextCount: AtomicCounter;
  readonly #sockets = new Set<SealedSocket>();
  readonly #reportedNs = new Map<string, number>();
  #text: string | undefined;
  #reloadNs = 0;
  #sweepNs = 0;

  /** @throws AeronError CONFIGURATION, INVALID_CREDENTIALS */
  constructor(source: string, parts: SecurityParts) {
    const { platform } = parts;
    if (platform.cryptography === undefined) {
      throw new AeronError(
        'CONFIGURATION',
        `option credentials: the platform '${platform.name}' cannot encrypt. Give a SimulatedWorld the option cryptography`,
      );
    }
    this.cryptography = platform.cryptography;
    this.random = platform.random;
    this.clock = parts.clock;
    this.cipher = new PacketCipher(platform, this.cryptography, 128 * KIB);
    this.#source = source;
    this.#parts = parts;
    this.#load();
    this.#plaintextCount = parts.countersManager.newCounter(
      `Plain text datagrams accepted, secured as ${peerOf(this.keyring.id)}`,
      AeronCounters.TRANSPORT_SECURITY_TYPE_ID,
    );
  }

  secure(socket: UdpSocket, admit: string | undefined): SealedSocket {
    const sealed = new SealedSocket(socket, this, admit);
    this.#sockets.add(sealed);
    return sealed;
  }

  release(socket: SealedSocket): void {
    this.#sockets.delete(socket);
  }

  doWork(): number {
    const nowNs = this.clock.nanoTime();
    if (nowNs >= this.#reloadNs) {
      this.#reloadNs = nowNs + RELOAD_INTERVAL_NS;
      try {
        this.#load();
      } catch (error) {
        this.#report('reload', 'INVALID_CREDENTIALS', () => `${messageOf(error)}. The earlier ones stay in use`);
      }
    }
    if (nowNs >= this.#sweepNs) {
      this.#sweepNs = nowNs + SWEEP_INTERVAL_NS;
      for (const socket of this.#sockets) {
        socket.sweep();
      }
    }
    return 0;
  }

  onRefusal(refusal: Refusal, source: SocketAddress, peer?: string): void {
    this.#parts.invalidPackets.increment();
    // In a cluster, an operator is forbidden only by the egress to a client that had this port before.
    const isOwn = refusal === 'ownRevoked' || (refusal === 'ownForbidden' && !isPrivileged(peerOf(this.keyring.id)));
    this.#report(refusal, isOwn ? 'CREDENTIALS_REFUSED' : 'PEER_REFUSED', () =>
      REFUSAL_MESSAGES[refusal](source, peer),
    );
  }

  onPlaintext(): void {
    this.#plaintextCount.incrementRelease();
  }

  #load(): void {
    const { platform } = this.#parts;
    const text = readCredentials(this.#source, platform);
    if (text === this.#text) {
      return;
    }
    const keyring = new Keyring(parseCredentials(text, this.#source), this.cryptography);
    this.keyring = keyring;
    this.#text = text;
    this.#sweepNs = 0;
    if (keyring.canRespond) {
      platform.standIn?.setCredentials(JSON.stringify(keyring.issue(MEMBER_ID)));
    }
    if (keyring.allowsPlaintext) {
      platform.environment.warn(
        'the credentials allow plain text, so nothing is protected yet. When all members and clients have credentials, run `aeron credentials enforce`',
      );
    }
  }

  /** Logs each kind once a minute. The first is also a warning, because few programs show the errors of their driver. */
  #report(kind: string, code: AeronErrorCode, describe: () => string): void {
    const nowNs = this.clock.nanoTime();
    const lastNs = this.#reportedNs.get(kind);
    if (lastNs === undefined) {
      this.#parts.platform.environment.warn(describe());
    }
    if (lastNs === undefined || nowNs - lastNs >= REPORT_INTERVAL_NS) {
      this.#reportedNs.set(kind, nowNs);
      this.#parts.errorHandler(new AeronEvent(code, describe()));
    }
  }
}
