import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.TimeoutException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/** A client of NetworkNode. It answers the same requests as network/client-main.ts, until it is killed. */
public final class NetworkClient {
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final long KEEP_ALIVE_INTERVAL_NS = 250_000_000L;

    private final IdleStrategy idle = new SleepingIdleStrategy(200_000);
    private final ArrayDeque<Integer> expected = new ArrayDeque<>();
    private final Map<String, String> options;
    private final UnsafeBuffer block;
    private final AeronCluster cluster;
    private long keepAliveNs = System.nanoTime();
    private int drivers;
    private int digest;

    private NetworkClient(final Map<String, String> options) {
        this.options = options;
        block = new UnsafeBuffer(new byte[Integer.parseInt(options.get("length"))]);
        new Random().nextBytes(block.byteArray());
        cluster = connectFirst(launchDriver());
    }

    public static void main(final String[] args) throws IOException {
        // The driver's thread would keep a failed client alive.
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        final NetworkClient client = new NetworkClient(Bench.optionsOf(args));
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        System.out.println("READY");
        while (true) {
            client.poll();
            if (input.ready()) {
                final Map<String, String> request = Bench.optionsOf(input.readLine().split(" "));
                final boolean isConnect = request.get("kind").equals("connect");
                System.out.println("RESULT " + (isConnect ? client.timeConnect() : client.write(request)));
            }
        }
    }

    private MediaDriver launchDriver() {
        return MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(options.get("driver") + drivers++)
            .threadingMode(ThreadingMode.SHARED)
            .termBufferSparseFile(true));
    }

    /** A request that arrives during the first elections may never be answered. */
    private AeronCluster connectFirst(final MediaDriver driver) {
        try {
            return connect(driver);
        } catch (final TimeoutException error) {
            return connect(driver);
        }
    }

    private AeronCluster connect(final MediaDriver driver) {
        return AeronCluster.connect(new AeronCluster.Context()
            .aeronDirectoryName(driver.aeronDirectoryName())
            .ingressChannel("aeron:udp")
            .ingressEndpoints(options.get("endpoints"))
            .egressChannel("aeron:udp?endpoint=" + options.get("address") + ":0")
            .messageTimeoutNs(TIMEOUT_NS)
            .egressListener((sessionId, timestamp, buffer, offset, length, header) -> {
                if (buffer.getInt(offset) != expected.remove()) {
                    System.err.println("the service has another digest than the client");
                    System.exit(1);
                }
            }));
    }

    private String timeConnect() {
        try (MediaDriver driver = launchDriver()) {
            final long startNs = System.nanoTime();
            try (AeronCluster session = connect(driver)) {
                return "connect=" + (System.nanoTime() - startNs);
            }
        }
    }

    private String write(final Map<String, String> request) {
        final double count = Double.parseDouble(request.getOrDefault("count", "Infinity"));
        final double durationNs = Double.parseDouble(request.getOrDefault("seconds", "Infinity")) * 1e9;
        final int window = Integer.parseInt(options.get("window"));
        // This client does not repeat what it has sent to a dead leader.
        while (String.valueOf(cluster.leaderMemberId()).equals(request.get("killed"))) {
            poll();
        }
        final long startNs = System.nanoTime();
        long sent = 0;
        long measured = 0;
        while (true) {
            final long elapsedNs = System.nanoTime() - startNs;
            final boolean hasMore = sent < count && elapsedNs < 2 * durationNs;
            final boolean hasRoom = expected.size() < Math.min(window, 64 + (sent - expected.size()) / 4);
            if (hasMore && hasRoom && cluster.offer(block, 0, block.capacity()) > 0) {
                digest = NetworkNode.digestOf(digest, block, 0, block.capacity());
                expected.add(digest);
                block.putInt(0, (int)++sent);
            } else if (hasMore || !expected.isEmpty()) {
                final int before = expected.size();
                poll();
                measured += hasMore && elapsedNs >= durationNs ? before - expected.size() : 0;
            } else {
                return "sent=" + sent + " measured=" + measured + " digest=" + digest + " leader=" + cluster.leaderMemberId();
            }
        }
    }

    private void poll() {
        if (cluster.isClosed()) {
            throw new IllegalStateException("the session has ended");
        }
        if (System.nanoTime() - keepAliveNs > KEEP_ALIVE_INTERVAL_NS) {
            keepAliveNs = System.nanoTime();
            cluster.sendKeepAlive();
        }
        idle.idle(cluster.pollEgress());
    }
}
