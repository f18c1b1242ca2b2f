package io.quorate.pgwire;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.ReplyWriter;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.sql.api.CopyInSink;
import io.quorate.sql.api.CopyOutSource;

/// The part of a conversation in which rows travel as COPY data.
final class CopyFlow {
    /// With the row that exceeds it, the buffer usually still fits one write of 64 KiB.
    private static final int FLUSH_BYTES = 56 * 1024;

    private static final int SMALL_BYTES_MAX = 2 << 10;
    private static final int JOINED_BYTES_MAX = 16 << 10;

    private final ConnectionIo io;
    private final ReplyWriter reply;
    private final Runnable flush;
    private boolean lostSynchronization;

    /// @param flush sends the replies
    CopyFlow(ConnectionIo io, ReplyWriter reply, Runnable flush) {
        this.io = io;
        this.reply = reply;
        this.flush = flush;
    }

    /// Whether a COPY was interrupted by a message that does not belong in it. The connection must end.
    boolean lostSynchronization() {
        return lostSynchronization;
    }

    /// Takes the client's data to its end and returns the command tag.
    String receive(CopyInSink sink) {
        reply.copyResponse('G', sink.binary(), sink.columnCount());
        flush.run();
        while (true) {
            FrontendMessage message = io.nextOfStatement();
            switch (message) {
                case FrontendMessage.CopyData data -> sink.data(joined(data.data()));
                case FrontendMessage.CopyDone _ -> {
                    return sink.finish();
                }
                case FrontendMessage.CopyFail fail -> {
                    sink.abort(fail.reason());
                    throw new QuorateException(
                            ErrorCode.QUERY_CANCELED, "COPY from stdin failed: " + fail.reason());
                }
                case FrontendMessage.Flush _, FrontendMessage.Sync _ -> {
                    // Clients may send these while they copy; they mean nothing here.
                }
                case FrontendMessage.Gone gone -> {
                    io.post(gone);
                    sink.abort("connection lost");
                    throw new QuorateException(
                            ErrorCode.CONNECTION_FAILURE,
                            "unexpected EOF on client connection with an open transaction");
                }
                default -> {
                    lostSynchronization = true;
                    sink.abort("protocol error");
                    throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION,
                            "unexpected message during COPY from stdin");
                }
            }
        }
    }

    /// Appends the small pieces that have arrived behind one. Many clients send a message for each row.
    private ByteSlice joined(ByteSlice first) {
        if (first.length() > SMALL_BYTES_MAX || !(io.peek() instanceof FrontendMessage.CopyData)) {
            return first;
        }
        ByteWriter all = new ByteWriter(JOINED_BYTES_MAX);
        all.putRaw(first);
        while (io.peek() instanceof FrontendMessage.CopyData next
                && next.data().length() <= JOINED_BYTES_MAX - all.length()) {
            all.putRaw(next.data());
            io.next();
        }
        return ByteSlice.wrap(all.backingArray(), 0, all.length());
    }

    /// Sends all rows and returns the command tag.
    String send(CopyOutSource source) {
        reply.copyResponse('H', source.binary(), source.columnCount());
        while (source.nextWhile(this::buffer)) {
            flush.run();
        }
        reply.bare('c');
        return source.tag();
    }

    /// Returns whether the buffer has room for more.
    private boolean buffer(PiecedBytes row) {
        if (row.isBuffered()) {
            reply.copyData(row, flush);
        } else {
            // Its values are printed again now, and a cancel must not cut the message short.
            io.dropOnError(() -> Cancellation.ignore(() -> reply.copyData(row, flush)));
        }
        return reply.buffer().length() < FLUSH_BYTES;
    }
}
