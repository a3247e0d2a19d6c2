import type { ReceiveBatch, StandInNotes, UdpSocket } from '../../platform/mod.ts';
import { adoptSocket } from '../../platform/native/internal.ts';

/** The notes of the members that this thread has launched, by the directory of their driver. */
export const notesOfMembers: Map<string, StandInNotes> = new Map();

/**
 * Calls back with the socket on which the driver of a member listens, if there is one. Use it only in such callbacks, and only while
 * the member's thread is blocked: what it receives is lost to the driver, as if its buffer had overflowed.
 *
 * Datagrams from the driver's peers arrive empty. A peer that got an answer to a handshake would change to keys that the driver
 * lacks, and would not notice, because it still hears the driver.
 */
export function borrowSocket(aeronDirectoryName: string, port: number, use: (socket: UdpSocket) => void): void {
  const notes = notesOfMembers.get(aeronDirectoryName);
  const peers = new Set<string>();
  notes?.read(({ to }) => peers.add(to.key));
  notes?.lend(port, (descriptor) => {
    const socket = adoptSocket(descriptor);
    const receive = socket.receive.bind(socket);
    socket.receive = (batch: ReceiveBatch): number => {
      const count = receive(batch);
      for (let slot = 0; slot < count; slot++) {
        if (peers.has(batch.source(slot).key)) {
          batch.lengths[slot] = 0;
        }
      }
      return count;
    };
    use(socket);
  });
}
