package io.quorate.sql.monitor;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Service;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What nodes ask each other about statement statistics, as bytes (docs/internals/rpc.md).
final class StatementWire {
    static final Service<Request, Reply> SERVICE =
            new Service<>("statements", new Requests(), new Replies());

    private static final int VERSION = 1;

    /// Of a reply with round trips.
    private static final int COUNTING_VERSION = 2;

    private StatementWire() {}

    /// @param reset the entries to remove; null to list all instead
    record Request(@Nullable StatementKey reset) {}

    record Reply(List<StatementTotals> totals, boolean hasRoundTrips) {}

    private static final class Requests implements Codec<Request> {
        @Override
        public void write(Request request, ByteWriter out) {
            out.putByte(VERSION);
            StatementKey reset = request.reset();
            out.putBoolean(reset != null);
            if (reset != null) {
                writeKey(reset, out);
            }
        }

        @Override
        public Request read(ByteReader in) {
            readVersion(in, VERSION);
            return new Request(in.getBoolean() ? readKey(in) : null);
        }
    }

    private static final class Replies implements Codec<Reply> {
        @Override
        public void write(Reply reply, ByteWriter out) {
            out.putByte(reply.hasRoundTrips() ? COUNTING_VERSION : VERSION);
            out.putVarInt(reply.totals().size());
            for (StatementTotals totals : reply.totals()) {
                writeKey(totals.key(), out);
                out.putString(totals.query());
                out.putString(totals.plan());
                writeTiming(totals.planning(), out);
                writeTiming(totals.execution(), out);
                out.putVarLong(totals.rows());
                out.putVarLong(totals.errors());
                if (reply.hasRoundTrips()) {
                    out.putVarLong(totals.roundTrips());
                }
            }
        }

        @Override
        public Reply read(ByteReader in) {
            boolean hasRoundTrips = readVersion(in, COUNTING_VERSION) == COUNTING_VERSION;
            List<StatementTotals> reply = new ArrayList<>();
            for (int left = in.getCount(); left > 0; left--) {
                reply.add(
                        new StatementTotals(
                                readKey(in),
                                in.getString(),
                                in.getString(),
                                readTiming(in),
                                readTiming(in),
                                in.getVarLong(),
                                in.getVarLong(),
                                hasRoundTrips ? in.getVarLong() : 0));
            }
            return new Reply(reply, hasRoundTrips);
        }
    }

    private static void writeKey(StatementKey key, ByteWriter out) {
        out.putVarLong(key.user());
        out.putVarLong(key.database());
        out.putLong(key.queryId());
    }

    private static StatementKey readKey(ByteReader in) {
        return new StatementKey(in.getVarLong(), in.getVarLong(), in.getLong());
    }

    private static void writeTiming(Timing timing, ByteWriter out) {
        out.putVarLong(timing.count());
        for (double value : List.of(timing.total(), timing.min(), timing.max(), timing.squares())) {
            out.putLong(Double.doubleToLongBits(value));
        }
    }

    private static Timing readTiming(ByteReader in) {
        return new Timing(
                in.getVarLong(), readDouble(in), readDouble(in), readDouble(in), readDouble(in));
    }

    private static double readDouble(ByteReader in) {
        return Double.longBitsToDouble(in.getLong());
    }

    private static int readVersion(ByteReader in, int newest) {
        int version = in.getByte();
        if (version < VERSION || version > newest) {
            throw new CorruptBytes("a message about statements of version " + version);
        }
        return version;
    }
}
