import { lookup } from 'node:dns/promises';
import { setTimeout } from 'node:timers/promises';
import { AeronError, printable } from '../agrona/internal.ts';
import { decodeSkipMessage, encodeSkipMessage, isPlace, type SkipMessage } from '../kit/encoding/mod.ts';
import { SocketAddress, type UdpSocket } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { findCredentials, type Keyring, loadKeyring, type SealedSocket, sealSocket } from '../protocol/internal.ts';
import { type AdminOptions, parseAddresses } from './connection.ts';

/** Several requests fit into the shortest time for which a member listens. */
const INTERVAL_MS = 100;
/** An answer counts for this long: much less than the time for which a member holds. */
const VALID_MS = 3000;
/** The shortest time for which members are held while another one is missing. */
const MIN_HOLD_MS = 10_000;
const POLL_MS = 10;
const SLOTS = 16;
const MAX_LENGTH = 256;

interface SkipOptions extends Pick<AdminOptions, 'members' | 'credentials' | 'signal'> {
  /** The call as the members name it, such as '8352.0'. */
  readonly call: string;
  /** Skips the call on the listed members even if the cluster has others. */
  readonly force?: boolean | undefined;
  readonly timeoutMs: number;
  /** Called when the members that are awaited change. */
  readonly onProgress?: (text: string) => void;
}

/**
 * Makes all members skip a command or timer in which they crash. Each must first confirm that it has never completed the call,
 * so no client has its result. Members are held only when all have crashed: until then, the last one may need the others to
 * reach the call. So may one that has started again since its answer: if it stays silent, the others are released until it answers.
 * @throws AeronError CONFIGURATION, SKIP_REFUSED
 */
export async function skipCall({
  members,
  credentials,
  call,
  force,
  timeoutMs,
  signal,
  onProgress,
}: SkipOptions): Promise<void> {
  if (!isPlace(call)) {
    throw new AeronError(
      'CONFIGURATION',
      `'${printable(call)}' is not a call: copy it from a member's log, such as 8352.0`,
    );
  }
  const source = findCredentials(credentials, nativePlatform());
  const keyring = source === undefined ? undefined : loadKeyring(source, nativePlatform());
  const peers = parseAddresses(members).map(({ ingress, consensus }) => new Peer(ingress, consensus, keyring));
  const startMs = performance.now();
  const deadlineMs = startMs + timeoutMs;
  let reported = '';
  const repeat = async (kind: SkipMessage['kind'], isDone: (peer: Peer) => boolean, limitMs = Infinity) => {
    for (const endMs = performance.now() + limitMs; performance.now() < endMs;) {
      for (const peer of peers) {
        peer.send({ kind, place: call, memberId: 0, memberCount: force ? 0 : peers.length });
      }
      await setTimeout(INTERVAL_MS, undefined, { signal });
      checkAnswers(peers, call, force === true);
      const missing = peers.flatMap((peer) => (isDone(peer) ? [] : [peer.name])).join();
      if (missing === '') {
        return;
      }
      if (performance.now() > deadlineMs + (kind === 'skip' ? VALID_MS : 0)) {
        throw timedOut(missing, call, kind === 'skip');
      }
      if (missing !== reported) {
        reported = missing;
        onProgress?.(
          `Waiting for ${missing}. A member with a release or the option module interrupts the call if its log names this id: within seconds, or minutes with aeron-ts 0.6.0. Any member answers when it is killed and restarted. A secured one needs an operator's credentials.`,
        );
      }
    }
  };
  try {
    for (let awaited = peers; awaited.length > 0; awaited = peers.filter((peer) => !isHeld(peer))) {
      const askedMs = performance.now();
      await repeat('ask', (peer) => !awaited.includes(peer) || peer.heardMs > askedMs);
      // Each round holds for longer, to outlast a supervisor that delays restarts.
      await repeat('hold', isHeld, MIN_HOLD_MS + performance.now() - startMs);
    }
    await repeat('skip', ({ answer }) => answer?.kind === 'skipped');
  } finally {
    for (const peer of peers) {
      peer.close();
    }
  }
}

function isHeld({ answer, heardMs }: Peer): boolean {
  return answer?.kind === 'skipped' || (answer?.kind === 'held' && performance.now() - heardMs < VALID_MS);
}

