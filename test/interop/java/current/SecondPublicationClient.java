import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.IngressSessionDecorator;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.charset.StandardCharsets;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Adds 1 through a second publication of its session, then through the first, and prints both answers.
 * Arguments: Aeron directory, ingress endpoints, and "service" or "extension".
 */
public final class SecondPublicationClient {
    private static String answer;

    public static void main(final String[] args) throws Exception {
        try (MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(args[0])
                .threadingMode(ThreadingMode.SHARED)
                .dirDeleteOnShutdown(true));
            AeronCluster cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .egressListener((id, time, buffer, offset, length, header) -> answer = buffer.getStringWithoutLengthUtf8(offset, length))
                .messageTimeoutNs(120_000_000_000L)
                .egressChannel("aeron:udp?endpoint=localhost:0")
                .ingressChannel("aeron:udp?term-length=64k")
                .ingressEndpoints(args[1]))) {
            cluster.egressListenerExtension(
                (blockLength, templateId, schemaId, version, buffer, offset, length) -> answer = "sum " + buffer.getLong(offset + 8));
            final Publication first = cluster.ingressPublication();
            final Publication second = cluster.context().aeron().addExclusivePublication(first.channel(), first.streamId());
            for (final Publication publication : new Publication[] {second, first}) {
                answer = null;
                while (add(cluster, publication, args[2]) < 0) {
                    Thread.sleep(1);
                }
                while (answer == null || !answer.startsWith("sum")) {
                    cluster.pollEgress();
                    Thread.sleep(1);
                }
                System.out.println(answer);
            }
        }
    }

    private static long add(final AeronCluster cluster, final Publication publication, final String target) {
        if ("extension".equals(target)) {
            return publication.offer(SumMessage.encode(cluster.clusterSessionId(), 1));
        }
        final UnsafeBuffer text = new UnsafeBuffer("add 1".getBytes(StandardCharsets.UTF_8));
        return new IngressSessionDecorator(cluster.clusterSessionId(), cluster.leadershipTermId())
            .offer(publication, text, 0, text.capacity());
    }
}
