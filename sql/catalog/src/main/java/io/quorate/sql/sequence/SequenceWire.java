package io.quorate.sql.sequence;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.env.Network;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// Requests to the owner of a sequence.
final class SequenceWire {
    static final Network.Service<Request, Reply> SERVICE =
            new Network.Service<>("sequence", new RequestCodec(), new ReplyCodec());

    /// In place of a count: asks for the last value that was served.
    static final long POSITION = -1;

    private SequenceWire() {}

    /// @param epoch of the ownership that is addressed; a late request for another one has no effect
    /// @param count how many values to draw, or [#POSITION]; 0 asks the owner to release the sequence
    record Request(long oid, long epoch, Progression progression, long count) {}

    /// @param values null if the node does not own the sequence any more
    /// @param logged the values were logged by a commit up to this timestamp
    record Reply(@Nullable ValueRange values, Timestamp logged) {}

    private record RequestCodec() implements Codec<Request> {
        @Override
        public void write(Request request, ByteWriter out) {
            Progression progression = request.progression();
            out.putVarLong(request.oid());
            out.putLong(request.epoch());
            out.putLong(progression.start());
            out.putLong(progression.increment());
            out.putLong(progression.minimum());
            out.putLong(progression.maximum());
            out.putBoolean(progression.cycles());
            out.putVarLong(Math.max(0, request.count()));
            if (request.count() == POSITION) {
                out.putBoolean(true);
            }
        }

        @Override
        public Request read(ByteReader in) {
            return new Request(
                    in.getVarLong(),
                    in.getLong(),
                    new Progression(
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getLong(),
                            in.getBoolean()),
                    readCount(in));
        }

        private static long readCount(ByteReader in) {
            long count = in.getVarLong();
            return in.remaining() > 0 && in.getBoolean() ? POSITION : count;
        }
    }

    private record ReplyCodec() implements Codec<Reply> {
        @Override
        public void write(Reply reply, ByteWriter out) {
            ValueRange values = reply.values();
            out.putBoolean(values != null);
            if (values != null) {
                out.putLong(values.first());
                out.putVarLong(values.count());
            }
            out.putLong(reply.logged().value());
        }

        @Override
        public Reply read(ByteReader in) {
            return new Reply(
                    in.getBoolean() ? new ValueRange(in.getLong(), in.getVarLong()) : null,
                    new Timestamp(in.getLong()));
        }
    }
}