function checkAnswers(peers: readonly Peer[], call: string, isForced: boolean): void {
  const names = new Map<number, string>();
  for (const { name, answer } of peers) {
    if (answer === undefined) {
      continue;
    }
    if (answer.place !== call) {
      throw new AeronError(
        'SKIP_REFUSED',
        `${name} has crashed in call ${answer.place}, not in ${call}; copy the call from its log`,
      );
    }
    if (names.has(answer.memberId)) {
      throw new AeronError(
        'SKIP_REFUSED',
        `${names.get(answer.memberId)} and ${name} are both member ${answer.memberId}; list each member once`,
      );
    }
    if (answer.memberCount > peers.length && !isForced) {
      throw new AeronError(
        'SKIP_REFUSED',
        `the cluster has ${answer.memberCount} members, and the list has ${peers.length}; list all, because another one may have ` +
          'applied the call. If the others are lost or have skipped it already, add --force',
      );
    }
    names.set(answer.memberId, name);
  }
}

function timedOut(missing: string, call: string, isDecided: boolean): AeronError {
  return new AeronError(
    'SKIP_REFUSED',
    isDecided
      ? `${missing} did not confirm the skip; if it crashes again, run: aeron skip ${missing} ${call} --force`
      : `nothing was skipped, because ${missing} did not report a crash in call ${call}. Check the call id and the credentials, and ` +
          'restart members that hang while this command waits. Members that have skipped the call already do not answer. If that ' +
          'member has applied the call, a client may have its result: give the others as much memory. If it is lost or has never reached the call, list only the others and add --force',
  );
}

/** A member that may be restarting. Its name is resolved for each request, and failures show as missing answers. */
class Peer {
  readonly name: string;
  answer: SkipMessage | undefined;
  heardMs = 0;
  readonly #host: string;
  readonly #port: number;
  readonly #keyring: Keyring | undefined;
  readonly #platform = nativePlatform();
  readonly #batch = this.#platform.network.createReceiveBatch(SLOTS, MAX_LENGTH);
  readonly #bytes = new Uint8Array(this.#batch.memory.arrayBuffer, this.#batch.memory.byteOffset);
  /** By address family. */
  readonly #sockets = new Map<number, { readonly plain: UdpSocket; readonly used: UdpSocket | SealedSocket }>();
  readonly #timer = setInterval(() => this.#receive(), POLL_MS);
  #isSending = false;
  #isClosed = false;

  constructor(name: string, endpoint: string, keyring: Keyring | undefined) {
    const colon = endpoint.lastIndexOf(':');
    this.name = name;
    this.#host = endpoint.slice(0, colon).replace(/^\[|\]$/g, '');
    this.#port = Number(endpoint.slice(colon + 1));
    this.#keyring = keyring;
  }

  send(message: SkipMessage): void {
    if (this.#isSending) {
      return;
    }
    this.#isSending = true;
    void lookup(this.#host, { all: true })
      // One address may be unreachable, and another one work.
      .then((addresses) => Promise.allSettled(addresses.map(async ({ address }) => this.#sendTo(address, message))))
      .catch(() => {})
      .finally(() => {
        this.#isSending = false;
      });
  }

  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    for (const { plain } of this.#sockets.values()) {
      plain.close();
    }
  }

  #sendTo(host: string, message: SkipMessage): void {
    if (this.#isClosed) {
      return;
    }
    const to = SocketAddress.of(host, this.#port);
    const { environment, network } = this.#platform;
    if (!this.#sockets.has(to.family)) {
      const plain = network.openUdp({ bind: SocketAddress.of(to.family === 4 ? '0.0.0.0' : '::', 0) });
      const sealed =
        this.#keyring && sealSocket(plain, this.#keyring, this.#platform, (text) => environment.warn(text));
      this.#sockets.set(to.family, { plain, used: sealed ?? plain });
    }
    const encoded = encodeSkipMessage(message);
    this.#bytes.set(encoded);
    this.#sockets.get(to.family)!.used.send(this.#batch.memory, 0, encoded.length, to);
  }

  #receive(): void {
    const { lengths, slotLength } = this.#batch;
    for (const { used } of this.#sockets.values()) {
      for (let slot = 0, count = used.receive(this.#batch); slot < count; slot++) {
        const start = slot * slotLength;
        const answer = decodeSkipMessage(this.#bytes.subarray(start, start + Math.max(0, lengths[slot]!)));
        if (answer !== undefined) {
          this.answer = answer;
          this.heardMs = performance.now();
        }
      }
    }
  }
}
