import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.PersistentSubscription;
import io.aeron.archive.client.PersistentSubscriptionListener;
import java.util.concurrent.TimeUnit;

/**
 * Reads numbered messages with Java's PersistentSubscription, and exits when it is live and has them all.
 * Arguments: directory, control channel, recording id, live channel, stream id, replay channel, replay stream id, count.
 * After its first join it stops reading until it gets a line of input.
 */
public final class PersistentReader implements PersistentSubscriptionListener {
    private int received;
    private int joins;

    public static void main(String[] args) throws Exception {
        PersistentReader reader = new PersistentReader();
        try (io.aeron.Aeron aeron = io.aeron.Aeron.connect(
                new io.aeron.Aeron.Context().aeronDirectoryName(args[0]).driverTimeoutMs(60_000));
            PersistentSubscription subscription = PersistentSubscription.create(new PersistentSubscription.Context()
                .aeron(aeron)
                .aeronArchiveContext(new AeronArchive.Context()
                    .controlRequestChannel(args[1])
                    .controlResponseChannel("aeron:udp?endpoint=localhost:0")
                    .messageTimeoutNs(TimeUnit.SECONDS.toNanos(30)))
                .recordingId(Long.parseLong(args[2]))
                .startPosition(PersistentSubscription.FROM_START)
                .liveChannel(args[3])
                .liveStreamId(Integer.parseInt(args[4]))
                .replayChannel(args[5])
                .replayStreamId(Integer.parseInt(args[6]))
                .listener(reader))) {
            reader.readUntilLive(subscription, 0);
            System.out.println("PAUSED");
            System.in.read();
            reader.readUntilLive(subscription, Integer.parseInt(args[7]));
            System.out.println("DONE received=" + reader.received + " rejoined=" + (reader.joins > 1));
        }
    }

    private void readUntilLive(PersistentSubscription subscription, int count) throws Exception {
        while (!subscription.isLive() || received < count) {
            int work = subscription.poll((buffer, offset, length, header) -> {
                if (buffer.getInt(offset) != received++) {
                    System.out.println("OUT OF ORDER " + buffer.getInt(offset));
                    System.exit(1);
                }
            }, 10);
            if (subscription.hasFailed()) {
                throw subscription.failureReason();
            }
            if (work == 0) {
                Thread.sleep(1);
            }
        }
    }

    public void onLiveJoined() {
        joins++;
    }

    public void onLiveLeft() {
        System.out.println("LEFT");
    }

    public void onError(Exception error) {
        error.printStackTrace(System.out);
    }
}
