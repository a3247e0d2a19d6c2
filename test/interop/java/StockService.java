import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntToLongFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The service that `stock-port.ts` ports. `price <n>` sets the price and a timer. `buy <order>` answers `sold <order> <receipt> <price>`,
 * and the same again for a known order. The revenue appears only in the snapshot.
 */
public final class StockService implements ClusteredService {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
    private final Map<String, String> sales = new LinkedHashMap<>();
    private Cluster cluster;
    private long price;
    private long revenue;

    @Override
    public void onStart(final Cluster startedCluster, final Image snapshot) {
        cluster = startedCluster;
        while (snapshot != null && !snapshot.isEndOfStream()) {
            cluster.idleStrategy().idle(snapshot.poll(this::load, 100));
        }
    }

    private void load(final DirectBuffer source, final int offset, final int length, final Header header) {
        final String text = source.getStringWithoutLengthUtf8(offset, length);
        final String[] words = text.split(" ");
        switch (words[0]) {
            case "price" -> price = Long.parseLong(words[1]);
            case "revenue" -> revenue = Long.parseLong(words[1]);
            default -> sales.put(words[1], text);
        }
    }

    @Override
    public void onSessionMessage(
        final ClientSession session,
        final long timestamp,
        final DirectBuffer source,
        final int offset,
        final int length,
        final Header header) {
        final String[] words = source.getStringWithoutLengthUtf8(offset, length).split(" ");
        if ("price".equals(words[0])) {
            price = Long.parseLong(words[1]);
            while (!cluster.scheduleTimer(price, timestamp + 1)) {
                cluster.idleStrategy().idle();
            }
            return;
        }
        if (!sales.containsKey(words[1])) {
            sales.put(words[1], "sold " + words[1] + " " + (sales.size() + 1) + " " + price);
            revenue += price;
        }
        final int replyLength = buffer.putStringWithoutLengthUtf8(0, sales.get(words[1]));
        for (int attempt = 0; attempt < 1000 && session.offer(buffer, 0, replyLength) < 0; attempt++) {
            cluster.idleStrategy().idle();
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {
        final IntToLongFunction offer = (length) -> publication.offer(buffer, 0, length);
        write(offer, "price " + price);
        write(offer, "revenue " + revenue);
        sales.values().forEach((sale) -> write(offer, sale));
    }

    private void write(final IntToLongFunction offer, final String text) {
        final int length = buffer.putStringWithoutLengthUtf8(0, text);
        while (offer.applyAsLong(length) < 0) {
            cluster.idleStrategy().idle();
        }
    }

    @Override
    public void onRoleChange(final Cluster.Role role) {}

    @Override
    public void onTerminate(final Cluster terminatedCluster) {}

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {}

    @Override
    public void onSessionClose(final ClientSession session, final long timestamp, final CloseReason reason) {}

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp) {}
}
