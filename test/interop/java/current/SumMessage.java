import org.agrona.concurrent.UnsafeBuffer;

/** The message of samples/extension/sum-extension.ts. */
final class SumMessage {
    static final int SCHEMA_ID = 7001;

    static UnsafeBuffer encode(final long sessionId, final long value) {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[24]);
        message.putShort(0, (short)16);
        message.putShort(2, (short)1000);
        message.putShort(4, (short)SCHEMA_ID);
        message.putLong(8, sessionId);
        message.putLong(16, value);
        return message;
    }
}
