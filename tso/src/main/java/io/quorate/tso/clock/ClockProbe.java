package io.quorate.tso.clock;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Network.Topic;
import org.jspecify.annotations.Nullable;

/// The messages by which nodes read each other's clocks. Described in `docs/internals/rpc.md`.
sealed interface ClockProbe {
    int VERSION = 1;

    /// @param sentNanos by the sender's monotonic clock
    record Request(long sentNanos) implements ClockProbe {}

    /// @param sentNanos of the request
    /// @param oracleOffsetMillis null unless the node leads the oracle
    record Reply(long sentNanos, long wallMillis, @Nullable Long oracleOffsetMillis)
            implements ClockProbe {}

    static Topic<ClockProbe> topic() {
        return new Topic<>("clock", new Bytes());
    }

    final class Bytes implements Codec<ClockProbe> {
        @Override
        public void write(ClockProbe probe, ByteWriter out) {
            out.putByte(VERSION);
            switch (probe) {
                case Request(long sentNanos) -> {
                    out.putByte(1);
                    out.putLong(sentNanos);
                }
                case Reply(long sentNanos, long wallMillis, Long oracleOffsetMillis) -> {
                    out.putByte(2);
                    out.putLong(sentNanos);
                    out.putLong(wallMillis);
                    out.putBoolean(oracleOffsetMillis != null);
                    if (oracleOffsetMillis != null) {
                        out.putLong(oracleOffsetMillis);
                    }
                }
            }
        }

        @Override
        public ClockProbe read(ByteReader in) {
            int version = in.getByte();
            if (version != VERSION) {
                throw new CorruptBytes("a clock probe has version 1, not " + version);
            }
            int kind = in.getByte();
            return switch (kind) {
                case 1 -> new Request(in.getLong());
                case 2 ->
                        new Reply(
                                in.getLong(), in.getLong(), in.getBoolean() ? in.getLong() : null);
                default -> throw new CorruptBytes("no clock probe has kind " + kind);
            };
        }
    }
}
