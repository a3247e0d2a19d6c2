import { AtomicBuffer, type Cluster, type ClusteredService, readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';

export default function shop(): ClusteredService {
  let cluster: Cluster;
  let tickets = 100;
  const encode = () => AtomicBuffer.ofString(String(tickets));
  return {
    onStart(started, snapshot) {
      cluster = started;
      readSnapshot(cluster, snapshot, (buffer, offset, length) => {
        tickets = Number(buffer.getStringWithoutLength(offset, length));
      });
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const count = Number(buffer.getStringWithoutLength(offset, length));
      const isSold = count > 0 && count <= tickets;
      if (isSold) tickets -= count;
      sendReply(cluster, session, isSold ? encode() : AtomicBuffer.ofString('REFUSED'));
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, [encode()]),
  };
}
