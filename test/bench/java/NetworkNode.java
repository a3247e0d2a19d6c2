import io.aeron.cluster.service.ClientSession;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A member with the service of network/sink.ts: it answers each block with the digest of all blocks so far. */
public final class NetworkNode extends ClusterBenchNode {
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Integer.BYTES]);
    private final long copiedBlocks;
    private long count;
    private int digest;

    private NetworkNode(final long copiedBlocks) {
        this.copiedBlocks = copiedBlocks;
    }

    public static void main(final String[] args) throws InterruptedException {
        run(new NetworkNode(Long.parseLong(Bench.optionsOf(args).get("copiedBlocks"))));
    }

    static int digestOf(final int before, final DirectBuffer buffer, final int offset, final int length) {
        int digest = before;
        for (int i = 0; i < length; i += Integer.BYTES) {
            digest = digest * 31 + buffer.getInt(offset + i);
        }
        return digest;
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header) {
        digest = digestOf(digest, buffer, offset, length);
        if (++count == copiedBlocks) {
            System.out.println("APPLIED digest=" + digest);
        }
        reply.putInt(0, digest);
        super.onSessionMessage(session, timestamp, reply, 0, reply.capacity(), header);
    }
}
