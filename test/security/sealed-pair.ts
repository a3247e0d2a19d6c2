import { MILLISECOND_NS } from '../../src/agrona/internal.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { Keyring, NO_DATAGRAM, PacketCipher, type Refusal, SealedSocket } from '../../src/protocol/internal.ts';
import type { Credentials } from '../../src/protocol/security/credentials.ts';
import { cryptography } from './keys.ts';

/** Two secured sockets in a simulated network. Only `b` has the parameter `admit`. */
export function sealedPair(ofA: Credentials, ofB: Credentials, admit?: string) {
  const packets = { a: [] as Uint8Array[], b: [] as Uint8Array[] };
  const world = new SimulatedWorld({
    seed: 1,
    onTrace: ({ kind, host, bytes }) => kind === 'send' && packets[host === 'a' ? 'a' : 'b'].push(bytes!.slice()),
  });
  const sideOf = (name: 'a' | 'b', own: string, other: string, credentials: Credentials, admitted?: string) => {
    const { platform } = world.host(name, { addresses: [own] }).process(name);
    const socket = platform.network.openUdp({ bind: SocketAddress.of(own, 9000) });
    const batch = platform.network.createReceiveBatch(16, 2048);
    const memory = platform.allocate(2048);
    const refusals = new Set<Refusal>();
    const received: string[] = [];
    const context = {
      cryptography,
      random: platform.random,
      clock: platform.clock,
      cipher: new PacketCipher(platform, cryptography, 4096),
      keyring: new Keyring(credentials, cryptography),
      onRefusal: (refusal: Refusal) => void refusals.add(refusal),
      onPlaintext: () => {},
    };
    let sealed = new SealedSocket(socket, context, admitted);
    const sendErrors: string[] = [];
    sealed.onSendError = ({ code }, to) => sendErrors.push(`${code} ${to}`);
    const sendBy = (sender: Pick<SealedSocket, 'send'>, bytes: Uint8Array) => {
      new Uint8Array(memory.arrayBuffer).set(bytes);
      sender.send(memory, 0, bytes.length, SocketAddress.of(other, 9000));
      for (let round = 0; round < 6; round++) {
        world.advance(MILLISECOND_NS);
        a.poll();
        b.poll();
      }
    };
    return {
      context,
      socket,
      refusals,
      sendErrors,
      received,
      packets: packets[name],
      send: (text: string): void => sendBy(sealed, new TextEncoder().encode(text)),
      sendRaw: (bytes: Uint8Array): void => sendBy(socket, bytes),
      /** Skips nonces, as if this many datagrams had been sent and lost. */
      skipTo: (sentCount: number): void =>
        void Object.assign(sealed.keyFor(SocketAddress.of(other, 9000))!, { sentCount }),
      restart() {
        sealed = new SealedSocket(socket, context, admitted);
      },
      reload(next: Credentials) {
        context.keyring = new Keyring(next, cryptography);
        sealed.sweep();
      },
      poll() {
        for (let slot = 0, count = sealed.receive(batch); slot < count; slot++) {
          if (batch.lengths[slot] !== NO_DATAGRAM) {
            const bytes = new Uint8Array(batch.memory.arrayBuffer, slot * batch.slotLength, batch.lengths[slot]);
            received.push(`${sealed.peers[slot]} ${new TextDecoder().decode(bytes)}`);
          }
        }
      },
    };
  };
  const a = sideOf('a', '10.0.0.1', '10.0.0.2', ofA);
  const b = sideOf('b', '10.0.0.2', '10.0.0.1', ofB, admit);
  return { world, a, b };
}
