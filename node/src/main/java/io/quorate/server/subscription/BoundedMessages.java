package io.quorate.server.subscription;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.internal.replication.Publisher;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// The input of a connection, with a limit on the size of each message, since the driver allocates
/// whatever length a message states.
///
/// Larger CopyData is cut into several, each with [#MARKER], then [Publisher#PIECE] or
/// [Publisher#LAST_PIECE], and a piece of the data. A larger message of another kind ends the
/// connection. A read that times out can be repeated.
final class BoundedMessages extends BufferedInputStream {
    /// The header of XLogData without a position. Its zero bytes are in no row of a text COPY.
    static final ByteSlice MARKER =
            ByteSlice.of('w').concat(ByteSlice.wrap(new byte[3 * Long.BYTES]));

    private static final int HEADER_BYTES = 1 + Integer.BYTES;

    private final int pieceBytes;
    private final long otherBytesMax;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

    /// A checked header or that of a piece, which precedes further input.
    private final ByteBuffer checked =
            ByteBuffer.allocate(HEADER_BYTES + MARKER.length() + 1).limit(0);

    /// The distance to the next unchecked header.
    private long bodyBytesLeft;

    /// The bytes of a large message that follow its current piece.
    private long uncutBytes;

    private long reads;

    /// @param input at the start of a message
    /// @param pieceBytes the most CopyData that passes as one message
    /// @param otherBytesMax the limit of other messages
    BoundedMessages(InputStream input, int pieceBytes, long otherBytesMax) {
        super(input, 64 << 10);
        this.pieceBytes = pieceBytes;
        this.otherBytesMax = otherBytesMax;
    }

    /// A number that grows whenever input arrives.
    long reads() {
        return reads;
    }

    @Override
    public synchronized int available() {
        return checked.remaining() + count - pos;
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
            if (bodyBytesLeft == 0 && uncutBytes > 0) {
                beginPiece();
                break;
            }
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
                return read;
            }
            if (!header.position(header.position() + read).hasRemaining()) {
                checkHeader();
            }
        }
        int given = Math.min(length, checked.remaining());
        checked.get(target, offset, given);
        return given;
    }

    private void checkHeader() throws IOException {
        long bodyBytes = bodyBytesAt(header, 0);
        boolean isCut = header.get(0) == 'd' && bodyBytes > pieceBytes;
        if (bodyBytes > (isCut ? Integer.MAX_VALUE : otherBytesMax)) {
            throw new IOException("the publisher sent a message of " + bodyBytes + " bytes");
        }
        if (isCut) {
            uncutBytes = bodyBytes;
            beginPiece();
        } else {
            bodyBytesLeft = bodyBytes;
            checked.clear().put(header.array()).flip();
            acceptBuffered();
        }
        header.clear();
    }

    private void beginPiece() {
        bodyBytesLeft = Math.min(uncutBytes, pieceBytes);
        uncutBytes -= bodyBytesLeft;
        checked.clear()
                .put((byte) 'd')
                .putInt(Integer.BYTES + MARKER.length() + 1 + (int) bodyBytesLeft)
                .put(MARKER.asByteBuffer())
                .put((byte) (uncutBytes > 0 ? Publisher.PIECE : Publisher.LAST_PIECE))
                .flip();
    }

    /// Checks the headers that have arrived already, so that one read returns many small messages.
    private void acceptBuffered() {
        ByteBuffer buffered = ByteBuffer.wrap(buf);
        while (bodyBytesLeft + HEADER_BYTES <= count - pos) {
            long bodyBytes = bodyBytesAt(buffered, pos + (int) bodyBytesLeft);
            if (bodyBytes > pieceBytes) {
                return;
            }
            bodyBytesLeft += HEADER_BYTES + bodyBytes;
        }
    }

    private static long bodyBytesAt(ByteBuffer bytes, int headerOffset) {
        return Integer.toUnsignedLong(bytes.getInt(headerOffset + 1) - Integer.BYTES);
    }
}
