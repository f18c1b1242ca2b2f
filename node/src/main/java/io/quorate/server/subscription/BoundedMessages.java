package io.quorate.server.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.internal.replication.Publisher;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The input of a connection, with a limit on the size of each message. The driver allocates whatever length a message states, so
/// one huge value would stop each node in turn. Such a message is discarded and replaced by CopyData with [#MARKER].
///
/// A read that times out can be repeated.
final class BoundedMessages extends BufferedInputStream {
    /// XLogData without a position. Its zero bytes are in no row of a text COPY.
    static final ByteSlice MARKER =
            ByteSlice.of('w')
                    .concat(ByteSlice.wrap(new byte[3 * Long.BYTES]))
                    .concat(ByteSlice.of(Publisher.OVERSIZED));

    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final long bytesMax;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

    /// A checked header or a replacement, which precedes further input.
    private final ByteBuffer checked = ByteBuffer.allocate(HEADER_BYTES + MARKER.length()).limit(0);

    /// The distance to the next unchecked header.
    private long bodyBytesLeft;

    private boolean isDiscarding;
    private long reads;

    /// @param input at the start of a message
    BoundedMessages(InputStream input, long bytesMax) {
        super(input, 64 << 10);
        this.bytesMax = bytesMax;
    }

    /// A number that grows whenever input arrives.
    long reads() {
        return reads;
    }

    @Override
    public synchronized int available() {
        return checked.remaining() + (isDiscarding ? 0 : count - pos);
    }

    @Override
    public synchronized int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public synchronized long skip(long bytes) throws IOException {
        return readNBytes(Math.clamp(bytes, 0, 8_192)).length;
    }

    @Override
    public synchronized int read(byte[] target, int offset, int length) throws IOException {
        while (length > 0 && !checked.hasRemaining()) {
            boolean isHeader = bodyBytesLeft == 0;
            int read =
                    isHeader
                            ? super.read(header.array(), header.position(), header.remaining())
                            : super.read(target, offset, (int) Math.min(length, bodyBytesLeft));
            if (read < 0) {
                return -1;
            }
            reads++;
            if (!isHeader) {
                bodyBytesLeft -= read;
                if (!isDiscarding) {
                    return read;
                }
            } else if (!header.position(header.position() + read).hasRemaining()) {
                checkHeader();
            }
        }
        int given = Math.min(length, checked.remaining());
        checked.get(target, offset, given);
        return given;
    }

    private void checkHeader() {
        bodyBytesLeft = bodyBytesAt(header, 0);
        isDiscarding = bodyBytesLeft > bytesMax;
        checked.clear();
        if (isDiscarding) {
            checked.put((byte) 'd')
                    .putInt(Integer.BYTES + MARKER.length())
                    .put(MARKER.asByteBuffer());
        } else {
            checked.put(header.array());
            acceptBuffered();
        }
        checked.flip();
        header.clear();
    }

    /// Checks the headers that have arrived already, so that one read returns many small messages.
    private void acceptBuffered() {
        ByteBuffer buffered = ByteBuffer.wrap(buf);
        while (bodyBytesLeft + HEADER_BYTES <= count - pos) {
            long bodyBytes = bodyBytesAt(buffered, pos + (int) bodyBytesLeft);
            if (bodyBytes > bytesMax) {
                return;
            }
            bodyBytesLeft += HEADER_BYTES + bodyBytes;
        }
    }

    private static long bodyBytesAt(ByteBuffer bytes, int headerOffset) {
        return Integer.toUnsignedLong(bytes.getInt(headerOffset + 1) - Integer.BYTES);
    }
}
