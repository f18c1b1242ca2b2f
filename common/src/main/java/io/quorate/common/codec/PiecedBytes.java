package io.quorate.common.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// An outgoing message whose large values are printed while it is sent, so that it is never whole in
/// memory. The protocol puts a length first, so each such value is printed twice: once to measure it,
/// and once to send it. For one thread.
public final class PiecedBytes {
    /// A value that would take the buffer beyond this size is deferred.
    private static final int BUFFER_BYTES_MAX = 1 << 20;

    /// A message's length is a signed integer that counts itself and a few bytes of framing.
    private static final int BYTES_MAX = Integer.MAX_VALUE - 1_024;

    private final ByteWriter buffer;
    private final List<Deferred> deferred = new ArrayList<>(0);
    private long deferredBytes;

    /// Prints a value in pieces, with the same bytes each time.
    public interface Printer {
        void printTo(Consumer<ByteSlice> sink);
    }

    /// @param offset the place of the value in the buffer
    private record Deferred(int offset, Printer printer) {}

    /// @param buffer has the first bytes of the message
    public PiecedBytes(ByteWriter buffer) {
        this.buffer = buffer;
    }

    /// Returns a message with a copy of the bytes.
    public static PiecedBytes of(ByteSlice bytes) {
        ByteWriter buffer = new ByteWriter(bytes.length());
        buffer.putRaw(bytes);
        return new PiecedBytes(buffer);
    }

    /// Returns the buffer that takes everything but the deferred values.
    public ByteWriter buffer() {
        return buffer;
    }

    /// Returns whether a value of about this size belongs in the buffer.
    public boolean hasRoomFor(long bytes) {
        return buffer.length() + bytes <= BUFFER_BYTES_MAX;
    }

    /// Appends a value without keeping its bytes, and returns their number. Throws 54000 if the
    /// message gets too long for the protocol.
    public int defer(Printer printer) {
        long before = deferredBytes;
        printer.printTo(piece -> deferredBytes += piece.length());
        if (buffer.length() + deferredBytes > BYTES_MAX) {
            throw new QuorateException(
                            ErrorCode.PROGRAM_LIMIT_EXCEEDED, "a row is too large to be sent")
                    .withDetail("Its text may have at most " + BYTES_MAX + " bytes.");
        }
        deferred.add(new Deferred(buffer.length(), printer));
        return (int) (deferredBytes - before);
    }

    public void append(PiecedBytes other) {
        for (Deferred each : other.deferred) {
            deferred.add(new Deferred(buffer.length() + each.offset(), each.printer()));
        }
        deferredBytes += other.deferredBytes;
        buffer.putRaw(other.buffer.backingArray(), 0, other.buffer.length());
    }

    /// Returns whether the buffer has the whole message.
    public boolean isBuffered() {
        return deferred.isEmpty();
    }

    public int length() {
        return Math.toIntExact(buffer.length() + deferredBytes);
    }

    /// Passes on the message in order. A piece is valid only during its call.
    public void forEachPiece(Consumer<ByteSlice> sink) {
        int from = 0;
        for (Deferred each : deferred) {
            sink.accept(ByteSlice.wrap(buffer.backingArray(), from, each.offset() - from));
            each.printer().printTo(sink);
            from = each.offset();
        }
        sink.accept(ByteSlice.wrap(buffer.backingArray(), from, buffer.length() - from));
    }

    /// Returns a copy of the whole message. The caller counts its [#length] first.
    public ByteSlice toSlice() {
        ByteWriter whole = new ByteWriter(length());
        forEachPiece(whole::putRaw);
        return whole.intoSlice();
    }

    public void clear() {
        buffer.clear();
        deferred.clear();
        deferredBytes = 0;
    }
}
