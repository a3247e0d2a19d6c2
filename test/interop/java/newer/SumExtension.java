import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.ClusterClientSession;
import io.aeron.cluster.ConsensusControlState;
import io.aeron.cluster.ConsensusModuleControl;
import io.aeron.cluster.ConsensusModuleExtension;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.aeron.logbuffer.Header;
import org.agrona.DirectBuffer;

/** The counterpart of samples/extension/sum-extension.ts. Prints START and SUM with its state. */
public final class SumExtension implements ConsensusModuleExtension {
    private ConsensusModuleControl control;
    private ConsensusControlState leadership;
    private long sum;

    public int supportedSchemaId() {
        return SumMessage.SCHEMA_ID;
    }

    public void onStart(final ConsensusModuleControl control, final Image snapshot) {
        this.control = control;
        while (snapshot != null && snapshot.poll((buffer, offset, length, header) -> sum = buffer.getLong(offset + 16), 1) == 0) {
            Thread.yield();
        }
        System.out.println("START " + sum);
    }

    public void onElectionComplete(final ConsensusControlState state) {
        leadership = state.isLeader() ? state : null;
    }

    public void onPrepareForNewLeadership() {
        consensusWork(0);
        leadership = null;
    }

    public Action onIngressExtensionMessage(
        int blockLength, int templateId, int schemaId, int version, DirectBuffer buffer, int offset, int length, Header header) {
        return leadership == null || leadership.logPublication().offer(buffer, offset, length) > 0 ? Action.CONTINUE : Action.ABORT;
    }

    public Action onLogExtensionMessage(
        int blockLength, int templateId, int schemaId, int version, DirectBuffer buffer, int offset, int length, Header header) {
        apply(buffer, offset);
        return Action.CONTINUE;
    }

    /** A Java leader has to read its own log. */
    public int consensusWork(final long nowNs) {
        if (leadership == null) {
            return 0;
        }
        final long committed = control.aeron().countersReader().getCounterValue(control.commitPositionCounterId());
        return leadership.leaderLogSubscription().imageAtIndex(0).boundedPoll((buffer, offset, length, header) -> {
            if (buffer.getShort(offset + 4) == SumMessage.SCHEMA_ID) {
                apply(buffer, offset + 8);
            }
        }, committed, Integer.MAX_VALUE);
    }

    private void apply(final DirectBuffer buffer, final int offset) {
        sum += buffer.getLong(offset + 8);
        System.out.println("SUM " + sum);
        final ClusterClientSession session = control.getClientSession(buffer.getLong(offset));
        if (leadership != null && session != null) {
            session.responsePublication().offer(SumMessage.encode(session.id(), sum));
        }
    }

    public void onTakeSnapshot(final ExclusivePublication snapshot) {
        consensusWork(0);
        while (snapshot.offer(SumMessage.encode(0, sum)) < 0) {
            Thread.yield();
        }
    }

    public int doWork(final long nowNs) {
        return 0;
    }

    public int slowTickWork(final long nowNs) {
        return 0;
    }

    public void onNewLeadershipTerm(final ConsensusControlState state) {}

    public void onSessionOpened(final long sessionId) {}

    public void onSessionClosed(final long sessionId, final CloseReason reason) {}

    public void close() {}
}
