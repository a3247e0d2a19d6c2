import { AtomicBuffer, type Cluster, type ClusteredService, readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';
import { HANDLER_MS, holdThread } from './work.ts';

/** A message is an int32 id. Its reply has that id, and the number of applied messages as a second int32. */
export default function plainService(): ClusteredService {
  const reply = AtomicBuffer.allocate(8);
  let cluster: Cluster;
  return {
    onStart(started, image): void {
      cluster = started;
      readSnapshot(cluster, image, (buffer, offset) => reply.putInt32(4, buffer.getInt32(offset + 4)));
    },
    onSessionMessage(session, _timestamp, buffer, offset): void {
      holdThread(HANDLER_MS);
      reply.putInt32(0, buffer.getInt32(offset));
      reply.putInt32(4, reply.getInt32(4) + 1);
      sendReply(cluster, session, reply);
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, [reply]),
  };
}
