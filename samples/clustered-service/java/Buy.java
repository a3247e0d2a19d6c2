import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.security.SecureRandom;
import java.util.StringJoiner;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import positions.*;

/** Sends one trade to members on this machine, with codecs from the SBE tool: `Buy ACME 100`. */
public final class Buy implements EgressListener {
    private static final long RESEND_MS = 1000;
    private static final int ATTEMPTS = 60;
    private String reply;

    public static void main(final String[] args) throws InterruptedException {
        final var request = new ExpandableArrayBuffer();
        final var trade = new TradeEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
            .clientId(new SecureRandom().nextLong()).requestId(1)
            .symbol(args[0]).quantity(Long.parseLong(args[1])).side(Side.BUY);
        final var listener = new Buy();
        try (var driver = MediaDriver.launchEmbedded(
                new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true));
            var cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .ingressChannel("aeron:udp?term-length=64k")
                .ingressEndpoints(ingressEndpoints())
                .egressChannel("aeron:udp?endpoint=localhost:0|term-length=64k")
                .egressListener(listener))) {
            for (int attempt = 0; listener.reply == null; attempt++) {
                if (attempt == ATTEMPTS) {
                    throw new IllegalStateException("no reply; the trade may have been applied");
                }
                cluster.offer(request, 0, trade.limit());
                final long end = System.currentTimeMillis() + RESEND_MS;
                while (listener.reply == null && System.currentTimeMillis() < end) {
                    cluster.pollEgress();
                    Thread.sleep(1);
                }
            }
            System.out.println(listener.reply);
        }
    }

    @Override
    public void onMessage(final long sessionId, final long timestamp, final DirectBuffer buffer, final int offset,
        final int length, final Header frame) {
        final var header = new MessageHeaderDecoder().wrap(buffer, offset);
        if (header.templateId() == PositionDecoder.TEMPLATE_ID) {
            final var position = new PositionDecoder().wrapAndApplyHeader(buffer, offset, header);
            reply = "the position in " + position.symbol() + " is " + position.quantity();
        } else {
            final var rejected = new RejectedDecoder().wrapAndApplyHeader(buffer, offset, header);
            reply = rejected.reason() + ": " + rejected.text();
        }
    }

    private static String ingressEndpoints() {
        final var members = System.getenv().getOrDefault("MEMBERS", "localhost:9000,localhost:9010,localhost:9020").split(",");
        final var endpoints = new StringJoiner(",");
        for (int id = 0; id < members.length; id++) {
            endpoints.add(id + "=" + members[id]);
        }
        return endpoints.toString();
    }
}
