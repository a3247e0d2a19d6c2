import io.aeron.cluster.service.ClientSession;
import io.aeron.logbuffer.Header;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A member with the service of overload/plain-service-worker.ts. */
public final class OverloadNode extends ClusterBenchNode {
    private static final long HANDLER_NS = 1_000_000;

    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Integer.BYTES]);
    private int count;

    public static void main(final String[] args) throws InterruptedException {
        run(new OverloadNode());
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header) {
        LockSupport.parkNanos(HANDLER_NS);
        reply.putInt(0, buffer.getInt(offset));
        reply.putInt(Integer.BYTES, ++count);
        super.onSessionMessage(session, timestamp, reply, 0, reply.capacity(), header);
    }
}
