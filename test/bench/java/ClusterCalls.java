import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client of the echo service that runs a phase for each line of its input, as calls/requests.ts describes, until it is
 * killed. A phase lasts for `count` messages or `seconds`, and then waits for all replies. It keeps `window` messages in
 * flight, or sends `rate` per second whether or not replies arrive. Those are timed from when they were due, so a stall
 * counts for every message that it delays.
 *
 * Driver and client share a thread, which parks for the shortest possible time. Backing off would add up to a
 * millisecond at low rates, and spinning would take a core from the members.
 */
public final class ClusterCalls {
    private static final String[] PERCENTILES = {"0", "25", "50", "75", "90", "95", "98", "99", "99.5", "99.8", "99.9"};
    private static final long TIMEOUT_NS = 20_000_000_000L;
    private static final long KEEP_ALIVE_INTERVAL_NS = 1_000_000_000L;
    private static final long INPUT_INTERVAL_NS = 5_000_000L;

    private final UnsafeBuffer message = new UnsafeBuffer(new byte[32]);
    private final LongArrayList timesNs = new LongArrayList();
    private final AgentInvoker driver;
    private final AgentInvoker conductor;
    private final AeronCluster cluster;
    private long lastReplyNs;

    private ClusterCalls(final Map<String, String> options) {
        driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(options.get("dir"))
            .threadingMode(ThreadingMode.INVOKER)
            .termBufferSparseFile(true)).sharedAgentInvoker();
        final Aeron aeron = Aeron.connect(new Aeron.Context()
            .aeronDirectoryName(options.get("dir"))
            .useConductorAgentInvoker(true)
            .driverAgentInvoker(driver));
        conductor = aeron.conductorAgentInvoker();
        cluster = AeronCluster.connect(new AeronCluster.Context()
            .aeron(aeron)
            .agentInvoker(driver)
            .ingressChannel("aeron:udp?term-length=1m")
            .ingressEndpoints(options.get("endpoints"))
            .egressChannel("aeron:udp?endpoint=localhost:0|term-length=1m")
            .messageTimeoutNs(TIMEOUT_NS)
            .egressListener((sessionId, timestamp, buffer, offset, length, header) -> {
                lastReplyNs = System.nanoTime();
                timesNs.addLong(lastReplyNs - buffer.getLong(offset));
            }));
    }

    public static void main(final String[] args) throws IOException {
        final ClusterCalls client = new ClusterCalls(Bench.optionsOf(args));
        final BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        System.out.println("READY");
        while (true) {
            System.out.println(client.run(Bench.optionsOf(client.awaitLine(input).split(" "))));
        }
    }

    private String awaitLine(final BufferedReader input) throws IOException {
        long keepAliveNs = System.nanoTime();
        while (!input.ready()) {
            if (System.nanoTime() - keepAliveNs > KEEP_ALIVE_INTERVAL_NS && cluster.sendKeepAlive()) {
                keepAliveNs = System.nanoTime();
            }
            poll(INPUT_INTERVAL_NS);
        }
        return input.readLine();
    }

    private String run(final Map<String, String> phase) {
        final double count = Double.parseDouble(phase.getOrDefault("count", "Infinity"));
        final double durationNs = Double.parseDouble(phase.getOrDefault("seconds", "Infinity")) * 1e9;
        final double rate = Double.parseDouble(phase.getOrDefault("rate", "0"));
        final int window = rate > 0 ? Integer.MAX_VALUE : Integer.parseInt(phase.getOrDefault("window", "1"));
        final long startNs = System.nanoTime();
        lastReplyNs = startNs;
        timesNs.clear();
        long sent = 0;
        while (true) {
            final long nowNs = System.nanoTime();
            final long dueNs = rate > 0 ? startNs + (long)(sent * 1e9 / rate) : nowNs;
            final boolean hasMore = sent < count && dueNs - startNs < durationNs;
            if (hasMore && nowNs - dueNs >= 0 && sent - timesNs.size() < window && offer(dueNs)) {
                sent++;
            } else if (!hasMore && timesNs.size() == sent) {
                return result(nowNs - startNs);
            } else if (nowNs - lastReplyNs > TIMEOUT_NS) {
                throw new IllegalStateException("replies stopped after " + timesNs.size() + " of " + sent + " messages");
            } else {
                poll(1);
            }
        }
    }

    private boolean offer(final long dueNs) {
        message.putLong(0, dueNs);
        return cluster.offer(message, 0, message.capacity()) > 0;
    }

    private void poll(final long parkNs) {
        int workCount = driver.invoke() + conductor.invoke();
        while (cluster.pollEgress() > 0) {
            workCount++;
        }
        if (workCount == 0) {
            LockSupport.parkNanos(parkNs);
        }
    }

    private String result(final long elapsedNs) {
        final long[] sorted = timesNs.toLongArray();
        Arrays.sort(sorted);
        final StringBuilder line = new StringBuilder("RESULT calls=" + sorted.length);
        line.append(" rate=").append(Math.round(sorted.length * 1e9 / elapsedNs));
        for (final String percentile : PERCENTILES) {
            final int index = (int)(sorted.length * Double.parseDouble(percentile) / 100);
            line.append(" p").append(percentile).append('=').append(sorted[index]);
        }
        return line.toString();
    }
}
